// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"strings"
	"testing"
)

// entry parses "Allow tf All Topic orders", with an optional host. A name that ends in "+" is a prefix, and "?" is unknown.
func entry(text string) ACL {
	if text == "" {
		return ACL{}
	}

	f := append(strings.Split(strings.ReplaceAll(text, "?", ""), " "), wildcard)
	acl := ACL{"User:" + f[1], f[5], f[2], f[0], f[3], strings.TrimSuffix(f[4], "+"), literal}
	if acl.ResourceName != f[4] {
		acl.Pattern = prefixed
	}
	return acl
}

const clusterAdmin = "Allow tf All Cluster kafka-cluster"

var terraform = Self{Names: []string{"CN=tf,O=shop", "tf"}, Address: "10.0.0.1"}

func clusterWith(self Self, entries ...string) ACLFacts {
	var acls []ACL
	for _, text := range entries {
		acls = append(acls, entry(text))
	}
	return ACLFacts{Authorizer: NewAuthorizer(acls, self), Existing: map[string][]string{"Topic": {"orders"}}}
}

func TestRemovalOfAnACL(t *testing.T) {
	const own, locked = "Allow tf Alter Topic orders", "lockout:user/tf"

	for name, c := range map[string]struct{ removed, successor, stays, want string }{
		"own":              {own, "", "", locked},
		"of everyone":      {"Allow * Alter Topic orders", "", "", locked},
		"of another user":  {"Allow app All Topic orders", "", "", ""},
		"a Deny":           {"Deny tf All Topic orders", "", "", ""},
		"not used":         {"Allow tf All TransactionalID x", "", "", ""},
		"implied":          {"Allow tf Describe Topic orders", "", own, ""},
		"a wildcard stays": {own, "", "Allow * All Topic *", ""},
		"a prefix stays":   {own, "", "Allow tf Alter Topic ord+", ""},
		"a part stays":     {"Allow tf Alter Topic orders+", "", own, locked},
		"one host stays":   {own, "", own + " 10.0.0.9", locked},
		"widened":          {own, "Allow tf All Topic *", "", ""},
		"narrowed":         {own, "Allow tf Describe Topic orders", "", locked},
		"given to another": {own, "Allow app Alter Topic orders", "", locked},
	} {
		facts, removed := clusterWith(terraform, clusterAdmin, c.removed, c.stays), entry(c.removed)
		if got := verdicts(facts.Removal(removed, map[ACL]ACL{removed: entry(c.successor)})); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}

	for name, c := range map[string]struct {
		facts ACLFacts
		want  string
	}{
		"super user":   {clusterWith(terraform, own), ""},
		"AWS IAM":      {clusterWith(Self{OutsideACLs: true}, clusterAdmin, own), ""},
		"opaque token": {clusterWith(Self{}, clusterAdmin, own), locked + "?"},
	} {
		if got := verdicts(c.facts.Removal(entry(own), map[ACL]ACL{entry(own): {}})); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestNewACL(t *testing.T) {
	for _, c := range []struct {
		added       string
		unprotected Unprotected
		want        string
	}{
		{"Deny * All Topic orders", Closed, "lockout:deny/topic/orders"},
		{"Deny * All Topic orders 10.0.0.9", Closed, ""},
		{"Deny * All Topic orders 10.0.0.0/8", Closed, "lockout:user/tf"},
		{"Deny * All Topic secret+", Closed, ""}, // it exists
		{"Deny tf Alter Cluster kafka-cluster", Closed, "lockout:user/tf"},
		{"Deny tf Read Topic *", Closed, ""},
		{"Deny tf All Topic ?", Closed, "lockout:deny/unknown?"},
		{"Deny app All Topic ?", Closed, ""},
		{"Allow app Read Topic orders", Closed, ""},
		{"Allow app Read Topic orders", Open, "lockout:first-acl/topic/orders"},
		{"Allow app Read Topic ord+", MaybeOpen, "lockout:first-acl/topic/ord"},
		{"Allow app Read Topic orders", Unreadable, "lockout:first-acl/topic/orders?"},
		{"Allow app Read Topic ?", Open, "lockout:first-acl/unknown?"},
		{"Allow app Read Topic new", Open, ""},
		{"Allow app Read Topic secrets", Open, ""},
		{"Allow * All Topic orders", Open, ""},
	} {
		facts := clusterWith(terraform, clusterAdmin, "Deny * All Topic secret+")
		if facts.DependsOnDefault(ACL{}, entry(c.added)) {
			facts.Unprotected = c.unprotected
		}
		if got := verdicts(facts.Addition(entry(c.added))); got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

// The user "tf" may be another one than the certificate "CN=tf,O=shop". Only an Allow shows that brokers map the name.
func TestDenyOfASimilarUserDoesNotHideALockout(t *testing.T) {
	facts := clusterWith(terraform, "Allow * All Cluster kafka-cluster", "Deny tf All Topic payments")

	const want = "lockout:user/CN=tf"
	if got := verdicts(facts.Addition(entry("Deny CN=tf,O=shop All Topic orders"))); !strings.HasPrefix(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}
