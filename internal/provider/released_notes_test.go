// SPDX-License-Identifier: MPL-2.0

package provider_test

import (
	"context"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// These tests read the private state that tools/record-state.sh has recorded. It changes no attribute,
// so an empty plan does not show whether the provider still reads it.

const scramCredential = "kafka_user_scram_credential"

func TestReleasedStateRemembersAPasswordOfAnotherTool(t *testing.T) {
	for _, release := range releasesWith(t, "notes.json") {
		t.Run(release, func(t *testing.T) {
			tf := fakeForCredentials(t)
			declared := acctest.Values{"username": "bob", "scram_mechanism": "SCRAM-SHA-256", "scram_iterations": 4096, "password": "canary-password"}
			tf.Apply(tf.Resource(scramCredential), declared.With("scram_iterations", 8192).With("password", "canary-other"))

			tf.Provider["protected_principals"] = []string{"User:bob"}
			r := tf.Open(scramCredential, releasedFile(t, release, "notes.json"))
			tf.Plan(r, declared).Diagnostics.Expect(t, "Risk: lockout:")
		})
	}
}

func TestReleasedStateRemembersTheImportOfACredential(t *testing.T) {
	for _, release := range releasesWith(t, "imported.json") {
		t.Run(release, func(t *testing.T) {
			tf, declared := fakeForCredentials(t), acctest.Values{"username": "carol", "scram_mechanism": "SCRAM-SHA-256"}
			tf.Apply(tf.Resource(scramCredential), declared.With("password", "canary-other"))

			r := tf.Open(scramCredential, releasedFile(t, release, "imported.json"))
			tf.Empty(r, declared)
			tf.Plan(r, declared.With("password", "canary-password")).Diagnostics.Stop(t, "overwrite:credential/carol")
		})
	}
}

func TestReleasedStateOfAReplacementGivesItsWarnings(t *testing.T) {
	for _, release := range releasesWith(t, "replacement.json") {
		t.Run(release, func(t *testing.T) {
			_, tf := fakeForNotes(t)
			said := tf.ApplyPlan(releasedReplacement(t, tf, release)).OneWarning(t)
			if !strings.Contains(said.Summary, "Replaced topic") || !strings.Contains(said.Detail, "kafka_topic_config declares") {
				t.Errorf("The destroy says: %s", said)
			}
		})
	}
}

// With ZooKeeper, the name of a deleted topic stays taken while the broker of a replica is down.
func TestReleasedStateOfAReplacementWaitsForTheName(t *testing.T) {
	for _, release := range releasesWith(t, "replacement.json") {
		if release == "d54cd8b7" {
			continue // its plans did not note that the name is needed
		}
		t.Run(release, func(t *testing.T) {
			cluster, tf := fakeForNotes(t)
			ctx, interrupt := context.WithCancel(t.Context())
			defer interrupt()
			var readings atomic.Int32
			imitateZooKeeperWithBrokerDown(t, cluster, func() {
				if readings.Add(1) > 1 {
					interrupt()
				}
			})

			p := releasedReplacement(t, tf, release)
			tf.Context = ctx
			tf.ApplyPlan(p).One(t).Expect(t, `Cannot replace topic "replaced"`, "Nothing was deleted")
		})
	}
}

func TestReleasedStateRemembersTheRetentionThatItWrote(t *testing.T) {
	for _, release := range releasesWith(t, "rescued.json") {
		t.Run(release, func(t *testing.T) {
			tf, r := releasedRescue(t, release)
			declared := acctest.Values{"topic": "rescued", "unmanaged_keys": []string{"retention.ms"}}

			tf.Empty(r, declared.With("config", acctest.Values{"retention.ms": "2592000000"}))
			tf.Plan(r, declared.With("config", acctest.Values{"retention.ms": "172800000"})).Diagnostics.Stop(t, "overwrite:rescued")
		})
	}
}

func TestReleasedStateOfATaintedResourceHasItsResetJudged(t *testing.T) {
	for _, release := range releasesWith(t, "tainted.json") {
		t.Run(release, func(t *testing.T) {
			tf, r := releasedRescue(t, release)
			tf.ApplyPlan(r.SavedDestroy(releasedFile(t, release, "tainted.json"))).Stop(t, "overwrite:rescued").Expect(t, "is tainted")
		})
	}
}

// releasedRescue returns the resource of rescued.json, whose topic has the longer retention and a record.
func releasedRescue(t *testing.T, release string) (*acctest.Terraform, *acctest.Resource) {
	t.Helper()
	cluster, tf := fakeForNotes(t)
	client, err := kgo.NewClient(kgo.SeedBrokers(cluster.ListenAddrs()...))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()

	if _, err := kadm.NewClient(client).CreateTopic(t.Context(), 1, 1, map[string]*string{"retention.ms": new("2592000000")}, "rescued"); err != nil {
		t.Fatal(err)
	}
	if err := client.ProduceSync(t.Context(), &kgo.Record{Topic: "rescued"}).FirstErr(); err != nil {
		t.Fatal(err)
	}
	return tf, tf.Open("kafka_topic_config", releasedFile(t, release, "rescued.json"))
}

func fakeForNotes(t *testing.T) (*kfake.Cluster, *acctest.Terraform) {
	t.Helper()
	cluster := kfake.MustCluster(kfake.NumBrokers(1))
	t.Cleanup(cluster.Close)
	return cluster, acctest.New(t, acctest.Values{"bootstrap_servers": cluster.ListenAddrs()})
}

func fakeForCredentials(t *testing.T) *acctest.Terraform {
	t.Helper()
	cluster, tf := fakeForNotes(t)
	cluster.ControlKey(int16(kmsg.DescribeUserSCRAMCredentials), func(request kmsg.Request) (kmsg.Response, error, bool) {
		if describe, ok := request.(*kmsg.DescribeUserSCRAMCredentialsRequest); ok && len(describe.Users) == 0 {
			describe.Users = nil // Kafka takes an empty list for all users, and the fake only a null one
		}
		return nil, nil, false
	})
	return tf
}

// releasedReplacement returns the destroy of the replacement that a release has planned.
func releasedReplacement(t *testing.T, tf *acctest.Terraform, release string) *acctest.Plan {
	t.Helper()
	return tf.Open("kafka_topic", releasedFile(t, release, "notes.json")).SavedDestroy(releasedFile(t, release, "replacement.json"))
}

// imitateZooKeeperWithBrokerDown gives each topic one replica, on a broker that is down. It calls onReading for each
// request about a topic.
func imitateZooKeeperWithBrokerDown(t *testing.T, cluster *kfake.Cluster, onReading func()) {
	t.Helper()
	address, err := netip.ParseAddrPort(cluster.ListenAddrs()[0])
	if err != nil {
		t.Fatal(err)
	}

	cluster.ControlKey(int16(kmsg.ApiVersions), func(request kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		return &kmsg.ApiVersionsResponse{Version: request.GetVersion(), ApiKeys: []kmsg.ApiVersionsResponseApiKey{
			{ApiKey: int16(kmsg.ApiVersions), MaxVersion: 3},
			{ApiKey: int16(kmsg.Metadata), MaxVersion: 9},
			{ApiKey: int16(kmsg.DeleteTopics), MaxVersion: 4},
			{ApiKey: int16(kmsg.LeaderAndISR)}, // only brokers with ZooKeeper offer it
		}}, nil, true
	})

	cluster.ControlKey(int16(kmsg.Metadata), func(request kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		response := &kmsg.MetadataResponse{
			Version: request.GetVersion(),
			Brokers: []kmsg.MetadataResponseBroker{{Host: address.Addr().String(), Port: int32(address.Port())}},
		}
		if asked, ok := request.(*kmsg.MetadataRequest); ok && len(asked.Topics) > 0 {
			onReading()
			response.Topics = []kmsg.MetadataResponseTopic{{
				Topic:      asked.Topics[0].Topic,
				Partitions: []kmsg.MetadataResponseTopicPartition{{Leader: -1, Replicas: []int32{1}, OfflineReplicas: []int32{1}}},
			}}
		}
		return response, nil, true
	})
}
