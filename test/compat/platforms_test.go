// SPDX-License-Identifier: MPL-2.0

package compat

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// api is an API that older versions lack, and its use in the provider.
type api struct {
	key     kmsg.Key
	version int16
	purpose string
}

func (a *api) String() string {
	return fmt.Sprintf("%s (%d) version %d: %s", a.key.Name(), a.key, a.version, a.purpose)
}

var (
	incremental = &api{kmsg.IncrementalAlterConfigs, 0, "changes single keys (KIP-339, Kafka 2.3)"}
	keyTypes    = &api{kmsg.DescribeConfigs, 3, "tells the types of keys (KIP-569, Kafka 2.6)"}
	countless   = &api{kmsg.CreateTopics, 4, "creates topics with the cluster's counts (KIP-464, Kafka 2.4)"}
	registered  = &api{kmsg.DescribeCluster, 2, "tells brokers that are down from brokers that are gone (KIP-1073, Kafka 4.0)"}
)

var reassignments = &api{kmsg.AlterPartitionAssignments, 0, "moves replicas (KIP-455, Kafka 2.4)"}

var everything = []*api{incremental, keyTypes, countless, registered, reassignments}

// platform is a Kafka version and mode.
type platform struct {
	name    string
	options testbed.Options
	lacks   []*api
	// badValue is the error code for an invalid value of a topic config. It is empty for the preview
	// of KRaft, which accepts all values.
	badValue string
}

// validates reports whether the brokers check configs and honour validate_only in all requests.
func (p platform) validates() bool { return p.badValue != "" }

// runsMakeTest reports whether the weekly workflow runs make test on the platform.
func (p platform) runsMakeTest() bool {
	return p.name == "3.9.2, ZooKeeper" || p.name == "3.7.2, KRaft"
}

// runs reports whether a case is for the platform. Kafka 3.4.1 has only the cases that name it.
func (p platform) runs(c testCase) bool {
	if c.version != "" {
		return c.version == p.options.Version
	}
	return p.options.Version != "3.4.1"
}

var platforms = []platform{
	{"4.4.0, separate controller", testbed.Options{Version: "4.4.0", SeparateControllers: true}, nil, "INVALID_CONFIG"},
	{"4.0.0", testbed.Options{Version: "4.0.0"}, nil, "INVALID_CONFIG"},
	{"3.9.2, KRaft", testbed.Options{Version: "3.9.2"}, []*api{registered}, "INVALID_CONFIG"},
	{"3.9.2, ZooKeeper", testbed.Options{Version: "3.9.2", Mode: testbed.ZooKeeper}, []*api{registered}, "INVALID_CONFIG"},
	{"3.7.2, KRaft", testbed.Options{Version: "3.7.2"}, []*api{registered}, "INVALID_CONFIG"},
	{"3.6.2, ZooKeeper", testbed.Options{Version: "3.6.2", Mode: testbed.ZooKeeper}, []*api{registered}, "INVALID_CONFIG"},
	{"3.4.1, ZooKeeper", testbed.Options{Version: "3.4.1", Mode: testbed.ZooKeeper, Brokers: 1}, []*api{registered}, "INVALID_CONFIG"},
	{"3.0.2, KRaft", testbed.Options{Version: "3.0.2", Brokers: 2}, []*api{registered}, ""},
	{"2.4.1, ZooKeeper", testbed.Options{Version: "2.4.1", Mode: testbed.ZooKeeper}, []*api{keyTypes, registered}, "INVALID_REQUEST"},
	{"2.2.2, ZooKeeper", testbed.Options{Version: "2.2.2", Mode: testbed.ZooKeeper}, everything, "INVALID_REQUEST"},
}

// testCase is one case of a suite.
type testCase struct {
	name string
	run  func(*harness)
	// needs is the API that the case requires, or nil.
	needs *api
	// instead checks the behavior without the API in needs.
	instead func(*harness)
	// core cases run with every test run.
	core bool
	// version limits the case to one version of Kafka, unless it is empty.
	version string
}

// suites are the cases, keyed by resource. Broker cases are the last on the platform's cluster,
// because they remove brokers.
var suites = []struct {
	name  string
	cases []testCase
	// needsValidation: the cases expect brokers to validate plans.
	needsValidation bool
	// repeatsMakeTest: make test has tests of the same behavior.
	repeatsMakeTest bool
}{
	{name: "plans", cases: planCases},
	{name: "plans without rights", cases: standInCases},
	{name: "SCRAM users", cases: userCases},
	{name: "kafka_topic_config", cases: topicCases, needsValidation: true, repeatsMakeTest: true},
	{name: "replica moves", cases: moveCases, needsValidation: true, repeatsMakeTest: true},
	{name: "unhealthy replicas", cases: unhealthyCases, needsValidation: true},
	{name: "kafka_broker_config", cases: brokerCases, needsValidation: true, repeatsMakeTest: true},
	{name: "absent brokers", cases: absentBrokerCases, needsValidation: true},
	{name: "retention in hours", cases: retentionCases, needsValidation: true},
}

// all reports whether all cases should run.
func all() bool { return os.Getenv("COMPAT") != "" }

// choose returns the platforms for a value of COMPAT.
func choose(value string) []platform {
	switch value {
	case "":
		return platforms[len(platforms)-1:]
	case "1":
		return platforms
	}
	return slices.DeleteFunc(slices.Clone(platforms), func(p platform) bool { return !strings.HasPrefix(p.name, value) })
}

// TestCompat runs the suites on each platform and prints a table of the results.
func TestCompat(t *testing.T) {
	chosen := choose(os.Getenv("COMPAT"))
	if len(chosen) == 0 {
		t.Fatalf("COMPAT=%s is neither 1 nor the beginning of the name of a platform", os.Getenv("COMPAT"))
	}

	results := newTable()
	for _, p := range chosen {
		t.Run(p.name, func(t *testing.T) { runPlatform(t, p, results) })
	}
	fmt.Print(results)
}

func runPlatform(t *testing.T, p platform, results *table) {
	p.options.Policy = p.validates()
	cluster := testbed.Own(t, p.options)
	checkOffered(t, cluster, p)
	for _, suite := range suites {
		if suite.needsValidation && !p.validates() || suite.repeatsMakeTest && p.runsMakeTest() {
			continue
		}
		for _, c := range suite.cases {
			if !c.core && !all() || !p.runs(c) {
				continue
			}
			t.Run(suite.name+"/"+c.name, func(t *testing.T) {
				lacking := c.needs != nil && slices.Contains(p.lacks, c.needs)
				t.Cleanup(func() { results.add(p.name, suite.name, c, lacking, t.Failed()) })
				run := c.run
				if lacking {
					run = c.instead
				}
				run(newHarness(t, cluster, p))
			})
		}
	}
}

// checkOffered compares the listed APIs of a platform with those that its brokers support.
func checkOffered(t *testing.T, cluster *testbed.Cluster, p platform) {
	t.Helper()
	client := cluster.Client(t)
	request := kmsg.NewPtrApiVersionsRequest()
	request.ClientSoftwareName, request.ClientSoftwareVersion = "compat", "test" // brokers reject empty names
	for _, broker := range cluster.Brokers() {
		response, err := client.Broker(broker.ID).Request(t.Context(), request)
		if err != nil {
			t.Fatal(err)
		}
		answer := response.(*kmsg.ApiVersionsResponse)
		if len(answer.ApiKeys) == 0 || answer.ErrorCode != 0 {
			t.Fatalf("Broker %d of %s does not say what it offers: error %d", broker.ID, p.name, answer.ErrorCode)
		}
		newest := map[int16]int16{}
		for _, k := range answer.ApiKeys {
			newest[k.ApiKey] = k.MaxVersion
		}
		for _, a := range everything {
			version, there := newest[a.key.Int16()]
			if offered := there && version >= a.version; offered == slices.Contains(p.lacks, a) {
				t.Errorf("Broker %d of %s offers %s: %t", broker.ID, p.name, a, offered)
			}
		}
	}
}
