// SPDX-License-Identifier: MPL-2.0

package brokerconfig

import (
	"maps"
	"slices"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/configs"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
)

const (
	keyListeners      = "listeners"
	keyAdvertised     = "advertised.listeners"
	keyRoles          = "process.roles"
	keyNetworkThreads = "num.network.threads"
	keyUnclean        = "unclean.leader.election.enable"
)

// plannedBroker is a broker with its effective values before and after a change.
type plannedBroker struct {
	kafkaapi.EntityConfigs
	was, will risk.Values
}

// concernedBy returns the brokers that a change concerns: the named one, or all for the cluster default.
func (d described) concernedBy(planned configs.Planned) []plannedBroker {
	var concerned []plannedBroker
	for _, broker := range d {
		if planned.Entity == kafkaapi.ClusterDefault() || planned.Entity == broker.Entity {
			change := riskcheck.BrokerChange(planned.Entity, planned.Change, broker)
			concerned = append(concerned, plannedBroker{EntityConfigs: broker, was: change.Was, will: change.Will})
		}
	}
	return concerned
}

func (b plannedBroker) isKRaft() bool { return b.was[keyRoles] != "" }

func (b plannedBroker) isController() bool {
	return configset.ListContains(b.was[keyRoles], "controller")
}

// isRunning reports whether the broker has a listener before the change. Names are in upper case.
func (b plannedBroker) isRunning(listener string) bool {
	_, found := configset.ByListener(b.was[keyListeners])[listener]
	return found
}

// listeners returns the names of the listeners after the change, sorted. There are none if they are not known.
func (b plannedBroker) listeners() []string {
	if b.will[keyListeners] == risk.Unknown {
		return nil
	}
	return slices.Sorted(maps.Keys(configset.ByListener(b.will[keyListeners])))
}

// isOfControllers reports whether the broker reaches the controllers through a listener.
func (b plannedBroker) isOfControllers(listener string) bool {
	_, found := configset.ByListener(b.was["controller.listener.names"])[listener]
	return found
}

// protocol returns the security protocol of a listener, empty if it is not known.
func (b plannedBroker) protocol(listener string) string {
	return configset.ByListener(b.will["listener.security.protocol.map"])[listener]
}

// cutListener splits a key into the listener in its own spelling and the name of the config.
func (b plannedBroker) cutListener(key string) (listener, name string) {
	return configset.CutListener(key, b.listeners())
}

// inherited returns the value of a key. A listener without a value of its own has the general one.
func (b plannedBroker) inherited(values risk.Values, key string) string {
	if value, found := values[key]; found {
		return value
	}
	_, name := b.cutListener(key)
	return values[name]
}

// static returns the value that a key has without dynamic configs, and the name under which the broker has it.
func (b plannedBroker) static(key string) kafkaapi.Synonym {
	config, found := kafkaapi.FindConfig(b.Configs, key)
	if !found {
		_, name := b.cutListener(key)
		config, _ = kafkaapi.FindConfig(b.Configs, name)
	}
	return config.Static()
}

func isDynamic(source kafkaapi.Source) bool {
	return source == kafkaapi.SourceDynamicBroker || source == kafkaapi.SourceDynamicDefaultBroker
}

// isListenerLimit reports whether a running listener applies a config at once, and the cluster default may have it
// with a prefix (CLUSTER_LEVEL_LISTENER_CONFIGS in Kafka).
func isListenerLimit(name string) bool {
	return name == "max.connections" || name == "max.connection.creation.rate" || name == keyNetworkThreads
}

// isOfStore reports whether a config belongs to a keystore or a truststore, which a running listener reloads
// (SslConfigs.RECONFIGURABLE_CONFIGS in Kafka).
func isOfStore(name string) bool { return configset.IsStoreKey(name) || name == "ssl.key.password" }

// isReadOnce reports whether a network thread reads a config only when it starts. That is so for all other configs
// about TLS and logins. The name may begin with a SASL mechanism.
func isReadOnce(name string) bool {
	return isOfSASL(name) || strings.HasPrefix(name, "ssl.") && !isOfStore(name) || name == "principal.builder.class"
}

func isOfSASL(name string) bool {
	_, afterMechanism, _ := strings.Cut(name, ".")
	return strings.HasPrefix(name, "sasl.") || strings.HasPrefix(afterMechanism, "sasl.") ||
		strings.HasSuffix(name, "connections.max.reauth.ms")
}
