// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// AssignedTopic is [Cluster.UniqueTopic] with these replicas for the partitions from 0 on.
func (c *Cluster) AssignedTopic(t testing.TB, replicas ...[]int32) string {
	t.Helper()
	name := UniqueName(t)
	c.CreateTopicOn(t, name, replicas...)
	return name
}

// CreateTopicOn is [Cluster.AssignedTopic] with a chosen name.
func (c *Cluster) CreateTopicOn(t testing.TB, name string, replicas ...[]int32) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), visibleTimeout)
	defer cancel()

	topic := kmsg.NewCreateTopicsRequestTopic()
	topic.Topic, topic.NumPartitions, topic.ReplicationFactor = name, -1, -1
	for p, list := range replicas {
		topic.ReplicaAssignment = append(topic.ReplicaAssignment,
			kmsg.CreateTopicsRequestTopicReplicaAssignment{Partition: int32(p), Replicas: list})
	}
	request := kmsg.NewPtrCreateTopicsRequest()
	request.Topics = append(request.Topics, topic)

	client := c.Client(t)
	err := whileNameIsTaken(ctx, func() error {
		response, err := request.RequestWith(ctx, client)
		if err != nil {
			return err
		}
		return kerr.ErrorForCode(response.Topics[0].ErrorCode)
	})
	if err != nil {
		t.Fatalf("Create topic %q: %v", name, err)
	}

	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), visibleTimeout)
		defer cancel()
		if _, err := kadm.NewClient(client).DeleteTopic(ctx, name); err != nil && !errors.Is(err, kerr.UnknownTopicOrPartition) {
			t.Errorf("Delete topic %q: %v", name, err)
		}
	})
	c.WaitTopic(t, name, int32(len(replicas)))
}

// Spread is the place of the replicas and leaders of some topics.
type Spread struct {
	// Lists are the replicas of each partition, by "topic-partition".
	Lists map[string][]int32
	// Replicas and Leaders are counted by broker. The leaders are the real ones.
	Replicas, Leaders map[int32]int
}

// Spread reads the topics whose names begin with a prefix.
func (c *Cluster) Spread(t testing.TB, prefix string) Spread {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), visibleTimeout)
	defer cancel()

	topics, err := c.Admin(t).ListTopicsWithInternal(ctx)
	if err != nil {
		t.Fatalf("List the topics: %v", err)
	}

	s := Spread{Lists: map[string][]int32{}, Replicas: map[int32]int{}, Leaders: map[int32]int{}}
	topics.EachPartition(func(p kadm.PartitionDetail) {
		if !strings.HasPrefix(p.Topic, prefix) {
			return
		}
		s.Lists[fmt.Sprintf("%s-%d", p.Topic, p.Partition)] = p.Replicas
		s.Leaders[p.Leader]++
		for _, id := range p.Replicas {
			s.Replicas[id]++
		}
	})
	return s
}

// CopiesSince returns the number of replicas that were not on their brokers before.
func (s Spread) CopiesSince(before Spread) (copies int) {
	for partition, list := range s.Lists {
		for _, id := range list {
			if former, existed := before.Lists[partition]; existed && !slices.Contains(former, id) {
				copies++
			}
		}
	}
	return copies
}
