// SPDX-License-Identifier: MPL-2.0

package configs_test

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
)

// connect returns a client for one address. The sweep sends single requests, because a producer or a consumer would
// turn to another broker, split batches and hide errors. Up to these versions, requests have the names of topics.
func connect(address string, options ...kgo.Opt) (*kgo.Client, error) {
	return kgo.NewClient(append(options,
		kgo.SeedBrokers(address), kgo.MaxVersions(kversion.V3_0_0()), kgo.RequestTimeoutOverhead(time.Minute))...)
}

// direct sends requests to the address of a client. It repeats them if the broker has closed an idle connection.
type direct struct{ client *kgo.Client }

func (d direct) Request(ctx context.Context, request kmsg.Request) (kmsg.Response, error) {
	return d.client.SeedBrokers()[0].RetriableRequest(ctx, request)
}

// entity is a broker or a topic.
type entity struct {
	kind kmsg.ConfigResourceType
	name string
}

func errorOf(code int16, message *string) error {
	err := kerr.ErrorForCode(code)
	if err != nil && message != nil {
		return fmt.Errorf("%w: %s", err, *message)
	}
	return err
}

// isRejection reports whether a broker has answered with an error that a retry does not change.
func isRejection(err error) bool {
	answer, isAnswer := errors.AsType[*kerr.Error](err)
	return isAnswer && !answer.Retriable
}

func describe(ctx context.Context, client *kgo.Client, of entity) ([]kmsg.DescribeConfigsResponseResourceConfig, error) {
	request := kmsg.NewPtrDescribeConfigsRequest()
	request.Resources = []kmsg.DescribeConfigsRequestResource{{ResourceType: of.kind, ResourceName: of.name}}

	response, err := request.RequestWith(ctx, direct{client})
	if err != nil {
		return nil, err
	}
	return response.Resources[0].Configs, errorOf(response.Resources[0].ErrorCode, response.Resources[0].ErrorMessage)
}

// alteration returns the request that sets configs. nil removes one.
func alteration(of entity, configs map[string]*string) *kmsg.IncrementalAlterConfigsRequest {
	resource := kmsg.IncrementalAlterConfigsRequestResource{ResourceType: of.kind, ResourceName: of.name}
	for key, text := range configs {
		config := kmsg.IncrementalAlterConfigsRequestResourceConfig{Name: key, Value: text}
		if text == nil {
			config.Op = kmsg.IncrementalAlterConfigOpDelete
		}
		resource.Configs = append(resource.Configs, config)
	}

	request := kmsg.NewPtrIncrementalAlterConfigsRequest()
	request.Resources = append(request.Resources, resource)
	return request
}

func alter(ctx context.Context, client *kgo.Client, request *kmsg.IncrementalAlterConfigsRequest) error {
	return atController(ctx, func() error {
		response, err := request.RequestWith(ctx, direct{client})
		if err != nil {
			return err
		}
		return errorOf(response.Resources[0].ErrorCode, response.Resources[0].ErrorMessage)
	})
}

// atController repeats a write while the controller elects itself again, which happens on a busy machine.
func atController(ctx context.Context, write func() error) error {
	ctx, cancel := context.WithTimeout(ctx, coldPatience)
	defer cancel()

	return poll.Until(ctx, 100*time.Millisecond, time.Second, func() (bool, error) {
		err := write()
		if errors.Is(err, kerr.NotController) || errors.Is(err, kerr.RequestTimedOut) {
			return false, nil
		}
		return true, err
	})
}

func createTopic(ctx context.Context, client *kgo.Client, name string, configs map[string]*string, replicas ...[]int32) error {
	topic := kmsg.CreateTopicsRequestTopic{Topic: name, NumPartitions: -1, ReplicationFactor: -1}
	for partition, brokers := range replicas {
		topic.ReplicaAssignment = append(topic.ReplicaAssignment,
			kmsg.CreateTopicsRequestTopicReplicaAssignment{Partition: int32(partition), Replicas: brokers})
	}
	for key, text := range configs {
		topic.Configs = append(topic.Configs, kmsg.CreateTopicsRequestTopicConfig{Name: key, Value: text})
	}
	request := kmsg.NewPtrCreateTopicsRequest()
	request.Topics = append(request.Topics, topic)

	return atController(ctx, func() error {
		response, err := request.RequestWith(ctx, direct{client})
		if err != nil || response.Topics[0].ErrorCode == kerr.TopicAlreadyExists.Code { // by the former attempt
			return err
		}
		return errorOf(response.Topics[0].ErrorCode, response.Topics[0].ErrorMessage)
	})
}

// deleteTopics ignores topics that do not exist.
func deleteTopics(ctx context.Context, client *kgo.Client, names ...string) error {
	request := kmsg.NewPtrDeleteTopicsRequest()
	for _, name := range names {
		request.Topics = append(request.Topics, kmsg.DeleteTopicsRequestTopic{Topic: &name})
	}
	_, err := request.RequestWith(ctx, direct{client})
	return err
}

// electPreferred asks for the preferred leader of partition 0. The caller sees whether it leads.
func electPreferred(ctx context.Context, client *kgo.Client, topic string) error {
	request := kmsg.NewPtrElectLeadersRequest()
	request.Topics = []kmsg.ElectLeadersRequestTopic{{Topic: topic, Partitions: []int32{0}}}
	_, err := request.RequestWith(ctx, direct{client})
	return err
}

// records returns a batch whose keys are the numbers from first on.
func records(first, count, valueBytes int) kmsg.RecordBatch {
	batch := kmsg.RecordBatch{
		Magic: 2, ProducerID: -1, ProducerEpoch: -1, FirstSequence: -1, NumRecords: int32(count), LastOffsetDelta: int32(count - 1),
	}
	for i := range count {
		record := kmsg.Record{OffsetDelta: int32(i), Key: fmt.Append(nil, first+i), Value: make([]byte, valueBytes)}
		record.Length = int32(len(record.AppendTo(nil)) - 1) // a length of 0 takes one byte
		batch.Records = record.AppendTo(batch.Records)
	}
	return batch
}

func compressed(batch kmsg.RecordBatch) kmsg.RecordBatch {
	var buffer bytes.Buffer
	writer := gzip.NewWriter(&buffer)
	_, _ = writer.Write(batch.Records) // a buffer takes everything
	_ = writer.Close()

	batch.Attributes, batch.Records = 1, buffer.Bytes()
	return batch
}

// Positions in an encoded batch.
const (
	lengthAt   = 8
	checksumAt = 17
)

func produce(ctx context.Context, client *kgo.Client, topic string, partition int32, batch kmsg.RecordBatch, at time.Time) error {
	batch.FirstTimestamp, batch.MaxTimestamp = at.UnixMilli(), at.UnixMilli()
	encoded := batch.AppendTo(nil)
	binary.BigEndian.PutUint32(encoded[lengthAt:], uint32(len(encoded[lengthAt+4:])))
	binary.BigEndian.PutUint32(encoded[checksumAt:], crc32.Checksum(encoded[checksumAt+4:], crc32.MakeTable(crc32.Castagnoli)))

	request := kmsg.NewPtrProduceRequest()
	request.Topics = []kmsg.ProduceRequestTopic{{
		Topic: topic, Partitions: []kmsg.ProduceRequestTopicPartition{{Partition: partition, Records: encoded}},
	}}
	response, err := request.RequestWith(ctx, direct{client})
	if err != nil {
		return err
	}
	return kerr.ErrorForCode(response.Topics[0].Partitions[0].ErrorCode)
}

// firstBatch fetches the first batch of partition 0.
func firstBatch(ctx context.Context, client *kgo.Client, topic string) (batch kmsg.RecordBatch, err error) {
	partition := kmsg.NewFetchRequestTopicPartition()
	partition.PartitionMaxBytes = 1 // a broker always returns one whole batch
	request := kmsg.NewPtrFetchRequest()
	request.Topics = []kmsg.FetchRequestTopic{{Topic: topic, Partitions: []kmsg.FetchRequestTopicPartition{partition}}}

	response, err := request.RequestWith(ctx, direct{client})
	if err != nil {
		return batch, err
	}
	fetched := response.Topics[0].Partitions[0]
	if err := kerr.ErrorForCode(fetched.ErrorCode); err != nil {
		return batch, err
	}
	err = batch.ReadFrom(fetched.RecordBatches)
	return batch, err
}
