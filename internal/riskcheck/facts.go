// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"sync/atomic"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/lazy"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// Facts reads the cluster for the checks of one plan, and has the changes that its resources have shown so far. Each
// exported method with a context is a reader. It reads its fact once, however many resources ask.
type Facts struct {
	// kafka is nil while the cluster's address is unknown. No reader is called then.
	kafka    cluster
	settings Settings
	// apply is nil unless these are its recent facts.
	apply *ApplyFacts

	changes      *plannedChanges
	replacements plannedReplacements

	// The deletions that get only a note do not add up with the others, or the order would decide on a stop.
	deletedLogins, notedLogins deletedLogins
	openUse                    lazy.Cell[risk.OpenUse]

	aclChanges       plannedACLs
	acls             lazy.Cell[listedACLs]
	credentials      lazy.Cell[kafkaapi.ScramLookup]
	aclUnprotected   lazy.Cell[risk.ACLFacts]
	aclDefault       lazy.Cell[risk.ACLFacts]
	groupUses        lazy.Cell[[]risk.Use]
	allTopicNames    lazy.Cell[topicNames]
	transactionalIDs lazy.Cell[transactionalIDs]

	self         lazy.Cell[risk.Self]
	brokerLayers lazy.Map[int32, brokerLayers]
	offsetReader lazy.Cell[offsetReader]
	sizes        lazy.Cell[partitionSizes]
	groupIndex   lazy.Cell[groupIndex]
	writeReader  lazy.Cell[topicReader[kafkaapi.TopicWrites]]
	writes       knownTopics[risk.Writes]
	logReader    lazy.Cell[topicReader[kafkaapi.TopicLogs]]
	logs         knownTopics[risk.Logs]
	markers      lazy.Map[selection, markers]
	producers    lazy.Map[selection, producers]
	quotas       lazy.Cell[allQuotas]

	// deniesBrokers says that the principal may not describe the configs of brokers.
	deniesBrokers atomic.Bool

	allTopics       lazy.Cell[topicNames]
	allTopicConfigs lazy.Cell[allTopicConfigs]
	allPartitions   lazy.Cell[map[string]kafkaapi.TopicDescription]
}

// Settings has what the checks need to know about the provider.
type Settings struct {
	// Offline says in one sentence why the cluster's address is unknown.
	Offline string
	// Protected is the provider's protected_principals. It has an empty one if a part is unknown.
	Protected []string
	// Policy has the provider's fail_on_risks and accept_risks.
	Policy risk.Policy
	// IsDiscarded reports whether Terraform has discarded a request to plan a resource, and repeats it.
	IsDiscarded func(request string) bool
	// IsOnePlan reports whether the error of one resource certainly stops all others, so that they need not repeat it.
	// Without it, they do.
	IsOnePlan func() bool
	// IsApply says that the facts serve the writes of an apply, which can take hours.
	IsApply bool
	// HasCreated reports whether this apply has created a topic. It is nil in a plan.
	HasCreated func(ctx context.Context, topic string) bool
	// HasMoved reports whether this apply has begun to change the replicas of a topic. It is nil in a plan.
	HasMoved func(topic string) bool
}

// NewFacts returns facts that have read nothing yet. kafka is nil while the cluster's address is unknown.
func NewFacts(kafka *kafkaapi.Client, settings Settings) *Facts {
	f := &Facts{settings: settings, changes: new(plannedChanges)}
	if kafka != nil { // a nil pointer in an interface is not nil
		f.kafka = realCluster{kafka.NewLeaders(askLeadersAgainAfter(settings))}
	}
	return f
}
