// SPDX-License-Identifier: MPL-2.0

package simulation

import (
	"context"

	"github.com/hashicorp/terraform-plugin-framework/datasource"
	"github.com/hashicorp/terraform-plugin-framework/provider"
	"github.com/hashicorp/terraform-plugin-framework/providerserver"
	framework "github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-go/tfprotov6"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/clusterbalance"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// process is one run of a provider that has only kafka_cluster_balance, on the simulated cluster.
type process struct {
	cluster *cluster
	run     *runstate.Run
}

func (*process) Metadata(_ context.Context, _ provider.MetadataRequest, resp *provider.MetadataResponse) {
	resp.TypeName = "kafka"
}

func (*process) Schema(context.Context, provider.SchemaRequest, *provider.SchemaResponse) {}

func (p *process) Configure(_ context.Context, _ provider.ConfigureRequest, resp *provider.ConfigureResponse) {
	resp.ResourceData = p.run
}

func (*process) DataSources(context.Context) []func() datasource.DataSource { return nil }

func (p *process) Resources(context.Context) []func() framework.Resource {
	return []func() framework.Resource{func() framework.Resource { return clusterbalance.NewOn(p.cluster) }}
}

// server reports the requests of Terraform to the run, like the server of the real provider.
type server struct {
	tfprotov6.ProviderServer
	run *runstate.Run
}

func newServer(c *cluster, settings reassign.Settings) server {
	// The risk checks of an apply get no client, so they find nothing. A failed check would rule out the write rates.
	run := &runstate.Run{Reassignment: settings, Executor: reassign.New(c, settings)}
	run.ApplyFacts()

	// The client has no address. It only marks the run as connected.
	run.Kafka = kafkaapi.NewClient(kafkaapi.Options{})
	return server{providerserver.NewProtocol6(&process{c, run})(), run}
}

func (s server) CloseIdle() { _ = s.run.Kafka.Close() }

func (s server) ConfigureProvider(ctx context.Context, req *tfprotov6.ConfigureProviderRequest) (*tfprotov6.ConfigureProviderResponse, error) {
	s.run.Command.SawValidation()
	s.run.Command.SawConfigure(ctx, &s.run.Command, req)
	return s.ProviderServer.ConfigureProvider(ctx, req)
}

func (s server) ReadResource(ctx context.Context, req *tfprotov6.ReadResourceRequest) (*tfprotov6.ReadResourceResponse, error) {
	s.run.Command.SawRefresh(req.TypeName, req.CurrentIdentity)
	return s.ProviderServer.ReadResource(ctx, req)
}

func (s server) PlanResourceChange(ctx context.Context, req *tfprotov6.PlanResourceChangeRequest) (*tfprotov6.PlanResourceChangeResponse, error) {
	return s.ProviderServer.PlanResourceChange(s.run.Command.SawPlan(ctx, req.TypeName, req.PriorIdentity), req)
}

func (s server) ApplyResourceChange(ctx context.Context, req *tfprotov6.ApplyResourceChangeRequest) (*tfprotov6.ApplyResourceChangeResponse, error) {
	s.run.Command.SawApply()
	return s.ProviderServer.ApplyResourceChange(ctx, req)
}
