// SPDX-License-Identifier: MPL-2.0

package provider_test

import (
	"reflect"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// rejectConfigs replaces the configs of a topic in a response with an error.
func rejectConfigs(response kmsg.Response, topic string, err *kerr.Error) {
	if described, ok := response.(*kmsg.DescribeConfigsResponse); ok {
		for i := range described.Resources {
			if r := &described.Resources[i]; r.ResourceName == topic {
				r.ErrorCode, r.Configs = err.Code, nil
			}
		}
	}
}

func TestListsNameAnUnreadableTopicAndReturnTheOthers(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	prefix := testbed.UniqueName(t)
	first, closed, last := prefix+"-a", prefix+"-b", prefix+"-c"
	for _, name := range []string{first, closed, last} {
		h.Cluster.CreateTopic(t, name, 1, 1, nil)
	}
	h.Requests.Intercept(func(testbed.Request) testbed.Verdict {
		return testbed.EditAnswer(func(r kmsg.Response) { rejectConfigs(r, closed, kerr.TopicAuthorizationFailed) })
	})

	for suffix, want := range map[string][]string{"-[abc]": {first, last}, "-[ab]": {first}, "-[bc]": {last}} {
		found, diags := h.Walk().List("kafka_topic", values{"name_regex": prefix + suffix}, true, 2)
		diags.OneWarning(t).Expect(t, closed, "Grant DESCRIBE_CONFIGS")
		if got := namesOf(found); !slices.Equal(got, want) {
			t.Errorf("The list has %q, want %q", got, want)
		}
	}
	_, diags := h.Walk().List("kafka_topic", values{"name_prefix": closed}, true, 0)
	diags.One(t).Expect(t, closed, "Grant DESCRIBE_CONFIGS")

	got, diags := h.Walk().Read("kafka_topics", values{"name_regex": prefix})
	diags.OneWarning(t).Expect(t, closed, "Grant DESCRIBE_CONFIGS")
	for _, name := range []string{first, closed, last} {
		if config := got["topics"].(map[string]any)[name].(map[string]any)["config"]; (config == nil) != (name == closed) {
			t.Errorf("The config of %s is %v", name, config)
		}
	}
}

func TestListsHaveATopicThatOnlyOneBrokerKnows(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	topic := h.Cluster.UniqueTopic(t, 1, 1)
	h.Provider["bootstrap_servers"] = []string{h.Requests.Address(1)}
	h.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
		if q.Broker == 2 {
			return testbed.Forward()
		}
		return testbed.EditAnswer(func(response kmsg.Response) {
			rejectConfigs(response, topic, kerr.UnknownTopicOrPartition)
			if metadata, ok := response.(*kmsg.MetadataResponse); ok {
				for i := range metadata.Topics {
					if found := &metadata.Topics[i]; *found.Topic == topic {
						found.ErrorCode, found.Partitions = kerr.UnknownTopicOrPartition.Code, nil
					}
				}
			}
		})
	})

	if got := h.Read("kafka_topics", values{"name_regex": topic})["names"]; !reflect.DeepEqual(got, []any{topic}) {
		t.Errorf("kafka_topics has %v", got)
	}
	if got := namesOf(h.List("kafka_topic", values{"name_regex": topic}, true)); !slices.Equal(got, []string{topic}) {
		t.Errorf("The list has %q", got)
	}
}
