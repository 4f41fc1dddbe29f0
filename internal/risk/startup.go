// SPDX-License-Identifier: MPL-2.0

package risk

import "github.com/kafka-layout/terraform-provider-kafka/internal/configset"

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
	return Effect{Reason: "With a negative value, a broker fails at its next start. For no limit, remove the config."}, interval < 0
}

// crossedLags: the minimum compaction lag must not exceed the maximum.
func crossedLags(c ConfigChange) (Effect, bool) {
	if c.will(brokerMinLag) == Unknown || c.will(brokerMaxLag) == Unknown {
		return valueUnknown, true
	}

	least, _ := configset.Integer(c.will(brokerMinLag))
	most, hasMaximum := configset.Integer(c.will(brokerMaxLag))
	return Effect{
		Reason: "A broker fails at its next start if " + brokerMinLag + " is above " + brokerMaxLag + ". Lower the minimum.",
	}, hasMaximum && least > most
}
