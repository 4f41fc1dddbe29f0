// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// With ZooKeeper, the other brokers answer NOT_CONTROLLER, which is not the reason of the failure.
func TestSilentControllerIsNamed(t *testing.T) {
	cluster := testbed.Shared(t)
	expectNoNewGoroutines(t) // not in the subtests, which would find those of each other

	for key, send := range map[kmsg.Key]func(context.Context, *Client) error{
		kmsg.ListPartitionReassignments: func(ctx context.Context, c *Client) error {
			_, err := c.AllReassignments(ctx)
			return err
		},
		kmsg.CreatePartitions: func(ctx context.Context, c *Client) error {
			return c.AddPartitions(ctx, NewPartitions{Topic: "orders", Count: 2}, true)
		},
		kmsg.ElectLeaders: func(ctx context.Context, c *Client) error {
			_, err := c.ElectPreferredLeaders(ctx, TopicPartitions{"orders": {0, 1}})
			return err
		},
	} {
		t.Run(key.Name(), func(t *testing.T) {
			t.Parallel()
			recorder := testbed.Record(t, cluster)
			client := plainClient(t, Options{BootstrapServers: recorder.BootstrapServers(), RequestTimeout: 5 * time.Second})
			defer recorder.Intercept(silentController(key))()

			err := send(testContext(t), client)
			failed, ok := errors.AsType[*BrokerError](err)
			sent := recorder.RequestsOf(key.Int16())
			if !ok || len(sent) == 0 || int(failed.Broker) != sent[0].Broker || !strings.Contains(Remedy(err), "only slow") {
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

		depth := 1
		if key == kmsg.ElectLeaders {
			depth = 2
		}
		refusal := testbed.Rejection(q.Body, depth, kerr.NotController.Code, "")
		if refusal == nil {
			refusal = q.Body.ResponseKind()
			testbed.SetCode(refusal, 0, kerr.NotController.Code, "")
		}
		return testbed.ByMode(testbed.Answer(refusal), testbed.Forward())
	}
}

func TestMissedControllerHidesNoOutcomeAndNoRetry(t *testing.T) {
	w := writer[int, []error]{errorOf: func(_, i int, errs []error) error { return errs[i] }}
	refused := &Error{Code: kerr.NotController.Code}
	noTime, muchTime := &transport.Backoff{}, transport.New(transport.Options{RequestTimeout: time.Hour}).NewBackoff()
	for name, c := range map[string]struct {
		backoff *transport.Backoff
		errs    []error
		want    bool
	}{
		"all are refused":      {noTime, []error{refused, refused}, true},
		"one was made":         {noTime, []error{refused, nil}, false},
		"time for another try": {muchTime, []error{refused, refused}, false},
	} {
		if got := w.missedController(newPart([]int{1, 2}, c.backoff), c.errs); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestElectionMissedTheControllerOnlyIfAllPartitionsSaySo(t *testing.T) {
	for second, want := range map[sarama.KError]bool{sarama.ErrNotController: true, sarama.ErrNoError: false} {
		err := wholeElectionError(&sarama.ElectLeadersResponse{
			ReplicaElectionResults: map[string]map[int32]*sarama.PartitionResult{
				"orders": {0: {ErrorCode: sarama.ErrNotController}, 1: {ErrorCode: second}},
			},
		})
		if hasCode(err, sarama.ErrNotController) != want {
			t.Errorf("second partition with code %d: got %v", second, err)
		}
	}
}
