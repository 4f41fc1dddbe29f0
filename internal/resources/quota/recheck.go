// SPDX-License-Identifier: MPL-2.0

package quota

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// recheck judges the quotas of an entity that is new to the resource, and those that have changed since the plan.
func (r *Resource) recheck(ctx context.Context, _, plan, former model) (result shared.Rechecked[model]) {
	declared, isNew := numbersOf(plan.Config), plan.target() != former.target()
	switch {
	case !isNew:
		result = r.recheckDrift(ctx, former, declared)
	case !former.Config.IsNull() && !r.Run.Managed(entityKey(former.target())).IsOwned():
		result = r.recheckDrift(ctx, former, nil)
	}
	if result.Diagnostics.HasError() {
		return result
	}

	// Every write lists them first, so that none has changed them. The check reports an error.
	all, err := r.Run.ApplyFacts().Start.Quotas(ctx)
	if e := plan.target(); isNew && !plan.Config.IsNull() {
		write := writeOf(runstate.AccessTakeover, e, declared)
		if err == nil {
			write.Present = runstate.PresentValues(entityKey(e), valueLines(changedKeys(all[e], declared), all[e]))
		}
		result.Diagnostics.Append(r.Run.RecheckRisks(ctx, write)...)
	}
	return result
}

// recheckDrift judges the part of a change that replaces other values than those of the state.
func (r *Resource) recheckDrift(ctx context.Context, state model, declared kafkaapi.Quotas) (result shared.Rechecked[model]) {
	e, inState := state.target(), numbersOf(state.Config)
	if maps.Equal(inState, declared) {
		return result
	}

	present, err := r.Run.Kafka.Quotas(ctx, e)
	switch {
	case errors.Is(err, kafkaapi.ErrNotAuthorized):
		result.AfterWrite = runstate.NotCompared(entityKey(e), err)
		return result
	case err != nil:
		result.Diagnostics = diag.Diagnostics{r.Failed("read", state, err, runstate.NothingWritten)}
		return result
	case len(driftedKeys(inState, present, declared)) == 0:
		return result
	}

	present = r.Run.Kafka.AgreedQuotas(ctx, e, present)
	drifted := driftedKeys(inState, present, declared)
	if len(drifted) == 0 {
		return result
	}

	r.Run.ApplyFacts().Expire()
	write := writeOf(runstate.Drift, e, withValuesOf(present, drifted, declared))
	write.Present = runstate.PresentValues(entityKey(e), valueLines(drifted, present))
	state.Config = numberMap(present, state.Config)
	return shared.Rechecked[model]{
		Diagnostics: r.Run.RecheckRisks(ctx, write),
		AfterWrite:  runstate.Replaced(entityKey(e), valueLines(drifted, present)),
		Present:     &state,
	}
}

func writeOf(kind runstate.WriteKind, e kafkaapi.QuotaEntity, after kafkaapi.Quotas) runstate.Write {
	change := riskcheck.Quotas{Name: e.String(), Declared: []riskcheck.EntityQuotas{{Entity: e, Quotas: after}}}
	return runstate.Write{Kind: kind, Changes: []riskcheck.Change{change}}
}

// changedKeys returns the quotas that differ, sorted.
func changedKeys(before, after kafkaapi.Quotas) []string {
	change := kafkaapi.ChangeQuotas(kafkaapi.QuotaEntity{}, before, after)
	return slices.Sorted(slices.Values(slices.AppendSeq(change.Remove, maps.Keys(change.Set))))
}

// driftedKeys returns the quotas that a change writes, and whose present value is neither the former nor the new one.
func driftedKeys(inState, present, declared kafkaapi.Quotas) []string {
	return slices.DeleteFunc(changedKeys(inState, declared), func(key string) bool {
		return !slices.Contains(changedKeys(inState, present), key) || !slices.Contains(changedKeys(present, declared), key)
	})
}

// withValuesOf returns the present quotas after some of them have got their declared value, or were removed.
func withValuesOf(present kafkaapi.Quotas, keys []string, declared kafkaapi.Quotas) kafkaapi.Quotas {
	after := kafkaapi.Quotas{}
	maps.Copy(after, present)
	for _, key := range keys {
		delete(after, key)
		if value, isSet := declared[key]; isSet {
			after[key] = value
		}
	}
	return after
}

func valueLines(keys []string, present kafkaapi.Quotas) []string {
	lines := make([]string, len(keys))
	for i, key := range keys {
		lines[i] = fmt.Sprintf("  %s (not set)", display.Name(key))
		if value, isSet := present[key]; isSet {
			lines[i] = fmt.Sprintf("  %s = %s", display.Name(key), strconv.FormatFloat(value, 'f', -1, 64))
		}
	}
	return lines
}
