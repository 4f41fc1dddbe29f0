// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

var (
	opDescribeTransactions = api{name: "DescribeTransactions", key: 65, newest: 0, acl: "DESCRIBE"}
	opListTransactions     = api{name: "ListTransactions", key: 66, newest: 0, acl: "DESCRIBE"}
)

const (
	// maxTransactions is the number of transactional IDs in one request.
	maxTransactions = 1000
	// transactionsTopic stores the transactional IDs. The leaders of its partitions are their coordinators.
	transactionsTopic = "__transaction_state"
)

// TransactionalIDs returns the transactional IDs by the ID of their coordinator (KIP-664, Kafka 3.0). With an error,
// it returns those that it could list. Brokers silently leave out those that the principal may not describe.
func (c *Client) TransactionalIDs(ctx context.Context) (map[int32][]string, error) {
	cluster, err := c.Cluster(ctx)
	if err != nil {
		return nil, err
	}

	ids := map[int32][]string{}
	for _, broker := range cluster.BrokerIDs() {
		var listErr error
		c.repeat(ctx, func() bool {
			ids[broker], listErr = c.listTransactions(ctx, transport.ToBroker(broker))
			return hasCode(listErr, sarama.ErrOffsetsLoadInProgress, sarama.ErrConsumerCoordinatorNotAvailable)
		})
		err = cmp.Or(err, listErr)
	}
	return ids, cmp.Or(err, c.checkCoordinators(ctx, transactionsTopic))
}

// checkCoordinators returns an error if a partition of an internal topic has no leader, so that no broker lists its objects.
func (c *Client) checkCoordinators(ctx context.Context, topic string) error {
	described, err := c.requestTopics(ctx, transport.Target{}, []string{topic})
	for _, p := range described[0].Partitions { // none if the principal may not describe the topic
		if p.Leader < 0 {
			return fmt.Errorf("partition %d of %s has %w", p.Partition, topic, ErrNoLeader)
		}
	}
	return err
}

func (c *Client) listTransactions(ctx context.Context, to transport.Target) ([]string, error) {
	send := func(call transport.Call) (*sarama.ListTransactionsResponse, error) {
		return call.Broker.ListTransactions(&sarama.ListTransactionsRequest{Version: call.Version, DurationFilter: -1})
	}
	throttle := func(r *sarama.ListTransactionsResponse) time.Duration { return r.ThrottleTime }

	response, err := c.transport.Send(ctx, transport.Request[*sarama.ListTransactionsResponse]{
		Message: newMessage(opListTransactions, send, throttle), To: to,
	})
	if err != nil {
		return nil, err
	}

	var ids []string
	for _, state := range response.TransactionStates {
		ids = append(ids, state.TransactionalID)
	}
	return ids, outcome(opListTransactions, Entity{}, true, response.ErrorCode, nil)
}

// Transaction is the present or last transaction of a transactional ID.
type Transaction struct {
	ID     string
	IsOpen bool
	// Began is the zero time if the producer has not begun one.
	Began time.Time
}

// LastTransactions describes transactional IDs of one coordinator. It leaves out those that have expired.
func (c *Client) LastTransactions(ctx context.Context, coordinator int32, ids []string) ([]Transaction, error) {
	var all []Transaction
	for chunk := range slices.Chunk(ids, maxTransactions) {
		states, err := c.describeTransactions(ctx, transport.ToBroker(coordinator), chunk)
		if err != nil {
			return all, err
		}

		for _, state := range states {
			if int16(state.ErrorCode) == kerr.TransactionalIDNotFound.Code {
				continue
			}
			if err := outcome(opDescribeTransactions, Entity{}, true, state.ErrorCode, nil); err != nil {
				return all, err
			}

			t := Transaction{ID: state.TransactionalID, IsOpen: state.TransactionState == "Ongoing"}
			if state.TransactionStartTime > 0 {
				t.Began = time.UnixMilli(state.TransactionStartTime)
			}
			all = append(all, t)
		}
	}
	return all, nil
}

// MayDescribeTransactionalID reports whether the principal may describe an ID, which need not exist. Every broker
// checks the permission before it checks that it is the coordinator.
func (c *Client) MayDescribeTransactionalID(ctx context.Context, id string) (bool, error) {
	states, err := c.describeTransactions(ctx, transport.Target{}, []string{id})
	isDenied := func(s sarama.TransactionState) bool {
		return s.ErrorCode == sarama.ErrTransactionalIDAuthorizationFailed
	}
	return err == nil && !slices.ContainsFunc(states, isDenied), err
}

func (c *Client) describeTransactions(ctx context.Context, to transport.Target, ids []string) ([]sarama.TransactionState, error) {
	send := func(call transport.Call) (*sarama.DescribeTransactionsResponse, error) {
		return call.Broker.DescribeTransactions(&sarama.DescribeTransactionsRequest{Version: call.Version, TransactionalIDs: ids})
	}
	throttle := func(r *sarama.DescribeTransactionsResponse) time.Duration { return r.ThrottleTime }

	response, err := c.transport.Send(ctx, transport.Request[*sarama.DescribeTransactionsResponse]{
		Message: newMessage(opDescribeTransactions, send, throttle), To: to, Entities: len(ids),
	})
	if err != nil {
		return nil, err
	}
	return response.TransactionStates, nil
}
