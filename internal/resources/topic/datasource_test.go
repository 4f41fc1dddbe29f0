// SPDX-License-Identifier: MPL-2.0

package topic_test

import (
	"encoding/base64"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// described returns topics as kadm describes them, in the form of the data source kafka_topics.
func described(t testing.TB, admin *kadm.Client, names []string) values {
	t.Helper()
	found, err := admin.ListTopics(t.Context(), names...)
	if err != nil {
		t.Fatal(err)
	}
	configs, err := admin.DescribeTopicConfigs(t.Context(), names...)
	if err != nil {
		t.Fatal(err)
	}
	dirs, err := admin.DescribeAllLogDirs(t.Context(), found.TopicsSet())
	if err != nil {
		t.Fatal(err)
	}
	all := values{}
	for name, topic := range found {
		assignment, sizes := values{}, values{}
		for _, p := range topic.Partitions {
			assignment[strconv.Itoa(int(p.Partition))] = numbers(p.Replicas)
			sizes[strconv.Itoa(int(p.Partition))] = int64(0)
		}
		all[name] = map[string]any{
			"topic_id": base64.RawURLEncoding.EncodeToString(topic.ID[:]), "partitions": int64(len(topic.Partitions)), "replication_factor": int64(topic.Partitions.NumReplicas()),
			"assignment": map[string]any(assignment), "sizes": map[string]any(sizes), "config": map[string]any{},
		}
	}
	for _, broker := range dirs {
		broker.EachPartition(func(p kadm.DescribedLogDirPartition) {
			sizes, key := all[p.Topic].(map[string]any)["sizes"].(map[string]any), strconv.Itoa(int(p.Partition))
			sizes[key] = max(sizes[key].(int64), p.Size)
		})
	}
	for _, c := range configs {
		for _, config := range c.Configs {
			if config.Source == kmsg.ConfigSourceDynamicTopicConfig {
				all[c.Name].(map[string]any)["config"].(map[string]any)[config.Key] = *config.Value
			}
		}
	}
	return all
}

func numbers(ids []int32) []any {
	all := make([]any, 0, len(ids))
	for _, id := range ids {
		all = append(all, int64(id))
	}
	return all
}

func TestTopicsAreAsAnotherClientDescribesThem(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	names := h.Cluster.UniqueTopics(t, testbed.ManyTopics())
	prefix, _ := strings.CutSuffix(names[0], "-0")
	large, placed := prefix+"-large", prefix+"-placed"
	h.Cluster.CreateTopic(t, large, 2, 3, map[string]string{"retention.ms": "3600000", "flush.ms": "1000"})
	h.Cluster.CreateTopic(t, placed, 3, 1, nil)
	h.Cluster.Produce(t, large, 1, 1<<20)
	names = append(names, large, placed)
	slices.Sort(names)

	got := h.Read("kafka_topics", values{"name_regex": "^" + prefix + "-"})
	want := described(t, kadm.NewClient(h.Client), names)
	if !reflect.DeepEqual(got["names"], anys(names)) || got["id"] != strconv.Itoa(len(names)) {
		t.Errorf("The names are %v, want %v", got["names"], names)
	}
	for _, name := range names {
		if found := got["topics"].(map[string]any)[name]; !reflect.DeepEqual(found, want[name]) {
			t.Errorf("Topic %s is\n%v, want\n%v", name, found, want[name])
		}
	}
	for i, element := range got["list"].([]any) {
		topic := want[names[i]].(map[string]any)
		if !reflect.DeepEqual(element, map[string]any{
			"topic_name": names[i], "partitions": topic["partitions"], "replication_factor": topic["replication_factor"], "config": topic["config"],
		}) {
			t.Errorf("Element %d of the list is %v, want %v", i, element, topic)
		}
	}
	if n := len(h.Requests.Requests()); n > 15 {
		t.Errorf("%d requests:\n%s", n, h.Requests)
	}
}

func anys(names []string) []any {
	all := make([]any, 0, len(names))
	for _, name := range names {
		all = append(all, name)
	}
	return all
}

func TestTopicIsAsAnotherClientDescribesIt(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	name := testbed.UniqueName(t)
	h.Cluster.CreateTopic(t, name, 3, 2, map[string]string{"flush.ms": "1000"})
	admin := kadm.NewClient(h.Client)
	found, err := admin.ListTopics(t.Context(), name)
	if err != nil {
		t.Fatal(err)
	}
	want := described(t, admin, []string{name})[name].(map[string]any)
	delete(want, "sizes")
	leaders, inSync := map[string]any{}, map[string]any{}
	for _, p := range found[name].Partitions {
		key := strconv.Itoa(int(p.Partition))
		leaders[key], inSync[key] = int64(p.Leader), numbers(slices.Sorted(slices.Values(p.ISR)))
	}
	want["id"], want["name"], want["leaders"], want["in_sync_replicas"] = name, name, leaders, inSync
	if got := h.Read(kafkaTopic, values{"name": name}); !reflect.DeepEqual(map[string]any(got), want) {
		t.Errorf("Read %v, want %v", got, want)
	}

	h.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
		return testbed.EditAnswer(func(response kmsg.Response) {
			if metadata, is := response.(*kmsg.MetadataResponse); is {
				for i := range metadata.Topics[0].Partitions {
					metadata.Topics[0].Partitions[i].Leader, metadata.Topics[0].Partitions[i].ISR = -1, nil
				}
			}
		})
	})
	for key := range leaders {
		leaders[key], inSync[key] = nil, []any{}
	}
	if got := h.Read(kafkaTopic, values{"name": name}); !reflect.DeepEqual(map[string]any(got), want) {
		t.Errorf("Read partitions without leaders as %v, want %v", got, want)
	}
}

func TestMissingTopicIsAnErrorOfTheName(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	_, diags := h.Walk().Read(kafkaTopic, values{"name": "missing"})
	if d := diags.One(t); d.Path != "name" {
		t.Errorf("The error is at %q", d.Path)
	}
	diags.Expect(t, `Cannot read topic "missing"`, "the topic does not exist", "set depends_on")
}

func TestTopicsOfAnExpression(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	prefix := "__" + testbed.UniqueName(t)
	h.Cluster.CreateTopic(t, prefix, 1, 1, nil)
	for _, c := range []struct {
		config values
		want   []any
	}{
		{values{"name_regex": prefix + "$"}, []any{}},
		{values{"name_regex": prefix + "$", "include_internal": true}, []any{prefix}},
		{values{"name_regex": "^" + prefix[2:], "include_internal": true}, []any{}},
	} {
		if got := h.Read("kafka_topics", c.config); !reflect.DeepEqual(got["names"], c.want) {
			t.Errorf("%v selects %v, want %v", c.config, got["names"], c.want)
		}
	}
	_, diags := h.Walk().Read("kafka_topics", values{"name_regex": "(?!a)"})
	diags.One(t).Expect(t, "Invalid regular expression", "invalid or unsupported Perl syntax")
}
