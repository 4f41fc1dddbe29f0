// SPDX-License-Identifier: MPL-2.0

package actions_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/platformprofile"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// nowhere is an address that refuses connections.
const nowhere = "127.0.0.1:1"

// Terraform 1.15 crashes if the plan of an action without a config block has a warning or an error.
func TestActionWithoutABlockFailsOnlyWhenItRuns(t *testing.T) {
	t.Parallel()
	for _, name := range []string{cancelReassignment, electLeaders, waitForReassignments, setLogLevel, unregisterBroker} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			planned, invoked := acctest.New(t, values{"bootstrap_servers": []string{nowhere}}).InvokeWithoutBlock(name)
			planned.None(t)
			invoked.One(t).Expect(t, nowhere)
		})
	}
}

func TestEmptyBlockIsCheckedByThePlan(t *testing.T) {
	t.Parallel()
	tf := acctest.New(t, values{"bootstrap_servers": []string{nowhere}})
	tf.Walk().PlanAction(cancelReassignment, values{}).One(t).Expect(t, nowhere)
}

func TestActionWithoutABlockChecksThePlatformWhenItRuns(t *testing.T) {
	for name, platform := range map[string]platformprofile.Profile{
		electLeaders: platformprofile.Redpanda, cancelReassignment: platformprofile.MSKServerless, waitForReassignments: platformprofile.EventHubs,
	} {
		h := newHarness(t, testbed.Shared(t))
		h.Requests.Imitate(platform)

		planned, invoked := h.InvokeWithoutBlock(name)
		planned.None(t)
		invoked.One(t).Expect(t, "does not support the request", "Remove the action")
		h.ExpectNoWrites()
	}
}

func TestAccInvokeWithoutABlock(t *testing.T) {
	w := cli.New(t)
	w.NeedsTerraform(14, "actions")
	h := newHarness(t, testbed.Shared(t))
	invoke := func(servers []string, name string) *cli.Result {
		w.Write("main.tf", cli.ProviderBlock(servers)+`action "`+name+`" "all" {}`)
		return w.Run("apply", "-auto-approve", "-invoke=action."+name+".all")
	}

	for name, text := range map[string]string{
		cancelReassignment: nowhere, electLeaders: nowhere, waitForReassignments: nowhere,
		setLogLevel: `"levels" is required`, unregisterBroker: `"broker_id" is required`,
	} {
		invoke([]string{nowhere}, name).Exits(cli.Failed).Says(text)
	}

	// With a block, the plan would warn of this reassignment. The brokers do not have it, so they reject the cancellation.
	topic := h.topic(1)
	h.Requests.Imitate(testbed.OnlyTopics(topic))
	h.listReassignment(topic)
	invoke(h.Requests.BootstrapServers(), cancelReassignment).Exits(cli.Failed).Says("Cancelling the reassignments of 1 topic").SaysNot("CRASH")
}
