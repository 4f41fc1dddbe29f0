// SPDX-License-Identifier: MPL-2.0

package overview

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// slowBroker describes its log directories just within the request timeout.
type slowBroker struct{}

func (slowBroker) RegisteredBrokers(context.Context) ([]kafkaapi.Broker, bool, error) {
	return []kafkaapi.Broker{{ID: 1}}, true, nil
}

func (slowBroker) AllReassignments(context.Context) (map[string]map[int32]kafkaapi.Reassignment, error) {
	return nil, nil
}

func (slowBroker) AllTopics(context.Context) ([]kafkaapi.TopicDescription, error) { return nil, nil }

func (slowBroker) DescribeAllReplicas(ctx context.Context, _ []int32) []kafkaapi.BrokerLogDirs {
	time.Sleep(kafkaapi.DefaultRequestTimeout - time.Second)
	return []kafkaapi.BrokerLogDirs{{Broker: 1, Err: ctx.Err()}}
}

func TestReadWaitsForASlowBroker(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		if s, err := Read(t.Context(), slowBroker{}); err != nil || s.LogDirs[0].Err != nil {
			t.Errorf("%v, %+v", err, s.LogDirs)
		}
	})
}
