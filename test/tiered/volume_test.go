// SPDX-License-Identifier: MPL-2.0

package tiered_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// shorter is a retention that deletes none of the records of these tests.
var shorter = configs{"retention.ms": "172800000"}

func TestRejectedLookupsAreRepeated(t *testing.T) {
	h := newHarness(t)
	orders := h.create("orders", 1, 1, remote)
	h.Cluster.ProduceRecords(t, orders.name, 1, testbed.Records{Count: 1})

	reject := func(r kmsg.Response) { testbed.SetCode(r, 2, kerr.UnknownServerError.Code, "") }
	var once sync.Once
	wasRejected := false
	defer h.Requests.Intercept(func(q testbed.Request) (verdict testbed.Verdict) {
		if r, ok := q.Body.(*kmsg.ListOffsetsRequest); ok && r.Topics[0].Partitions[0].Timestamp >= 0 {
			once.Do(func() {
				verdict, wasRejected = testbed.EditAnswer(reject), true
			})
		}
		return verdict
	})()

	h.Plan(orders.resource, orders.with(shorter)).Diagnostics.None(t)
	if once.Do(func() {}); !wasRejected {
		t.Error("The plan sent no lookup by timestamp")
	}
}

// Broker 1 has one topic with 1,000 partitions, and broker 2 has as many in 100 topics. This test comes last, because
// they slow down the cluster.
func TestThousandPartitionsOnABroker(t *testing.T) {
	h := newHarness(t)
	topics := []topic{h.create("large", 1000, 1, remote)}
	h.Cluster.ProduceRecords(t, topics[0].name, 1000, testbed.Records{Count: 1})

	names := []string{topics[0].name}
	for i := range 100 {
		topics = append(topics, h.create(fmt.Sprint("small-", i), 10, 2, remote))
		names = append(names, topics[i+1].name)
		h.Cluster.ProduceRecords(t, topics[i+1].name, 10, testbed.Records{Count: 1})
	}
	h.Cluster.WaitLocalStart(t, 1, names...)

	for range 10 {
		h.planTogether(topics).None(t)
	}
	h.Plan(h.Resource("kafka_broker_config"), values{"cluster_default": true, "config": configs{"log.retention.ms": "172800000"}}).
		Diagnostics.NoErrors(t)

	for _, b := range h.Cluster.Brokers() {
		log, err := os.ReadFile(filepath.Join(h.Cluster.LogDir(b.ID), "server.log"))
		if n := strings.Count(string(log), "RejectedExecutionException"); n > 0 || err != nil {
			t.Errorf("Broker %d has rejected %d lookups: %v", b.ID, n, err)
		}
	}
}

// planTogether plans a shorter retention for all topics in one plan, ten at a time as Terraform does.
func (h harness) planTogether(topics []topic) (said acctest.Diagnostics) {
	walk, plans, slots := h.Walk(), make([]*acctest.Plan, len(topics)), make(chan struct{}, 10)

	var planning sync.WaitGroup
	for i, of := range topics {
		slots <- struct{}{}
		planning.Go(func() {
			defer func() { <-slots }()
			plans[i] = walk.Plan(of.resource, of.with(shorter))
		})
	}
	planning.Wait()

	for _, plan := range plans {
		said = append(said, plan.Diagnostics...)
	}
	return said
}
