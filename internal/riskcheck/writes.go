// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"errors"
	"sync"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// Writes returns whether and when topics got recent records, by name. It reads each topic once in a plan. A topic
// that does not exist has no records.
func (f *Facts) Writes(ctx context.Context, topics ...string) map[string]risk.Writes {
	known := &f.writes
	found, missing := known.get(topics)

	for name, writes := range f.readWrites(ctx, missing) {
		found[name] = writes
		known.add(name, writes)
	}
	return found
}

// readWrites asks the brokers.
func (f *Facts) readWrites(ctx context.Context, topics []string) map[string]risk.Writes {
	found := make(map[string]risk.Writes, len(topics))
	reader := f.writeReader.Value(func() *kafkaapi.WriteReader { return f.kafka.NewWriteReader(risk.RecentWindow) })
	for i, read := range reader.Read(ctx, topics) {
		writes := risk.Writes{At: read.At}
		if !errors.Is(read.Err, kafkaapi.ErrUnknownTopic) {
			writes.NotRead = notRead(read.Err)
		}
		for _, p := range read.Partitions {
			writes.Partitions = append(writes.Partitions, risk.PartitionWrites{
				ID: p.ID, Leader: p.Leader, Start: p.Start, End: p.End,
				FirstRecent: risk.Stamp(p.FirstRecent), Newest: risk.Stamp(p.Newest),
			})
		}
		found[topics[i]] = writes
	}
	return found
}

// knownWrites has the topics that a plan has read. It is no lazy.Map, because one call reads many topics together.
type knownWrites struct {
	mu      sync.Mutex
	byTopic map[string]risk.Writes
}

func (k *knownWrites) get(topics []string) (found map[string]risk.Writes, missing []string) {
	k.mu.Lock()
	defer k.mu.Unlock()

	found = make(map[string]risk.Writes, len(topics))
	for _, name := range topics {
		if writes, isKnown := k.byTopic[name]; isKnown {
			found[name] = writes
		} else {
			missing = append(missing, name)
		}
	}
	return found, missing
}

func (k *knownWrites) add(topic string, writes risk.Writes) {
	k.mu.Lock()
	defer k.mu.Unlock()

	if k.byTopic == nil {
		k.byTopic = map[string]risk.Writes{}
	}
	k.byTopic[topic] = writes
}
