// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
)

// BrokersAwayError means that Kafka cannot create new partitions only because brokers are shutting down or are down.
// Nothing was written, and the same request works later. It matches no other error, so nothing takes it for an invalid one.
type BrokersAwayError struct {
	// MayBeDown says that the brokers may have stopped, which can last. A controlled shutdown ends by itself.
	MayBeDown bool

	// rejected is nil if CheckLeaders has found the cause, and finding is then its sentence.
	rejected *Error
	finding  string
	// timedOut says that AwaitBrokers has waited in vain.
	timedOut bool
}

func (e *BrokersAwayError) Error() string {
	state := "a broker is in controlled shutdown, as during a rolling restart"
	if e.MayBeDown {
		state = "all brokers of a new partition are down or in controlled shutdown"
	}
	if e.timedOut {
		state += ", and that lasted until the timeout"
	}
	if e.rejected == nil {
		return state + ". " + e.finding
	}
	return state + ". Kafka says: " + e.rejected.Error()
}

// IsRejection reports whether Kafka has rejected a request. Otherwise the provider has found the cause.
func (e *BrokersAwayError) IsRejection() bool { return e.rejected != nil }

func (e *BrokersAwayError) remedy() string {
	if e.rejected == nil {
		return "Assign the partition to a running broker, or start one of its brokers; nothing was written."
	}
	if e.MayBeDown {
		return "Start these brokers, or wait until they are back, and run it again."
	}
	return "Run it again when the broker has stopped or is back."
}

// wantedReplicas matches the message with which KRaft rejects a number of replicas.
var wantedReplicas = regexp.MustCompile(`target replication factor of (\d+) cannot be reached`)

// BlameAwayBrokers returns a *BrokersAwayError in place of an error about new partitions that has such a cause, and any
// other error as it is. KRaft assigns replicas to brokers that are down, but not to one in controlled shutdown. No response
// shows that state, so it follows from a cluster that lists enough brokers.
func (c *Client) BlameAwayBrokers(ctx context.Context, err error) error {
	rejected, ok := errors.AsType[*Error](err)
	if !ok || !errors.Is(err, ErrInvalidReplicas) {
		return err
	}
	hasNoLeader := strings.Contains(rejected.Message, "fenced or in controlled shutdown")
	found := wantedReplicas.FindStringSubmatch(rejected.Message)
	if !hasNoLeader && found == nil {
		return err
	}

	brokers, complete, listErr := c.RegisteredBrokers(ctx)
	if hasNoLeader {
		_, anyFenced := find(brokers, func(b Broker) bool { return b.Fenced })
		return &BrokersAwayError{rejected: rejected, MayBeDown: anyFenced || !complete}
	}
	if wanted, _ := strconv.Atoi(found[1]); listErr == nil && wanted <= len(brokers) && wanted <= len(brokers)-len(c.CordonedBrokers(ctx)) {
		return &BrokersAwayError{rejected: rejected}
	}
	return err
}

// CheckLeaders returns a *BrokersAwayError if a partition of a new topic has no live broker. KRaft rejects such a
// topic. With ZooKeeper, Kafka stores it and starts only its other partitions.
func (c *Client) CheckLeaders(ctx context.Context, t NewTopic) error {
	if len(t.Assignment) == 0 {
		return nil
	}
	brokers, complete, err := c.RegisteredBrokers(ctx)
	if err != nil || !c.Abilities().RejectsLikeKafka {
		return err
	}
	return leaderless(t.Assignment, brokers, complete)
}

// leaderless skips the partitions with a broker that certainly does not exist, because no wait helps them.
func leaderless(assignment [][]int32, brokers []Broker, complete bool) error {
	isNotDown := func(id int32) bool {
		broker, isListed := find(brokers, func(b Broker) bool { return b.ID == id })
		return isListed && !broker.Fenced || !isListed && complete
	}

	for partition, replicas := range assignment {
		if !slices.ContainsFunc(replicas, isNotDown) {
			return &BrokersAwayError{MayBeDown: true, finding: fmt.Sprintf(
				"Partition %d has the replicas %v, and no running broker has such an ID", partition, replicas)}
		}
	}
	return nil
}

// AwaitBrokers repeats a write of new partitions while brokers are away, until the context ends.
func (c *Client) AwaitBrokers(ctx context.Context, write func() error) error {
	var last error
	var away *BrokersAwayError
	ended := poll.Until(ctx, 250*time.Millisecond, 2*time.Second, func() (bool, error) {
		last = c.BlameAwayBrokers(ctx, write())
		return !errors.As(last, &away), nil
	})

	// A write that the deadline has cut short says less than the rejection before it.
	isWaiting := ended != nil || last != nil && ctx.Err() != nil
	switch {
	case away == nil || !isWaiting:
		return last
	case errors.Is(ctx.Err(), context.DeadlineExceeded):
		away.timedOut = true
		return away
	default:
		return ctx.Err()
	}
}
