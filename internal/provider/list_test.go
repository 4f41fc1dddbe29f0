// SPDX-License-Identifier: MPL-2.0

package provider_test

import (
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func namesOf(found []acctest.Listed) []string {
	names := []string{}
	for _, object := range found {
		names = append(names, object.Name)
	}
	return names
}

// A listed resource is the same as an imported one, and its identity imports it. Several list blocks of
// one query may select the same topics.
func TestListedTopicsAreAsImported(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	prefix := testbed.UniqueName(t)
	h.Cluster.CreateTopic(t, prefix+".b", 2, 1, map[string]string{"retention.ms": "604800000"})
	h.Cluster.CreateTopic(t, prefix+"-a", 1, 3, nil)
	w := h.Walk()
	for _, typeName := range []string{"kafka_topic", "kafka_topic", "kafka_topic_config", "kafka_topic_assignment"} {
		found, diags := w.List(typeName, values{"name_prefix": prefix}, true, 0)
		diags.None(t)
		if got := namesOf(found); !reflect.DeepEqual(got, []string{prefix + "-a", prefix + ".b"}) {
			t.Fatalf("%s: the list has %q", typeName, got)
		}
		for _, object := range found {
			imported := h.Resource(typeName)
			h.Walk().ImportIdentity(imported, object.Identity).None(t)
			if !reflect.DeepEqual(object.Resource, imported.State()) {
				t.Errorf("%s %s is listed as\n%v, and imported as\n%v", typeName, object.Name, object.Resource, imported.State())
			}
		}
	}
}

func TestListSelectsTopics(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	prefix := testbed.UniqueName(t)
	one, two, internal := prefix+".one", prefix+".two", "__"+prefix
	for _, name := range []string{one, two, internal} {
		h.Cluster.CreateTopic(t, name, 1, 1, nil)
	}
	for name, c := range map[string]struct {
		filter values
		limit  int64
		want   []string
	}{
		"by prefix":              {values{"name_prefix": prefix}, 0, []string{one, two}},
		"by regular expression":  {values{"name_regex": prefix + `\..*o$`}, 0, []string{two}},
		"by both":                {values{"name_prefix": "x", "name_regex": prefix}, 0, []string{}},
		"internal ones":          {values{"name_regex": prefix, "include_internal": true}, 0, []string{one, two, internal}},
		"as many as are allowed": {values{"name_prefix": prefix}, 1, []string{one}},
	} {
		for _, includeResource := range []bool{false, true} {
			found, diags := h.Walk().List("kafka_topic", c.filter, includeResource, c.limit)
			diags.None(t)
			if got := namesOf(found); !reflect.DeepEqual(got, c.want) {
				t.Errorf("%s: the list has %q, want %q", name, got, c.want)
			}
		}
	}
}

func TestInvalidFiltersAreErrors(t *testing.T) {
	tf := acctest.New(t, values{"bootstrap_servers": []string{"localhost:1"}})
	for typeName, filter := range map[string]values{
		"kafka_topic":                 {"name_regex": "("},
		"kafka_acl":                   {"resource_type": "topic"},
		"kafka_quota":                 {"entity_type": "client_id"},
		"kafka_user_scram_credential": {"scram_mechanism": "PLAIN"},
	} {
		_, diags := tf.Walk().List(typeName, filter, false, 0)
		for name := range filter {
			if got := diags.One(t); got.Path != name {
				t.Errorf("%s: the error is at %q: %s", typeName, got.Path, got)
			}
		}
	}
}

// A topic that is deleted after it was found is not listed.
func TestTopicDeletedDuringAListIsLeftOut(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	prefix := testbed.UniqueName(t)
	for _, name := range []string{prefix + "-1", prefix + "-2", prefix + "-3"} {
		h.Cluster.CreateTopic(t, name, 1, 1, nil)
	}
	w := h.Walk()
	var once sync.Once
	h.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
		if metadata, ok := q.Body.(*kmsg.MetadataRequest); ok && len(metadata.Topics) == 3 {
			once.Do(func() { h.Cluster.DeleteTopic(t, prefix+"-2") })
		}
		return testbed.Forward()
	})
	found, diags := w.List("kafka_topic", values{"name_prefix": prefix}, true, 0)
	diags.None(t)
	if got := namesOf(found); !reflect.DeepEqual(got, []string{prefix + "-1", prefix + "-3"}) {
		t.Errorf("The list has %q", got)
	}
}

// An error is a result of its own, so that Terraform does not take it for the end of a short list. A
// cluster that cannot have such objects is a warning, because an error would end the whole query.
func TestListReportsErrors(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	away := acctest.New(t, values{"bootstrap_servers": []string{"127.0.0.1:1"}, "request_timeout": "1s"})
	h.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
		if _, ok := q.Body.(*kmsg.DescribeACLsRequest); !ok {
			return testbed.Forward()
		}
		return testbed.EditAnswer(func(response kmsg.Response) {
			testbed.SetCode(response, 0, kerr.SecurityDisabled.Code, "No Authorizer is configured.")
		})
	})
	for _, includeResource := range []bool{false, true} {
		_, diags := h.Walk().List("kafka_acl", nil, includeResource, 0)
		diags.OneWarning(t).Expect(t, "Cannot list kafka_acl resources", "The cluster does not check ACLs")
		_, diags = away.Walk().List("kafka_topic", nil, includeResource, 0)
		diags.One(t).Expect(t, "Cannot connect to Kafka")
	}
}

// Each list resource finds the objects of its type, and lists them as an import gives them.
func TestEachTypeIsListed(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	name := testbed.UniqueName(t)
	for typeName, c := range map[string]struct {
		config, filter values
		want           string
	}{
		"kafka_quota":                 {values{"entity": values{"client_id": name}, "config": values{"request_percentage": 50}}, values{"entity_type": "client-id"}, "client-id=" + name},
		"kafka_user_scram_credential": {values{"username": name, "scram_mechanism": "SCRAM-SHA-256", "password": "x"}, values{"username_prefix": name}, name + " (SCRAM-SHA-256)"},
		"kafka_client_metrics_config": {values{"name": name, "config": values{"interval.ms": "60000"}}, nil, name},
		"kafka_group_config":          {values{"group": name, "config": values{"consumer.session.timeout.ms": "50000"}}, nil, name},
		"kafka_broker_config":         {nil, nil, "broker 1"},
	} {
		if !testbed.HasResource(typeName) {
			continue
		}
		if c.config != nil {
			r := h.Create(typeName, c.config)
			defer h.Destroy(r)
		}
		found := h.List(typeName, c.filter, true)
		i := slices.Index(namesOf(found), c.want)
		if i < 0 {
			t.Errorf("%s: %q is not in the list %q", typeName, c.want, namesOf(found))
			continue
		}
		imported := h.Resource(typeName)
		h.Walk().ImportIdentity(imported, found[i].Identity).None(t)
		if !reflect.DeepEqual(found[i].Resource, imported.State()) {
			t.Errorf("%s is listed as\n%v, and imported as\n%v", typeName, found[i].Resource, imported.State())
		}
	}
}

func TestListSelectsQuotas(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	name := testbed.UniqueName(t)
	for _, entity := range []values{{"user": name}, {"client_id": name}, {"user": name, "client_id": "web"}} {
		r := h.Create("kafka_quota", values{"entity": entity, "config": values{"request_percentage": 50}})
		defer h.Destroy(r)
	}
	for _, c := range []struct {
		filter values
		want   []string
	}{
		{nil, []string{"client-id=" + name, "user=" + name, "user=" + name + ",client-id=web"}},
		{values{"entity_type": "user"}, []string{"user=" + name}},
		{values{"entity_name_prefix": name}, []string{"client-id=" + name, "user=" + name}},
	} {
		got := slices.DeleteFunc(namesOf(h.List("kafka_quota", c.filter, false)), func(listed string) bool { return !strings.Contains(listed, name) })
		if !reflect.DeepEqual(got, c.want) {
			t.Errorf("%v: the list has %q, want %q", c.filter, got, c.want)
		}
	}
}
