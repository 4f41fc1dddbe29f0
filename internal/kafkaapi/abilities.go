// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

// Keys of requests that only show which kind of cluster this is.
const (
	apiFetch           = 1
	apiLeaderAndISR    = 4 // only with ZooKeeper
	apiDescribeCluster = 60
)

// The versions of Fetch that came with Kafka 3.5, 3.7, 3.9 and 4.1.
const fetchOf35, fetchOf37, fetchOf39, fetchOf41 = 15, 16, 17, 18

// version4dot4IV1 is the level of the feature metadata.version that Kafka calls 4.4-IV1.
const version4dot4IV1 = 32

// firstWithVolumes is the version of DescribeLogDirs that Kafka 3.3 added (KIP-827).
const firstWithVolumes = 4

// Abilities are the things that a cluster is known to do, judged by its requests and features.
type Abilities struct {
	// Reassigns: it has AlterPartitionReassignments.
	Reassigns bool
	// ElectsLeaders: it has ElectLeaders.
	ElectsLeaders bool
	// UnregistersBrokers: it has UnregisterBroker.
	UnregistersBrokers bool
	// AcceptsReplicaLists: it has the requests of Apache Kafka. Other brokers reject or ignore the replica lists of
	// new partitions.
	AcceptsReplicaLists bool

	// RejectsLikeKafka: it rejects the configs that it does not describe or that have another type, as Apache Kafka
	// does with ZooKeeper, and with KRaft since 3.3.
	RejectsLikeKafka bool
	// AssignsToFenced: it assigns replicas to brokers that are down, as KRaft does, whether it lists them or not.
	AssignsToFenced bool
	// HasZooKeeper: it has the requests of Apache Kafka with ZooKeeper. That adds partitions, and assigns those of a
	// new topic, only on running brokers.
	HasZooKeeper bool
	// HasKRaft: it has the features of KRaft since Kafka 3.3.
	HasKRaft bool
	// HasConstraints: it can place a new topic by a constraint that the provider does not know, as Confluent Server does.
	HasConstraints bool

	// validatesTopics: it honours validate_only for new topics and partitions. validatesConfigs: it does for
	// configs and quotas. validatesBrokers: it does for the configs of brokers, which Redpanda stores.
	validatesTopics, validatesConfigs, validatesBrokers bool
}

// Abilities returns the abilities of the cluster. Call it after a request has succeeded.
func (c *Client) Abilities() Abilities {
	offers := func(key int16) bool { return c.transport.Offers(key, 0) }
	quorum, reassigns := offers(opDescribeQuorum.key), offers(opReassign.key)
	zooKeeper := offers(apiLeaderAndISR) && !quorum
	// Redpanda has this set of requests, and its handlers honour validate_only.
	electsItself := reassigns && !offers(opElectLeaders.key) && !quorum
	// Before Kafka 3.3, KRaft has no metadata.version. It creates the topics (KAFKA-13324) and the partitions
	// (KAFKA-13861) that it should only validate, and at first it did not check configs.
	// A broker of these versions does not offer DescribeQuorum while it is the active controller itself.
	before33 := offers(apiDescribeCluster) && offers(opElectLeaders.key) &&
		offers(opDescribeLogDirs.key) && !c.transport.Offers(opDescribeLogDirs.key, firstWithVolumes)
	previewOfKRaft := (quorum || before33 && !zooKeeper) && !c.transport.IsKRaft()
	kRaft := previewOfKRaft || c.transport.IsKRaft()

	return Abilities{
		Reassigns:           reassigns,
		ElectsLeaders:       offers(opElectLeaders.key),
		UnregistersBrokers:  offers(opUnregisterBroker.key),
		AcceptsReplicaLists: kRaft && reassigns && !electsItself || zooKeeper && reassigns == offers(opListReassignments.key),
		RejectsLikeKafka:    c.transport.IsKRaft() || zooKeeper,
		AssignsToFenced:     kRaft,
		HasZooKeeper:        zooKeeper,
		HasKRaft:            c.transport.IsKRaft(),
		HasConstraints:      c.transport.IsConfluentServer(),
		validatesTopics:     c.transport.IsKRaft() || zooKeeper || electsItself,
		validatesConfigs:    !previewOfKRaft,
		validatesBrokers:    c.transport.IsKRaft() || zooKeeper,
	}
}

// CapsMinInSync reports whether a partition never needs more replicas in sync than it has. That came with
// Kafka 3.7, like version 16 of Fetch. Call it after a request has succeeded.
func (c *Client) CapsMinInSync() bool {
	return c.transport.Offers(apiFetch, fetchOf37)
}

// ConfigDialect has the ways in which versions of Kafka treat configs and quotas differently. risk.ConfigDialect
// describes the fields.
type ConfigDialect struct {
	HasZooKeeper, IgnoresUnclean, StoresZeroQuotas, IgnoresSnapshotAtStart, OverestimatesWithoutCopies bool
}

// ConfigDialect returns how the cluster treats configs and quotas. Call it after a request has succeeded.
func (c *Client) ConfigDialect() ConfigDialect {
	return ConfigDialect{
		HasZooKeeper:     c.Abilities().HasZooKeeper,
		IgnoresUnclean:   c.Abilities().AssignsToFenced && !c.transport.Offers(apiFetch, fetchOf39),
		StoresZeroQuotas: c.Abilities().HasZooKeeper || !c.transport.Offers(apiFetch, fetchOf35),

		IgnoresSnapshotAtStart: !c.transport.IsKRaft() || !c.transport.Offers(apiFetch, fetchOf41),

		OverestimatesWithoutCopies: c.OverestimatesTieredLogs() && !c.Abilities().HasZooKeeper &&
			c.transport.Features()["metadata.version"] < version4dot4IV1,
	}
}

// ForgetsTopicConfigs reports whether the brokers may have the defect KAFKA-9254 of Kafka up to 2.4.0, and whether they
// certainly do. Kafka 2.4 added reassignments, and 2.5 version 7 of JoinGroup. Call it after a request has succeeded.
func (c *Client) ForgetsTopicConfigs() (may, certainly bool) {
	const apiJoinGroup, version = 11, 7

	may = c.Abilities().HasZooKeeper && !c.transport.Offers(apiJoinGroup, version)
	return may, may && !c.transport.Offers(opReassign.key, 0)
}

// DropsRetentionHours reports whether the brokers may have the defect KAFKA-17584 of Kafka 2.6 to 3.7.1 and 3.8.0, and
// whether they certainly do. Before the first connection, they may.
func (c *Client) DropsRetentionHours() (may, certainly bool) {
	const describeOf26 = 3
	if !c.transport.Offers(opDescribeConfigs.key, 0) {
		return true, false
	}

	may = c.IsApacheKafka() && c.transport.Offers(opDescribeConfigs.key, describeOf26) && !c.transport.Offers(apiFetch, fetchOf39)
	return may, may && !c.transport.Offers(apiFetch, fetchOf37)
}

// OverestimatesTieredLogs reports whether a broker has shown Kafka 3.9 or later, which has the defect KAFKA-20732. Call it
// after a request has succeeded.
func (c *Client) OverestimatesTieredLogs() bool {
	return c.IsApacheKafka() && c.transport.HasOffered(apiFetch, fetchOf39)
}

// MayHaveTieredLogs reports whether a broker has shown Kafka 3.5 or later. Tiered storage came with 3.6, whose Fetch has
// the same version. Call it after a request has succeeded.
func (c *Client) MayHaveTieredLogs() bool {
	return c.IsApacheKafka() && c.transport.HasOffered(apiFetch, fetchOf35)
}

// mayIgnoreNamedConfigs reports whether the broker of a call may have the defect KAFKA-12235 of Kafka 2.7.0: it describes
// no config if a request names two or more. Kafka 2.7 added the requests for SCRAM, and 2.8 DescribeCluster.
func mayIgnoreNamedConfigs(call transport.Call) bool {
	return call.Offers(opDescribeScram.key) && !call.Offers(apiDescribeCluster)
}

// IsApacheKafka reports whether the cluster has the requests of Apache Kafka. Call it after a request has succeeded.
func (c *Client) IsApacheKafka() bool {
	return c.Abilities().HasZooKeeper || c.Abilities().AssignsToFenced
}

// ErrNotValidated means that the brokers did not check a change. It may be valid or not.
var ErrNotValidated = errors.New("the brokers did not check the change")

var (
	errMayWrite = fmt.Errorf("%w, because this cluster is not known to support validate_only and might apply it", ErrNotValidated)
	// KRaft charges the quota for validations as well (KIP-599). To wait for it could take hours.
	errQuotaUsedUp = fmt.Errorf("%w, because the quota controller_mutation_rate is used up", ErrNotValidated)
)

// checkValidates returns ErrNotValidated unless it is safe to send the operation with validate_only.
// entities are the types whose configs it alters.
func (c *Client) checkValidates(ctx context.Context, op api, entities ...EntityType) error {
	if _, err := c.Cluster(ctx); err != nil {
		return err
	}

	abilities := c.Abilities()
	safe := abilities.validatesConfigs
	if op == opCreateTopics || op == opCreatePartitions {
		safe = abilities.validatesTopics
	}
	if slices.Contains(entities, EntityBroker) {
		safe = abilities.validatesBrokers
	}
	if !safe {
		return errMayWrite
	}
	return nil
}

// ValidatesBrokerConfigs reports whether the cluster is known to support validate_only for the configs of brokers.
func (c *Client) ValidatesBrokerConfigs(ctx context.Context) bool {
	return c.checkValidates(ctx, opAlterConfigs, EntityBroker) == nil
}

// maxOperationRecords is how many records KRaft writes for one operation.
const maxOperationRecords = 10_000

// ErrTooManyPartitions means that one operation cannot create so many partitions.
var ErrTooManyPartitions = fmt.Errorf("with KRaft, Kafka adds at most %d partitions at a time, and a new topic must have fewer",
	maxOperationRecords)

// CheckPartitionCount returns ErrTooManyPartitions if the cluster would reject the new partitions for their number.
// current is 0 for a new topic.
func (c *Client) CheckPartitionCount(ctx context.Context, current, wanted int) error {
	records := wanted - current
	if current == 0 {
		records++ // the record of the topic
	}
	if records <= maxOperationRecords {
		return nil
	}

	if _, err := c.Cluster(ctx); err != nil || !c.transport.IsKRaft() {
		return err
	}
	return fmt.Errorf("%d partitions are too many: %w", wanted, ErrTooManyPartitions)
}

// CanWriteACLs returns ErrUnsupported if the cluster lacks a request that changes ACLs.
func (c *Client) CanWriteACLs(ctx context.Context) error {
	if err := c.checkOffered(ctx, opCreateACLs); err != nil {
		return err
	}
	return c.checkOffered(ctx, opDeleteACLs)
}

// CanWriteQuotas returns ErrUnsupported if the cluster lacks the request that changes quotas.
func (c *Client) CanWriteQuotas(ctx context.Context) error {
	return c.checkOffered(ctx, opAlterQuotas)
}

// CanWriteScram returns ErrUnsupported if the cluster lacks the request that changes SCRAM credentials.
func (c *Client) CanWriteScram(ctx context.Context) error {
	return c.checkOffered(ctx, opAlterScram)
}

func (c *Client) checkOffered(ctx context.Context, op api) error {
	if _, err := c.Cluster(ctx); err != nil { // each new connection returns the versions
		return err
	}
	if !c.transport.Offers(op.key, 0) {
		return fmt.Errorf("%s: %w", op, ErrUnsupported)
	}
	return nil
}
