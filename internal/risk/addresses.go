// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// The provider cannot resolve names or open ports as a broker does, so the rules about addresses give notes.

// overrides returns the limits of max.connections.per.ip.overrides by host.
func overrides(list string) map[string]string {
	limits := map[string]string{}
	for _, item := range itemsOf(list) {
		if i := strings.LastIndex(item, ":"); i > 0 {
			limits[item[:i]] = item[i+1:]
		}
	}
	return limits
}

// changedOverrides returns the hosts that get a new limit which matches, for a message. It is empty if there is none.
func (c ConfigChange) changedOverrides(matches func(host, limit string) bool) string {
	was, will := overrides(c.was(connectionsOfIPs)), overrides(c.will(connectionsOfIPs))
	maps.DeleteFunc(will, func(host, limit string) bool { return was[host] == limit || !matches(host, limit) })

	switch {
	case len(will) == 0:
		return ""
	case slices.Contains(c.Hidden, connectionsOfIPs):
		return display.Count(len(will), "host")
	default:
		return display.Names(slices.Sorted(maps.Keys(will)))
	}
}

// overrideOfHostName: a broker resolves each name when the config changes and when it starts (KAFKA-19889).
func overrideOfHostName(c ConfigChange) (Effect, bool) {
	names := c.changedOverrides(func(host, _ string) bool {
		_, err := netip.ParseAddr(strings.Trim(host, "[]"))
		return err != nil && host != "localhost"
	})

	return Effect{
		Reason: "Each broker has to resolve " + names + ". If it cannot, it applies no override, and fails at its next start. " +
			"That also happens if a name leaves DNS later. Of a name with several addresses, only one gets the limit. Use IP addresses.",
		Harmless: true,
		summary:  mayNotStart,
	}, names != ""
}

// lowOverride: 0 is the usual way to block an address, so it gets no note.
func lowOverride(c ConfigChange) (Effect, bool) {
	hosts := c.changedOverrides(func(_, limit string) bool {
		n, _ := configset.Integer(limit)
		return n != 0 && n < connectionCount.works
	})

	return Effect{
		Reason: "The limit for " + hosts + " is too low for one producer, one consumer and one admin client, which need 7 connections. " +
			"A negative limit allows none. For no limit, use 2147483647.",
		Harmless: true,
	}, hosts != ""
}

// unopenedListener: a running broker only logs that it cannot open a listener, but a starting one exits. A changed
// port has its own rule.
func unopenedListener(c ConfigChange) (Effect, bool) {
	was, will := configset.ByListener(c.was(listenersKey)), configset.ByListener(c.will(listenersKey))
	if len(was) == 0 || c.will(listenersKey) == Unknown {
		return Effect{}, false
	}
	protocols := configset.ByListener(c.will("listener.security.protocol.map"))

	var reasons []string
	for _, name := range slices.Sorted(maps.Keys(will)) {
		former, exists := was[name]
		needs := "The host must be one of its own, and the port must be free."
		if !exists {
			needs += securityNeeds[protocols[name]]
		}

		if !exists || former != will[name] && portOf(former) == portOf(will[name]) {
			if slices.Contains(c.Hidden, listenersKey) {
				name = configset.Redacted
			}
			reasons = append(reasons, fmt.Sprintf("The broker fails at its next start unless it can open listener %s. %s", name, needs))
		}
	}

	return Effect{
		Reason:   strings.Join(reasons, " ") + " Check that before you apply, because Kafka does not.",
		Harmless: true,
		summary:  mayNotStart,
	}, len(reasons) > 0
}

// securityNeeds says what else a new listener needs, by its protocol.
var securityNeeds = map[string]string{
	"SSL":            " Its keystore must be readable.",
	"SASL_PLAINTEXT": " Each of its SASL mechanisms needs a JAAS config.",
	"SASL_SSL":       " Its keystore must be readable, and each of its SASL mechanisms needs a JAAS config.",
}

func portOf(address string) string { return address[strings.LastIndex(address, ":")+1:] }
