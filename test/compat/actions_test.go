// SPDX-License-Identifier: MPL-2.0

package compat

import (
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// countsOf returns the partition count and the replication factor in a CreateTopics request for one
// topic.
func countsOf(h *harness, request testbed.Request) (partitions int32, replicas int16) {
	h.Helper()
	body, ok := request.Body.(*kmsg.CreateTopicsRequest)
	if !ok || len(body.Topics) != 1 {
		h.Fatalf("Not a CreateTopics for one topic: %s", request)
	}
	return body.Topics[0].NumPartitions, body.Topics[0].ReplicationFactor
}

// restart starts a broker again. It also runs at the end of a test.
func (h *harness) restart(id int) {
	h.Helper()
	if err := h.Cluster.Restart(context.Background(), id); err != nil { //nolint:usetesting // see above
		h.Error(err)
	}
}
