// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"
	"github.com/hashicorp/terraform-plugin-log/tflog"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// PlanCreate returns the planned values of an entity that state does not know, and has the brokers
// validate them. The entity may exist: its configs are taken over.
//
// A replacement calls it twice: the first call has a state of another entity, and Terraform does not show
// the warnings of the second one.
func (p *Part) PlanCreate(ctx context.Context, r Request) (Values, diag.Diagnostics) {
	o := p.begin(ctx, r, creating, true)
	o.claim()
	o.diags.Append(noteSuccessor(ctx, r)...)
	if !o.diags.HasError() {
		o.checkCreate(ctx)
	}

	var present map[string]string
	if o.current != nil {
		present = o.current.OwnValues()
	}
	o.diags.Append(p.CheckSlips(r, present, o.diags)...)
	return plannedValues(r.Config), o.diags
}

// PlanUpdate returns the planned values of an entity that state knows, and has the brokers validate
// the difference.
func (p *Part) PlanUpdate(ctx context.Context, r Request) (Values, diag.Diagnostics) {
	planned := plannedValues(r.Config)
	if !p.manages(r.Config) {
		planned.Config = r.State.Config
		return planned, p.checkNoLongerDeclared(ctx, r)
	}
	o := p.begin(ctx, r, updating, true)
	o.claim()
	if o.diags.HasError() {
		return planned, o.diags
	}
	planned.Config = o.spelling(r.State.Config, r.Config.Config)
	planned.Sensitive = o.spelling(r.State.Sensitive, r.Config.Sensitive)
	planned.SensitiveKeys = o.keepIgnoredSecrets()

	change := o.updateChange()
	overwrites, reported := o.overwritesOfUpdate(change)
	o.reported = reported
	o.reportOverwrites(overwrites)
	o.warnWrittenSecrets(change)
	o.diags.Append(p.warnUnencrypted(r, change.Set)...)
	if r.Config.namesKnown() {
		o.warnUnmanaged(planned)
	}
	o.checkUpdate(ctx, change)
	o.diags.Append(p.CheckSlips(r, o.withRepairs(o.prior.Values()), o.diags)...)
	return planned, o.diags
}

// checkUpdate reports the risks of an update, and has the brokers validate it.
func (o *operation) checkUpdate(ctx context.Context, change configset.Change) {
	if o.Run.Kafka == nil {
		o.inspectOffline(ctx, append(change.Keys(), o.Config.unknownKeys(o.Entity)...))
	}
	if !o.Config.wholeKnown() {
		o.inspectIncomplete(ctx, change)
		return
	}
	o.warnNotResettable(o.Config.desired())
	if o.check(ctx, change) {
		o.checkDropped(ctx, change)
	}
}

// PlanDestroy warns about the effects of a destroy and has the brokers validate it.
func (p *Part) PlanDestroy(ctx context.Context, r Request) diag.Diagnostics {
	o := p.begin(ctx, r, destroying, true)
	if o.diags.HasError() {
		return o.diags
	}
	o.warnNotResettable(configset.Desired{})
	change := configset.ForDestroy(o.prior, o.unmanaged)
	if o.Run.Kafka == nil {
		o.warnResetSecrets(change.Delete)
		o.inspectOffline(ctx, change.Keys())
	} else if !change.Empty() && !o.handsOver(ctx, change) {
		o.warnResetSecrets(change.Delete)
		o.check(ctx, change)
	}
	return o.diags
}

// plannedValues are the values of a configuration as a plan has them: without the write-only ones.
func plannedValues(config Values) Values {
	planned := config
	planned.WriteOnly = types.MapNull(types.StringType)
	planned.SensitiveKeys = config.declaredSensitiveKeys()
	return planned
}

// Claim reports an error if another resource of the plan manages the configs of a new entity.
func (p *Part) Claim(ctx context.Context, r Request) diag.Diagnostics {
	if !p.manages(r.Config) {
		return nil
	}
	o := p.begin(ctx, r, creating, true)
	o.claim()
	return o.diags
}

// claim reports an error if another resource of the plan manages the entity's configs. An update sends
// only the difference to state, so it does not restore configs that the destroy of another resource has
// reset.
func (o *operation) claim() {
	intent := runstate.Creates
	if o.doing == updating {
		intent = runstate.UpdatesDifference
	}

	verdict, diags := o.Run.Declare(claimed(o.Entity), o.Owner, intent)
	o.diags.Append(diags...)
	if !o.diags.HasError() {
		o.reportHandover(verdict)
	}
}

// handsOver reports whether another resource of the run has claimed the entity when the destroy is
// planned. Private state then says so, and apply resets nothing, whichever of the two it does
// first.
func (o *operation) handsOver(ctx context.Context, change configset.Change) bool {
	verdict := o.Run.PlanDestroy(claimed(o.Entity))
	o.reportHandover(verdict)

	// If Terraform had planned the destroy first, apply would reset the configs. The verdict must not depend on that.
	if verdict == runstate.Renamed {
		o.diags.Append(o.Rules.Inspect(ctx, o.planned(change)).Errors()...)
	}

	if verdict == runstate.Renamed || verdict == runstate.HandedOver {
		o.remembered.HandedOver = true
		o.diags.Append(o.remembered.write(ctx, o.Remember, o.prior)...)
	}
	return verdict != runstate.Alone
}

// reportHandover reports a plan that destroys one resource of the entity while another declares it.
func (o *operation) reportHandover(verdict runstate.Handover) {
	switch verdict {
	case runstate.Conflict:
		o.diags.AddError(fmt.Sprintf("A destroy would reset the configs of %s", o.Entity),
			"This plan destroys one resource that manages them, and another resource declares them. To keep them, "+
				"run terraform state rm ADDRESS for the former resource. For a whole resource block, you can instead add a removed block with destroy = false.")
	case runstate.Renamed:
		o.diags.AddWarning(fmt.Sprintf("The configs of %s move to another resource", o.Entity), fmt.Sprintf(
			"This plan destroys one resource that manages them and creates another. "+
				"%s may have inherited configs for a short time. "+
				"If you renamed the resource, add a moved block and plan again: then nothing changes on the cluster.",
			display.Capitalize(o.Entity.String())))
	}
}

// spelling returns the prior map if the configuration means the same, so that another spelling is
// no change. Keys of state that are neither declared nor managed any more stay in the planned map,
// because apply does not change them.
//
// Another null element is an update that writes nothing, because a plan must not depend on whether the
// element was unknown before: Terraform rejects an apply in which an element of the plan vanishes. Only
// state that this resource has not written yet, from an import or another provider, has no null elements.
func (o *operation) spelling(prior, configured types.Map) types.Map {
	managed, next := o.prior.Managed(elements(prior), o.unmanaged), elements(configured)
	ignoresNulls := o.Optional || o.remembered.Declared == nil
	sameKeys := maps.EqualFunc(managed, next, func(*string, *string) bool { return true })
	if elementsKnown(configured) && configset.EqualMaps(managed, next, o.remembered.Types) && (ignoresNulls || sameKeys) {
		return prior
	}
	return configured
}

// updateChange returns the change of an update: the difference that the plan shows between state
// and configuration.
func (o *operation) updateChange() configset.Change {
	desired := o.Config.desired()
	var reload []string
	if o.ReloadStores {
		reload = slices.DeleteFunc(desired.Keys(), func(key string) bool { return !configset.IsStoreKey(key) })
	}
	newVersion := !o.Config.Version.IsNull() && !o.Config.Version.Equal(o.State.Version)
	change := configset.ForUpdate(o.prior, desired, o.remembered.Types, o.unmanaged, newVersion, reload)
	change.Delete = without(change.Delete, o.ignoredSecrets)
	return change
}

// readBeforeCreate returns the configs that a create finds. A plan of many creates reads as a refresh of many does, and
// Create reads again. A topic counts as missing only if no live broker knows it.
func (o *operation) readBeforeCreate(ctx context.Context) kafkaapi.EntityConfigs {
	opts := kafkaapi.DescribeConfigsOptions{}
	return o.Run.Kafka.ConfirmMissing(ctx, o.Run.Kafka.PrefetchedConfigs(ctx, o.Entity, opts), opts)
}

// checkCreate reports the configs that a create resets or overwrites, and has the brokers validate it.
func (o *operation) checkCreate(ctx context.Context) {
	var current kafkaapi.EntityConfigs
	if o.Run.Kafka != nil && (o.Config.namesKnown() || o.Run.ChecksRisks()) {
		current = o.readBeforeCreate(ctx)
		o.current = &current
	}
	own, _ := ownConfigs(o.Entity, current.Configs)
	change, undeclared := configset.ForCreate(own, o.Config.desired(), o.unmanaged)
	if !o.Config.namesKnown() {
		undeclared = nil // the apply finds them
	}
	o.diags.Append(o.Run.ReportInPlan(o.overwritesOfCreate(change, undeclared)...)...)
	o.diags.Append(o.warnUnencrypted(o.Request, change.Set)...)

	switch {
	case o.Run.Kafka == nil:
		o.diags.Append(o.warnUnlistedResets(o.Config)...)
	case o.current == nil: // with unknown names, only risks can be checked
	case isMissing(current.Err) && o.Entity.Type == kafkaapi.EntityBroker:
		o.diags.AddWarning(fmt.Sprintf("Cannot read the configs of %s", o.Entity), hidesBrokers)
	case isMissing(current.Err): // another resource may create the topic in the same apply
		o.diags.Append(o.Run.WarnMissingTopic(o.Entity.Name)...)
		o.diags.Append(o.Run.CheckRisks(ctx, o.Config.NewTopic(o.Entity.Name))...)
		o.validateAbsentTopic(ctx)
	case !o.Config.namesKnown():
		o.inspectIncompleteCreate(ctx, change)
	case current.Err != nil:
		o.fail(ctx, current.Err)
	default:
		o.warnOverwritten(change, own)
		if !o.Config.wholeKnown() {
			o.inspectIncomplete(ctx, change)
		} else if o.check(ctx, change) && o.Entity.Type == kafkaapi.EntityTopic {
			o.diags.Append(warnDropped(o.Entity, without(change.Keys(), kafkaapi.ConfigNames(current.Configs)))...)
		}
	}
}

// validateAbsentTopic has the brokers validate the declared configs as those of a new topic.
func (o *operation) validateAbsentTopic(ctx context.Context) {
	declared := o.Config.desired().Values()
	if len(declared) == 0 || !o.Config.wholeKnown() || !o.Run.ValidatesPlan() {
		return
	}

	topic := kafkaapi.NewTopic{Name: o.Entity.Name, Configs: declared}
	validated, err := o.Run.Kafka.ValidateTopic(ctx, topic)
	if errors.Is(err, kafkaapi.ErrNotAuthorized) {
		validated, err = ValidateNewTopic(ctx, o.Run, topic, err)
	}

	switch {
	case diagnostics.IsNotValidated(err):
		o.checkDescribed(ctx, declared, err)
	case errors.Is(err, kafkaapi.ErrInvalidConfig):
		o.reportInvalid(ctx, err)
	case err != nil:
		// Other errors, such as one about the replication factor, concern the resource that creates the topic.
		tflog.Debug(ctx, "the configs of a topic that does not exist yet were not checked", map[string]any{"topic": o.Entity.Name})
	}
	o.diags.Append(WarnDropped(o.Entity.Name, declared, validated.Configs)...)
}

// check warns about the effects of a planned change, and has the brokers validate it. It reports whether the
// validation passed.
func (o *operation) check(ctx context.Context, change configset.Change) bool {
	o.recordBrokerEdit(ctx, o.Request, change.Keys())
	if change.Empty() || o.Run.Kafka == nil {
		return false
	}

	o.resets = change.Delete
	planned := o.planned(change)
	var inspected diag.Diagnostics
	var inspection sync.WaitGroup
	inspection.Go(func() { inspected = o.Rules.Inspect(ctx, planned) })

	// Any change of a topic is safe to validate, so only other entities wait for the inspection.
	if o.Entity.Type != kafkaapi.EntityTopic {
		inspection.Wait()
		o.diags.Append(inspected...)
		if inspected.HasError() || o.mayLogSecrets(ctx, planned) {
			return false
		}
	}

	warnings, err := o.validate(ctx, change)
	inspection.Wait()
	o.diags.Append(inspected...)
	o.diags.Append(warnings...)

	var hidden *kafkaapi.HiddenValuesError
	switch {
	case err == nil:
	case errors.As(err, &hidden):
		o.reportHidden(ctx, hidden.Keys, change)
	case diagnostics.IsNotValidated(err):
		o.checkDescribed(ctx, change.Set, err)
	default:
		o.reportInvalid(ctx, err)
	}
	return err == nil && o.Run.ValidatesPlan()
}

// validate sends the request that apply would send with validate_only. If the principal may not send it, brokers
// validate a topic as the stand-in.
func (o *operation) validate(ctx context.Context, change configset.Change) (warnings diag.Diagnostics, err error) {
	if !o.Run.ValidatesPlanOf(o.Entity) {
		return nil, nil
	}
	warnings, err = o.Rules.ValidatePlan(ctx, o.planned(change))
	if errors.Is(err, kafkaapi.ErrNotAuthorized) && o.Entity.Type == kafkaapi.EntityTopic {
		err = o.validateAsStandIn(ctx, change, err)
	}
	return warnings, err
}

// recordBrokerEdit tells the validation of the cluster default which configs of a broker the plan changes.
func (p *Part) recordBrokerEdit(ctx context.Context, r Request, keys []string) {
	if _, isBroker := r.Entity.BrokerID(); !isBroker && r.Entity != (kafkaapi.Entity{}) { // an unknown broker has no type
		return
	}
	p.Run.PlanBrokerEdit(ctx, runstate.BrokerEdit{
		Broker: r.Entity,
		Keys:   slices.Concat(keys, r.Config.unknownKeys(r.Entity)),
		AnyKey: !r.Config.mapsKnown(),
		Hidden: hiddenKeys(r.Config, r.State),
	})
}

func (o *operation) planned(change configset.Change) Planned {
	declared := o.Config.desired()
	isNotPlain := func(key string) bool { _, ok := declared.Config[key]; return !ok }

	reported := o.reported
	if o.doing == creating {
		reported = change.Delete
	}
	return Planned{
		Entity: o.Entity, Change: change, Declared: declared, Plain: slices.DeleteFunc(change.Keys(), isNotPlain), Reported: reported,
		Last: o.lastOf(change), Secrets: o.Config.secrets(), Hidden: hiddenKeys(o.Config, o.State), LoggedSecrets: o.loggedSecrets,
		Validation: o.Run.PlanValidation, Replicas: o.Replicas, Destroys: o.doing == destroying, IsTainted: o.isTainted,
		ReloadStores: o.ReloadStores && o.doing == updating,
	}
}

// reportInvalid reports that brokers did not accept a planned change. A destroy can be planned although
// the entity does not answer: one that is gone needs no reset, and one that is down may be back at apply.
func (o *operation) reportInvalid(ctx context.Context, err error) {
	condition := unknown
	if o.doing == destroying {
		condition = o.availability(ctx, o.Entity, err)
	}
	switch {
	case IsRejection(err):
		summary := fmt.Sprintf("Kafka rejected the planned %s of the configs of %s", o.doing, o.Entity)
		o.diags.Append(o.rejection(ctx, summary, err, o.Run.PlanValidation == runstate.ValidationWarn))
	case condition == gone:
	case condition == down:
		o.diags.AddWarning(fmt.Sprintf("Cannot reset the configs of %s while it is down", o.Entity), explain(err, o.Config.secrets()))
	default:
		o.fail(ctx, err)
	}
}

// reportHidden says why brokers that accept only complete sets could not validate: such a set needs
// values that they hide. A change that leaves one of these keys in place would fail at apply. One
// that sets or resets them all can be applied.
func (o *operation) reportHidden(ctx context.Context, keys []string, change configset.Change) {
	changes := change.Keys()
	stay := slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return slices.Contains(changes, key) })
	if len(stay) > 0 {
		o.fail(ctx, &kafkaapi.HiddenValuesError{Entity: o.Entity, Keys: stay})
		return
	}
	o.diags.AddWarning(fmt.Sprintf("The planned configs of %s are not checked", o.Entity),
		fmt.Sprintf("This cluster does not support IncrementalAlterConfigs. Its brokers validate complete sets only, and they hide the values of %s, which this plan changes. "+
			"Invalid configs cause an error in the apply, not in the plan.", strings.Join(keys, ", ")))
}
