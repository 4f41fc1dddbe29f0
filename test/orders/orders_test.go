// SPDX-License-Identifier: MPL-2.0

package orders_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// eachSeed runs SIMULATION_RUNS seeds, beginning with SIMULATION_SEED. try counts the cases that the test is there for.
func eachSeed(t *testing.T, cases string, try func(*testing.T, *scenario) int64) {
	const usualRuns = 60
	first, firstErr := strconv.ParseUint(cmp.Or(os.Getenv("SIMULATION_SEED"), "1"), 10, 64)
	runs, runsErr := strconv.ParseUint(cmp.Or(os.Getenv("SIMULATION_RUNS"), strconv.Itoa(usualRuns)), 10, 64)
	if err := errors.Join(firstErr, runsErr); err != nil {
		t.Fatal(err)
	}

	// A test keeps the memory of its parallel subtests until all have ended.
	const batch = 100
	var count atomic.Int64
	for from := first; from < first+runs; from += batch {
		t.Run("seeds", func(t *testing.T) {
			for seed := from; seed < min(from+batch, first+runs); seed++ {
				t.Run(fmt.Sprint(seed), func(t *testing.T) {
					t.Parallel()
					count.Add(try(t, newScenario(seed)))
				})
			}
		})
	}

	if runs >= usualRuns && count.Load() == 0 {
		t.Errorf("%d seeds had no %s", runs, cases)
	}
}

// expectNamed fails the test unless each finding has its risk.
func expectNamed[T finding](t *testing.T, found []T, ids []string) {
	t.Helper()
	for _, h := range found {
		if !slices.ContainsFunc(ids, h.isNamedBy) {
			t.Fatalf("The plan has the risks %q, and none for %s", ids, h)
		}
	}
}

// So a plan without a risk loses no record, and makes no leader reject the stored ones.
func TestPlanReportsTheHarmOfEachOrder(t *testing.T) {
	eachSeed(t, "harmful moves", func(t *testing.T, s *scenario) int64 {
		if !s.oneIn(4) {
			s.dropHarmfulConfigs()
		}

		r := newRun(t, s)
		errs := r.plan()
		ids := riskIDs(errs)
		if again := riskIDs(r.plan()); !slices.Equal(ids, again) {
			t.Fatalf("The plan has the risks %q in one order, and %q in another", ids, again)
		}

		byMoves := s.harmsOfMoves()
		expectNamed(t, slices.Concat(s.harmsOfConfigs(), byMoves), ids)

		afterMoves := s.overwritesOfMoves()
		overwritten := slices.Concat(s.overwritesOfConfigs(), afterMoves)
		expectNamed(t, overwritten, ids)
		for _, id := range ids {
			if strings.HasPrefix(id, "overwrite:") && !slices.ContainsFunc(overwritten, func(o overwrite) bool { return o.hasID(id) }) {
				t.Fatalf("The plan has %s, and no order makes such an overwrite:\n%s", id, errs)
			}
		}

		for _, e := range errs {
			if !proposal.MatchString(e.Detail) || strings.Contains(e.Summary, "not checked") {
				t.Fatalf("The plan has an error that is no harm: %s", e)
			}
		}

		unexplained := slices.DeleteFunc(ids, func(id string) bool {
			return slices.ContainsFunc(byMoves, func(h harm) bool { return h.isNamedBy(id) }) ||
				slices.ContainsFunc(afterMoves, func(o overwrite) bool { return o.hasID(id) })
		})
		if len(unexplained) > 0 {
			s.dropMoves()
			without := riskIDs(r.plan())
			if i := slices.IndexFunc(unexplained, func(id string) bool { return !slices.Contains(without, id) }); i >= 0 {
				t.Fatalf("The plan has %s only with its moves, which do no such harm:\n%s", unexplained[i], errs)
			}
		}
		return int64(len(byMoves))
	})
}

func TestApprovedApplyPasses(t *testing.T) {
	eachSeed(t, "writes beside one in progress", func(t *testing.T, s *scenario) (beside int64) {
		switch {
		case s.oneIn(5):
			s.addDownReplica()
		case s.oneIn(3) && !s.usesMinimum(): // a balance waits for offline replicas
			s.leaveMovesToBalance()
		}

		r := newRun(t, s)
		entries := r.approve()

		walk := r.tf.ApplyWalk()
		defer r.finish(allWrites)
		for _, res := range shuffled(s, s.resources) {
			r.makeRoom(res)
			isWritten, errs := r.begin(walk, res)
			errs.NoErrors(t)
			if isWritten && len(r.inProgress) > 1 {
				beside++
			}
			expectNamed(t, harms(s.initial(), r.fated()), entries)
		}

		r.finish(allWrites)
		expectNamed(t, harms(s.initial(), r.now), entries)
		expectNamed(t, s.overwritesOfConfigs(), entries)
		return beside
	})
}

// Each harm of a write that the apply judges must stop that write, whatever becomes of the writes in progress. So must
// each overwrite, unless the apply accepts those.
func TestApplyStopsExactlyTheHarmThatItsPlanMayHaveMissed(t *testing.T) {
	eachSeed(t, "stops", func(t *testing.T, s *scenario) (stops int64) {
		for _, res := range s.resources {
			res.isUnnamed = res.isCreate() && s.oneIn(2)
		}

		r := newRun(t, s)
		r.planWithoutReview()
		if s.oneIn(2) {
			r.acceptOverwrites()
		}

		for _, res := range s.resources {
			if res.writesConfigs() && s.oneIn(3) {
				r.changeOutside(res.entity)
			}
		}

		walk := r.tf.ApplyWalk()
		defer r.finish(allWrites)
		for _, res := range shuffled(s, s.resources) {
			r.makeRoom(res)
			var found []finding
			for _, present := range r.outcomes() {
				found = append(found, r.reasonsToStop(res, present)...)
			}

			switch isWritten, errs := r.begin(walk, res); {
			case isWritten && len(found) > 0:
				t.Fatalf("The write was not stopped for %q", found)
			case isWritten && res.writesConfigs() && s.oneIn(6):
				r.changeOutside(res.entity)
			case len(found) == 0:
				errs.NoErrors(t)
			case len(errs) > 0:
				errs.Expect(t, "Nothing was written for this resource", "Risk: ")
				stops++
			}
		}
		return stops
	})
}

func TestWriteThatFailsProtectsNothing(t *testing.T) {
	eachSeed(t, "stops that only a failed write needs", func(t *testing.T, s *scenario) (stops int64) {
		s.handOver()
		r := newRun(t, s)
		r.planWithoutReview()
		r.acceptOverwrites()

		walk, hoped := r.tf.ApplyWalk(), s.initial()
		defer r.finish(allWrites)
		for _, res := range s.resources {
			r.makeRoom(res)
			found, change := r.reasonsToStop(res, r.fated()), difference(s.start[res.entity], res.to)

			switch isWritten, _ := r.begin(walk, res); {
			case isWritten && len(found) > 0:
				t.Fatalf("The write was not stopped for %q", found)
			case isWritten:
				hoped.configs = hoped.configs.with(res.entity, change)
			case len(found) > 0 && len(r.reasonsToStop(res, hoped)) == 0:
				stops++
			}
		}
		return stops
	})
}

// The resource has given up, but Kafka may still make its write.
func TestWriteWithoutOutcomeStaysInProgress(t *testing.T) {
	month := values{retentionMs: days(30)}
	s := newScenario(1)
	s.topics = layout{{name: "orders", partitions: []partition{{replicas: []int32{0}, oldest: 10 * day, recordBytes: 100}}}}
	s.start = world{acctest.Topic("orders"): month, acctest.ClusterDefault: month}
	ofDefault, ofTopic := &resource{entity: acctest.ClusterDefault, to: values{}}, &resource{entity: acctest.Topic("orders"), to: values{}}
	s.resources = []*resource{ofDefault, ofTopic}

	r := newRun(t, s)
	r.planWithoutReview()
	r.acceptOverwrites()
	walk := r.tf.ApplyWalk()

	ctx, timeOut := context.WithCancel(t.Context())
	go func() {
		received := <-r.cluster.received
		timeOut()
		<-t.Context().Done()
		received.reply <- accept
	}()
	r.tf.Context = ctx
	walk.Apply(ofDefault.plan, nil).One(t).Expect(t, "interrupted")

	r.tf.Context = nil
	defer r.finish(allWrites)
	isWritten, errs := r.begin(walk, ofTopic)
	if isWritten {
		t.Fatal("The reset counts on a default that Kafka may still remove")
	}
	errs.Expect(t, "Risk: data_loss:orders")
}
