// SPDX-License-Identifier: MPL-2.0

package platforms_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/platformprofile"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// The timeout of the update is 24 hours. If the provider waited for it, the interrupt would end the apply.
func TestDroppedConfigEndsTheUpdate(t *testing.T) {
	h := newHarness(t, platformprofile.Redpanda)
	r := h.Create("kafka_topic", h.declare(configs{}))

	p := h.Plan(r, h.declare(configs{"min.insync.replicas": "1"}))
	p.Diagnostics.Expect(t, "may ignore", "min.insync.replicas")

	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	defer time.AfterFunc(time.Minute, interrupt).Stop()
	h.Context = ctx
	h.ApplyPlan(p).One(t).Expect(t, `min.insync.replicas is not set although "1" was written`, "remove it from the configuration")
	r.ExpectState(t, "config", configs{})
}

func TestDroppedConfigOfANewTopicIsNamed(t *testing.T) {
	h := newHarness(t, platformprofile.Redpanda)
	declared := configs{"segment.jitter.ms": "3600000", "retention.ms": "604800001"}
	standalone := values{"topic": h.topic, "config": declared}
	h.Plan(h.Resource("kafka_topic_config"), standalone).Diagnostics.Expect(t, "may ignore", "segment.jitter.ms")

	p := h.Plan(h.Resource("kafka_topic"), h.declare(declared))
	p.Diagnostics.Expect(t, "may ignore", "segment.jitter.ms")
	h.ApplyPlan(p).Warnings().Expect(t, "may ignore", "segment.jitter.ms", "The topic was created")

	h.Plan(h.Resource("kafka_topic_config"), standalone).Diagnostics.Expect(t, "may ignore", "segment.jitter.ms")
}

func TestConfigThatIsReportedAsDefaultSettles(t *testing.T) {
	for _, action := range []acctest.Action{acctest.Create, acctest.Update} {
		t.Run(string(action), func(t *testing.T) {
			h := newHarness(t, platformprofile.Redpanda)
			r := h.Resource("kafka_topic")
			if action == acctest.Update {
				h.SetUp(r, h.declare(configs{"compression.type": "zstd"}))
			}

			config := h.declare(configs{"compression.type": "producer"}).With("timeouts", values{"update": "1m"})
			h.Apply(r, config).None(t)
			h.Empty(r, config)
			h.Empty(r, config) // from the state that the first refresh wrote

			h.ChangeConfigs(acctest.Topic(h.topic), acctest.Change{"compression.type": "gzip"})
			h.Plan(r, config).Expect(t, acctest.Update, "config", configs{"compression.type": "producer"})
		})
	}
}

func TestReorderedPolicySettles(t *testing.T) {
	h := newHarness(t, platformprofile.Redpanda)
	r := h.Resource("kafka_topic")
	both := configs{"cleanup.policy": "delete,compact"}
	for _, declared := range []configs{both, {"cleanup.policy": "compact"}, both} {
		h.Apply(r, h.declare(declared)).NoErrors(t)
		h.ExpectConfigs(acctest.Topic(h.topic), declared)
		h.Empty(r, h.declare(declared))
	}

	imported := h.Resource("kafka_topic_config")
	h.Walk().Import(imported, h.topic).NoErrors(t)
	h.Empty(imported, values{"topic": h.topic, "config": both})
}

func TestAddedConfigStays(t *testing.T) {
	for _, c := range []struct {
		platform   platformprofile.Profile
		key, value string
		validates  bool
	}{
		{platformprofile.AutoMQ, "min.insync.replicas", "1", true},
		{platformprofile.MSKServerless, "segment.bytes", "134217728", false},
	} {
		t.Run(c.platform.Name+"/kafka_topic", func(t *testing.T) {
			h := newHarness(t, c.platform)
			r := h.Resource("kafka_topic")
			for i, compression := range []string{"zstd", "gzip"} {
				config := h.declare(configs{"compression.type": compression})
				said := h.Apply(r, config)
				if i == 0 && !c.validates {
					said = said.BesidesWarning(t, "Kafka did not validate this plan")
				}
				said.None(t)
				h.ExpectConfigs(acctest.Topic(h.topic), configs{"compression.type": compression, c.key: c.value})
				h.Empty(r, config)
			}

			t.Log("A config that is set later is still drift.")
			h.ChangeConfigs(acctest.Topic(h.topic), acctest.Change{"flush.ms": "9000"})
			h.Apply(r, h.declare(configs{})).None(t)
			h.ExpectConfigs(acctest.Topic(h.topic), configs{c.key: c.value})
		})

		t.Run(c.platform.Name+"/kafka_topic_config in the same apply", func(t *testing.T) {
			h := newHarness(t, c.platform)
			all := []*acctest.Resource{h.Resource("kafka_topic"), h.Resource("kafka_topic_config")}
			wanted := []values{{"name": h.topic}, {"topic": h.topic, "config": configs{"compression.type": "zstd"}}}
			h.ApplyTogether(all, wanted, []int{0, 1}, []int{0, 1})
			h.Empty(all[1], wanted[1])

			h.Destroy(all[1])
			h.ExpectConfigs(acctest.Topic(h.topic), configs{c.key: c.value})
		})
	}
}

// gateway gives each new topic a retention, and passes everything else on.
type gateway struct{ retention string }

func (g gateway) Imitate(e *testbed.Exchange) {
	if request, ok := e.Request.(*kmsg.CreateTopicsRequest); ok {
		request.Topics[0].Configs = []kmsg.CreateTopicsRequestTopicConfig{{Name: "retention.ms", Value: &g.retention}}
	}
}

// Behind a gateway, the cluster looks like Apache Kafka. The response to the create shows the retention as set.
func TestRetentionThatAGatewayAddsStays(t *testing.T) {
	const year = "31536000000"
	h := newHarness(t, platformprofile.Profile{})
	h.Requests.Imitate(gateway{retention: year})

	r, config := h.Resource("kafka_topic"), h.declare(configs{})
	h.Apply(r, config).None(t)
	h.Empty(r, config)
	h.ExpectConfigs(acctest.Topic(h.topic), configs{"retention.ms": year})
}

func TestLockedConfigHasARemedy(t *testing.T) {
	h := newHarness(t, platformprofile.MSKServerless)
	h.Cluster.CreateTopic(t, h.topic, 1, 3, configs{"segment.bytes": "134217728", "cleanup.policy": "delete"})
	declared := configs{"cleanup.policy": "delete", "compression.type": "zstd"}

	imported := h.Resource("kafka_topic")
	h.Walk().Import(imported, h.topic).NoErrors(t)
	h.Plan(imported, h.declare(declared)).Diagnostics.One(t).Expect(t, `"segment.bytes" to unmanaged_keys`)
	kept := h.Plan(imported, h.declare(declared).With("unmanaged_keys", []string{"segment.bytes"}))
	kept.Diagnostics.OneWarning(t).Expect(t, "segment.bytes", "keep their values")
	h.ApplyPlan(kept).OneWarning(t).Expect(t, "keep their values")

	r, config := h.Resource("kafka_topic_config"), values{"topic": h.topic, "config": declared}
	h.Plan(r, config).Diagnostics.Errors().Expect(t, "Risk: overwrite:"+h.topic, `"segment.bytes" to unmanaged_keys`)
	h.Accepting("overwrite:"+h.topic).Plan(r, config).Diagnostics.One(t).Expect(t, `"segment.bytes" to unmanaged_keys`)
	config = config.With("unmanaged_keys", []string{"segment.bytes"})
	h.Apply(r, config).None(t)

	h.Plan(r, config.With("config", configs{})).Diagnostics.One(t).Expect(t, `"cleanup.policy"`, "declare it again")
	h.Plan(r, nil).Diagnostics.One(t).Expect(t, "terraform state rm ADDRESS")
}

// withRecords creates a kafka_topic that has young records.
func (h harness) withRecords(t *testing.T, config configs) *acctest.Resource {
	t.Helper()
	r := h.Create("kafka_topic", h.declare(config))
	h.Cluster.WaitTopic(t, h.topic, 1)
	h.Cluster.ProduceAged(t, h.topic, 0, 20, 0)
	return r
}

func TestSizeLimitStopsWithoutSizes(t *testing.T) {
	for _, platform := range []platformprofile.Profile{
		platformprofile.ConfluentCloud, platformprofile.ConfluentServer, platformprofile.MSKServerless, platformprofile.WarpStream,
	} {
		t.Run(platform.Name, func(t *testing.T) {
			h := newHarness(t, platform)
			r, limited := h.withRecords(t, configs{}), h.declare(configs{"retention.bytes": "1073741824"})

			stop := h.Plan(r, limited).Diagnostics.Stop(t, "unread_data_loss:"+h.topic)
			stop.Expect(t, "tools of your platform")
			if strings.Contains(stop.Detail, "DESCRIBE on Cluster") {
				t.Errorf("The error asks for a grant that the principal has: %s", stop)
			}

			h.Accepting("unread_data_loss:"+h.topic).Apply(r, limited).NoErrors(t)
			h.Empty(r, limited)
		})
	}
}

func TestResetOfARetentionStopsWithHiddenBrokerConfigs(t *testing.T) {
	h := newHarness(t, platformprofile.MSKServerless)
	r := h.withRecords(t, configs{"retention.ms": "86400000"})

	stops := h.Plan(r, h.declare(configs{})).Diagnostics.Errors()
	stops.Expect(t, "Risk: data_loss:"+h.topic, "an inherited value is unknown", "Declare the config")
	if strings.Contains(stops.String(), "DESCRIBE_CONFIGS") {
		t.Errorf("The error asks for a grant that cannot help: %s", stops)
	}

	h.Apply(r, h.declare(configs{"retention.ms": "604800000"})).None(t)
}
