// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// WaitConfigsApplied waits until the running brokers use the configs and quotas that were written so far. With
// ZooKeeper, they describe those of a topic before that.
//
// Brokers apply all changes in one order, and describe the cluster default only when they use it. So this sets a
// made-up config there for a moment, which tests on the shared cluster must not do.
func (c *Cluster) WaitConfigsApplied(t testing.TB) {
	t.Helper()
	c.marking.Lock()
	defer c.marking.Unlock()

	ctx, cancel := context.WithTimeout(context.Background(), visibleTimeout) // it also runs in clean-ups
	defer cancel()
	for _, op := range []kadm.IncrementalOp{kadm.SetConfig, kadm.DeleteConfig} {
		answers, err := c.Admin(t).AlterBrokerConfigs(ctx, []kadm.AlterConfig{{Op: op, Name: markerConfig, Value: new("1")}})
		if err != nil || answers[0].Err != nil {
			t.Fatalf("Write %s: %v, %v", markerConfig, answers, err)
		}
		c.EachBroker(t, "the change of "+markerConfig, func(ctx context.Context, broker *kgo.Broker) error {
			return checkMarker(ctx, broker, op == kadm.SetConfig)
		})
	}
}

const markerConfig = "testbed.marker"

func checkMarker(ctx context.Context, broker *kgo.Broker, want bool) error {
	request := kmsg.NewPtrDescribeConfigsRequest()
	request.Resources = []kmsg.DescribeConfigsRequestResource{{ResourceType: kmsg.ConfigResourceTypeBroker}}
	response, err := request.RequestWith(ctx, broker)
	if err != nil {
		return fmt.Errorf("describe the cluster default: %w", err)
	}

	isMarker := func(c kmsg.DescribeConfigsResponseResourceConfig) bool { return c.Name == markerConfig }
	if slices.ContainsFunc(response.Resources[0].Configs, isMarker) != want {
		return errors.New("it has the former cluster default")
	}
	return nil
}

// WaitThrottlesApplied waits until a reassignment cannot overtake the throttles that were written so far. With KRaft,
// it never can, because brokers get both from one log.
func (c *Cluster) WaitThrottlesApplied(t testing.TB) {
	t.Helper()
	if c.options.Mode == ZooKeeper {
		c.WaitConfigsApplied(t)
	}
}
