// SPDX-License-Identifier: MPL-2.0

package faults

import "github.com/twmb/franz-go/pkg/kmsg"

// outcome is the reaction of the provider to an error code in a response.
type outcome int

const (
	// repeats: it sends the request again. If the code lasts for request_timeout, that is an error.
	repeats outcome = iota
	// readsBack: Kafka may have made the change. The provider reads whether it has before it repeats the write.
	readsBack
	// succeeds: it reaches the same in another way, or does not need the result. says is from a warning.
	succeeds
	// isDone: Kafka has nothing to do.
	isDone
	// fails: it returns one error, with the code and the message of the broker. The next apply continues.
	fails
)

// reaction is the outcome of error codes. says has words of the error or warning. If the code lasts, it may
// also be an error.
type reaction struct {
	codes string
	does  outcome
	says  string
}

// reactions are those to the error codes of each request that factRequests lacks. level is where the
// response has the code, see [testbed.SetCode]. documented has the codes that Kafka can return.
var reactions = []struct {
	request kmsg.Key
	level   int
	all     []reaction
}{
	{kmsg.CreateTopics, 1, []reaction{
		{"NOT_CONTROLLER THROTTLING_QUOTA_EXCEEDED", repeats, ""},
		{"REQUEST_TIMED_OUT", readsBack, ""},
		{"TOPIC_ALREADY_EXISTS", fails, "import"},
		{"INVALID_TOPIC_EXCEPTION INVALID_PARTITIONS INVALID_REPLICATION_FACTOR INVALID_REPLICA_ASSIGNMENT", fails, ""},
		{"INVALID_CONFIG INVALID_REQUEST POLICY_VIOLATION", fails, ""},
		{"TOPIC_AUTHORIZATION_FAILED CLUSTER_AUTHORIZATION_FAILED", fails, "Grant CREATE on"},
		{"UNSUPPORTED_VERSION UNKNOWN_SERVER_ERROR", fails, ""},
	}},
	{kmsg.DeleteTopics, 1, []reaction{
		{"NOT_CONTROLLER THROTTLING_QUOTA_EXCEEDED REQUEST_TIMED_OUT", repeats, ""}, // by the id of the topic
		{"UNKNOWN_TOPIC_OR_PARTITION UNKNOWN_TOPIC_ID", isDone, ""},
		{"TOPIC_DELETION_DISABLED", fails, "delete.topic.enable"},
		{"TOPIC_AUTHORIZATION_FAILED", fails, "Grant DELETE on Topic"},
		{"INVALID_TOPIC_EXCEPTION INVALID_REQUEST UNSUPPORTED_VERSION UNKNOWN_SERVER_ERROR", fails, ""},
	}},
	{kmsg.CreatePartitions, 1, []reaction{
		{"NOT_CONTROLLER THROTTLING_QUOTA_EXCEEDED", repeats, ""},
		{"REQUEST_TIMED_OUT", readsBack, ""},
		{"REASSIGNMENT_IN_PROGRESS", fails, ""},
		{"TOPIC_AUTHORIZATION_FAILED", fails, "Grant ALTER on Topic"},
		{"INVALID_PARTITIONS INVALID_REPLICA_ASSIGNMENT INVALID_REPLICATION_FACTOR INVALID_REQUEST POLICY_VIOLATION", fails, ""},
		{"UNKNOWN_TOPIC_OR_PARTITION INVALID_TOPIC_EXCEPTION UNSUPPORTED_VERSION UNKNOWN_SERVER_ERROR", fails, ""},
	}},
	{kmsg.IncrementalAlterConfigs, 1, []reaction{
		{"NOT_CONTROLLER", repeats, ""},
		{"REQUEST_TIMED_OUT", readsBack, ""},
		{"INVALID_CONFIG INVALID_REQUEST POLICY_VIOLATION", fails, "Correct the configuration; nothing was written."},
		{"TOPIC_AUTHORIZATION_FAILED", fails, "Grant ALTER_CONFIGS on Topic"},
		{"UNKNOWN_TOPIC_OR_PARTITION", fails, ""},
		{"INVALID_TOPIC_EXCEPTION UNSUPPORTED_VERSION UNKNOWN_SERVER_ERROR", fails, ""},
	}},
	{kmsg.AlterConfigs, 1, []reaction{
		{"NOT_CONTROLLER", repeats, ""},
		{"REQUEST_TIMED_OUT", readsBack, ""},
		{"INVALID_CONFIG INVALID_REQUEST POLICY_VIOLATION", fails, "Correct the configuration; nothing was written."},
		{"TOPIC_AUTHORIZATION_FAILED", fails, "Grant ALTER_CONFIGS on Topic"},
		{"UNKNOWN_TOPIC_OR_PARTITION", fails, ""},
		{"INVALID_TOPIC_EXCEPTION UNSUPPORTED_VERSION UNKNOWN_SERVER_ERROR", fails, ""},
	}},
	{kmsg.DescribeConfigs, 1, []reaction{
		{"REQUEST_TIMED_OUT", repeats, ""},
		{"TOPIC_AUTHORIZATION_FAILED", fails, "Grant DESCRIBE_CONFIGS on Topic"},
		{"UNKNOWN_TOPIC_OR_PARTITION", repeats, "Check the name."}, // at the other brokers: it may be new
		{"INVALID_TOPIC_EXCEPTION INVALID_REQUEST UNSUPPORTED_VERSION UNKNOWN_SERVER_ERROR", fails, ""},
	}},
	{kmsg.Metadata, 1, []reaction{
		{"LEADER_NOT_AVAILABLE", repeats, ""},
		{"UNKNOWN_TOPIC_OR_PARTITION", repeats, "does not exist"}, // at the other brokers: it may be new
		{"TOPIC_AUTHORIZATION_FAILED", fails, "Grant DESCRIBE on Topic"},
		{"INVALID_TOPIC_EXCEPTION UNKNOWN_SERVER_ERROR", fails, ""},
	}},
	{kmsg.Metadata, 2, []reaction{
		{"LEADER_NOT_AVAILABLE REPLICA_NOT_AVAILABLE LISTENER_NOT_FOUND", succeeds, ""}, // the partition has no leader
	}},
	{kmsg.DescribeCluster, 0, []reaction{
		{"UNSUPPORTED_VERSION", succeeds, ""},                                                    // Metadata
		{"MISMATCHED_ENDPOINT_TYPE UNSUPPORTED_ENDPOINT_TYPE UNKNOWN_SERVER_ERROR", repeats, ""}, // at the other bootstrap servers
	}},
	{kmsg.DescribeQuorum, 0, []reaction{
		{"BROKER_NOT_AVAILABLE NOT_CONTROLLER REQUEST_TIMED_OUT", repeats, ""},
		{"CLUSTER_AUTHORIZATION_FAILED", succeeds, ""}, // controller_id is null
		{"UNSUPPORTED_VERSION", succeeds, ""},          // the cluster has ZooKeeper
		{"INVALID_REQUEST UNKNOWN_SERVER_ERROR", fails, ""},
	}},
	{kmsg.DescribeQuorum, 2, []reaction{
		{"NOT_LEADER_FOR_PARTITION", repeats, ""},
		{"UNKNOWN_TOPIC_OR_PARTITION", fails, ""},
	}},
	{kmsg.AlterPartitionAssignments, 0, []reaction{
		{"NOT_CONTROLLER REQUEST_TIMED_OUT", repeats, ""},
		{"CLUSTER_AUTHORIZATION_FAILED", fails, "Grant ALTER on Cluster"},
		{"INVALID_REQUEST UNSUPPORTED_VERSION UNKNOWN_SERVER_ERROR", fails, ""},
	}},
	{kmsg.AlterPartitionAssignments, 2, []reaction{
		{"REQUEST_TIMED_OUT", repeats, ""},
		{"INVALID_REPLICA_ASSIGNMENT INVALID_REPLICATION_FACTOR UNKNOWN_TOPIC_OR_PARTITION NO_REASSIGNMENT_IN_PROGRESS", fails, ""},
	}},
	{kmsg.ListPartitionReassignments, 0, []reaction{
		{"NOT_CONTROLLER REQUEST_TIMED_OUT", repeats, ""},
		{"CLUSTER_AUTHORIZATION_FAILED", fails, "Grant DESCRIBE on Cluster"},
		{"INVALID_REQUEST UNSUPPORTED_VERSION UNKNOWN_SERVER_ERROR", fails, ""},
	}},
	{kmsg.ElectLeaders, 0, []reaction{
		{"NOT_CONTROLLER REQUEST_TIMED_OUT", repeats, ""},
		{"CLUSTER_AUTHORIZATION_FAILED", fails, "Grant ALTER on Cluster"},
		{"INVALID_REQUEST UNSUPPORTED_VERSION UNKNOWN_SERVER_ERROR", fails, ""},
	}},
	{kmsg.ElectLeaders, 2, []reaction{
		{"NOT_CONTROLLER", repeats, ""},
		{"ELECTION_NOT_NEEDED", isDone, ""},
		{"PREFERRED_LEADER_NOT_AVAILABLE ELIGIBLE_LEADERS_NOT_AVAILABLE", succeeds, "Kafka elects the preferred leader when it can."},
		{"UNKNOWN_TOPIC_OR_PARTITION INVALID_TOPIC_EXCEPTION", succeeds, "No preferred leader"},
	}},
	{kmsg.UnregisterBroker, 0, []reaction{
		{"NOT_CONTROLLER REQUEST_TIMED_OUT", repeats, ""},
		{"BROKER_ID_NOT_REGISTERED", succeeds, "is not registered"},
		{"CLUSTER_AUTHORIZATION_FAILED", fails, "Grant ALTER on Cluster"},
		{"UNSUPPORTED_VERSION UNKNOWN_SERVER_ERROR", fails, ""},
	}},
	{kmsg.DescribeLogDirs, 0, []reaction{
		{"CLUSTER_AUTHORIZATION_FAILED", fails, "although the principal may describe the cluster"},
		{"UNKNOWN_SERVER_ERROR", fails, ""},
	}},
	{kmsg.DescribeLogDirs, 1, []reaction{
		{"KAFKA_STORAGE_ERROR UNKNOWN_SERVER_ERROR", succeeds, ""}, // log_dirs shows the error
	}},
	{kmsg.ListConfigResources, 0, []reaction{
		{"CLUSTER_AUTHORIZATION_FAILED", fails, "Grant DESCRIBE_CONFIGS on Cluster"},
		{"UNSUPPORTED_VERSION", succeeds, "Kafka 4.1 or later"},
		{"INVALID_REQUEST UNKNOWN_SERVER_ERROR", fails, ""},
	}},
	{kmsg.DescribeClientQuotas, 0, []reaction{
		{"CLUSTER_AUTHORIZATION_FAILED", fails, "Grant DESCRIBE_CONFIGS on Cluster"},
		{"UNSUPPORTED_VERSION INVALID_REQUEST UNKNOWN_SERVER_ERROR", fails, ""},
	}},
	{kmsg.AlterClientQuotas, 1, []reaction{
		{"NOT_CONTROLLER REQUEST_TIMED_OUT", repeats, ""},
		{"CLUSTER_AUTHORIZATION_FAILED", fails, "Grant ALTER_CONFIGS on Cluster"},
		{"INVALID_REQUEST", fails, "Correct the configuration; nothing was written."},
		{"UNSUPPORTED_VERSION UNKNOWN_SERVER_ERROR", fails, ""},
	}},
	{kmsg.DescribeUserSCRAMCredentials, 0, []reaction{
		{"CLUSTER_AUTHORIZATION_FAILED", fails, "Grant DESCRIBE on Cluster"},
		{"UNSUPPORTED_VERSION INVALID_REQUEST UNKNOWN_SERVER_ERROR", fails, ""},
	}},
	{kmsg.AlterUserSCRAMCredentials, 1, []reaction{
		{"NOT_CONTROLLER REQUEST_TIMED_OUT", repeats, ""},
		{"CLUSTER_AUTHORIZATION_FAILED", fails, "Grant ALTER on Cluster"},
		{"UNACCEPTABLE_CREDENTIAL UNSUPPORTED_SASL_MECHANISM DUPLICATE_RESOURCE RESOURCE_NOT_FOUND", fails, ""},
		{"INVALID_REQUEST UNSUPPORTED_VERSION UNKNOWN_SERVER_ERROR", fails, ""},
	}},
	{kmsg.DescribeACLs, 0, []reaction{
		{"CLUSTER_AUTHORIZATION_FAILED", fails, "Grant DESCRIBE on Cluster"},
		{"SECURITY_DISABLED", fails, "authorizer"},
		{"INVALID_REQUEST UNSUPPORTED_VERSION UNKNOWN_SERVER_ERROR", fails, ""},
	}},
	{kmsg.CreateACLs, 1, []reaction{
		{"NOT_CONTROLLER REQUEST_TIMED_OUT", repeats, ""},
		{"CLUSTER_AUTHORIZATION_FAILED", fails, "Grant ALTER on Cluster"},
		{"SECURITY_DISABLED", fails, "authorizer"},
		{"INVALID_REQUEST UNSUPPORTED_VERSION UNKNOWN_SERVER_ERROR", fails, ""},
	}},
	{kmsg.DeleteACLs, 1, []reaction{
		{"NOT_CONTROLLER REQUEST_TIMED_OUT", repeats, ""},
		{"CLUSTER_AUTHORIZATION_FAILED", fails, "Grant ALTER on Cluster"},
		{"SECURITY_DISABLED", fails, "authorizer"},
		{"INVALID_REQUEST UNSUPPORTED_VERSION UNKNOWN_SERVER_ERROR", fails, ""},
	}},
}
