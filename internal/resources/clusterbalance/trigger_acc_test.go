// SPDX-License-Identifier: MPL-2.0

package clusterbalance_test

import (
	"context"
	"fmt"
	"maps"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const (
	trigger = "write_rate_trigger"
	report  = "Write rates of the leaders"
)

var (
	allOnBroker1 = counts{1: 6}
	evenlyLed    = counts{1: 2, 2: 2, 3: 2}
)

// withHotBroker creates topics with even sizes and leaders. Only the six partitions of broker 1 have got records in the last
// day, and each is a topic.
func (h harness) withHotBroker() {
	for i := range int32(6) {
		hot, idle := fmt.Sprint(h.prefix, "hot-", i), fmt.Sprint(h.prefix, "idle-", i)
		h.Cluster.CreateTopicOn(h.t, hot, []int32{1, 2, 3})
		h.Cluster.ProduceRecords(h.t, hot, 1, testbed.Records{Count: 100, Bytes: 1000, Age: 9 * time.Hour})
		h.Cluster.CreateTopicOn(h.t, idle, []int32{2, 3, 1}, []int32{3, 1, 2})
		h.Cluster.ProduceRecords(h.t, idle, 2, testbed.Records{Count: 100, Bytes: 1000, Age: 48 * time.Hour})
	}
}

// expectHotLeaders waits until the brokers lead so many hot partitions.
func (h harness) expectHotLeaders(want counts) {
	h.t.Helper()
	h.WaitFor("the leaders of the hot topics", func(context.Context) error {
		if led := h.Cluster.Spread(h.t, h.prefix+"hot-").Leaders; !maps.Equal(led, want) {
			return fmt.Errorf("the brokers lead %v, want %v", led, want)
		}
		return nil
	})
}

// onLookup lets decide judge each ListOffsets, until the result is called.
func (h harness) onLookup(decide func() testbed.Verdict) (stop func()) {
	return h.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
		if q.Key == kmsg.ListOffsets.Int16() {
			return decide()
		}
		return testbed.Forward()
	})
}

// The apply ends at the first reading of the measurement.
func TestInterruptedTriggerKeepsTheFormerValue(t *testing.T) {
	t.Parallel()
	h := newHarness(t, testbed.Shared(t))
	h.withHotBroker()
	r := h.Create(typeName, values{})

	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	stop := h.onLookup(func() testbed.Verdict {
		interrupt()
		return testbed.Forward()
	})
	interrupted := h.Terraform.For(t)
	interrupted.Context = ctx
	interrupted.ApplyPlan(h.Plan(r, values{trigger: "1"})).One(t).Expect(t, "interrupted", "not used up")
	stop()
	h.expectHotLeaders(allOnBroker1)

	h.Requests.Reset()
	h.Plan(r, values{trigger: "1"}).Diagnostics.OneWarning(t).Expect(t, "No replica is copied", "evens out the write rates", "30 seconds")
	if n := h.Requests.Count(kmsg.ListOffsets.Int16()); n > 0 {
		t.Errorf("The plan sent %d ListOffsets", n)
	}
}

// The apply ends at the second reading of the measurement.
func TestFailedMeasurementUsesTheValueUp(t *testing.T) {
	t.Parallel()
	h := newHarness(t, testbed.Shared(t))
	h.withHotBroker()
	r := h.Create(typeName, values{})

	var isMeasuring atomic.Bool
	stop := h.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
		if q.Key == kmsg.ListOffsets.Int16() {
			isMeasuring.Store(true)
		}
		if q.Key == kmsg.DescribeLogDirs.Int16() && q.Broker == 2 && isMeasuring.Load() {
			return testbed.EditAnswer(func(r kmsg.Response) { testbed.SetCode(r, 0, kerr.ClusterAuthorizationFailed.Code, "") })
		}
		return testbed.Forward()
	})
	h.Apply(r, values{trigger: "1"}).Warning(t, report).Expect(t, "The measurement has failed for the sizes on broker 2")
	stop()
	h.expectHotLeaders(allOnBroker1)
	h.expectNoChanges(r, values{trigger: "1"})

	t.Log("Its removal asks for nothing.")
	h.Requests.Reset()
	h.Apply(r, values{}).None(t)
	if n := h.Requests.Count(kmsg.ListOffsets.Int16()); n > 0 {
		t.Errorf("The apply sent %d ListOffsets", n)
	}
}

// The plan does not know the value, has no refresh, and is saved.
func TestAccClusterBalance_trigger_standard(t *testing.T) {
	w := cli.New(t)
	h := newHarness(t, testbed.Shared(t))
	h.withHotBroker()
	before := h.spread()
	for i := range 6 {
		h.Cluster.StartProducer(t, fmt.Sprint(h.prefix, "hot-", i), 1)
	}

	provider := cli.ProviderBlock(h.Requests.BootstrapServers())
	w.Write("main.tf", provider+`resource "kafka_cluster_balance" "this" {}`)
	w.Run("apply", "-auto-approve").Succeeds().SaysNot("rite rates")

	w.Write("main.tf", provider+`
resource "terraform_data" "now" {}
resource "kafka_cluster_balance" "this" { write_rate_trigger = terraform_data.now.id }`)
	w.Run("plan", "-refresh=false", "-out=plan").Succeeds().Says("No replica is copied", "evens out the write rates", "copies no data")
	w.Run("apply", "plan").Succeeds().Says(report, "measured for 30 seconds", "For 12 partitions without growth")

	h.expectHotLeaders(evenlyLed)
	w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges)
	if h.spread().CopiesSince(before) > 0 {
		t.Error("The trigger has copied replicas")
	}
}
