// SPDX-License-Identifier: MPL-2.0

package clusterbalance_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const restores = "Apply restores leaders from before a demotion"

// expectLayout waits until the topics have the lists and the numbers of leaders of an earlier reading.
func (h harness) expectLayout(want testbed.Spread) {
	h.t.Helper()
	h.WaitFor("the former lists", func(context.Context) error {
		if s := h.spread(); !maps.EqualFunc(s.Lists, want.Lists, slices.Equal) || !maps.Equal(s.Leaders, want.Leaders) {
			return fmt.Errorf("the lists are %v with the leaders %v, want %v", s.Lists, s.Leaders, want.Lists)
		}
		return nil
	})
}

// The plans are saved, and the last one has no refresh.
func TestAccClusterBalance_maintenance_standard(t *testing.T) {
	w := cli.New(t)
	h := newHarness(t, testbed.Shared(t))
	h.withHotBroker()
	first := h.spread()

	plan := func(demoted string, options ...string) *cli.Result {
		w.Write("main.tf", cli.ProviderBlock(h.Requests.BootstrapServers())+`resource "kafka_cluster_balance" "this" { demoted = `+demoted+` }`)
		return w.Run(append([]string{"plan", "-out=plan"}, options...)...).Succeeds()
	}

	plan("[2]").Says("The leader of 6 partitions changes").SaysNot(restores)
	w.Run("apply", "plan").Succeeds()
	h.expectSpread(nil, counts{1: 9, 3: 9})
	h.expectHotLeaders(allOnBroker1) // rates would have spread them

	plan("[3]").Says(restores)
	w.Run("apply", "plan").Succeeds()
	h.expectSpread(nil, counts{1: 9, 2: 9})

	plan("[]", "-refresh=false").Says("The leader of 6 partitions changes", restores)
	w.Run("apply", "plan").Succeeds()
	h.expectLayout(first)
	w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges)
}

func TestRestoreAfterInterruptedApplies(t *testing.T) {
	t.Parallel()
	h := newHarness(t, testbed.Shared(t))
	h.withHotBroker()
	r, first := h.Create(typeName, values{}), h.spread()

	// Kafka gets the first moves of each apply.
	for _, demoted := range []int32{2, 3} {
		ctx, interrupt := context.WithCancel(t.Context())
		stop := h.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
			if q.Key == kmsg.AlterPartitionAssignments.Int16() {
				return testbed.EditAnswer(func(kmsg.Response) { interrupt() })
			}
			return testbed.Forward()
		})

		interrupted := h.Terraform.For(t)
		interrupted.Context = ctx
		interrupted.ApplyPlan(h.Plan(r, values{"demoted": []int32{demoted}})).One(t).Expect(t, "interrupted")
		stop()
		interrupt()
	}

	h.Apply(r, values{})
	h.expectLayout(first)
	h.expectNoDrift(r)
}

// restoreHarmfulLeaders gives the demoted broker a retention that is shorter than the age of the records that it has led.
func restoreHarmfulLeaders(h harness) {
	h.withHotBroker()
	three := values{"cordoned": []int32{4}}
	r, first := h.Create(typeName, three), h.spread()
	h.Apply(r, three.With("demoted", []int32{1}))

	h.ChangeConfigs(acctest.Broker(1), acctest.Change{"log.retention.ms": "3600000"})
	h.Plan(r, three).Diagnostics.Errors().Expect(h.t, "data_loss:"+h.prefix+"hot-0", "broker 1")

	h.ResetBrokerConfigs()
	h.Apply(r, three)
	h.expectLayout(first)
}
