// SPDX-License-Identifier: MPL-2.0

package faults

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// documented are the error codes that Kafka 4.4 returns for the requests that factRequests lacks, according to
// org.apache.kafka.common.requests, KafkaApis and ControllerApis. The requests that open a connection
// (ApiVersions and those of SASL) are in TestConnections of the package provider.
var documented = map[kmsg.Key]string{
	kmsg.Metadata: "UNKNOWN_TOPIC_OR_PARTITION LEADER_NOT_AVAILABLE REPLICA_NOT_AVAILABLE INVALID_TOPIC_EXCEPTION TOPIC_AUTHORIZATION_FAILED LISTENER_NOT_FOUND",
	kmsg.CreateTopics: "REQUEST_TIMED_OUT INVALID_TOPIC_EXCEPTION TOPIC_AUTHORIZATION_FAILED CLUSTER_AUTHORIZATION_FAILED TOPIC_ALREADY_EXISTS INVALID_PARTITIONS " +
		"INVALID_REPLICATION_FACTOR INVALID_REPLICA_ASSIGNMENT INVALID_CONFIG NOT_CONTROLLER INVALID_REQUEST POLICY_VIOLATION THROTTLING_QUOTA_EXCEEDED",
	kmsg.DeleteTopics: "REQUEST_TIMED_OUT INVALID_TOPIC_EXCEPTION UNKNOWN_TOPIC_OR_PARTITION UNKNOWN_TOPIC_ID TOPIC_AUTHORIZATION_FAILED NOT_CONTROLLER INVALID_REQUEST " +
		"TOPIC_DELETION_DISABLED THROTTLING_QUOTA_EXCEEDED",
	kmsg.CreatePartitions: "REQUEST_TIMED_OUT INVALID_TOPIC_EXCEPTION UNKNOWN_TOPIC_OR_PARTITION TOPIC_AUTHORIZATION_FAILED INVALID_PARTITIONS INVALID_REPLICA_ASSIGNMENT " +
		"INVALID_REPLICATION_FACTOR NOT_CONTROLLER INVALID_REQUEST POLICY_VIOLATION REASSIGNMENT_IN_PROGRESS THROTTLING_QUOTA_EXCEEDED",
	kmsg.IncrementalAlterConfigs: "REQUEST_TIMED_OUT INVALID_TOPIC_EXCEPTION UNKNOWN_TOPIC_OR_PARTITION TOPIC_AUTHORIZATION_FAILED INVALID_CONFIG NOT_CONTROLLER INVALID_REQUEST POLICY_VIOLATION",
	kmsg.AlterConfigs:            "REQUEST_TIMED_OUT INVALID_TOPIC_EXCEPTION UNKNOWN_TOPIC_OR_PARTITION TOPIC_AUTHORIZATION_FAILED INVALID_CONFIG NOT_CONTROLLER INVALID_REQUEST POLICY_VIOLATION",
	kmsg.DescribeConfigs:         "INVALID_TOPIC_EXCEPTION UNKNOWN_TOPIC_OR_PARTITION TOPIC_AUTHORIZATION_FAILED INVALID_REQUEST",
	kmsg.DescribeCluster:         "MISMATCHED_ENDPOINT_TYPE UNSUPPORTED_ENDPOINT_TYPE",
	kmsg.DescribeQuorum:          "CLUSTER_AUTHORIZATION_FAILED BROKER_NOT_AVAILABLE NOT_LEADER_FOR_PARTITION UNKNOWN_TOPIC_OR_PARTITION REQUEST_TIMED_OUT",
	kmsg.AlterPartitionAssignments: "REQUEST_TIMED_OUT NOT_CONTROLLER CLUSTER_AUTHORIZATION_FAILED INVALID_REPLICA_ASSIGNMENT INVALID_REPLICATION_FACTOR UNKNOWN_TOPIC_OR_PARTITION " +
		"NO_REASSIGNMENT_IN_PROGRESS",
	kmsg.ListPartitionReassignments: "REQUEST_TIMED_OUT NOT_CONTROLLER CLUSTER_AUTHORIZATION_FAILED",
	kmsg.ElectLeaders: "REQUEST_TIMED_OUT NOT_CONTROLLER CLUSTER_AUTHORIZATION_FAILED UNKNOWN_TOPIC_OR_PARTITION INVALID_TOPIC_EXCEPTION PREFERRED_LEADER_NOT_AVAILABLE " +
		"ELIGIBLE_LEADERS_NOT_AVAILABLE ELECTION_NOT_NEEDED",
	kmsg.DescribeLogDirs:              "CLUSTER_AUTHORIZATION_FAILED KAFKA_STORAGE_ERROR",
	kmsg.UnregisterBroker:             "REQUEST_TIMED_OUT NOT_CONTROLLER CLUSTER_AUTHORIZATION_FAILED BROKER_ID_NOT_REGISTERED",
	kmsg.ListConfigResources:          "CLUSTER_AUTHORIZATION_FAILED",
	kmsg.DescribeClientQuotas:         "CLUSTER_AUTHORIZATION_FAILED INVALID_REQUEST",
	kmsg.AlterClientQuotas:            "CLUSTER_AUTHORIZATION_FAILED INVALID_REQUEST NOT_CONTROLLER REQUEST_TIMED_OUT",
	kmsg.DescribeUserSCRAMCredentials: "CLUSTER_AUTHORIZATION_FAILED",
	kmsg.AlterUserSCRAMCredentials: "CLUSTER_AUTHORIZATION_FAILED INVALID_REQUEST NOT_CONTROLLER REQUEST_TIMED_OUT UNACCEPTABLE_CREDENTIAL UNSUPPORTED_SASL_MECHANISM DUPLICATE_RESOURCE " +
		"RESOURCE_NOT_FOUND",
	kmsg.DescribeACLs: "CLUSTER_AUTHORIZATION_FAILED SECURITY_DISABLED INVALID_REQUEST",
	kmsg.CreateACLs:   "CLUSTER_AUTHORIZATION_FAILED SECURITY_DISABLED INVALID_REQUEST NOT_CONTROLLER REQUEST_TIMED_OUT",
	kmsg.DeleteACLs:   "CLUSTER_AUTHORIZATION_FAILED SECURITY_DISABLED INVALID_REQUEST NOT_CONTROLLER REQUEST_TIMED_OUT",
}

// everywhere are codes that a broker can return to any request.
const everywhere = "UNKNOWN_SERVER_ERROR"

// requestsOfTheProvider returns the keys of all values of the type api in the source of kafkaapi.
func requestsOfTheProvider(t *testing.T) (keys []kmsg.Key) {
	t.Helper()
	paths, _ := filepath.Glob("../../internal/kafkaapi/*.go") // the pattern is valid

	for _, path := range slices.DeleteFunc(paths, func(path string) bool { return strings.HasSuffix(path, "_test.go") }) {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		for node := range ast.Preorder(file) {
			if literal, ok := node.(*ast.CompositeLit); ok && literal.Type != nil && types.ExprString(literal.Type) == "api" {
				keys = append(keys, keyOf(t, literal))
			}
		}
	}
	return keys
}

func keyOf(t *testing.T, request *ast.CompositeLit) kmsg.Key {
	t.Helper()
	for _, element := range request.Elts {
		if field, ok := element.(*ast.KeyValueExpr); ok && types.ExprString(field.Key) == "key" {
			if key, err := strconv.ParseInt(types.ExprString(field.Value), 10, 16); err == nil {
				return kmsg.Key(key)
			}
		}
	}
	t.Fatal("A value of the type api has no number as its key")
	return 0
}

// Each request in the source has its codes in a table, and each code has a reaction.
func TestErrorCodesAreComplete(t *testing.T) {
	sent := append(requestsOfTheProvider(t), kmsg.DescribeCluster) // The transport sends this one by itself.
	tested := slices.AppendSeq(slices.Collect(maps.Keys(documented)), maps.Keys(factRequests))
	for _, key := range slices.Concat(sent, tested) {
		if !slices.Contains(tested, key) {
			t.Errorf("Add the error codes of %s to documented or to factRequests", key.Name())
		}
		if !slices.Contains(sent, key) {
			t.Errorf("The provider does not send %s", key.Name())
		}
	}

	for request, codes := range documented {
		for code := range strings.FieldsSeq(codes + " " + everywhere) {
			found := 0
			for _, r := range reactions {
				for _, reaction := range r.all {
					if r.request == request && slices.Contains(strings.Fields(reaction.codes), code) {
						found++
					}
				}
			}
			if found == 0 {
				t.Errorf("The table of reactions has no %s for %s", code, kmsg.NameForKey(int16(request)))
			}
		}
	}
}

// call makes the provider send one of the requests.
type call struct {
	run func() acctest.Diagnostics
	// finish checks the result with a plan. After an error, it applies again. Then it cleans up.
	finish func(failed bool)
}

// change applies one configuration after another. Without the second one, it destroys the resource.
func change(typeName string, first, second func(name string) values) func(testing.TB, *acctest.Harness) call {
	return func(t testing.TB, h *acctest.Harness) call {
		name := testbed.UniqueName(t)
		r := h.Resource(typeName)
		var to values
		if first != nil {
			h.SetUp(r, first(name))
		}
		if second != nil {
			to = second(name)
		}
		plan := h.Plan(r, to)
		plan.Diagnostics.NoErrors(t)
		return call{
			run: func() acctest.Diagnostics { return h.ApplyPlan(plan) },
			finish: func(failed bool) {
				switch {
				case failed && to != nil:
					h.Apply(r, to)
				case failed:
					h.Destroy(r)
				}
				if to == nil {
					to = first(name)
					h.Apply(r, to) // an error if it still exists
				}
				h.Empty(r, to)
				h.Destroy(r)
			},
		}
	}
}

// read reads a data source, about a topic if it has an attribute for one.
func read(typeName, topicAttribute string) func(testing.TB, *acctest.Harness) call {
	return func(t testing.TB, h *acctest.Harness) call {
		config := values{}
		if topicAttribute != "" {
			config[topicAttribute] = h.Cluster.UniqueTopic(t, 1, 1)
		}
		walk := h.Walk()
		return call{
			run: func() acctest.Diagnostics {
				_, diags := walk.Read(typeName, config)
				return diags
			},
			finish: func(bool) { h.Read(typeName, config) },
		}
	}
}

// refresh reads a resource.
func refresh(typeName string, config func(name string) values) func(testing.TB, *acctest.Harness) call {
	return func(t testing.TB, h *acctest.Harness) call {
		declared := config(testbed.UniqueName(t))
		r, walk := h.Create(typeName, declared), h.Walk()
		return call{
			run: func() acctest.Diagnostics { return walk.Refresh(r) },
			finish: func(bool) {
				h.Empty(r, declared)
				h.Destroy(r)
			},
		}
	}
}

// connect reads the cluster with a new provider.
func connect(_ testing.TB, h *acctest.Harness) call {
	return call{
		run: func() acctest.Diagnostics {
			_, diags := h.ApplyWalk().Read("kafka_cluster", nil)
			return diags
		},
		finish: func(bool) { h.Read("kafka_cluster", nil) },
	}
}

// listGroups lists the groups that have configs, as terraform query does.
func listGroups(_ testing.TB, h *acctest.Harness) call {
	walk := h.Walk()
	return call{
		run: func() acctest.Diagnostics {
			_, diags := walk.List("kafka_group_config", nil, false, 0)
			return diags
		},
		finish: func(bool) { h.List("kafka_group_config", nil, false) },
	}
}

// unregister unregisters a broker that the cluster does not have.
func unregister(_ testing.TB, h *acctest.Harness) call {
	return call{
		run: func() acctest.Diagnostics {
			_, diags := h.ApplyWalk().Invoke("kafka_unregister_broker", values{"broker_id": 99})
			return diags
		},
		finish: func(bool) {},
	}
}

// topicOf returns a topic with an attribute.
func topicOf(attribute string, value any) func(string) values {
	return func(name string) values { return values{"name": name, "deletion_protection": false, attribute: value} }
}

func replicas(brokers ...any) func(string) values {
	return topicOf("assignment", map[string]any{"0": brokers})
}

func quotaOf(rate int) func(string) values {
	return func(name string) values {
		return values{"entity": values{"user": name}, "config": values{"producer_byte_rate": rate}}
	}
}

func credentialOf(iterations int) func(string) values {
	return func(name string) values {
		return values{"username": name, "scram_mechanism": "SCRAM-SHA-256", "scram_iterations": iterations, "password_wo": "canary-password", "password_wo_version": fmt.Sprint(iterations)}
	}
}

func aclOf(name string) values {
	return values{"acl_principal": "User:" + name, "acl_operation": "Read", "acl_permission_type": "Allow", "resource_type": "Topic", "resource_name": name}
}

// calls send the requests, each with one object.
var calls = map[kmsg.Key]func(testing.TB, *acctest.Harness) call{
	kmsg.Metadata:                     read("kafka_topic", "name"),
	kmsg.DescribeConfigs:              read("kafka_configs", "topic"),
	kmsg.DescribeCluster:              connect,
	kmsg.DescribeQuorum:               read("kafka_cluster", ""),
	kmsg.DescribeLogDirs:              read("kafka_brokers", ""),
	kmsg.ListPartitionReassignments:   read("kafka_reassignments", ""),
	kmsg.DescribeACLs:                 read("kafka_acls", ""),
	kmsg.ListConfigResources:          listGroups,
	kmsg.UnregisterBroker:             unregister,
	kmsg.DescribeClientQuotas:         refresh("kafka_quota", quotaOf(1000000)),
	kmsg.DescribeUserSCRAMCredentials: refresh("kafka_user_scram_credential", credentialOf(4096)),
	kmsg.CreateTopics:                 change("kafka_topic", nil, topicOf("partitions", 1)),
	kmsg.DeleteTopics:                 change("kafka_topic", topicOf("partitions", 1), nil),
	kmsg.CreatePartitions:             change("kafka_topic", topicOf("partitions", 1), topicOf("partitions", 2)),
	kmsg.IncrementalAlterConfigs:      change("kafka_topic", topicOf("config", values{}), topicOf("config", values{"retention.ms": "86400000"})),
	kmsg.AlterConfigs:                 change("kafka_topic", topicOf("config", values{}), topicOf("config", values{"retention.ms": "86400000"})),
	kmsg.AlterPartitionAssignments:    change("kafka_topic", replicas(1, 2), replicas(1, 3)),
	kmsg.ElectLeaders:                 change("kafka_topic", replicas(1, 2), replicas(2, 1)),
	kmsg.AlterClientQuotas:            change("kafka_quota", quotaOf(1000000), quotaOf(2000000)),
	kmsg.AlterUserSCRAMCredentials:    change("kafka_user_scram_credential", credentialOf(4096), credentialOf(5000)),
	kmsg.CreateACLs:                   change("kafka_acl", nil, aclOf),
	kmsg.DeleteACLs:                   change("kafka_acl", aclOf, nil),
}

// injected is the message of the broker in the responses.
const injected = "injected by the test"

// trial puts an error code into the responses to a request.
type trial struct {
	request kmsg.Key
	level   int
	code    *kerr.Error
	// made is set if the broker makes the change anyway, lasts if all responses have the code and not only
	// the first one.
	made, lasts bool
	want        outcome
	says        []string
}

// trials returns those for one code of a reaction. Only the first code of each reaction is tried for as long
// as the provider repeats the request.
func (r reaction) trials(t trial, first bool) []trial {
	t.want, t.says = r.does, []string{r.says}
	made, lasts := t, t
	made.made = true
	lasts.lasts, lasts.want, lasts.says = true, fails, []string{cmp.Or(r.says, t.code.Message)}
	switch r.does {
	case fails:
		t.says = append(t.says, t.code.Message)
	case succeeds:
		t.lasts = true
	case isDone:
		return []trial{made}
	case repeats:
		if t.says = nil; first {
			return []trial{t, lasts}
		}
	case readsBack:
		return []trial{t, made, lasts}
	}
	return []trial{t}
}

func (r trial) inject(h *acctest.Harness) (stop func()) {
	var seen atomic.Bool
	return h.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
		if q.Key != int16(r.request) || seen.Swap(true) && !r.lasts {
			return testbed.Forward()
		}
		if !r.made {
			if response := testbed.Rejection(q.Body, r.level, r.code.Code, injected); response != nil {
				return testbed.Answer(response)
			}
		}
		return testbed.EditAnswer(func(response kmsg.Response) { testbed.SetCode(response, r.level, r.code.Code, injected) })
	})
}

func (r trial) run(t *testing.T) {
	t.Helper()
	h := acctest.NewHarness(t, testbed.Shared(t))
	h.Provider["plan_validation"] = "off"
	if r.lasts {
		h.Provider["request_timeout"] = "3s"
	}
	if r.request == kmsg.AlterConfigs {
		h.Requests.Intercept(withoutIncremental)
	}
	c := calls[r.request](t, h)
	h.Requests.Reset()
	stop := r.inject(h)
	diags := c.run()
	stop()
	if h.Requests.Count(int16(r.request)) == 0 {
		t.Fatalf("The provider did not send the request:\n%s", h.Requests)
	}
	if r.want == fails {
		diags.One(t)
	} else {
		diags.NoErrors(t)
	}
	diags.Expect(t, r.says...)
	if r.want == readsBack && !readsAfter(h.Requests.Requests(), r.request) {
		t.Errorf("The provider does not read whether Kafka has made the change:\n%s", h.Requests)
	}
	for _, q := range h.Requests.Requests() {
		_, isFact := factRequests[kmsg.Key(q.Key)]
		if _, known := documented[kmsg.Key(q.Key)]; !known && !isFact && q.Key != int16(kmsg.ApiVersions) {
			t.Errorf("The table of reactions lacks the request %s", q)
		}
	}
	c.finish(r.want == fails)
}

// TestErrorCodes injects each code of the table into the responses of real brokers.
func TestErrorCodes(t *testing.T) {
	t.Parallel()
	codes := codesByName()
	for _, r := range reactions {
		for _, reaction := range r.all {
			for i, name := range strings.Fields(reaction.codes) {
				t.Run(fmt.Sprintf("%s/%s", kmsg.NameForKey(int16(r.request)), name), func(t *testing.T) {
					testbed.NeedsRequest(t, r.request)
					if name == "TOPIC_ALREADY_EXISTS" {
						testbed.Needs(t, testbed.PromptDeletion) // otherwise the code can mean that a deletion has not ended
					}
					t.Parallel()
					for _, one := range reaction.trials(trial{request: r.request, level: r.level, code: codes[name]}, i == 0) {
						one.run(t)
					}
				})
			}
		}
	}
}

// readsAfter reports whether another request follows the first one with this key.
func readsAfter(requests []testbed.Request, key kmsg.Key) bool {
	next := 1 + slices.IndexFunc(requests, func(q testbed.Request) bool { return q.Key == int16(key) })
	return next < len(requests) && requests[next].Key != int16(key)
}

// withoutIncremental hides IncrementalAlterConfigs, as in Kafka before 2.3.
func withoutIncremental(q testbed.Request) testbed.Verdict {
	if q.Key != int16(kmsg.ApiVersions) {
		return testbed.Forward()
	}
	return testbed.EditAnswer(func(response kmsg.Response) {
		versions := response.(*kmsg.ApiVersionsResponse)
		versions.ApiKeys = slices.DeleteFunc(versions.ApiKeys, func(k kmsg.ApiVersionsResponseApiKey) bool { return k.ApiKey == int16(kmsg.IncrementalAlterConfigs) })
	})
}
