// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
)

func TestTieredOffsets(t *testing.T) {
	const known, expired, failed, omitted = 0, 1, 2, 3

	c, fake := fakeClient(t, kfake.NumBrokers(1))
	fake.ControlKey(kmsg.ListOffsets.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		request := r.(*kmsg.ListOffsetsRequest)
		if request.Version != 9 || request.ReplicaID != -2 || request.Topics[0].Partitions[0].Timestamp != -5 {
			t.Errorf("A follower does not answer %+v", request)
		}

		return &kmsg.ListOffsetsResponse{Version: request.Version, Topics: []kmsg.ListOffsetsResponseTopic{{
			Topic: "orders",
			Partitions: []kmsg.ListOffsetsResponseTopicPartition{
				{Partition: known, Offset: 14, LeaderEpoch: 0},
				{Partition: expired, Offset: 14, LeaderEpoch: -1},
				{Partition: failed, ErrorCode: kerr.KafkaStorageError.Code},
			},
		}}}, nil, true
	})

	of := func(partition int32) Replica { return Replica{Topic: "orders", Partition: partition} }
	got := c.NewLeaders(0).TieredOffsets(t.Context(), map[Replica]bool{of(known): true, of(expired): true, of(failed): true, of(omitted): true})
	if got[of(known)] != (TieredOffset{Offset: 14}) || got[of(expired)] != (TieredOffset{Offset: -1}) ||
		got[of(failed)].Err == nil || got[of(failed)].IsBefore39 || got[of(omitted)].Err == nil {
		t.Errorf("The offsets are %v", got)
	}
}

func TestTieredOffsetsOfOldBrokers(t *testing.T) {
	for mayBeTiered, versions := range map[bool]*kversion.Versions{true: kversion.V3_8_0(), false: kversion.V3_4_0()} {
		c, _ := fakeClient(t, kfake.NumBrokers(1), kfake.MaxVersions(versions))

		replica := Replica{Topic: "orders"}
		if got := c.NewLeaders(0).TieredOffsets(t.Context(), map[Replica]bool{replica: true})[replica]; got.Err == nil || !got.IsBefore39 {
			t.Errorf("The offset is %+v", got)
		}
		if c.OverestimatesTieredLogs() || c.MayHaveTieredLogs() != mayBeTiered {
			t.Errorf("With %s, it overestimates: %t, and may have tiers: %t", versions.VersionGuess(), c.OverestimatesTieredLogs(), c.MayHaveTieredLogs())
		}
	}
}
