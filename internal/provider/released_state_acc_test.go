// SPDX-License-Identifier: MPL-2.0

package provider_test

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// releasedTopics are the topics in testdata/released with their configs.
var releasedTopics = map[string]map[string]string{
	"events": {"retention.ms": "864000000", "min.cleanable.dirty.ratio": "1.0", "segment.ms": "86400000"},
	"orders": {"cleanup.policy": "compact"},
	// Only private state shows that the platform added this config, and that the declared one was written.
	"hosted": {"segment.bytes": "134217728"},
}

// The state files of each release have all its resource types, see tools/record-state.sh. The
// first plan is empty, and a pending reassignment ends with its leader elected and without a throttle.
func TestAccReleasedState(t *testing.T) {
	w := cli.New(t)
	h := acctest.NewHarness(t, testbed.Own(t, testbed.Options{Authorizer: true}))
	createReleasedObjects(t, h)
	// With another rate than the recorded one, only private state shows that the provider set the throttle.
	w.Write("provider.tf", cli.ProviderBlock(h.Requests.BootstrapServers(), "reassignment = { throttle_bytes_per_second = 2000000 }"))

	for _, release := range releasesWith(t, "settled.json") {
		topics := pendingTopics(t, release)
		t.Log("The state of", release)
		w.Write("main.tf", releasedFile(t, release, "main.tf"))
		for _, topic := range topics {
			moveReplicas(t, h, topic, 1)
		}
		h.Requests.Reset()
		w.Write("terraform.tfstate", releasedState(t, h, release, "settled.json"))
		w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges)
		h.ExpectNoWrites()

		leavePending(t, h, topics)
		w.Write("terraform.tfstate", releasedState(t, h, release, "pending.json"))
		w.Run("apply", "-auto-approve", "-var=replicas=[2, 1]").Succeeds().
			Says(fmt.Sprintf("0 added, %d changed, 0 destroyed", len(topics)))
		w.Run("plan", "-detailed-exitcode", "-var=replicas=[2, 1]").Exits(cli.NoChanges)

		h.ExpectConfigs(acctest.Broker(1), map[string]string{"max.connections": "5000"})
		h.ExpectConfigs(acctest.Broker(2), map[string]string{})
		h.ExpectConfigs(acctest.Topic("hosted"), releasedTopics["hosted"])
		for _, topic := range topics {
			h.ExpectConfigs(acctest.Topic(topic), releasedTopics[topic])
			awaitPartition(t, h, topic, 2, []int32{2, 1})
		}
	}
}

// releasesWith returns the releases whose folder has this file.
func releasesWith(t *testing.T, name string) []string {
	t.Helper()
	return acctest.Releases(t, filepath.Join("testdata", "released"), name)
}

// pendingTopics returns the topics whose reassignment is in progress in pending.json.
func pendingTopics(t *testing.T, release string) (topics []string) {
	t.Helper()
	var state struct {
		Resources []struct {
			Name      string // of the resource and of its topic
			Instances []struct{ Attributes map[string]any }
		}
	}
	if err := json.Unmarshal([]byte(releasedFile(t, release, "pending.json")), &state); err != nil {
		t.Fatal(err)
	}

	for _, resource := range state.Resources {
		if pending, _ := resource.Instances[0].Attributes["reassignment_pending"].(bool); pending {
			topics = append(topics, resource.Name)
		}
	}
	if len(topics) == 0 {
		t.Fatalf("pending.json of %s has no reassignment in progress", release)
	}
	return topics
}

func releasedFile(t *testing.T, release, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", "released", release, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

var storedTopicID = regexp.MustCompile(`"topic_id":"([^"]+)"`)

// releasedState returns a recorded state file with the topic IDs of this cluster and the registry of
// this CLI.
func releasedState(t *testing.T, h *acctest.Harness, release, name string) string {
	t.Helper()
	text := releasedFile(t, release, name)
	var state struct {
		Resources []struct {
			Name      string // of the resource and of its topic
			Instances []struct{ Private []byte }
		}
	}
	topics, err := kadm.NewClient(h.Client).ListTopics(t.Context())
	if err = errors.Join(err, json.Unmarshal([]byte(text), &state)); err != nil {
		t.Fatal(err)
	}

	encode := base64.StdEncoding.EncodeToString
	for _, resource := range state.Resources {
		private, id := resource.Instances[0].Private, topics[resource.Name].ID
		var keys map[string][]byte
		if err := json.Unmarshal(private, &keys); err != nil && len(private) > 0 {
			t.Fatal(err)
		}
		for _, value := range keys {
			if found := storedTopicID.FindStringSubmatch(string(value)); found != nil {
				ids := strings.NewReplacer(found[1], base64.RawURLEncoding.EncodeToString(id[:]))
				changed := strings.ReplaceAll(string(private), encode(value), encode([]byte(ids.Replace(string(value)))))
				text = ids.Replace(strings.ReplaceAll(text, encode(private), encode([]byte(changed))))
			}
		}
	}

	const registry = "registry.terraform.io"
	return strings.ReplaceAll(text, registry, cmp.Or(os.Getenv("TF_ACC_PROVIDER_HOST"), registry))
}

// createReleasedObjects creates the objects of the state files without the provider.
func createReleasedObjects(t *testing.T, h *acctest.Harness) {
	t.Helper()
	admin, alice := kadm.NewClient(h.Client), "alice"
	_, quotaErr := admin.AlterClientQuotas(t.Context(), []kadm.AlterClientQuotaEntry{{
		Entity: kadm.ClientQuotaEntity{{Type: "user", Name: &alice}},
		Ops:    []kadm.AlterClientQuotaOp{{Key: "consumer_byte_rate", Value: 4000000}, {Key: "producer_byte_rate", Value: 2500000}},
	}})
	_, loginErr := admin.AlterUserSCRAMs(t.Context(), nil, []kadm.UpsertSCRAM{
		{User: alice, Mechanism: kadm.ScramSha256, Iterations: 8192, Password: "canary-password"},
	})
	if err := errors.Join(quotaErr, loginErr); err != nil {
		t.Fatal(err)
	}

	for _, topic := range []string{"events", "orders"} {
		h.Cluster.CreateTopic(t, topic, 1, 1, releasedTopics[topic])
	}
	h.Cluster.CreateTopicOn(t, "hosted", []int32{3})
	h.ChangeConfigs(acctest.Topic("hosted"), acctest.Change{"segment.bytes": releasedTopics["hosted"]["segment.bytes"]})
	h.Cluster.Grant(t, alice, `READ on Topic "orders"`)
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{"max.connections": "5000"})
	h.ChangeConfigs(acctest.ClusterDefault, acctest.Change{"max.connections": "6000"})
	h.ChangeConfigs(acctest.Group("billing"), acctest.Change{"consumer.session.timeout.ms": "50000"})
	h.ChangeConfigs(acctest.ClientMetrics("producers"), acctest.Change{"metrics": "org.apache.kafka.producer."})
}

// leavePending changes the cluster as the apply of pending.json did: broker 2 has copied the
// partition, broker 1 still leads it, and the throttle is set.
func leavePending(t *testing.T, h *acctest.Harness, topics []string) {
	t.Helper()
	for _, topic := range topics {
		moveReplicas(t, h, topic, 2, 1)
		h.ChangeConfigs(acctest.Topic(topic), acctest.Change{
			"leader.replication.throttled.replicas":   "0:1",
			"follower.replication.throttled.replicas": "0:2",
		})
	}
	for _, broker := range []int{1, 2} {
		h.ChangeConfigs(acctest.Broker(broker), acctest.Change{
			"leader.replication.throttled.rate":   "1000000",
			"follower.replication.throttled.rate": "1000000",
		})
	}
}

// moveReplicas reassigns the only partition of a topic, and expects that broker 1 leads it afterwards.
func moveReplicas(t *testing.T, h *acctest.Harness, topic string, replicas ...int32) {
	t.Helper()
	moved, err := kadm.NewClient(h.Client).AlterPartitionAssignments(t.Context(), kadm.AlterPartitionAssignmentsReq{topic: {0: replicas}})
	if err = errors.Join(err, moved.Error()); err != nil {
		t.Fatal(err)
	}
	awaitPartition(t, h, topic, 1, replicas)
}

// awaitPartition waits until all brokers show this leader and these replicas, all in sync.
func awaitPartition(t *testing.T, h *acctest.Harness, topic string, leader int32, replicas []int32) {
	t.Helper()
	wanted := fmt.Sprintf("leader %d and replicas %v for topic %q", leader, replicas, topic)
	h.Cluster.EachBroker(t, wanted, func(ctx context.Context, broker *kgo.Broker) error {
		request := kmsg.NewPtrMetadataRequest()
		request.Topics = []kmsg.MetadataRequestTopic{{Topic: &topic}}
		response, err := request.RequestWith(ctx, broker)
		if err != nil {
			return err
		}

		p := response.Topics[0].Partitions[0]
		if p.Leader != leader || !slices.Equal(p.Replicas, replicas) || len(p.ISR) != len(replicas) {
			return fmt.Errorf("it has leader %d and replicas %v, with %v in sync", p.Leader, p.Replicas, p.ISR)
		}
		return nil
	})
}
