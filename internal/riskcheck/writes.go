// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// Writes returns whether and when topics got recent records, by name. It reads each topic once in a plan. A topic
// that does not exist has no records. If the call names partitions, it reads only these.
func (f *Facts) Writes(ctx context.Context, topics []string, only ...int32) map[string]risk.Writes {
	return f.writes.read(ctx, topics, only, f.readWrites)
}

// withPastRecords returns those of the topics that have ever got a record, and why others may have. Unlike Records,
// it never reads further topics in advance.
func (f *Facts) withPastRecords(ctx context.Context, topics []string) (used []string, reason risk.Reason) {
	writes := f.Writes(ctx, topics)
	for _, topic := range topics {
		if slices.ContainsFunc(writes[topic].Partitions, func(p risk.PartitionWrites) bool { return p.End > 0 }) {
			used = append(used, topic)
		} else {
			reason = cmp.Or(reason, writes[topic].NotRead)
		}
	}
	return used, reason
}

// readWrites asks the brokers.
func (f *Facts) readWrites(ctx context.Context, topics []string, only []int32) map[string]risk.Writes {
	found := make(map[string]risk.Writes, len(topics))
	reader := f.writeReader.Value(func() topicReader[kafkaapi.TopicWrites] { return f.kafka.NewWriteReader(risk.RecentWindow) })
	for i, read := range reader.Read(ctx, topics, only...) {
		writes := risk.Writes{At: read.At, Delay: read.Delay}
		if !errors.Is(read.Err, kafkaapi.ErrUnknownTopic) {
			writes.NotRead = notRead(read.Err)
		}
		for _, p := range read.Partitions {
			writes.Partitions = append(writes.Partitions, risk.PartitionWrites{
				ID: p.ID, Leader: p.Leader, Start: p.Start, End: p.End, Local: p.Local,
				FirstRecent: risk.Stamp(p.FirstRecent), Newest: risk.Stamp(p.Newest),
			})
		}
		found[topics[i]] = writes
	}
	return found
}

// Logs returns the offsets and sizes of topics on their leaders, by name. It reads each topic once in a plan. A topic
// that does not exist has no logs. If the call names partitions, it reads only these.
func (f *Facts) Logs(ctx context.Context, topics []string, only ...int32) map[string]risk.Logs {
	return f.logs.read(ctx, topics, only, f.readLogs)
}

func (f *Facts) readLogs(ctx context.Context, topics []string, only []int32) map[string]risk.Logs {
	found := make(map[string]risk.Logs, len(topics))
	for i, read := range f.logReader.Value(f.kafka.NewLogReader).Read(ctx, topics, only...) {
		logs := risk.Logs{Partitions: read.Logs}
		if !errors.Is(read.Err, kafkaapi.ErrUnknownTopic) {
			logs.NotRead = notRead(read.Err)
		}
		found[topics[i]] = logs
	}
	return found
}

// selection identifies a topic with the partitions that a reading is limited to.
type selection struct{ topic, only string }

func selectionOf(topic string, only []int32) selection { return selection{topic, display.IDs(only)} }

// knownTopics has a fact of each topic that a plan has read. It is no lazy.Map, because one call reads many topics together.
type knownTopics[Fact any] struct {
	mu      sync.Mutex
	byTopic map[selection]Fact
}

// read returns the facts of the topics, and fetches those that it does not know.
func (k *knownTopics[Fact]) read(
	ctx context.Context, topics []string, only []int32, fetch func(context.Context, []string, []int32) map[string]Fact,
) map[string]Fact {
	found, missing := k.get(topics, only)
	for name, fact := range fetch(ctx, missing, only) {
		found[name] = fact
		k.add(selectionOf(name, only), fact)
	}
	return found
}

func (k *knownTopics[Fact]) get(topics []string, only []int32) (found map[string]Fact, missing []string) {
	k.mu.Lock()
	defer k.mu.Unlock()

	found = make(map[string]Fact, len(topics))
	for _, name := range topics {
		if fact, isKnown := k.byTopic[selectionOf(name, only)]; isKnown {
			found[name] = fact
		} else {
			missing = append(missing, name)
		}
	}
	return found, missing
}

func (k *knownTopics[Fact]) add(topic selection, fact Fact) {
	k.mu.Lock()
	defer k.mu.Unlock()

	if k.byTopic == nil {
		k.byTopic = map[selection]Fact{}
	}
	k.byTopic[topic] = fact
}
