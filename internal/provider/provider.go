// SPDX-License-Identifier: MPL-2.0

package provider

import (
	"context"
	"os"

	"github.com/hashicorp/terraform-plugin-framework/action"
	"github.com/hashicorp/terraform-plugin-framework/datasource"
	"github.com/hashicorp/terraform-plugin-framework/function"
	"github.com/hashicorp/terraform-plugin-framework/list"
	"github.com/hashicorp/terraform-plugin-framework/provider"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/actions"
	"github.com/kafka-layout/terraform-provider-kafka/internal/functions"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/acl"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/brokerconfig"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/clientmetrics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/cluster"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/clusterbalance"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/groupconfig"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/quota"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/scramuser"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/topic"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/topicassignment"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/topicconfig"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

var (
	_ provider.ProviderWithValidateConfig = (*kafkaProvider)(nil)
	_ provider.ProviderWithFunctions      = (*kafkaProvider)(nil)
	_ provider.ProviderWithActions        = (*kafkaProvider)(nil)
	_ provider.ProviderWithListResources  = (*kafkaProvider)(nil)
)

type kafkaProvider struct {
	version string
	// run belongs to the last Configure. It has no client if Configure failed, or if a setting is not
	// known yet.
	run *runstate.Run
	// isCommand is set for export and status, which have no provider block.
	isCommand bool
}

// New returns the provider without the additions of NewServer.
func New(version string) provider.Provider { return newProvider(version) }

func newProvider(version string) *kafkaProvider {
	return &kafkaProvider{version: version, run: &runstate.Run{}}
}

// Metadata returns the type name, which begins the name of each resource.
func (p *kafkaProvider) Metadata(_ context.Context, _ provider.MetadataRequest, resp *provider.MetadataResponse) {
	resp.TypeName = "kafka"
	resp.Version = p.version
}

// ValidateConfig reports attributes that cannot work together, whichever values are unknown, and a very
// low throttle.
func (p *kafkaProvider) ValidateConfig(ctx context.Context, req provider.ValidateConfigRequest, resp *provider.ValidateConfigResponse) {
	var object types.Object
	resp.Diagnostics.Append(req.Config.Get(ctx, &object)...)
	if resp.Diagnostics.HasError() {
		return
	}
	b := block{object: object, env: os.LookupEnv}
	if throttle := b.nested(attrReassignment).value(attrThrottle); throttle.isConfigured() {
		n, _ := parsePositive(throttle.text()) // the schema rejects a number below 1
		resp.Diagnostics.Append(throttleWarning(throttle.path(), n)...)
	}
	if isOldStyle(b) { // Its other rules depend on the environment, so Configure checks them.
		checkOneStyle(b, &resp.Diagnostics)
		return
	}

	tls, sasl := tlsBlock{b.nested(attrTLS)}, saslBlock{b.nested(attrSASL)}
	tls.check(&resp.Diagnostics)
	sasl.check(&resp.Diagnostics)
	if mechanism := sasl.mechanism(); mechanism.isConfigured() && mechanism.text() == mechanismMSK && !tls.isSet() && !tls.enabled().isSet() {
		resp.Diagnostics.AddAttributeError(mechanism.path(), "Conflicting SASL settings", mechanismMSK+" needs TLS, and TLS is off. Add tls = {} to the provider block.")
	}
}

func (p *kafkaProvider) closeIdle() {
	if p.run.Kafka != nil {
		p.run.Kafka.CloseIdle()
	}
}

// Configure reads the provider block and the environment. It does not connect: the client does so on
// first use, so a plan is possible before the cluster exists. In a plan, the server does that at once.
// Each call begins a new plan or apply.
func (p *kafkaProvider) Configure(ctx context.Context, req provider.ConfigureRequest, resp *provider.ConfigureResponse) {
	p.closeIdle() // a provider that runs with -debug serves many commands
	p.run = &runstate.Run{}
	var object types.Object
	resp.Diagnostics.Append(req.Config.Get(ctx, &object)...)
	if resp.Diagnostics.HasError() {
		return
	}
	run, client, diags := settingsOf(ctx, block{object: object, env: os.LookupEnv, isCommand: p.isCommand})
	resp.Diagnostics.Append(diags...)
	if resp.Diagnostics.HasError() {
		return
	}
	if run.Offline == "" {
		run.Kafka = kafkaapi.NewClient(client)
		run.Executor = run.NewExecutor()
	}
	p.run = run
	resp.ResourceData = run
	resp.DataSourceData = run
	resp.ActionData = run
	resp.ListResourceData = run
}

// Resources returns the resources.
func (p *kafkaProvider) Resources(context.Context) []func() resource.Resource {
	return []func() resource.Resource{
		topicconfig.New, brokerconfig.New, topicassignment.New, topic.New, acl.New, quota.New, scramuser.New, clientmetrics.New, groupconfig.New,
		clusterbalance.New,
	}
}

// DataSources returns the data sources.
func (p *kafkaProvider) DataSources(context.Context) []func() datasource.DataSource {
	return []func() datasource.DataSource{
		cluster.NewDataSource, cluster.NewBrokers, cluster.NewReassignments, cluster.NewConfigs, topic.NewDataSource, topic.NewTopics, acl.NewDataSource,
		cluster.NewBrokerConfig, quota.NewDataSource, scramuser.NewDataSource,
	}
}

// Functions returns the functions.
func (p *kafkaProvider) Functions(context.Context) []func() function.Function { return functions.All() }

// Actions returns the actions.
func (p *kafkaProvider) Actions(context.Context) []func() action.Action {
	return []func() action.Action{
		actions.NewElectLeaders, actions.NewCancelReassignment, actions.NewSetLogLevel,
		actions.NewWaitForReassignments, actions.NewUnregisterBroker,
	}
}

// ListResources returns the list resources, one for each resource that has an object in Kafka.
func (p *kafkaProvider) ListResources(context.Context) []func() list.ListResource {
	return []func() list.ListResource{
		topicconfig.NewList, brokerconfig.NewList, topicassignment.NewList, topic.NewList, acl.NewList, quota.NewList, scramuser.NewList,
		clientmetrics.NewList, groupconfig.NewList,
	}
}
