// SPDX-License-Identifier: MPL-2.0

package riskcheck

// checks is the list of all checks. The findings of a change have its order.
var checks = []check{
	// ACL
	{"the lockouts by an ACL", on(aclLockouts), needs("ACLs", "ACLsWithDefault"), fails},
	{"the gap between a deleted ACL and a new one", on(aclGaps), needs("ACLs"), notes},
	{"the applications that need an ACL", on(aclOutages), needs("ACLs", "ACLsWithDefault", "Uses"), fails},

	// TopicConfigs
	{"the records that a topic's configs delete", on(topicLoss), needs("TopicConfigs", "Records", "PartitionSizes", "GroupsOf"), fails},
	{"the values of a topic's configs", on(topicOutage), needs("TopicConfigs"), fails},
	{"a topic's limits on records", on(topicLimits), needs("TopicConfigs", "Writes", "PartitionSizes", "Producers"), notes},
	{"the indexes of a topic", on(topicIndex), needs("TopicConfigs", "PartitionSizes"), notes},
	{"the topics of Kafka Connect", on(topicOfConnect), needs("TopicConfigs", "Groups"), notes},

	// NewTopic, UnnamedConfigs
	{"the configs of a new topic", on(newTopicOutage), needs("LiveBrokers"), fails},
	{"the configs of an unknown topic or broker", on(unnamedRisks), needs(), fails},

	// BrokerConfigs
	{"the records that a default deletes", on(inheritedLoss), needs("AllTopicConfigs", "Records", "PartitionSizes", "GroupsOf"), fails},
	{"a default with the configs of topics", on(inheritedOutage), needs("AllTopicConfigs", "AllPartitions"), fails},
	{"several changes of min.insync.replicas", on(inheritedMinimum), needs("AllTopicConfigs", "AllPartitions"), notes},
	{"the values of a broker's configs", on(brokerOutage), needs("LiveBrokers", "Self", "AllTopicConfigs", "AllPartitions"), fails},
	{"default limits on records", on(inheritedLimits), needs("AllTopicConfigs", "Writes", "PartitionSizes", "Producers"), notes},
	{"the default size of indexes", on(inheritedIndex), needs("AllTopicConfigs", "AllPartitions", "PartitionSizes"), notes},
	{"a default on Kafka up to 2.4.0", on(forgottenTopicConfigs), needs(), fails},

	// Replicas, LastReplica, Growth, DownReplicas
	{"the replicas in sync during a move", on(tooFewReplicas), needs("BrokersOf"), fails},
	{"a topic that keeps one replica", on(lastReplica), needs("Records"), fails},
	{"the order of keys", on(keyOrder), needs("Records", "TopicConfig", "Groups"), fails},
	{"the Streams applications of a growing topic", on(grownUnderStreams), needs("Groups"), notes},
	{"new partitions on brokers that are down", on(newUnderMinimum), needs("TopicConfig"), fails},

	// Quotas
	{"the values of quotas", on(lowQuotas), needs("Quotas", "Self"), fails},
	{"the traffic under a quota", on(quotasBelowTraffic),
		needs("Quotas", "ACLs", "AllTopics", "Writes", "PartitionSizes", "Recompressed"), notes},

	// Credentials
	{"Terraform's own credential", on(ownCredential), needs(), fails},
	{"the credential of a protected principal", on(protectedCredential), needs(), fails},
	{"the applications that log in with a credential", on(usedCredential), needs("TopicsInUse"), notes},

	// TopicDeletion
	{"the records of a deleted topic", on(deletedRecords), needs("Records", "PartitionSizes", "GroupsOf", "Groups"), fails},
	{"the Streams applications of a deleted topic", on(deletedFromStreams), needs("Groups"), notes},
}
