// SPDX-License-Identifier: MPL-2.0

package actions_test

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const (
	reader         = "reader"
	readerPassword = "canary-reader"
	describeTopics = `DESCRIBE on Topic "*"`
)

var readerListener = testbed.Listener{
	Name:     "USERS",
	Protocol: "SASL_PLAINTEXT",
	SASL:     &testbed.SASL{Mechanisms: []string{testbed.Plain}, Users: map[string]string{reader: readerPassword}},
}

// statusCommand runs the provider's binary as a principal that may only read.
type statusCommand struct {
	harness
	servers []string
}

func newStatusCommand(h harness) statusCommand {
	h.Cluster.Grant(h.t, reader, "DESCRIBE on Cluster", "DESCRIBE_CONFIGS on Cluster", describeTopics, `DESCRIBE_CONFIGS on Topic "*"`)
	servers, err := h.Cluster.ListenerServers(readerListener.Name)
	if err != nil {
		h.t.Fatal(err)
	}
	return statusCommand{h, servers}
}

func (s statusCommand) run(args ...string) []byte {
	s.t.Helper()
	command := exec.CommandContext(s.t.Context(), cli.Provider(s.t), append([]string{"status"}, args...)...)
	command.Env = []string{
		"KAFKA_BOOTSTRAP_SERVERS=" + strings.Join(s.servers, ","),
		"KAFKA_SASL_MECHANISM=PLAIN", "KAFKA_SASL_USERNAME=" + reader, "KAFKA_SASL_PASSWORD=" + readerPassword,
	}
	output, err := command.CombinedOutput()
	if err != nil {
		s.t.Fatalf("status %v: %v\n%s", args, err, output)
	}
	return output
}

func (s statusCommand) expectText(want ...string) {
	s.t.Helper()
	text := string(s.run())
	s.t.Log("\n" + text)
	for _, part := range want {
		expectMessage(s.t, []string{text}, part)
	}
}

type (
	statusJSON struct {
		Brokers         []brokerJSON
		Reassignments   []moveJSON
		UnderReplicated []partitionJSON `json:"under_replicated_partitions"`
		Throttles       throttles       `json:"unneeded_throttles"`
		Warnings        []string
	}
	brokerJSON struct {
		ID       int32
		State    string
		Replicas int64 `json:"replica_count"`
		Leaders  int64 `json:"leader_count"`
		Size     int64 `json:"size_bytes"`
	}
	partitionJSON struct {
		Topic     string
		Partition int32
		Replicas  []int32
	}
	moveJSON struct {
		partitionJSON
		Adding, Removing []int32
		Copied           int64 `json:"copied_bytes"`
		Remaining        int64 `json:"remaining_bytes"`
	}
	throttles struct {
		Topics  []string
		Brokers []int32
	}
)

// expectAgreement compares status -json with franz-go. It repeats that, because sizes change between two readings.
func (s statusCommand) expectAgreement(unneeded throttles) (got statusJSON) {
	s.t.Helper()
	s.WaitFor("status to agree with another client", func(ctx context.Context) error {
		got = statusJSON{}
		if err := json.Unmarshal(s.run("-json"), &got); err != nil {
			return err
		}

		want, err := s.readIndependently(ctx)
		want.Throttles = unneeded
		if err == nil && fmt.Sprint(got) != fmt.Sprint(want) {
			err = fmt.Errorf("\ngot  %+v\nwant %+v", got, want)
		}
		return err
	})
	return got
}

func (s statusCommand) readIndependently(ctx context.Context) (want statusJSON, err error) {
	admin := s.Cluster.Admin(s.t) // a new client has no cached metadata
	describe := kmsg.NewPtrDescribeClusterRequest()
	describe.IncludeFencedBrokers = true
	cluster, clusterErr := describe.RequestWith(ctx, s.Client.Broker(1))
	topics, topicsErr := admin.ListTopicsWithInternal(ctx)
	dirs, dirsErr := admin.DescribeAllLogDirs(ctx, nil)
	moving, movingErr := admin.ListPartitionReassignments(ctx, topics.TopicsSet())
	if err := errors.Join(clusterErr, topicsErr, dirsErr, movingErr); err != nil {
		return want, err
	}

	replicas, leaders := map[int32]int64{}, map[int32]int64{}
	for _, topic := range topics.Sorted() {
		for _, p := range topic.Partitions.Sorted() {
			leaders[p.Leader]++
			for _, id := range p.Replicas {
				replicas[id]++
			}

			partition := partitionJSON{p.Topic, p.Partition, p.Replicas}
			if m, ok := moving[p.Topic][p.Partition]; ok {
				copied, size := sizeOn(dirs[m.AddingReplicas[0]], p), sizeOn(dirs[p.Leader], p)
				want.Reassignments = append(want.Reassignments, moveJSON{partition, m.AddingReplicas, m.RemovingReplicas, copied, size - copied})
			} else if len(p.ISR) < len(p.Replicas) {
				want.UnderReplicated = append(want.UnderReplicated, partition)
			}
		}
	}

	for _, b := range cluster.Brokers {
		id, state := b.NodeID, map[bool]string{false: "up", true: "down"}[b.IsFenced]
		want.Brokers = append(want.Brokers, brokerJSON{id, state, replicas[id], leaders[id], dirs[id].Size()})
	}
	slices.SortFunc(want.Brokers, func(a, b brokerJSON) int { return cmp.Compare(a.ID, b.ID) })
	return want, nil
}

func sizeOn(dirs kadm.DescribedLogDirs, p kadm.PartitionDetail) int64 {
	replica, _ := dirs.LookupPartition(p.Topic, p.Partition)
	return replica.Size
}

// expectCountsOfDataSource compares kafka_brokers with a status, and then hides all topics from the principal.
// No broker may seem empty afterwards.
func (s statusCommand) expectCountsOfDataSource(status statusJSON) {
	s.t.Helper()
	tf := acctest.New(s.t, values{
		"bootstrap_servers": s.servers,
		"sasl":              values{"mechanism": testbed.Plain, "username": reader, "password": readerPassword},
	})
	all := tf.Read("kafka_brokers", nil)["brokers"].([]any)
	s.Cluster.Revoke(s.t, reader, describeTopics)
	hidden := tf.Read("kafka_brokers", nil)["brokers"].([]any)

	for i, want := range status.Brokers {
		if got := all[i].(map[string]any); got["replica_count"] != want.Replicas || got["leader_count"] != want.Leaders {
			s.t.Errorf("kafka_brokers has %v, want %+v", got, want)
		}

		count := map[string]any{"up": want.Replicas, "down": nil}[want.State]
		if got := hidden[i].(map[string]any); got["replica_count"] != count {
			s.t.Errorf("With hidden topics, kafka_brokers has %v, want %v replicas", got, count)
		}
	}
	s.expectText("Warning: Topics may be missing", "No visible partition", " 0+ ")
}
