// SPDX-License-Identifier: MPL-2.0

package functions_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// Kafka's tool applies the result of reassignment_json_encode, and reassignment_json_decode reads all
// that the tool prints.
func TestReassignTool(t *testing.T) {
	cluster := testbed.Shared(t)
	topic := testbed.UniqueName(t)
	cluster.CreateTopic(t, topic, 2, 1, nil)
	provider := acctest.New(t, nil).Start()
	call := func(name string, argument any) any {
		t.Helper()
		result, err := provider.Call(name, argument)
		if err != nil {
			t.Fatalf("%s(%v): %v", name, argument, err)
		}
		return result
	}
	reassign := func(input string, options ...string) string {
		t.Helper()
		file := filepath.Join(t.TempDir(), "input.json")
		if err := os.WriteFile(file, []byte(input), 0o600); err != nil {
			t.Fatal(err)
		}
		options = append([]string{"--bootstrap-server", cluster.BootstrapServers()[0]}, append(options, file)...)
		out, err := cluster.RunTool(t.Context(), "org.apache.kafka.tools.reassign.ReassignPartitionsCommand", options...)
		if err != nil {
			t.Fatal(err)
		}
		return out
	}

	want := object{topic: object{"0": ids(3, 1), "1": ids(2, 3)}}
	document, _ := call("reassignment_json_encode", want).(string)
	reassign(document, "--execute", "--additional", "--reassignment-json-file") // other tests reassign too
	cluster.EachBroker(t, "the encoded assignment", func(ctx context.Context, broker *kgo.Broker) error {
		got, err := assignmentOf(ctx, broker, topic)
		if err == nil && !reflect.DeepEqual(got, want[topic]) {
			err = fmt.Errorf("it has %v", got)
		}
		return err
	})

	output := reassign(fmt.Sprintf(`{"topics":[{"topic":%q}],"version":1}`, topic), "--generate", "--broker-list", "1,2", "--topics-to-move-json-file")
	current, proposed, found := strings.Cut(output, "Proposed")
	if got := call("reassignment_json_decode", current); !found || !reflect.DeepEqual(got, any(want)) {
		t.Errorf("the current assignment is decoded to %v, want %v", got, want)
	}
	whole, second := call("reassignment_json_decode", output), call("reassignment_json_decode", proposed)
	if !reflect.DeepEqual(whole, second) || reflect.DeepEqual(whole, any(want)) {
		t.Errorf("the output is decoded to %v, and its second document to %v", whole, second)
	}
}

// assignmentOf returns the replicas of the topic in the form of the functions.
func assignmentOf(ctx context.Context, broker *kgo.Broker, topic string) (object, error) {
	request := kmsg.NewPtrMetadataRequest()
	request.Topics = []kmsg.MetadataRequestTopic{{Topic: &topic}}
	response, err := request.RequestWith(ctx, broker)
	if err != nil {
		return nil, err
	}
	assignment := object{}
	for _, p := range response.Topics[0].Partitions {
		replicas := list{}
		for _, id := range p.Replicas {
			replicas = append(replicas, int64(id))
		}
		assignment[strconv.Itoa(int(p.Partition))] = replicas
	}
	return assignment, nil
}
