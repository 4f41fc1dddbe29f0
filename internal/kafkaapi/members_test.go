// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"crypto/rand"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// streamsBalancer has the name of the assignor of Kafka Streams.
type streamsBalancer struct{ kgo.GroupBalancer }

func (streamsBalancer) ProtocolName() string { return streamsAssignor }

// joinStreamsGroup adds a member to a streams group (KIP-1071), for which Go has no client.
func joinStreamsGroup(ctx context.Context, client *kgo.Client, group, topic string) error {
	find := kmsg.NewPtrFindCoordinatorRequest()
	find.CoordinatorKey = group
	found, err := find.RequestWith(ctx, client)
	if err != nil || found.ErrorCode != 0 {
		return fmt.Errorf("coordinator %v: %w", found, err)
	}

	join := kmsg.NewPtrStreamsGroupHeartbeatRequest()
	join.Group, join.MemberID, join.ProcessID, join.RebalanceTimeoutMillis = group, rand.Text(), new("process"), 60_000
	join.ActiveTasks, join.StandbyTasks, join.WarmupTasks = []kmsg.TaskIDs{}, []kmsg.TaskIDs{}, []kmsg.TaskIDs{}
	join.Topology = &kmsg.StreamsGroupHeartbeatRequestTopology{
		Subtopologies: []kmsg.StreamsGroupHeartbeatRequestTopologySubtopology{{SubtopologyID: "0", SourceTopics: []string{topic}}},
	}
	joined, err := join.RequestWith(ctx, client.Broker(int(found.NodeID)))
	if err != nil {
		return err
	}
	return kerr.ErrorForCode(joined.ErrorCode)
}

func TestMembersOfEachProtocolCountWithoutACommit(t *testing.T) {
	c, cluster := sharedClient(t)
	ctx, topic := testContext(t), cluster.UniqueTopic(t, 2, 1)

	type facts struct {
		streams    bool
		partitions []int32
	}
	want := map[string]facts{}
	join := func(name string, streams bool, options ...kgo.Opt) {
		want[name] = facts{streams, []int32{0, 1}}
		cluster.Client(t, append(options, kgo.ConsumeTopics(topic))...)
	}

	join("classic", false, kgo.ConsumerGroup(topic+"classic"), kgo.DisableAutoCommit())
	join("classic-streams", true, kgo.ConsumerGroup(topic+"classic-streams"), kgo.DisableAutoCommit(), kgo.Balancers(streamsBalancer{kgo.RangeBalancer()}))
	if testbed.Has(testbed.ConsumerProtocol) {
		join("modern", false, kgo.ConsumerGroup(topic+"modern"), kgo.DisableAutoCommit(), kgo.ServerSideBalancer())
	}
	if testbed.Has(testbed.ShareGroups) {
		cluster.CleanUpShareGroup(t, topic+"share")
		join("share", false, kgo.ShareGroup(topic+"share"))
	}
	if testbed.Has(testbed.StreamsGroups) {
		want["streams"] = facts{true, nil} // a member gets tasks only with later heartbeats
	}

	var problem error
	hasJoined := false
	err := poll.Until(ctx, 100*time.Millisecond, time.Second, func() (bool, error) {
		if want["streams"].streams && !hasJoined {
			problem = joinStreamsGroup(ctx, cluster.Client(t), topic+"streams", topic)
			hasJoined = problem == nil
			return false, nil
		}

		groups, _ := c.ConsumerGroups(ctx)
		byName := groupsByName(groups)
		for _, name := range slices.Sorted(maps.Keys(want)) {
			g := byName[topic+name]
			if g == nil {
				problem = fmt.Errorf("%s is missing", name)
				return false, nil
			}

			partitions, reads := g.Reads[topic]
			if !reads || g.ReadsUnknown || g.Members != 1 || len(g.Hosts) != 1 || g.Streams != want[name].streams ||
				want[name].partitions != nil && !slices.Equal(partitions, want[name].partitions) {
				problem = fmt.Errorf("%s is %+v", name, *g)
				return false, nil
			}
		}
		return true, nil
	})
	if err != nil {
		t.Fatal(problem)
	}
}
