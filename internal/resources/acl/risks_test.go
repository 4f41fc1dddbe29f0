// SPDX-License-Identifier: MPL-2.0

package acl_test

import (
	"errors"
	"slices"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// The values that a broker shows for allow.everyone.if.no.acl.found.
const open, closed, inDoubt = "true", "false", ""

// fake is a broker with the topics orders and payments, which have a record, the topic order-drafts, which has none,
// and a group and a transactional ID named billing.
type fake struct {
	*acctest.Terraform
	cluster *kfake.Cluster
}

func newFake(t *testing.T, allowsEveryone string) fake {
	t.Helper()
	cluster := kfake.MustCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders", "payments", "order-drafts"),
		kfake.BrokerConfigs(map[string]string{"allow.everyone.if.no.acl.found": allowsEveryone, "super.users": ""}))
	t.Cleanup(cluster.Close)

	client, err := kgo.NewClient(kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.TransactionalID("billing"))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	if err := errors.Join(
		client.BeginTransaction(),
		client.ProduceSync(t.Context(), &kgo.Record{Topic: "orders"}, &kgo.Record{Topic: "payments"}).FirstErr(),
		client.EndTransaction(t.Context(), kgo.TryCommit),
		kadm.NewClient(client).CommitAllOffsets(t.Context(), "billing", kadm.Offsets{"payments": {0: {Topic: "payments", At: 1}}}),
	); err != nil {
		t.Fatal(err)
	}
	return fake{acctest.New(t, values{"bootstrap_servers": cluster.ListenAddrs()}), cluster}
}

// describing returns an ACL that no application needs, so that its removal is no outage.
func describing(resourceType, name string) values {
	return values{
		"acl_principal": "User:audit", "acl_operation": "Describe", "acl_permission_type": "Allow",
		"resource_type": resourceType, "resource_name": name,
	}
}

func onPrefix(prefix string) values {
	return describing("Topic", prefix).With("resource_pattern_type_filter", "Prefixed")
}

func (f fake) created(config values) *acctest.Resource {
	r := f.Resource(kafkaACL)
	f.Accepting("lockout:first-acl/*").Apply(r, config)
	return r
}

// watchOffsets returns a function that lists the topics whose offsets were read since.
func (f fake) watchOffsets() (read func() []string) {
	var mu sync.Mutex
	var topics []string
	f.cluster.ControlKey(int16(kmsg.ListOffsets), func(request kmsg.Request) (kmsg.Response, error, bool) {
		mu.Lock()
		defer mu.Unlock()
		for _, topic := range request.(*kmsg.ListOffsetsRequest).Topics {
			topics = append(topics, topic.Topic)
		}
		return nil, nil, false
	})

	return func() []string {
		mu.Lock()
		defer mu.Unlock()
		return slices.Compact(slices.Sorted(slices.Values(topics)))
	}
}

// failOffsets answers each later request for the offsets of orders with an error.
func (f fake) failOffsets(err *kerr.Error) {
	f.cluster.ControlKey(int16(kmsg.ListOffsets), func(request kmsg.Request) (kmsg.Response, error, bool) {
		f.cluster.KeepControl()
		failed := []kmsg.ListOffsetsResponseTopicPartition{{ErrorCode: err.Code}}
		topics := []kmsg.ListOffsetsResponseTopic{{Topic: "orders", Partitions: failed}}
		return &kmsg.ListOffsetsResponse{Version: request.GetVersion(), Topics: topics}, nil, true
	})
}

func TestLastACLOfAHiddenTopicStopsOnlyThePlan(t *testing.T) {
	const id = "exposure:orders"
	f := newFake(t, open)
	r := f.created(describing("Topic", "orders"))
	f.failOffsets(kerr.TopicAuthorizationFailed)

	f.Plan(r, nil).Diagnostics.Stop(t, id).Expect(t, "even if no such topic exists", "in an earlier apply", "lockout:first-acl/")
	p := f.Accepting(id).Plan(r, nil)
	p.Diagnostics.OneWarning(t).Expect(t, "Accepted by accept_risks: "+id)
	f.ApplyPlan(p).None(t)
}

func TestRemovalOfTheLastACLStopsUnlessTheClusterIsClosed(t *testing.T) {
	for id, config := range map[string]values{
		"exposure:orders":                describing("Topic", "orders"),
		"exposure:cluster/kafka-cluster": describing("Cluster", "kafka-cluster"),
	} {
		for _, allowsEveryone := range []string{open, inDoubt} {
			f := newFake(t, allowsEveryone)
			r := f.created(config)

			stop := f.Plan(r, nil).Diagnostics.Stop(t, id)
			stop.Expect(t, "create the new ACL in an earlier apply", `add "`+id+"@")
			if stop.Contains(`"exposure:*"`) != (allowsEveryone == inDoubt) {
				t.Errorf("With the default %q, the plan says: %s", allowsEveryone, stop)
			}

			former := r.Copy()
			f.Accepting(id).Destroy(r).OneWarning(t).Expect(t, "Accepted by accept_risks: "+id)
			if f.Walk().Refresh(former).None(t); former.Exists() {
				t.Errorf("Kafka still has the ACL of %s", id)
			}
		}

		f := newFake(t, closed)
		f.Destroy(f.created(config)).None(t)
	}
}

func TestTopicStaysClosedWhileAnotherACLCoversIt(t *testing.T) {
	f, config := newFake(t, open), describing("Topic", "orders")
	last, other := f.created(config), config.With("acl_principal", "User:other")

	f.Plan(last, other).Diagnostics.None(t)
	f.Plan(last, describing("Topic", "order-new")).Diagnostics.Stop(t, "exposure:orders")

	t.Log("Terraform may create the ACL of another resource after the deletion.")
	w := f.Walk()
	w.Plan(f.Resource(kafkaACL), other).Diagnostics.None(t)
	w.Plan(last, nil).Diagnostics.Stop(t, "exposure:orders")

	both := []*acctest.Resource{last, f.created(onPrefix("ord"))}
	for first, second := range []int{1, 0} {
		w := f.Walk()
		w.Plan(both[first], nil).Diagnostics.None(t)
		w.Plan(both[second], nil).Diagnostics.Stop(t, "exposure:orders")
	}
}

func TestTopicWithoutRecordsMayLoseItsLastACL(t *testing.T) {
	f := newFake(t, open)
	f.Destroy(f.created(describing("Topic", "order-drafts"))).None(t)
}

func TestExposureThatCannotBeCheckedStopsNoPlan(t *testing.T) {
	f := newFake(t, open)
	r := f.created(describing("Topic", "orders"))
	f.Provider["fail_on_risks"] = []string{"exposure"}
	f.Plan(r, describing("Topic", "").With("resource_name", acctest.Unknown)).Diagnostics.
		BesidesWarning(t, "gives access to everyone", "not known until the apply").NoErrors(t)

	f.failOffsets(kerr.InvalidRequest)
	f.Plan(r, nil).Diagnostics.OneWarning(t).Expect(t, "did not check", "gives access to everyone")

	t.Log("The cluster needs no offsets, but the default of the brokers.")
	r = f.created(describing("Cluster", "kafka-cluster"))
	f.cluster.ControlKey(int16(kmsg.DescribeConfigs), func(request kmsg.Request) (kmsg.Response, error, bool) {
		f.cluster.KeepControl()
		denied := []kmsg.DescribeConfigsResponseResource{{
			ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: "0", ErrorCode: kerr.ClusterAuthorizationFailed.Code,
		}}
		return &kmsg.DescribeConfigsResponse{Version: request.GetVersion(), Resources: denied}, nil, true
	})
	f.Plan(r, nil).Diagnostics.OneWarning(t).Expect(t, "gives access to everyone", "DESCRIBE_CONFIGS on Cluster")
}

func TestChangeOfAnACLReadsOnlyTheOffsetsOfItsTopics(t *testing.T) {
	for _, tt := range []struct {
		config values
		want   []string
	}{
		{describing("Topic", "orders"), []string{"orders"}},
		{onPrefix("order"), []string{"order-drafts", "orders"}},
		{describing("Cluster", "kafka-cluster"), nil},
	} {
		f := newFake(t, inDoubt)
		read := f.watchOffsets()
		r := f.created(tt.config)
		if got := read(); !slices.Equal(got, tt.want) {
			t.Errorf("The create of %v reads the offsets of %q, want %q", tt.config, got, tt.want)
		}

		f.Plan(r, nil).Diagnostics.One(t).Expect(t, "Risk: exposure:")
		if got := read(); !slices.Equal(got, tt.want) {
			t.Errorf("The removal of %v reads the offsets of %q, want %q", tt.config, got, tt.want)
		}
	}
}

func TestFirstACLInDoubtStopsOnlyWhereItHasUsers(t *testing.T) {
	f := newFake(t, inDoubt)
	for object, config := range map[string]values{
		"cluster/kafka-cluster":   describing("Cluster", "kafka-cluster"),
		"topic/orders":            describing("Topic", "orders"),
		"topic/order":             onPrefix("order"),
		"group/billing":           describing("Group", "billing"),
		"transactionalid/billing": describing("TransactionalID", "billing"),
	} {
		id := "lockout:first-acl/" + object
		f.Plan(f.Resource(kafkaACL), config).Diagnostics.Stop(t, id)
		f.Accepting(id).Plan(f.Resource(kafkaACL), config).Diagnostics.OneWarning(t).Expect(t, "Accepted by accept_risks: "+id)
	}

	f.Plan(f.Resource(kafkaACL), describing("Group", "other")).Diagnostics.None(t)

	strict := f.For(t)
	strict.Provider["fail_on_risks"] = []string{"lockout"}
	for object, config := range map[string]values{
		"topic/order-drafts":    describing("Topic", "order-drafts"),
		"transactionalid/other": describing("TransactionalID", "other"),
	} {
		strict.Plan(f.Resource(kafkaACL), config).Diagnostics.Stop(t, "lockout:first-acl/"+object).Expect(t, "configured to stop")
		f.Apply(f.Resource(kafkaACL), config).Expect(t, "did not check", "no sign of such users")
	}
}

func TestEntryForAnUnknownNamePassesOnlyThePlan(t *testing.T) {
	denial := describing("Topic", "orders").With("acl_principal", "User:*").With("acl_permission_type", "Deny")

	for kind, tt := range map[string]struct {
		allowsEveryone string
		config         values
	}{"first-acl": {open, describing("Topic", "orders")}, "deny": {closed, denial}} {
		f := newFake(t, tt.allowsEveryone)
		f.Provider["fail_on_risks"] = []string{"lockout"}
		r, nameless := f.Resource(kafkaACL), tt.config.With("resource_name", acctest.Unknown)
		placeholder, id := "lockout:"+kind+"/unknown", "lockout:"+kind+"/topic/orders"

		f.Plan(r, nameless).Diagnostics.Stop(t, placeholder)
		p := f.Accepting(placeholder).Plan(r, nameless)
		f.Accepting(placeholder).ApplyWalk().Apply(p, tt.config).Stop(t, id).Expect(t, "Nothing was written")
		if found := f.List(kafkaACL, nil, false); len(found) > 0 {
			t.Errorf("The stopped apply has written %v", found)
		}
		f.Accepting(id).ApplyWalk().Apply(p, tt.config).NoErrors(t)
	}
}
