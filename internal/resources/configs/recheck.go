// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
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
	diags, err := o.admitCreate(ctx, present)
	if diags.HasError() {
		if agreed := o.Run.Kafka.AgreedConfigs(ctx, present, withSynonyms()); !agreed.HasSameOwn(present) {
			present = agreed
			diags, err = o.admitCreate(ctx, agreed)
		}
	}

	o.diags.Append(diags...)
	return present, err
}

func (o *operation) admitCreate(ctx context.Context, present kafkaapi.EntityConfigs) (diag.Diagnostics, error) {
	own, _ := ownConfigs(o.Entity, present.Configs)
	change, undeclared := configset.ForCreate(own, o.Config.desired(), o.unmanaged)

	return o.admit(ctx, pendingWrite{
		change: change, present: present, unreviewed: change.Keys(), kind: runstate.Takeover,
		overwrites: o.recheckOverwrites(ctx, o.overwritesOfCreate(change, undeclared)),
	})
}

// noteResetsOfNewTopic names what a create loses on a topic that another resource of this apply has created.
func (o *operation) noteResetsOfNewTopic(present kafkaapi.EntityConfigs) {
	own, _ := ownConfigs(o.Entity, present.Configs)
	for _, finding := range o.overwritesOfCreate(configset.ForCreate(own, o.Config.desired(), o.unmanaged)) {
		o.diags.Append(o.Run.Report(finding.WithoutRisk())...)
	}
}

// recheckOverwrites judges the values that a write loses. The apply cannot know whether its plan has seen them.
func (o *operation) recheckOverwrites(ctx context.Context, findings []risk.Finding) diag.Diagnostics {
	return o.Run.RecheckRisks(ctx, runstate.Write{Kind: runstate.Untracked, Findings: findings, Effect: o.Written, MustGoOn: o.followsReset()})
}

// followsReset reports whether this is a create after a destroy of the same apply has reset configs of the entity. A
// stop would leave the entity without them.
func (o *operation) followsReset() bool { return o.Creates && o.Run.Managed(claimed(o.Entity)).IsReset }

// recheckChange judges the part of an update or a destroy that replaces other values than those of the state. It returns
// the warnings for the time after the write.
//
// After a stop, o.State has the present values. With -refresh=false, the next apply would otherwise stop again.
func (o *operation) recheckChange(ctx context.Context, change configset.Change) (afterWrite diag.Diagnostics, err error) {
	if o.isOfCreatedTopic(ctx) {
		return nil, nil
	}

	if o.doing == updating {
		overwrites, reported := o.overwritesOfUpdate(change)
		o.reported = reported
		if o.diags.Append(o.recheckOverwrites(ctx, overwrites)...); o.diags.HasError() {
			return nil, errStopped
		}
	}

	var checking sync.WaitGroup
	if o.Precondition != nil {
		checking.Go(func() { o.diags.Append(o.Precondition()...) })
	}
	present, isReviewed := o.readUnreviewed(ctx, change)
	checking.Wait()
	o.current = &present

	write := pendingWrite{change: change, present: present, kind: runstate.Untracked}
	switch {
	case o.diags.HasError():
		return nil, errStopped
	case errors.Is(present.Err, kafkaapi.ErrNotAuthorized):
		afterWrite = runstate.NotCompared(claimed(o.Entity), present.Err)
	case present.Err != nil:
		return nil, present.Err
	case !isReviewed:
		drifted, untracked := o.unreviewed(change, present)
		write.unreviewed = slices.Concat(drifted, untracked)
		if len(drifted) > 0 {
			write.kind, afterWrite = runstate.Drift, runstate.Replaced(claimed(o.Entity), o.valueLines(drifted, present))
		}
		if o.isTainted {
			write.kind = runstate.Tainted
		}
	}

	diags, err := o.admit(ctx, write)
	o.diags.Append(diags...)
	if diags.HasError() {
		o.State, diags = o.refreshed(ctx, o.Request, o.remembered, present, o.unmanagedInState())
		o.diags.Append(diags...)
	}
	return afterWrite, err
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
	drifted, untracked = configset.Unreviewed(change.Only(without(change.Keys(), throttles)), seen, own, o.unmanagedInState())

	// The plan has not judged the reset of a retention if the resource is tainted, or if a null element was unknown.
	for _, key := range without(change.Delete, slices.Concat(drifted, untracked)) {
		if (o.isTainted || o.doing == updating && isNullElement(o.Config.Config, key)) && risk.Concerns(risk.DataLoss, []string{key}) {
			untracked = append(untracked, key)
		}
	}
	return drifted, untracked
}

// unmanagedInState returns the keys that a refresh leaves out of the state.
func (o *operation) unmanagedInState() configset.Unmanaged {
	unmanaged := o.unmanaged
	unmanaged.Patterns = o.patterns(o.State)
	return unmanaged
}

// pendingWrite is a change that the apply is about to write.
type pendingWrite struct {
	change  configset.Change
	present kafkaapi.EntityConfigs
	// unreviewed are the keys to judge, and kind says why. The rest of the change counts as made.
	unreviewed []string
	kind       runstate.WriteKind
	// overwrites has the result of recheckOverwrites, which can stop the write too.
	overwrites diag.Diagnostics
}

// admit judges a write, and records it for the checks of later ones. Unless it returns an error, call write next.
func (o *operation) admit(ctx context.Context, w pendingWrite) (diags diag.Diagnostics, err error) {
	diags = w.overwrites
	if !w.change.Empty() && hasRisks(o.Entity) {
		err = o.Run.ApplyFacts().BeginWrite(ctx, o.planned(w.change).Risks(ctx), o.replaced(w.present), func(earlier *riskcheck.Written) bool {
			diags.Append(o.judge(ctx, w, earlier)...)
			return !diags.HasError()
		})
	}
	if diags.HasError() {
		return diags, errStopped
	}
	return diags, err
}

// replaced returns the values that are set on the entity. It takes those from the state that brokers do not show as set.
func (o *operation) replaced(present kafkaapi.EntityConfigs) map[string]string {
	inState := configset.Change{Set: o.prior.Values()}
	if present.Err != nil {
		return inState.Set
	}
	return inState.Only(o.remembered.stillShownAsDefault(o.prior, present)).AppliedTo(present.OwnValues())
}

// judge has the risk checks judge the unreviewed part of a write.
func (o *operation) judge(ctx context.Context, w pendingWrite, earlier *riskcheck.Written) diag.Diagnostics {
	if len(w.unreviewed) == 0 {
		return nil
	}

	planned := o.planned(w.change.Only(w.unreviewed))
	planned.Assumed, planned.Written, planned.Present = w.change.Only(without(w.change.Keys(), w.unreviewed)), earlier, &w.present
	return o.Run.RecheckRisks(ctx, runstate.Write{
		Kind:     w.kind,
		Changes:  o.Rules.Risks(ctx, planned),
		Present:  runstate.PresentValues(claimed(o.Entity), o.valueLines(planned.Change.Keys(), w.present)),
		Effect:   o.Written,
		MustGoOn: o.followsReset(),
	})
}

// recheckMinimum judges a write of min.insync.replicas, even an approved one. It comes after all waits of the write,
// because brokers can fail during them. A stop leaves o.State as it is.
func (o *operation) recheckMinimum(ctx context.Context, change configset.Change) error {
	if !slices.Contains(change.Keys(), MinInSyncReplicas) || o.isOfCreatedTopic(ctx) {
		return nil
	}

	// Partitions that cannot be read are only a note, so the write must have time left.
	if deadline, ok := ctx.Deadline(); ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Until(deadline)/2)
		defer cancel()
	}

	diags := o.Run.RecheckRisks(ctx, runstate.Write{
		Kind:     runstate.Minimum,
		Changes:  []riskcheck.Change{riskcheck.MinimumWrite{Entity: o.Entity}},
		Effect:   o.Written,
		MustGoOn: o.followsReset(),
	})
	o.diags.Append(diags...)
	if diags.HasError() {
		return errStopped
	}
	return nil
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
