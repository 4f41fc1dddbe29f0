// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"math"
	"slices"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
)

// tieringDefaults has the defaults of the configs that topics do not inherit from brokers.
var tieringDefaults = Values{remoteStorage: "false", copiesDisabled: "false", deletesRemote: "false", mskDisablePolicy: "None"}

// TieringDefault returns the value of a config of tiered storage after a reset, which brokers do not describe.
func TieringDefault(key string) (string, bool) {
	value, exists := tieringDefaults[key]
	return value, exists
}

// endOfTieredStorage: since Kafka 3.9, a KRaft controller turns tiered storage off only together with the deletion of
// its records (KIP-950). Other clusters accept the change, and no longer serve these records.
func endOfTieredStorage(c ConfigChange) (Effect, bool) {
	if !c.isTiered() || configset.IsTrue(c.will(remoteStorage)) {
		return Effect{}, false
	}

	effect := Effect{Reason: "Kafka deletes all records in tiered storage.", reach: reach{by: byTier}}
	if msk := c.will(mskDisablePolicy); mayBeTrue(c.will(deletesRemote)) || msk == Unknown || strings.EqualFold(msk, "Delete") {
		return effect, true
	}

	effect.Reason = "Consumers lose the records that are only in tiered storage, so keep it enabled. " +
		"To stop only the copying, you need Kafka 3.9 or later with KRaft."
	isRejected := c.was(deletesRemote) != "" && !c.dialect.HasZooKeeper
	return effect, !isRejected
}

// limitWithStoppedCopies: the task that copies segments also finds out which ones tiered storage has. Without it, a
// leader that has restarted counts the local copies of these segments again (KAFKA-20732).
func limitWithStoppedCopies(c ConfigChange) (Effect, bool) {
	was, will := c.retention(retentionBytes)
	hadBoth := configset.IsTrue(c.was(copiesDisabled)) && was < math.MaxInt64
	getsBoth := mayBeTrue(c.will(copiesDisabled)) && will < math.MaxInt64
	staysTiered := c.isTiered() && mayBeTrue(c.will(remoteStorage))

	return Effect{
		Reason: "With both remote.log.copy.disable = true and a retention.bytes, a broker that leads after its restart can overestimate " +
			"the size of a partition, and delete the oldest records even below the limit (KAFKA-20732).",
		reach: reach{by: everyRecord, some: true, byStoppedCopies: true},
	}, c.dialect.OverestimatesWithoutCopies && staysTiered && getsBoth && !hadBoth
}

// lineOfStoppedCopies returns the remedy for limitWithStoppedCopies. It begins with a line break, or is empty.
func (l Loss) lineOfStoppedCopies() string {
	if !slices.ContainsFunc(l.causes, func(c cause) bool { return c.reach.byStoppedCopies }) {
		return ""
	}
	return "\nLeave the topic as it is, or set retention.bytes = -1 with local.retention.bytes = -2 on it. " +
		"No size then limits the topic on the brokers' disks."
}

// hasStoppedCopiesWith reports whether the edits of a cause also stop the plan for limitWithStoppedCopies. It ignores
// such a stop for other edits, because the plan knows those only in some orders of the resources.
func (l Loss) hasStoppedCopiesWith(c cause, records Records) bool {
	return slices.ContainsFunc(l.causes, func(other cause) bool {
		return other.reach.byStoppedCopies && other.requests == c.requests && other.hasRecords(records)
	})
}

// policies returns the cleanup policy in effect before and after the change. Tiered storage applies the retention also
// if the policy is empty.
func (c ConfigChange) policies() (was, will string) {
	was, will = configset.Trim(c.was(cleanupPolicy)), configset.Trim(c.will(cleanupPolicy))
	if _, isReported := c.Will[c.name(cleanupPolicy)]; !isReported {
		return was, will
	}

	if was == "" && c.isTiered() {
		was = "delete"
	}
	if will == "" && mayBeTrue(c.will(remoteStorage)) {
		will = "delete"
	}
	return was, will
}

// isBesideThePolicy reports whether a rule about the cleanup policy does not depend on a change of tiered storage,
// because neither policy is empty. An unknown value must then not make its result uncertain.
func (c ConfigChange) isBesideThePolicy(rule configRule, key string) bool {
	return key == remoteStorage && slices.Contains(rule.keys, cleanupPolicy) &&
		configset.Trim(c.was(cleanupPolicy)) != "" && configset.Trim(c.will(cleanupPolicy)) != ""
}

// TieringSwitches returns the configs that turn tiered storage on and its copies off, with their defaults.
func TieringSwitches() Values {
	return Values{remoteStorage: tieringDefaults[remoteStorage], copiesDisabled: tieringDefaults[copiesDisabled]}
}
