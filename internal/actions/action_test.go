// SPDX-License-Identifier: MPL-2.0

package actions

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/action"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// An action that takes long repeats its last message every 10 seconds, and sends none after its end.
func TestProgressIsRepeated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var messages []string
		p := startProgress(func(e action.InvokeProgressEvent) { messages = append(messages, e.Message) })
		p.report("Waiting for %s", "a broker")
		time.Sleep(25 * time.Second)
		p.stop()
		time.Sleep(time.Minute)
		if want := []string{"Waiting for a broker", "Waiting for a broker [10s elapsed]", "Waiting for a broker [20s elapsed]"}; !slices.Equal(messages, want) {
			t.Errorf("The messages are %q, want %q", messages, want)
		}
	})
}

func TestNeededElections(t *testing.T) {
	topics := []kafkaapi.TopicDescription{
		{Name: "led", Partitions: []kafkaapi.PartitionDescription{{Leader: 1, Replicas: []int32{1, 2}}}},
		{Name: "other", Partitions: []kafkaapi.PartitionDescription{
			{Partition: 0, Leader: 2, Replicas: []int32{1, 2}}, {Partition: 1, Leader: 2, Replicas: []int32{2, 1}}, {Partition: 2, Leader: -1, Replicas: []int32{3}},
		}},
	}
	elections, _ := neededElections(topics)
	needed := kafkaapi.TopicPartitions{}
	for _, e := range elections {
		needed[e.Topic] = append(needed[e.Topic], e.Partition)
	}
	if got := fmt.Sprint(needed); got != "map[other:[0 2]]" {
		t.Errorf("Elections are needed for %s", got)
	}
}
