// SPDX-License-Identifier: MPL-2.0

package faults

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// operation changes resources from one configuration to another.
type operation struct {
	name     string
	from, to []declaration
	imports  bool // the first resource is imported instead
}

// operations returns a create, an update, a change to another object, a destroy and an import of each
// resource type.
func (w *world) operations() []operation {
	var all []operation
	add := func(typeName string, first, second, other declaration) {
		all = append(all,
			operation{name: "create " + typeName, to: []declaration{first}},
			operation{name: "update " + typeName, from: []declaration{first}, to: []declaration{second}},
			operation{name: "change object " + typeName, from: []declaration{first}, to: []declaration{other}},
			operation{name: "destroy " + typeName, from: []declaration{first}},
			operation{name: "import " + typeName, from: []declaration{first}, to: []declaration{first}, imports: true})
	}
	for _, k := range w.kinds() {
		declare := func(object int, not facts) declaration {
			for {
				config, want := k.declare(w, object)
				changes := !maps.Equal(want, not) || k.typeName == "kafka_acl"
				if changes && !slices.Contains(slices.Collect(maps.Values(want)), anything) {
					return declaration{address: k.typeName + ".r", config: config, want: want}
				}
			}
		}
		first := declare(0, nil)
		add(k.typeName, first, declare(0, first.want), declare(k.objects-1, nil))
	}
	topic := func(object int, to shape) declaration {
		name, config := w.declared(object), w.topicConfigs()
		return declaration{
			address: "kafka_topic.r",
			config:  values{"name": name, "partitions": to.partitions, "replication_factor": to.factor, "deletion_protection": false, "config": config},
			want: facts{
				partitionsOf(name): fmt.Sprint(to.partitions), factorOf(name): fmt.Sprint(to.factor), replicasOf(name): anything, configsOf(acctest.Topic(name)): text(config),
			},
		}
	}
	add("kafka_topic", topic(0, shape{partitions: 2, factor: 1}), topic(0, shape{partitions: 3, factor: 2}), topic(1, shape{partitions: 2, factor: 1}))
	return append(all, operation{
		name: "replace kafka_topic", from: []declaration{topic(0, shape{partitions: 2, factor: 1})}, to: []declaration{topic(0, shape{partitions: 1, factor: 1})},
	})
}

func (w *world) operationNamed(name string) operation {
	all := w.operations()
	return all[slices.IndexFunc(all, func(op operation) bool { return op.name == name })]
}

// everyday are the operations that run without FAULTS_RUNS. The provider is killed after their first write.
var everyday = []string{
	"create kafka_topic", "update kafka_topic_config", "update kafka_topic_assignment", "change object kafka_quota",
	"change object kafka_acl", "destroy kafka_group_config", "import kafka_user_scram_credential",
}

// The provider is killed before each request of each operation. The next plan shows the rest of the
// work, and the next apply does it. For a topic that was created, the plan offers the import block.
func TestCrashPoints(t *testing.T) {
	testbed.Slow(t, "it kills the provider many times")
	c := own.Cluster(t)
	t.Run("operations", func(t *testing.T) { crashOperations(t, c) })
	expectNoThrottle(t, c)
}

func crashOperations(t *testing.T, c *testbed.Cluster) {
	most := 1000
	if number(t, "FAULTS_RUNS", 0) == 0 {
		most = 1
	}
	operations := newWorld(1, "", true).operations()
	for i, op := range operations {
		if most == 1 && !slices.Contains(everyday, op.name) {
			continue
		}
		t.Run(strings.ReplaceAll(op.name, " ", "_"), func(t *testing.T) {
			t.Parallel()
			h := throttledHarness(t, c)
			h.Provider["accept_risks"] = []string{"overwrite:credential/*"} // the state lacks the password of a killed apply
			w := newWorld(1, fmt.Sprintf("crash-%d-%d", i, time.Now().UnixNano()), true)
			if strings.Contains(op.name, brokerConfig) {
				brokers.Lock()
				defer brokers.Unlock()
			} else {
				w.brokers = nil
			}
			base := w.others(t, h)
			op := w.operationNamed(op.name)
			terraform := newInProcess(t, h)
			requests := w.crash(t, terraform, base, op, -1)
			points := pointsOf(requests, most)
			for _, survives := range points {
				w.crash(t, terraform, base, op, survives)
			}
			if _, err := terraform.converge(nil); err != nil {
				t.Errorf("Destroy: %v", err)
			}
			t.Logf("Killed at %d points of %d requests: %s", len(points), len(requests), names(requests))
		})
	}
}

// pointsOf returns the numbers of requests after which the provider is killed, at most so many. Those
// after a write come first. A read that only repeats the one before is no further point: the provider
// waits for brokers.
func pointsOf(requests []testbed.Request, most int) []int {
	var writes, reads []int
	for i := range requests {
		switch {
		case i > 0 && requests[i-1].IsWrite():
			writes = append(writes, i)
		case i < 2 || requests[i-1].Key != requests[i-2].Key:
			reads = append(reads, i)
		}
	}
	all := slices.Concat(writes, reads)
	return all[:min(most, len(all))]
}

// crash kills the provider in an operation after a number of requests, and applies again. It returns the
// requests of the operation.
func (w *world) crash(t *testing.T, terraform *inProcess, base facts, op operation, survives int) []testbed.Request {
	t.Helper()
	for _, config := range [][]declaration{nil, op.from} { // a new object for each crash point
		if _, err := terraform.converge(config); err != nil {
			t.Fatalf("Set up: %v", err)
		}
	}
	w.expect(t, terraform.h, base, op.from)
	n := newNetwork(rand.New(rand.NewPCG(0, 0)), 0, survives)
	if op.imports {
		terraform.importWithFaults(op.from[0].address, n)
	} else if failed := terraform.applyWithFaults(op.to, n, false); survives < 0 && len(failed) > 0 {
		t.Fatalf("An apply without faults failed: %v", failed.err())
	}
	if _, err := terraform.converge(op.to); err != nil {
		t.Fatalf("Killed after %d requests (%s): %v", survives, names(n.sent()), err)
	}
	w.expect(t, terraform.h, base, op.to)
	return n.sent()
}
