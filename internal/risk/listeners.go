// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
)

const (
	listenersKey        = "listeners"
	advertisedListeners = "advertised.listeners" // dynamic only with ZooKeeper
	saslMechanisms      = "sasl.enabled.mechanisms"
	clientAuth          = "ssl.client.auth"
	tlsVersions         = "ssl.enabled.protocols"
	maxConnections      = "max.connections"
	connectionsPerIP    = "max.connections.per.ip"
	connectionsOfIPs    = "max.connections.per.ip.overrides"
)

// listener is one that a broker has before a change.
type listener struct {
	name, protocol string
	// isOwn says that Terraform connects to it, or may.
	isOwn bool
	// isDormant says that only network threads which are added later read the config that a rule judges.
	isDormant bool
}

// withoutListener returns the name of a config without the prefix of a listener.
func withoutListener(key string) string {
	if rest, hasPrefix := strings.CutPrefix(key, "listener.name."); hasPrefix {
		_, key, _ = strings.Cut(rest, ".")
	}
	return key
}

func itemsOf(list string) []string {
	return strings.FieldsFunc(list, func(r rune) bool { return r == ',' || r <= ' ' })
}

// listeners returns the listeners of a broker. Terraform's own advertises the address that Terraform uses. If none
// does, as behind a gateway, it may be each one with the same protocol.
func (c ConfigChange) listeners() []listener {
	protocols := configset.ByListener(c.was("listener.security.protocol.map"))
	advertised := configset.ByListener(cmp.Or(c.was(advertisedListeners), c.was(listenersKey)))
	isDirect := slices.Contains(slices.Collect(maps.Values(advertised)), c.Address)

	var all []listener
	for _, name := range slices.Sorted(maps.Keys(configset.ByListener(c.was(listenersKey)))) {
		address, isAdvertised := advertised[name]
		isOwn := isAdvertised && protocols[name] == c.Self.Protocol && (!isDirect || address == c.Address)
		all = append(all, listener{name: name, protocol: protocols[name], isOwn: isOwn})
	}
	return all
}

// forListener returns the change as one listener sees it: configs with its prefix replace the general ones.
func (c ConfigChange) forListener(l listener) ConfigChange {
	c.listener, c.Was = l, maps.Clone(c.Was)

	for key := range c.Will {
		general, hasPrefix := strings.CutPrefix(key, l.prefix())
		if _, existed := c.Was[key]; hasPrefix && !existed {
			c.Was[key] = c.Was[general]
		}
	}
	return c
}

// listenerName returns the name of the listener for a message, unless it is a part of a sensitive value.
func (c ConfigChange) listenerName() string {
	if slices.Contains(c.Hidden, listenersKey) || slices.Contains(c.Hidden, advertisedListeners) {
		return configset.Redacted
	}
	return c.listener.name
}

func (l listener) prefix() string { return configset.ListenerPrefix(l.name) }

// onListener returns a rule that runs for each listener with one of the protocols, or for all.
func onListener(name Name, key string, judge func(ConfigChange) (reason string), protocols ...string) configRule {
	return configRule{name, []string{key}, func(c ConfigChange) (Effect, bool) {
		switch {
		case c.listener.name == "", len(protocols) > 0 && !slices.Contains(protocols, c.listener.protocol):
			return Effect{}, false
		case c.will(key) == Unknown:
			return valueUnknown, true
		}

		c.listener.isDormant = c.isReadTooLate(key)
		reason := judge(c)
		if reason != "" && name == Lockout {
			reason += " Terraform itself connects in this way. Change the provider's connection first."
		}
		return Effect{Reason: reason}, reason != ""
	}}
}

// isReadTooLate reports whether a broker opens its listeners before it reads the dynamic value of a config. With
// KRaft, that is so for names with the prefix of a listener. Each network thread that is added later reads it.
func (c ConfigChange) isReadTooLate(key string) bool {
	return c.was("process.roles") != "" && strings.HasPrefix(c.name(key), c.listener.prefix())
}

// closedListener: a listener is removed, or gets another port while clients are still sent to the former one.
func closedListener(c ConfigChange) string {
	port := func(list string) string { return portOf(configset.ByListener(list)[c.listener.name]) }

	if port(c.was(listenersKey)) == port(c.will(listenersKey)) {
		return ""
	}
	return fmt.Sprintf("The broker closes the present port of listener %s, at the latest at its next start.", c.listenerName())
}

// unadvertisedListener: clients find a broker only by the address that it advertises for their listener.
func unadvertisedListener(c ConfigChange) string {
	was := configset.ByListener(cmp.Or(c.was(advertisedListeners), c.was(listenersKey)))[c.listener.name]
	will := configset.ByListener(cmp.Or(c.will(advertisedListeners), c.will(listenersKey)))[c.listener.name]

	if was == "" || will != "" {
		return ""
	}
	return fmt.Sprintf("Clients of listener %s no longer find the broker.", c.listenerName())
}

// afterRestart is for configs that a broker reads only when it opens a listener.
func (c ConfigChange) afterRestart(rejected string) string {
	if c.listener.isDormant {
		return fmt.Sprintf("When num.network.threads rises, the new network threads of listener %s use this value and can reject %s.",
			c.listenerName(), rejected)
	}
	return fmt.Sprintf("From the broker's next start, listener %s can reject %s.", c.listenerName(), rejected)
}

// fewerMechanisms: a client has one SASL mechanism, and does not try another.
func fewerMechanisms(c ConfigChange) string {
	if !slices.ContainsFunc(itemsOf(c.was(saslMechanisms)), c.lacksMechanism) {
		return ""
	}
	return c.afterRestart("the clients of a removed mechanism")
}

// mechanismWithoutLogin: each mechanism needs a JAAS config. If a present one has none among the configs, the
// broker has a JAAS file, which the provider cannot see.
func mechanismWithoutLogin(c ConfigChange) string {
	lacksLogin := func(mechanism string) bool {
		_, exists := c.Will[c.listener.prefix()+strings.ToLower(mechanism)+".sasl.jaas.config"]
		return !exists
	}

	if slices.ContainsFunc(itemsOf(c.was(saslMechanisms)), lacksLogin) || !slices.ContainsFunc(itemsOf(c.will(saslMechanisms)), lacksLogin) {
		return ""
	}

	moment := "at its next start"
	if c.listener.isDormant {
		moment = "to add network threads"
	}
	return fmt.Sprintf("Listener %s has no sasl.jaas.config for a new mechanism, so the broker can fail %s. "+
		"Add that config first.", c.listenerName(), moment)
}

func ownMechanism(c ConfigChange) string {
	if !c.lacksMechanism(c.Self.Mechanism) {
		return ""
	}
	return c.afterRestart("logins with " + c.Self.Mechanism)
}

func (c ConfigChange) lacksMechanism(name string) bool {
	return !configset.ListContains(c.will(saslMechanisms), name)
}

// requiredCertificate: clients need one from now on. With SASL, only the config with the listener's prefix has this
// effect (KIP-684).
func requiredCertificate(c ConfigChange) string {
	isIgnored := c.listener.protocol == "SASL_SSL" && c.name(clientAuth) == clientAuth
	if isIgnored || c.will(clientAuth) != "required" {
		return ""
	}
	return c.afterRestart("clients without a certificate")
}

// ownCertificate: Terraform has no certificate and needs one, or its certificate no longer gives it a principal.
func ownCertificate(c ConfigChange) string {
	if c.Self.HasCertificate {
		return ignoredCertificate(c)
	}
	return requiredCertificate(c)
}

// ignoredCertificate: without a request for it, a client shows no certificate, and its ACLs do not apply.
func ignoredCertificate(c ConfigChange) string {
	if c.listener.protocol != "SSL" || c.will(clientAuth) != "none" || c.will("authorizer.class.name") == "" {
		return ""
	}
	return c.afterRestart("the requests of clients with a certificate, because they become User:ANONYMOUS")
}

// oldTLS: Java and Go have disabled all versions before TLS 1.2. An empty list means those of the JVM.
func oldTLS(c ConfigChange) string {
	versions := itemsOf(c.will(tlsVersions))
	if len(versions) == 0 || slices.Contains(versions, "TLSv1.2") || slices.Contains(versions, "TLSv1.3") {
		return ""
	}
	return c.afterRestart("all clients that need TLS 1.2 or later")
}

// ownAddressBlocked: brokers close each connection from an address whose limit is 0 or less, so Terraform cannot undo it.
func ownAddressBlocked(c ConfigChange) (Effect, bool) {
	limit := c.will(connectionsPerIP)
	byHost := overrides(c.will(connectionsOfIPs))
	for _, host := range slices.Sorted(maps.Keys(byHost)) {
		if matchesHost(host, c.Self.Address) {
			limit = byHost[host]
		}
	}
	if limit == Unknown || c.will(connectionsOfIPs) == Unknown {
		return valueUnknown, true
	}

	n, isNumber := configset.Integer(limit)
	return Effect{Reason: fmt.Sprintf("Brokers close all new connections from %s, which is Terraform's own address unless "+
		"a proxy or NAT changes it. Give it a limit above 0 in %s.", c.Self.Address, connectionsOfIPs)}, isNumber && n <= 0
}
