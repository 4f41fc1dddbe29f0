// SPDX-License-Identifier: MPL-2.0

// Package history works out from the offsets and sizes of logs how large their records are, and how many bytes they
// got in a period. Its functions are pure. The risk checks and the balance use them.
package history

import "time"

// Unknown stands for a size or a rate that the logs do not show.
const Unknown = -1

// Log is the log of a partition on its leader.
type Log struct {
	Partition int32
	// Start is the offset of the first record, and End the one after the last.
	Start, End int64
	// Local is the offset of the first record on the leader's disk. Earlier ones are only in tiered storage. It is not
	// above Start on other topics.
	Local int64
	// Bytes is the size on the leader's disk.
	Bytes int64
	// First is the first record whose timestamp is in the last Period or later. Only Rates needs it.
	First Stamp
}

// Stamp is the place and the timestamp of a record. Its zero value stands for no record.
type Stamp struct {
	Offset int64
	Time   time.Time
}

// LocalOffsets returns the number of offsets that Bytes belongs to.
func (l Log) LocalOffsets() int64 { return max(l.End-max(l.Start, l.Local), 0) }

// LeastRecordSize returns a size that the local records certainly have on average. After DeleteRecords, which Kafka
// Streams sends all the time, the first segment still has the bytes of records before Start. segmentBytes is the
// largest size of a segment, or 0 if that is unknown.
func (l Log) LeastRecordSize(segmentBytes int64) int64 {
	offsets := l.LocalOffsets()
	switch {
	case offsets == 0:
		return 0
	case l.Local > l.Start: // only whole segments go to tiered storage
		return l.Bytes / offsets
	case segmentBytes > 0:
		return max(l.Bytes/l.End, (l.Bytes-segmentBytes)/offsets)
	default:
		return l.Bytes / l.End
	}
}

// RecordSizes returns the mean bytes per offset for each log of one topic, in the same order. A log without local
// records gets the mean of the others, or Unknown. Compaction and transactions make records look smaller than they are.
func RecordSizes(topic []Log) []float64 {
	sizes := make([]float64, len(topic))
	var bytes, offsets float64
	for i, l := range topic {
		if l.Bytes > 0 && l.LocalOffsets() > 0 {
			sizes[i] = float64(l.Bytes) / float64(l.LocalOffsets())
			bytes, offsets = bytes+float64(l.Bytes), offsets+float64(l.LocalOffsets())
		}
	}

	mean := float64(Unknown)
	if offsets > 0 {
		mean = bytes / offsets
	}
	for i, size := range sizes {
		if size == 0 {
			sizes[i] = mean
		}
	}
	return sizes
}

// BytesFrom returns the bytes from an offset to the end, including those in tiered storage, or Unknown. recordSize is
// the log's element of RecordSizes.
func (l Log) BytesFrom(offset int64, recordSize float64) float64 {
	switch offsets := l.End - max(offset, l.Start); {
	case offsets <= 0:
		return 0
	case recordSize == Unknown:
		return Unknown
	default:
		return float64(offsets) * recordSize
	}
}

const (
	// Period is the time over which Rates averages. It has a whole daily cycle.
	Period = 24 * time.Hour
	// shortestSpan keeps the first records of a new topic from counting as a high rate.
	shortestSpan = time.Minute
	// DampedSpan is the time that each log counts as covering at least in DampedRates.
	DampedSpan = 6 * time.Hour
	// purgedSpan is how often brokers apply the retention by default. A log that has lost records and covers less has
	// probably lost them to DeleteRecords. Its size then includes any number of deleted ones.
	purgedSpan = 5 * time.Minute
	// mostAhead is how far a timestamp may lie in the future and still show when its record was written.
	mostAhead = time.Hour
)

// Rates returns the mean bytes per second that each log of one topic got, in the same order, or Unknown. The mean is
// that of the Period before now. For a log whose first record is younger, it is that of the time since this record.
// The result fits placement.Topic.Rates.
func Rates(topic []Log, now time.Time) []float64 { return ratesOver(shortestSpan, topic, now) }

// DampedRates is Rates for logs that cover at least DampedSpan. These are nearer to the truth for a burst in a short log,
// and too low for steady traffic in one.
func DampedRates(topic []Log, now time.Time) []float64 { return ratesOver(DampedSpan, topic, now) }

func ratesOver(leastSpan time.Duration, topic []Log, now time.Time) []float64 {
	rates := make([]float64, len(topic))
	for i, size := range RecordSizes(topic) {
		rates[i] = topic[i].rate(size, now, leastSpan)
	}
	return rates
}

func (l Log) rate(recordSize float64, now time.Time, leastSpan time.Duration) float64 {
	if l.End <= l.Start && l.Bytes > 0 {
		return Unknown // DeleteRecords has removed the history
	}
	if l.First.Time.IsZero() {
		return 0
	}

	span, age := Period, now.Sub(l.First.Time)
	if l.First.Offset <= l.Start {
		span = min(age, Period)
	}

	bytes := l.BytesFrom(l.First.Offset, recordSize)
	if bytes == Unknown || age < -mostAhead || l.Start > 0 && span < purgedSpan {
		return Unknown
	}
	return bytes / max(span, leastSpan).Seconds()
}
