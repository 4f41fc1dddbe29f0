// SPDX-License-Identifier: MPL-2.0

package platforms_test

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/platformprofile"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// The recorder fails the test for a request or a version that the platform does not offer.
func TestProviderSendsOnlyWhatIsOffered(t *testing.T) {
	for _, platform := range []platformprofile.Profile{platformprofile.EventHubs, platformprofile.MSKServerless} {
		t.Run(platform.Name, func(t *testing.T) {
			tf, requests := onFake(t, platform, 1)
			logIn(tf, platform)

			r, config := tf.Resource("kafka_topic"), values{"name": "orders", "partitions": 1, "replication_factor": 1}
			tf.Apply(r, config).NoErrors(t)
			tf.Empty(r, config)
			if !strings.Contains(requests.String(), "SASLAuthenticate") {
				t.Errorf("The provider has not logged in:\n%s", requests)
			}
		})
	}
}

func TestProfilesNoticeWhatTheyDoNotOffer(t *testing.T) {
	for name, c := range map[string]struct {
		platform platformprofile.Profile
		request  kmsg.Request
		want     bool
	}{
		"an offered version": {platformprofile.EventHubs, &kmsg.ApiVersionsRequest{Version: 3}, false},
		"a newer version":    {platformprofile.EventHubs, &kmsg.ApiVersionsRequest{Version: 4}, true},
		"an older version":   {platformprofile.MSKServerless, &kmsg.ApiVersionsRequest{Version: 0}, true},
		"another request":    {platformprofile.Redpanda, &kmsg.ElectLeadersRequest{}, true},
	} {
		exchange := testbed.Exchange{Request: c.request}
		if c.platform.Imitate(&exchange); exchange.IsNotOffered != c.want {
			t.Errorf("%s: IsNotOffered is %t", name, exchange.IsNotOffered)
		}
	}
}

func TestCreateWithoutDefaultCountsNamesBoth(t *testing.T) {
	tf, requests := onFake(t, platformprofile.EventHubs, 1)

	said := tf.ApplyPlan(tf.Plan(tf.Resource("kafka_topic"), values{"name": "orders", "partitions": 1})).One(t)
	said.Expect(t, `"orders"`, "Set both partitions and replication_factor")
	if said.Contains("not supported") || len(requests.Writes()) > 0 {
		t.Errorf("%s\n%s", said, requests)
	}
}

func TestPlacementWithoutDefaultCountsNamesBoth(t *testing.T) {
	for _, platform := range []platformprofile.Profile{platformprofile.EventHubs, platformprofile.MSKServerless} {
		t.Run(platform.Name, func(t *testing.T) {
			tf, _ := onFake(t, platform, 1)

			topic := values{"name": "orders", "partitions": 1, "placement": values{"brokers": []int32{0}}}
			tf.Plan(tf.Resource("kafka_topic"), topic).Diagnostics.One(t).Expect(t, `"orders"`, "Set both partitions and replication_factor")
		})
	}
}

// Event Hubs responds as if the broker were a topic that does not exist.
func TestHiddenBrokerConfigsAreNoMissingTopic(t *testing.T) {
	tf, _ := onFake(t, platformprofile.EventHubs, 1)
	const hidden = "does not show the configs of brokers"

	plan := tf.Plan(tf.Resource("kafka_broker_config"), values{"cluster_default": true, "config": configs{"compression.type": "zstd"}})
	plan.Diagnostics.OneWarning(t).Expect(t, hidden)
	tf.ApplyPlan(plan).One(t).Expect(t, hidden)
}

// For a kafka_topic, that advice would plan the deletion of the topic.
func TestClusterThatCannotChangeConfigsDoesNotAdviseARemoval(t *testing.T) {
	tf, _ := onFake(t, platformprofile.EventHubs, 1)
	r, config := tf.Resource("kafka_topic"), values{"name": "orders", "partitions": 1, "replication_factor": 1, "config": configs{}}
	tf.Apply(r, config).NoErrors(t)

	said := tf.Plan(r, config.With("config", configs{"compression.type": "zstd"})).Diagnostics.One(t)
	said.Expect(t, "not supported", "tools of your platform")
	if said.Contains("emove") {
		t.Error(said)
	}
}
