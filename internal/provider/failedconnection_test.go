// SPDX-License-Identifier: MPL-2.0

package provider_test

import (
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
	"github.com/hashicorp/terraform-plugin-go/tftypes"

	"github.com/kafka-layout/terraform-provider-kafka/internal/provider"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed/proxies"
)

const refusedDetail = nowhere + ": connection refused. " +
	"Check that the brokers are running and can be reached from here. If the address is wrong, correct bootstrap_servers."

// nowhere is an address without a listener.
const nowhere = "127.0.0.1:1"

// If ConfigureProvider has not connected, the first resource reports the failure. In a plan the
// others succeed. In an apply each has an error, so that Terraform does not store planned values as
// written.
func TestAFailedConnectionIsReportedOnce(t *testing.T) {
	tf := acctest.New(t, values{"bootstrap_servers": []string{nowhere}})
	walk := tf.Walk()
	config := values{"topic": "orders", "config": map[string]string{"segment.ms": "3600000"}}
	first := walk.Plan(tf.Resource("kafka_topic_config"), config).Diagnostics.One(t)
	if first.Summary != "Cannot connect to Kafka: connection refused" || first.Detail != refusedDetail {
		t.Errorf("%s", first)
	}
	assignment := values{"topic": "orders", "assignment": map[string]any{"0": []any{1}}}
	broker := values{"broker_id": 1, "config": map[string]string{"log.cleaner.backoff.ms": "16000"}}
	for typeName, config := range map[string]values{"kafka_topic_config": config.With("topic", "payments"), "kafka_topic_assignment": assignment, "kafka_broker_config": broker} {
		plan := walk.Plan(tf.Resource(typeName), config)
		plan.Diagnostics.None(t)

		apply := tf.ApplyWalk()
		apply.Plan(tf.Resource("kafka_topic_config"), values{"topic": "first", "config": map[string]string{}}).Diagnostics.One(t)
		if short := apply.Apply(plan, config).One(t); short.Detail != "Cannot connect to Kafka. Another error says why." {
			t.Errorf("%s: %s", typeName, short)
		}
	}
}

// ConfigureProvider connects in a plan, to report wrong settings once. In an apply it does not,
// because the same apply may create the user after it.
func TestConfigureProviderConnectsOnlyInAPlan(t *testing.T) {
	listener := httptest.NewTLSServer(nil)
	defer listener.Close()
	tf := acctest.New(t, values{"bootstrap_servers": []string{listener.Listener.Addr().String()}})
	_, diags := tf.ConfigurePlan()
	if got := diags.One(t); got.Summary != "Cannot connect to Kafka: TLS required" {
		t.Errorf("%s", got)
	}
	tf.ApplyWalk()
}

// If a proxy does not reach the brokers, the cluster may not exist yet, as without a proxy.
// ConfigureProvider then returns no error, and the first resource reports the proxy.
func TestAProxyMayNotReachTheClusterYet(t *testing.T) {
	clearEnvironment(t)
	for scheme, proxy := range map[string]*proxies.Proxy{"socks5": proxies.SOCKS(t, proxies.Options{}), "http": proxies.HTTP(t, proxies.Options{})} {
		t.Setenv("ALL_PROXY", scheme+"://"+proxy.Address())
		tf := acctest.New(t, values{"bootstrap_servers": []string{nowhere}})
		walk, diags := tf.ConfigurePlan()
		diags.None(t)
		first := walk.Plan(tf.Resource("kafka_topic_config"), values{"topic": "orders", "config": map[string]string{}}).Diagnostics.One(t)
		first.Expect(t, "Cannot connect to Kafka: proxy connection failed", nowhere, "Check ALL_PROXY.")
	}
}

// A refresh without a connection keeps the state, so that the plan shows no wrong change.
func TestRefreshWithoutAConnectionKeepsState(t *testing.T) {
	cluster := testbed.Shared(t)
	tf := acctest.New(t, values{"bootstrap_servers": cluster.BootstrapServers()})
	config := values{"topic": cluster.UniqueTopic(t, 1, 1), "config": map[string]string{"segment.ms": "3600000"}}
	r := tf.Resource("kafka_topic_config")
	tf.Apply(r, config).None(t)
	before := r.Raw()

	walk := acctest.New(t, values{"bootstrap_servers": []string{nowhere}}).Walk()
	walk.Refresh(r).One(t)
	walk.Refresh(r).None(t)
	walk.Plan(r, config).Diagnostics.None(t)

	if after := r.Raw(); after != before {
		t.Errorf("state is %s, not %s", after, before)
	}
}

// A data source needs a connection: a plan cannot continue without its values. In a check block its error
// becomes a warning, so other data sources and the first resource still report the reason.
func TestDataSourceWithoutAConnectionIsAnError(t *testing.T) {
	const reason = refusedDetail
	tf := acctest.New(t, values{"bootstrap_servers": []string{nowhere}})
	walk := tf.Walk()
	for range 2 {
		if _, diags := walk.Read("kafka_cluster", nil); diags.One(t).Detail != reason {
			t.Errorf("%s, want %q", diags, reason)
		}
	}

	config := values{"topic": "orders", "config": map[string]string{}}
	walk.Plan(tf.Resource("kafka_topic_config"), config).Diagnostics.One(t).Expect(t, reason)
}

// The address of a cluster that the same apply creates is not known in the plan.
func TestDataSourceOfAnUnknownCluster(t *testing.T) {
	walk := acctest.New(t, values{"bootstrap_servers": acctest.Unknown}).Walk()
	if _, diags := walk.Read("kafka_cluster", nil); !strings.Contains(diags.One(t).Detail, "depends_on") {
		t.Errorf("%s", diags)
	}
}

// An action needs a connection. Without the address of the cluster, a plan cannot check it.
func TestActionWithoutAConnectionIsAnError(t *testing.T) {
	config := values{"levels": map[string]string{"root": "INFO"}}
	walk := acctest.New(t, values{"bootstrap_servers": []string{nowhere}}).Walk()
	walk.PlanAction("kafka_set_log_level", config).One(t).Expect(t, refusedDetail)
	_, diags := walk.Invoke("kafka_elect_leaders", nil)
	diags.One(t).Expect(t, "Cannot connect to Kafka. Another error says why.")

	walk = acctest.New(t, values{"bootstrap_servers": acctest.Unknown}).Walk()
	walk.PlanAction("kafka_set_log_level", config).None(t)
	_, diags = walk.Invoke("kafka_set_log_level", config)
	diags.One(t).Expect(t, "bootstrap_servers")
}

func TestNumbersThatAreNoIntegersAreExplained(t *testing.T) {
	server := provider.NewServer("test")()
	schemas, err := server.GetProviderSchema(t.Context(), &tfprotov6.GetProviderSchemaRequest{})
	if err != nil {
		t.Fatal(err)
	}
	config := func(schema *tfprotov6.Schema, set map[string]any) *tfprotov6.DynamicValue {
		objectType, _ := schema.ValueType().(tftypes.Object)
		attributes := map[string]tftypes.Value{}
		for name, attributeType := range objectType.AttributeTypes {
			attributes[name] = tftypes.NewValue(attributeType, set[name])
		}
		value, err := tfprotov6.NewDynamicValue(objectType, tftypes.NewValue(objectType, attributes))
		if err != nil {
			t.Fatal(err)
		}
		return &value
	}
	check := func(diags []*tfprotov6.Diagnostic, detail string) {
		t.Helper()
		if len(diags) != 1 || diags[0].Summary != "Invalid number" || diags[0].Detail != detail || diags[0].Attribute == nil {
			for _, d := range diags {
				t.Errorf("got %s: %s (%s), want %q", d.Summary, d.Detail, d.Attribute, detail)
			}
		}
	}
	fraction := "Got 1.5. Set an integer. To round the result of a division, use floor or ceil."
	for detail, partitions := range map[string]float64{fraction: 1.5, "Got 1e+11. The number is too large.": 1e11} {
		resource, err := server.ValidateResourceConfig(t.Context(), &tfprotov6.ValidateResourceConfigRequest{
			TypeName: "kafka_topic", Config: config(schemas.ResourceSchemas["kafka_topic"], map[string]any{"name": "orders", "partitions": partitions}),
		})
		if err != nil {
			t.Fatal(err)
		}
		check(resource.Diagnostics, detail)
	}
	data, err := server.ValidateDataResourceConfig(t.Context(), &tfprotov6.ValidateDataResourceConfigRequest{
		TypeName: "kafka_configs", Config: config(schemas.DataSourceSchemas["kafka_configs"], map[string]any{"broker_id": 1.5}),
	})
	if err != nil {
		t.Fatal(err)
	}
	check(data.Diagnostics, fraction)
}

// Terraform sends an empty id if a shell variable is not set.
func TestEmptyImportIDIsAnError(t *testing.T) {
	server := provider.NewServer("test")()
	resp, err := server.ImportResourceState(t.Context(), &tfprotov6.ImportResourceStateRequest{TypeName: "kafka_quota"})
	if err != nil {
		t.Fatal(err)
	}
	if len(resp.Diagnostics) != 1 || resp.Diagnostics[0].Summary != "Empty import id" {
		t.Errorf("got %v", resp.Diagnostics)
	}
}
