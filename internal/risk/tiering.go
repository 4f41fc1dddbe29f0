// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"slices"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
)

// tieringDefaults has the defaults of the configs that topics do not inherit from brokers.
var tieringDefaults = Values{remoteStorage: "false", deletesRemote: "false", mskDisablePolicy: "None"}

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

// TieringSwitch returns the config that turns tiered storage on, with its default.
func TieringSwitch() (key, value string) { return remoteStorage, tieringDefaults[remoteStorage] }
