// SPDX-License-Identifier: MPL-2.0

package faults

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const (
	// runsPerFailedDir is the number of random runs for each run with a failed directory. These cannot
	// share a cluster at the same time.
	runsPerFailedDir = 20

	movedTopics, movedPartitions = 6, 2
)

// moment says when a directory fails.
type moment string

const (
	beforePlan  moment = "before the plan"
	beforeApply moment = "between plan and apply"
	duringApply moment = "during the apply"
)

var moments = []moment{beforePlan, beforeApply, duringApply}

// A failed log directory costs no other copy and no acknowledged record, whatever the configuration asks
// for. After the repair, one more apply reaches the declared state.
func TestFailedLogDir(t *testing.T) {
	runs := number(t, "FAULTS_RUNS", 0)
	if testing.Short() || runs == 0 {
		t.Skip("did not run: it fails disks and restarts brokers for minutes; make test-faults runs it")
	}
	c := testbed.Own(t, testbed.ProductionOptions)

	first := number(t, "FAULTS_SEED", 1)
	for seed := first; seed < first+max(len(moments), runs/runsPerFailedDir); seed++ {
		when := moments[seed%len(moments)]
		t.Run(fmt.Sprintf("seed=%d %s", seed, when), func(t *testing.T) { newDiskRun(t, c, uint64(seed)).run(when) })
	}
}

// diskRun moves the replicas of some topics while one log directory fails.
type diskRun struct {
	t         *testing.T
	h         *acctest.Harness
	terraform *inProcess
	random    *rand.Rand
	// victim is the broker whose directory with partition 0 of the first topic fails.
	victim    int32
	topics    []string
	config    []declaration
	producers []*testbed.Producer
}

func newDiskRun(t *testing.T, c *testbed.Cluster, seed uint64) *diskRun {
	h := acctest.NewHarness(t, c)
	h.Provider["reassignment"] = values{"throttle_bytes_per_second": 5_000_000, "stall_timeout": "15s"}
	h.Provider["accept_risks"] = []string{"outage:*"} // a random topic may have or declare only one replica
	r := &diskRun{t: t, h: h, terraform: newInProcess(t, h), random: rand.New(rand.NewPCG(seed, 0))}

	// The first topic always asks to keep the failed replica and to delete a healthy one.
	all := r.brokers(3)
	r.victim = all[0]
	r.addTopic([][]int32{all, all}, values{"assignment": assignmentOf([][]int32{all[:2], all[1:]})})

	for range movedTopics - 1 {
		r.addTopic(r.lists(), r.wish())
	}
	return r
}

// brokers returns this number of the three brokers, in random order.
func (r *diskRun) brokers(count int) []int32 {
	ids := []int32{1, 2, 3}
	r.random.Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
	return ids[:count]
}

// lists returns random replicas for the partitions of a topic.
func (r *diskRun) lists() [][]int32 {
	factor, lists := 1+r.random.IntN(3), make([][]int32, movedPartitions)
	for i := range lists {
		lists[i] = r.brokers(factor)
	}
	return lists
}

// wish returns random attributes of a kafka_topic_assignment.
func (r *diskRun) wish() values {
	factor := 1 + r.random.IntN(3)
	switch r.random.IntN(3) {
	case 0:
		return values{"replication_factor": factor}
	case 1:
		return values{"replication_factor": factor, "placement": values{"brokers": r.brokers(factor)}}
	default:
		return values{"assignment": assignmentOf(r.lists())}
	}
}

func assignmentOf(lists [][]int32) values {
	assignment := values{}
	for partition, list := range lists {
		assignment[strconv.Itoa(partition)] = list
	}
	return assignment
}

// addTopic creates a topic with records, and declares its replicas.
func (r *diskRun) addTopic(present [][]int32, wish values) {
	topic := r.h.Cluster.AssignedTopic(r.t, present...)
	r.h.Cluster.Produce(r.t, topic, movedPartitions, 2<<20)
	r.producers = append(r.producers, r.h.Cluster.StartProducer(r.t, topic, movedPartitions))
	r.t.Logf("Topic %d has %v and declares %v", len(r.topics), present, wish)

	r.config = append(r.config, declaration{
		address: fmt.Sprintf("kafka_topic_assignment.t%d", len(r.topics)),
		config:  wish.With("topic", topic).With("skip_checks", []string{"rack_spread"}),
	})
	r.topics = append(r.topics, topic)
}

func (r *diskRun) run(when moment) {
	repair := sync.OnceFunc(func() { r.h.Cluster.Repair(r.t, int(r.victim)) })
	defer repair()

	r.expectCopies(r.failAndApply(when))

	// A CI job tries again while the disk is still broken.
	before := r.copies()
	r.apply(r.plan())
	r.expectCopies(before)

	repair()
	if _, err := r.terraform.converge(r.config); err != nil {
		r.t.Fatal(err)
	}
	records := 0
	for _, producer := range r.producers {
		records += producer.ExpectNoLoss(r.t)
	}
	r.t.Logf("%d acknowledged records", records)
	expectNoThrottle(r.t, r.h.Cluster)
}

// failAndApply returns the healthy copies that the apply must not reduce.
func (r *diskRun) failAndApply(when moment) map[partitionID]copies {
	var steps []step
	switch when {
	case duringApply:
		return r.failDuringApply()
	case beforePlan:
		r.fail()
		steps = r.plan()
	case beforeApply:
		steps = r.plan()
		r.fail()
	}

	before := r.copies()
	r.apply(steps)
	return before
}

// failDuringApply fails the directory after the first submission. Kafka may have deleted replicas by
// then, so each partition may end with one healthy copy fewer than it had, or than it declares.
func (r *diskRun) failDuringApply() map[partitionID]copies {
	steps := r.plan()
	submitted, applied := make(chan struct{}), make(chan struct{})
	noteSubmission := sync.OnceFunc(func() { close(submitted) })
	r.h.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
		if q.Key == kmsg.AlterPartitionAssignments.Int16() {
			noteSubmission()
		}
		return testbed.Forward()
	})

	before := r.copies()
	go func() {
		defer close(applied)
		r.apply(steps)
	}()
	select {
	case <-submitted:
		r.fail()
		<-applied
	case <-applied:
		r.t.Fatal("The apply has moved nothing")
	}

	for id, now := range r.copies() {
		before[id] = copies{healthy: min(before[id].healthy, now.replicas) - 1}
	}
	return before
}

func (r *diskRun) fail() {
	r.t.Logf("%s has failed", r.h.Cluster.FailLogDir(r.t, int(r.victim), r.topics[0], 0))
}

// plan returns the plans without errors, as if each topic had a configuration of its own.
func (r *diskRun) plan() []step {
	steps, failed := r.terraform.plan(r.h.Terraform, r.config)
	r.logErrors("plan", failed)
	return slices.DeleteFunc(steps, func(s step) bool { return failed[s.address] != nil })
}

func (r *diskRun) apply(steps []step) {
	r.logErrors("apply", r.terraform.apply(r.h.Terraform, steps, func() bool { return true }))
}

func (r *diskRun) logErrors(command string, failed failures) {
	for address, errs := range failed {
		r.t.Logf("The %s of %s fails: %s", command, address, errs[0].Summary)
	}
}

type partitionID struct {
	topic     string
	partition int32
}

// copies counts the replicas of a partition, and those that are in sync and in an online directory.
type copies struct{ replicas, healthy int }

// expectCopies fails the test if a partition keeps an unhealthy replica, and has fewer healthy ones than
// before.
func (r *diskRun) expectCopies(before map[partitionID]copies) {
	r.t.Helper()
	r.h.WaitFor("the healthy copies", func(ctx context.Context) error {
		after, err := r.readCopies(ctx)
		for id, now := range after {
			if was := before[id].healthy; now.healthy < min(was, now.replicas) {
				return fmt.Errorf("partition %d of topic %d had %d, and has %d among %d replicas",
					id.partition, slices.Index(r.topics, id.topic), was, now.healthy, now.replicas)
			}
		}
		return err
	})
}

func (r *diskRun) copies() (all map[partitionID]copies) {
	r.t.Helper()
	r.h.WaitFor("the replicas", func(ctx context.Context) (err error) {
		all, err = r.readCopies(ctx)
		return err
	})
	return all
}

// readCopies does not use the provider's definition of a healthy replica, so that it can check it.
func (r *diskRun) readCopies(ctx context.Context) (map[partitionID]copies, error) {
	dirs, err := kadm.NewClient(r.h.Client).DescribeAllLogDirs(ctx, nil)
	if err != nil {
		return nil, err
	}
	metadata, err := kmsg.NewPtrMetadataRequest().RequestWith(ctx, r.h.Client.Broker(int(r.victim)))
	if err != nil {
		return nil, err
	}

	all := map[partitionID]copies{}
	for _, topic := range metadata.Topics {
		if !slices.Contains(r.topics, *topic.Topic) {
			continue
		}
		for _, p := range topic.Partitions {
			count := copies{replicas: len(p.Replicas)}
			for _, broker := range p.ISR {
				if _, online := dirs[broker].LookupPartition(*topic.Topic, p.Partition); online {
					count.healthy++
				}
			}
			all[partitionID{*topic.Topic, p.Partition}] = count
		}
	}

	if len(all) != movedTopics*movedPartitions {
		return nil, fmt.Errorf("broker %d shows %d partitions", r.victim, len(all))
	}
	return all, nil
}
