// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"errors"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
)

// LateDeletionError means that a deletion of the topic would not free its name. With ZooKeeper, Kafka hides a deleted
// topic at once, but rejects a new one of its name until every replica is deleted.
type LateDeletionError struct {
	// obstacle is a clause, such as "broker 3 is down".
	obstacle string
}

func (e LateDeletionError) Error() string {
	return "With ZooKeeper, unlike KRaft, Kafka frees the name of a deleted topic only when all its replicas are online, but " + e.obstacle
}

// CheckPromptDeletion returns a LateDeletionError if a topic could not be created again right after its deletion.
func (c *Client) CheckPromptDeletion(ctx context.Context, name string) error {
	if _, err := c.Cluster(ctx); err != nil || !c.Abilities().HasZooKeeper {
		return err
	}

	brokers, _, err := c.RegisteredBrokers(ctx)
	if err != nil {
		return err
	}
	topic := c.DescribeTopics(ctx, []string{name})[0]
	if topic.Err != nil && !errors.Is(topic.Err, ErrUnknownTopic) {
		return topic.Err
	}
	return lateDeletion(topic, NewHealth(brokers, nil))
}

// lateDeletion lets a replica that is out of sync or being copied pass, because its broker can delete it.
func lateDeletion(topic TopicDescription, health Health) error {
	for _, p := range topic.Partitions {
		for _, broker := range p.Replicas {
			if condition := health.Of(topic.Name, p, broker); condition == BrokerDown || condition == Offline {
				return LateDeletionError{health.Why(topic.Name, p, broker)}
			}
		}
	}
	return nil
}

// AwaitPromptDeletion waits until [Client.CheckPromptDeletion] passes. After a timeout, it returns the last obstacle.
func (c *Client) AwaitPromptDeletion(ctx context.Context, name string) error {
	var late error
	err := poll.Until(ctx, 250*time.Millisecond, 2*time.Second, func() (bool, error) {
		err := c.CheckPromptDeletion(ctx, name)
		if _, isLate := errors.AsType[LateDeletionError](err); isLate {
			late = err
			return false, nil
		}
		return true, err
	})

	if err != nil && late != nil && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return late
	}
	return err
}
