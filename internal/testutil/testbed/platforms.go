// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Platform lists how a managed service or another broker differs from Apache Kafka, according to
// public sources. [Recorder.Imitate] shows these differences in front of real brokers. No profile
// was compared with a running instance of its platform.
type Platform struct {
	Name      string
	behaviors []behavior
}

// behavior is one difference from Apache Kafka.
type behavior struct {
	imitate imitation
	source  string
}

// unconfirmed marks a behavior whose source could not be opened, or that is only an assumption.
const unconfirmed = "unconfirmed: "

const (
	redpandaHandlers = "https://github.com/redpanda-data/redpanda/blob/dev/src/v/kafka/server/handlers/"
	warpStreamDocs   = "https://docs.warpstream.com/warpstream/kafka/reference/protocol-and-feature-support"
	autoMQController = "https://github.com/AutoMQ/automq, createTopics in ReplicationControlManager.java"
)

// Platforms are all profiles.
var Platforms = []Platform{
	Aiven, AutoMQ, ConfluentCloud, EventHubs, GoogleManagedKafka, MSKServerless, Redpanda, WarpStream,
}

// Aiven imitates Aiven for Apache Kafka with Aiven's own authorizer.
var Aiven = Platform{"Aiven", []behavior{
	{ignoresACLWrites, "https://github.com/Aiven-Open/auth-for-apache-kafka, createAcls of the authorizer"},
}}

// AutoMQ imitates AutoMQ.
var AutoMQ = Platform{"AutoMQ", []behavior{
	{forcesReplicationFactor(1), autoMQController},
	{addsTopicConfig("min.insync.replicas", "1"), autoMQController},
}}

// ConfluentCloud imitates Confluent Cloud.
var ConfluentCloud = Platform{"Confluent Cloud", []behavior{
	{listsServiceAccountsByNumber, "https://github.com/michelin/ns4kafka, AccessControlEntryAsyncExecutor.java"},
	{
		requiresReplicationFactor(kerr.PolicyViolation, "Topic replication factor must be 3", 3),
		"https://github.com/twmb/franz-go/issues/751",
	},
	{deniesReassignments, "https://github.com/redpanda-data/kminion/issues/313"},
}}

// EventHubs imitates Azure Event Hubs.
var EventHubs = Platform{"Event Hubs", []behavior{
	{hidesReplicas, "https://github.com/tchiotludo/akhq/pull/1388"},
	{showsOneBroker, "https://github.com/confluentinc/librdkafka/issues/2755"},
	{
		lacks(kmsg.DescribeACLs, kmsg.CreateACLs, kmsg.DeleteACLs, kmsg.DescribeLogDirs),
		unconfirmed + "Azure manages access and storage",
	},
	{lacksAPIsAfter(kmsg.DeleteGroups), unconfirmed + "Azure documents the protocol of Kafka 1.0"},
}}

// GoogleManagedKafka imitates Google Cloud Managed Service for Apache Kafka.
var GoogleManagedKafka = Platform{"Google", []behavior{
	{rejectsAtCreation("segment.bytes"), unconfirmed + "https://github.com/karafka/karafka-web/issues/567"},
	{locksTopicConfigs("segment.bytes"), unconfirmed + "https://github.com/karafka/karafka-web/issues/567"},
}}

// MSKServerless imitates Amazon MSK Serverless. The list of its APIs is from 2022.
var MSKServerless = Platform{"MSK Serverless", []behavior{
	{lacks(kmsg.AlterPartitionAssignments), "https://github.com/segmentio/topicctl/issues/69"},
	{limitsVersion(kmsg.Metadata, 11), "https://github.com/segmentio/topicctl/issues/69"},
	{lacks(kmsg.DescribeLogDirs), "https://github.com/provectus/kafka-ui/issues/3331"},
	{lacks(kmsg.DescribeACLs, kmsg.CreateACLs, kmsg.DeleteACLs), unconfirmed + "IAM policies grant access"},
	{
		addsTopicConfig("segment.bytes", "134217728"),
		"https://github.com/Mongey/terraform-provider-kafka, kafka/client.go (the key, not the value)",
	},
	{
		locksTopicConfigs("segment.bytes", "cleanup.policy"),
		"https://docs.aws.amazon.com/msk/latest/developerguide/serverless-config.html",
	},
}}

// Redpanda imitates Redpanda. Current releases may have more APIs and configs than the sources.
var Redpanda = Platform{"Redpanda", []behavior{
	{lacks(kmsg.ElectLeaders), redpandaHandlers + "handlers.h"},
	{lacksAPIsAfter(kmsg.AlterClientQuotas), redpandaHandlers + "handlers.h (it has later ones for transactions)"},
	{limitsVersion(kmsg.Metadata, 8), unconfirmed + redpandaHandlers + "metadata.h"},
	{rejectsReplicasOfNewPartitions, redpandaHandlers + "create_partitions.cc"},
	{
		requiresReplicationFactor(kerr.InvalidReplicationFactor, "Replication factor must be an odd number", 1, 3, 5),
		redpandaHandlers + "topics/validators.h",
	},
	{
		dropsTopicConfigs(
			"min.insync.replicas", "unclean.leader.election.enable", "segment.index.bytes", "segment.jitter.ms",
			"index.interval.bytes", "flush.messages", "file.delete.delay.ms", "preallocate",
			"leader.replication.throttled.replicas", "follower.replication.throttled.replicas",
		),
		redpandaHandlers + "topics/types.h",
	},
	// Redpanda does this with configs of its tiered storage. Kafka rejects those, so another one stands in.
	{reportsAsDefault("compression.type", "producer"), redpandaHandlers + "configs/config_response_utils.cc"},
}}

// WarpStream imitates WarpStream.
var WarpStream = Platform{"WarpStream", []behavior{
	{
		lacks(
			kmsg.DescribeLogDirs, kmsg.ElectLeaders, kmsg.IncrementalAlterConfigs, kmsg.AlterPartitionAssignments,
			kmsg.ListPartitionReassignments, kmsg.DescribeClientQuotas, kmsg.AlterClientQuotas,
			kmsg.DescribeUserSCRAMCredentials, kmsg.AlterUserSCRAMCredentials, kmsg.DescribeQuorum,
		),
		warpStreamDocs,
	},
	{lacksAPIsAfter(kmsg.DescribeCluster), warpStreamDocs + " (it has later ones for transactions)"},
	{
		dropsTopicConfigs("min.insync.replicas", "segment.bytes", "segment.ms"),
		warpStreamDocs + "/topic-configuration-reference (the rule, not the keys)",
	},
}}
