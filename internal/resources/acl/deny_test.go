// SPDX-License-Identifier: MPL-2.0

package acl_test

import (
	"maps"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/fakebroker"
)

const ineffective = "exposure:deny/User:audit"

// denying returns a Deny for User:audit on the topic payroll, with some other attributes.
func denying(changed values) values {
	config := describing("Topic", "payroll").With("acl_permission_type", "Deny")
	maps.Copy(config, changed)
	return config
}

func onCluster(operation string) values {
	return values{"resource_type": "Cluster", "resource_name": "kafka-cluster", "acl_operation": operation}
}

func TestNewDenyThatMatchesNothingStops(t *testing.T) {
	for name, c := range map[string]struct {
		changed   values
		id, words string
	}{
		"an asterisk in a topic":   {values{"resource_name": "pii-*"}, ineffective, `resource_name to "pii-"`},
		"an asterisk in a prefix":  {values{"resource_name": "pii-*", "resource_pattern_type_filter": "Prefixed"}, ineffective, `"pii-*"`},
		"the prefix *":             {values{"resource_name": "*", "resource_pattern_type_filter": "Prefixed"}, ineffective, `to "Literal"`},
		"an asterisk inside":       {values{"resource_name": "x*y"}, ineffective, "one ACL for each"},
		"a list of topics":         {values{"resource_name": "a,b"}, ineffective, "one ACL for each"},
		"only dots":                {values{"resource_name": ".."}, ineffective, "No topic can have"},
		"a misspelled topic":       {values{"resource_name": "payroll\n"}, ineffective, `Write "payroll"`},
		"a misspelled group":       {values{"resource_type": "Group", "resource_name": " app"}, ineffective, `Write "app"`},
		"a misspelled principal":   {values{"acl_principal": "user:audit"}, "exposure:deny/user:audit", `Write "User:audit"`},
		"a principal with a blank": {values{"acl_principal": "User: audit"}, "exposure:deny/User:_audit", `Write "User:audit"`},
		"a host name":              {values{"acl_host": "app.example.com"}, ineffective, "does not resolve names"},
		"a misspelled address":     {values{"acl_host": "::1"}, ineffective, `Write "0:0:0:0:0:0:0:1"`},
		"a name from keytool":      {values{"acl_principal": "User:CN=a, O=b"}, "exposure:deny/User:CN=a__O=b", "check with the client"},
		"a name from openssl":      {values{"acl_principal": "User:CN=a,street=b"}, "exposure:deny/User:CN=a_street=b", "STREET"},
		"Write on the cluster":     {onCluster("Write"), ineffective, "does not check Write"},
	} {
		t.Run(name, func(t *testing.T) {
			f, config := newFake(t, closed), denying(c.changed)
			r := f.Resource(kafkaACL)
			f.Plan(r, config).Diagnostics.Stop(t, c.id).Expect(t, c.words)
			f.Plan(f.created(denying(nil)), config).Diagnostics.Stop(t, c.id)

			t.Log("Only the plan needs the entry.")
			p := f.Accepting(c.id).Plan(r, config)
			p.Diagnostics.BesidesWarning(t, "Accepted by accept_risks: "+c.id).NoErrors(t)
			f.ApplyPlan(p).NoErrors(t)

			t.Log("An Allow has only the warning.")
			f.Plan(f.Resource(kafkaACL), config.With("acl_permission_type", "Allow")).Diagnostics.BesidesWarning(t, c.words).NoErrors(t)
		})
	}
}

func TestDenyForAnAddressRangeStopsBeforeKafka44(t *testing.T) {
	cluster := kfake.MustCluster(kfake.NumBrokers(1))
	t.Cleanup(cluster.Close)
	fakebroker.Offer(cluster, kversion.V3_9_0())

	tf, config := acctest.New(t, values{"bootstrap_servers": cluster.ListenAddrs()}), denying(values{"acl_host": "10.0.0.0/8"})
	tf.Plan(tf.Resource(kafkaACL), config).Diagnostics.Stop(t, ineffective).Expect(t, "Set one IP address for each ACL")
	tf.Plan(tf.Resource(kafkaACL), config.With("acl_permission_type", "Allow")).Diagnostics.BesidesWarning(t, "Address range").NoErrors(t)
}

func TestDenyInTheStateKeepsItsWarning(t *testing.T) {
	f, config := newFake(t, closed), denying(values{"resource_name": "pii-*"})
	r := f.Resource(kafkaACL)
	f.Accepting(ineffective).Apply(r, config)

	nameless := config.With("acl_principal", acctest.Unknown)
	for name, p := range map[string]*acctest.Plan{
		"no change":                           f.Plan(r, config),
		"new timeouts":                        f.Plan(r, config.With("timeouts", values{"create": "1m"})),
		"a replacement":                       f.Walk().Replace(r, config),
		"a taint or a rename":                 f.Plan(f.Resource(kafkaACL), config),
		"a shifted list":                      f.Plan(f.created(denying(nil)), config),
		"an unknown value":                    f.Plan(r, nameless),
		"a replacement with an unknown value": f.Walk().Replace(r, nameless),
	} {
		t.Run(name, func(t *testing.T) { p.Diagnostics.BesidesWarning(t, "is not a wildcard").NoErrors(t) })
	}

	f.Plan(r, config.With("acl_operation", "Read")).Diagnostics.Stop(t, ineffective)
	f.Destroy(r).None(t)
}

func TestDenyThatMayMatchPasses(t *testing.T) {
	f := newFake(t, closed)
	for name, c := range map[string]struct {
		changed values
		warning string
	}{
		"an asterisk in a principal":        {values{"acl_principal": "User:*.shop.example"}, "contains an asterisk"},
		"an asterisk in a group":            {values{"resource_type": "Group", "resource_name": "*audit"}, "is not a wildcard"},
		"an asterisk in a transactional ID": {values{"resource_type": "TransactionalID", "resource_name": "tx-*"}, "is not a wildcard"},
		"groups that begin with an asterisk": {
			values{"resource_type": "Group", "resource_name": "*", "resource_pattern_type_filter": "Prefixed"}, "begin with an asterisk",
		},
		"an operation of another type": {values{"resource_type": "Group", "acl_operation": "Write"}, "does not check Write"},

		"Delete on the cluster":    {onCluster("Delete"), ""},
		"a certificate":            {values{"acl_principal": `User:CN=Jane Doe,O=Example\, Inc.`}, ""},
		"a principal of a plug-in": {values{"acl_principal": "Group:contractors"}, ""},
		"all topics":               {values{"resource_name": "*"}, ""},
		"a prefix of dots":         {values{"resource_name": ".", "resource_pattern_type_filter": "Prefixed"}, ""},
		"an address":               {values{"acl_host": "10.0.0.1"}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			said := f.Plan(f.Resource(kafkaACL), denying(c.changed)).Diagnostics
			if c.warning != "" {
				said = said.BesidesWarning(t, c.warning)
			}
			said.NoErrors(t)
		})
	}
}

func TestDenyIsJudgedByTheValuesThatThePlanKnows(t *testing.T) {
	f, config := newFake(t, closed), denying(values{"resource_name": "pii-*"})
	f.Plan(f.Resource(kafkaACL), config.With("acl_host", acctest.Unknown)).Diagnostics.Stop(t, ineffective)
	f.Plan(f.Resource(kafkaACL), config.With("acl_principal", acctest.Unknown)).Diagnostics.Stop(t, "exposure:deny/unknown")
	f.Plan(f.Resource(kafkaACL), config.With("acl_permission_type", acctest.Unknown)).Diagnostics.NoErrors(t)

	offline := acctest.New(t, values{"bootstrap_servers": acctest.Unknown})
	offline.Plan(offline.Resource(kafkaACL), config).Diagnostics.Stop(t, ineffective)

	t.Log("The apply does not stop for a name that its plan did not know.")
	p := f.Plan(f.Resource(kafkaACL), config.With("resource_name", acctest.Unknown))
	p.Diagnostics.NoErrors(t)
	f.ApplyWalk().Apply(p, config).NoErrors(t)
}
