// SPDX-License-Identifier: MPL-2.0

package faults

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const (
	fewRuns = 1
	rounds  = 3

	throttlesSet = "requests that set a throttle rate"
	aclRequests  = "requests that create ACLs"
)

// brokers is held by the run that manages broker configs, because there is one set in a cluster.
var brokers sync.Mutex

// After any fault, one more apply reaches the declared state and touches nothing else. To repeat a
// failed test, set FAULTS_SEED to the seed in its name, and FAULTS_RUNS to 1.
func TestRandomRuns(t *testing.T) {
	testbed.Slow(t, "it is a random test")
	c := own.Cluster(t)
	first, runs := number(t, "FAULTS_SEED", 1), number(t, "FAULTS_RUNS", fewRuns)
	total := &tally{counts: map[string]int{}}
	t.Run("runs", func(t *testing.T) {
		for seed := first; seed < first+runs; seed++ {
			t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
				t.Parallel()
				randomRun(t, c, uint64(seed), total)
			})
		}
	})
	t.Logf("%d runs from seed %d:\n%s", runs, first, total)

	expectNoThrottle(t, c)
	// The default seed must keep its coverage when the generator changes. Another seed may have none.
	if first == 1 && runs > 0 && (total.counts[throttlesSet] == 0 || total.counts[aclRequests] == 0) {
		t.Error("The runs set no throttle or created no ACL")
	}
}

func randomRun(t *testing.T, c *testbed.Cluster, seed uint64, total *tally) {
	h := throttledHarness(t, c)
	h.Provider["accept_risks"] = []string{takeovers}
	withBrokers := brokers.TryLock()
	if withBrokers {
		defer brokers.Unlock()
	}
	w := newWorld(seed, fmt.Sprintf("faults-%d-%d", seed, time.Now().UnixNano()), withBrokers)
	base := w.others(t, h)
	terraform := newInProcess(t, h)
	var config []declaration
	for round := range rounds {
		w.disturb(t, h, config)
		config = w.configuration()
		if round == rounds-1 && w.chance(25) {
			config = nil // terraform destroy
		}
		if round == rounds-1 && withBrokers {
			config = withoutBrokerConfigs(config)
		}
		percent, survives := 5+w.random.IntN(25), -1
		switch w.random.IntN(3) {
		case 0:
			percent = 0 // resources that take over the objects of each other are enough of a test
		case 1:
			survives = w.random.IntN(60)
		}
		n := newNetwork(rand.New(rand.NewPCG(seed, uint64(2+round))), percent, survives)
		failed := terraform.applyWithFaults(config, n, w.chance(20))
		total.add(n.faults())
		total.addWrites(n.sent())
		adopted, err := 0, error(nil)
		if len(failed) > 0 || terraform.pending {
			adopted, err = terraform.converge(config)
		} else {
			err = terraform.expectEmpty(config) // an apply without errors has done everything
		}
		total.add(map[string]int{"applies with faults": 1, "applies that failed": min(1, len(failed)), "resources declared": len(config), "topics imported after a lost create": adopted})
		if err != nil {
			t.Fatalf("Round %d: %v\nThe apply with faults said: %v", round, err, failed.err())
		}
		w.expect(t, h, base, config)
	}
	total.addWrites(h.Requests.Writes())
}

// withoutBrokerConfigs is for the last round: the next run manages the same brokers.
func withoutBrokerConfigs(config []declaration) []declaration {
	return slices.DeleteFunc(config, func(d declaration) bool { return d.typeName() == brokerConfig })
}

// expect fails the test unless the cluster has exactly the declared objects and those of other tools.
func (w *world) expect(t *testing.T, h *acctest.Harness, base facts, config []declaration) {
	t.Helper()
	want := maps.Clone(base)
	for _, d := range config {
		maps.Copy(want, d.want)
	}
	// A kafka_topic without config comes after the kafka_topic_config that manages its configs.
	for _, d := range config {
		if d.needs != "" {
			maps.Copy(want, d.want)
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	var seen facts
	var last error
	err := poll.Until(ctx, 10*time.Millisecond, time.Second, func() (bool, error) {
		attempt, cancel := context.WithTimeout(ctx, 20*time.Second) // then ask another broker
		defer cancel()
		if seen, last = w.observe(attempt, h.Client); last == nil {
			last = compare(seen, want)
		}
		return last == nil, nil
	})
	if err != nil {
		t.Fatalf("The cluster does not have the declared state: %v", last)
	}
	for i := range existingTopics { // the next configuration may leave its replicas as they are
		for _, fact := range []string{factorOf(w.existing(i)), replicasOf(w.existing(i))} {
			base[fact] = seen[fact]
		}
	}
}

// tally counts the events of all runs.
type tally struct {
	mu     sync.Mutex
	counts map[string]int
}

func (s *tally) add(counts map[string]int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for what, n := range counts {
		s.counts[what] += n
	}
}

// addWrites counts the requests that set a throttle or create ACLs.
func (s *tally) addWrites(requests []testbed.Request) {
	for _, q := range requests {
		switch {
		case setsThrottle(q):
			s.add(map[string]int{throttlesSet: 1})
		case q.Key == int16(kmsg.CreateACLs):
			s.add(map[string]int{aclRequests: 1})
		}
	}
}

func (s *tally) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	var lines []string
	for _, what := range slices.Sorted(maps.Keys(s.counts)) {
		lines = append(lines, fmt.Sprintf("%8d %s", s.counts[what], what))
	}
	return strings.Join(lines, "\n")
}
