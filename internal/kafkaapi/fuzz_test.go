// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"errors"
	"net"
	"reflect"
	"slices"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

// fill sets all texts and gives each list one element, so that the decoder reads every field.
func fill(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		if v.Type().Elem().Kind() == reflect.String {
			v.Set(reflect.New(v.Type().Elem()))
			fill(v.Elem())
		}
	case reflect.String:
		v.SetString("orders")
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0))
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Type().Field(i).Name != "UnknownTags" {
				fill(v.Field(i))
			}
		}
	default:
	}
}

// write sends a write and reads the errors in the response.
func write[T, Response any](w writer[T, Response], item T) func(context.Context) error {
	return func(ctx context.Context) error {
		response, err := w.client.transport.Send(ctx, w.request([]T{item}))
		if err == nil {
			err = w.errors([]T{item}, response)[0]
		}
		return err
	}
}

// requests returns a function for each request. It sends the request and reads the response.
func requests(c *Client) map[kmsg.Key]func(context.Context) error {
	of, anyBroker := TopicPartitions{"orders": {0}}, transport.Target{}
	ofGroup := func(send groupsRequest) func(context.Context) error {
		return func(ctx context.Context) error { return send(ctx, anyBroker, []*ConsumerGroup{{Name: "orders"}}) }
	}
	return map[kmsg.Key]func(context.Context) error{
		kmsg.OffsetFetch:               ofGroup(c.fetchCommitted),
		kmsg.DescribeShareGroupOffsets: ofGroup(c.fetchShareOffsets),
		kmsg.DescribeGroups:            ofGroup(c.describeClassicGroups),
		kmsg.ConsumerGroupDescribe:     ofGroup(c.describeConsumerGroups),
		kmsg.ShareGroupDescribe:        ofGroup(c.describeShareGroups),
		kmsg.StreamsGroupDescribe:      ofGroup(c.describeStreamsGroups),
		kmsg.ListGroups:                func(ctx context.Context) error { _, err := c.listGroups(ctx, anyBroker); return err },
		kmsg.ListTransactions:          func(ctx context.Context) error { _, err := c.listTransactions(ctx, anyBroker); return err },
		kmsg.DescribeTransactions:      func(ctx context.Context) error { _, err := c.LastTransactions(ctx, 1, []string{"orders"}); return err },
		kmsg.ListOffsets: func(ctx context.Context) error {
			topic := TopicDescription{Name: "orders", Partitions: []PartitionDescription{{Leader: 1}}}
			_, err := offsetsOf(topic, c.NewLeaders(0).askLeaders(ctx, []TopicDescription{topic}, map[string]int64{"orders": 0}))
			return err
		},
		kmsg.DescribeProducers: func(ctx context.Context) error {
			_, err := c.describeProducers(ctx, 1, "orders", []int32{0})
			return err
		},
		kmsg.CreateTopics:            write(c.creationWriter(), creation{Name: "orders", complete: &NewTopic{}}),
		kmsg.DeleteTopics:            write(c.deletionWriter(), deletion{name: "orders"}),
		kmsg.CreatePartitions:        write(c.partitionsWriter(false), NewPartitions{Topic: "orders", Count: 2}),
		kmsg.IncrementalAlterConfigs: write(c.alterationWriter(), alteration{Entity: Topic("orders"), Set: map[string]string{"k": "v"}}),
		kmsg.UnregisterBroker:        write(c.unregisterWriter(), 4),
		kmsg.CreateACLs:              write(c.aclCreations(), aclWrite{}),
		kmsg.DeleteACLs:              write(c.aclDeletions(), aclWrite{}),
		kmsg.AlterPartitionAssignments: func(ctx context.Context) error {
			return c.Reassign(ctx, map[string]map[int32][]int32{"orders": {0: {1}}})["orders"][0]
		},
		kmsg.ElectLeaders: func(ctx context.Context) error { _, err := c.ElectPreferredLeaders(ctx, of); return err },
		kmsg.AlterConfigs: func(ctx context.Context) error {
			errs, err := c.alterAllConfigs(ctx, []alteration{{Entity: Topic("orders")}})
			return errors.Join(append(errs, err)...)
		},
		kmsg.AlterClientQuotas:         write(writer[quotaChange, *sarama.AlterClientQuotasResponse]{client: c, request: c.quotasRequest, errorOf: quotaError}, quotaChange{}),
		kmsg.AlterUserSCRAMCredentials: write(writer[scramWrite, *sarama.AlterUserScramCredentialsResponse]{client: c, request: alterScramRequest, errorOf: alterScramError}, scramWrite{}),
		kmsg.Metadata:                  func(ctx context.Context) error { _, err := c.AllTopics(ctx); return err },
		kmsg.DescribeConfigs: func(ctx context.Context) error {
			return c.DescribeConfigs(ctx, []Entity{Topic("orders")}, DescribeConfigsOptions{})[0].Err
		},
		kmsg.DescribeLogDirs:              func(ctx context.Context) error { return c.DescribeAllReplicas(ctx, []int32{1})[0].Err },
		kmsg.DescribeQuorum:               func(ctx context.Context) error { _, err := c.ControllerID(ctx); return err },
		kmsg.ListPartitionReassignments:   func(ctx context.Context) error { _, err := c.AllReassignments(ctx); return err },
		kmsg.ListConfigResources:          func(ctx context.Context) error { _, err := c.ListConfigResources(ctx, EntityGroup); return err },
		kmsg.DescribeACLs:                 func(ctx context.Context) error { _, err := c.listACLs(ctx, anyBroker, nil, nil); return err },
		kmsg.DescribeClientQuotas:         func(ctx context.Context) error { _, err := c.describeQuotas(ctx, anyBroker, nil); return err },
		kmsg.DescribeUserSCRAMCredentials: func(ctx context.Context) error { _, err := c.describeScram(ctx, anyBroker, nil); return err },
	}
}

// A response with any body gives a result or an error with a text, never a panic.
func FuzzResponses(f *testing.F) {
	type answer struct {
		key  int16
		body []byte
	}
	var current atomic.Pointer[answer]
	var port atomic.Int32
	address := rawBroker(f, func(key, version int16) []byte {
		switch a := current.Load(); {
		case a != nil && a.key == key:
			return a.body
		case key == int16(kmsg.ApiVersions):
			return offeredAll(version)
		default:
			return wellFormed(key, version, port.Load())
		}
	})
	_, text, _ := net.SplitHostPort(address)
	number, err := strconv.Atoi(text)
	if err != nil {
		f.Fatal(err)
	}
	port.Store(int32(number))
	client := NewClient(Options{BootstrapServers: []string{address}, RequestTimeout: time.Second})
	f.Cleanup(func() { _ = client.Close() })
	all := requests(client)
	for key := range all {
		response := kmsg.RequestForKey(int16(key)).ResponseKind()
		fill(reflect.ValueOf(response).Elem())
		for version := max(response.MaxVersion()-2, 0); version <= response.MaxVersion(); version++ {
			f.Add(int16(key), bytesOf(response, version))
		}
	}
	f.Fuzz(func(t *testing.T, key int16, body []byte) {
		send, known := all[kmsg.Key(key)]
		if !known {
			t.Skip("the client does not send this request")
		}
		if key != int16(kmsg.DescribeQuorum) && len(body) >= 4 {
			body = slices.Concat(make([]byte, 4), body[4:]) // no throttle, for which the client would wait
		}
		current.Store(&answer{key, body})
		// The client repeats requests with temporary errors until the context ends.
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
		defer cancel()
		if err := send(ctx); err != nil && err.Error() == "" {
			t.Error("An error without a text")
		}
	})
}

// offeredAll is a response to ApiVersions with all requests.
func offeredAll(version int16) []byte {
	response := kmsg.NewPtrApiVersionsResponse()
	for key := range int16(100) {
		if request := kmsg.RequestForKey(key); request != nil {
			response.ApiKeys = append(response.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: key, MaxVersion: request.MaxVersion()})
		}
	}
	return bytesOf(response, version)
}
