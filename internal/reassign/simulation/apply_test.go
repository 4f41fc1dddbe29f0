// SPDX-License-Identifier: MPL-2.0

package simulation

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
)

func TestExecutorKeepsItsInvariants(t *testing.T) {
	runSeeds(t, func(_ *testing.T, d dice) *cluster { return simulate(d) },
		"submissions", "cancellations", "interrupts", "stalls", "rejections", "resumed moves", "drops", "copies above 90 %",
		"copies beside those of others", "copies to a broker that never reported", "stray logs", "brokers with equal empty disks",
		"late lists")
}

func TestPlanOfSeveralTopicsHasTheVerdictOfItsApply(t *testing.T) {
	runSeeds(t, func(_ *testing.T, d dice) *cluster { return simulatePlan(d) }, "plans that fail for space", "plans that pass")
}

// runSeeds runs SIMULATION_RUNS seeds, beginning with SIMULATION_SEED. Among 100 or more, each of the expected
// things must happen.
func runSeeds(t *testing.T, simulate func(*testing.T, dice) *cluster, expected ...string) {
	t.Parallel()
	first, runs := number(t, "SIMULATION_SEED", 1), number(t, "SIMULATION_RUNS", 300)
	counts, failed := map[string]int{}, map[string]int{}

	for seed := first; seed < first+runs; seed++ {
		synctest.Test(t, func(bubble *testing.T) {
			c := simulate(bubble, dice{rand.New(rand.NewPCG(seed, 0))})
			time.Sleep(time.Minute) // the executor's goroutines end

			for _, line := range c.story {
				t.Log(line)
			}
			for what, n := range c.counts {
				counts[what] += n
			}
			for invariant, text := range c.violations {
				if failed[invariant]++; failed[invariant] <= 3 {
					t.Logf("Seed %d, %s: %s", seed, invariant, text)
				}
			}
		})
	}

	t.Logf("%d seeds: %v", runs, counts)
	if len(failed) > 0 {
		t.Errorf("Seeds with a violation, by invariant: %v", failed)
	}
	for _, what := range expected {
		if runs >= 100 && counts[what] == 0 {
			t.Errorf("The seeds had no %s", what)
		}
	}
}

func number(t *testing.T, variable string, otherwise uint64) uint64 {
	t.Helper()
	if os.Getenv(variable) == "" {
		return otherwise
	}

	n, err := strconv.ParseUint(os.Getenv(variable), 10, 64)
	if err != nil {
		t.Fatalf("%s: %v", variable, err)
	}
	return n
}

// apply is one run of Terraform.
type apply struct {
	settings       reassign.Settings
	onInterruption reassign.Interruption
	// interruptAfter is 0 if nobody interrupts it.
	interruptAfter time.Duration
	began          time.Time
	ended          bool
	// cancelled is when it last requested a cancellation.
	cancelled time.Time
	// writes counts the changes that it has requested.
	writes int
	// unread are the brokers that got a copy although they have never reported their space to it.
	unread []int32
	// unclaimed are the brokers of reassignments that neither a state nor a job has. Their rates count as another tool's.
	unclaimed []int32
	// inTurn: Terraform applies one resource after the other. detached has the topics with wait_for_completion = false.
	inTurn   bool
	detached map[string]bool

	// wanted has the replicas of the executor's jobs. It is nil for a balance, which has a review instead.
	wanted map[*partition][]int32
	*review
}

// resource is the configuration and the state of a topic.
type resource struct {
	topic  string
	wanted [][]int32
	// factor is the declared replication factor, for which the next apply chooses wanted. It is 0 for lists.
	factor int
	// exists is false until a create has succeeded. Until then, nothing is noted.
	exists bool
	noted  throttle.Rates
}

// simulate runs the applies of a seed. All but the last are interrupted or do not wait, and the configuration may change in between.
func simulate(d dice) *cluster {
	kind := d.IntN(6)
	calm, isCrowded := kind == 0, kind == 1
	c := newCluster(d, calm || isCrowded)
	if isCrowded {
		oneOf(d, c.brokers...).crowd(d)
	} else if !calm {
		c.addFaults(d, 10)
	}

	resources := c.newResources(d)
	a := apply{settings: reassign.Settings{
		ThrottleBytesPerSecond: oneOf[int64](d, 0, 4*mib, 12*mib),
		MaxMovesPerBroker:      1 + d.IntN(3),
		StallTimeout:           d.seconds(40, 120),
	}}
	// A resource takes a former rate that only another one has noted for an operator's, so the rate stays if they are apart.
	areApart := d.oneIn(2)
	for left := d.IntN(3); left >= 0; left-- {
		a.onInterruption, a.interruptAfter, a.inTurn = oneOf(d, reassign.Continue, reassign.Cancel), 0, areApart && d.oneIn(2)
		a.detached = map[string]bool{}
		d.shuffle(resources)
		if left == 0 {
			c.checkEnd(resources, c.run(new(a), resources), calm)
			break
		}

		if areApart && !d.oneIn(4) {
			// Only one topic changes, and the next apply knows its copies from Kafka's list alone.
			a.detached[resources[0].topic] = true
			c.run(new(a), resources[:1])
			c.pauseBetweenApplies(d.seconds(2, 20))

			a.detached = map[string]bool{resources[len(resources)-1].topic: d.oneIn(2)}
			c.run(new(a), resources[1:])
		} else {
			a.interruptAfter = d.seconds(0, 60) + time.Duration(1+d.IntN(999))*time.Millisecond
			c.run(new(a), resources)
		}
		if !areApart {
			a.settings.ThrottleBytesPerSecond *= oneOf[int64](d, 1, 2)
		}

		c.pauseBetweenApplies(d.seconds(2, 90))
		switch r := oneOf(d, resources...); d.IntN(3) {
		case 0:
			r.wanted[d.IntN(len(r.wanted))] = d.list(c, 1+d.IntN(3))
		case 1:
			r.factor = 1 + d.IntN(2)
		}
	}
	return c
}

// newResources declares other replicas for all topics.
func (c *cluster) newResources(d dice) (resources []*resource) {
	for _, topic := range slices.Sorted(maps.Keys(c.topics)) {
		r := &resource{topic: topic, exists: d.oneIn(2)}
		for range c.topics[topic] {
			r.wanted = append(r.wanted, d.list(c, 1+d.IntN(3)))
		}
		if d.oneIn(4) {
			r.factor = 3
		}
		resources = append(resources, r)
	}
	return resources
}

func (d dice) shuffle(resources []*resource) {
	d.Shuffle(len(resources), func(i, j int) { resources[i], resources[j] = resources[j], resources[i] })
}

// run does for each resource what the package assignment does: it cancels reassignments of earlier applies that are no
// longer wanted, and then runs a job. The checks of a plan do not run, so those of the executor are the only ones.
func (c *cluster) run(a *apply, resources []*resource) (succeeded bool) {
	unlock := c.look()
	c.apply, a.began, a.wanted = a, time.Now(), map[*partition][]int32{}
	unlock()

	ctx, interrupt := context.WithTimeout(context.Background(), applyTimeout)
	defer interrupt()
	if a.interruptAfter > 0 {
		defer time.AfterFunc(a.interruptAfter, interrupt).Stop()
	}

	c.traceState("Apply with %+v", a.settings)
	executor := reassign.New(c, a.settings)
	var all sync.WaitGroup
	for _, r := range resources {
		c.chooseReplicas(ctx, r)
		if job := c.cancellation(r); len(job.Moves) > 0 {
			all.Go(func() { _, _ = executor.Run(ctx, job) }) // a reassignment that goes on is left out of the job
		}
	}
	all.Wait()

	done, warnings := make([]bool, len(resources)), make([]string, len(resources))
	for i, r := range resources {
		if a.inTurn && ctx.Err() != nil {
			break // Terraform starts no further resource
		}

		job, complete := c.job(r)
		all.Go(func() {
			outcome, err := executor.Run(ctx, job)
			c.checkOutcome(job, outcome, err)

			warnings[i] = fmt.Sprint(outcome.DiskWarnings)
			done[i] = complete && err == nil && len(outcome.Rejected) == 0
			if r.exists = r.exists || done[i]; r.exists {
				r.noted = outcome.Throttle
			}
		})
		if a.inTurn {
			all.Wait()
		}
	}
	all.Wait()

	defer c.look()()
	a.ended = true
	c.checkUnreadAreNamed(fmt.Sprint(warnings))
	return !slices.Contains(done, false)
}

// chooseReplicas computes the lists of a resource that declares a replication factor.
func (c *cluster) chooseReplicas(ctx context.Context, r *resource) {
	if r.factor == 0 {
		return
	}

	target := placement.Target{ReplicationFactor: r.factor, Racks: placement.RacksIgnore, Copies: map[int]placement.Copies{}}
	brokers, _, _ := c.RegisteredBrokers(ctx)
	var live []int32
	for _, b := range brokers {
		target.Brokers = append(target.Brokers, placement.Broker{ID: b.ID})
		if b.Fenced {
			target.Avoid = append(target.Avoid, b.ID)
		} else {
			live = append(live, b.ID)
		}
	}

	limited, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	health := kafkaapi.NewHealth(brokers, c.DescribeLogDirs(limited, live, kafkaapi.EveryReplica()))
	asked := time.Now()
	state := c.DescribeTopicStates(ctx, []string{r.topic})[0]
	if state.Err != nil || state.MovesErr != nil {
		return
	}
	if time.Since(asked) > 0 { // the list was late, and checkChoice judges by the present health
		c.chooseReplicas(ctx, r)
		return
	}

	var current placement.Assignment
	for i, p := range state.Partitions {
		target.Copies[i], current = reassign.CopiesOf(health, state, p), append(current, p.Replicas)
		if m, isMoving := state.Moving[p.Partition]; isMoving {
			current[i] = m.Target()
		}
	}

	if wanted, err := placement.Change(r.topic, current, target); err == nil {
		r.wanted, r.factor = wanted, 0
		c.checkChoice(r)
	}
}

func (c *cluster) cancellation(r *resource) reassign.Job {
	defer c.look()()

	job := reassign.Job{Topic: r.topic, CancelNow: true, KeepHealthy: true}
	for i, p := range c.topics[r.topic] {
		if p.move != nil && !p.move.foreign && !slices.Equal(p.target(), r.wanted[i]) {
			job.Moves = append(job.Moves, reassign.Move{Partition: p.number, From: p.former(), To: p.target(), InFlight: true})
		}
	}
	return job
}

// job returns the job of a resource. It is not complete if a partition is being moved elsewhere.
func (c *cluster) job(r *resource) (job reassign.Job, complete bool) {
	defer c.look()()

	job = reassign.Job{Topic: r.topic, OnInterruption: c.apply.onInterruption, Throttle: r.noted, Creates: !r.exists}
	job.Detach, complete = c.apply.detached[r.topic], true
	for i, p := range c.topics[r.topic] {
		switch isWanted := slices.Equal(p.target(), r.wanted[i]); {
		case p.move != nil && isWanted:
			c.counts["resumed moves"]++
			p.move.known, p.move.foreign = c.apply, false
			job.Moves = append(job.Moves, reassign.Move{Partition: p.number, From: p.former(), To: r.wanted[i], InFlight: true})
		case p.move != nil:
			complete = false
			if r.noted == nil {
				c.apply.unclaimed = append(c.apply.unclaimed, p.replicas...)
			}
		case !isWanted:
			c.apply.wanted[p] = r.wanted[i]
			job.Moves = append(job.Moves, reassign.Move{Partition: p.number, From: p.replicas, To: r.wanted[i]})
		}
	}
	c.trace("Job %+v", job)
	return job, complete
}

// checkOutcome judges what a job says at its end.
func (c *cluster) checkOutcome(job reassign.Job, outcome reassign.Outcome, err error) {
	defer c.look()()
	c.counts["rejections"] += len(outcome.Rejected)
	c.checkBlame(fmt.Sprint(err))

	stalled, hasStalled := errors.AsType[*reassign.StalledError](err)
	switch {
	case hasStalled:
		c.counts["stalls"]++
		for number, reason := range stalled.Reasons {
			c.checkStall(c.topics[job.Topic][number], reason)
		}
	case errors.Is(err, context.Canceled):
		c.counts["interrupts"]++
	case errors.Is(err, context.DeadlineExceeded) && !c.wasCatchingUp():
		for _, number := range slices.Concat(outcome.InFlight, outcome.Waiting) {
			if p := c.topics[job.Topic][number]; p.move == nil || !p.move.foreign { // it waits for another tool until its timeout
				c.violate("an apply ends", fmt.Sprintf("it still waits for %s", p))
			}
		}
	}

	for _, m := range job.Moves {
		p := c.topics[job.Topic][m.Partition]
		if slices.Contains(outcome.Done, m.Partition) && !c.meddled && (p.move != nil || !slices.Equal(p.replicas, m.To)) {
			c.violate("done is true", fmt.Sprintf("%s, not %v", p, m.To))
		}
	}
}
