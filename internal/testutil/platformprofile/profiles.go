// SPDX-License-Identifier: MPL-2.0

package platformprofile

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// Profile lists how a managed service or another broker differs from Apache Kafka, according to
// public sources. No profile was compared with a running instance of its platform.
type Profile struct {
	Name      string
	behaviors []behavior
}

// Imitate applies all differences of the platform to an exchange.
func (p Profile) Imitate(e *testbed.Exchange) {
	for _, b := range p.behaviors {
		b.imitate(e)
	}
}

// imitation changes the request of an exchange, or its response.
type imitation func(*testbed.Exchange)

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
	kafkaUIClient    = "https://github.com/kafbat/kafka-ui, loadBrokersConfig in ReactiveAdminClient.java"
)

// All lists the profiles.
var All = []Profile{
	Aiven, AutoMQ, ConfluentCloud, ConfluentServer, EventHubs, GoogleManagedKafka, MSKServerless, Redpanda, WarpStream,
}

// Aiven imitates Aiven for Apache Kafka with Aiven's own authorizer.
var Aiven = Profile{"Aiven", []behavior{
	{ignoresACLWrites, "https://github.com/Aiven-Open/auth-for-apache-kafka, createAcls of the authorizer"},
}}

// AutoMQ imitates AutoMQ.
var AutoMQ = Profile{"AutoMQ", []behavior{
	{forcesReplicationFactor(1), autoMQController},
	{addsTopicConfig("min.insync.replicas", "1"), autoMQController},
}}

// ConfluentCloud imitates Confluent Cloud.
var ConfluentCloud = Profile{"Confluent Cloud", []behavior{
	{listsServiceAccountsByNumber, "https://github.com/michelin/ns4kafka, AccessControlEntryAsyncExecutor.java"},
	{
		requiresReplicationFactor(kerr.PolicyViolation, "Topic replication factor must be 3", 3),
		"https://github.com/twmb/franz-go/issues/751",
	},
	{deniesReassignments, "https://github.com/redpanda-data/kminion/issues/313"},
	{deniesLogDirs, "https://github.com/kafbat/kafka-ui/issues/1809"},
}}

// ConfluentServer imitates the commercial broker of Confluent Platform, with KRaft and with tiered storage for all topics.
var ConfluentServer = Profile{"Confluent Server", []behavior{
	{
		hasOwnMetadataVersion,
		"https://github.com/confluentinc/confluent-kubernetes-examples, kraft/dynamic-quorum/README.md",
	},
	{placesByConstraint(), "https://github.com/kafka-ops/julie/issues/241"},
	{reportsOnlyLocalSizes, unconfirmed + "https://docs.confluent.io/platform/current/clusters/tiered-storage.html"},
}}

// EventHubs imitates Azure Event Hubs. No source confirms that it creates and changes topics like the imitation.
// It resets a connection that begins with version 4 of ApiVersions: https://github.com/twmb/franz-go/issues/1022.
var EventHubs = Profile{"Event Hubs", []behavior{
	{offersOnly(requestsOfEventHubs), "requests.go"},
	{acceptsLogins, "https://learn.microsoft.com/azure/event-hubs/azure-event-hubs-apache-kafka-overview"},
	{hidesReplicas, "https://github.com/tchiotludo/akhq/pull/1388"},
	{showsOneBroker, "https://github.com/confluentinc/librdkafka/issues/2755"},
	{hidesBrokerConfigs(kerr.UnknownTopicOrPartition), kafkaUIClient},
}}

// GoogleManagedKafka imitates Google Cloud Managed Service for Apache Kafka.
var GoogleManagedKafka = Profile{"Google", []behavior{
	{rejectsAtCreation("segment.bytes"), unconfirmed + "https://github.com/karafka/karafka-web/issues/567"},
	{locksTopicConfigs("segment.bytes"), unconfirmed + "https://github.com/karafka/karafka-web/issues/567"},
}}

// MSKServerless imitates Amazon MSK Serverless.
var MSKServerless = Profile{"MSK Serverless", []behavior{
	{offersOnly(requestsOfMSKServerless), "requests.go"},
	{acceptsLogins, "https://docs.aws.amazon.com/msk/latest/developerguide/serverless.html (it requires IAM)"},
	{hidesBrokerConfigs(kerr.InvalidRequest), kafkaUIClient},
	{hidesSynonyms, unconfirmed + "they would show the configs of brokers"},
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
var Redpanda = Profile{"Redpanda", []behavior{
	{offersOnly(requestsOfRedpanda), "requests.go"},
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
	{describesPolicyAsString, redpandaHandlers + "configs/config_response_utils.cc, and src/v/model/model.cc"},
}}

// WarpStream imitates WarpStream.
var WarpStream = Profile{"WarpStream", []behavior{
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
