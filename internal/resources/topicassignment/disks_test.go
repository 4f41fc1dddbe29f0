// SPDX-License-Identifier: MPL-2.0

package topicassignment_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// editDirs changes the log directories that broker 3 reports, until the end of the test.
func (b bench) editDirs(edit func(*kmsg.DescribeLogDirsResponse)) {
	b.t.Cleanup(b.rec.Intercept(func(q testbed.Request) testbed.Verdict {
		if q.Key != keyDescribeLogDirs || q.Broker != 3 {
			return testbed.Forward()
		}
		return testbed.EditAnswer(func(answer kmsg.Response) { edit(answer.(*kmsg.DescribeLogDirsResponse)) })
	}))
}

// imitateDisks gives broker 3 empty disks of some sizes, which hold only the replicas of some topics. Like Kafka, it
// gives each replica to the disk with the fewest.
func (b bench) imitateDisks(topics []string, sizes ...int64) {
	var placed []string
	var placing sync.Mutex

	b.editDirs(func(response *kmsg.DescribeLogDirsResponse) {
		placing.Lock()
		defer placing.Unlock()

		dirs := make([]kmsg.DescribeLogDirsResponseDir, len(sizes))
		for i, size := range sizes {
			dirs[i] = kmsg.DescribeLogDirsResponseDir{Dir: fmt.Sprint("/disk", i), TotalBytes: size, UsableBytes: size}
		}
		for _, reported := range response.Dirs {
			for _, topic := range reported.Topics {
				if !slices.Contains(topics, topic.Topic) {
					continue
				}
				if !slices.Contains(placed, topic.Topic) {
					placed = append(placed, topic.Topic)
				}

				dir := &dirs[slices.Index(placed, topic.Topic)%len(dirs)]
				dir.Topics, dir.UsableBytes = append(dir.Topics, topic), dir.UsableBytes-topic.Partitions[0].Size
			}
		}
		response.Dirs = dirs
	})
}

// filled returns a topic with one partition of 3 MiB on broker 1.
func (b bench) filled() string {
	b.t.Helper()
	topic := b.topic(lists{{1}})
	b.fill(topic, 1)
	return topic
}

// The check disk_space. Broker 3 has 2 MiB left, and 8 MiB in files of no replica.
func TestCheckDiskSpace(t *testing.T) {
	b := newBench(t)
	topic := b.filled()
	r, config := b.imported(topic), explicit(topic, lists{{1, 3}})
	b.editDirs(func(response *kmsg.DescribeLogDirsResponse) {
		response.Dirs = []kmsg.DescribeLogDirsResponseDir{{Dir: "/disk", TotalBytes: 10 << 20, UsableBytes: 2 << 20}}
	})

	said := b.tf.Plan(r, config).Diagnostics.One(t)
	mentions(t, said, "Broker 3 has too little disk space", topic, "3.1 MiB", "2.0 MiB of disk space left",
		"8.0 MiB belong to no replica", "stray logs")
	if said.Path != "assignment" || strings.Contains(said.Detail, "skip_checks") {
		t.Errorf("The error at %q advises: %s", said.Path, said.Detail)
	}

	b.tf.Plan(r, config.With("skip_checks", []string{"disk_space"})).Diagnostics.NoErrors(t)
	b.tf.Plan(r, explicit(topic, lists{{1, 2}})).Diagnostics.NoErrors(t)
}

// Broker 3 has room for one of two topics. A proxy lists a copy of the other one, which begins after the plan.
func TestCopyOfAnEarlierApplyTakesRoom(t *testing.T) {
	b := newBench(t)
	topic, other := b.filled(), b.topic(lists{{2}})
	b.fill(other, 1)
	r, config := b.imported(topic), explicit(topic, lists{{3}})
	b.imitateDisks([]string{topic}, 5<<20)

	p := b.tf.Plan(r, config)
	p.Diagnostics.NoErrors(t)

	copying := kmsg.ListPartitionReassignmentsResponseTopicPartition{Replicas: []int32{2, 3}, AddingReplicas: []int32{3}}
	defer b.rec.Intercept(func(q testbed.Request) testbed.Verdict {
		if q.Key != keyList {
			return testbed.Forward()
		}
		return testbed.EditAnswer(func(answer kmsg.Response) {
			answer.(*kmsg.ListPartitionReassignmentsResponse).Topics = []kmsg.ListPartitionReassignmentsResponseTopic{
				{Topic: other, Partitions: []kmsg.ListPartitionReassignmentsResponseTopicPartition{copying}},
			}
		})
	})()

	b.rec.Reset()
	for _, said := range []acctest.Diagnostics{b.tf.ApplyPlan(p), b.tf.Plan(r, config).Diagnostics} {
		mentions(t, said.Errors().One(t), "too little disk space", "3.1 MiB that reassignments in progress still copy")
	}
	b.quiet()
}

// Broker 3 reports its space when the apply begins, and then only errors.
func TestBrokerThatStopsReportingGetsNoCopy(t *testing.T) {
	b := newBench(t)
	topic := b.filled()
	b.tf.Provider["reassignment"] = values{"stall_timeout": "10s"}
	p := b.tf.Plan(b.imported(topic), explicit(topic, lists{{3}}))

	var readings atomic.Int32
	b.editDirs(func(response *kmsg.DescribeLogDirsResponse) {
		if readings.Add(1) > 1 {
			response.ErrorCode, response.Dirs = kerr.UnknownServerError.Code, nil
		}
	})

	mentions(t, b.tf.ApplyPlan(p).Errors().One(t), "broker 3 has stopped reporting its free disk space", "Nothing was submitted for these partitions")
	b.sends(map[int32][]int32{})
}

func TestBrokerThatNeverReportsGetsCopiesWithAWarning(t *testing.T) {
	b := newBench(t)
	topic := b.filled()
	b.editDirs(func(response *kmsg.DescribeLogDirsResponse) {
		for i := range response.Dirs {
			response.Dirs[i].TotalBytes, response.Dirs[i].UsableBytes = -1, -1
		}
	})

	said := b.tf.Apply(b.imported(topic), explicit(topic, lists{{3}}))
	mentions(t, warned(t, said, "Disk space of broker 3 was not checked"), "Broker 3 has not reported its free disk space")
	b.has(topic, lists{{3}})
}

// Broker 3 has two equal, empty disks of 5 MiB. Three topics of 3 MiB fit on the broker, but only two on its disks.
func TestTopicsOfOnePlanShareTheDisksOfABroker(t *testing.T) {
	b := newBench(t)
	topics := []string{b.filled(), b.filled(), b.filled()}
	resources := []*acctest.Resource{b.imported(topics[0]), b.imported(topics[1]), b.imported(topics[2])}
	b.imitateDisks(topics, 5<<20, 5<<20)

	plan := func(order ...int) (plans []*acctest.Plan, said acctest.Diagnostics) {
		walk := b.tf.Walk()
		for _, i := range order {
			walk.Refresh(resources[i]).NoErrors(t)
			p := walk.Plan(resources[i], explicit(topics[i], lists{{3}}))
			plans, said = append(plans, p), append(said, p.Diagnostics...)
		}
		return plans, said
	}

	for _, order := range [][]int{{0, 1, 2}, {2, 0, 1}} {
		_, said := plan(order...)
		mentions(t, said.Errors().One(t), "Broker 3 has too little disk space", "left in /disk0", topics[0], topics[1], topics[2])
	}

	plans, said := plan(1, 0)
	said.NoErrors(t)
	mentions(t, warned(t, said, "Copies may not fit on broker 3"), "/disk0 and /disk1", "may be one disk")

	apply := b.tf.ApplyWalk()
	for i, p := range plans {
		apply.Apply(p, nil).NoErrors(t)
		b.has(topics[1-i], lists{{3}})
	}
}
