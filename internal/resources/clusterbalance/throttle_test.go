// SPDX-License-Identifier: MPL-2.0

package clusterbalance_test

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// throttleOf returns the configs that throttle the move of a partition with one replica.
func throttleOf(topic string, partition, from, to int32, rate int) map[acctest.Entity]map[string]string {
	rates := map[string]string{
		"leader.replication.throttled.rate":   fmt.Sprint(rate),
		"follower.replication.throttled.rate": fmt.Sprint(rate),
	}
	lists := map[string]string{
		"leader.replication.throttled.replicas":   fmt.Sprintf("%d:%d", partition, from),
		"follower.replication.throttled.replicas": fmt.Sprintf("%d:%d", partition, to),
	}
	return map[acctest.Entity]map[string]string{acctest.Topic(topic): lists, acctest.Broker(int(from)): rates, acctest.Broker(int(to)): rates}
}

// moveWithThrottle starts to move a partition with one replica, without the provider.
func (h harness) moveWithThrottle(topic string, partition, from, to int32, rate int) {
	h.t.Helper()
	for entity, configs := range throttleOf(topic, partition, from, to, rate) {
		change := acctest.Change{}
		for key, value := range configs {
			change[key] = value
		}
		h.ChangeConfigs(entity, change)
	}

	request := kadm.AlterPartitionAssignmentsReq{topic: {partition: {to}}}
	moved, err := h.Cluster.Admin(h.t).AlterPartitionAssignments(h.t.Context(), request)
	if err = errors.Join(err, moved.Error()); err != nil {
		h.t.Fatal(err)
	}

	h.WaitFor("the new replica", func(context.Context) error {
		if list := h.spread().Lists[fmt.Sprintf("%s-%d", topic, partition)]; !slices.Contains(list, to) {
			return fmt.Errorf("the replicas are %v", list)
		}
		return nil
	})
}

// replaceRate gives another rate to the brokers that have one.
func (h harness) replaceRate(former, rate int) {
	h.t.Helper()
	for _, b := range h.Cluster.Brokers() {
		change := acctest.Change{}
		for key, value := range h.Configs(acctest.Broker(b.ID)) {
			if value == fmt.Sprint(former) {
				change[key] = fmt.Sprint(rate)
			}
		}
		if len(change) > 0 {
			h.ChangeConfigs(acctest.Broker(b.ID), change)
		}
	}
}
