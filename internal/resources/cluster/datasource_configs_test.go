// SPDX-License-Identifier: MPL-2.0

package cluster_test

import (
	"cmp"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

type values = acctest.Values

func TestConfigsAreAsAnotherClientDescribesThem(t *testing.T) {
	testbed.Needs(t, testbed.GroupConfigs)
	h := acctest.NewHarness(t, testbed.Shared(t))
	name := testbed.UniqueName(t)
	h.Cluster.CreateTopic(t, name, 1, 1, map[string]string{"retention.ms": "3600000", "leader.replication.throttled.replicas": ""})
	for _, e := range []acctest.Entity{acctest.Group(name), acctest.ClientMetrics(name)} {
		key, value := "consumer.session.timeout.ms", "50000"
		if e == acctest.ClientMetrics(name) {
			key, value = "metrics", "org.apache."
		}
		h.ChangeConfigs(e, acctest.Change{key: value})
		defer h.ChangeConfigs(e, acctest.Change{key: nil})
	}
	for _, c := range []struct {
		config values
		entity kmsg.ConfigResourceType
		name   string
	}{
		{values{"topic": name}, kmsg.ConfigResourceTypeTopic, name},
		{values{"broker_id": 1}, kmsg.ConfigResourceTypeBroker, "1"},
		{values{"cluster_default": true}, kmsg.ConfigResourceTypeBroker, ""},
		{values{"group": name}, kmsg.ConfigResourceTypeGroupConfig, name},
		{values{"client_metrics": name}, kmsg.ConfigResourceTypeClientMetrics, name},
	} {
		want := describedConfigs(t, h, c.entity, c.name)
		got := h.Read("kafka_configs", c.config)["entries"].(map[string]any)
		if len(got) != len(want) {
			t.Errorf("%v has %d configs, want %d", c.config, len(got), len(want))
		}
		for key := range want {
			if !reflect.DeepEqual(got[key], want[key]) {
				t.Errorf("%v has %s =\n%v, want\n%v", c.config, key, got[key], want[key])
			}
		}
	}
}

// Brokers do not return secrets, but the provider does not rely on it.
func TestSensitiveValuesAreNotInState(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	const secret = "hunter2"
	text := secret
	h.Requests.Intercept(func(testbed.Request) testbed.Verdict {
		return testbed.EditAnswer(func(response kmsg.Response) {
			if described, is := response.(*kmsg.DescribeConfigsResponse); is {
				c := &described.Resources[0].Configs[0]
				c.Name, c.Value, c.IsSensitive = "plugin.password", &text, true
				c.ConfigSynonyms = []kmsg.DescribeConfigsResponseResourceConfigConfigSynonym{{Name: c.Name, Value: &text}}
			}
		})
	})
	got := h.Read("kafka_configs", values{"broker_id": 1})
	entry := got["entries"].(map[string]any)["plugin.password"].(map[string]any)
	if entry["sensitive"] != true || len(entry["synonyms"].([]any)) != 1 || strings.Contains(fmt.Sprint(got), secret) {
		t.Errorf("The state has %v", entry)
	}
}

func TestErrorsOfConfigsAreAtTheEntity(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	for _, c := range []struct {
		config values
		path   string
		texts  []string
	}{
		{values{"topic": "missing"}, "topic", []string{`Cannot read the configs of topic "missing"`, "Check the name"}},
		{values{"broker_id": 99}, "broker_id", []string{"Cannot read the configs of broker 99", "Start broker 99, or correct its id"}},
		{values{"cluster_default": false}, "cluster_default", []string{`must be "true"`}},
		{values{}, "", []string{"Exactly one of these attributes must be configured"}},
		{values{"topic": "orders", "group": "orders"}, "topic", []string{"Exactly one of these attributes must be configured"}},
	} {
		_, diags := h.Walk().Read("kafka_configs", c.config)
		if diags.Expect(t, c.texts...); diags.One(t).Path != c.path {
			t.Errorf("%v is an error at %q, want %q", c.config, diags[0].Path, c.path)
		}
	}
}

// describedConfigs returns the response of broker 1 in the form of the data source.
func describedConfigs(t *testing.T, h *acctest.Harness, entity kmsg.ConfigResourceType, name string) map[string]any {
	t.Helper()
	request, resource := kmsg.NewPtrDescribeConfigsRequest(), kmsg.NewDescribeConfigsRequestResource()
	resource.ResourceType, resource.ResourceName = entity, name
	request.Resources, request.IncludeSynonyms, request.IncludeDocumentation = append(request.Resources, resource), true, true
	response, err := request.RequestWith(t.Context(), h.Client.Broker(1))
	if err != nil {
		t.Fatal(err)
	}
	text := func(s *string) any {
		if s == nil {
			return nil
		}
		return *s
	}
	// kmsg leaves out the beginning of two sources that Kafka's own admin client calls dynamic.
	inFull := map[string]string{"group": "dynamic_group", "client_metrics": "dynamic_client_metrics"}
	word := func(name string) string {
		short := strings.ToLower(strings.TrimSuffix(name, "_CONFIG"))
		return cmp.Or(inFull[short], short)
	}
	all := map[string]any{}
	for _, c := range response.Resources[0].Configs {
		synonyms := []any{}
		for _, s := range c.ConfigSynonyms {
			synonyms = append(synonyms, map[string]any{"name": s.Name, "value": text(s.Value), "source": word(s.Source.String())})
		}
		all[c.Name] = map[string]any{
			"value": text(c.Value), "source": word(c.Source.String()), "type": word(c.ConfigType.String()), "sensitive": c.IsSensitive, "read_only": c.ReadOnly,
			"documentation": text(c.Documentation), "synonyms": synonyms,
		}
	}
	return all
}
