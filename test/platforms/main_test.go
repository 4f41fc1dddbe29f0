// SPDX-License-Identifier: MPL-2.0

package platforms_test

import (
	"context"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/fakebroker"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/platformprofile"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

type (
	values  = acctest.Values
	configs = map[string]string
)

func TestMain(m *testing.M) { testbed.Main(m) }

// harness has a provider that connects to an imitated platform, and the name for a topic.
type harness struct {
	*acctest.Harness
	topic string
}

func newHarness(t *testing.T, platform platformprofile.Profile) harness {
	t.Helper()
	t.Parallel()

	h := harness{acctest.NewHarness(t, testbed.Shared(t)), testbed.UniqueName(t)}
	h.Requests.Imitate(platform)
	logIn(h.Terraform, platform)

	admin := h.Cluster.Admin(t)
	t.Cleanup(func() { _, _ = admin.DeleteTopic(context.WithoutCancel(t.Context()), h.topic) })
	return h
}

// onFake returns a provider that connects to an imitated platform in front of fake brokers with KRaft.
func onFake(t *testing.T, platform testbed.Platform, brokers int) (*acctest.Terraform, *testbed.Recorder) {
	t.Helper()
	t.Parallel()

	fake := kfake.MustCluster(kfake.NumBrokers(brokers), kfake.BrokerConfigs(configs{"default.replication.factor": "3"}))
	t.Cleanup(fake.Close)
	release := kversion.V4_0_0()
	release.SetMaxKeyVersion(int16(kmsg.DescribeQuorum), 0)
	fakebroker.Offer(fake, release, func(response *kmsg.ApiVersionsResponse) {
		response.FinalizedFeatures = []kmsg.ApiVersionsResponseFinalizedFeature{{Name: "metadata.version", MaxVersionLevel: 25}}
	})

	requests := testbed.RecordFake(t, fake.ListenAddrs())
	requests.Imitate(platform)
	return acctest.New(t, values{"bootstrap_servers": requests.BootstrapServers()}), requests
}

func needsLogin(platform platformprofile.Profile) bool {
	return platform.Name == platformprofile.EventHubs.Name || platform.Name == platformprofile.MSKServerless.Name
}

// logIn gives the provider a login if the platform needs one. With a login, sarama sends the first request itself.
func logIn(tf *acctest.Terraform, platform platformprofile.Profile) {
	if needsLogin(platform) {
		tf.Provider["sasl"] = values{"mechanism": "PLAIN", "username": "terraform", "password": acctest.SecretPrefix + "login"}
	}
}

// declare returns the configuration of a kafka_topic.
func (h harness) declare(config configs) values {
	return values{"name": h.topic, "partitions": 1, "config": config, "deletion_protection": false}
}
