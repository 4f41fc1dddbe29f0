// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"math"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
)

// The configs that decide which records Kafka may delete. Others have no rule: segment.ms, segment.bytes,
// max.compaction.lag.ms and min.cleanable.dirty.ratio only decide when it deletes those, and local.retention.ms and
// local.retention.bytes only delete segments that tiered storage has.
const (
	cleanupPolicy      = "cleanup.policy"
	retentionMs        = "retention.ms"
	retentionBytes     = "retention.bytes"
	minCompactionLag   = "min.compaction.lag.ms"
	maxCompactionLag   = "max.compaction.lag.ms"
	tombstoneRetention = "delete.retention.ms"
	remoteStorage      = "remote.storage.enable"
	deletesRemote      = "remote.log.delete.on.disable"
	copiesDisabled     = "remote.log.copy.disable"
	mskDisablePolicy   = "remote.log.msk.disable.policy" // only Amazon MSK has it
	uncleanElection    = "unclean.leader.election.enable"
)

// ConfluentTiering is the config for the tiered storage of Confluent Server.
const ConfluentTiering = "confluent.tier.enable"

// RetentionKeys returns the configs that say how long Kafka keeps a record: both retentions and the cleanup policy.
func RetentionKeys() []string { return []string{cleanupPolicy, retentionBytes, retentionMs} }

// reach describes the records of a partition that Kafka may delete.
type reach struct {
	by criterion
	// limit is in milliseconds for byAge, and in bytes for bySize.
	limit int64
	// some says that Kafka deletes only a part of these records, which offsets cannot count.
	some bool
	// needsKeys says that compaction begins. Kafka then rejects records without a key, whatever their age.
	needsKeys bool
	// dropsKeys says that a retention deletes from a topic that was compacted, which loses a key sooner or later.
	dropsKeys bool
	// batchBytes is the most that one offset can take, 0 if it is unknown. It is for bySize in tiered storage.
	batchBytes int64
	// isSizeLocal says that the size of a log may leave out tiered storage, and that no request shows how much is there.
	isSizeLocal bool
	// byStoppedCopies says that the effect is that of limitWithStoppedCopies.
	byStoppedCopies bool
}

type criterion int

const (
	noRecord criterion = iota
	everyRecord
	byAge
	bySize
	byElection
	byTier
)

// olderThan returns the reach of a minimum age for compaction, which ignores timestamps if that is 0.
func olderThan(ms int64) reach {
	if ms == 0 {
		return reach{by: everyRecord, some: true}
	}
	return reach{by: byAge, limit: ms, some: true}
}

// shorterRetention: Kafka deletes segments whose newest record is older than retention.ms.
func shorterRetention(c ConfigChange) (Effect, bool) {
	was, will := c.retention(retentionMs)
	return Effect{reach: reach{by: byAge, limit: will}}, will < was
}

// smallerRetention: Kafka deletes the oldest segments of a partition that is larger than retention.bytes.
func smallerRetention(c ConfigChange) (Effect, bool) {
	was, will := c.retention(retentionBytes)
	effect := Effect{
		Reason: "Kafka deletes the oldest records of each partition that is larger.",
		reach:  reach{by: bySize, limit: will, some: true, isSizeLocal: configset.IsTrue(c.was(ConfluentTiering))},
	}

	if c.isTiered() {
		effect.Reason += " The limit includes tiered storage."
		effect.reach.batchBytes, _ = configset.Integer(c.was(maxMessageBytes))
	}
	return effect, will < was
}

func (c ConfigChange) isTiered() bool { return configset.IsTrue(c.was(remoteStorage)) }

// moreCompaction: compaction removes the former values of a key when they are older than the minimum lag.
func moreCompaction(c ConfigChange) (Effect, bool) {
	effect := Effect{
		Reason:  "Kafka deletes the former values of each key earlier.",
		summary: otherCleanup,
		reach:   olderThan(limitOf(c.will(minCompactionLag))),
	}
	if !c.addsPolicy("compact") {
		return effect, c.lowersForCompaction(minCompactionLag)
	}

	effect.Reason = "Kafka deletes all but the newest record of each key and all records without a key, " +
		"and rejects new records without a key."
	if c.will(minCompactionLag) == "" { // some platforms do not report it
		effect.reach = olderThan(0)
	}
	effect.reach.needsKeys = true
	return effect, true
}

// shorterTombstones: a consumer that is further behind than delete.retention.ms keeps deleted keys forever.
func shorterTombstones(c ConfigChange) (Effect, bool) {
	return Effect{
		Reason:  "Kafka deletes tombstones earlier, so a slow consumer misses that their keys were deleted.",
		summary: otherCleanup,
		reach:   olderThan(limitOf(c.will(tombstoneRetention))),
	}, c.lowersForCompaction(tombstoneRetention)
}

// uncleanLeaders: a partition without a leader gets one that lacks the newest records, and the others truncate.
func uncleanLeaders(c ConfigChange) (Effect, bool) {
	reason := "If no replica in sync is alive, Kafka elects another one and deletes the records that it lacks."
	if c.dialect.IgnoresUnclean {
		reason = "With KRaft, the config has no effect before Kafka 3.9, and begins to work when you upgrade the controllers. " + reason
	}

	return Effect{
		Reason:  reason,
		summary: uncleanElections,
		reach:   reach{by: byElection},
	}, !configset.IsTrue(c.was(uncleanElection)) && mayBeTrue(c.will(uncleanElection))
}

// retention returns a limit before and after the change. It has no effect without "delete" in the policy.
func (c ConfigChange) retention(key string) (was, will int64) {
	policyWas, policyWill := c.policies()

	was, will = math.MaxInt64, math.MaxInt64
	if mayInclude(policyWas, "delete") && c.was(key) != Unknown {
		was = limitOf(c.was(key))
	}
	if mayInclude(policyWill, "delete") {
		will = limitOf(c.will(key))
	}
	return was, will
}

func (c ConfigChange) addsPolicy(item string) bool {
	was, will := c.policies()
	return !mayInclude(was, item) && mayInclude(will, item)
}

func (c ConfigChange) lowersForCompaction(key string) bool {
	return mayInclude(c.will(cleanupPolicy), "compact") && limitOf(c.will(key)) < limitOf(c.was(key))
}

// KeepsMore reports whether one value of a config lets Kafka keep records that another one does not.
func KeepsMore(key, value, than string) bool {
	switch key {
	case retentionMs, retentionBytes, minCompactionLag, tombstoneRetention:
		return limitOf(value) > limitOf(than)
	case cleanupPolicy:
		lacks := func(item string) bool { return mayInclude(than, item) && !mayInclude(value, item) }
		return lacks("delete") || lacks("compact")
	default:
		return value != than
	}
}

// Shortenings returns the difference of each of the RetentionKeys that keeps fewer records after the change. It compares
// them one by one, because a topic can have its own value of another.
func (c ConfigChange) Shortenings() (differences []string) {
	for _, key := range RetentionKeys() {
		if KeepsMore(key, c.was(key), c.will(key)) {
			differences = append(differences, c.difference(key))
		}
	}
	return differences
}

func mayInclude(list, item string) bool { return list == Unknown || configset.ListContains(list, item) }

func mayBeTrue(text string) bool { return text == Unknown || configset.IsTrue(text) }

// limitOf orders limits: a negative one means none, and an unknown one may be the lowest. Brokers reject a text
// that is not a number.
func limitOf(text string) int64 {
	if text == Unknown {
		return 0
	}

	n, isNumber := configset.Integer(text)
	if !isNumber || n < 0 {
		return math.MaxInt64
	}
	return n
}
