// SPDX-License-Identifier: MPL-2.0

package platforms_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/platformprofile"
)

// limits has a part of the expected error for each change that a platform cannot make.
type limits struct {
	// twoReplicas is a new topic with two replicas, oneReplica a reassignment from three replicas to one.
	twoReplicas, oneReplica failure
	// noCounts is a new topic without a replication factor.
	noCounts failure
	// config is each update of a config, and segmentBytes one that sets segment.bytes.
	config, segmentBytes  failure
	acl, quota, scramUser failure
	// readBrokers says that an export lacks the configs of brokers.
	readBrokers bool
	// checkGroups says that no request shows whether the principal sees all groups.
	checkGroups bool
}

// failure is an error of the plan, or of the apply if no response reveals the limit before a write.
type failure struct{ plan, apply string }

var unsupported = failure{plan: "support"}

var limitsOf = map[string]limits{
	platformprofile.Aiven.Name:  {acl: failure{apply: "ACL"}},
	platformprofile.AutoMQ.Name: {twoReplicas: failure{plan: "replication_factor"}},
	platformprofile.ConfluentCloud.Name: {
		twoReplicas: failure{plan: "must be 3"},
		oneReplica:  failure{apply: "CLUSTER_AUTHORIZATION_FAILED"},
	},
	platformprofile.EventHubs.Name: {
		noCounts: failure{apply: "Set both partitions and replication_factor"}, config: unsupported,
		acl: unsupported, quota: unsupported, scramUser: unsupported, readBrokers: true, checkGroups: true,
	},
	platformprofile.GoogleManagedKafka.Name: {segmentBytes: failure{plan: "segment.bytes"}},
	platformprofile.MSKServerless.Name: {
		oneReplica: unsupported, segmentBytes: failure{plan: "segment.bytes"}, readBrokers: true, checkGroups: true,
		acl: unsupported, quota: unsupported, scramUser: unsupported,
	},
	platformprofile.Redpanda.Name:   {twoReplicas: failure{plan: "odd number"}},
	platformprofile.WarpStream.Name: {oneReplica: unsupported, quota: unsupported, scramUser: unsupported},
}

// On each platform, a topic with records and its ACL go through their life cycle. Harmful changes stop, and
// unsupported ones fail with the reason.
func TestAccLifeCycle(t *testing.T) {
	for _, platform := range platformprofile.All {
		t.Run(platform.Name, func(t *testing.T) {
			h, cannot := newHarness(t, platform), limitsOf[platform.Name]
			topic := h.Resource("kafka_topic")
			config := h.declare(configs{"retention.ms": "604800001"})
			h.expectFailure(t, topic, config.With("replication_factor", 2), cannot.twoReplicas)
			h.expectFailure(t, topic, config, cannot.noCounts)

			if cannot.oneReplica != (failure{}) || cannot.noCounts != (failure{}) {
				config["replication_factor"] = 3
			}
			h.settle(t, topic, config)
			h.Cluster.WaitTopic(t, h.topic, 1)
			if platform.Name == platformprofile.EventHubs.Name {
				h.moveToShownBroker(t)
			}
			h.Cluster.ProduceAged(t, h.topic, 0, 20, 72*time.Hour)

			longer := config.With("config", configs{"retention.ms": "604800002"})
			h.expectFailure(t, topic, longer, cannot.config)
			if cannot.config == (failure{}) {
				h.expectLoss(t, topic, config.With("config", configs{"retention.ms": "86400000"}), cannot)
				config = longer
				h.settle(t, topic, config)
				if got := h.Configs(acctest.Topic(h.topic))["retention.ms"]; got != "604800002" {
					t.Errorf("retention.ms is %q after the update", got)
				}
			}

			config = config.With("partitions", 3)
			h.plan(t, topic, config).Diagnostics.Stop(t, "key_order:"+h.topic)
			h.Provider["accept_risks"] = []string{"key_order:" + h.topic}
			h.settle(t, topic, config)
			delete(h.Provider, "accept_risks")
			h.Cluster.WaitTopic(t, h.topic, 3)

			acl, exported := h.Resource("kafka_acl"), 1
			h.expectFailure(t, acl, h.acl(), cannot.acl)
			if cannot.acl == (failure{}) {
				h.settle(t, acl, h.acl())
				h.expectACLs(t, 1)
				exported++
			}
			h.expectExport(t, exported, cannot.readBrokers)

			quota := values{"entity": values{"user": h.topic}, "config": values{"producer_byte_rate": 1_000_000}}
			user := values{"username": h.topic, "scram_mechanism": "SCRAM-SHA-512", "password": acctest.SecretPrefix + "password"}
			h.createAndDestroy(t, h.Resource("kafka_quota"), quota, cannot.quota)
			h.createAndDestroy(t, h.Resource("kafka_user_scram_credential"), user, cannot.scramUser)
			h.expectFailure(t, topic, config.With("config", configs{"retention.ms": "604800002", "segment.bytes": "268435456"}), cannot.segmentBytes)
			h.Provider["accept_risks"] = []string{"outage:" + h.topic}
			h.expectFailure(t, topic, config.With("replication_factor", 1), cannot.oneReplica)
			delete(h.Provider, "accept_risks")

			if acl.Exists() {
				h.Destroy(acl)
			}
			h.expectACLs(t, 0)
			h.Provider["accept_risks"] = []string{h.expectLoss(t, topic, nil, cannot)}
			h.Destroy(topic)
			h.expectNoTopic(t)
		})
	}
}

// moveToShownBroker moves partition 0 to broker 1. If a profile shows one broker, clients see no records of the others.
func (h harness) moveToShownBroker(t *testing.T) {
	t.Helper()
	admin := h.Cluster.Admin(t)
	responses, err := admin.AlterPartitionAssignments(t.Context(), kadm.AlterPartitionAssignmentsReq{h.topic: {0: {1}}})
	if err := errors.Join(err, responses.Error()); err != nil {
		t.Fatal(err)
	}

	h.Cluster.EachBroker(t, "the leader 1", func(ctx context.Context, broker *kgo.Broker) error {
		request := kmsg.MetadataRequest{Topics: []kmsg.MetadataRequestTopic{{Topic: &h.topic}}}
		response, err := request.RequestWith(ctx, broker)
		if err == nil && response.Topics[0].Partitions[0].Leader != 1 {
			return errors.New("another broker leads")
		}
		return err
	})
}

// acl returns the configuration of an ACL for the topic. Its principal has the form of a service account.
func (h harness) acl() values {
	return values{
		"acl_principal":       "User:sa-reader",
		"acl_operation":       "Read",
		"acl_permission_type": "Allow",
		"resource_type":       "Topic",
		"resource_name":       h.topic,
	}
}

// plan fails the test if the plan writes.
func (h harness) plan(t *testing.T, r *acctest.Resource, config values) *acctest.Plan {
	t.Helper()
	h.Requests.Reset()
	p := h.Plan(r, config)
	if writes := h.Requests.Writes(); len(writes) > 0 {
		t.Errorf("The plan wrote: %v", writes)
	}
	return p
}

// settle applies a configuration. The next plan must be empty.
func (h harness) settle(t *testing.T, r *acctest.Resource, config values) {
	t.Helper()
	p := h.plan(t, r, config)
	p.Diagnostics.NoErrors(t)
	h.ApplyPlan(p).NoErrors(t)
	h.Empty(r, config)
}

// expectLoss plans a change that deletes records. It returns the entry that accepts the change.
func (h harness) expectLoss(t *testing.T, r *acctest.Resource, config values, cannot limits) string {
	t.Helper()
	read, unread := "data_loss:"+h.topic, "unread_data_loss:"+h.topic
	said := h.plan(t, r, config).Diagnostics
	if !cannot.checkGroups {
		said.Stop(t, read)
		return read
	}

	said.Errors().Expect(t, "Risk: "+read, "did not check whether all consumer groups", "Risk: "+unread)
	return unread
}

// expectFailure tries a change if the platform is expected to reject it.
func (h harness) expectFailure(t *testing.T, r *acctest.Resource, config values, want failure) {
	t.Helper()
	switch {
	case want.plan != "":
		h.plan(t, r, config).Diagnostics.Errors().Expect(t, want.plan)
	case want.apply != "":
		h.ApplyPlan(h.plan(t, r, config)).Errors().Expect(t, want.apply)
	}
}

// createAndDestroy expects a resource to work, unless the platform is expected to reject it.
func (h harness) createAndDestroy(t *testing.T, r *acctest.Resource, config values, want failure) {
	t.Helper()
	h.expectFailure(t, r, config, want)
	if want == (failure{}) {
		h.settle(t, r, config)
		h.Destroy(r)
	}
}

// expectExport exports all objects with the name of the topic. A plan must import them and change nothing.
func (h harness) expectExport(t *testing.T, resources int, lacksBrokers bool) {
	t.Helper()
	w, servers := cli.New(t), strings.Join(h.Requests.BootstrapServers(), ",")
	w.Setenv("KAFKA_BOOTSTRAP_SERVERS", servers)

	export := exec.CommandContext(t.Context(), cli.Provider(t), "export", "-dir", w.Path("."), "-name-regex", h.topic)
	export.Env = append(os.Environ(), "KAFKA_BOOTSTRAP_SERVERS="+servers)
	output, err := export.CombinedOutput()
	if (err != nil) != lacksBrokers || strings.Contains(string(output), "Not exported: broker_configs.") != lacksBrokers {
		t.Errorf("export: %v\n%s", err, output)
	}

	plan := w.Run("plan").Succeeds().Says(fmt.Sprintf("Plan: %d to import, 0 to add, 0 to change, 0 to destroy.", resources))
	if resources > 1 {
		plan.Says("User:sa-reader")
	}
}

// expectACLs counts the ACLs of the topic without the proxy.
func (h harness) expectACLs(t *testing.T, want int) {
	t.Helper()
	request := kmsg.DescribeACLsRequest{
		ResourceType:        kmsg.ACLResourceTypeTopic,
		ResourceName:        &h.topic,
		ResourcePatternType: kmsg.ACLResourcePatternTypeLiteral,
		Operation:           kmsg.ACLOperationAny,
		PermissionType:      kmsg.ACLPermissionTypeAny,
	}
	response, err := request.RequestWith(t.Context(), h.Client)
	if err != nil || response.ErrorCode != 0 || len(response.Resources) != want {
		t.Errorf("The ACLs are %+v (%v), want %d", response, err, want)
	}
}

// expectNoTopic asks broker 1 without the proxy. It is the only broker that all profiles show.
func (h harness) expectNoTopic(t *testing.T) {
	t.Helper()
	request := kmsg.MetadataRequest{Topics: []kmsg.MetadataRequestTopic{{Topic: &h.topic}}}
	response, err := request.RequestWith(t.Context(), h.Client.Broker(1))
	if err != nil || len(response.Topics[0].Partitions) > 0 {
		t.Errorf("After the destroy, the metadata is %+v (%v)", response, err)
	}
}
