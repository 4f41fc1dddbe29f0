// SPDX-License-Identifier: MPL-2.0

package shared

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework-timeouts/resource/timeouts"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/tfsdk"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// Kind has the rules of one type of objects in Kafka, such as quotas.
type Kind[Model any] interface {
	// Key identifies the object, and names it in messages.
	Key(m Model) runstate.Key
	// Identity returns the value for the identity schema.
	Identity(m Model) any
	// Timeouts returns the timeouts block.
	Timeouts(m Model) timeouts.Value
	// Check returns the errors and warnings about a configuration that do not depend on the cluster.
	Check(ctx context.Context, config Model) diag.Diagnostics
	// CanWrite returns kafkaapi.ErrUnsupported if the cluster lacks a request of Write or Remove.
	CanWrite(ctx context.Context, run *runstate.Run) error
	// Read returns the refreshed state, and whether the object exists.
	Read(ctx context.Context, run *runstate.Run, state Model) (_ Model, exists bool, err error)
	// Write creates or changes the planned object. Only the configuration has write-only values. Before a
	// create, former is the zero value.
	Write(ctx context.Context, run *runstate.Run, config, plan, former Model) error
	// Remove deletes the object. One that does not exist is a success.
	Remove(ctx context.Context, run *runstate.Run, state Model) error
}

// Object is the life cycle of a resource that stands for one object in Kafka. A resource embeds it and
// adds the schema and the plan. Every field of the object can change in place.
type Object[Model any] struct {
	TypeName string
	Kind     Kind[Model]
	// Needs is how to correct kafkaapi.ErrUnsupported: the versions of Kafka that have such objects.
	Needs string
	// Remedy returns how to correct another error, and the attribute that caused it. Both may be empty, and
	// so may the function.
	Remedy func(m Model, err error) (at path.Path, remedy string)
	// IfDuplicate is a further paragraph for the errors about two resources with one object. It may be empty.
	IfDuplicate string
	// IfRenamed is a further paragraph for the warning about a rename without a moved block. It may be empty.
	IfRenamed string
	// Recheck calls Run.RecheckRisks if the plan may not have shown the effect of a write. In a create, former is the
	// zero value, and in a destroy the other two are.
	Recheck func(ctx context.Context, config, plan, former Model) Rechecked[Model]
	Run     *runstate.Run
}

// Rechecked is the result of the check before a write. The zero value allows it.
type Rechecked[Model any] struct {
	// An error in Diagnostics stops the write. AfterWrite has the warnings about one that has succeeded.
	Diagnostics, AfterWrite diag.Diagnostics
	// Present is the state to keep after a stop, or nil for the former one.
	Present *Model
}

// recheck reports whether the write may go on, and returns the warnings for the time after it.
func (o *Object[Model]) recheck(
	ctx context.Context, config, plan, former Model, state *tfsdk.State, diags *diag.Diagnostics,
) (afterWrite diag.Diagnostics, ok bool) {
	if o.Run.Kafka == nil {
		return nil, true // the write reports it
	}

	result := o.Recheck(ctx, config, plan, former)
	diags.Append(result.Diagnostics...)
	if diags.HasError() && result.Present != nil {
		diags.Append(state.Set(ctx, *result.Present)...)
	}
	return result.AfterWrite, !diags.HasError()
}

// Metadata returns the type name. The fields of the identity can change.
func (o *Object[Model]) Metadata(_ context.Context, _ resource.MetadataRequest, resp *resource.MetadataResponse) {
	resp.TypeName = o.TypeName
	resp.ResourceBehavior.MutableIdentity = true
}

// Configure takes the provider's client.
func (o *Object[Model]) Configure(_ context.Context, req resource.ConfigureRequest, _ *resource.ConfigureResponse) {
	o.Run, _ = req.ProviderData.(*runstate.Run)
}

// ErrMissing is the error of an import of an object that does not exist.
var ErrMissing = errors.New("Kafka has no such object") //nolint:staticcheck // "Kafka" is a name

// Failed returns the diagnostic of an error: "Cannot read the quotas of user=alice". The notes follow the reason
// and the remedy.
func (o *Object[Model]) Failed(verb string, m Model, err error, notes ...string) diag.Diagnostic {
	at, remedy := path.Empty(), ""
	if o.Remedy != nil {
		at, remedy = o.Remedy(m, err)
	}
	switch {
	case remedy != "":
	case errors.Is(err, ErrMissing):
		remedy = "Correct the import id. To create the object instead, remove the import."
	case errors.Is(err, kafkaapi.ErrUnsupported):
		remedy = o.Needs
	case errors.Is(err, kafkaapi.ErrWriteIgnored):
		remedy = "Make the change with the platform's own tool."
	case errors.Is(err, kafkaapi.ErrNeverShown):
		remedy = "If the brokers were overloaded, run it again. If the platform ignores or undoes such changes, use its own tool."
	}
	detail := strings.Join(append([]string{diagnostics.Explain(err, remedy)}, notes...), " ")
	return diagnostics.ErrorAt(at, fmt.Sprintf("Cannot %s %s", verb, o.Kind.Key(m)), detail)
}

// explainDuplicate adds IfDuplicate to the errors about two resources with one object.
func (o *Object[Model]) explainDuplicate(errs diag.Diagnostics) (diags diag.Diagnostics) {
	if o.IfDuplicate == "" {
		return errs
	}
	for _, d := range errs {
		diags.AddError(d.Summary(), d.Detail()+"\n\n"+o.IfDuplicate)
	}
	return diags
}

// ValidateConfig checks the configuration and the timeouts.
func (o *Object[Model]) ValidateConfig(ctx context.Context, req resource.ValidateConfigRequest, resp *resource.ValidateConfigResponse) {
	var config Model
	if resp.Diagnostics.Append(req.Config.Get(ctx, &config)...); !resp.Diagnostics.HasError() {
		resp.Diagnostics.Append(o.Kind.Check(ctx, config)...)
		resp.Diagnostics.Append(CheckTimeouts(o.Kind.Timeouts(config))...)
	}
}

// Planned returns the configuration, the plan and the state of a ModifyPlan request. It returns false for
// a destroy, and after an error.
func (o *Object[Model]) Planned(
	ctx context.Context, req resource.ModifyPlanRequest, resp *resource.ModifyPlanResponse,
) (config, plan, state Model, ok bool) {
	if !req.State.Raw.IsNull() {
		resp.Diagnostics.Append(req.State.Get(ctx, &state)...)
		resp.Diagnostics.Append(o.explainDuplicate(o.Run.CheckPrior(ctx, o.Kind.Key(state), o.TypeName))...)
	}
	if resp.Diagnostics.HasError() {
		return config, plan, state, false
	}

	if req.Plan.Raw.IsNull() {
		o.planDestroy(ctx, o.Kind.Key(state), resp)
		return config, plan, state, false
	}

	resp.Diagnostics.Append(req.Config.Get(ctx, &config)...)
	resp.Diagnostics.Append(req.Plan.Get(ctx, &plan)...)
	return config, plan, state, !resp.Diagnostics.HasError()
}

// handedOverKey is true in the private state of a planned destroy if another resource declares the object. Then
// the destroy deletes nothing, whichever of the two Terraform applies first.
const handedOverKey = "handed_over"

func (o *Object[Model]) planDestroy(ctx context.Context, key runstate.Key, resp *resource.ModifyPlanResponse) {
	resp.Diagnostics.Append(o.checkWritable(ctx, "Cannot remove "+key.String())...)

	verdict := o.Run.PlanDestroy(key)
	resp.Diagnostics.Append(WritePrivate(ctx, resp.Private, handedOverKey, verdict != runstate.Alone)...)
	if verdict == runstate.Renamed {
		resp.Diagnostics.Append(o.warnRenamed(key)...)
	}
}

// checkWritable returns an error if the cluster cannot change such objects. Other requests report other errors.
func (o *Object[Model]) checkWritable(ctx context.Context, summary string) (diags diag.Diagnostics) {
	if o.Run.Kafka == nil || !o.Run.ValidatesPlan() {
		return nil
	}
	if err := o.Kind.CanWrite(ctx, o.Run); errors.Is(err, kafkaapi.ErrUnsupported) {
		diags.AddError(summary, diagnostics.Explain(err, o.Needs))
	}
	return diags
}

// warnRenamed returns the warning about a plan that destroys one resource of an object and creates another.
// The one that Terraform plans last reports it.
func (o *Object[Model]) warnRenamed(key runstate.Key) (diags diag.Diagnostics) {
	if o.Run.Once(o.TypeName + " was renamed") {
		diags.AddWarning("Apply may delete "+key.String()+" for a short time", strings.TrimSpace(
			"This plan destroys one resource that manages it and creates another. If the apply fails between the two, it stays deleted. "+
				"If you renamed the resource, add a moved block and plan again: then nothing changes in Kafka. "+
				"The provider shows this warning once for each resource type, so check the plan for other renamed resources.\n\n"+o.IfRenamed))
	}
	return diags
}

// ClaimAndSetPlan sets the planned values. It returns an error if another resource declares the same object, or if
// the cluster cannot write it. id is unknown while the configuration does not say which object it is.
func (o *Object[Model]) ClaimAndSetPlan(
	ctx context.Context, id types.String, plan, state Model,
	req resource.ModifyPlanRequest, resp *resource.ModifyPlanResponse,
) {
	name, owner := "a "+o.TypeName, PlannedOwner(ctx, o.TypeName, req, resp)
	if !id.IsUnknown() {
		key, intent := o.Kind.Key(plan), runstate.UpdatesAll
		name = key.String()
		if req.State.Raw.IsNull() {
			intent = runstate.Creates
		}

		verdict, diags := o.Run.Declare(key, owner, intent)
		resp.Diagnostics.Append(o.explainDuplicate(diags)...)
		if verdict == runstate.Renamed {
			resp.Diagnostics.Append(o.warnRenamed(key)...)
		}
	}

	if !reflect.DeepEqual(plan, state) {
		resp.Diagnostics.Append(o.checkWritable(ctx, "Cannot write "+name)...)
	}
	SetPlan(ctx, plan, state, req, resp)
}

// SetPlan sets the planned values, unless nothing changes: that would take a quarter of the time of the call.
func SetPlan[Model any](ctx context.Context, plan, state Model, req resource.ModifyPlanRequest, resp *resource.ModifyPlanResponse) {
	if !reflect.DeepEqual(plan, state) || !req.Plan.Raw.Equal(req.State.Raw) {
		resp.Diagnostics.Append(resp.Plan.Set(ctx, plan)...)
	}
}

// SetRefreshed sets the refreshed values, unless nothing has changed, as [SetPlan] does.
func SetRefreshed[Model any](ctx context.Context, refreshed, state Model, resp *resource.ReadResponse) {
	if !reflect.DeepEqual(refreshed, state) {
		resp.Diagnostics.Append(resp.State.Set(ctx, refreshed)...)
	}
}

// Validate reports the error of a request that has brokers validate a plan, as plan_validation says.
func (o *Object[Model]) Validate(plan Model, request func() error) diag.Diagnostics {
	if !o.Run.ValidatesPlan() {
		return nil
	}
	err := request()
	switch {
	case err == nil:
		return nil
	case diagnostics.IsNotValidated(err):
		return o.Run.NotValidated(o.TypeName, o.Kind.Key(plan), err)
	}
	problem := o.Failed("write", plan, err)
	_, isTooNew := errors.AsType[kafkaapi.LaterACLError](err)
	if o.Run.PlanValidation == runstate.ValidationWarn && (isTooNew || errors.Is(err, kafkaapi.ErrInvalidConfig)) {
		problem = diag.NewWarningDiagnostic(problem.Summary(), problem.Detail())
	}
	return diag.Diagnostics{problem}
}

// Create writes the object.
func (o *Object[Model]) Create(ctx context.Context, req resource.CreateRequest, resp *resource.CreateResponse) {
	var none Model
	o.apply(ctx, req.Config, req.Plan, none, &resp.State, resp.Identity, &resp.Diagnostics)
}

// Update writes the new object before it removes the former one, so that there always is one.
func (o *Object[Model]) Update(ctx context.Context, req resource.UpdateRequest, resp *resource.UpdateResponse) {
	var former Model
	resp.Diagnostics.Append(req.State.Get(ctx, &former)...)
	resp.Diagnostics.Append(ForgetOwner(ctx, resp.Private)...)
	o.apply(ctx, req.Config, req.Plan, former, &resp.State, resp.Identity, &resp.Diagnostics)
}

func (o *Object[Model]) apply(
	ctx context.Context, configured tfsdk.Config, planned tfsdk.Plan, former Model,
	state *tfsdk.State, id *tfsdk.ResourceIdentity, diags *diag.Diagnostics,
) {
	var config, plan Model
	diags.Append(configured.Get(ctx, &config)...)
	diags.Append(planned.Get(ctx, &plan)...)

	isUpdate := !state.Raw.IsNull()
	timeout := o.Kind.Timeouts(plan).Create
	if isUpdate {
		timeout = o.Kind.Timeouts(plan).Update
	}
	ctx, cancel := WithTimeout(ctx, timeout, DefaultTimeout, diags)
	defer cancel()
	if diags.HasError() {
		return
	}

	afterWrite, ok := o.recheck(ctx, config, plan, former, state, diags)
	if !ok {
		return
	}

	key := o.Kind.Key(plan)
	end, err := o.Run.Begin(ctx, key)
	ctx, cancelWrite := outlastInterrupt(ctx)
	defer cancelWrite()
	if err == nil {
		o.Run.MarkWritten(key)
		err = o.Kind.Write(ctx, o.Run, config, plan, former)
		end()
	}
	if err != nil {
		diags.Append(o.Failed("write", plan, err))
		return
	}

	if isUpdate && o.Kind.Key(former) != key {
		if err := o.remove(ctx, former); err != nil {
			// The state keeps the former object, so that the next apply removes it.
			diags.Append(o.Failed("remove", former, err,
				fmt.Sprintf("This apply has already written %s. If you undo the change instead of applying again, remove that yourself.", key)))
			return
		}
	}

	diags.Append(afterWrite...)
	diags.Append(state.Set(ctx, plan)...)
	diags.Append(id.Set(ctx, o.Kind.Identity(plan))...)
}

// Delete removes the object.
func (o *Object[Model]) Delete(ctx context.Context, req resource.DeleteRequest, resp *resource.DeleteResponse) {
	var state Model
	resp.Diagnostics.Append(req.State.Get(ctx, &state)...)
	ctx, cancel := WithTimeout(ctx, o.Kind.Timeouts(state).Delete, DefaultTimeout, &resp.Diagnostics)
	defer cancel()
	handedOver, diags := ReadPrivate[bool](ctx, req.Private, handedOverKey)
	resp.Diagnostics.Append(diags...)
	if handedOver || resp.Diagnostics.HasError() {
		return
	}

	var none Model
	refreshed := Refreshed(ctx, o.Run, o.TypeName, req.State, state, o.Kind.Key)
	afterWrite, ok := o.recheck(ctx, none, none, refreshed, &resp.State, &resp.Diagnostics)
	if !ok {
		return
	}
	if err := o.remove(ctx, state); err != nil {
		resp.Diagnostics.Append(o.Failed("remove", state, err))
		return
	}
	resp.Diagnostics.Append(afterWrite...)
}

// remove keeps an object that another resource of this apply declares. With count or swapped values,
// one resource gives up the object that the next one declares.
func (o *Object[Model]) remove(ctx context.Context, state Model) error {
	key := o.Kind.Key(state)
	end, err := o.Run.Begin(ctx, key)
	if err != nil {
		return err
	}
	defer end()
	if o.Run.Managed(key).IsOwned() {
		return nil
	}
	if err := o.Kind.Remove(ctx, o.Run, state); err != nil {
		return err
	}
	o.Run.MarkDeleted(key)
	return nil
}

// Read refreshes the state. It removes the resource if the object does not exist any more.
func (o *Object[Model]) Read(ctx context.Context, req resource.ReadRequest, resp *resource.ReadResponse) {
	var state Model
	var id types.String // an import does not set it
	resp.Diagnostics.Append(req.State.Get(ctx, &state)...)
	resp.Diagnostics.Append(req.State.GetAttribute(ctx, path.Root("id"), &id)...)
	if resp.Diagnostics.HasError() {
		return
	}
	resp.Diagnostics.Append(resp.Identity.Set(ctx, o.Kind.Identity(state))...)
	if o.Run.Kafka == nil {
		resp.Diagnostics.AddError("Cannot read "+o.Kind.Key(state).String(), o.Run.Offline)
		return
	}
	refreshed, exists, err := o.Kind.Read(ctx, o.Run, state)
	switch {
	case err != nil:
		resp.Diagnostics.Append(o.Failed("read", state, err))
	case exists:
		resp.Diagnostics.Append(o.explainDuplicate(o.Run.CheckRefreshed(o.Kind.Key(state), o.TypeName))...)
		SetRefreshed(ctx, refreshed, state, resp)
	case id.IsNull():
		resp.Diagnostics.Append(o.Failed("import", state, ErrMissing))
	default:
		resp.State.RemoveResource(ctx)
	}
}
