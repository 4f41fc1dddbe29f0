// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"slices"
	"testing"

	"github.com/IBM/sarama"
)

func TestOnlyLookupsByTimestampOnTieredTopicsArePaced(t *testing.T) {
	c := &Client{}
	c.remoteReads.remember("plain", false)
	c.remoteReads.remember("tiered-a", true)
	c.remoteReads.remember("tiered-b", true)

	var lookups []lookup
	for _, of := range []lookup{{topic: "plain"}, {topic: "tiered-a"}, {topic: "tiered-b"}, {topic: "end", at: sarama.OffsetNewest}} {
		for of.partition = range int32(maxRemoteLookups) {
			lookups = append(lookups, of)
		}
	}

	direct, remote := c.splitRemote(t.Context(), lookups)
	if got := topicsOfLookups(direct); !slices.Equal(got, []string{"end", "plain"}) || len(direct)+len(remote) != len(lookups) {
		t.Errorf("%d lookups of %v are direct, and %d are remote", len(direct), got, len(remote))
	}
	if want := []lookup{{topic: "tiered-a"}, {topic: "tiered-b"}}; !slices.Equal(remote[:2], want) {
		t.Errorf("The remote lookups begin with %v, want %v", remote[:2], want)
	}
}

func TestOnlyRejectedLookupsByTimestampAreRepeated(t *testing.T) {
	codes := []sarama.KError{sarama.ErrUnknown, sarama.ErrReplicaNotAvailable, sarama.ErrNoError, sarama.ErrKafkaStorageError}

	var lookups []lookup
	var response sarama.OffsetResponse
	for _, of := range []lookup{{topic: "time"}, {topic: "end", at: sarama.OffsetNewest}} {
		for _, code := range codes {
			response.Blocks = SetPartition(response.Blocks, of.topic, of.partition, &sarama.OffsetResponseBlock{Err: code})
			lookups = append(lookups, of)
			of.partition++
		}
	}

	if got := rejectedOf(lookups, &response); !slices.Equal(got, lookups[:2]) {
		t.Errorf("%v, want %v", got, lookups[:2])
	}
}

func TestSizesBelongToTheLogEndWhileAReplicaIsOutOfSync(t *testing.T) {
	for want, inSync := range map[int64][]int32{sarama.OffsetNewest: {1, 2}, logEnd: {1}} {
		topic := TopicDescription{Partitions: []PartitionDescription{{Replicas: []int32{1, 2}, InSyncReplicas: inSync}}}
		if got := endOf([]TopicDescription{topic}); got != want {
			t.Errorf("With %v in sync, the lookup is %d, want %d", inSync, got, want)
		}
	}
}
