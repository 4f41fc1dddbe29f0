// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"math"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// Configs of the log cleaner, which compacts topics. Every cluster has such a topic: __consumer_offsets.
const (
	cleanerThreads = "log.cleaner.threads"
	cleanerRate    = "log.cleaner.io.max.bytes.per.second"
	cleanerBackoff = "log.cleaner.backoff.ms"
	cleanerBuffer  = "log.cleaner.io.buffer.size"
	dedupeBuffer   = "log.cleaner.dedupe.buffer.size"
	loadFactor     = "log.cleaner.io.buffer.load.factor"
	dirtyRatio     = "min.cleanable.dirty.ratio"
)

// restartsCleaner has the configs whose change makes a broker stop its cleaner threads and start new ones.
var restartsCleaner = []string{cleanerThreads, cleanerRate, cleanerBackoff, cleanerBuffer, dedupeBuffer, loadFactor, maxMessageBytes}

const (
	compactionMayStop = "Compaction may stop"
	uncompacted       = "Compacted topics such as __consumer_offsets then grow without limit."
)

var (
	// The cleaner reads up to 256 KiB, and then sleeps until the rate is met. A negative rate is no limit.
	cleanerSpeed = floor{
		works: 10 << 10,
		failure: "The unit is bytes per second, and 0 does not turn the limit off: 50 MiB/s is 52428800. At this rate, compaction " +
			"stops, and the next change of the cleaner's configs freezes the broker.",
		robust:   1 << 20,
		weakness: "The unit is bytes per second: 50 MiB/s is 52428800. At this rate, compaction can fall behind the producers.",
	}
	cleanerPause = floor{
		robust:   100,
		weakness: "The unit is milliseconds, and the default is 15000. With so short a pause, an idle cleaner keeps a processor busy.",
	}
)

// sleepingCleaner: the thread that applies metadata waits for the cleaner threads to end, and does not wake them.
func sleepingCleaner(c ConfigChange) (Effect, bool) {
	rate, isNumber := configset.Number(c.was(cleanerRate))

	return Effect{
		Reason: "The broker applies this only when its cleaner wakes up, which can take hours at the present " + cleanerRate +
			". Until then, it sees no new topic or leader. If the apply hangs, kill and start one broker after the other.",
		Harmless: true,
		summary:  "Change may freeze brokers",
	}, isNumber && rate >= 0 && rate < float64(cleanerSpeed.works)
}

// longCleanerPause: the cleaner pauses whenever it finds nothing to do.
func longCleanerPause(c ConfigChange) (Effect, bool) {
	const hour = 3_600_000
	pause, _ := configset.Integer(c.will(cleanerBackoff))

	return Effect{
		Reason:   "An idle cleaner compacts nothing for this time. The unit is milliseconds, and the default is 15000.",
		Harmless: true,
		summary:  compactionMayStop,
	}, pause > hour
}

// perCleanerThread returns one thread's share of a buffer, or false if that is not known.
func (c ConfigChange) perCleanerThread(key string) (int64, bool) {
	size, isNumber := configset.Integer(c.will(key))
	threads, _ := configset.Integer(c.will(cleanerThreads))
	return size / max(threads, 1), isNumber && size >= 0
}

// emptyCleanerBuffer: a thread has half of its share for reading, and doubles that until a batch fits.
func emptyCleanerBuffer(c ConfigChange) (Effect, bool) {
	if c.will(cleanerBuffer) == Unknown {
		return valueUnknown, true
	}

	share, isKnown := c.perCleanerThread(cleanerBuffer)
	return Effect{
		Reason: "The cleaner has no room to read a record, so compaction stops. " + uncompacted +
			" The unit is bytes, and the default of " + cleanerBuffer + " is 524288.",
	}, isKnown && share/2 == 0
}

// wrongLoadFactor: in one pass, the cleaner fills this share of its table of keys.
func wrongLoadFactor(c ConfigChange) (Effect, bool) {
	const (
		bytesPerKey             = 24
		worksKeys, robustFactor = 100, 0.1
		advice                  = " The value is a ratio between 0 and 1, and the default is 0.9."
	)
	factor, isNumber := configset.Number(c.will(loadFactor))
	share, hasBuffer := c.perCleanerThread(dedupeBuffer)

	switch {
	case c.will(loadFactor) == Unknown:
		return valueUnknown, true
	case !isNumber:
		return Effect{}, false
	case factor <= 0 || math.IsNaN(factor) || hasBuffer && share >= 1<<20 && float64(share/bytesPerKey)*factor < worksKeys:
		return Effect{Reason: "The cleaner has room for few keys or none, so compaction makes no progress. " + uncompacted + advice}, true
	case factor >= 1:
		return Effect{
			Reason:   "If a partition has more new keys than fit into " + dedupeBuffer + ", the cleaner stalls or gives it up." + advice,
			Harmless: true,
			summary:  compactionMayStop,
		}, true
	default:
		return Effect{
			Reason:   "The cleaner uses so little of its buffer that it needs many passes." + advice,
			Harmless: true,
			summary:  compactionMayStop,
		}, factor < robustFactor
	}
}

// oversizedDedupeBuffer: each thread asks for one array of up to 2 GiB - 1, but the largest array of Java is 2 bytes smaller.
func oversizedDedupeBuffer(c ConfigChange) (Effect, bool) {
	if c.will(dedupeBuffer) == Unknown {
		return valueUnknown, true
	}

	share, _ := c.perCleanerThread(dedupeBuffer)
	return Effect{
		Reason: "Java cannot allocate 2 GiB for one cleaner thread, whatever its heap. Compaction stops, and a broker fails at " +
			"its next start. The unit is bytes, and the default of " + dedupeBuffer + " is 134217728.",
		stopsStart: true,
	}, share > largestArray
}

const largestArray = math.MaxInt32 - 2

// beyondHeap returns the rule for a buffer that the cleaner allocates at once. Brokers do not report the size of their heap.
func beyondHeap(key string, usual int64) configRule {
	const large = 256 << 20 // a quarter of the heap that Kafka's start script sets

	return configRule{Outage, []string{key}, func(c ConfigChange) (Effect, bool) {
		was, _ := configset.Integer(c.was(key))
		will, _ := configset.Integer(c.will(key))
		share, _ := c.perCleanerThread(key)

		return Effect{
			Reason: fmt.Sprintf("A broker takes this memory from its heap. If that has no room, compaction stops, and the broker fails "+
				"at its next start. Check -Xmx of each broker. The unit is bytes, and the default is %d (%s).", usual, display.Bytes(usual)),
			Harmless: true,
			summary:  mayNotStart,
		}, will > max(was, large) && (key != dedupeBuffer || share <= largestArray)
	}}
}

// mayCompact is true for each broker, because a compacted topic inherits its defaults whatever log.cleanup.policy is.
func (c ConfigChange) mayCompact() bool {
	return c.OfBroker || mayInclude(c.will(cleanupPolicy), "compact")
}

// neverDirtyEnough: the cleaner takes a partition only if its share of new bytes is above the ratio.
func neverDirtyEnough(c ConfigChange) (Effect, bool) {
	ratio, _ := configset.Number(c.will(dirtyRatio))
	lag, hasLag := configset.Integer(c.will(maxCompactionLag))

	return Effect{
		Reason: "No partition exceeds a ratio of 1 (100 %) or NaN, so Kafka never compacts it. Set a ratio below 1, such as the " +
			"default of 0.5, or set " + c.name(maxCompactionLag) + ".",
		Harmless: true,
		summary:  compactionMayStop,
	}, (ratio >= 1 || math.IsNaN(ratio)) && c.mayCompact() && (!hasLag || lag == math.MaxInt64)
}
