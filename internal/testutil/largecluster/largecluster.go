// SPDX-License-Identifier: MPL-2.0

// Package largecluster simulates a cluster with more replicas than one machine can store. It serves the load of a
// plan, and moves nothing.
package largecluster

import (
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	brokers = 12
	// filled is the number of brokers with replicas. The others have just been added.
	filled = 9
	racks  = 3
	// volumePerPartition lets the disks grow with the cluster.
	volumePerPartition = 256 << 20
	clusterID          = "large-cluster"
)

// cluster has the responses that replace those of the fake.
type cluster struct {
	brokers []kmsg.MetadataResponseBroker
	names   []string
	topics  map[string]kmsg.MetadataResponseTopic
	// sizes has the bytes of one replica, by topic and partition.
	sizes map[string][]int64
	// volume is the size of each broker's disk.
	volume int64
}

// Start starts 12 brokers in three racks, of which three are empty. The topics share the partitions evenly. Each
// partition has three replicas, and the topics differ in size by up to a thousand times.
func Start(topics, partitions int, options ...kfake.Opt) (*kfake.Cluster, error) {
	c := generate(topics, partitions)

	fake, err := kfake.NewCluster(append(options, kfake.NumBrokers(brokers), kfake.SeedTopics(1, c.names...))...)
	if err != nil {
		return nil, err
	}
	for id, address := range fake.ListenAddrs() {
		host, port, _ := net.SplitHostPort(address)
		number, _ := strconv.ParseInt(port, 10, 32)
		rack := fmt.Sprint("rack-", id%racks)
		c.brokers = append(c.brokers, kmsg.MetadataResponseBroker{NodeID: int32(id), Host: host, Port: int32(number), Rack: &rack})
	}

	fake.Control(func(request kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		response := c.respond(fake.CurrentNode(), request)
		return response, nil, response != nil
	})
	return fake, nil
}

func generate(topics, partitions int) *cluster {
	c := &cluster{topics: map[string]kmsg.MetadataResponseTopic{}, sizes: map[string][]int64{}}
	c.volume = int64(partitions) * volumePerPartition
	random := rand.New(rand.NewPCG(1, 2))

	for i := range topics {
		name := fmt.Sprintf("topic-%05d", i)
		topic := kmsg.NewMetadataResponseTopic()
		topic.Topic, topic.TopicID = &name, [16]byte{1, byte(i >> 16), byte(i >> 8), byte(i)}
		size := int64(1<<20) << random.IntN(11)

		for p := range (partitions + topics - 1 - i) / topics {
			first := random.Int32N(filled)
			partition := kmsg.NewMetadataResponseTopicPartition()
			partition.Partition, partition.Leader = int32(p), first
			partition.Replicas = []int32{first, (first + 1) % filled, (first + 2) % filled}
			partition.ISR = partition.Replicas

			topic.Partitions = append(topic.Partitions, partition)
			c.sizes[name] = append(c.sizes[name], size+random.Int64N(size/4))
		}
		c.names, c.topics[name] = append(c.names, name), topic
	}
	return c
}

// respond returns nil for the requests that the fake answers itself.
func (c *cluster) respond(broker int32, request kmsg.Request) kmsg.Response {
	switch response := request.ResponseKind().(type) {
	case *kmsg.DescribeClusterResponse:
		response.ClusterID = clusterID
		response.ClusterAuthorizedOperations = 1<<kmsg.ACLOperationAlter | 1<<kmsg.ACLOperationDescribe
		for _, b := range c.brokers {
			response.Brokers = append(response.Brokers,
				kmsg.DescribeClusterResponseBroker{NodeID: b.NodeID, Host: b.Host, Port: b.Port, Rack: b.Rack})
		}
		return response

	case *kmsg.MetadataResponse:
		asked, _ := request.(*kmsg.MetadataRequest)
		response.ClusterID, response.Brokers, response.Topics = new(clusterID), c.brokers, c.describe(asked.Topics)
		return response

	case *kmsg.DescribeLogDirsResponse:
		asked, _ := request.(*kmsg.DescribeLogDirsRequest)
		response.Dirs = append(response.Dirs, c.logDir(broker, asked.Topics))
		return response
	}
	return nil
}

// describe returns the topics of a request, and all for nil.
func (c *cluster) describe(asked []kmsg.MetadataRequestTopic) (topics []kmsg.MetadataResponseTopic) {
	if asked == nil {
		for _, name := range c.names {
			topics = append(topics, c.topics[name])
		}
	}

	for _, a := range asked {
		topic, exists := c.topics[*a.Topic]
		if !exists {
			topic.Topic, topic.ErrorCode = a.Topic, kerr.UnknownTopicOrPartition.Code
		}
		topics = append(topics, topic)
	}
	return topics
}

// logDir returns a broker's replicas of the topics of a request, and all for nil.
func (c *cluster) logDir(broker int32, asked []kmsg.DescribeLogDirsRequestTopic) kmsg.DescribeLogDirsResponseDir {
	names := c.names
	if asked != nil {
		names = nil
		for _, a := range asked {
			names = append(names, a.Topic)
		}
	}

	dir := kmsg.DescribeLogDirsResponseDir{Dir: "/data", TotalBytes: c.volume, UsableBytes: c.volume / 2}
	for _, name := range names {
		topic := kmsg.DescribeLogDirsResponseDirTopic{Topic: name}
		for p, partition := range c.topics[name].Partitions {
			if slices.Contains(partition.Replicas, broker) {
				topic.Partitions = append(topic.Partitions,
					kmsg.DescribeLogDirsResponseDirTopicPartition{Partition: int32(p), Size: c.sizes[name][p]})
			}
		}
		if len(topic.Partitions) > 0 {
			dir.Topics = append(dir.Topics, topic)
		}
	}
	return dir
}
