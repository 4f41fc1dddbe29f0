// SPDX-License-Identifier: MPL-2.0

package throttle

import (
	"context"
	"errors"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
)

// Quota is one of the two rates of a broker.
type Quota struct {
	Broker int32
	// Sends is true for its rate as a leader, and false for that as a follower.
	Sends bool
}

// InEffect has the throttles of a cluster, whichever tool has set them.
type InEffect struct {
	// Limits has the bytes per second of each quota that has a limit.
	Limits map[Quota]int64
	// Unread is the number of topics whose lists are unknown.
	Unread int
	lists  map[string]lists
}

// ReadInEffect reads the rates of brokers, and the lists of topics if there is a rate. A rate that its broker hides
// (Kafka before 2.6) counts as the configured one.
func ReadInEffect(ctx context.Context, kafka Kafka, brokers []int32, topics []string, configured int64) InEffect {
	e := InEffect{Limits: map[Quota]int64{}, lists: map[string]lists{}}
	rates, _ := readRates(ctx, kafka, brokers) // a rate that is unknown is not blamed
	for i, id := range brokers {
		for side, r := range rates[i] {
			if limit := r.inEffect(configured); limit > 0 {
				e.Limits[Quota{Broker: id, Sends: side == leader}] = limit
			}
		}
	}
	if len(e.Limits) == 0 {
		return e
	}

	for name, found := range readLists(ctx, kafka, topics, nil) {
		if found.size() > 0 {
			e.lists[name] = found.lists
		} else if found.err != nil && !errors.Is(found.err, kafkaapi.ErrUnknownTopic) {
			e.Unread++
		}
	}
	return e
}

func (r rate) inEffect(configured int64) int64 {
	switch {
	case !r.set:
		return r.inherited
	case r.value < 0:
		return configured
	}
	return r.value
}

// Topics returns the topics that list throttled replicas.
func (e InEffect) Topics() []string { return keysOf(e.lists) }

// QuotasOf returns the quotas that count the fetches of one follower. A listed leader counts those of all followers.
func (e InEffect) QuotasOf(topic string, p kafkaapi.PartitionDescription, followerID int32) (quotas []Quota) {
	for side, id := range [sides]int32{leader: p.Leader, follower: followerID} {
		q, list := Quota{Broker: id, Sends: side == leader}, e.lists[topic][side]
		if e.Limits[q] > 0 && (slices.Contains(list, every) || slices.Contains(list, replica{p.Partition, id})) {
			quotas = append(quotas, q)
		}
	}
	return quotas
}

// Demands returns the bytes per second that each quota needs for new records alone, so that no copy falls further behind.
//
// Kafka never holds back a follower in sync, but counts its bytes (KIP-73). The copies share the rest without regard to
// their producers, so each counts like the busiest one. A leader with two followers in sync and one copy of a partition that
// gets 1 MB/s needs 3 MB/s.
func (e InEffect) Demands(topics []kafkaapi.TopicDescription, traffic overview.Traffic) map[Quota]float64 {
	demands, copies := map[Quota]float64{}, map[Quota][]float64{}
	for _, topic := range topics {
		for _, p := range topic.Partitions {
			written := traffic[overview.PartitionID{Topic: topic.Name, Number: p.Partition}]
			for _, id := range p.Replicas {
				if p.Leader < 0 || id == p.Leader || slices.Contains(p.OfflineReplicas, id) {
					continue
				}

				for _, q := range e.QuotasOf(topic.Name, p, id) {
					if slices.Contains(p.InSyncReplicas, id) {
						demands[q] += written
					} else {
						copies[q] = append(copies[q], written)
					}
				}
			}
		}
	}

	for q, rates := range copies {
		demands[q] += float64(len(rates)) * slices.Max(rates)
	}
	return demands
}
