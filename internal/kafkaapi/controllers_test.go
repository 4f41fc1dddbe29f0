// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// With ZooKeeper, the other brokers answer NOT_CONTROLLER, which is not the reason of the failure.
func TestSilentControllerIsNamed(t *testing.T) {
	t.Parallel()
	for key, send := range map[kmsg.Key]func(context.Context, *Client) error{
		kmsg.ListPartitionReassignments: func(ctx context.Context, c *Client) error {
			_, err := c.AllReassignments(ctx)
			return err
		},
		kmsg.CreatePartitions: func(ctx context.Context, c *Client) error {
			return c.AddPartitions(ctx, NewPartitions{Topic: "orders", Count: 2}, true)
		},
	} {
		t.Run(key.Name(), func(t *testing.T) {
			t.Parallel()
			client, _, recorder := recordedClient(t, 5*time.Second)
			defer recorder.Intercept(silentController(key))()

			err := send(testContext(t), client)
			failed, ok := errors.AsType[*BrokerError](err)
			if !ok || failed.Timeout == 0 || int(failed.Broker) != recorder.RequestsOf(key.Int16())[0].Broker || !strings.Contains(Remedy(err), "only slow") {
				t.Errorf("got %v:\n%s", err, recorder)
			}
		})
	}
}

// silentController leaves the first request with a key unanswered. With KRaft, it imitates the answer of the other brokers.
func silentController(key kmsg.Key) func(testbed.Request) testbed.Verdict {
	var wasAsked atomic.Bool
	return func(q testbed.Request) testbed.Verdict {
		if q.Key != key.Int16() {
			return testbed.Forward()
		}
		if !wasAsked.Swap(true) {
			return testbed.NoAnswer()
		}
		return testbed.ByMode(testbed.EditAnswer(func(r kmsg.Response) {
			for depth := range 2 {
				testbed.SetCode(r, depth, kerr.NotController.Code, "")
			}
		}), testbed.Forward())
	}
}
