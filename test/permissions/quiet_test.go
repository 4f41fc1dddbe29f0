// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// plannedChange is a resource with its next configuration.
type plannedChange struct {
	resource *acctest.Resource
	config   values
}

func (h harness) planTogether(changes ...plannedChange) (said acctest.Diagnostics) {
	h.t.Helper()
	w := h.Walk()
	for _, c := range changes {
		said = append(said, w.Plan(c.resource, c.config).Diagnostics...)
	}
	said.NoErrors(h.t)
	return said
}

// busyTopic creates a topic with recent records that a group has read, and returns a change of it.
func (h harness) busyTopic(name string, partitions, replicas int, changed values) plannedChange {
	h.t.Helper()
	config := values{
		"name": name, "partitions": partitions, "replication_factor": replicas, "deletion_protection": false,
		"config": configs{"retention.ms": "604800000", "min.insync.replicas": "1"},
	}
	r := h.applied("kafka_topic", config)
	h.t.Cleanup(func() { h.Cluster.DeleteTopic(h.t, name) })
	h.Cluster.ProduceAged(h.t, name, 0, 5, time.Minute)
	h.Cluster.Commit(h.t, name, name, 5)

	for attribute, value := range changed {
		config = config.With(attribute, value)
	}
	return plannedChange{r, config}
}

// terminalLines returns the number of lines with text that a message takes in 78 columns.
func terminalLines(d acctest.Diagnostic) (lines int) {
	const width = 78
	for paragraph := range strings.Lines("Warning: " + d.Summary + "\n" + d.Detail) {
		column := width
		for word := range strings.FieldsSeq(paragraph) {
			if column += 1 + len(word); column > width {
				lines, column = lines+1, len(word)
			}
		}
	}
	return lines
}

// Reviewers stop reading warnings if ordinary changes have many.
func TestOrdinaryChangesOfAPlanUserAreQuiet(t *testing.T) {
	h, name := newHarness(t), testbed.UniqueName(t)
	h.becomePlanUser()
	h.Provider["accept_risks"] = []string{"key_order:" + name + "-partitions"}
	retention := func(ms string) values {
		return values{"config": configs{"retention.ms": ms, "min.insync.replicas": "1"}}
	}

	var shorter, fetchers []plannedChange
	for _, letter := range "abcdefghijkl" {
		shorter = append(shorter, h.busyTopic(name+"-"+string(letter), 1, 2, retention("259200000")))
	}
	for id := 1; id <= 3; id++ {
		config := values{"broker_id": id, "config": configs{"num.replica.fetchers": "2"}, "unmanaged_keys": []string{"*"}}
		fetchers = append(fetchers, plannedChange{h.Resource(brokerConfig), config})
	}
	inherits := h.busyTopic(name+"-inherits", 1, 2, values{"config": configs{}})
	h.admin.Apply(inherits.resource, inherits.config)
	shorterDefault := values{"cluster_default": true, "config": configs{"log.retention.ms": "518400000"}, "unmanaged_keys": []string{"*"}}

	var all acctest.Diagnostics
	for _, plan := range [][]plannedChange{
		{h.busyTopic(name+"-longer", 1, 2, retention("1209600000"))},
		shorter,
		{{h.Resource(brokerConfig), shorterDefault}},
		fetchers,
		{h.busyTopic(name+"-replicas", 6, 2, values{"replication_factor": 3})},
		{h.busyTopic(name+"-partitions", 6, 2, values{"partitions": 12})},
	} {
		all = append(all, h.planTogether(plan...)...)
	}

	lines := 0
	for _, d := range all {
		d.Detail, d.Summary = strings.ReplaceAll(d.Detail, name, "orders"), strings.ReplaceAll(d.Summary, name, "orders")
		lines += terminalLines(d)
	}
	if t.Logf("%d messages with %d lines", len(all), lines); len(all) > 8 || lines > 45 {
		t.Errorf("Want at most 8 messages and 45 lines:\n%s", all)
	}
}

func TestPlanUserGetsOneWarningWithoutAdvice(t *testing.T) {
	h, name := newHarness(t), testbed.UniqueName(t)
	moved, grown := h.Cluster.UniqueTopic(t, 1, 1), h.Cluster.UniqueTopic(t, 1, 1)
	h.becomePlanUser()

	changes := []plannedChange{
		{h.Resource("kafka_quota"), values{"entity": values{"user": name}, "config": values{"producer_byte_rate": 5000000}}},
		{h.Resource(brokerConfig), values{"broker_id": 1, "config": configs{"log.cleaner.backoff.ms": "9000"}}},
		{h.applied(topicAssignment, withReplicas(moved, on(1))), withReplicas(moved, on(2))},
		{h.applied(topicAssignment, withReplicas(grown, on(1))), withReplicas(grown, on(1), on(2))},
	}
	if testbed.Has(testbed.GroupConfigs) {
		changes = append(changes, plannedChange{h.Resource("kafka_group_config"), values{"group": name, "config": configs{"consumer.session.timeout.ms": "50000"}}})
	}

	for first := range changes {
		said := h.planTogether(append(changes[first:], changes[:first]...)...).String()
		if strings.Count(said, "the principal lacks") != 1 || strings.Contains(said, "Grant") || strings.Contains(said, "plan_validation") {
			t.Errorf("If change %d is planned first:\n%s", first, said)
		}
	}
}
