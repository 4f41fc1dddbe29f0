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
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
)

// checkNextStart finds values that a running broker accepts and a starting one rejects. A KRaft broker starts
// with its static configs, and then applies all dynamic ones as one change. If that change is invalid, it runs
// without any of them (KAFKA-20890). A metadata snapshot prevents this only for names without a prefix.
//
// That is a risk if the change causes it, and the broker then keeps fewer records. On a broker that would reject its
// configs already, a stop would also block the longer retention that saves records until the restart.
func checkNextStart(planned configs.Planned, brokers []plannedBroker) []risk.Finding {
	var reasons, losses []string
	for _, broker := range brokers {
		found, lost := broker.changesRejectedAtStart(planned), broker.shortenings(planned, riskcheck.StaticValues(broker.EntityConfigs))
		unchanged := plannedBroker{broker.EntityConfigs, broker.was, broker.was}

		switch {
		case len(found) > 0 && len(unchanged.storedRejectedAtStart(nil)) == 0:
			losses = append(losses, lost...)
		case len(lost) > 0 && len(broker.shortenings(planned, broker.was)) > 0: // the change lengthens a retention
			found = append(found, broker.storedRejectedAtStart(planned.Change.Keys())...)
		}
		reasons = append(reasons, found...)
	}
	if len(reasons) == 0 {
		return nil
	}

	slices.Sort(reasons)
	summary, causes := fmt.Sprintf("A restart can disable the dynamic configs of %s", planned.Entity), strings.Join(slices.Compact(reasons), "\n\n")
	const effect = "A broker accepts this change now, but can reject its dynamic configs at its next start. " +
		"It then ignores all of its dynamic configs, including the retention."
	if len(losses) == 0 {
		return []risk.Finding{risk.Note(summary, effect+"\n\n"+causes)}
	}

	return []risk.Finding{risk.Harm(risk.DataLoss, riskcheck.Object(planned.Entity), summary, fmt.Sprintf(
		"%s Its static values keep fewer records:\n\n%s\n\n"+
			"To keep the records, change server.properties as follows, and restart the broker before you apply.\n\n%s",
		effect, strings.Join(losses, "\n"), causes))}
}

// shortenings returns a line for each planned retention that keeps more records than one of some other values.
func (b plannedBroker) shortenings(planned configs.Planned, others risk.Values) (lines []string) {
	for _, difference := range (risk.ConfigChange{OfBroker: true, Was: b.will, Will: others, Hidden: planned.Hidden}).Shortenings() {
		lines = append(lines, fmt.Sprintf("  %s (%s)", difference, b.Entity))
	}
	return lines
}

// changesRejectedAtStart returns the reason for each key of a change that the broker rejects only when it starts.
func (b plannedBroker) changesRejectedAtStart(planned configs.Planned) (reasons []string) {
	for _, key := range planned.Change.Keys() {
		will := b.inherited(b.will, key)
		if now := stepOf(b.inherited(b.was, key), will); isThreadCount(key) && (now.isTooLarge() || b.was[key] == will) {
			continue // the broker rejects it now, or the change does not concern it
		}

		_, isSet := planned.Change.Set[key]
		if reason := b.whyRejectedAtStart(key, isSet && planned.Entity == b.Entity, planned.Change.Keys()); reason != "" {
			reasons = append(reasons, key+": "+reason)
		}
	}
	return reasons
}

// storedRejectedAtStart is changesRejectedAtStart for the dynamic configs that do not change.
func (b plannedBroker) storedRejectedAtStart(changed []string) (reasons []string) {
	for _, c := range b.Configs {
		if !isDynamic(c.Source) || slices.Contains(changed, c.Name) {
			continue
		}
		if reason := b.whyRejectedAtStart(c.Name, c.Source == kafkaapi.SourceDynamicBroker, changed); reason != "" {
			reasons = append(reasons, c.Name+": "+reason)
		}
	}
	return reasons
}

// mayBeRejectedAtStart reports whether whyRejectedAtStart has a rule for a key of a change.
func mayBeRejectedAtStart(change configset.Change) bool {
	return slices.ContainsFunc(change.Keys(), func(key string) bool {
		listener, _ := configset.CutListener(key, nil)
		_, isSet := change.Set[key]
		return isThreadCount(key) || isSet && listener != ""
	})
}

// whyRejectedAtStart judges the planned value of a key. isOwn says that it is set on the broker itself.
func (b plannedBroker) whyRejectedAtStart(key string, isOwn bool, changed []string) string {
	listener, name := b.cutListener(key)
	isRead := listener == "" || listener == strings.ToLower(listener) && b.isRunning(strings.ToUpper(listener))

	switch {
	case !b.isKRaft() || !isRead:
		return ""
	case isThreadCount(key):
		return b.stepAtStart(key)
	case isOwn && listener != "" && !isListenerLimit(name) && !isOfStore(name):
		return b.conflictAtStart(key, changed)
	default:
		return ""
	}
}

// stepAtStart: steps of a thread count that were valid one by one become one step from the static value.
func (b plannedBroker) stepAtStart(key string) string {
	will := b.inherited(b.will, key)
	static := b.static(key)
	steps := []step{stepOf(static.Value, will)}
	if static.Name != key { // from a snapshot, a listener starts with the general dynamic value
		steps = append(steps, stepOf(b.will[keyNetworkThreads], will))
	}

	i := slices.IndexFunc(steps, step.isTooLarge)
	if i < 0 || static.Name == "" {
		return ""
	}

	// A restart before the apply must pass too. Kafka goes from 3 to 1, but not from 1 to 3.
	number := "new"
	if stepOf(will, b.inherited(b.was, key)).isTooLarge() {
		number = "former"
	}
	return fmt.Sprintf("A broker starts with %d and can only go to a number from %s in one step. "+
		"Set the %s number %s, before the next restart.", steps[i].from, steps[i].allowed(), number, withOtherCounts)
}

// conflictAtStart: if one change has a general config of listeners, Kafka rejects it if a running listener also gets
// a config with its prefix, other than a limit or a store (DynamicListenerConfig).
func (b plannedBroker) conflictAtStart(key string, changed []string) string {
	if static := b.static(key); static.Name == key && static.Value == b.will[key] {
		return ""
	}

	for _, c := range b.Configs {
		listener, _ := configset.CutListener(c.Name, nil)
		isGeneral := listener == "" && !c.ReadOnly && (isListenerLimit(c.Name) || isReadOnce(c.Name) || c.Name == keyListeners)
		stays := c.Source == kafkaapi.SourceDynamicBroker && !slices.Contains(changed, c.Name)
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
