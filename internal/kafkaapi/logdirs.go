// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/batching"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

var opDescribeLogDirs = api{name: "DescribeLogDirs", key: 35, acl: "DESCRIBE", onCluster: true}

// LogDir is one log directory of a broker.
type LogDir struct {
	Path string
	// Err is set if the directory is offline.
	Err error
	// Cordoned is set if the directory gets no new replicas.
	Cordoned bool
	// TotalBytes and UsableBytes are those of the volume, -1 before Kafka 3.3.
	TotalBytes, UsableBytes int64
	// Sizes are the bytes of replicas, by topic and partition.
	Sizes map[string]map[int32]int64
	// Future has the replicas in Sizes that are still being copied from another directory of the broker.
	Future map[string]map[int32]bool
	// OtherReplicas and OtherBytes are those that RecentLogDirs has left out of Sizes.
	OtherReplicas int
	OtherBytes    int64
}

// ReportsSpace reports whether the directory is online and shows its free space.
func (d LogDir) ReportsSpace() bool { return d.Err == nil && d.UsableBytes >= 0 }

// Size returns the bytes of the replicas in the directory, if the request asked for all.
func (d LogDir) Size() int64 {
	total := d.OtherBytes
	for _, partitions := range d.Sizes {
		for _, size := range partitions {
			total += size
		}
	}
	return total
}

// Replicas returns the number of replicas in the directory, if the request asked for all.
func (d LogDir) Replicas() int {
	count := d.OtherReplicas
	for _, partitions := range d.Sizes {
		count += len(partitions)
	}
	return count
}

// BrokerLogDirs is the response of DescribeLogDirs for one broker.
type BrokerLogDirs struct {
	Broker int32
	Dirs   []LogDir
	Err    error
}

// Replica is the replica of a partition on one broker.
type Replica struct {
	Topic             string
	Partition, Broker int32
}

// ReplicaSizes returns the bytes of the replicas of these partitions on all live brokers.
func (c *Client) ReplicaSizes(ctx context.Context, of TopicPartitions) (map[Replica]int64, error) {
	if len(of) == 0 {
		return nil, nil
	}
	cluster, err := c.Cluster(ctx)
	if err != nil {
		return nil, err
	}
	brokers := c.DescribeLogDirs(ctx, cluster.BrokerIDs(), of)
	for _, b := range brokers {
		if b.Err != nil && !errors.Is(b.Err, ErrBrokerUnavailable) { // it may have stopped since it was listed
			return nil, b.Err
		}
	}
	return SizesOf(brokers), nil
}

// SizesOf returns the bytes of each replica in responses. While a broker moves a replica to another
// directory, it has two copies, of which the larger one counts.
func SizesOf(brokers []BrokerLogDirs) map[Replica]int64 {
	all := map[Replica]int64{}
	for _, b := range brokers {
		for _, dir := range b.Dirs {
			for topic, partitions := range dir.Sizes {
				for p, size := range partitions {
					r := Replica{topic, p, b.Broker}
					all[r] = max(all[r], size)
				}
			}
		}
	}
	return all
}

// DescribeLogDirs returns the log directories of each broker, in the same order, with the sizes of
// the replicas of these partitions (DescribeLogDirs 35, KIP-113). It may return the sizes of other
// replicas too. Without partitions it describes only the volumes.
func (c *Client) DescribeLogDirs(ctx context.Context, brokers []int32, of TopicPartitions) []BrokerLogDirs {
	return c.requestLogDirs(ctx, brokers, logDirsRequest{of: of, all: of.IsEveryReplica()})
}

// everyTopic is no legal name of a topic.
const everyTopic = "*"

// EveryReplica returns the partitions with which DescribeLogDirs is DescribeAllReplicas.
func EveryReplica() TopicPartitions { return TopicPartitions{everyTopic: nil} }

// IsEveryReplica reports whether these are the partitions of EveryReplica.
func (of TopicPartitions) IsEveryReplica() bool {
	_, is := of[everyTopic]
	return is
}

// DescribeAllReplicas is DescribeLogDirs with the sizes of all replicas.
func (c *Client) DescribeAllReplicas(ctx context.Context, brokers []int32) []BrokerLogDirs {
	return c.requestLogDirs(ctx, brokers, logDirsRequest{all: true})
}

func (c *Client) requestLogDirs(ctx context.Context, brokers []int32, r logDirsRequest) []BrokerLogDirs {
	requests := make([]logDirsRequest, 0, len(brokers))
	for _, id := range brokers {
		r.broker = id
		requests = append(requests, r)
	}
	all, errs := c.logDirs.DoAll(ctx, requests)
	for i, id := range brokers {
		if errs[i] != nil {
			all[i] = BrokerLogDirs{Broker: id, Err: errs[i]}
		}
	}
	return all
}

type logDirsRequest struct {
	broker int32
	of     TopicPartitions
	// all requests the sizes of all replicas instead.
	all bool
}

// describeLogDirs sends one request for all callers that ask the same broker. It is a frame, because sarama
// does not have version 5, which shows cordoned directories.
func (c *Client) describeLogDirs(ctx context.Context, callers []logDirsRequest) []BrokerLogDirs {
	wanted := convert(callers, func(r logDirsRequest) TopicPartitions { return r.of })
	id, of := callers[0].broker, joinPartitions(wanted)
	r := kmsg.NewPtrDescribeLogDirsRequest()
	r.Topics = []kmsg.DescribeLogDirsRequestTopic{}
	for topic, partitions := range of {
		r.Topics = append(r.Topics, kmsg.DescribeLogDirsRequestTopic{Topic: topic, Partitions: partitions})
	}
	if slices.ContainsFunc(callers, func(r logDirsRequest) bool { return r.all }) {
		r.Topics = nil // Null, unlike an empty list, stands for all replicas.
	}
	response, err := c.transport.Send(ctx, transport.Request[*kmsg.DescribeLogDirsResponse]{
		Message: newFrame[*kmsg.DescribeLogDirsResponse](opDescribeLogDirs, r), To: transport.ToBroker(id), Entities: len(of),
	})
	result := BrokerLogDirs{Broker: id, Err: err}
	if err == nil {
		result = logDirs(id, response)
		result.Err = c.withheld(ctx, result.Err)
	}
	if slices.ContainsFunc(result.Dirs, LogDir.ReportsSpace) {
		c.reportedSpace.Store(id, true)
	}
	return slices.Repeat([]BrokerLogDirs{result}, len(callers))
}

// withheld marks a denial of DescribeLogDirs as ErrUnsupported if the principal has the permission, so that no message
// asks for it. Confluent Cloud offers the request and denies it to everyone.
func (c *Client) withheld(ctx context.Context, err error) error {
	denied, ok := errors.AsType[*Error](err)
	if !ok || denied.Permission == "" {
		return err
	}
	if may, _ := c.transport.MayDescribeCluster(ctx); !may {
		return err
	}

	denied.Permission = ""
	return fmt.Errorf("%w, although the principal may describe the cluster. %s: %w", denied, opDescribeLogDirs, ErrUnsupported)
}

// HasReportedSpace reports whether a broker has ever told this client its free space.
func (c *Client) HasReportedSpace(broker int32) bool {
	_, has := c.reportedSpace.Load(broker)
	return has
}

// logDirs converts a response. Before v3, an empty one means that a permission is missing.
func logDirs(id int32, response *kmsg.DescribeLogDirsResponse) BrokerLogDirs {
	all := BrokerLogDirs{Broker: id}
	code := response.ErrorCode
	if code == 0 && len(response.Dirs) == 0 {
		code = kerr.ClusterAuthorizationFailed.Code
	}
	if all.Err = outcome(opDescribeLogDirs, Entity{}, true, code, nil); all.Err != nil {
		return all
	}
	for _, d := range response.Dirs {
		dir := LogDir{
			Path: d.Dir, TotalBytes: d.TotalBytes, UsableBytes: d.UsableBytes, Sizes: map[string]map[int32]int64{},
			Cordoned: d.IsCordoned, Err: outcome(opDescribeLogDirs, Entity{}, true, d.ErrorCode, nil),
		}
		for _, t := range d.Topics {
			for _, p := range t.Partitions {
				dir.Sizes = SetPartition(dir.Sizes, t.Topic, p.Partition, p.Size)
				if p.IsFuture {
					dir.Future = SetPartition(dir.Future, t.Topic, p.Partition, true)
				}
			}
		}
		all.Dirs = append(all.Dirs, dir)
	}
	return all
}

func (c *Client) newLogDirsBatcher() *batching.Batcher[logDirsRequest, BrokerLogDirs] {
	b := c.newBatcher(opDescribeLogDirs, c.describeLogDirs)
	b.Doing = func(r logDirsRequest) string { return waitingFor(transport.ToBroker(r.broker), opDescribeLogDirs) }
	b.Workers = 1
	b.Kind = func(r logDirsRequest) any { return r.broker }
	return b
}
