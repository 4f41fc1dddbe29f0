// SPDX-License-Identifier: MPL-2.0

package brokerconfig

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/configs"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
)

// isStale reports whether the effective value of a config is not that of the topmost layer.
func isStale(c kafkaapi.Config) bool {
	if c.Sensitive || len(c.Synonyms) == 0 {
		return false
	}

	// Only the broker knows the value behind a reference to a config provider.
	top := c.Synonyms[0]
	return !strings.Contains(top.Value, "${") && !configset.Equal(configset.Type(c.Type), top.Value, c.Value)
}

// Describe reads the configs with one request, and warns if the broker that responds stores one value and uses another,
// cannot start with one, or may have lost its retention.
func (r rules) Describe(ctx context.Context, entity kafkaapi.Entity, hidden []string) (kafkaapi.EntityConfigs, diag.Diagnostics) {
	var own, broker kafkaapi.EntityConfigs
	if entity == kafkaapi.ClusterDefault() {
		own, broker = r.Run.Kafka.DescribeClusterDefault(ctx)
	} else {
		own, _ = r.Defaults.Describe(ctx, entity, hidden)
		broker = own
	}

	diags := append(warnStale(entity, broker, hidden), configs.WarnStoredObstacles(entity, broker, hidden)...)
	if _, certainly := r.Run.Kafka.DropsRetentionHours(); certainly { // the fixed 3.7.2 and 3.8.1 would get a lasting false alarm
		taken := kafkaapi.EntityConfigs{Entity: entity, Configs: broker.Configs}.OwnValues()
		diags.Append(r.warnLostHours(entity, slices.Sorted(maps.Keys(taken)), described{broker}, entity != broker.Entity)...)
	}
	return own, diags
}

// warnLostHours returns riskcheck.LostHours as a plain warning, because a stop would block the remedy.
func (r rules) warnLostHours(entity kafkaapi.Entity, keys []string, brokers described, lacksOthers bool) (diags diag.Diagnostics) {
	for _, note := range riskcheck.LostHours(r.Run.Kafka, entity, keys, brokers, lacksOthers) {
		diags.AddWarning(note.Summary, note.Detail)
	}
	return diags
}

// warnStale warns about the dynamic configs that a broker does not use. It shows only values of the entity, because
// another resource may have declared the others as sensitive.
func warnStale(entity kafkaapi.Entity, broker kafkaapi.EntityConfigs, hidden []string) diag.Diagnostics {
	var lines []string
	for _, c := range broker.Configs {
		switch {
		case !isDynamic(c.Source) || !isStale(c):
		case !entity.Own(c) || slices.Contains(hidden, c.Name):
			lines = append(lines, "  "+display.Name(c.Name))
		case c.Value == "":
			lines = append(lines, fmt.Sprintf("  %s: stores %q, uses the default", display.Name(c.Name), c.Synonyms[0].Value))
		default:
			lines = append(lines, fmt.Sprintf("  %s: stores %q, uses %q", display.Name(c.Name), c.Synonyms[0].Value, c.Value))
		}
	}
	if len(lines) == 0 {
		return nil
	}
	slices.Sort(lines)

	remedy := `If a broker rejects one dynamic config, it applies none of them. Search its log for "could not be applied", ` +
		"which has the reason. Then correct or remove that config, and apply."
	if rejected := rejectedCounts(broker); len(rejected) > 0 {
		remedy = "A thread count can be halved or doubled at most at a time, also when the broker starts. " +
			"A broker that rejects one dynamic config applies none of them. " + wayOut(rejected)
	}
	return diag.Diagnostics{diag.NewWarningDiagnostic(fmt.Sprintf("Broker %s does not use its stored configs", broker.Entity.Name),
		"These configs are stored, but not in effect:\n\n"+strings.Join(lines, "\n")+"\n\n"+remedy)}
}

// effectTime is how long brokers may take to apply a value that they already report as written.
const (
	effectTime = 5 * time.Second
	firstPause = 10 * time.Millisecond
	lastPause  = 250 * time.Millisecond
)

// BeforeWrite notes the certificates that the change should replace. Its confirmation checks them, and the values.
func (r rules) BeforeWrite(ctx context.Context, planned configs.Planned) configs.Confirmation {
	reloads := r.beforeReload(ctx, planned)
	return func(ctx context.Context) diag.Diagnostics {
		return append(r.confirmValues(ctx, planned.Entity, planned.Change), r.confirmReloads(ctx, planned, reloads)...)
	}
}

// confirmValues warns of values that stay old although the set is as written: some keys keep their
// running value until a restart, and a cluster default that one broker could take may be beyond
// another. A broker's effective value has to be that of the first layer which holds the key.
// It also warns of a retention that the change may have cut.
func (r rules) confirmValues(ctx context.Context, entity kafkaapi.Entity, change configset.Change) diag.Diagnostics {
	ctx, cancel := context.WithTimeout(ctx, effectTime)
	defer cancel()
	var stale []string
	var first described // the timeout can cut a later reading short
	err := poll.Until(ctx, firstPause, lastPause, func() (bool, error) {
		brokers, err := r.describePartly(ctx, entity)
		if first == nil {
			first = brokers
		}
		if err != nil {
			return false, err
		}
		stale = notInForce(change, brokers)
		return len(stale) == 0, nil
	})

	diags := r.warnLostHours(entity, change.Keys(), first, false)
	if err == nil || ctx.Err() == nil || len(stale) == 0 {
		return diags // in effect; or the write itself is confirmed, and nothing more can be said
	}
	return append(diags, diag.NewWarningDiagnostic(fmt.Sprintf("Some configs of %s are not in effect yet", entity),
		"Kafka stored the configs, but these brokers still use another value:\n\n"+strings.Join(stale, "\n")+
			"\n\nSome configs take effect only when the broker restarts. A broker may also reject a value that another one accepted. Its log has the reason."))
}

// notInForce has a line for each broker and key of the change whose effective value is not that of
// the topmost layer.
func notInForce(change configset.Change, brokers described) []string {
	var stale []string
	for _, broker := range brokers {
		for _, key := range change.Keys() {
			if c, ok := kafkaapi.FindConfig(broker.Configs, key); ok && isStale(c) {
				stale = append(stale, fmt.Sprintf("  %s: %s does not use the value of %s", key, broker.Entity, c.Synonyms[0].Name))
			}
		}
	}
	return stale
}
