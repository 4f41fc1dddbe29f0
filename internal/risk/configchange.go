// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// Unknown stands for a value that is not known until the apply, or an inherited one that no broker reported.
const Unknown = "(not known yet)"

// Values are effective configs by name, whether they are set or inherited.
type Values map[string]string

// ConfigDialect has the ways in which versions of Kafka treat configs and quotas differently. The zero value is Kafka 4.
type ConfigDialect struct {
	// HasZooKeeper says that no KRaft controller checks a change. Brokers then turn tiered
	// storage off without remote.log.delete.on.disable, even if they describe that config.
	HasZooKeeper bool
	// IgnoresUnclean says that the controller never reads unclean.leader.election.enable, as with KRaft before
	// Kafka 3.9 (KAFKA-12670).
	IgnoresUnclean bool
	// StoresZeroQuotas says that a quota of 0 or less is accepted, as with ZooKeeper and with KRaft before Kafka 3.5.
	StoresZeroQuotas bool
	// IgnoresSnapshotAtStart says that a broker does not start with the dynamic configs of its last metadata
	// snapshot, as with ZooKeeper and before Kafka 4.1 (KAFKA-17431).
	IgnoresSnapshotAtStart bool
	// OverestimatesWithoutCopies says that a restarted leader counts tiered segments twice if the topic has stopped its
	// copies, as with KRaft from Kafka 3.9 until metadata.version 4.4-IV1 (KAFKA-20732).
	OverestimatesWithoutCopies bool
}

// ConfigChange has the effective configs of a topic or a broker before and after a planned change.
type ConfigChange struct {
	// OfBroker says that the names are those of broker configs.
	OfBroker bool
	// Was is empty for a new topic.
	Was, Will Values
	// Hidden are the keys whose values must not be shown.
	Hidden []string
	// dialect is that of the Inheritance.
	dialect ConfigDialect
	// now and result are the values right before and after a write, if earlier writes of its apply add up with it.
	now, result Values

	// Replication is needed if RaisesMinInSync says so.
	Replication Replication
	// atLeaders is set by Inheritance.WithMinimums.
	atLeaders map[int32]ConfigChange
	// Self and Address, at which Terraform reaches the broker, are needed for lockouts.
	Self    Self
	Address string
	// listener is set by forListener.
	listener listener
}

// SetRunning replaces present values with those that a broker really uses.
func (c ConfigChange) SetRunning(running Values) {
	maps.Copy(c.Was, running)
	maps.Copy(c.fromNow().Was, running)
}

// name returns the name that a config of the table has in this change.
func (c ConfigChange) name(key string) string {
	if c.listener.name != "" {
		if _, exists := c.Will[c.listener.prefix()+key]; exists {
			return c.listener.prefix() + key
		}
	}
	if c.OfBroker {
		return BrokerKey(key)
	}
	return key
}

func (c ConfigChange) was(key string) string  { return c.Was[c.name(key)] }
func (c ConfigChange) will(key string) string { return c.Will[c.name(key)] }

// changes reports whether a config gets another value, or may get one.
func (c ConfigChange) changes(key string) bool {
	return c.will(key) == Unknown || c.was(key) != c.will(key)
}

// changedConfig is a config that causes an effect, with its values. key is its name in the table of rules.
type changedConfig struct{ key, was, will string }

func (c ConfigChange) changed(key string) changedConfig {
	c = c.fromNow()
	return changedConfig{key, c.was(key), c.will(key)}
}

// isUnknown reports whether a config has an unknown value. The former value of a hidden config does not count.
func (c ConfigChange) isUnknown(key string) bool {
	return c.will(key) == Unknown || c.was(key) == Unknown && !slices.Contains(c.Hidden, c.name(key))
}

// difference returns the change of a config for people: "retention.ms: 7 days -> 1 day".
func (c ConfigChange) difference(key string) string {
	c = c.fromNow()
	was, will := readable(key, c.was(key)), readable(key, c.will(key))
	if was == will { // sizes are rounded
		was, will = c.was(key), c.will(key)
	}
	if slices.Contains(c.Hidden, c.name(key)) {
		was, will = configset.Redacted, configset.Redacted
	}
	if c.will(key) == Unknown {
		will = Unknown
	}

	if _, existed := c.Was[c.name(key)]; !existed {
		return fmt.Sprintf("%s = %s", c.name(key), will)
	}
	return fmt.Sprintf("%s: %s -> %s", c.name(key), was, will)
}

// readable returns a value in the unit that the name of its config has.
func readable(key, value string) string {
	n, isNumber := configset.Integer(value)
	isTime, isSize := strings.HasSuffix(key, ".ms"), strings.HasSuffix(key, ".bytes")

	switch {
	case value == "":
		return `""`
	case !isNumber || !isTime && !isSize || n < -1:
		return value
	case n == -1 || n == math.MaxInt64:
		return "unlimited"
	case isTime:
		return display.Duration(n)
	default:
		return display.Bytes(n)
	}
}
