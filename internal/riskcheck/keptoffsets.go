// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/lazy"
)

// keptOffsets is an offsetReader that keeps its results. The recent facts of an apply have one, because a check runs
// once for each outcome of the writes in progress. A plan judges most topics once, and would only need more memory.
type keptOffsets struct {
	reader                   offsetReader
	partitions               lazy.Map[string, kafkaapi.TopicDescription]
	all, newer, since, local lazy.Map[offsetsKey, kafkaapi.TopicOffsets]
}

type offsetsKey struct {
	selection
	maxAge int64
	since  time.Time
}

func (k *keptOffsets) Partitions(ctx context.Context, topic string) kafkaapi.TopicDescription {
	return k.partitions.Of(topic).Value(func() kafkaapi.TopicDescription { return k.reader.Partitions(ctx, topic) })
}

func (k *keptOffsets) All(ctx context.Context, topic string, only ...int32) kafkaapi.TopicOffsets {
	key := offsetsKey{selection: selectionOf(topic, only)}
	return k.all.Of(key).Value(func() kafkaapi.TopicOffsets { return k.reader.All(ctx, topic, only...) })
}

func (k *keptOffsets) NewerThan(ctx context.Context, topic string, maxAge int64, only ...int32) kafkaapi.TopicOffsets {
	key := offsetsKey{selection: selectionOf(topic, only), maxAge: maxAge}
	return k.newer.Of(key).Value(func() kafkaapi.TopicOffsets { return k.reader.NewerThan(ctx, topic, maxAge, only...) })
}

func (k *keptOffsets) Since(ctx context.Context, topic string, since time.Time, only ...int32) kafkaapi.TopicOffsets {
	key := offsetsKey{selection: selectionOf(topic, only), since: since}
	return k.since.Of(key).Value(func() kafkaapi.TopicOffsets { return k.reader.Since(ctx, topic, since, only...) })
}

func (k *keptOffsets) Local(ctx context.Context, topic string, only ...int32) kafkaapi.TopicOffsets {
	key := offsetsKey{selection: selectionOf(topic, only)}
	return k.local.Of(key).Value(func() kafkaapi.TopicOffsets { return k.reader.Local(ctx, topic, only...) })
}
