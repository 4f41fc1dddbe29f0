// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"maps"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
)

// mayNotStart is the summary of a note about a start that depends on facts which brokers do not report.
const mayNotStart = "Brokers may not start with these configs"

// StoredObstacles returns a line for each stored value that certainly keeps a broker from starting. own are the keys
// that the topic or broker has itself, and c.Will its effective values.
func (c ConfigChange) StoredObstacles(own []string) string {
	c.Was = maps.Clone(c.Will)
	maps.DeleteFunc(c.Was, func(key, _ string) bool { return slices.Contains(own, key) })

	return linesOf(c.Effects(Outage), func(e Effect) bool { return e.stopsStart })
}

// A broker accepts these dynamic values. But when it starts, it checks them with the stricter rules for topics.
const (
	flushInterval = "log.flush.interval.ms"
	brokerMinLag  = "log.cleaner.min.compaction.lag.ms"
	brokerMaxLag  = "log.cleaner.max.compaction.lag.ms"
)

// negativeFlush: flush.ms has no value for "never".
func negativeFlush(c ConfigChange) (Effect, bool) {
	if c.will(flushInterval) == Unknown {
		return valueUnknown, true
	}

	interval, _ := configset.Integer(c.will(flushInterval))
	return Effect{
		Reason:     "With a negative value, a broker fails at its next start. For no limit, remove the config.",
		stopsStart: true,
	}, interval < 0
}

// crossedLags: the minimum compaction lag must not exceed the maximum.
func crossedLags(c ConfigChange) (Effect, bool) {
	if c.will(brokerMinLag) == Unknown || c.will(brokerMaxLag) == Unknown {
		return valueUnknown, true
	}

	least, _ := configset.Integer(c.will(brokerMinLag))
	most, hasMaximum := configset.Integer(c.will(brokerMaxLag))
	return Effect{
		Reason:     "A broker fails at its next start if " + brokerMinLag + " is above " + brokerMaxLag + ". Lower the minimum.",
		stopsStart: true,
	}, hasMaximum && least > most
}
