// SPDX-License-Identifier: MPL-2.0

package actions_test

import (
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const waitForReassignments = "kafka_wait_for_reassignments"

func TestWaitUntilEveryBrokerShowsReplicasInSync(t *testing.T) {
	h := newHarness(t, testbed.Shared(t))
	topic := h.topic(1, 2)
	var responses atomic.Int32
	h.editPartition(3, topic, func(p *kmsg.MetadataResponseTopicPartition) {
		if responses.Add(1) <= 2 {
			p.ISR = []int32{1}
		}
	})

	messages, diags := h.ApplyWalk().Invoke(waitForReassignments, values{"topics": []string{topic}, "until": "in_sync"})
	diags.None(t)
	expectMessage(t, messages, "not in sync: "+topic+"-0 on [2]")
	expectMessage(t, messages, "all replicas are in sync")
	h.ExpectNoWrites()
}

func TestWaitErrors(t *testing.T) {
	h := newHarness(t, testbed.Shared(t))
	for says, config := range map[string]values{
		`Write "in_sync"`:     {"until": "InSync"},
		`timeout is "0s"`:     {"timeout": "0s"},
		"does not exist":      {"topics": []string{testbed.UniqueName(t)}},
		"Timed out after 1ns": {"timeout": "1ns"},
	} {
		_, diags := h.Invoke(waitForReassignments, config)
		diags.One(t).Expect(t, says)
	}
}
