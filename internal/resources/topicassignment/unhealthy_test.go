// SPDX-License-Identifier: MPL-2.0

package topicassignment_test

import (
	"slices"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// Kafka 3.7 completes a reassignment that costs a good copy, and Kafka 4.4 lets it wait.
func TestClusterThatIsNotWell(t *testing.T) {
	for _, version := range []string{testbed.DefaultVersion, "3.7.2"} {
		t.Run(version, func(t *testing.T) {
			options := testbed.ProductionOptions
			options.Version = version
			cluster := testbed.Own(t, options)

			t.Run("failed directory", func(t *testing.T) {
				benchOn(t, cluster).keepsHealthyReplicas("of that broker has failed", func(topic string) {
					cluster.FailLogDir(t, 3, topic, 0)
					cluster.WaitOutOfSync(t, 3, topic, 0)
				})
			})
			t.Run("out of sync", func(t *testing.T) {
				benchOn(t, cluster).keepsHealthyReplicas("the replica on broker 3 is not in sync", func(topic string) {
					cluster.HoldOutOfSync(t, 3)
					cluster.WaitOutOfSync(t, 3, topic)
				})
			})
			t.Run("stopped broker", func(t *testing.T) {
				b := benchOn(t, cluster)
				grown := b.tf.Resource("kafka_topic")
				config := values{"name": testbed.UniqueName(t), "partitions": 1, "replication_factor": 3}
				b.tf.Apply(grown, config)

				b.keepsHealthyReplicas("broker 3 is down", func(string) {
					cluster.TakeDown(t, 3)
					b.createsWhileBrokerIsDown(grown, config, version == testbed.DefaultVersion)
				})
			})
			t.Run("failed directory that Metadata misses", func(t *testing.T) { benchOn(t, cluster).keepsNoLostReplica() })
			if version == testbed.DefaultVersion {
				t.Run("failed directory of a copy", func(t *testing.T) { benchOn(t, cluster).rejectsCopyToFailedDirectory() })
			}
		})
	}
}

// keepsHealthyReplicas lowers replication factors while fault makes the replica of partition 0 on broker 3 unhealthy.
func (b bench) keepsHealthyReplicas(reason string, fault func(topic string)) {
	t := b.t
	b.reassignment(values{"stall_timeout": "20s"})
	before := lists{{3, 1, 2}, {1, 3, 2}, {2, 1, 3}, {3, 2, 1}}
	topic := b.topic(before)
	r := b.imported(topic)
	producer := b.cluster.StartProducer(t, topic, int32(len(before)))

	saved := b.tf.Plan(r, computed(topic, 4, 2))
	saved.Diagnostics.NoErrors(t)
	defer b.cluster.Repair(t, 3)
	fault(topic)

	b.rec.Reset()
	mentions(t, b.tf.ApplyPlan(saved).One(t), topic, "unhealthy_replica", "Partitions [0", reason)
	b.quiet()

	declared := explicit(topic, lists{{3, 1}, {1, 2}, {2, 1}, {2, 1}})
	b.rejectedUnlessSkipped(r, declared, "unhealthy_replica", "assignment[0]", "Partitions [0]", reason, "2 healthy replicas to 1")
	b.at(topic, before)

	b.tf.Apply(r, computed(topic, 4, 2))
	b.has(topic, listsOf(t, r.State()["assignment"]))
	for p, detail := range b.describe(topic).Partitions {
		if len(detail.Replicas) != 2 || len(detail.ISR) != 2 {
			t.Errorf("Partition %d has the replicas %v, and %v in sync", p, detail.Replicas, detail.ISR)
		}
	}
	producer.ExpectNoLoss(t)
}

// keepsNoLostReplica fails the directory of an idle replica that a reassignment has added. Kafka may keep it in sync.
func (b bench) keepsNoLostReplica() {
	t := b.t
	b.reassignment(values{"stall_timeout": "20s"})
	topic := b.topic(lists{{1, 2}})
	b.fill(topic, 1)
	r := b.applied(explicit(topic, lists{{3, 1, 2}}).With("elect_preferred_leaders", false))

	defer b.cluster.Repair(t, 3)
	dir := b.cluster.FailLogDir(t, 3, topic, 0)
	t.Logf("In sync after the failure: %v", b.describe(topic).Partitions[0].ISR)

	only := computed(topic, 1, 1).With("placement", among(3))
	b.tf = b.tf.Accepting("outage:" + topic) // of one replica
	b.rejectedUnlessSkipped(r, only, "unhealthy_replica", "", dir, "2 healthy replicas to 0")

	b.tf.Apply(r, computed(topic, 1, 2))
	if got := listsOf(t, r.State()["assignment"]); containsID(got[0], 3) {
		t.Errorf("The replicas are %v", got)
	}
}

// rejectsCopyToFailedDirectory fails the directory of a new replica while it is copied.
func (b bench) rejectsCopyToFailedDirectory() {
	t := b.t
	b.reassignment(values{"throttle_bytes_per_second": 100_000})
	topic := b.topic(lists{{1}})
	for range 4 { // Kafka copies a megabyte every ten seconds even with a lower throttle
		b.fillPartition(topic, 0)
	}
	config := explicit(topic, lists{{1, 3}})
	r := b.applied(config.With("wait_for_completion", false))

	defer b.cluster.Repair(t, 3)
	defer b.reassign(topic, map[int32][]int32{0: nil})
	dir := b.cluster.FailLogDir(t, 3, topic, 0)

	for _, resource := range []*acctest.Resource{r, b.tf.Resource(typeName)} {
		b.rejectedUnlessSkipped(resource, config, "unhealthy_replica", "assignment", dir, "cannot complete")
	}
}

// createsWhileBrokerIsDown expects broker 3 of three to be down. Before Kafka 4.0, the cluster does not list it.
func (b bench) createsWhileBrokerIsDown(grown *acctest.Resource, config values, listed bool) {
	t := b.t
	mentions(t, warned(t, b.tf.Plan(grown, config.With("partitions", 2)).Diagnostics, "New replicas of topic"), "[3]", "down")
	b.tf.Apply(grown, config.With("partitions", 2))
	if got := listsOf(t, grown.State()["assignment"])[1]; len(got) != 3 || got[0] == 3 {
		t.Errorf("The new partition has the replicas %v", got)
	}

	// Kafka wants three replicas for the new partition too, so it gets one on broker 3 for a moment.
	b.tf.Apply(grown, config.With("partitions", 3).With("replication_factor", 2))
	if got := listsOf(t, grown.State()["assignment"]); len(got) != 3 || containsID(slices.Concat(got...), 3) {
		t.Errorf("With more partitions and fewer replicas, these are %v", got)
	}

	needsAll := values{"name": testbed.UniqueName(t), "partitions": 3, "replication_factor": 3}
	p := b.tf.Plan(b.tf.Resource("kafka_topic"), needsAll)
	mentions(t, warned(t, p.Diagnostics, "New replicas of topic"), "down")
	applied := b.tf.ApplyPlan(p)
	applied.NoErrors(t)
	mentions(t, applied[len(applied)-1], "Brokers [3] are down", "The topic was created")

	if !listed {
		return
	}
	r := b.tf.Resource("kafka_topic")
	p = b.tf.Plan(r, values{"name": testbed.UniqueName(t), "partitions": 6, "replication_factor": 2})
	p.Diagnostics.None(t)
	b.tf.ApplyPlan(p).None(t)
	if got := listsOf(t, r.State()["assignment"]); containsID(slices.Concat(got...), 3) {
		t.Errorf("Two live brokers are enough, but the replicas are %v", got)
	}
}
