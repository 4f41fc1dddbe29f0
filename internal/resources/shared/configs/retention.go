// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
)

// The configs of a topic that decide which records Kafka deletes. Topics inherit them from the configs of
// their brokers, whose names begin with "log.".
const (
	CleanupPolicy  = "cleanup.policy"
	RetentionMs    = "retention.ms"
	retentionBytes = "retention.bytes"
)

// RetentionKeys returns these configs.
func RetentionKeys() []string { return []string{CleanupPolicy, RetentionMs, retentionBytes} }

// Only topics have these. RemoteStorage is tiered storage. If it is turned off while DeletesRemote is true, Kafka
// deletes all records in it (KIP-950).
const (
	RemoteStorage = "remote.storage.enable"
	DeletesRemote = "remote.log.delete.on.disable"
)

// ChangesRetention reports whether a change may let Kafka delete records.
func (p Planned) ChangesRetention() bool {
	return slices.ContainsFunc(p.Change.Keys(), func(key string) bool {
		return key == RemoteStorage || slices.Contains(RetentionKeys(), strings.TrimPrefix(key, "log."))
	})
}

// NotRead stands for an inherited value that no broker told.
const NotRead = "the inherited value, which could not be read"

// Retention has the values of such configs before and after a planned change, for a topic, or for all
// topics that inherit from a broker.
type Retention struct {
	// Broker is empty for a topic.
	Broker    string
	Was, Will map[string]string
}

// After returns the value of a config after the change: the new value, or the inherited one if the change
// resets it. layer is the source of the values that the change sets.
func After(config kafkaapi.Config, change configset.Change, layer kafkaapi.Source) string {
	if value, sets := change.Set[config.Name]; sets {
		return configset.Trim(value)
	}
	if !slices.Contains(change.Delete, config.Name) || config.Source != layer {
		return config.Value
	}
	for _, below := range config.Synonyms {
		if below.Source != layer {
			return inMilliseconds(below.Name, below.Value)
		}
	}
	return NotRead // for retention.ms of a topic, brokers do not describe a default in hours
}

// WarnDataLoss warns if the planned change lets Kafka delete records. scope says which topics are
// concerned, empty or with a comma and a blank after it.
func WarnDataLoss(planned Planned, scope string, all []Retention) diag.Diagnostics {
	lines := Losses(all, planned.Hidden)
	if len(lines) == 0 {
		return nil
	}
	detail := scope + "Kafka deletes records that the new values no longer keep:\n\n  " + strings.Join(lines, "\n  ")
	return diag.Diagnostics{diag.NewWarningDiagnostic(dataLossSummary(planned),
		configset.Scrub(detail, planned.Secrets)+"\n\nDeleted records do not come back when you restore the values.")}
}

// WarnRetentionUnread warns of a change of retention or cleanup policy whose effect is unknown.
func WarnRetentionUnread(planned Planned, err error) diag.Diagnostics {
	return diag.Diagnostics{diag.NewWarningDiagnostic(dataLossSummary(planned),
		"The change concerns retention or the cleanup policy, and the provider could not read the current values to compare: "+shared.Reason(err, planned.Secrets))}
}

func dataLossSummary(planned Planned) string {
	return fmt.Sprintf("The change of %s may delete data", planned.Entity)
}

// Losses has a line for each difference by which Kafka deletes records, with the brokers that it concerns.
// The values of hidden keys are not shown.
func Losses(all []Retention, hidden []string) []string {
	type loss struct{ difference, effect string }
	var found []loss
	brokers := map[loss][]string{}
	for _, r := range all {
		for _, key := range slices.Sorted(maps.Keys(r.Was)) {
			was, will := r.Was[key], r.Will[key]
			effect, loses := lossOf(key, was, will)
			if !loses {
				continue
			}
			if slices.Contains(hidden, key) {
				was, will = configset.Redacted, configset.Redacted
			}
			l := loss{fmt.Sprintf("%s: %s -> %s", key, was, will), effect}
			if brokers[l] == nil {
				found = append(found, l)
			}
			brokers[l] = append(brokers[l], r.Broker)
		}
	}
	lines := make([]string, 0, len(found))
	for _, l := range found {
		line := l.difference
		if names := strings.Join(brokers[l], ", "); names != "" {
			line += " (" + names + ")"
		}
		if l.effect != "" {
			line += ": " + l.effect
		}
		lines = append(lines, line)
	}
	return lines
}

// lossOf reports whether Kafka keeps less with the second value, and says which records it deletes if the
// values do not.
func lossOf(key, was, will string) (effect string, loses bool) {
	if key == RemoteStorage {
		return "all records in tiered storage are deleted", configset.IsTrue(was) && !configset.IsTrue(will)
	}
	if strings.TrimPrefix(key, "log.") != CleanupPolicy {
		return "", limit(will) < limit(was)
	}
	var effects []string
	if !includes(was, "delete") && includes(will, "delete") {
		effects = append(effects, "old records are deleted from now on")
	}
	if !includes(was, "compact") && includes(will, "compact") {
		effects = append(effects, "Kafka deletes all but the newest record of each key and all records without a key, and rejects new records without a key")
	}
	return strings.Join(effects, "; "), len(effects) > 0
}

// Deletes reports whether Kafka deletes records by age or size under a cleanup policy.
func Deletes(policy string) bool { return includes(policy, "delete") }

// includes reports whether a cleanup policy, which is a list, has an item. One that could not be read may.
func includes(policy, wanted string) bool {
	return policy == NotRead || configset.ListContains(policy, wanted)
}

// limit orders retention values: negative ones mean no limit. One that could not be read may be
// lower than any other. Brokers reject a text that is not a number.
func limit(text string) int64 {
	if text == NotRead {
		return math.MinInt64
	}
	n, isNumber := configset.Integer(text)
	if !isNumber || n < 0 {
		return math.MaxInt64
	}
	return n
}

// RetentionSettings are the broker's own settings of a topic's retention.ms, first wins.
var RetentionSettings = []string{"log.retention.ms", "log.retention.minutes", "log.retention.hours"}

// RetentionOf finds a broker's retention in milliseconds among its configs. Those that are not set
// have no value.
func RetentionOf(broker []kafkaapi.Config) (value string, ok bool) {
	for _, setting := range RetentionSettings {
		if c, _ := kafkaapi.FindConfig(broker, setting); c.Value != "" {
			return inMilliseconds(setting, c.Value), true
		}
	}
	return "", false
}

// inMilliseconds is the value as a topic's config has it: a broker takes its retention in three
// units.
func inMilliseconds(setting, value string) string {
	const perMinute, perHour = 60_000, 3_600_000
	unit := map[string]int64{"log.retention.minutes": perMinute, "log.retention.hours": perHour}[setting]
	n, isNumber := configset.Integer(value)
	if unit == 0 || !isNumber || n < 0 {
		return value
	}
	return strconv.FormatInt(n*unit, 10)
}
