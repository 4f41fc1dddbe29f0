// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// errStopped means that the check before a write has added an error to the diagnostics.
var errStopped = errors.New("a check stops the write")

// isOfCreatedTopic reports whether this apply has created the topic, so that no change of it is a risk.
func (o *operation) isOfCreatedTopic(ctx context.Context) bool {
	return o.Entity.Type == kafkaapi.EntityTopic && o.Run.HasCreated(ctx, o.Entity.Name)
}

// recheckCreate judges the create that takes over the present configs, and returns them as it has read them last.
func (o *operation) recheckCreate(ctx context.Context, present kafkaapi.EntityConfigs) (kafkaapi.EntityConfigs, error) {
	diags := o.judgeCreate(ctx, present)
	if diags.HasError() {
		if agreed := o.Run.Kafka.AgreedConfigs(ctx, present, withSynonyms()); !agreed.HasSameOwn(present) {
			present, diags = agreed, o.judgeCreate(ctx, agreed)
		}
	}

	o.diags.Append(diags...)
	if diags.HasError() {
		return present, errStopped
	}
	return present, nil
}

func (o *operation) judgeCreate(ctx context.Context, present kafkaapi.EntityConfigs) diag.Diagnostics {
	own, _ := ownConfigs(o.Entity, present.Configs)
	change, _ := configset.ForCreate(own, o.Config.desired(), o.unmanaged)

	// After a rename without a moved block, the create restores what the destroy has reset a moment ago.
	reset := configset.Change{Set: o.Run.Managed(claimed(o.Entity)).Reset}
	if !reset.Empty() {
		o.Written = fmt.Sprintf("Only the destroy of the former resource was applied, which has reset %s.", display.AllNames(reset.Keys()))
	}
	return o.judge(ctx, runstate.Takeover, change, reset.Only(change.Keys()), present)
}

// recheckChange judges the part of an update or a destroy that replaces other values than those of the state. It returns
// the warnings for the time after the write.
//
// After a stop, o.State has the present values. With -refresh=false, the next apply would otherwise stop again.
func (o *operation) recheckChange(ctx context.Context, change configset.Change) (afterWrite diag.Diagnostics, err error) {
	if o.isOfCreatedTopic(ctx) {
		return nil, nil
	}

	var checking sync.WaitGroup
	if o.Precondition != nil {
		checking.Go(func() { o.diags.Append(o.Precondition()...) })
	}
	present, isReviewed := o.readUnreviewed(ctx, change)
	checking.Wait()

	switch {
	case o.diags.HasError():
		return nil, errStopped
	case errors.Is(present.Err, kafkaapi.ErrNotAuthorized):
		return runstate.NotCompared(claimed(o.Entity), present.Err), nil
	case present.Err != nil, isReviewed:
		return nil, present.Err
	}

	drifted, untracked := o.unreviewed(change, present)
	kind, keys := runstate.Untracked, slices.Concat(drifted, untracked)
	if len(drifted) > 0 {
		kind = runstate.Drift
	}

	diags := o.judge(ctx, kind, change.Only(keys), change.Only(without(change.Keys(), keys)), present)
	o.diags.Append(diags...)
	if diags.HasError() {
		o.State, diags = o.refreshed(ctx, o.Request, o.remembered, present, o.unmanagedInState())
		o.diags.Append(diags...)
		return nil, errStopped
	}
	return runstate.Replaced(claimed(o.Entity), o.valueLines(drifted, present)), nil
}

// readUnreviewed returns the present configs, unless those of the change are as its plan has shown them. That is the
// usual case, and needs only these keys from one broker.
func (o *operation) readUnreviewed(ctx context.Context, change configset.Change) (present kafkaapi.EntityConfigs, isReviewed bool) {
	present = o.read(ctx, kafkaapi.DescribeConfigsOptions{Keys: change.Keys()})
	if present.Err != nil {
		return present, false
	}
	if drifted, untracked := o.unreviewed(change, present); len(drifted)+len(untracked) == 0 {
		return present, true
	}

	if present = o.read(ctx, withSynonyms()); present.Err != nil {
		return present, false
	}
	return o.Run.Kafka.AgreedConfigs(ctx, present, withSynonyms()), false
}

// unreviewed is configset.Unreviewed without the throttles, which the reassignments of the provider change as well.
func (o *operation) unreviewed(change configset.Change, present kafkaapi.EntityConfigs) (drifted, untracked []string) {
	throttles := slices.Concat(kafkaapi.ThrottledReplicasKeys(), configset.BrokerThrottleKeys())
	own, _ := ownConfigs(o.Entity, present.Configs, o.remembered.stillShownAsDefault(o.prior, present)...)

	seen := o.prior
	if o.Refreshed != nil {
		seen = o.Refreshed.state()
		seen.DeclaredKeys = o.prior.DeclaredKeys
	}
	return configset.Unreviewed(change.Only(without(change.Keys(), throttles)), seen, own, o.unmanagedInState())
}

// unmanagedInState returns the keys that a refresh leaves out of the state.
func (o *operation) unmanagedInState() configset.Unmanaged {
	unmanaged := o.unmanaged
	unmanaged.Patterns = o.patterns(o.State)
	return unmanaged
}

// judge has the risk checks judge a change as if another one had been made before.
func (o *operation) judge(
	ctx context.Context, kind runstate.WriteKind, change, assumed configset.Change, present kafkaapi.EntityConfigs,
) diag.Diagnostics {
	if change.Empty() {
		return nil
	}

	planned := o.planned(change)
	planned.Assumed, planned.Present = assumed, &present
	return o.Run.RecheckRisks(ctx, runstate.Write{
		Kind:    kind,
		Changes: o.Rules.Risks(ctx, planned),
		Present: runstate.PresentValues(claimed(o.Entity), o.valueLines(change.Keys(), present)),
		Effect:  o.Written,
	})
}

// valueLines returns a line with the present value of each key, without secrets.
func (o *operation) valueLines(keys []string, present kafkaapi.EntityConfigs) []string {
	own, _ := ownConfigs(o.Entity, present.Configs)
	hidden := hiddenKeys(o.Config, o.State)

	var lines []string
	for _, key := range keys {
		switch entry, isSet := own[key]; {
		case !isSet:
			lines = append(lines, fmt.Sprintf("  %s (not set)", display.Name(key)))
		case slices.Contains(hidden, key):
			lines = append(lines, fmt.Sprintf("  %s = %s", display.Name(key), configset.Redacted))
		default:
			entry.Value = configset.Scrub(entry.Value, slices.Concat(o.Config.secrets(), o.State.secrets()))
			lines = append(lines, entryLine(entry))
		}
	}
	return lines
}

// withSynonyms asks for the values that a reset uncovers.
func withSynonyms() kafkaapi.DescribeConfigsOptions {
	return kafkaapi.DescribeConfigsOptions{Synonyms: true}
}
