// SPDX-License-Identifier: MPL-2.0

package brokerconfig

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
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

// rules has the checks that only brokers need.
type rules struct{ configs.Defaults }

// Unmanaged returns the rates of replication throttles. With eligible leader replicas enabled, Kafka sets
// min.insync.replicas for the whole cluster and rejects a reset (KIP-966).
func (r rules) Unmanaged(ctx context.Context, entity kafkaapi.Entity) (configset.Unmanaged, error) {
	unmanaged := configset.Unmanaged{Keys: configset.BrokerThrottleKeys()}
	if entity != kafkaapi.ClusterDefault() || r.Run.Kafka == nil {
		return unmanaged, nil
	}
	features, err := r.Run.Kafka.Features(ctx)
	if features[kafkaapi.FeatureEligibleLeaderReplicas] > 0 {
		unmanaged.NotResettable = []string{"min.insync.replicas"}
	}
	return unmanaged, err
}

// UnresettableMinimum returns the cluster default's min.insync.replicas if Kafka cannot reset it, and otherwise "". An
// import leaves that config out.
func UnresettableMinimum(ctx context.Context, run *runstate.Run) (string, error) {
	entity := kafkaapi.ClusterDefault()
	unmanaged, err := rules{configs.Defaults{Run: run}}.Unmanaged(ctx, entity)
	if err != nil || !slices.Contains(unmanaged.NotResettable, configs.MinInSyncReplicas) {
		return "", err
	}

	found := run.Kafka.DescribeConfigs(ctx, []kafkaapi.Entity{entity}, kafkaapi.DescribeConfigsOptions{})[0]
	return found.OwnValues()[configs.MinInSyncReplicas], found.Err
}

// Inspect finds mistyped keys and secrets in the open, which a broker would store, and warns where
// a broker will not use a value. It also reports the risks of the change.
func (r rules) Inspect(ctx context.Context, planned configs.Planned) diag.Diagnostics {
	onlyRisks := planned.Destroys || planned.Incomplete
	if onlyRisks && (!r.Run.ChecksRisks() || !r.hasRules(planned) && !mayBeRejectedAtStart(planned.Change)) {
		return nil
	}

	brokers, err := r.consult(ctx, planned)
	concerned := brokers.concernedBy(planned)
	var diags diag.Diagnostics
	switch {
	case onlyRisks:
		diags.Append(r.Run.Report(slices.DeleteFunc(checkNextStart(planned, concerned), risk.Finding.IsNote)...)...)
	case err != nil:
		diags.Append(notInspected(planned, err))
	default:
		diags.Append(judgeKeys(planned, brokers)...)
		diags.Append(shadows(planned, brokers)...)
		diags.Append(blockedByStored(planned, concerned)...)
		diags.Append(warnUnused(planned, concerned, brokers.types())...)
		diags.Append(r.Run.Report(checkNextStart(planned, concerned)...)...)
		diags.Append(warnNewLocations(planned, concerned)...)
	}

	if runstate.IsInvalid(diags) || !r.Run.ChecksRisks() {
		return diags
	}
	return append(diags, r.Run.CheckRisks(ctx, r.riskChange(ctx, planned, brokers, err))...)
}

// consult asks a named broker, and all others only where it does not know a key: they may run
// another version.
func (r rules) consult(ctx context.Context, planned configs.Planned) (described, error) {
	brokers, err := r.describe(ctx, planned.Entity)
	types := brokers.types()
	isUnknown := func(key string) bool { _, known := configset.BrokerKeyType(key, types); return !known }
	if err != nil || planned.Destroys || !slices.ContainsFunc(planned.Plain, isUnknown) {
		return brokers, err
	}
	return r.describe(ctx, kafkaapi.ClusterDefault())
}

// notInspected is an error if the broker is down, because only the broker itself can apply a
// change. Otherwise plan_validation decides, as for a rejected change.
func notInspected(planned configs.Planned, err error) diag.Diagnostic {
	if _, named := planned.Entity.BrokerID(); named && errors.Is(err, kafkaapi.ErrBrokerUnavailable) {
		return diag.NewErrorDiagnostic("Cannot change the configs of "+planned.Entity.String(),
			"Only the broker itself can validate and apply this change: "+configs.ExplainDown(planned.Entity, err, planned.Secrets))
	}
	summary := "Cannot check the planned configs of " + planned.Entity.String()
	detail := "The provider could not read which configs the brokers know: " + diagnostics.Reason(err, planned.Secrets)
	if planned.Validation == runstate.ValidationError {
		return diag.NewErrorDiagnostic(summary, detail)
	}
	return diag.NewWarningDiagnostic(summary, detail)
}

// judgeKeys rejects passwords and unknown keys in the config attribute. Brokers accept both:
// Terraform would show a password, and brokers would store a mistyped key and hide it.
func judgeKeys(planned configs.Planned, brokers described) diag.Diagnostics {
	var diags diag.Diagnostics
	types := brokers.types()
	for _, key := range planned.Plain {
		at := diagnostics.KeyPath("config", key, slices.Values(planned.Plain))
		unknownName := fmt.Sprintf("No broker knows the config %q of %s", key, planned.Entity)
		other := configset.Counterpart(key)
		otherType, knowsOther := types[other]

		switch t, known := configset.BrokerKeyType(key, types); {
		case t == configset.Password && knowsOther && otherType != configset.Password: // brokers hide each unknown name of their file
			diags.AddAttributeError(at, unknownName,
				fmt.Sprintf("Kafka ignores %s on a broker, even in server.properties. Did you mean %q?", key, other))
		case t == configset.Password:
			diags.AddAttributeError(at, fmt.Sprintf("Config %q of %s is a secret", key, planned.Entity),
				fmt.Sprintf("Brokers hide the value of %s, and Terraform would show it. Declare it in sensitive_config. To keep it out of the state, use sensitive_config_wo.", key))
		case !known && planned.Validation != runstate.ValidationOff:
			detail := "A broker stores any key, and hides those that it does not know, so a mistyped one would have no effect and never be found. " +
				diagnostics.DidYouMean(key, slices.Collect(maps.Keys(types))) + "Declare keys of plug-ins in a sensitive map, because Kafka hides their values."
			if planned.Validation == runstate.ValidationWarn {
				diags.AddAttributeWarning(at, unknownName, detail)
			} else {
				diags.AddAttributeError(at, unknownName, detail)
			}
		}
	}
	return diags
}

// shadows warns if brokers have their own value of a key that the cluster default sets, unless the two are equal.
func shadows(planned configs.Planned, brokers described) diag.Diagnostics {
	if planned.Entity != kafkaapi.ClusterDefault() {
		return nil
	}
	var lines, keys []string
	for _, key := range slices.Sorted(maps.Keys(planned.Change.Set)) {
		for _, broker := range brokers {
			if roles, _ := kafkaapi.FindConfig(broker.Configs, keyRoles); key == keyUnclean && roles.Value == "broker" {
				continue // the controller reads the default, whatever this broker has
			}
			if c, ok := kafkaapi.FindConfig(broker.Configs, key); ok && broker.Entity.Own(c) {
				if !c.Sensitive && configset.Equal(configset.Type(c.Type), c.Stored, planned.Change.Set[key]) {
					continue
				}
				keys = append(keys, key)
				value := fmt.Sprintf("%q", c.Value)
				if c.Sensitive || slices.Contains(planned.Hidden, key) {
					value = "a hidden value"
				}
				lines = append(lines, fmt.Sprintf("  %s: %s has %s", key, broker.Entity, value))
			}
		}
	}
	if len(lines) == 0 {
		return nil
	}

	remedy := "To use the default on these brokers, reset their own values"
	if risk.Concerns(risk.DataLoss, keys) {
		remedy += ", but only if that keeps all records. " +
			`The reset of a retention can delete records, so first see "Change a retention" in the guide "Change a broker config"`
	}
	return diag.Diagnostics{diag.NewWarningDiagnostic("Brokers override the cluster default",
		configset.Scrub("The cluster default has no effect where a broker has its own value:\n\n"+strings.Join(lines, "\n"), planned.Secrets)+
			"\n\n"+remedy+".")}
}

// described has the configs that live brokers report, sorted by broker id.
type described []kafkaapi.EntityConfigs

// describe returns the configs that the concerned brokers report: the named broker, or all live
// ones for the cluster default. It skips one of several that stops answering.
func (r rules) describe(ctx context.Context, entity kafkaapi.Entity) (described, error) {
	brokers, err := r.describePartly(ctx, entity)
	if err != nil {
		return nil, err
	}
	return brokers, nil
}

// describePartly is describe, but with the error of one broker it still returns the responses of the others.
func (r rules) describePartly(ctx context.Context, entity kafkaapi.Entity) (described, error) {
	entities := []kafkaapi.Entity{entity}
	if entity == kafkaapi.ClusterDefault() {
		cluster, err := r.Run.Kafka.Cluster(ctx)
		if err != nil {
			return nil, err
		}
		entities = nil
		for _, broker := range cluster.Brokers {
			entities = append(entities, kafkaapi.BrokerEntity(broker.ID))
		}
	}
	var responses described
	var away, failed error
	for _, response := range r.Run.Kafka.DescribeConfigs(ctx, entities, kafkaapi.DescribeConfigsOptions{Synonyms: true}) {
		switch {
		case response.Err == nil:
			responses = append(responses, response)
		case errors.Is(response.Err, kafkaapi.ErrBrokerUnavailable):
			away = response.Err
		default:
			failed = cmp.Or(failed, response.Err)
		}
	}
	if len(responses) == 0 {
		return nil, cmp.Or(failed, away)
	}
	return responses, failed
}

// types are the value types of all names that any of the brokers knows; a secret's is PASSWORD.
func (d described) types() map[string]configset.Type {
	types := map[string]configset.Type{}
	for _, broker := range d {
		for _, c := range broker.Configs {
			if t, known := typeOf(c); known {
				types[c.Name] = t
			}
		}
	}
	return types
}

// typeOf reports whether a broker knows the name of a config that it describes. Brokers store every
// name and hide the values of unknown ones, like those of secrets. Before Kafka 2.6 they report no
// types, so the two look the same.
func typeOf(c kafkaapi.Config) (t configset.Type, known bool) {
	isSet := c.Source == kafkaapi.SourceDynamicBroker || c.Source == kafkaapi.SourceDynamicDefaultBroker
	switch {
	case c.Type != kafkaapi.TypeUnknown:
		return configset.Type(c.Type), true
	case !c.Sensitive:
		return configset.Unknown, true
	case isSet || slices.Contains(configset.BrokerThrottleKeys(), c.Name):
		return configset.Unknown, false
	default:
		return configset.Password, true
	}
}
