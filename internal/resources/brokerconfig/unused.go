// SPDX-License-Identifier: MPL-2.0

package brokerconfig

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/configs"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// warnUnused warns about the configs of a change that Kafka accepts, stores and reports as effective, although none
// of the brokers acts on them. types are those of the known configs.
func warnUnused(planned configs.Planned, brokers []plannedBroker, types map[string]configset.Type) diag.Diagnostics {
	var lines []string
	for _, key := range planned.Change.Keys() {
		var reasons []string
		for _, broker := range brokers {
			reasons = append(reasons, plannedKey{key: key, planned: planned, broker: broker, types: types}.whyUnused())
		}
		if len(reasons) > 0 && !slices.Contains(reasons, "") {
			lines = append(lines, key+": "+reasons[0])
		}
	}

	if len(lines) == 0 {
		return nil
	}
	return diag.Diagnostics{diag.NewWarningDiagnostic(fmt.Sprintf("Some configs of %s will have no effect", planned.Entity),
		strings.Join(lines, "\n\n"))}
}

// plannedKey is a changed key at one broker. Its methods return why the broker does not use the new value and what
// to do, or an empty text.
type plannedKey struct {
	key     string
	planned configs.Planned
	broker  plannedBroker
	types   map[string]configset.Type
}

// shown returns names from the value of listeners, unless that is sensitive. No reason quotes another value.
func (k plannedKey) shown(listeners string) string {
	if slices.Contains(k.planned.Hidden, keyListeners) {
		return configset.Redacted
	}
	return listeners
}

func (k plannedKey) whyUnused() string {
	listener, name := k.broker.cutListener(k.key)
	_, isKnown := configset.BrokerKeyType(name, k.types)
	if !isKnown {
		_, isKnown = configset.BrokerKeyType(k.key, k.types)
	}
	_, isSet := k.planned.Change.Set[k.key]

	switch {
	case k.isRejected(listener, name):
		return ""
	case k.key == keyListeners:
		return k.changedListeners()
	case !isSet:
		return k.reset(listener, name, isKnown)
	case !isKnown:
		return k.mistyped()
	case listener != "":
		return cmp.Or(k.wrongListener(listener, name), k.ofListener(strings.ToUpper(listener), name))
	case isReadOnce(name):
		return k.readOnce(name, "A broker that starts reads it in time only if it has a metadata snapshot.")
	default:
		return cmp.Or(k.ofDisabledFeature(), k.neverFlushed(), k.ofController(), k.overriddenByListeners())
	}
}

// isRejected reports whether Kafka rejects the key itself, so that a warning would only repeat its error.
func (k plannedKey) isRejected(listener, name string) bool {
	isDefault := k.planned.Entity == kafkaapi.ClusterDefault()
	if listener != "" {
		return isDefault && !isListenerLimit(name)
	}

	config, isDescribed := kafkaapi.FindConfig(k.broker.Configs, name)
	isStatic := config.ReadOnly && !isDynamic(config.Source)
	return isStatic || isOfStore(name) && isDescribed || isDefault && isDescribed && (isReadOnce(name) || name == keyListeners)
}

// wrongPrefix matches the usual mistakes in the prefix of a secret. Plug-ins have prefixes of their own.
var wrongPrefix = regexp.MustCompile(`(?i)^(listeners?|plain|scram-sha-\d+|gssapi|oauthbearer)\.(.+\.)?(ssl|sasl)\.`)

// mistyped is for an unknown key in a sensitive map, where the keys of plug-ins belong. judgeKeys reports those in
// config.
func (k plannedKey) mistyped() string {
	if slices.Contains(k.planned.Plain, k.key) || k.planned.Validation == runstate.ValidationOff {
		return ""
	}

	if listener, _ := k.broker.cutListener(k.key); listener == "" && wrongPrefix.MatchString(k.key) {
		return "No broker knows this name. A config of a listener begins with listener.name.<listener>., and its " +
			"JAAS config is listener.name.<listener>.<mechanism>.sasl.jaas.config."
	}
	if hint := diagnostics.DidYouMean(k.key, slices.Collect(maps.Keys(k.types))); hint != "" {
		return "No broker knows this name. " + hint + "If it belongs to a plug-in, ignore this."
	}
	return ""
}

// wrongListener: Kafka looks for the prefixes of its listeners in lower case, and accepts any other.
func (k plannedKey) wrongListener(written, name string) string {
	listener, all := strings.ToUpper(written), k.broker.listeners()
	isOwn, isOfControllers := slices.Contains(all, listener), k.broker.isOfControllers(listener)

	switch {
	case len(all) == 0:
		return ""
	case !isOwn && !isOfControllers:
		return fmt.Sprintf("There is no listener %s on %s. Use one of its listeners, in lower case: %s.",
			listener, k.broker.Entity, k.shown(strings.ToLower(strings.Join(all, ", "))))
	case written != strings.ToLower(written):
		return fmt.Sprintf("Kafka reads the name of a listener only in lower case. Use %s%s.", configset.ListenerPrefix(listener), name)
	case !isOwn && isListenerLimit(name) && k.planned.Entity != kafkaapi.ClusterDefault():
		return fmt.Sprintf("Only the controllers have the listener %s. Set the config with cluster_default = true, or for one controller:\n\n"+
			"  kafka-configs.sh --bootstrap-controller HOST:PORT --alter --entity-type brokers --entity-name ID --add-config %s=VALUE",
			listener, k.key)
	default:
		return ""
	}
}

// ofListener is for a key with the correct prefix of a listener.
func (k plannedKey) ofListener(listener, name string) string {
	protocol := k.broker.protocol(listener)
	isAdded := !k.broker.isRunning(listener) && slices.Contains(k.broker.listeners(), listener)
	_, isGeneral := k.types[name]
	isOfSecurity := isOfStore(name) || isReadOnce(name)

	switch {
	case isListenerLimit(name), !isOfSecurity && !isGeneral: // the latter belongs to a plug-in
		return ""
	case !isOfSecurity:
		return "Kafka does not read this config for a single listener. Set it without the prefix, here or in server.properties."
	case strings.HasPrefix(name, "ssl.") && strings.HasSuffix(protocol, "PLAINTEXT"):
		return fmt.Sprintf("Listener %s does not use TLS. Use the prefix of a listener with SSL or SASL_SSL.", listener)
	case isOfSASL(name) && (protocol == "PLAINTEXT" || protocol == "SSL"):
		return fmt.Sprintf("Listener %s does not use SASL. Use the prefix of a listener with SASL_SSL or SASL_PLAINTEXT.", listener)
	case isOfStore(name):
		return ""
	}

	if right := withMechanism(name); right != name {
		return fmt.Sprintf("Kafka reads it only with the SASL mechanism in lower case, and only when it opens the listener. "+
			"Set %s%s in server.properties, and restart the broker.", configset.ListenerPrefix(listener), right)
	}
	if isAdded {
		return ""
	}
	return k.readOnce(name, "With KRaft, a broker that starts does not read it either.")
}

// mechanismConfigs exist only for a SASL mechanism (LISTENER_MECHANISM_CONFIGS in Kafka).
var mechanismConfigs = []string{
	"sasl.jaas.config", "sasl.login.callback.handler.class", "sasl.login.class", "sasl.server.callback.handler.class",
}

// withMechanism returns the name that Kafka reads for a config of a listener.
func withMechanism(name string) string {
	if slices.Contains(mechanismConfigs, name) {
		return "<mechanism>." + name
	}
	return strings.ToLower(name)
}

// readOnce is for a config that network threads read when they start. atStart says what a restart does with KRaft.
// With ZooKeeper, a broker reads its dynamic configs before it opens the listeners.
func (k plannedKey) readOnce(name, atStart string) string {
	const ignored = "Running listeners do not read it, except in network threads that are added later. "
	switch {
	case k.repeatsStatic():
		return ""
	case k.key == name && slices.Contains(mechanismConfigs, name):
		return fmt.Sprintf("Listeners do not read it without a prefix. Set listener.name.<listener>.<mechanism>.%s "+
			"in server.properties, and restart the broker.", name)
	case k.broker.isKRaft():
		return ignored + atStart + " Set it in server.properties, and restart the broker."
	default:
		return ignored + "Restart the broker after the apply."
	}
}

// repeatsStatic reports whether the key gets a dynamic value that is the same as the present static one.
func (k plannedKey) repeatsStatic() bool {
	config, found := kafkaapi.FindConfig(k.broker.Configs, k.key)
	return found && !config.Sensitive && !isDynamic(config.Source) &&
		configset.Equal(configset.Type(config.Type), config.Value, k.broker.will[k.key])
}

// reset is for a key that is deleted. With KRaft, a listener never started with a value that has its prefix.
func (k plannedKey) reset(listener, name string, isKnown bool) string {
	if !isKnown || !isReadOnce(name) || listener != "" && (k.broker.isKRaft() || !k.broker.isRunning(strings.ToUpper(listener))) {
		return ""
	}
	return "Running listeners keep the value that they started with. If that is the one that you reset, restart the broker."
}

// changedListeners: a broker opens added listeners and closes removed ones, and does nothing else. With KRaft, it
// registers its addresses only when it starts.
func (k plannedKey) changedListeners() string {
	if k.broker.will[keyListeners] == risk.Unknown || k.broker.was[keyListeners] == "" {
		return ""
	}
	was, will := configset.ByListener(k.broker.was[keyListeners]), configset.ByListener(k.broker.will[keyListeners])
	advertised := configset.ByListener(cmp.Or(k.broker.will[keyAdvertised], k.broker.will[keyListeners]))

	var reasons []string
	for _, listener := range k.broker.listeners() {
		address, isRunning := was[listener]
		switch {
		case isRunning && address != will[listener]:
			reasons = append(reasons, fmt.Sprintf("Listener %s keeps its address while the broker runs. "+
				"Change it in server.properties, and restart the broker.", k.shown(listener)))
		case !isRunning && k.broker.isKRaft():
			reasons = append(reasons, fmt.Sprintf("The port opens, but a running KRaft broker does not advertise listener %s, "+
				"so its clients find no brokers. Add it to listeners, advertised.listeners and listener.security.protocol.map "+
				"in server.properties instead, and restart the broker. Once it is applied here, Kafka may reject its removal.", k.shown(listener)))
		case !isRunning && advertised[listener] == "":
			reasons = append(reasons, fmt.Sprintf("The broker does not advertise listener %s. Add it to advertised.listeners.", k.shown(listener)))
		}
	}
	return strings.Join(reasons, " ")
}

// ofTieredStorage matches the dynamic configs that only tiered storage reads (KIP-405).
var ofTieredStorage = regexp.MustCompile(`^(remote\.|log\.remote\.|log\.local\.retention\.|follower\.fetch\.last\.tiered\.)`)

// ofDisabledFeature: a static config decides whether the part of the broker that reads the key runs at all.
func (k plannedKey) ofDisabledFeature() string {
	var enables string
	switch {
	case ofTieredStorage.MatchString(k.key):
		enables = "remote.log.storage.system.enable"
	case strings.HasPrefix(k.key, "log.cleaner."):
		enables = "log.cleaner.enable"
	}

	if k.broker.was[enables] != "false" {
		return ""
	}
	return fmt.Sprintf("The broker has %s = false. Enable that in server.properties and restart the broker, or remove this config.", enables)
}

// neverFlushed: only a periodic task compares the age of records with the flush interval, and by default it never runs.
func (k plannedKey) neverFlushed() string {
	const period = "log.flush.scheduler.interval.ms"
	if k.key != "log.flush.interval.ms" {
		return ""
	}

	interval, isNumber := configset.Integer(k.broker.will[k.key])
	every, _ := configset.Integer(k.broker.static(period).Value)
	if !isNumber || interval < 0 || interval == math.MaxInt64 || every != math.MaxInt64 {
		return ""
	}
	return "The broker never checks this interval, because it has no " + period + ". Set both in server.properties " +
		"and restart the broker, or use log.flush.interval.messages."
}

// ofController: with KRaft, the active controller elects leaders. It reads the cluster default and the configs of its
// own node.
func (k plannedKey) ofController() string {
	quorum := cmp.Or(k.broker.was["controller.quorum.voters"], k.broker.was["controller.quorum.bootstrap.servers"])
	isOnlyController := k.broker.isController() && !strings.Contains(quorum, ",")

	if k.key != keyUnclean || k.planned.Entity == kafkaapi.ClusterDefault() ||
		!k.broker.isKRaft() || isOnlyController || k.repeatsStatic() {
		return ""
	}
	return "Only the active controller reads it, and it ignores the value of any other node. " +
		"Set it with cluster_default = true, or for a topic. With KRaft, that needs Kafka 3.9 or later."
}

// overriddenByListeners: the general number of network threads is only the default for listeners.
func (k plannedKey) overriddenByListeners() string {
	inherits := func(listener string) bool {
		_, hasOwn := k.broker.will[configset.ListenerPrefix(listener)+k.key]
		isReset := slices.Contains(k.planned.Change.Delete, configset.ListenerPrefix(listener)+k.key)
		return !k.broker.isOfControllers(listener) && (!hasOwn || isReset)
	}

	if all := k.broker.listeners(); k.key != keyNetworkThreads || len(all) == 0 || slices.ContainsFunc(all, inherits) {
		return ""
	}
	return "Each listener has a value of its own, which wins. Change listener.name.<listener>.num.network.threads instead."
}
