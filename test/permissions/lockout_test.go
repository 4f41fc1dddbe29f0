// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func onCluster(user, operation string) values {
	return aclOn("kafka-cluster", operation).With("resource_type", "Cluster").With("acl_principal", "User:"+user)
}

func credentialOf(user string) values { return userOf(user, 4096).With("password", user+"-secret") }

// selfManaged returns a harness that connects with a credential and an ACL in its own state.
func selfManaged(t *testing.T) (h harness, credential, acl *acctest.Resource) {
	t.Helper()
	h = newHarness(t)
	h.user = testbed.UniqueName(t)
	h.Requests = testbed.RecordListener(t, h.Cluster, scramListener)
	h.Provider = values{
		"bootstrap_servers": h.Requests.BootstrapServers(),
		"sasl":              values{"mechanism": testbed.ScramSHA512, "username": h.user, "password": h.user + "-secret"},
	}

	return h, h.applied("kafka_user_scram_credential", credentialOf(h.user)), h.applied("kafka_acl", onCluster(h.user, "All"))
}

// expectError waits until a request of an independent client fails with the error.
func (h harness) expectError(want error, request func(context.Context) error) {
	h.t.Helper()
	h.WaitFor(want.Error(), func(ctx context.Context) error {
		if err := request(ctx); !errors.Is(err, want) {
			return fmt.Errorf("the result is %w", err)
		}
		return nil
	})
}

func TestLockoutByDeletingTheOwnACL(t *testing.T) {
	h, _, acl := selfManaged(t)
	id := "lockout:user/" + h.user
	listUsers := func(ctx context.Context) error {
		_, err := kadm.NewClient(clientOf(t, h.user)).DescribeUserSCRAMs(ctx, h.user)
		return err
	}
	if err := listUsers(t.Context()); err != nil {
		t.Fatal(err)
	}

	h.Plan(acl, nil).Diagnostics.One(t).Expect(t, "connects as", "depends_on", "Risk: "+id)
	h.Plan(acl, onCluster(h.user, "Describe")).Diagnostics.One(t).Expect(t, "Alter,", "Risk: "+id)
	h.Plan(h.Resource("kafka_acl"), onCluster(h.user, "Alter").With("acl_permission_type", "Deny")).Diagnostics.One(t).Expect(t, id)
	w := h.Walk()
	w.Refresh(acl).None(t)
	w.Replace(acl, onCluster(h.user, "All")).Diagnostics.One(t).Expect(t, id)
	withoutRefresh := h.Walk()
	withoutRefresh.Replace(acl, onCluster(h.user, "All")).Diagnostics.One(t).Expect(t, id)
	h.applied("kafka_acl", onCluster(testbed.UniqueName(t), "Alter")) // so that it is not the last one
	h.admin.Plan(acl, nil).Diagnostics.None(t)

	h.Provider["accept_risks"] = []string{id}
	p := h.Plan(acl, nil)
	p.Diagnostics.OneWarning(t).Expect(t, "Risk: "+id)
	h.ApplyPlan(p) // it may fail, because it can no longer read its result
	h.expectError(kerr.ClusterAuthorizationFailed, listUsers)
}

func TestLockoutDoesNotDependOnTheOrderOfThePlan(t *testing.T) {
	h, _, _ := selfManaged(t)
	reads := h.applied("kafka_acl", aclOn(h.user, "Read").With("acl_principal", "User:"+h.user))
	describes := h.applied("kafka_acl", aclOn(h.user, "Describe").With("acl_principal", "User:"+h.user))

	for _, order := range [][]*acctest.Resource{{reads, describes}, {describes, reads}} {
		w := h.Walk()
		w.Plan(order[0], nil).Diagnostics.None(t)
		w.Plan(order[1], nil).Diagnostics.One(t).Expect(t, "Risk: lockout:user/"+h.user)
	}
}

func TestLockoutByTheOwnCredential(t *testing.T) {
	h, credential, _ := selfManaged(t)
	config, id := credentialOf(h.user), "Risk: lockout:credential/"+h.user

	h.Plan(credential, config.With("scram_iterations", 8192)).Diagnostics.None(t)
	h.Plan(h.Resource(credential.Type), config.With("scram_mechanism", "SCRAM-SHA-256")).Diagnostics.None(t)
	h.Plan(credential, config.With("password", "canary-new")).Diagnostics.One(t).Expect(t, "its own password", id)
	h.Plan(credential, config.With("username", "other")).Diagnostics.One(t).Expect(t, "its own credential", id)

	unknown := config.With("password", acctest.Unknown)
	h.Plan(credential, unknown).Diagnostics.OneWarning(t).Expect(t, "not checked", id)
	h.Provider["fail_on_risks"] = []string{"lockout"}
	h.Plan(credential, unknown).Diagnostics.One(t).Expect(t, "not checked", id)

	h.Provider["accept_risks"] = []string{"lockout:credential/" + h.user}
	p := h.Plan(credential, nil)
	p.Diagnostics.OneWarning(t).Expect(t, "its own credential", id)
	h.ApplyPlan(p) // it may fail, because it can no longer connect to the other brokers
	h.expectError(kerr.SaslAuthenticationFailed, func(ctx context.Context) error { return clientOf(t, h.user).Ping(ctx) })
}

func TestLockoutOfEveryone(t *testing.T) {
	h, _, _ := selfManaged(t)
	topic := h.Cluster.UniqueTopic(t, 1, 1)
	h.grant(onTopic("WRITE", topic))
	write := func(ctx context.Context) error { return produce(ctx, clientOf(t, h.user), topic) }
	if err := write(t.Context()); err != nil {
		t.Fatal(err)
	}

	denial := aclOn(topic, "Write").With("acl_principal", "User:*").With("acl_permission_type", "Deny")
	id, admin := "lockout:deny/topic/"+topic, h.admin.Accepting("outage:"+topic)
	admin.Plan(h.Resource("kafka_acl"), denial).Diagnostics.Stop(t, id).Expect(t, "ACL denies everyone")
	admin.Accepting("outage:"+topic, id).Apply(h.Resource("kafka_acl"), denial)
	h.expectError(kerr.TopicAuthorizationFailed, write)
}

func TestLockoutChecksOfManyACLsShareTheirRequests(t *testing.T) {
	h := newHarness(t)
	h.Provider["fail_on_risks"] = []string{"lockout"}
	h.Plan(h.Resource("kafka_acl"), aclOn(h.user, "Read")).Diagnostics.One(t).Expect(t, "not checked", "DESCRIBE on Cluster")

	h.grant("DESCRIBE on Cluster")
	w := h.Walk()
	w.Plan(h.Resource("kafka_acl"), aclOn(h.user, "Read")).Diagnostics.None(t)
	if n := h.Requests.Count(int16(kmsg.DescribeConfigs)); n != 1 {
		t.Errorf("%d requests for configs", n)
	}

	h.Requests.Reset()
	for i := range 50 {
		w.Plan(h.Resource("kafka_acl"), aclOn(fmt.Sprint(h.user, "-", i), "Read")).Diagnostics.None(t)
	}
	if len(h.Requests.Requests()) > 0 {
		t.Errorf("More ACLs send more requests:\n%s", h.Requests)
	}
}

func TestOutageIsNotCheckedWithoutPermission(t *testing.T) {
	h := newHarness(t)
	topic := h.Cluster.UniqueTopic(t, 1, 3)
	h.grant(onTopic("ALTER_CONFIGS", topic))
	config := ofTopic(topic, configs{"min.insync.replicas": "2"})

	unlisted := h.Plan(h.Resource(topicConfig), config).Diagnostics
	unlisted.NoErrors(t)
	unlisted.Warning(t, "Risk of a planned change was not checked").Expect(t, onTopic("DESCRIBE", topic))
	h.Provider["fail_on_risks"] = []string{"outage"}
	h.Plan(h.Resource(topicConfig), config).Diagnostics.One(t).Expect(t, "Risk: outage:"+topic)
}

func TestLeadersThatCannotBeReadStopNoMinimum(t *testing.T) {
	testbed.Needs(t, testbed.EligibleLeaders)
	h := newHarness(t)
	topic := h.Cluster.UniqueTopic(t, 1, 3)
	h.grant(onTopic("ALTER_CONFIGS", topic))
	h.Provider["fail_on_risks"] = []string{"outage"}

	p := h.Plan(h.Resource(topicConfig), ofTopic(topic, configs{"min.insync.replicas": "1"}))
	p.Diagnostics.OneWarning(t).Expect(t, "without a leader", onTopic("DESCRIBE", topic))

	applied := h.ApplyPlan(p)
	applied.NoErrors(t)
	applied.Warning(t, "Risk of a write was not checked").Expect(t, "without a leader")
}
