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

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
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

func TestTriggerRelievesAHotBroker(t *testing.T) {
	t.Parallel()
	h := newHarness(t, testbed.Shared(t))
	h.withHotBroker()
	r, before := h.Create(typeName, values{}), h.spread()
	h.expectHotLeaders(allOnBroker1)

	t.Log("A failed lookup uses the value up.")
	stop := h.onLookup(func() testbed.Verdict {
		return testbed.EditAnswer(func(r kmsg.Response) { testbed.SetCode(r, 2, kerr.UnknownServerError.Code, "") })
	})
	h.Apply(r, values{trigger: "1"}).Warning(t, report).Expect(t, "A lookup has failed", h.prefix)
	stop()
	h.expectNoChanges(r, values{trigger: "1"})

	t.Log("An interrupted apply does not.")
	ctx, interrupt := context.WithCancel(t.Context())
	stop = h.onLookup(func() testbed.Verdict {
		interrupt()
		return testbed.Forward()
	})
	interrupted := h.Terraform.For(t)
	interrupted.Context = ctx
	interrupted.ApplyPlan(h.Plan(r, values{trigger: "2"})).One(t).Expect(t, "interrupted")
	stop()
	h.expectHotLeaders(allOnBroker1)

	h.Requests.Reset()
	p := h.Plan(r, values{trigger: "2"})
	p.Diagnostics.OneWarning(t).Expect(t, "No replica is copied", "evens out the write rates")
	if n := h.Requests.Count(kmsg.ListOffsets.Int16()); n > 0 {
		t.Errorf("The plan sent %d ListOffsets", n)
	}

	h.ApplyPlan(p).OneWarning(t).Expect(t, report, "1  18 B/s  6 B/s", "3   0 B/s  6 B/s")
	h.expectHotLeaders(evenlyLed)
	h.expectNoChanges(r, values{trigger: "2"})
	if h.spread().CopiesSince(before) > 0 {
		t.Error("The trigger has copied replicas")
	}

	t.Log("Its removal asks for nothing.")
	h.Requests.Reset()
	h.Apply(r, values{}).None(t)
	if n := h.Requests.Count(kmsg.ListOffsets.Int16()); n > 0 {
		t.Errorf("The apply sent %d ListOffsets", n)
	}
}

func TestDemotionLeavesTheBusyLeadersOfOtherBrokers(t *testing.T) {
	t.Parallel()
	h := newHarness(t, testbed.Shared(t))
	h.withHotBroker()
	r := h.Create(typeName, values{})

	h.ApplyPlan(h.Plan(r, values{"demoted": []int32{2}})).None(t)
	h.expectSpread(nil, counts{1: 9, 3: 9})
	h.expectHotLeaders(allOnBroker1)
}

// A new leader rejects lookups until its high watermark has caught up, as after the apply before in a rolling maintenance.
func TestRatesWaitForANewLeader(t *testing.T) {
	t.Parallel()
	h := newHarness(t, testbed.Shared(t))
	h.withHotBroker()

	var lookups atomic.Int32
	defer h.onLookup(func() testbed.Verdict {
		if lookups.Add(1) > 12 { // each of three brokers gets at most four in one reading
			return testbed.Forward()
		}
		return testbed.EditAnswer(func(r kmsg.Response) { testbed.SetCode(r, 2, kerr.OffsetNotAvailable.Code, "") })
	})()

	h.Apply(h.Resource(typeName), values{trigger: "1"}).Warning(t, report).Expect(t, "Each broker leads")
	h.expectHotLeaders(evenlyLed)
}

// The plan does not know the value, has no refresh, and is saved.
func TestAccClusterBalance_trigger_standard(t *testing.T) {
	w := cli.New(t)
	h := newHarness(t, testbed.Shared(t))
	h.withHotBroker()

	provider := cli.ProviderBlock(h.Requests.BootstrapServers())
	w.Write("main.tf", provider+`resource "kafka_cluster_balance" "this" {}`)
	w.Run("apply", "-auto-approve").Succeeds().SaysNot("rite rates")

	w.Write("main.tf", provider+`
resource "terraform_data" "now" {}
resource "kafka_cluster_balance" "this" { write_rate_trigger = terraform_data.now.id }`)
	w.Run("plan", "-refresh=false", "-out=plan").Succeeds().Says("No replica is copied", "evens out the write rates", "copies no data")
	w.Run("apply", "plan").Succeeds().Says(report, "Each broker leads")

	h.expectHotLeaders(evenlyLed)
	w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges)
}

// keepHarmfulLeaders gives broker 3 a retention that is shorter than the age of the hot records. An entry accepts their loss.
func keepHarmfulLeaders(h harness) {
	h.withHotBroker()
	three := values{"cordoned": []int32{4}}
	r := h.Create(typeName, three)

	// The idle topics keep their records at each broker, so the demotion itself has no risk.
	for i := range 6 {
		h.ChangeConfigs(acctest.Topic(fmt.Sprint(h.prefix, "idle-", i)), acctest.Change{"retention.ms": "-1"})
	}
	h.ChangeConfigs(acctest.Broker(3), acctest.Change{"log.retention.ms": "3600000"})
	accepting := h.Accepting("data_loss:" + h.prefix + "hot-*")

	accepting.Apply(r, three.With(trigger, "1")).Warning(h.t, report).Expect(h.t, h.prefix+"hot-", "broker 3", "to keep")
	accepting.Apply(r, three.With("demoted", []int32{2}))
	h.expectHotLeaders(allOnBroker1)
	h.expectSpread(nil, counts{1: 9, 3: 9})

	h.ResetBrokerConfigs()
	h.Apply(r, three.With(trigger, "2"))
	h.expectHotLeaders(evenlyLed)
}
