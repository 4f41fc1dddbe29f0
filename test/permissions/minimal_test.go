// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// scenario is a change of one resource that needs all ACLs of its set.
type scenario struct {
	resource string
	creates  bool // the resource creates the topic
	id       func(topic string) string
	before   func(topic string) values
	after    func(topic string) values
}

var scenarios = []scenario{
	{
		resource: "kafka_topic", creates: true,
		id:     func(topic string) string { return topic },
		before: func(topic string) values { return newTopic(topic, 1, "1000") },
		after:  func(topic string) values { return newTopic(topic, 2, "2000") },
	},
	{
		resource: topicConfig,
		id:       func(topic string) string { return topic },
		before:   func(topic string) values { return ofTopic(topic, configs{"flush.ms": "1000"}) },
		after:    func(topic string) values { return ofTopic(topic, configs{"flush.ms": "2000"}) },
	},
	{
		resource: brokerConfig,
		id:       func(string) string { return "3" },
		before:   func(string) values { return values{"broker_id": 3, "config": configs{jitter: "7000"}} },
		after:    func(string) values { return values{"broker_id": 3, "config": configs{jitter: "8000"}} },
	},
	{
		resource: topicAssignment,
		id:       func(topic string) string { return topic },
		before:   func(topic string) values { return withReplicas(topic, on(1)) },
		after:    func(topic string) values { return withReplicas(topic, on(2), on(3)) },
	},
	{
		resource: "kafka_acl",
		id:       func(topic string) string { return "User:reader|*|Read|Allow|Topic|" + topic + "|Literal" },
		before:   func(topic string) values { return aclOn(topic, "Read") },
		after:    func(topic string) values { return aclOn(topic, "Describe") },
	},
	{
		resource: "kafka_quota",
		id:       func(topic string) string { return "user=" + topic },
		before:   func(topic string) values { return quotaOf(topic, 1000000) },
		after:    func(topic string) values { return quotaOf(topic, 2000000) },
	},
	{
		resource: "kafka_user_scram_credential",
		id:       func(topic string) string { return topic + "|SCRAM-SHA-512" },
		before:   func(topic string) values { return userOf(topic, 4096) },
		after:    func(topic string) values { return userOf(topic, 8192) },
	},
	{
		resource: "kafka_client_metrics_config",
		id:       func(topic string) string { return topic },
		before:   func(topic string) values { return values{"name": topic, "config": configs{"metrics": "*"}} },
		after:    func(topic string) values { return values{"name": topic, "config": configs{"metrics": "org.apache."}} },
	},
	{
		resource: "kafka_group_config",
		id:       func(topic string) string { return topic },
		before: func(topic string) values {
			return values{"group": topic, "config": configs{"consumer.session.timeout.ms": "50000"}}
		},
		after: func(topic string) values {
			return values{"group": topic, "config": configs{"consumer.session.timeout.ms": "55000"}}
		},
	},
}

// newTopic has as many partitions as replicas, and can be deleted.
func newTopic(topic string, count int, flush string) values {
	return values{"name": topic, "partitions": count, "replication_factor": count, "config": configs{"flush.ms": flush}, "deletion_protection": false}
}

func quotaOf(topic string, rate int) values {
	return values{"entity": values{"user": topic}, "config": values{"producer_byte_rate": rate}}
}

func aclOn(topic, operation string) values {
	return values{"acl_principal": "User:reader", "acl_operation": operation, "acl_permission_type": "Allow", "resource_type": "Topic", "resource_name": topic}
}

// userOf has the name of the topic, which is unique.
func userOf(topic string, iterations int) values {
	return values{"username": topic, "scram_mechanism": "SCRAM-SHA-512", "scram_iterations": iterations, "password": "secret"}
}

// With exactly the ACLs of the guide, a plan or apply succeeds. Without any one of them, it fails
// or warns and names the missing one.
func TestMinimalSets(t *testing.T) {
	testbed.Slow(t, "it tries each operation without each permission")
	for _, s := range scenarios {
		for _, heading := range []string{planOnly, apply, throttled} {
			if heading == throttled && s.resource != topicAssignment {
				continue
			}
			t.Run(s.resource+" "+heading, func(t *testing.T) { s.check(t, heading) })
		}
	}
}

func (s scenario) check(t *testing.T, heading string) {
	h := newHarness(t)
	if heading == throttled {
		h.Provider["reassignment"] = values{"throttle_bytes_per_second": 50_000_000}
	}
	for i := range set(t, heading, s.resource, "") {
		topic, r, all := s.begin(h, heading)
		missing := all[i]
		h.Cluster.Revoke(t, h.user, missing)
		describes, alters := implied(missing)
		if alters {
			h.grant(describes) // the missing one includes it
		}
		if said := s.run(h, r, topic, heading); !names(said, missing) {
			t.Errorf("With %v except %s, the diagnostics are:\n%s", all, missing, said)
		}
		if alters {
			h.Cluster.Revoke(t, h.user, describes)
		}
	}
	topic, r, all := s.begin(h, heading)
	h.Requests.Reset()
	said := s.run(h, r, topic, heading)
	said.NoErrors(t)
	for _, one := range all {
		if names(said, one) {
			t.Errorf("The user has %s, but the diagnostics are:\n%s", one, said)
		}
	}
	if heading == planOnly {
		h.untouched()
		return
	}
	if names(said, " on Topic") || names(said, " on Cluster") || names(said, " on Group") {
		t.Errorf("The user has all permissions, but the diagnostics are:\n%s", said)
	}
	h.admin.Empty(r, s.after(topic))
}

// begin grants the ACLs for a new topic and applies the initial configuration.
func (s scenario) begin(h harness, heading string) (topic string, r *acctest.Resource, acls []string) {
	topic = testbed.UniqueName(h.t)
	if !s.creates {
		topic = h.Cluster.UniqueTopic(h.t, 1, 1)
	}
	acls = set(h.t, heading, s.resource, topic)
	h.grant(acls...)
	return topic, h.applied(s.resource, s.before(topic)), acls
}

// run refreshes, imports, plans and applies the change, destroys the resource and creates it again. It
// returns all diagnostics until the first error. Plan-only sets end with the plan.
func (s scenario) run(h harness, r *acctest.Resource, topic, heading string) acctest.Diagnostics {
	w := h.Walk()
	said := w.Refresh(r)
	if len(said.Errors()) > 0 {
		return said
	}
	said = append(said, h.Walk().Import(h.Resource(s.resource), s.id(topic))...)
	if len(said.Errors()) > 0 {
		return said
	}
	p := w.Plan(r, s.after(topic))
	said = append(said, p.Diagnostics...)
	if len(said.Errors()) > 0 || heading == planOnly {
		return said
	}
	said = append(said, h.ApplyPlan(p)...)
	for _, config := range []values{nil, s.after(topic)} {
		if len(said.Errors()) > 0 {
			return said
		}
		p := h.Plan(r, config)
		said = append(append(said, p.Diagnostics...), h.ApplyPlan(p)...)
	}
	return said
}

// implied returns the DESCRIBE permission that an ALTER permission includes.
func implied(acl string) (describes string, alters bool) {
	rest, alters := strings.CutPrefix(acl, "ALTER")
	return "DESCRIBE" + rest, alters
}

// aboutRisks matches the paragraph that asks for the ACLs of the risk checks, which are no part of these sets.
var aboutRisks = regexp.MustCompile(`.* (Kafka Streams application |is below its traffic:).*`)

// names reports whether one of the diagnostics names the ACL as one that an operation needs.
func names(said acctest.Diagnostics, acl string) bool {
	for _, d := range said {
		d.Detail = aboutRisks.ReplaceAllString(d.Detail, "")
		if d.Contains(acl) {
			return true
		}
	}
	return false
}
