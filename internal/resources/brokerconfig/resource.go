// SPDX-License-Identifier: MPL-2.0

// Package brokerconfig is the resource kafka_broker_config: the dynamic configs of one broker, or
// of the default for all brokers.
//
//	resource.go      the schema, the import and the list
//	rules.go         the checks of a plan, and the configs that brokers report for them
//	broker.go        one broker before and after a change: its listeners and the kinds of their configs
//	probe.go         whether the cluster honours validate_only
//	validate.go      has each broker validate the cluster default, in a plan and before the write
//	verdicts.go      the error and the warnings that follow from their responses
//	problems.go      changes that brokers reject, which must not reach them beside a secret
//	unused.go        configs that a broker stores and does not read
//	threads.go       thread counts, which change only in steps
//	nextstart.go     configs that a broker accepts now, and that can cause a failure when it starts
//	stale.go         stored values that differ from those in effect, in a refresh and after a write
//	certificates.go  whether a listener has loaded its keystore and truststore
//	risks.go         describes a change for package riskcheck
package brokerconfig

import (
	"context"
	"fmt"
	"strconv"

	"github.com/hashicorp/terraform-plugin-framework-validators/boolvalidator"
	"github.com/hashicorp/terraform-plugin-framework-validators/int32validator"
	"github.com/hashicorp/terraform-plugin-framework-validators/resourcevalidator"
	"github.com/hashicorp/terraform-plugin-framework-validators/stringvalidator"
	"github.com/hashicorp/terraform-plugin-framework/list"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/boolplanmodifier"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/int32planmodifier"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/planmodifier"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/configs"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

const (
	attrBroker     = "broker_id"
	attrDefault    = "cluster_default"
	attrReload     = "reload_trigger"
	identityBroker = "broker"
)

type model struct {
	BrokerID       types.Int32  `tfsdk:"broker_id"`
	ClusterDefault types.Bool   `tfsdk:"cluster_default"`
	ReloadTrigger  types.String `tfsdk:"reload_trigger"`
	configs.Standalone
}

// Entity returns the broker or the cluster default.
func (m *model) Entity() (kafkaapi.Entity, bool) {
	switch {
	case m.ClusterDefault.ValueBool():
		return kafkaapi.ClusterDefault(), true
	case m.BrokerID.IsNull() || m.BrokerID.IsUnknown():
		return kafkaapi.Entity{}, false // not broker 0
	default:
		return kafkaapi.BrokerEntity(m.BrokerID.ValueInt32()), true
	}
}

var (
	_ resource.ResourceWithConfigValidators = (*Resource)(nil)
	_ resource.ResourceWithConfigure        = (*Resource)(nil)
	_ resource.ResourceWithIdentity         = (*Resource)(nil)
	_ resource.ResourceWithImportState      = (*Resource)(nil)
	_ resource.ResourceWithModifyPlan       = (*Resource)(nil)
	_ resource.ResourceWithUpgradeState     = (*Resource)(nil)
	_ resource.ResourceWithValidateConfig   = (*Resource)(nil)
)

// Resource is kafka_broker_config.
type Resource struct {
	configs.Resource[model, *model]
}

// New returns an unconfigured resource.
func New() resource.Resource {
	return &Resource{configs.Resource[model, *model]{
		Type:              "kafka_broker_config",
		IdentityAttribute: identityBroker, IdentityDescription: "ID of the broker, or default for the cluster default.",
		Rules:   func(run *runstate.Run) configs.Rules { return rules{configs.Defaults{Run: run}} },
		Reloads: func(plan, state *model) bool { return !plan.ReloadTrigger.Equal(state.ReloadTrigger) },
	}}
}

// Schema returns the attributes.
func (r *Resource) Schema(ctx context.Context, _ resource.SchemaRequest, resp *resource.SchemaResponse) {
	resp.Schema = configs.Schema(ctx, "broker or cluster default", map[string]schema.Attribute{
		attrBroker: schema.Int32Attribute{
			Optional:      true,
			PlanModifiers: []planmodifier.Int32{int32planmodifier.RequiresReplace()},
			Validators:    []validator.Int32{int32validator.AtLeast(0)},
			MarkdownDescription: "ID of the broker to manage. Set either `broker_id` or `cluster_default`. Changing it replaces the " +
				"resource. `on_destroy` applies to the configs of the former broker.",
		},
		attrDefault: schema.BoolAttribute{
			Optional:      true,
			PlanModifiers: []planmodifier.Bool{boolplanmodifier.RequiresReplace()},
			Validators:    []validator.Bool{boolvalidator.Equals(true)},
			MarkdownDescription: "Whether to manage the cluster default: the dynamic configs that all brokers use unless they have their " +
				"own. The only valid value is `true`. Changing it replaces the resource.",
		},
		attrReload: schema.StringAttribute{
			Optional: true,
			Validators: []validator.String{
				stringvalidator.ConflictsWith(path.MatchRoot(attrDefault)),
			},
			MarkdownDescription: "Any text, such as a hash of the certificate. Change it after you replace a keystore or truststore file " +
				"under the same path: the provider writes these configs again, and the broker reads the files. Requires a " +
				"declared config such as `listener.name.<listener>.ssl.keystore.location`. Conflicts with `cluster_default`.",
		},
	})
	resp.Schema.Version = 1
	resp.Schema.MarkdownDescription = "Manages all dynamic configs of one broker, or of the cluster default. " +
		"It does not change static configs (`server.properties`)."
}

// ModifyPlan plans the configs, and warns about a new reload_trigger that has nothing to reload.
func (r *Resource) ModifyPlan(ctx context.Context, req resource.ModifyPlanRequest, resp *resource.ModifyPlanResponse) {
	r.Resource.ModifyPlan(ctx, req, resp)
	if resp.Diagnostics.HasError() || req.Plan.Raw.IsNull() {
		return
	}

	var config model
	var former types.String
	resp.Diagnostics.Append(req.Config.Get(ctx, &config)...)
	if !req.State.Raw.IsNull() {
		resp.Diagnostics.Append(req.State.GetAttribute(ctx, path.Root(attrReload), &former)...)
	}
	if !config.ReloadTrigger.IsNull() && !config.ReloadTrigger.Equal(former) {
		resp.Diagnostics.Append(warnNothingToReload(&config)...)
	}
}

// UpgradeState reads the state of armitageee/kafka, which has no value for the cluster default. State of
// this provider stays as it is.
func (r *Resource) UpgradeState(ctx context.Context) map[int64]resource.StateUpgrader {
	return shared.UpgradeState(ctx, r, func(state *model) {
		if state.BrokerID.IsNull() {
			state.ClusterDefault = types.BoolValue(true)
		}
		if state.SensitiveKeys.IsNull() {
			state.SensitiveKeys = types.SetValueMust(types.StringType, nil)
		}
		state.SetValues(state.Values) // also sets the default of on_destroy
	})
}

// ConfigValidators want exactly one of a broker and the cluster default.
func (r *Resource) ConfigValidators(context.Context) []resource.ConfigValidator {
	return []resource.ConfigValidator{resourcevalidator.ExactlyOneOf(path.MatchRoot(attrBroker), path.MatchRoot(attrDefault))}
}

// ImportState takes a broker's id or "default", as id or as identity.
func (r *Resource) ImportState(ctx context.Context, req resource.ImportStateRequest, resp *resource.ImportStateResponse) {
	id := types.StringValue(req.ID)
	if req.ID == "" {
		resp.Diagnostics.Append(req.Identity.GetAttribute(ctx, path.Root(identityBroker), &id)...)
	}
	entity, err := parseID(id.ValueString())
	if err != nil {
		resp.Diagnostics.AddError("Invalid import id", "The import id of kafka_broker_config is the id of a broker, or \"default\" for the cluster default. "+err.Error()+".")
	}
	if resp.Diagnostics.HasError() {
		return
	}
	if broker, ok := entity.BrokerID(); ok {
		resp.Diagnostics.Append(resp.State.SetAttribute(ctx, path.Root(attrBroker), broker)...)
	} else {
		resp.Diagnostics.Append(resp.State.SetAttribute(ctx, path.Root(attrDefault), true)...)
	}
	resp.Diagnostics.Append(configs.ImportState(ctx, resp.Private)...)
}

// parseID reads an import id. It rejects leading zeros and blanks, because a broker must have only
// one id.
func parseID(id string) (kafkaapi.Entity, error) {
	if id == configs.DefaultName {
		return kafkaapi.ClusterDefault(), nil
	}
	n, err := strconv.ParseInt(id, 10, 32)
	if err != nil || n < 0 || strconv.FormatInt(n, 10) != id {
		return kafkaapi.Entity{}, fmt.Errorf("%q is neither", id)
	}
	return kafkaapi.BrokerEntity(int32(n)), nil
}

// NewList returns the list resource kafka_broker_config.
func NewList() list.ListResource {
	return shared.NewList("kafka_broker_config", "Lists the cluster default and all live brokers.", "", func(ctx context.Context, kafka *kafkaapi.Client) ([]shared.Listed, error) {
		cluster, err := kafka.Cluster(ctx)
		found := []shared.Listed{{Name: kafkaapi.ClusterDefault().String(), Identity: shared.IdentityOf(identityBroker, configs.DefaultName)}}
		for _, broker := range cluster.Brokers {
			found = append(found, shared.Listed{Name: kafkaapi.BrokerEntity(broker.ID).String(), Identity: shared.IdentityOf(identityBroker, strconv.Itoa(int(broker.ID)))})
		}
		return found, err
	})
}
