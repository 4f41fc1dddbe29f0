// SPDX-License-Identifier: MPL-2.0

package runstate

import (
	"fmt"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// BalanceKey identifies the balance of the cluster, of which there is one.
type BalanceKey struct{}

func (BalanceKey) String() string { return "the balance of the cluster" }

// Keep is the attribute keep of a kafka_cluster_balance: the topics that it does not change.
type Keep struct {
	Patterns configset.Globs
	// Incomplete: further patterns are not known until the apply.
	Incomplete bool
}

// balanceClaim is a planned kafka_cluster_balance.
type balanceClaim struct {
	owner  Owner
	keep   Keep
	closed ClosedBrokers
}

// ClosedBrokers has the known IDs of three attributes of a kafka_cluster_balance.
type ClosedBrokers struct{ ToEmpty, Cordoned, Demoted []int32 }

// Gains are the brokers that a change of a topic gives a replica, and those that it makes preferred leaders.
type Gains struct {
	Replicas, Leaders []int32
	// Candidates are the brokers among which Kafka chooses the replicas of a new topic.
	Candidates []int32
}

// gainsClaim is a planned resource that changes the replicas of a topic.
type gainsClaim struct {
	owner Owner
	topic string
	Gains
}

// brokersClaim is a planned resource that declares the brokers of a topic.
type brokersClaim struct {
	owner Owner
	topic string
}

// ClaimBalance records a planned kafka_cluster_balance. It returns an error if the plan has another one, or if a
// resource that was planned earlier declares the brokers of a topic that keep does not match. ClaimBrokers reports
// those that are planned later. The same holds for the warnings of ClaimGains.
func (r *Run) ClaimBalance(owner Owner, keep Keep, closed ClosedBrokers) diag.Diagnostics {
	var topics []string
	var warnings diag.Diagnostics
	r.change(BalanceKey{}, func(m *Managed) {
		m.balances = append(m.balances, balanceClaim{owner, keep, closed})

		for _, claim := range m.gains {
			if !r.Command.isDiscarded(claim.owner) {
				warnings.Append(claim.conflicts(closed)...)
			}
		}

		for _, claim := range m.withBrokers {
			if !r.Command.isDiscarded(claim.owner) && !keep.Patterns.Match(claim.topic) {
				topics = append(topics, claim.topic)
			}
		}
	})

	return slices.Concat(r.Claim(BalanceKey{}, owner), notKept(topics, keep), warnings)
}

// ClaimGains records the brokers that a planned resource gives replicas and leaders of a topic. It returns a warning
// if a kafka_cluster_balance that was planned earlier keeps them from these brokers.
func (r *Run) ClaimGains(topic string, owner Owner, gains Gains) (diags diag.Diagnostics) {
	claim := gainsClaim{owner, topic, gains}
	r.change(BalanceKey{}, func(m *Managed) {
		m.gains = append(m.gains, claim)

		for _, balance := range m.balances {
			if !r.Command.isDiscarded(balance.owner) {
				diags.Append(claim.conflicts(balance.closed)...)
			}
		}
	})
	return diags
}

// conflicts returns a warning for each attribute of the balance that the gains go against.
func (c gainsClaim) conflicts(closed ClosedBrokers) (diags diag.Diagnostics) {
	check := func(attribute, gain string, listed, gaining []int32) {
		both := inBoth(gaining, listed)
		if len(both) == 0 {
			return
		}
		diags.AddWarning(fmt.Sprintf("A topic gets %s against %s of the balance", gain, attribute), fmt.Sprintf(
			"Topic %q gets %s on brokers %s, which are in %s of kafka_cluster_balance. "+
				"Make this change when they are no longer listed there, or leave them out of the topic's placement or assignment.",
			c.topic, gain, display.IDs(both), attribute))
	}

	check("brokers_to_empty", "replicas", closed.ToEmpty, c.Replicas)
	check("cordoned", "replicas", closed.Cordoned, c.Replicas)
	check("demoted", "leaders", closed.Demoted, c.Leaders)

	// The text names no topic, so that the balance gives it once for all of them.
	checkCandidates := func(attribute string, listed []int32) {
		if both := inBoth(c.Candidates, listed); len(both) > 0 {
			diags.AddWarning(fmt.Sprintf("New topics may get replicas against %s of the balance", attribute), fmt.Sprintf(
				"Kafka chooses the brokers of new topics, and does not know that brokers %s are in %s of kafka_cluster_balance. "+
					"Unless they are cordoned in Kafka, plan again after this apply, and before you stop one of them.",
				display.IDs(both), attribute))
		}
	}
	checkCandidates("brokers_to_empty", closed.ToEmpty)
	checkCandidates("cordoned", closed.Cordoned)
	return diags
}

func inBoth(a, b []int32) []int32 {
	return slices.DeleteFunc(slices.Clone(a), func(id int32) bool { return !slices.Contains(b, id) })
}

// ClaimBrokers records that a planned resource declares assignment or placement for a topic. It returns an error if
// a kafka_cluster_balance that was planned earlier would move the topic.
func (r *Run) ClaimBrokers(topic string, owner Owner) (diags diag.Diagnostics) {
	r.change(BalanceKey{}, func(m *Managed) {
		m.withBrokers = append(m.withBrokers, brokersClaim{owner, topic})

		for _, claim := range m.balances {
			if !r.Command.isDiscarded(claim.owner) && !claim.keep.Patterns.Match(topic) {
				diags.Append(notKept([]string{topic}, claim.keep)...)
			}
		}
	})
	return diags
}

// notKept returns the error about topics with declared brokers that keep does not match.
func notKept(topics []string, keep Keep) (diags diag.Diagnostics) {
	if len(topics) == 0 {
		return nil
	}
	slices.Sort(topics)
	topics = slices.Compact(topics)

	if keep.Incomplete {
		diags.AddWarning("The balance may move a topic with declared brokers", fmt.Sprintf(
			"A resource declares assignment or placement for %s. The attribute keep of kafka_cluster_balance is not known "+
				"until the apply, so the provider did not check that it matches. Write the names in keep.", display.TopicList(topics)))
		return diags
	}

	diags.AddError(fmt.Sprintf("The balance conflicts with the brokers declared for topic %q", topics[0]), fmt.Sprintf(
		"A kafka_topic or kafka_topic_assignment declares assignment or placement for %s, and keep of "+
			"kafka_cluster_balance does not match, so each would undo the other's changes. "+
			"Add the names to keep, or declare only partitions and replication_factor. "+
			"An assignment that ignore_changes covers counts as declared.", display.TopicList(topics)))
	return diags
}

// MarkRebalanced records that kafka_cluster_balance is about to move replicas of a topic.
func (r *Run) MarkRebalanced(topic string) {
	r.change(AssignmentKey(topic), func(m *Managed) { m.isRebalanced = true })
}

// IsRebalanced reports whether kafka_cluster_balance has begun to move replicas of a topic in this apply.
func (r *Run) IsRebalanced(topic string) bool {
	return r.Command.applying.Load() && r.Managed(AssignmentKey(topic)).isRebalanced
}
