// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"slices"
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
		{"Deny * All Topic orders broker.example", Closed, ""},
		{"Allow app Read Topic orders", Closed, ""},
		{"Allow app Read Topic orders", Open, "lockout:first-acl/topic/orders"},
		{"Allow app Read Topic ord+", MaybeOpen, "lockout:first-acl/topic/ord?"},
		{"Allow app Read Topic orders", Unreadable, "lockout:first-acl/topic/orders?"},
		{"Allow app Read Topic ?", Open, "lockout:first-acl/unknown?"},
		{"Allow app Read Topic new", Open, "note"},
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

func TestDenyForEveryoneIsALockoutOutsideACLs(t *testing.T) {
	facts := clusterWith(Self{OutsideACLs: true})
	if got := verdicts(facts.Addition(entry("Deny * All Topic orders"))); got != "lockout:deny/topic/orders" {
		t.Errorf("got %q", got)
	}
}

// On a cluster with ACLs, a user that can list them without one of its own is a super user.
func TestACLsOfOthersOnTheClusterShowASuperUser(t *testing.T) {
	own := entry("Allow tf Alter Topic orders")
	for _, other := range []string{"Allow app All Cluster kafka-cluster", "Deny tf Describe Cluster kafka-cluster", "Allow tf Create Cluster kafka-cluster"} {
		facts := clusterWith(terraform, other, "Allow tf Alter Topic orders")
		if got := verdicts(facts.Removal(own, map[ACL]ACL{own: {}})); got != "" {
			t.Errorf("%s: %q", other, got)
		}
	}
}

func TestDefaultOfBrokersIsReadOnlyIfItMatters(t *testing.T) {
	const own, other = "Allow tf Alter Topic orders", "Allow app Read Topic orders"

	for name, c := range map[string]struct {
		onCluster, removed, added string
		want                      bool
	}{
		"own ACL, and the cluster has none":  {"", own, "", true},
		"own Deny, and the cluster has none": {"", "", "Deny tf Alter Topic orders", true},
		"own ACL":                            {clusterAdmin, own, "", false},
		"ACL of another user":                {"", other, "", false},
		"Deny of another user":               {"", "", "Deny app Read Topic orders", false},
		"another own Allow":                  {"", "", "Allow tf Read Topic orders", false},
		"first ACL of a topic":               {clusterAdmin, "", "Allow app Read Topic new", true},
		"ACL of an administrator":            {clusterAdmin, clusterAdmin, "", true},
	} {
		if got := clusterWith(terraform, c.onCluster, own, other).DependsOnDefault(entry(c.removed), entry(c.added)); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}

func TestUnlistedACLsAreADoubtOnlyIfAccessIsTaken(t *testing.T) {
	const doubt = "outage:acl/topic/orders?"
	for change, want := range map[ACLChange]string{
		{Removed: entry("Allow app Read Topic orders")}: doubt,
		{Added: entry("Deny app Read Topic orders")}:    doubt,
		{Removed: entry("Deny app Read Topic orders")}:  "",
		{Added: entry("Allow app Read Topic orders")}:   "",
		{Removed: entry(clusterAdmin)}:                  "",
	} {
		if got := verdicts(OutagesNotRead(change, Reason{Text: "no permission."})); got != want {
			t.Errorf("%+v: %q", change, got)
		}
	}
}

func TestAllowsOfAPrincipal(t *testing.T) {
	const own, ofAll, other = "Allow app Write Topic a+", "Allow * All Topic *", "Allow other Write Topic b"
	facts := clusterWith(terraform, own, ofAll, other, "Deny app Write Topic c", "Allow app Read Topic d", "Allow app All Group e")

	for principal, want := range map[string][]ACL{"User:app": {entry(ofAll), entry(own)}, everyone: {entry(ofAll), entry(own), entry(other)}} {
		if got := facts.Allows(principal, "Topic", "Write"); !slices.Equal(got, want) {
			t.Errorf("%s: %v", principal, got)
		}
	}
	if !entry(own).IsPattern() || !entry(ofAll).IsPattern() || entry(other).IsPattern() {
		t.Error("Only a prefix and a star are patterns")
	}
}

func TestProtectedPrincipalIsOnePrincipal(t *testing.T) {
	for text, isValid := range map[string]bool{
		"User:apply": true, "User:CN=a, O=b": true, "Group:ops": true,
		"apply": false, ":apply": false, "User:": false, "user:apply": false, "User:*": false, "User:a, User:b": false, "User:a;User:b": false,
	} {
		if err := CheckProtected(text); (err == nil) != isValid {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestProtectedCredentialSaysWhatChanges(t *testing.T) {
	for change, want := range map[CredentialChange]string{DeletesCredential: "lose its credential", OtherPassword: "get a new password"} {
		if got := ProtectedCredential("apply", "SCRAM-SHA-512", change); !strings.Contains(got[0].Summary, want) {
			t.Errorf("got %v, want %q", got, want)
		}
	}
}

func TestWildcardCoversANameWithAnAsteriskOnlyWithZooKeeper(t *testing.T) {
	all := scope{"Group", literal, wildcard}
	for _, d := range []Dialect{{}, {WildcardSkipsAsterisks: true}} {
		if got := all.covers(d.resource("Group", "*a")); got == d.WildcardSkipsAsterisks {
			t.Errorf("%+v: an ACL on %s covers the group *a: %t", d, all, got)
		}
		if got := d.resource("Group", wildcard).String(); got != `Group "*"` {
			t.Errorf("%+v: the group with the name * is %s", d, got)
		}
	}
}

// The attribute hides the variable, so the message must not offer the variable in its place.
func TestSeveralPrincipalsGetARemedyForEachSetting(t *testing.T) {
	const remedy = "In the attribute, give each its own element. In the environment variable, separate them with semicolons"
	if err := CheckProtected("User:a;User:b"); err == nil || !strings.HasSuffix(err.Error(), remedy) {
		t.Errorf("Got %v", err)
	}
}
