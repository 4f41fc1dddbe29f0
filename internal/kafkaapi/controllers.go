// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/batching"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

var opDescribeQuorum = api{name: "DescribeQuorum", key: 55, acl: "DESCRIBE", onCluster: true, forwarded: true}

// ControllerError means that the id of a broker is that of a controller without the broker role. It matches
// ErrBrokerUnavailable.
type ControllerError struct{ ID int32 }

func (e *ControllerError) Error() string {
	return fmt.Sprintf("node %d is a dedicated controller, not a broker, and the provider connects only to brokers", e.ID)
}

// Is matches ErrBrokerUnavailable.
func (e *ControllerError) Is(target error) bool { return target == ErrBrokerUnavailable }

// DetectController returns a *ControllerError if err is about a broker that is not live because its id is that of a
// dedicated controller. It returns any other error as it is.
func (c *Client) DetectController(ctx context.Context, err error) error {
	failed, ok := errors.AsType[*BrokerError](err)
	if ok && failed.NotLive() && c.transport.IsKRaft() && c.isDedicatedController(ctx, failed.Broker) {
		return &ControllerError{ID: failed.Broker}
	}
	return err
}

// isDedicatedController reports whether a node is a controller and no broker. It is false if that cannot be read.
func (c *Client) isDedicatedController(ctx context.Context, id int32) bool {
	registered, complete, err := c.RegisteredBrokers(ctx)
	if err != nil || slices.ContainsFunc(registered, func(b Broker) bool { return b.ID == id }) {
		return false
	}

	const roles, staticVoters = "process.roles", "controller.quorum.voters"
	values := c.valuesOfAnyBroker(ctx, roles, staticVoters)
	if !complete && values[roles] != "broker" {
		return false // before Kafka 4.0, a node with both roles that is down looks the same
	}

	if values[staticVoters] == "" { // the quorum is dynamic (KIP-853)
		_, voters, err := c.describeQuorum(ctx)
		return err == nil && slices.Contains(voters, id)
	}
	return slices.ContainsFunc(strings.Split(values[staticVoters], ","), func(voter string) bool {
		return strings.HasPrefix(strings.TrimSpace(voter), fmt.Sprintf("%d@", id))
	})
}

// BrokerReplicationFactor returns the default.replication.factor of a KRaft broker, 0 if it cannot be read. New topics
// get that of the active controller instead. One request serves the whole plan.
func (c *Client) BrokerReplicationFactor(ctx context.Context) int {
	factor, _ := c.brokerFactor.Get(ctx, batching.AnyAge)
	return factor
}

// describeBrokerFactor returns no error, because a request that was denied would be repeated for each topic.
func (c *Client) describeBrokerFactor(ctx context.Context) (int, error) {
	if !c.transport.IsKRaft() {
		return 0, nil
	}

	const key = "default.replication.factor"
	factor, _ := strconv.Atoi(c.valuesOfAnyBroker(ctx, key)[key])
	return factor, nil
}

// valuesOfAnyBroker returns configs of one live broker by name, none if they cannot be read.
func (c *Client) valuesOfAnyBroker(ctx context.Context, keys ...string) map[string]string {
	id, err := c.transport.AnyBroker(ctx)
	if err != nil {
		return nil
	}

	values := map[string]string{}
	for _, config := range c.DescribeConfigs(ctx, []Entity{BrokerEntity(id)}, DescribeConfigsOptions{Keys: keys})[0].Configs {
		values[config.Name] = config.Value
	}
	return values
}

// controllerRemedy returns the remedy for an error that concerns the controllers, empty for every other error.
func controllerRemedy(err error) string {
	if controller, ok := errors.AsType[*ControllerError](err); ok {
		return fmt.Sprintf("Use the ID of a broker. To read the configs of the controller, run this with its address:\n\n"+
			"  kafka-configs.sh --bootstrap-controller HOST:PORT --describe --entity-type brokers --entity-name %d", controller.ID)
	}

	rejected, ok := errors.AsType[*Error](err)
	if ok && rejected.Code == kerr.RequestTimedOut.Code && rejected.forwarded {
		return "The active controller did not complete the request in time. " + transport.CheckControllers + " Then run it again."
	}
	return ""
}

// metadataTopic is where KRaft controllers keep the metadata. Its leader is the active controller.
const metadataTopic = "__cluster_metadata"

// ControllerID returns the id of the active controller. With KRaft, this is the leader of the quorum
// (DescribeQuorum 55, KIP-595): there, Cluster has the id of any live broker. Without DESCRIBE on Cluster it
// returns ErrNotAuthorized. It sends a frame, because sarama does not have the request.
func (c *Client) ControllerID(ctx context.Context) (int32, error) {
	leader, _, err := c.describeQuorum(ctx)
	if errors.Is(err, ErrUnsupported) { // the cluster has ZooKeeper, or is no Apache Kafka
		cluster, err := c.Cluster(ctx)
		return cluster.ControllerID, err
	}
	return leader, err
}

// describeQuorum returns the ids of the active controller and of all controllers that vote.
func (c *Client) describeQuorum(ctx context.Context) (leader int32, voters []int32, err error) {
	request := kmsg.NewPtrDescribeQuorumRequest()
	request.Topics = []kmsg.DescribeQuorumRequestTopic{{Topic: metadataTopic, Partitions: []kmsg.DescribeQuorumRequestTopicPartition{{Partition: 0}}}}
	response, err := c.sendToController(ctx, newFrame[*kmsg.DescribeQuorumResponse](opDescribeQuorum, request), 0, quorumError)
	if err != nil {
		return 0, nil, err
	}

	leader = -1
	for _, t := range response.Topics {
		for _, p := range t.Partitions {
			leader = p.LeaderID
			for _, voter := range p.CurrentVoters {
				voters = append(voters, voter.ReplicaID)
			}
		}
	}
	return leader, voters, nil
}

// quorumError returns the error of the response or of its partition.
func quorumError(response *kmsg.DescribeQuorumResponse) error {
	code := response.ErrorCode
	for _, t := range response.Topics {
		for _, p := range t.Partitions {
			code = cmp.Or(code, p.ErrorCode)
		}
	}
	return outcome(opDescribeQuorum, Entity{}, true, code, response.ErrorMessage)
}
