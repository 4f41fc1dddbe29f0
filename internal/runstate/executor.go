// SPDX-License-Identifier: MPL-2.0

package runstate

import (
	"context"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
)

// silenceMemory is how long the executor does without the offsets of a broker that has let them time out.
const silenceMemory = 5 * time.Second

// NewExecutor returns the executor for a run that is connected.
func (r *Run) NewExecutor() *reassign.Executor {
	return reassign.New(executorCluster{Leaders: r.Kafka.NewLeaders(silenceMemory), run: r}, r.Reassignment)
}

// executorCluster adds the facts of the apply to a client, so that the executor and the risk checks agree on the limited topics.
type executorCluster struct {
	*kafkaapi.Leaders
	run *Run
}

func (c executorCluster) LimitedReplicas(ctx context.Context, replicas []kafkaapi.Replica) map[kafkaapi.Replica]bool {
	return c.run.ApplyFacts().Recent().LimitedReplicas(ctx, replicas)
}
