// SPDX-License-Identifier: MPL-2.0

package riskcheck

// checks is the list of all checks. The findings of a change have its order.
var checks = []check{
	// ACL
	{"the lockouts by an ACL", on(aclLockouts), fails},
	{"the gap between a deleted ACL and a new one", on(aclGaps), notes},
	{"the applications that need an ACL", on(aclOutages), fails},
	{"the last ACL of a topic or the cluster", on(aclExposures), notes},

	// TopicConfigs
	{"the records that a topic's configs delete", on(topicLoss), fails},
	{"the values of a topic's configs", on(topicOutage), fails},
	{"a topic's limits on records", on(topicLimits), notes},
	{"the indexes of a topic", on(topicIndex), notes},
	{"the topics of Kafka Connect", on(topicOfConnect), notes},

	// NewTopic, UnnamedConfigs
	{"the configs of a new topic", on(newTopicOutage), fails},
	{"the configs of an unknown topic or broker", on(unnamedRisks), fails},

	// BrokerConfigs
	{"the records that a default deletes", on(inheritedLoss), fails},
	{"a default with the configs of topics", on(inheritedOutage), fails},
	{"several changes of min.insync.replicas", on(inheritedMinimum), notes},
	{"the values of a broker's configs", on(brokerOutage), fails},
	{"default limits on records", on(inheritedLimits), notes},
	{"the default size of indexes", on(inheritedIndex), notes},
	{"a default on Kafka up to 2.4.0", on(forgottenTopicConfigs), fails},
	{"a retention in hours", on(droppedHours), fails},
	{"removed configs that come back", on(returningConfigs), notes},

	// TopicConfigs and BrokerConfigs in a plan, MinimumWrite in an apply
	{"min.insync.replicas while a partition has no leader", forgottenLeaders, notes},

	// Moves, and TopicConfigs and BrokerConfigs together with the moves of other resources
	{"the records that the new broker of a partition deletes", on(movedLoss), fails},
	{"the limits of a new first replica", on(movedLimits), notes},
	{"the new leader of a tiered partition", on(tieredLeaders), fails},

	// Replicas, LastReplica, Growth, DownReplicas
	{"the replicas in sync during a move", on(tooFewReplicas), fails},
	{"a topic that keeps one replica", on(lastReplica), fails},
	{"the partitions of an internal topic", on(grownInternalTopic), fails},
	{"the order of keys", on(keyOrder), fails},
	{"the Streams applications of a growing topic", on(grownUnderStreams), notes},
	{"new partitions on brokers that are down", on(newUnderMinimum), fails},

	// Quotas
	{"the values of quotas", on(lowQuotas), fails},
	{"the traffic under a quota", on(quotasBelowTraffic), notes},

	// Credentials
	{"Terraform's own credential", on(ownCredential), fails},
	{"the credential of a protected principal", on(protectedCredential), fails},
	{"the applications that log in with a credential", on(usedCredential), notes},
	{"the applications that lose their only login", on(lostLogin), fails},

	// TopicDeletion
	{"the records of a deleted topic", on(deletedRecords), fails},
	{"the Streams applications of a deleted topic", on(deletedFromStreams), notes},

	// TopicReplacement, TopicPart
	{"the other resources of a replaced topic", on(replacedWithParts), notes},
	{"whether the topic of a resource is replaced", on(partOfReplacedTopic), notes},
}
