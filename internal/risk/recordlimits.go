// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// clockTolerance is how far the clock of the plan may differ from those of the brokers.
const clockTolerance = 10 * time.Second

// limitRule compares a limit with the latest records of a partition.
type limitRule struct {
	key string
	// floor reports the values that stop any producer.
	floor floor
	// judge returns an empty reason if the partition shows no sign of records beyond the limit.
	judge func(l limit, p observed) (reason string, certain bool)
}

// limitRules is the table of the rules that compare configs with records.
var limitRules = []limitRule{
	{maxMessageBytes, batchSize, tooLarge},
	{timestampBefore, recordAge, tooOld},
	{timestampAfter, clockSkew, tooFarAhead},
	{timestampDifference, recordAge, tooOld},
	{timestampDifference, recordAge, tooFarAhead},
}

// LimitKeys returns the topic configs that RecordLimits reads.
func LimitKeys() []string {
	keys := []string{timestampType, Compression, segmentBytes, cleanupPolicy}
	for _, rule := range limitRules {
		keys = append(keys, rule.key)
	}
	return slices.Compact(keys)
}

// ConcernsLimits reports whether one of the changed configs of a topic or a broker is a limit on records.
func ConcernsLimits(changed []string) bool {
	return slices.ContainsFunc(limitRules, func(rule limitRule) bool {
		return slices.Contains(changed, rule.key) || slices.Contains(changed, BrokerKey(rule.key))
	})
}

// RecordLimits has the limits on the size and the timestamps of records that a change lowers for one topic.
type RecordLimits struct {
	Topic   string
	lowered []loweredLimit
	wayOut  wayOut
}

// limit is a new value, with the configs that say how to compare it with stored records.
type limit struct {
	value, segmentBytes int64
	isRecompressed      bool
	isCompacted         bool
}

type loweredLimit struct {
	limit
	// rule is an index of limitRules.
	rule       int
	config     changedConfig
	difference string
	// leaders are the brokers that have the limit. AnyBroker stands for all.
	leaders []int32
	// partitions takes their place if the limit is that of a move. Otherwise it leaves out arrivals.
	partitions []int32
	arrivals   Arrivals
}

func (l loweredLimit) concerns(p PartitionWrites) bool {
	isLed := slices.Contains(l.leaders, p.Leader) || slices.Contains(l.leaders, AnyBroker)
	return slices.Contains(l.partitions, p.ID) || isLed && !l.arrivals.hasMadeLeader(p.ID, p.Leader)
}

// isWithin reports whether another limit rejects at least the same records.
func (l loweredLimit) isWithin(other loweredLimit) bool {
	return l.rule == other.rule && l.value >= other.value
}

// RecordLimits returns the limits that the planned edit lowers at each broker, alone or together with other edits.
func (c Inheritance) RecordLimits() RecordLimits {
	limits := RecordLimits{Topic: c.Topic}
	for _, id := range c.brokerIDs() {
		judge := func(edits []Edit) []loweredLimit { return c.change(id, edits).loweredLimits() }

		for edits, found := range c.added(id, judge, loweredLimit.isWithin) {
			if len(edits) > 1 {
				found.difference += ", by the planned changes of " + placesOf(edits)
			}

			same := limits.add(found)
			same.leaders, same.arrivals = append(same.leaders, id), c.Arrivals
		}
	}
	return limits
}

// add adds a limit unless an equal one is there, and returns the one that is there then.
func (l *RecordLimits) add(found loweredLimit) *loweredLimit {
	i := slices.IndexFunc(l.lowered, func(o loweredLimit) bool {
		return o.rule == found.rule && o.limit == found.limit && o.difference == found.difference
	})
	if i < 0 {
		i, l.lowered = len(l.lowered), append(l.lowered, found)
	}
	return &l.lowered[i]
}

// MayLowerLimits reports whether the planned edit of brokers lowers a limit for any topic that inherits it.
func (c Inheritance) MayLowerLimits() bool {
	c.Own = Values{timestampType: "CreateTime"}
	return c.RecordLimits().NeedsWrites()
}

func (c ConfigChange) loweredLimits() []loweredLimit {
	segment, _ := configset.Integer(c.was(segmentBytes))

	var lowered []loweredLimit
	for i, rule := range limitRules {
		if c.holds(rule.isLowered) {
			will, _ := configset.Integer(c.will(rule.key))
			value := limit{
				value: will, segmentBytes: segment,
				isRecompressed: Recompresses(c.was(Compression)), isCompacted: mayInclude(c.was(cleanupPolicy), "compact"),
			}
			lowered = append(lowered, loweredLimit{limit: value, rule: i, config: c.changed(rule.key), difference: c.difference(rule.key)})
		}
	}
	return lowered
}

func (rule limitRule) isLowered(c ConfigChange) bool {
	was, _ := configset.Integer(c.was(rule.key))
	will, isNumber := configset.Integer(c.will(rule.key))
	isIgnored := rule.key != maxMessageBytes && !checksTimestamps(c)

	return isNumber && will < was && will >= rule.floor.works && !isIgnored
}

// Compression is the config with the codec in which brokers store batches.
const Compression = "compression.type"

// Recompresses reports whether brokers with this value of Compression may store fewer bytes than they receive.
func Recompresses(codec string) bool {
	return !slices.Contains([]string{"", "producer", "uncompressed"}, codec)
}

// NeedsWrites reports whether the change lowers any limit.
func (l RecordLimits) NeedsWrites() bool { return len(l.lowered) > 0 }

// Partitions returns the only partitions whose facts the findings need, or none if they need all.
func (l RecordLimits) Partitions() (ids []int32) {
	for _, limit := range l.lowered {
		ids = union(ids, limit.partitions)
	}
	return ids
}

// NeedsSizes reports whether the findings need Writes.WithSizes.
func (l RecordLimits) NeedsSizes() bool { return slices.ContainsFunc(l.lowered, loweredLimit.isSize) }

func (l loweredLimit) isSize() bool { return limitRules[l.rule].key == maxMessageBytes }

// Findings judges the limits.
func (l RecordLimits) Findings(w Writes) []Finding {
	var effects []Effect
	for _, limit := range l.lowered {
		if effect, applies := limit.effect(w); applies {
			effects = append(effects, effect)
		}
	}

	if harm := linesOf(effects, Effect.isHarm); harm != "" {
		return []Finding{Harm(Outage, l.Topic, fmt.Sprintf("Topic %q will reject the records of its producers", l.Topic),
			harm+cmp.Or(l.wayOut.line(), "\nSet a higher value, or change the producers first."))}
	}

	title := fmt.Sprintf("topic %q", l.Topic)
	findings := notesOf(title, effects)
	if unchecked := whyUnchecked(effects); unchecked.IsSet() {
		findings = append(findings, LimitsNotRead(l.Topic, title, unchecked))
	}
	return findings
}

// effect describes one partition that certainly exceeds the limit, or else one that may.
func (l loweredLimit) effect(w Writes) (Effect, bool) {
	doubt, missing := "", w.NotRead
	for _, p := range w.observe() {
		if !l.concerns(p.PartitionWrites) {
			continue
		}

		reason, certain := limitRules[l.rule].judge(l.limit, p)
		if certain {
			return Effect{Difference: l.difference, Reason: reason}, true
		}
		doubt = cmp.Or(doubt, reason)
		if l.isSize() && p.End > p.Start && p.Bytes == 0 {
			missing = cmp.Or(missing, w.SizesNotRead)
		}
	}

	if doubt != "" {
		return Effect{Difference: l.difference, Reason: doubt + " Check the producers before you apply.", Harmless: true,
			summary: "New limit may reject records like the stored ones"}, true
	}
	return Effect{Difference: l.difference, Reason: display.Capitalize(missing.Text), unchecked: true, isDenied: missing.IsDenied}, missing.IsSet()
}

// LimitsNotRead returns the finding for limits that could not be compared with the records. title names the entity.
func LimitsNotRead(object, title string, reason Reason) Finding {
	return NotChecked(Outage, object, "whether the new limits of "+title+" reject records", reason)
}

// tooLarge: a producer can split a batch, but not a record. Gaps from compaction and transaction markers only lower the
// bytes per offset, so an average above the limit shows records that are too large.
func tooLarge(l limit, p observed) (string, bool) {
	if p.End <= p.Start {
		return "", false
	}
	stored, proven, writes := int64(p.recordSize), p.log().LeastRecordSize(l.segmentBytes), p.writes()

	switch {
	case proven > l.value && writes.Recent():
		return fmt.Sprintf("The records of partition %d have at least %s on average, and it got one %s. "+
			"Kafka rejects such records (MESSAGE_TOO_LARGE).", p.ID, display.Bytes(proven), writes.LastWrite()), true
	case stored > l.value:
		return fmt.Sprintf("Partition %d stores %s for each of its records. If producers still write records of this size, "+
			"Kafka rejects them.", p.ID, display.Bytes(stored)), false
	case writes.MaybeRecent():
		return hiddenSize(l, p), false
	default:
		return "", false
	}
}

// hiddenSize returns why the records of a partition can exceed a limit although the bytes per offset do not, or "".
func hiddenSize(l limit, p observed) string {
	const rejects = " Kafka rejects a record with more bytes than the limit."
	isTransactional := func(producer Producer) bool { return producer.IsTransactional }

	switch {
	case l.isRecompressed:
		return "Brokers compress the records again (" + Compression + "), so the stored sizes do not show how large a batch " +
			"is when it arrives. Kafka rejects a batch that arrives with more bytes than the limit."
	case l.isCompacted:
		return "Compaction leaves gaps in the offsets, so the stored sizes do not show how large the records are." + rejects
	case p.hidesRecordSize():
		return "All records are in tiered storage, whose sizes brokers do not show." + rejects
	case p.markersMayHide(l) && (p.ProducersNotRead || slices.ContainsFunc(p.Producers, isTransactional)):
		return fmt.Sprintf("Partition %d stores %s for each offset. If every second offset is the marker of a transaction, "+
			"its records are twice as large.", p.ID, display.Bytes(int64(p.recordSize))) + rejects
	default:
		return ""
	}
}

// markersMayHide reports whether the records exceed a size limit if each has a transaction of its own.
func (p observed) markersMayHide(l limit) bool { return 2*p.recordSize > float64(l.value) }

// beyond returns a limit in milliseconds, with the tolerance for clocks.
func beyond(limit int64) time.Duration {
	const longest = math.MaxInt64 / 2 / int64(time.Millisecond)
	return time.Duration(min(limit, longest))*time.Millisecond + clockTolerance
}

// tooOld: old timestamps may be those of an idle partition. Kafka does not store when a record arrived.
func tooOld(l limit, p observed) (string, bool) {
	// Brokers report the newest timestamp only of local records.
	if p.isOnlyRemote() && (p.FirstRecent.Time.IsZero() || p.readAt.Sub(p.FirstRecent.Time) > beyond(l.value)) {
		return fmt.Sprintf("All records of partition %d are in tiered storage, whose newest timestamp brokers do not show. "+
			"If producers write older timestamps than the limit allows, Kafka rejects their records.", p.ID), false
	}

	age := p.readAt.Sub(p.Newest.Time)
	if p.Newest.Time.IsZero() || age <= beyond(l.value) {
		return "", false
	}
	return fmt.Sprintf("The newest timestamp of partition %d is %s old. If producers write timestamps of this age, "+
		"Kafka rejects their records.", p.ID, roughly(age)), false
}

// tooFarAhead: a timestamp in the future was at least as far ahead when it was written. It may be a single mistake if
// more than a quarter of the recent records came after it. To count only the very last record would make the verdict
// depend on which of several producers has just written.
func tooFarAhead(l limit, p observed) (string, bool) {
	record := p.furthest()
	if record.Time.Sub(p.readAt) <= beyond(l.value) {
		return "", false
	}

	fact := fmt.Sprintf("a timestamp %s ahead, at offset %d.", roughly(record.Time.Sub(p.readAt)), record.Offset)
	later := p.End - 1 - record.Offset
	if later <= (p.End-p.FirstRecent.Offset)/4 || p.recordsAhead(l.value) > later {
		return fmt.Sprintf("The last records of partition %d include one with %s "+
			"Kafka rejects such records (INVALID_TIMESTAMP).", p.ID, fact), true
	}
	return fmt.Sprintf("Partition %d has an earlier record with %s If producers still write such timestamps, "+
		"Kafka rejects them.", p.ID, fact), false
}

// recordsAhead counts the records of the producers whose last timestamp is beyond the limit. Timestamps do not show
// whether the records after the newest one are older or have the same, as in one batch.
func (p observed) recordsAhead(limit int64) int64 {
	var count int64
	for _, producer := range p.Producers {
		if producer.Last.Sub(p.readAt) > beyond(limit) {
			count += producer.Records
		}
	}
	return count
}

// NeedProducers returns the partitions in which PartitionWrites.Producers can settle a doubt, by their leader.
func (l RecordLimits) NeedProducers(w Writes) map[int32][]int32 {
	byLeader := map[int32][]int32{}
	for _, p := range w.observe() {
		isAhead := p.Newest.Time.Sub(w.At) > clockTolerance && p.Newest.Offset < p.End-1
		mayHideSize := func(o loweredLimit) bool { return o.isSize() && p.markersMayHide(o.limit) && p.writes().MaybeRecent() }

		if isAhead || slices.ContainsFunc(l.lowered, mayHideSize) {
			byLeader[p.Leader] = append(byLeader[p.Leader], p.ID)
		}
	}
	return byLeader
}

// furthest returns the record with the highest timestamp that the brokers show.
func (p observed) furthest() Stamp {
	if p.Newest.Time.IsZero() {
		return p.FirstRecent
	}
	return p.Newest
}
