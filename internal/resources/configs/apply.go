// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
)

// Apply writes the planned change, and returns the values for the state. An update sends the difference
// that the plan showed. A create makes the declared configs the only ones that are set on the entity.
//
// After an error, an update returns the values to keep. A create must leave no state: with an error, that taints the
// resource, and the next apply would destroy it. Without state the next apply is the same create.
func (p *Part) Apply(ctx context.Context, r Request) (Values, diag.Diagnostics) {
	if !p.manages(r.Config) {
		return p.unchanged(ctx, r)
	}
	doing := updating
	if r.Creates {
		doing = creating
		r.Config.Config, r.Config.Sensitive = r.Plan.Config, r.Plan.Sensitive // see asPlanned
	}
	r.Config.UnmanagedKeys, r.Config.Version = r.Plan.UnmanagedKeys, r.Plan.Version
	o := p.begin(ctx, r, doing, false)
	if doing == updating {
		o.followPlan()
	}
	if o.diags.HasError() {
		return o.afterError(), o.diags
	}
	end, err := o.Run.Begin(ctx, claimed(o.Entity))
	if err != nil {
		o.fail(ctx, err)
		return o.afterError(), o.diags
	}
	defer end()
	var update configset.Change
	if r.Creates {
		err = o.create(ctx)
	} else {
		update = o.updateChange()
		err = o.change(ctx, update)
	}
	if isNotShown(err) && r.NewTopic { // the topic exists, so it needs its state
		o.diags.AddWarning(fmt.Sprintf("The cluster may ignore configs of %s", o.Entity), explain(err, nil))
	} else if err != nil {
		o.fail(ctx, err)
		return o.afterError(), o.diags
	}
	o.Run.MarkWritten(claimed(o.Entity))
	values := o.Plan
	values.SensitiveKeys = setValue(slices.Concat(o.Config.sensitiveNames(), o.ignoredSecrets))
	last := o.lastAfter(update)
	o.remembered.Declared = append([]string{}, o.declaredAfterApply(r.Config)...)
	slices.Sort(o.remembered.Declared)
	if !r.Creates { // a create takes over the values that it declares
		o.remembered.noteLast(last, values.state(), o.unmanaged)
	}
	o.diags.Append(o.remembered.write(ctx, o.Remember, values.state())...)
	return values, o.diags
}

// unchanged returns the values of configs that are not managed. After a create, these are the present ones.
func (p *Part) unchanged(ctx context.Context, r Request) (Values, diag.Diagnostics) {
	if r.Creates {
		r.State = r.Plan
		if values, diags := p.Refresh(ctx, r); values != nil {
			return *values, diags
		}
	}
	return r.Plan, nil
}

// afterError returns the values of a failed Apply.
func (o *operation) afterError() Values {
	if o.Creates {
		return o.Plan
	}
	return o.State
}

// create makes the declared configs the only ones that are set on the entity.
func (o *operation) create(ctx context.Context) error {
	existed := !o.isOfCreatedTopic(ctx)
	current, err := o.awaitVisible(ctx, kafkaapi.DescribeConfigsOptions{Synonyms: existed})
	switch {
	case err != nil:
	case existed:
		current, err = o.recheckCreate(ctx, current)
	case !o.NewTopic:
		o.noteResetsOfNewTopic(current)
	}
	if err != nil {
		return err
	}

	if change := o.createChange(current.Configs); !change.Empty() {
		return o.write(ctx, change)
	}
	return nil
}

// createChange returns the change from the current configs to the declared ones.
func (o *operation) createChange(current []kafkaapi.Config) configset.Change {
	own, types := ownConfigs(o.Entity, current)
	o.remembered.Types = types
	if o.NewTopic {
		return o.newTopicChange(current)
	}

	change, _ := configset.ForCreate(own, o.Config.desired(), o.unmanaged)
	return change
}

// change checks and writes the change of an update or a destroy.
func (o *operation) change(ctx context.Context, change configset.Change) error {
	if change.Empty() {
		return nil
	}

	afterWrite, err := o.recheckChange(ctx, change)
	if err == nil {
		err = o.write(ctx, change)
	}
	if err == nil || isNotShown(err) {
		o.diags.Append(afterWrite...)
	}
	return err
}

// Destroy resets the configs that the plan showed. It writes nothing if another resource of the run
// manages the configs (a rename without a moved block, a replacement that creates first), and
// resets no config that the create of the same replacement declares, or that an update would keep.
//
// After an error, it returns the values to keep in the state.
func (p *Part) Destroy(ctx context.Context, r Request) (Values, diag.Diagnostics) {
	o := p.begin(ctx, r, destroying, false)
	next, diags := shared.ReadPrivate[successor](ctx, r.Private, successorKey)
	o.diags.Append(diags...)
	o.diags.Append(shared.WritePrivate(ctx, r.Remember, successorKey, successor{})...) // a failed destroy keeps its private state
	o.isTainted = next.Tainted
	change, kept := o.destroyChange(next)
	if o.diags.HasError() || change.Empty() && len(kept) == 0 {
		return o.State, o.diags
	}
	end, err := o.Run.Begin(ctx, claimed(o.Entity))
	if err != nil {
		o.fail(ctx, err)
		return o.State, o.diags
	}
	defer end()
	if o.remembered.HandedOver || o.Run.Managed(claimed(o.Entity)).IsOwned() {
		o.diags.AddWarning(fmt.Sprintf("The configs of %s were left as they are", o.Entity),
			"Another resource of this configuration manages them, so the destroy reset nothing. If you renamed the resource, add a moved block to avoid this.")
		return o.State, o.diags
	}
	if change.Empty() {
		err = o.checkWritable(ctx)
	} else {
		err = o.change(ctx, change)
	}
	switch {
	case err == nil:
		o.warnKeptByReplacement(kept)
	case isMissing(err): // without the entity, there is nothing to reset
	case o.availability(ctx, o.Entity, err) == gone:
		o.diags.AddWarning(fmt.Sprintf("The configs of %s were not reset", o.Entity), "The cluster does not know it any more, so there is nothing to reset.")
	default:
		o.fail(ctx, err)
	}
	return o.State, o.diags
}

// NeverSet is a config whose reset changes nothing.
const NeverSet = "terraform.provider.kafka.unset"

// checkWritable returns the error that any write would get, such as a failed login. It stops a replacement while the
// resource still has its state. A create that fails leaves none, so nothing would reset a declared purge or secret later.
func (o *operation) checkWritable(ctx context.Context) error {
	probe := kafkaapi.Alteration{Entity: o.Entity, Delete: []string{NeverSet}}
	err := o.Run.Kafka.AlterConfigs(ctx, []kafkaapi.Alteration{probe}, true)[0].Err
	if IsRejection(err) || errors.Is(err, kafkaapi.ErrNotValidated) || errors.Is(err, kafkaapi.ErrHiddenValues) {
		return nil // These may concern only the probe, and must not stop a replacement that would pass.
	}
	return err
}

// write sends a change and waits until brokers show it. It warns if the change has not taken effect.
func (o *operation) write(ctx context.Context, change configset.Change) error {
	o.resets = change.Delete
	o.warnWrittenSecrets(change) // with ignore_changes, no plan gets the write-only values
	confirm := o.Rules.BeforeWrite(ctx, o.planned(change))
	change, err := o.keepThrottle(ctx, change)
	if err == nil {
		err = o.store(ctx, change)
	}
	if err != nil {
		return err
	}

	o.diags.Append(confirm(ctx)...)
	if hasRisks(o.Entity) {
		o.Run.ApplyFacts().EndWrite(o.Entity)
	}
	return nil
}

// store keeps its turn until brokers show the change, because a broker validates the next one against what it shows.
func (o *operation) store(ctx context.Context, change configset.Change) error {
	end, err := o.Run.BeginBrokerWrite(ctx, o.Entity)
	if err != nil {
		o.dropWrite()
		return err
	}
	defer end()

	err = o.send(ctx, o.planned(change))
	if kafkaapi.IsRejected(err) || errors.Is(err, errStopped) {
		o.dropWrite()
	} else if o.doing == destroying { // after another error, Kafka may still make the write
		o.Run.MarkReset(claimed(o.Entity))
	}
	if err != nil {
		return err
	}

	asDefault, err := o.awaitAllBrokers(ctx, change)
	o.Run.MarkBrokerChanged(o.Entity)
	if err == nil {
		o.remembered.ShownAsDefault = append(without(o.remembered.ShownAsDefault, change.Keys()), asDefault...)
	}
	return err
}

// send sends the write unless its validation or one of its last checks fails.
func (o *operation) send(ctx context.Context, planned Planned) error {
	if err := o.recheckWrittenSlips(ctx, planned.Change); err != nil {
		return err
	}

	at, warnings, err := o.Rules.ValidateWrite(ctx, planned)
	o.diags.Append(warnings...)
	if err == nil {
		err = o.recheckMinimum(ctx, planned.Change)
	}
	if err != nil {
		return err
	}

	alteration := planned.Alteration()
	alteration.At = at
	return o.Run.Kafka.AlterConfigs(ctx, []kafkaapi.Alteration{alteration}, false)[0].Err
}

// dropWrite tells the risk checks that the admitted write was not made.
func (o *operation) dropWrite() {
	if hasRisks(o.Entity) {
		o.Run.ApplyFacts().DropWrite(o.Entity)
	}
}
