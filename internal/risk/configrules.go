// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"slices"
	"strings"
)

// configRule finds one way in which accepted values of configs do harm.
type configRule struct {
	risk Name
	// keys are the configs whose change makes the rule run. A config that topics inherit has its name for
	// topics, and its name for brokers is in brokerKeys.
	keys []string
	// judge returns false if the rule has nothing to say. It may read other configs than keys.
	judge func(c ConfigChange) (Effect, bool)
}

// configRules is the table of the rules that judge the values of configs. The comment of each function has its
// reason. The rules that compare a config with the records are in limitRules.
var configRules = []configRule{
	{DataLoss, []string{cleanupPolicy, retentionMs, remoteStorage}, shorterRetention},
	{DataLoss, []string{cleanupPolicy, retentionBytes, remoteStorage}, smallerRetention},
	{DataLoss, []string{cleanupPolicy, minCompactionLag}, moreCompaction},
	{DataLoss, []string{cleanupPolicy, remoteStorage}, lessCompaction},
	{DataLoss, []string{tombstoneRetention}, shorterTombstones},
	{DataLoss, []string{remoteStorage, deletesRemote, mskDisablePolicy}, endOfTieredStorage},
	{DataLoss, []string{copiesDisabled, retentionBytes}, limitWithStoppedCopies},
	{DataLoss, []string{uncleanElection}, uncleanLeaders},

	{Outage, []string{MinInSync}, tooFewInSync},
	indexSize.of(segmentIndexBytes),
	segmentTime.of(segmentMs),
	compactionTime.of(maxCompactionLag),
	batchSize.of(maxMessageBytes),
	batchSize.of(segmentBytes),
	{Outage, []string{segmentBytes, maxMessageBytes}, batchAboveSegment},
	{Outage, []string{segmentBytes}, segmentBelowStoredBatch},
	{Outage, []string{dirtyRatio}, neverDirtyEnough},
	recordSize.of(maxRecordBytes),
	recordAge.of(timestampBefore, timestampType),
	recordAge.of(timestampDifference, timestampType),
	clockSkew.of(timestampAfter, timestampType),

	// Only brokers have these configs.
	{Outage, []string{flushInterval}, negativeFlush},
	{Outage, []string{brokerMinLag, brokerMaxLag}, crossedLags},
	cleanerSpeed.of(cleanerRate),
	cleanerPause.of(cleanerBackoff),
	{Outage, []string{cleanerBackoff}, longCleanerPause},
	{Outage, restartsCleaner, sleepingCleaner},
	{Outage, []string{cleanerBuffer, cleanerThreads}, emptyCleanerBuffer},
	{Outage, []string{loadFactor}, wrongLoadFactor},
	{Outage, []string{dedupeBuffer, cleanerThreads}, oversizedDedupeBuffer},
	beyondHeap(dedupeBuffer, 128<<20),
	beyondHeap(cleanerBuffer, 512<<10),
	producerMemory.of("producer.id.expiration.ms"),
	connectionCount.of(maxConnections),
	connectionCount.of(connectionsPerIP),
	connectionRate.of("max.connection.creation.rate"),
	{Outage, []string{connectionsOfIPs}, overrideOfHostName},
	{Outage, []string{connectionsOfIPs}, lowOverride},
	{Outage, []string{listenersKey}, unopenedListener},
	onListener(Outage, listenersKey, closedListener),
	onListener(Outage, advertisedListeners, unadvertisedListener),
	onListener(Outage, saslMechanisms, fewerMechanisms, "SASL_PLAINTEXT", "SASL_SSL"),
	onListener(Outage, saslMechanisms, mechanismWithoutLogin, "SASL_PLAINTEXT", "SASL_SSL"),
	onListener(Outage, clientAuth, requiredCertificate, "SSL", "SASL_SSL"),
	onListener(Outage, clientAuth, ignoredCertificate, "SSL"),
	onListener(Outage, tlsVersions, oldTLS, "SSL", "SASL_SSL"),

	// These run for the listener that Terraform uses.
	{Lockout, []string{connectionsPerIP, connectionsOfIPs}, ownAddressBlocked},
	onListener(Lockout, listenersKey, closedListener),
	onListener(Lockout, advertisedListeners, unadvertisedListener),
	onListener(Lockout, saslMechanisms, ownMechanism, "SASL_PLAINTEXT", "SASL_SSL"),
	onListener(Lockout, clientAuth, ownCertificate, "SSL", "SASL_SSL"),
	onListener(Lockout, tlsVersions, oldTLS, "SSL", "SASL_SSL"),
}

// brokerKeys has the broker configs that topic configs inherit from, if their names differ.
var brokerKeys = map[string]string{
	"cleanup.policy":                  "log.cleanup.policy",
	"delete.retention.ms":             "log.cleaner.delete.retention.ms",
	"index.interval.bytes":            "log.index.interval.bytes",
	"local.retention.bytes":           "log.local.retention.bytes",
	"local.retention.ms":              "log.local.retention.ms",
	"max.compaction.lag.ms":           "log.cleaner.max.compaction.lag.ms",
	"max.message.bytes":               "message.max.bytes",
	"message.timestamp.after.max.ms":  "log.message.timestamp.after.max.ms",
	"message.timestamp.before.max.ms": "log.message.timestamp.before.max.ms",
	"message.timestamp.type":          "log.message.timestamp.type",
	"min.cleanable.dirty.ratio":       "log.cleaner.min.cleanable.ratio",
	"min.compaction.lag.ms":           "log.cleaner.min.compaction.lag.ms",
	"preallocate":                     "log.preallocate",
	"retention.bytes":                 "log.retention.bytes",
	"retention.ms":                    "log.retention.ms",
	"segment.bytes":                   "log.segment.bytes",
	"segment.index.bytes":             "log.index.size.max.bytes",
	"segment.jitter.ms":               "log.roll.jitter.ms",
	"segment.ms":                      "log.roll.ms",

	"message.timestamp.difference.max.ms": "log.message.timestamp.difference.max.ms",
}

// BrokerKey returns the name of the broker config that a topic config inherits from.
func BrokerKey(key string) string {
	if other, differs := brokerKeys[key]; differs {
		return other
	}
	return key
}

// LayerKey is the reverse of BrokerKey. It returns false for the name that a config has only for topics, which brokers
// store without an effect.
func LayerKey(brokerKey string) (string, bool) {
	for key, other := range brokerKeys {
		if other == brokerKey {
			return key, true
		}
	}
	_, isOfTopics := brokerKeys[brokerKey]
	return brokerKey, !isOfTopics
}

// Effect is the result of a rule about configs. isSame must compare each field that a rule about outages sets.
type Effect struct {
	// Risk and Difference come from the table. Difference has the changed configs with their values.
	Risk       Name
	Difference string
	// configs has the same changes as data, and hasUnknown says that one of their values is Unknown.
	configs    []changedConfig
	hasUnknown bool

	// Reason says in full sentences what Kafka does with the new values.
	Reason string
	// rejection replaces Reason in the message of a loss. Reason stays, because effects are compared by it.
	rejection string
	// Harmless says that the effect is a note: the values are fragile, or the facts leave a doubt.
	Harmless bool
	// summary is that of the note. For an outage, the default is lowLimit. A loss without one has no note.
	summary string
	// stopsStart says that a broker certainly does not start with the new values.
	stopsStart bool
	// unchecked says that a fact is missing. Reason names it, and isDenied says that the principal may not read it.
	unchecked, isDenied bool

	// reach has the records that a rule about data loss concerns.
	reach reach
}

// Keys returns the configs that make the rules about these risks run, sorted.
func Keys(names ...Name) []string {
	var keys []string
	for _, rule := range configRules {
		if slices.Contains(names, rule.risk) {
			keys = append(keys, rule.keys...)
		}
	}

	slices.Sort(keys)
	return slices.Compact(keys)
}

// Concerns reports whether a rule about a risk runs for one of the changed configs of a topic or a broker. If
// none does, a plan needs no facts.
func Concerns(name Name, changed []string) bool {
	isChanged := func(key string) bool {
		return slices.ContainsFunc(changed, func(other string) bool { return withoutListener(other) == key || other == BrokerKey(key) })
	}
	return slices.ContainsFunc(configRules, func(rule configRule) bool {
		return rule.risk == name && slices.ContainsFunc(rule.keys, isChanged)
	})
}

// Effects runs the rules about a risk whose configs change.
func (c ConfigChange) Effects(name Name) []Effect {
	var effects []Effect
	for _, rule := range configRules {
		if rule.risk != name || !slices.ContainsFunc(rule.keys, c.changes) {
			continue
		}
		effect, applies := c.effectOf(rule)
		if !applies {
			continue
		}

		var differences []string
		for _, key := range rule.keys {
			if shown := c.fromNow(); shown.changes(key) && !shown.isBesideThePolicy(rule, key) {
				differences = append(differences, c.difference(key))
				effect.configs = append(effect.configs, c.changed(key))
				effect.hasUnknown = effect.hasUnknown || shown.isUnknown(key)
			}
		}
		effect.Risk, effect.Difference = name, strings.Join(differences, ", ")
		effects = append(effects, effect)
	}
	return effects
}
