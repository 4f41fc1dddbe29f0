// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	configspart "github.com/kafka-layout/terraform-provider-kafka/internal/resources/configs"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

type privateState map[string][]byte

func (p privateState) GetKey(_ context.Context, key string) ([]byte, diag.Diagnostics) {
	return p[key], nil
}

func (p privateState) SetKey(_ context.Context, key string, value []byte) diag.Diagnostics {
	p[key] = value
	return nil
}

// optional is a topic whose config attribute may be absent, as in a resource that manages more than
// configs. Its methods plan, apply and refresh like Terraform, and fail the test if there is an error
// or an unexpected warning.
type optional struct {
	bench
	part    *configspart.Part
	request configspart.Request
	// warnsWithoutConfig is set if a plan without config must name the configs that stay in effect.
	warnsWithoutConfig bool
}

func newOptional(t *testing.T, own configs) *optional {
	t.Helper()
	b := newBench(t, own)
	run := &runstate.Run{Kafka: kafkaapi.NewClient(kafkaapi.Options{BootstrapServers: b.rec.BootstrapServers()})}
	t.Cleanup(func() { _ = run.Kafka.Close() })
	part, private := &configspart.Part{Run: run, Rules: configspart.TopicRules(run), Optional: true}, privateState{}
	return &optional{bench: b, part: part, request: configspart.Request{Entity: kafkaapi.Topic(b.topic), Private: private, Remember: private}}
}

func (o *optional) check(diags diag.Diagnostics) {
	o.t.Helper()
	if len(diags) > 0 {
		o.t.Fatal(diags)
	}
}

func (o *optional) create(config types.Map) {
	o.t.Helper()
	var diags diag.Diagnostics
	o.request.Creates, o.request.Config.Config, o.request.Plan.Config = true, config, types.MapUnknown(types.StringType)
	if !config.IsNull() { // otherwise the resource plans an unknown value
		if o.request.Plan, diags = o.part.PlanCreate(o.t.Context(), o.request); diags.HasError() {
			o.t.Fatal(diags)
		}
	}
	o.request.State, diags = o.part.Apply(o.t.Context(), o.request)
	o.check(diags)
	o.request.Creates = false
}

func (o *optional) plan(config types.Map) types.Map {
	o.t.Helper()
	var diags diag.Diagnostics
	o.request.Config.Config = config
	o.request.Plan, diags = o.part.PlanUpdate(o.t.Context(), o.request)
	if o.warnsWithoutConfig && config.IsNull() {
		title := fmt.Sprintf("Configs of topic %q are no longer declared, and stay in effect", o.topic)
		if len(diags) == 0 || diags[0].Severity() != diag.SeverityWarning || diags[0].Summary() != title {
			o.t.Fatalf("The plan has %v, want the warning %q", diags, title)
		}
		diags = diags[1:]
	}
	o.check(diags)
	return o.request.Plan.Config
}

// apply plans again with the configuration as it is known then.
func (o *optional) apply(config types.Map) {
	o.t.Helper()
	o.plan(config)
	var diags diag.Diagnostics
	o.request.State, diags = o.part.Apply(o.t.Context(), o.request)
	o.check(diags)
}

func (o *optional) refresh() types.Map {
	o.t.Helper()
	state, diags := o.part.Refresh(o.t.Context(), o.request)
	o.check(diags)
	o.request.State = *state
	return state.Config
}

// mapOf returns a config attribute. A nil value is a null element.
func mapOf(config values) types.Map {
	elements := map[string]attr.Value{}
	for key, value := range config {
		elements[key] = types.StringNull()
		if text, ok := value.(string); ok {
			elements[key] = types.StringValue(text)
		}
	}
	return types.MapValueMust(types.StringType, elements)
}

var absent = types.MapNull(types.StringType)

// Without a config attribute, state shows the configs of the topic, and no plan changes them, also if
// they are changed outside Terraform.
func TestAbsentOptionalConfigIsNotManaged(t *testing.T) {
	o := newOptional(t, configs{"segment.ms": "3600000"})
	o.create(absent)
	for _, now := range []string{"3600000", "7200000"} {
		o.outside(map[string]any{"segment.ms": now})
		want := mapOf(values{"segment.ms": now})
		if state, planned := o.refresh(), o.plan(absent); !state.Equal(want) || !planned.Equal(want) {
			t.Errorf("State has %s, planned is %s, want %s", state, planned, want)
		}
		o.apply(absent)
	}
	if o.part.Run.Managed(runstate.ConfigsKey(o.request.Entity)).IsOwned() {
		t.Error("The plan claims the configs, so kafka_topic_config could not manage them")
	}
	o.quiet()
}

// The config attribute of a resource is changed, removed or added.
func TestOptionalConfigIsManagedWhilePresent(t *testing.T) {
	flush, segment := mapOf(values{"flush.ms": "5000"}), mapOf(values{"segment.ms": "3600000"})
	for name, c := range map[string]struct {
		applied, next, planned types.Map
		// left are the configs of the topic afterwards.
		left configs
	}{
		"removed":                 {flush, absent, flush, configs{"flush.ms": "5000"}},
		"emptied":                 {flush, mapOf(nil), mapOf(nil), configs{}},
		"an empty one is removed": {mapOf(nil), absent, mapOf(nil), configs{}},
		"added":                   {absent, flush, flush, configs{"flush.ms": "5000"}},
		"added as it is":          {absent, segment, segment, configs{"segment.ms": "3600000"}},
		"another spelling":        {flush, mapOf(values{"flush.ms": "05000"}), flush, configs{"flush.ms": "5000"}},
		"a null element":          {flush, mapOf(values{"flush.ms": "5000", "segment.ms": nil}), flush, configs{"flush.ms": "5000"}},
		"unknown":                 {flush, types.MapUnknown(types.StringType), types.MapUnknown(types.StringType), configs{"flush.ms": "5000"}},
	} {
		t.Run(name, func(t *testing.T) {
			own := configs{}
			if c.applied.IsNull() {
				own["segment.ms"] = "3600000"
			}
			o := newOptional(t, own)
			o.create(c.applied)
			o.warnsWithoutConfig = len(c.applied.Elements()) > 0
			if planned := o.plan(c.next); !planned.Equal(c.planned) {
				t.Errorf("Planned %s, want %s", planned, c.planned)
			}
			if c.next.IsUnknown() {
				c.next = absent // an unknown attribute may turn out to be null
			}
			o.apply(c.next)
			o.has(c.left)
			if state, again := o.refresh(), o.plan(c.next); !again.Equal(state) {
				t.Errorf("State has %s, and the next plan is %s", state, again)
			}
		})
	}
}

// An import plans no change of the configs, whether they are declared as they are or not at all.
func TestImportOfOptionalConfigPlansNoChange(t *testing.T) {
	for name, own := range map[string]configs{"with configs": {"segment.ms": "3600000"}, "without configs": {}} {
		t.Run(name, func(t *testing.T) {
			o := newOptional(t, own)
			if diags := configspart.ImportState(t.Context(), o.request.Remember); diags.HasError() {
				t.Fatal(diags)
			}
			state, declared := o.refresh(), values{}
			for key, value := range own {
				declared[key] = value
			}
			if planned := o.plan(absent); !planned.Equal(state) {
				t.Errorf("State has %s, planned without config is %s", state, planned)
			}
			if planned := o.plan(mapOf(declared)); len(own) > 0 && !planned.Equal(state) {
				t.Errorf("State has %s, planned as declared is %s", state, planned)
			}
			o.quiet()
		})
	}
}
