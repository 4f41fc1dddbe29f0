// SPDX-License-Identifier: MPL-2.0

package faults

import (
	"fmt"
	"maps"
	"sync"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// Two jobs that do not lock the state apply the same configuration at the same time. One of them may
// fail, for example because the other one has created a topic. After that, each of the two states leads to
// an empty plan, and the cluster has the declared objects. (Random runs apply different objects at once.)
func TestTwoAppliesOfTheSameConfiguration(t *testing.T) {
	t.Parallel()
	first, runs := number(t, "FAULTS_SEED", 1), (number(t, "FAULTS_RUNS", 0)+9)/10
	if runs == 0 {
		t.Skip("did not run: make test-faults runs it")
	}
	total := &tally{counts: map[string]int{}}
	t.Run("runs", func(t *testing.T) {
		for seed := first; seed < first+runs; seed++ {
			t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
				t.Parallel()
				twoApplies(t, uint64(seed), total)
			})
		}
	})
	t.Logf("%d runs from seed %d:\n%s", runs, first, total)
}

func twoApplies(t *testing.T, seed uint64, total *tally) {
	c := own.Cluster(t)
	h := acctest.NewHarness(t, c)
	h.Provider["accept_risks"] = []string{takeovers}
	w := newWorld(seed, fmt.Sprintf("two-%d-%d", seed, time.Now().UnixNano()), false)
	w.keepsPartitions = true
	base := w.others(t, h)
	one := newInProcess(t, h)
	config := w.configuration()
	if _, err := one.converge(config); err != nil {
		t.Fatal(err)
	}
	w.expect(t, h, base, config)
	for round := range rounds {
		config = w.configuration()
		other := newInProcess(t, h)
		maps.Copy(other.needs, one.needs)
		for address, resource := range one.state {
			other.state[address] = resource.Copy()
		}
		jobs := []*inProcess{one, other}
		var both sync.WaitGroup
		for _, job := range jobs {
			both.Go(func() {
				steps, failed := job.plan(h.Terraform, config)
				if len(failed) == 0 {
					failed = job.apply(h.Terraform, steps, func() bool { return true })
				}
				total.add(map[string]int{"applies": 1, "applies that failed": min(1, len(failed)), "resources declared": len(config)})
			})
		}
		both.Wait()
		for i, job := range jobs {
			if _, err := job.converge(config); err != nil {
				t.Fatalf("Round %d, job %d: %v", round, i+1, err)
			}
			w.expect(t, h, base, config)
		}
	}
}
