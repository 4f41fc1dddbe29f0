// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

const (
	segmentIndexBytes   = "segment.index.bytes"
	segmentBytes        = "segment.bytes"
	segmentMs           = "segment.ms"
	maxMessageBytes     = "max.message.bytes"
	maxRecordBytes      = "max.decompressed.message.bytes"
	timestampType       = "message.timestamp.type"
	timestampBefore     = "message.timestamp.before.max.ms"
	timestampAfter      = "message.timestamp.after.max.ms"
	timestampDifference = "message.timestamp.difference.max.ms" // before Kafka 4.0

	logAppendTime = "LogAppendTime"

	// batchOverhead is the bytes of the offset and the length in front of a batch.
	batchOverhead = 12

	// Defaults of Kafka's producer: batch.size and delivery.timeout.ms.
	defaultBatch    = 16 << 10
	deliveryTimeout = 120_000
)

// floor has the lowest values of a config with which Kafka works.
type floor struct {
	// Values below works are an outage. It is 0 if all values work.
	works   int64
	failure string
	// stopsStart says that brokers do not start with such a value.
	stopsStart bool
	// Other values below robust are a note.
	robust   int64
	weakness string
	// applies reports whether the config has an effect. nil means always.
	applies func(c ConfigChange) bool
}

const manySegments = "Each segment keeps files open, and a broker stops when it runs out of files or memory maps."

var (
	// An entry of the time index has 12 bytes. KIP-1030 raises the minimums of this and the next two.
	indexSize = floor{
		works:      12,
		failure:    "An index of this size holds no entry. New partitions accept no records, and brokers fail at their next start.",
		stopsStart: true,
		robust:     1 << 10,
		weakness:   "Kafka begins a new segment whenever the index is full. " + manySegments,
	}
	segmentTime = floor{
		robust:   60_000,
		weakness: "The unit is milliseconds, and Kafka begins a new segment after this time. " + manySegments,
	}
	compactionTime = floor{
		robust:   segmentTime.robust,
		weakness: segmentTime.weakness,
		applies:  ConfigChange.mayCompact,
	}

	// Java's producer of Kafka 3.9 splits a rejected batch into batches of the same size, until its records time out.
	// It does not split one that is larger than a segment.
	batchSize = floor{
		works:   defaultBatch,
		failure: "Kafka rejects larger batches. A busy producer fills batches of 16 KiB by default, and can then stall or fail.",
	}
	// An empty record has 7 bytes.
	recordSize = floor{
		works:    16,
		failure:  "Kafka rejects nearly every compressed record.",
		robust:   defaultBatch,
		weakness: "Kafka rejects compressed batches with a larger record.",
	}

	// A producer sets the timestamp before it collects and sends the batch. Its first batch takes more than 100 ms.
	recordAge = floor{
		works:    1000,
		failure:  "Records are often older than this when they arrive, and Kafka rejects them (INVALID_TIMESTAMP).",
		robust:   deliveryTimeout,
		weakness: "Kafka rejects older records, and by default a producer may take 2 minutes to deliver one.",
		applies:  checksTimestamps,
	}
	clockSkew = floor{
		robust:   1000,
		weakness: "Kafka rejects the records of a producer whose clock is ahead by more than this.",
		applies:  checksTimestamps,
	}
	producerMemory = floor{
		robust:   deliveryTimeout,
		weakness: "Brokers can forget an idempotent producer while it repeats a batch, which then fails or is stored twice.",
	}

	// A consumer in a group has up to three connections to a broker: to find the cluster, to its coordinator, and to fetch.
	// Other clients have two.
	connectionCount = floor{
		works: 7,
		failure: "One producer, one consumer and one admin client need 7 connections to a broker, " +
			"and brokers hold back or close those above the limit.",
		robust:   10,
		weakness: "A few clients use up this number of connections.",
	}
	connectionRate = floor{
		robust:   10,
		weakness: "After the restart of a broker, its clients have to wait for their connections, and may time out.",
	}
)

func checksTimestamps(c ConfigChange) bool { return c.will(timestampType) != logAppendTime }

// of returns the rule that applies the floor to a config. switches are the configs that turn its effect on.
func (f floor) of(key string, switches ...string) configRule {
	return configRule{Outage, append([]string{key}, switches...), func(c ConfigChange) (Effect, bool) { return f.judge(c, key) }}
}

func (f floor) judge(c ConfigChange, key string) (Effect, bool) {
	will, isNumber := configset.Number(c.will(key))

	switch {
	case f.applies != nil && !f.applies(c):
		return Effect{}, false
	case c.will(key) == Unknown:
		return valueUnknown, f.works > 0
	case !isNumber || will < 0: // brokers reject it, or it is no limit
		return Effect{}, false
	case will < float64(f.works):
		return Effect{Reason: f.failure + " Set a higher value.", Harmless: f.wasLower(c, key, will), stopsStart: f.stopsStart}, true
	default:
		return Effect{Reason: f.weakness, Harmless: true}, will < float64(f.robust)
	}
}

// wasLower reports whether a lower value is in effect now, so that the change makes nothing worse.
func (f floor) wasLower(c ConfigChange, key string, will float64) bool {
	was, isNumber := configset.Number(c.was(key))
	unchanged := c
	unchanged.Will = c.Was

	return isNumber && was >= 0 && was < will && (f.applies == nil || f.applies(unchanged))
}

// batchAboveSegment: a batch must fit into one segment. The default of max.message.bytes is 12 bytes above the smallest
// segment, which producers do not reach by default.
func batchAboveSegment(c ConfigChange) (Effect, bool) {
	segment, hasSegment := configset.Integer(c.will(segmentBytes))
	batch, _ := configset.Integer(c.will(maxMessageBytes))

	return Effect{
		Reason:   "Kafka rejects batches that are larger than a segment, although " + c.name(maxMessageBytes) + " allows them.",
		Harmless: true,
	}, hasSegment && segment >= batchSize.works && batch-batchOverhead > segment
}

// segmentBelowStoredBatch: a follower checks each batch that it copies against the size of a segment (KAFKA-17375).
func segmentBelowStoredBatch(c ConfigChange) (Effect, bool) {
	segment, hasSegment := configset.Integer(c.will(segmentBytes))
	formerSegment, _ := configset.Integer(c.was(segmentBytes))
	formerBatch, _ := configset.Integer(c.was(maxMessageBytes))

	return Effect{
		Reason: "Until now, " + c.name(maxMessageBytes) + " allowed batches of " + display.Bytes(formerBatch) + ". If a larger batch than the " +
			"new segment size is stored, Kafka cannot copy its partition to a new replica until retention deletes it.",
		Harmless: true,
	}, hasSegment && segment >= batchSize.works && min(formerBatch-batchOverhead, formerSegment) > segment
}
