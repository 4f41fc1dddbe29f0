// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"context"
	"sync/atomic"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// countedConfigs is a cluster that counts the reads of configs.
type countedConfigs struct {
	Kafka
	reads atomic.Int32
}

func (*countedConfigs) CordonedBrokers(context.Context) []int32 { return nil }

func (c *countedConfigs) DescribeConfigs(_ context.Context, of []kafkaapi.Entity, _ kafkaapi.DescribeConfigsOptions) []kafkaapi.EntityConfigs {
	c.reads.Add(1)
	return []kafkaapi.EntityConfigs{{Entity: of[0]}}
}

func TestOnlyACopyPrefetchesConfigsAndChecksReuseThem(t *testing.T) {
	for name, c := range map[string]struct {
		wanted placement.Assignment
		reads  int32
	}{
		"a copy":          {placement.Assignment{{1, 3}}, 2},
		"unknown lists":   {nil, 2},
		"a new order":     {placement.Assignment{{2, 1}}, 0},
		"a new partition": {placement.Assignment{{1, 2}, {3, 1}}, 0},
	} {
		kafka := &countedConfigs{}
		p := operation{Part: &Part{run: &runstate.Run{Kafka: &kafkaapi.Client{}}, kafka: kafka}}
		p.configs = newTopicConfigs(t.Context(), kafka, "orders")

		p.prefetch(t.Context(), placement.Assignment{{1, 2}}, c.wanted)()
		prefetched := kafka.reads.Load()
		p.configs.throttled()
		if _, err := p.readMinInSync(); err != nil || prefetched != c.reads || kafka.reads.Load() != 2 {
			t.Errorf("%s: %d of %d reads were prefetched; %v", name, prefetched, kafka.reads.Load(), err)
		}
	}
}
