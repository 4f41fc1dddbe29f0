// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"errors"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/fakebroker"
)

// countsCluster has a controller whose default is 7 partitions, and a broker with another one.
type countsCluster struct {
	isConfluent bool
	// creatable is the only topic that the principal may create.
	creatable string
	// ofBroker is the broker's num.partitions.
	ofBroker string
}

func (c countsCluster) client(t *testing.T) *Client {
	t.Helper()
	feature := "metadata.version"
	if c.isConfluent {
		feature = "confluent.metadata.version"
	}
	release := kversion.V4_1_0()
	release.SetMaxKeyVersion(int16(kmsg.DescribeQuorum), 0)
	client, fake := fakeClient(t, kfake.NumBrokers(1))
	fakebroker.Offer(fake, release, fakebroker.Without(kmsg.LeaderAndISR), func(r *kmsg.ApiVersionsResponse) {
		r.FinalizedFeatures = []kmsg.ApiVersionsResponseFinalizedFeature{{Name: feature, MaxVersionLevel: 27}}
	})

	fake.ControlKey(keyCreateTopics, func(r kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		topic := kmsg.CreateTopicsResponseTopic{Topic: r.(*kmsg.CreateTopicsRequest).Topics[0].Topic, NumPartitions: 7, ReplicationFactor: 1}
		if topic.Topic != c.creatable {
			topic.ErrorCode = kerr.TopicAuthorizationFailed.Code
		}
		return &kmsg.CreateTopicsResponse{Version: r.GetVersion(), Topics: []kmsg.CreateTopicsResponseTopic{topic}}, nil, true
	})
	fake.ControlKey(keyDescribeConfigs, func(r kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		asked := r.(*kmsg.DescribeConfigsRequest).Resources[0]
		broker := kmsg.DescribeConfigsResponseResource{
			ResourceType: asked.ResourceType, ResourceName: asked.ResourceName,
			Configs: []kmsg.DescribeConfigsResponseResourceConfig{{Name: "num.partitions", Value: &c.ofBroker}},
		}
		return &kmsg.DescribeConfigsResponse{Version: r.GetVersion(), Resources: []kmsg.DescribeConfigsResponseResource{broker}}, nil, true
	})
	return client
}

func TestSourceOfDefaultCounts(t *testing.T) {
	for name, tt := range map[string]struct {
		cluster    countsCluster
		partitions int32
		err        error
	}{
		"Apache Kafka":                 {countsCluster{creatable: "orders", ofBroker: "3"}, 7, nil},
		"only the stand-in":            {countsCluster{creatable: StandInTopic, ofBroker: "3"}, 7, nil},
		"no validation":                {countsCluster{ofBroker: "3"}, 3, nil},
		"no validation and no default": {countsCluster{}, 0, ErrNotAuthorized},
		"Confluent Server":             {countsCluster{isConfluent: true, creatable: "orders", ofBroker: "3"}, 3, nil},
		"Confluent Server's stand-in":  {countsCluster{isConfluent: true, creatable: StandInTopic, ofBroker: "3"}, 3, nil},
		"Confluent Server, no default": {countsCluster{isConfluent: true, creatable: "orders"}, 0, ErrNoDefaultCounts},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := tt.cluster.client(t).WithDefaultCounts(t.Context(), NewTopic{Name: "orders", ReplicationFactor: 1})
			if got.Partitions != tt.partitions || got.ReplicationFactor != 1 || !errors.Is(err, tt.err) {
				t.Errorf("The topic is %+v (%v), want %d partitions (%v)", got, err, tt.partitions, tt.err)
			}
		})
	}
}
