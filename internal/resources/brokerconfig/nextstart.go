// SPDX-License-Identifier: MPL-2.0

package brokerconfig

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/configs"
)

// warnNextStart warns about values that a running broker accepts and a starting one rejects. A KRaft broker starts
// with its static configs, and then applies all dynamic ones as one change. If that change is invalid, it runs
// without any of them (KAFKA-20890). A metadata snapshot prevents this only for names without a prefix.
func warnNextStart(planned configs.Planned, brokers []plannedBroker) diag.Diagnostics {
	var lines []string
	for _, key := range planned.Change.Keys() {
		for _, broker := range brokers {
			reason := broker.whyRejectedAtStart(planned, key)
			if line := key + ": " + reason; reason != "" && !slices.Contains(lines, line) {
				lines = append(lines, line)
			}
		}
	}

	if len(lines) == 0 {
		return nil
	}
	return diag.Diagnostics{diag.NewWarningDiagnostic(fmt.Sprintf("A restart can disable the dynamic configs of %s", planned.Entity),
		"A broker accepts this change now, but can reject it at its next start. It then ignores all of its dynamic configs, "+
			"including the retention.\n\n"+strings.Join(lines, "\n\n"))}
}

func (b plannedBroker) whyRejectedAtStart(planned configs.Planned, key string) string {
	listener, name := b.cutListener(key)
	isRead := listener == "" || listener == strings.ToLower(listener) && b.isRunning(strings.ToUpper(listener))
	_, isSet := planned.Change.Set[key]

	switch {
	case !b.isKRaft() || !isRead:
		return ""
	case isThreadCount(key):
		return b.stepAtStart(key)
	case isSet && listener != "" && !isListenerLimit(name) && !isOfStore(name) && planned.Entity == b.Entity:
		return b.conflictAtStart(planned, key)
	default:
		return ""
	}
}

// stepAtStart: steps of a thread count that were valid one by one become one step from the static value.
func (b plannedBroker) stepAtStart(key string) string {
	will := b.inherited(b.will, key)
	if now := stepOf(b.inherited(b.was, key), will); now.isTooLarge() || b.was[key] == will {
		return "" // the broker rejects it now, or the change does not concern it
	}

	static := b.static(key)
	steps := []step{stepOf(static.Value, will)}
	if static.Name != key { // from a snapshot, a listener starts with the general dynamic value
		steps = append(steps, stepOf(b.will[keyNetworkThreads], will))
	}

	i := slices.IndexFunc(steps, step.isTooLarge)
	if i < 0 || static.Name == "" {
		return ""
	}
	return fmt.Sprintf("A broker starts with %d and can only go to a number from %s in one step. "+
		"Set the new number in server.properties too, before the next restart.", steps[i].from, steps[i].allowed())
}

// conflictAtStart: if one change has a general config of listeners, Kafka rejects it if a running listener also gets
// a config with its prefix, other than a limit or a store (DynamicListenerConfig).
func (b plannedBroker) conflictAtStart(planned configs.Planned, key string) string {
	if static := b.static(key); static.Name == key && static.Value == b.will[key] {
		return ""
	}

	for _, c := range b.Configs {
		listener, _ := configset.CutListener(c.Name, nil)
		isGeneral := listener == "" && !c.ReadOnly && (isListenerLimit(c.Name) || isReadOnce(c.Name) || c.Name == keyListeners)
		stays := c.Source == kafkaapi.SourceDynamicBroker && !slices.Contains(planned.Change.Keys(), c.Name)
		if isGeneral && stays {
			return fmt.Sprintf("A broker rejects it in one change with %s. Move one of the two to server.properties.", c.Name)
		}
	}
	return ""
}

// warnNewLocations warns about the stores that a change moves. A KRaft broker opens the static ones first. With
// ZooKeeper, another listener and a destroy still need them.
func warnNewLocations(planned configs.Planned, brokers []plannedBroker) diag.Diagnostics {
	var keys []string
	for _, key := range planned.Change.Keys() {
		if slices.ContainsFunc(brokers, func(b plannedBroker) bool { return b.getsNewLocation(planned, key) }) {
			keys = append(keys, key)
		}
	}

	if len(keys) == 0 {
		return nil
	}
	return diag.Diagnostics{diag.NewWarningDiagnostic(fmt.Sprintf("A keystore or truststore of %s changes its location", planned.Entity),
		fmt.Sprintf("These configs get a new location: %s. A broker starts with the stores in server.properties. "+
			"If those are out of date, it can fail to start, or ignore all of its dynamic configs, including the retention. "+
			`Follow "Rotate a certificate" in the guide "Manage secrets".`, display.AllNames(keys)))}
}

// getsNewLocation reports whether a key gives a store of a TLS listener neither its present nor its static location.
func (b plannedBroker) getsNewLocation(planned configs.Planned, key string) bool {
	written, name := b.cutListener(key)
	listener := strings.ToUpper(written)
	exists := b.isRunning(listener) || b.isOfControllers(listener) || slices.Contains(b.listeners(), listener)
	isRead := exists && written == strings.ToLower(written) && strings.HasSuffix(b.protocol(listener), "SSL") && planned.Entity == b.Entity
	next, isSet := planned.Change.Set[key]
	if !isSet || !isRead || name != keystoreLocation && name != truststoreLocation {
		return false
	}

	_, isSame := b.location(planned, key)
	present, _ := kafkaapi.FindConfig(b.Configs, key) // only its stored text has a reference to a config provider
	return !isSame && next != present.Stored && configset.Trim(next) != configset.Trim(b.static(key).Value)
}
