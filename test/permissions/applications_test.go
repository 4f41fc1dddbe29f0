// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// guideACL matches a resource of the guide: its user, its operations, and its resource type and name.
var guideACL = regexp.MustCompile(`(?s)resource "kafka_acl" "(plan|apply)_\w+" \{(.*?)resource_type += "(\w+)"\s+resource_name += "([^"]+)"`)

// becomePlanUser gives the user of the harness the ACLs of the guide's plan user.
func (h harness) becomePlanUser() {
	h.t.Helper()
	operations := regexp.MustCompile(`"(Describe\w*|Create)"`)

	for _, block := range guideACL.FindAllStringSubmatch(readGuide(h.t), -1) {
		if block[1] != "plan" {
			continue
		}
		for _, operation := range operations.FindAllStringSubmatch(block[2], -1) {
			h.appliedForNow(allowing(h.user, operation[1], block[3], block[4]))
		}
	}
}

// appliedForNow creates ACLs until the end of the test, because other tests need topics without an ACL.
func (h harness) appliedForNow(acls ...values) {
	h.t.Helper()
	for _, config := range acls {
		acl := h.applied("kafka_acl", config)
		h.t.Cleanup(func() {
			h.admin.Context = context.Background()
			h.admin.Accepting("*:*").Destroy(acl)
		})
	}
}

func allowing(user, operation, resourceType, name string) values {
	return aclOn(name, operation).With("resource_type", resourceType).With("acl_principal", "User:"+user)
}

// application is a user with a topic. Its group and its transactional IDs begin with its name.
type application struct {
	harness
	name, topic string
	credential  *acctest.Resource
}

func newApplication(t *testing.T) application {
	t.Helper()
	a := application{harness: newHarness(t), name: testbed.UniqueName(t)}
	a.topic = a.Cluster.UniqueTopic(t, 1, 1)
	a.credential = a.applied("kafka_user_scram_credential", credentialOf(a.name))

	// Nearly every cluster has such users.
	a.appliedForNow(allowing(a.name+"-admin", "All", "Topic", "*"), allowing(a.name+"-admin", "All", "Group", "*"),
		allowing(a.name+"-admin", "All", "TransactionalID", "*"), allowing(a.name+"-mirror", "Read", "Topic", "*"),
		allowing(a.name+"-mirror", "Write", "Topic", "*"), allowing(a.name+"-mirror", "Read", "Group", "*"))
	return a
}

func (a application) allow(operation, resourceType, name string) *acctest.Resource {
	a.t.Helper()
	return a.applied("kafka_acl", allowing(a.name, operation, resourceType, name))
}

// startConsumer returns a member of the application's group that has its partition and never commits.
func (a application) startConsumer(t *testing.T, options ...kgo.Opt) *kgo.Client {
	t.Helper()
	assigned := make(chan struct{}, 1)
	options = append(options, kgo.ConsumerGroup(a.name), kgo.ConsumeTopics(a.topic), kgo.DisableAutoCommit(),
		kgo.FetchMaxWait(200*time.Millisecond), kgo.OnPartitionsAssigned(func(context.Context, *kgo.Client, map[string][]int32) {
			select {
			case assigned <- struct{}{}:
			default:
			}
		}))
	consumer := clientOf(t, a.name, options...)

	select {
	case <-assigned:
	case <-time.After(2 * time.Minute):
		t.Fatal("The consumer got no partition")
	}
	return consumer
}

func TestACLsOfARunningConsumer(t *testing.T) {
	a := newApplication(t)
	onTopic, onGroup := a.allow("Read", "Topic", a.topic), a.allow("Read", "Group", a.name)
	consumer, id := a.startConsumer(t), "outage:"+a.topic

	a.grant("DESCRIBE on Cluster", "DESCRIBE_CONFIGS on Cluster")
	a.Plan(onTopic, nil).Diagnostics.OneWarning(t).Expect(t, "not checked", `DESCRIBE on Group "*"`, "Risk: "+id)

	a.becomePlanUser()
	a.Plan(onGroup, nil).Diagnostics.Stop(t, id).Expect(t, a.name+`" has 1 member`, "moved block")
	a.Plan(a.credential, nil).Diagnostics.Stop(t, id).Expect(t, "will lose its login", a.topic, "has 1 member")

	a.Plan(a.credential, credentialOf(a.name).With("scram_iterations", 8192)).Diagnostics.OneWarning(t).Expect(t, "password again")

	idle := a.name + "-idle"
	a.appliedForNow(allowing(idle, "Describe", "Topic", a.topic))
	if said := a.Plan(a.applied(a.credential.Type, credentialOf(idle)), nil).Diagnostics.OneWarning(t); said.Contains("Group") {
		t.Errorf("The note names a group that the user may not join: %s", said)
	}

	retired := a.Walk()
	retired.Refresh(onTopic).None(t)
	both := slices.Concat(retired.Plan(onTopic, nil).Diagnostics, retired.Plan(onGroup, nil).Diagnostics)
	both.Stop(t, id)
	both.Warnings().None(t)

	renamed := a.Walk()
	renamed.Plan(a.Resource("kafka_user_scram_credential"), credentialOf(a.name))
	renamed.Plan(a.credential, nil).Diagnostics.Expect(t, "credential may stop", "moved block")

	denial := allowing(a.name, "All", "Topic", a.topic).With("acl_permission_type", "Deny")
	a.Plan(a.Resource("kafka_acl"), denial).Diagnostics.Stop(t, id).Expect(t, "adds an ACL that denies")
	a.Plan(onTopic, nil).Diagnostics.Stop(t, id).Expect(t, "will lose access", a.name+`-admin", "User:`+a.name+"-mirror")

	a.Requests.Reset()
	a.Plan(a.Resource("kafka_acl"), allowing("other", "Read", "Topic", a.topic)).Diagnostics.None(t)
	if n := a.Requests.Count(int16(kmsg.ListGroups)); n > 0 {
		t.Errorf("A new Allow sends %d requests for groups", n)
	}

	a.admin.Accepting(id).Destroy(onTopic)
	a.expectError(kerr.TopicAuthorizationFailed, func(ctx context.Context) error { return consumer.PollFetches(ctx).Err() })

	onTopic = a.allow("Read", "Topic", a.topic)
	consumer.Close()
	a.Plan(onTopic, nil).Diagnostics.None(t)
	a.Plan(a.credential, nil).Diagnostics.None(t)
}

// The consumers of Flink choose their partitions themselves, and commit offsets to a group that they never join.
func TestACLsOfAGroupWithoutMembers(t *testing.T) {
	a := newApplication(t)
	all := []*acctest.Resource{a.allow("Read", "Topic", a.topic), a.allow("Read", "Group", a.name), a.credential}
	a.Cluster.ProduceAged(t, a.topic, 0, 1, 2*time.Hour, 0)
	a.becomePlanUser()
	a.Provider["fail_on_risks"] = []string{"outage"}

	a.Cluster.Commit(t, a.name, a.topic, 1)
	a.Plan(all[0], nil).Diagnostics.None(t)

	a.Cluster.Commit(t, a.name, a.topic, 2)
	for _, r := range all {
		a.Plan(r, nil).Diagnostics.OneWarning(t).Expect(t, fmt.Sprintf("Group %q has never had members", a.name))
	}
}

// Terraform plans the destroy and the create of a renamed resource in any order, and may apply the destroy first.
func TestRenamedACLOfARunningConsumer(t *testing.T) {
	a := newApplication(t)
	config := allowing(a.name, "Read", "Topic", a.topic)
	former := a.applied("kafka_acl", config)
	a.allow("Read", "Group", a.name)
	a.startConsumer(t)
	a.becomePlanUser()

	for _, createsFirst := range []bool{false, true} {
		w := a.Walk()
		if createsFirst {
			w.Plan(a.Resource("kafka_acl"), config).Diagnostics.None(t)
		}
		w.Refresh(former).None(t)
		w.Plan(former, nil).Diagnostics.Errors().One(t).Expect(t, "moved block", "for_each that is keyed by the grant", "Risk: outage:"+a.topic)
	}
}

func TestACLsOfARunningProducer(t *testing.T) {
	a := newApplication(t)
	prefix := allowing(a.name, "Write", "TransactionalID", a.name).With("resource_pattern_type_filter", "Prefixed")
	onTopic, onIDs := a.allow("Write", "Topic", a.topic), a.applied("kafka_acl", prefix)
	narrowed, id := prefix.With("resource_name", a.name+"-2"), "outage:"+a.topic

	a.admin.Plan(onTopic, nil).Diagnostics.None(t)
	a.admin.Plan(onIDs, nil).Diagnostics.None(t)

	producer := clientOf(t, a.name, kgo.TransactionalID(a.name+"-1"))
	transact := func(ctx context.Context) error {
		if err := producer.BeginTransaction(); err != nil {
			return err
		}
		err := produce(ctx, producer, a.topic)
		return errors.Join(err, producer.EndTransaction(ctx, kgo.TransactionEndTry(err == nil)))
	}
	if err := transact(t.Context()); err != nil {
		t.Fatal(err)
	}

	a.grant("DESCRIBE on Cluster", "DESCRIBE_CONFIGS on Cluster", `DESCRIBE on Topic "*"`)
	a.Plan(onIDs, narrowed).Diagnostics.OneWarning(t).
		Expect(t, "may stop a running application", "did not check", `DESCRIBE on TransactionalID "*"`)

	a.becomePlanUser()
	a.Plan(onTopic, nil).Diagnostics.Stop(t, id).Expect(t, "Producers will lose", "got a record")
	a.Plan(onIDs, narrowed).Diagnostics.Stop(t, id).Expect(t, a.name+`-1" had a transaction`)
	a.Plan(onIDs, prefix.With("resource_name", a.name+"-1")).Diagnostics.None(t)

	changed := a.Plan(a.credential, credentialOf(a.name).With("password", "canary-new")).Diagnostics
	changed.OneWarning(t).Expect(t, "new password", "got a record")
	if strings.Contains(changed.String(), "canary") {
		t.Errorf("The note shows the password: %s", changed)
	}

	a.admin.Accepting(id).Apply(onIDs, narrowed)
	a.expectError(kerr.TransactionalIDAuthorizationFailed, transact)
}

// streamsAssignor makes a group look like a Kafka Streams application with the classic protocol.
type streamsAssignor struct{ kgo.GroupBalancer }

func (streamsAssignor) ProtocolName() string { return "stream" }

func TestACLsOfAQuietChangelog(t *testing.T) {
	a := newApplication(t)
	changelog := a.name + "-counts-changelog"
	a.Cluster.CreateTopic(t, changelog, 1, 1, nil)
	a.allow("Read", "Topic", a.topic)
	a.allow("Read", "Group", a.name)
	internal := []*acctest.Resource{a.allow("Read", "Topic", changelog), a.allow("Write", "Topic", changelog)}
	a.Provider["fail_on_risks"] = []string{"outage"}
	consumer := a.startConsumer(t, kgo.Balancers(streamsAssignor{kgo.RangeBalancer()}))

	a.grant("DESCRIBE on Cluster", "DESCRIBE_CONFIGS on Cluster", onTopic("DESCRIBE", changelog))
	a.Plan(internal[1], nil).Diagnostics.OneWarning(t).Expect(t, "did not check whether a Kafka Streams", `DESCRIBE on Group "*"`)

	a.becomePlanUser()
	for _, acl := range internal {
		a.Plan(acl, nil).Diagnostics.One(t).Expect(t, "Kafka Streams application", "Risk: outage:"+changelog)
	}

	consumer.Close()
	for _, acl := range internal {
		a.Plan(acl, nil).Diagnostics.None(t)
	}
}

func TestOneFailedPlanNamesEveryOutageOfAnACL(t *testing.T) {
	a := newApplication(t)
	prefix := a.applied("kafka_acl", allowing(a.name, "Write", "Topic", a.name).With("resource_pattern_type_filter", "Prefixed"))
	for i := range 13 {
		topic := fmt.Sprint(a.name, ".", i)
		a.Cluster.CreateTopic(t, topic, 1, 1, nil)
		a.Cluster.ProduceAged(t, topic, 0, 1, 0)
	}

	said := a.admin.Plan(prefix, nil).Diagnostics
	var ids []string
	for _, line := range regexp.MustCompile(`Risk: (\S+)`).FindAllStringSubmatch(said.String(), -1) {
		ids = append(ids, line[1])
	}
	if len(said.Errors()) != 10 || len(ids) != 13 {
		t.Fatalf("Want 10 errors with 13 IDs:\n%s", said)
	}

	a.admin.Accepting(ids...).Plan(prefix, nil).Diagnostics.NoErrors(t)
}

func TestProtectedPrincipal(t *testing.T) {
	a := newApplication(t)
	acl := a.applied("kafka_acl", onCluster(a.name, "AlterConfigs"))
	a.becomePlanUser()
	a.Plan(acl, nil).Diagnostics.None(t)
	a.Plan(a.credential, nil).Diagnostics.None(t)

	a.Provider["protected_principals"] = []string{"User:" + a.name}
	a.Plan(acl, nil).Diagnostics.One(t).Expect(t, "protected_principals names", "Risk: lockout:user/"+a.name)

	config, id := credentialOf(a.name), "Risk: lockout:credential/"+a.name
	a.Plan(a.credential, nil).Diagnostics.One(t).Expect(t, "lose its credential", id)
	a.Plan(a.credential, config.With("password", "other")).Diagnostics.One(t).Expect(t, "new password", id)
	a.Plan(a.credential, config.With("scram_iterations", 8192)).Diagnostics.None(t)
	a.Plan(a.Resource(a.credential.Type), config).Diagnostics.One(t).Expect(t, "new password", id)

	t.Log("After a rotation outside Terraform, the iterations bring back the former password.")
	rotated := config.With("password", "rotated").With("scram_iterations", 8192)
	a.admin.Accepting("overwrite:credential/"+a.name).Apply(a.Resource(a.credential.Type), rotated)
	a.Plan(a.credential, config).Diagnostics.One(t).Expect(t, "new password", id)
	a.admin.Accepting("overwrite:credential/"+a.name).Apply(a.credential, config)
	a.Plan(a.credential, config.With("scram_iterations", 8192)).Diagnostics.None(t)
}
