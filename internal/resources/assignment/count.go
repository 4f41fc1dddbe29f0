// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// changesOnlyCount reports whether the declaration leaves the brokers open and changes at most the number of
// partitions. The cluster can then choose the replicas of the new ones.
func (p *operation) changesOnlyCount(s snapshot) bool {
	d, factor := p.declared, replicationFactor(s.target)
	switch {
	case d.assignment != nil || !p.Config.Placement.IsNull() || len(s.Moving) > 0:
		return false
	case d.partitions > 0 && d.partitions < len(s.Partitions):
		return false
	case s.hidden:
		// Only state knows the factor. After an import, the declared one is accepted.
		return d.replicationFactor == 0 || p.State == nil || p.State.ReplicationFactor.ValueInt32() <= 0 ||
			int(p.State.ReplicationFactor.ValueInt32()) == d.replicationFactor
	}
	return !factor.IsNull() && (d.replicationFactor == 0 || d.replicationFactor == int(factor.ValueInt32()))
}

// clusterAssigns reports whether the provider sends only a number of partitions, and no replica lists.
func (p *operation) clusterAssigns(s snapshot) bool {
	return s.hidden || p.changesOnlyCount(s) && (s.isUnlisted(s.MovesErr) || !p.kafka.Abilities().AcceptsReplicaLists)
}

// checkCount reports the problems of a change without replica lists, and returns the number of new partitions.
func (p *operation) checkCount(ctx context.Context, s snapshot) (added int) {
	current := len(s.Partitions)
	if p.State != nil {
		reason := changedTopic(s, cmp.Or(int(p.State.Partitions.ValueInt32()), current), p.Private)
		if p.rejectOutdated(reason) {
			return 0
		}
	}

	added = cmp.Or(p.declared.partitions, current) - current
	switch err := p.checkLimit(ctx, p.declared, current); {
	case err != nil:
		p.rejectDeclaration(err, s.target, s.brokers)
	case added < 0:
		p.rejectDeclaration(&placement.FewerPartitionsError{Current: current, Wanted: p.declared.partitions}, s.target, s.brokers)
	case !p.changesOnlyCount(s):
		p.rejectMoves("It does not show the replicas of partitions.")
	case added > 0:
		p.rejectInternal(s)
	}
	return added
}

// planCount plans new partitions whose replicas are known after apply.
func (p *operation) planCount(ctx context.Context, s snapshot) {
	p.setUnknown()
	added := p.checkCount(ctx, s)
	if p.diags.HasError() || added == 0 {
		return
	}

	if p.run.PlanValidation != runstate.ValidationOff {
		p.reportValidation(ctx, p.requestCount(ctx, true))
	}
	if !p.diags.HasError() {
		p.reportNewPartitions(ctx, added, p.declared.partitions, "The cluster chooses the brokers of the new partitions.")
	}
}

func (p *operation) requestCount(ctx context.Context, validateOnly bool) error {
	return p.kafka.AddPartitions(ctx, kafkaapi.NewPartitions{Topic: p.Topic, Count: int32(p.declared.partitions)}, validateOnly)
}

// applyCount adds the partitions that planCount has planned, and returns the new state.
func (a *applying) applyCount(ctx context.Context) Result {
	if added := a.checkCount(ctx, a.now); added > 0 && !a.diags.HasError() {
		err := a.kafka.AwaitBrokers(ctx, func() error { return a.requestCount(ctx, false) })
		if err == nil {
			err = a.awaitCount(ctx)
		}
		if err != nil {
			a.fail(err)
		}
	}
	if a.diags.HasError() {
		return a.unchanged()
	}

	result := Result{Fields: a.Planned, Private: a.Private}
	result.Private.TopicID = a.now.ID
	result.Fields.setReplicas(a.now, a.now.target)
	result.Fields.ReassignmentPending = result.Private.pending()
	result.Fields = result.Fields.AsPlanned(a.Planned)
	return result
}

// newPartitionsTimeout is how long brokers may need to show new partitions.
const newPartitionsTimeout = 30 * time.Second

// awaitCount reads the topic into a.now until it has the declared partitions. It does not use the executor,
// which needs the list of reassignments.
func (a *applying) awaitCount(ctx context.Context) error {
	limited, cancel := context.WithTimeout(ctx, newPartitionsTimeout)
	defer cancel()

	err := poll.Until(limited, confirmPause, time.Second, func() (bool, error) {
		if s, err := readSnapshot(limited, a.kafka, a.Topic); err == nil || s.isUnlisted(err) {
			a.now = s
		}
		return len(a.now.Partitions) >= a.declared.partitions, nil
	})
	if err != nil && ctx.Err() == nil {
		return fmt.Errorf("the cluster accepted the new partitions, but did not list them within %s", newPartitionsTimeout)
	}
	return err
}

// deniesMoves reports whether the cluster denies reassignments to all principals. With Apache Kafka, a principal
// that may alter the cluster may also list them.
func (p *Part) deniesMoves(ctx context.Context, s snapshot) bool {
	if !s.isUnlisted(s.MovesErr) {
		return false
	}
	may, err := p.kafka.MayAlterCluster(ctx)
	return err == nil && may
}

// rejectMoves reports that only the cluster can assign replicas.
func (p *operation) rejectMoves(reason string) {
	p.reject("", placement.WholeTopic, "This cluster cannot move replicas",
		reason+" Keep the present replication_factor, and declare neither assignment nor placement. "+
			"You can add partitions and manage configs.")
}
