// SPDX-License-Identifier: MPL-2.0

package compat

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

var retentionCases = []testCase{
	{name: "the stop and its remedy", run: retentionInHours, version: "3.6.2"},
	{name: "the remedy in server.properties", run: retentionInTheFile, version: "3.7.2"},
	{name: "the stop on a fixed release", run: retentionOfFixedRelease, version: "3.7.2"},
}

const (
	day = 24 * time.Hour
	// agedRecords is the number of records in each partition of agedTopic.
	agedRecords = 20
	// lostRetention is in the summary of the warning after a write and in a refresh.
	lostRetention = "may have cut the retention to 7 days"
)

// After a change of any default for topics, a broker without log.retention.ms ignores
// log.retention.hours and keeps records for 7 days (KAFKA-17584).
func retentionInHours(h *harness) {
	h = h.withHours(h.platform.options)
	topic, size := h.agedTopic(10*day), configs{"message.max.bytes": "2097152"}
	ofAll, ofSecond := h.Resource(brokerType), h.Resource(brokerType)

	// The plans stop, and their validation does not trigger the fault.
	h.expectRetentionStop(h.Plan(ofAll, ofDefault(size)), "default", 1, 2)
	h.expectRetentionStop(h.Plan(ofSecond, ofBroker(2, size)), "2", 2)
	h.expectRecords("the plans", topic, agedRecords, agedRecords)

	// Without the stop, broker 2 deletes its records and still reports the former retention.
	h.Provider["accept_risks"] = []string{"unread_data_loss:broker/2"}
	h.Apply(ofSecond, ofBroker(2, size)).BesidesWarning(h, lostRetention, "message.max.bytes", "broker 2: 30 days")
	h.Walk().Refresh(ofSecond).OneWarning(h).Expect(h, lostRetention, "message.max.bytes", "broker 2: 30 days")
	h.expectRecords("the change of broker 2", topic, agedRecords, 0)
	if hours := h.EffectiveConfig(2, "log.retention.hours"); hours != "720" {
		h.Errorf("Broker 2 reports %s hours", hours)
	}

	// With log.retention.ms in the same write, broker 1 keeps its records and broker 2 recovers.
	remedy := configs{"message.max.bytes": "2097152", "log.retention.ms": "2592000000"}
	h.Apply(ofAll, ofDefault(remedy)).None(h)
	h.ExpectConfigs(acctest.ClusterDefault, remedy)
	h.Empty(ofAll, ofDefault(remedy))
	h.Walk().Refresh(ofAll).None(h)
	h.Walk().Refresh(ofSecond).None(h)
	h.Cluster.ProduceAged(h, topic, 1, agedRecords, 10*day)
	h.expectRecords("the remedy", topic, agedRecords, agedRecords)

	// A destroy resets log.retention.ms, so it stops again.
	h.expectRetentionStop(h.Plan(ofAll, nil), "default", 1, 2)
	h.expectRecords("the plan of the destroy", topic, agedRecords, agedRecords)

	h.Provider["accept_risks"] = []string{"unread_data_loss:broker/default"}
	h.Destroy(ofAll).BesidesWarning(h, lostRetention, "broker 1: 30 days", "broker 2: 30 days")
	h.expectRecords("the destroy", topic, 0, 0)
}

// retentionInTheFile follows "Before the change" of the guide on Kafka 3.7.1, which has the fault.
func retentionInTheFile(h *harness) {
	h = h.withHours(testbed.Options{Version: "3.7.1", SeparateControllers: true})
	topic, size, ofAll := h.agedTopic(10*day), ofDefault(configs{"message.max.bytes": "2097152"}), h.Resource(brokerType)
	addRetention := func(broker int) {
		if err := h.Cluster.AddProperty(broker, "log.retention.ms", "2592000000"); err != nil {
			h.Fatal(err)
		}
		h.restart(broker)
		h.Cluster.WaitTopic(h, topic, 2)
	}

	h.expectRetentionStop(h.Plan(ofAll, size), "default", 1, 2)
	addRetention(1)
	h.expectRetentionStop(h.Plan(ofAll, size), "default", 2)

	// Without the stop, the broker that still lacks the property deletes its records.
	h.Accepting("unread_data_loss:broker/default").Apply(ofAll, size).BesidesWarning(h, lostRetention, "broker 2: 30 days")
	h.expectRecords("the accepted change", topic, agedRecords, 0)

	addRetention(2)
	h.Cluster.ProduceAged(h, topic, 1, agedRecords, 10*day)
	h.Apply(ofAll, ofDefault(configs{"message.max.bytes": "3145728"})).None(h)
	h.expectRecords("the remedy", topic, agedRecords, agedRecords)
}

// The provider cannot tell Kafka 3.7.2 from 3.7.1, so its users accept the risk.
func retentionOfFixedRelease(h *harness) {
	h = h.withHours(h.platform.options)
	topic, size, ofAll := h.agedTopic(10*day), ofDefault(configs{"message.max.bytes": "2097152"}), h.Resource(brokerType)

	p := h.Plan(ofAll, size)
	h.expectRetentionStop(p, "default", 1, 2)
	p.Diagnostics.Expect(h, "If all brokers run 3.7.2 or 3.8.1, you can accept the risk.")

	h.Accepting("unread_data_loss:broker/default").Apply(ofAll, size)
	h.expectRecords("the accepted change", topic, agedRecords, agedRecords)
}

// withHours returns a harness for two new brokers with a retention of 720 hours. The other cases need the default
// retention, and brokers that do not delete old records.
func (h *harness) withHours(options testbed.Options) *harness {
	h.Helper()
	options.Brokers = 2
	options.ServerProperties = configs{"log.retention.hours": "720", "log.retention.check.interval.ms": "500"}
	return newHarness(h.T, testbed.Own(h.T, options), h.platform)
}

// expectRetentionStop fails the test unless the plan stops for KAFKA-17584 and names these brokers.
func (h *harness) expectRetentionStop(p *acctest.Plan, id string, brokers ...int) {
	h.Helper()
	stop := p.Diagnostics.Stop(h, "unread_data_loss:broker/"+id)
	stop.Expect(h, "KAFKA-17584", "message.max.bytes", "A retention in hours")

	for _, broker := range h.Cluster.Brokers() {
		line := fmt.Sprintf("broker %d: 30 days", broker.ID)
		if named := stop.Contains(line); named != slices.Contains(brokers, broker.ID) {
			h.Errorf("The error contains %q: %t\n%s", line, named, stop)
		}
	}
}

// agedTopic returns a topic with records of this age. Partition 0 is on broker 1, and partition 1
// is on broker 2.
func (h *harness) agedTopic(age time.Duration) string {
	h.Helper()
	topic := h.Cluster.AssignedTopic(h, lists{{1}, {2}}...)
	h.Cluster.ProduceAged(h, topic, 0, agedRecords, age)
	h.Cluster.ProduceAged(h, topic, 1, agedRecords, age)
	return topic
}

// expectRecords waits for a whole retention check of each broker. It then fails the test unless the
// partitions have these numbers of records.
func (h *harness) expectRecords(after, topic string, want ...int64) {
	h.Helper()

	// A check lists its logs first. So the loss of one new control topic shows that a check has
	// begun, and the loss of the next one shows that this check has ended.
	for range 2 {
		control := h.agedTopic(40 * day)
		h.WaitFor("the deletion of expired records", func(ctx context.Context) error {
			return h.checkRecords(ctx, control, 0, 0)
		})
	}

	if err := h.checkRecords(h.Context(), topic, want...); err != nil {
		h.Fatalf("After %s: %v", after, err)
	}
}

// checkRecords returns an error unless the partitions from 0 on have these numbers of records.
func (h *harness) checkRecords(ctx context.Context, topic string, want ...int64) error {
	admin := kadm.NewClient(h.Client)
	starts, startErr := admin.ListStartOffsets(ctx, topic)
	ends, endErr := admin.ListEndOffsets(ctx, topic)
	if err := errors.Join(startErr, endErr, starts.Error(), ends.Error()); err != nil {
		return err
	}

	got := make([]int64, len(ends[topic]))
	for id, end := range ends[topic] {
		got[id] = end.Offset - starts[topic][id].Offset
	}
	if !slices.Equal(got, want) {
		return fmt.Errorf("the partitions of topic %s have %v records, want %v", topic, got, want)
	}
	return nil
}
