// SPDX-License-Identifier: MPL-2.0

package orders_test

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// values has the configs that are set on one entity. In a change, an empty value is a reset.
type values map[*config]string

// world has the configs of all entities. It never changes.
type world map[acctest.Entity]values

func (w world) with(e acctest.Entity, change values) world {
	own := values{}
	maps.Copy(own, w[e])
	maps.Copy(own, change)
	maps.DeleteFunc(own, func(_ *config, value string) bool { return value == "" })

	w = maps.Clone(w)
	w[e] = own
	return w
}

// difference returns the change from some values to others.
func difference(from, to values) values {
	change := values{}
	for _, c := range configs {
		if from[c] != to[c] {
			change[c] = to[c]
		}
	}
	return change
}

// effective returns the values that the replica of a topic has on a broker.
func (w world) effective(topic string, broker int32) values {
	all := values{}
	for _, c := range configs {
		all[c] = cmp.Or(w[acctest.Topic(topic)][c], w[acctest.Broker(int(broker))][c], w[acctest.ClusterDefault][c], c.static)
	}
	return all
}

func (v values) number(c *config) int64 {
	n, _ := strconv.ParseInt(v[c], 10, 64)
	return n
}

func (v values) retention(c *config) int64 {
	if v.number(c) < 0 || !strings.Contains(v[policy], "delete") {
		return math.MaxInt64
	}
	return v.number(c)
}

// compactsAfter returns the age at which compaction reaches a record.
func (v values) compactsAfter() int64 {
	if !strings.Contains(v[policy], "compact") {
		return math.MaxInt64
	}
	return v.number(compactionLag)
}

// harms names each harm that a change from one world to another does to a replica or a broker.
func harms(topics []topic, from, to world) (found []string) {
	for broker := range int32(liveBrokers) {
		if rejectsBatches(from.effective("", broker), to.effective("", broker)) {
			found = append(found, fmt.Sprint("full batches on broker ", broker))
		}

		for _, t := range topics {
			for kind, happens := range t.harms(broker, from.effective(t.name, broker), to.effective(t.name, broker)) {
				if happens && slices.Contains(t.replicas, broker) {
					found = append(found, fmt.Sprintf("%s of %s on broker %d", kind, t.name, broker))
				}
			}
		}
	}
	return found
}

func (t topic) harms(broker int32, was, will values) map[string]bool {
	leads := broker == t.replicas[0]
	lacksReplicas := func(v values) bool { return int64(len(t.inSync)) < min(v.number(minInSync), int64(len(t.replicas))) }

	return map[string]bool{
		"old records":         will.retention(retentionMs) < min(was.retention(retentionMs), t.oldest.Milliseconds()),
		"records beyond size": will.retention(retentionBytes) < min(was.retention(retentionBytes), t.bytes()),
		"former values":       will.compactsAfter() < min(was.compactsAfter(), t.oldest.Milliseconds()),
		"records without key": was.compactsAfter() == math.MaxInt64 && will.compactsAfter() < math.MaxInt64,
		"large records":       leads && will.number(maxBytes) < min(was.number(maxBytes), t.recordBytes),
		"full batches":        rejectsBatches(was, will),
		"acks":                leads && lacksReplicas(will) && !lacksReplicas(was),
	}
}

func rejectsBatches(was, will values) bool {
	return will.number(maxBytes) < min(was.number(maxBytes), 16<<10)
}
