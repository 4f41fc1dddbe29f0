// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// All brokers run, and the cluster has no ACLs.
func TestRegisteredBrokersAndPermission(t *testing.T) {
	ctx := testContext(t)
	client, _ := sharedClient(t)
	brokers, complete, err := client.RegisteredBrokers(ctx)
	if err != nil || complete != testbed.Has(testbed.FencedBrokers) || len(brokers) != 3 || brokers[0].ID != 1 || brokers[0].Rack == "" || brokers[0].Fenced {
		t.Errorf("got %+v, %v", brokers, err)
	}
	if may, err := client.MayAlterCluster(ctx); !may || err != nil {
		t.Errorf("got %t, %v", may, err)
	}
}

// Brokers before Kafka 4.0 do not list those that are down. One request a minute is enough to know.
func TestClusterWithoutFencedBrokersIsNotAskedForThemAgain(t *testing.T) {
	client, fake := fakeClient(t, kfake.MaxVersions(kversion.V3_9_0()))
	requests := 0
	fake.ControlKey(keyDescribeCluster, func(kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		requests++
		return nil, nil, false
	})
	for range 5 {
		if brokers, complete, err := client.CachedBrokers(testContext(t)); len(brokers) == 0 || complete || err != nil {
			t.Fatalf("got %v, %t, %v", brokers, complete, err)
		}
	}
	if requests > 2 {
		t.Errorf("%d DescribeCluster for 5 reads, want at most 2", requests)
	}
}

// Each new connection returns the features, so they cost no request.
func TestFeaturesAreKnownFromTheConnection(t *testing.T) {
	testbed.Needs(t, testbed.Quorum)
	client, _, recorder := recordedClient(t, time.Second)
	features, err := client.Features(testContext(t))
	if err != nil || features["metadata.version"] == 0 || !client.spreadsWrites() {
		t.Errorf("got %v, %v", features, err)
	}
	if n := recorder.Count(int16(kmsg.ApiVersions)); n != 1 {
		t.Errorf("%d ApiVersions, want that of the connection", n)
	}
}

func TestDescribeLogDirs(t *testing.T) {
	ctx := testContext(t)
	client, cluster := sharedClient(t)
	topic := placed(ctx, t, client, cluster, [][]int32{{1, 2}})
	record := &kgo.Record{Topic: topic, Value: []byte(strings.Repeat("x", 5000))}
	if err := cluster.Client(t).ProduceSync(ctx, record).FirstErr(); err != nil {
		t.Fatal(err)
	}

	all := client.DescribeLogDirs(ctx, []int32{2, 1, 99}, TopicPartitions{topic: {0}})

	if len(all) != 3 || all[0].Broker != 2 || all[1].Broker != 1 || all[2].Err == nil {
		t.Fatalf("got %+v", all)
	}
	for _, b := range all[:2] {
		if b.Err != nil || len(b.Dirs) != 1 {
			t.Fatalf("got %+v", b)
		}
		if d := b.Dirs[0]; d.Path == "" || d.Err != nil || d.UsableBytes <= 0 || d.TotalBytes < d.UsableBytes || d.Sizes[topic][0] < 5 || len(d.Sizes) != 1 {
			t.Errorf("broker %d says %+v", b.Broker, d)
		}
	}
	volumes := client.DescribeLogDirs(ctx, []int32{1}, nil)[0]
	if volumes.Err != nil || len(volumes.Dirs) != 1 || len(volumes.Dirs[0].Sizes) != 0 || volumes.Dirs[0].TotalBytes <= 0 {
		t.Errorf("got %+v", volumes)
	}
}

func TestLogDirsOfEachVersionAreRead(t *testing.T) {
	offline, older := kmsg.NewDescribeLogDirsResponseDir(), kmsg.NewDescribeLogDirsResponseDir()
	older.Dir, older.Topics = "/data", []kmsg.DescribeLogDirsResponseDirTopic{{Topic: "orders", Partitions: []kmsg.DescribeLogDirsResponseDirTopicPartition{{Partition: 3, Size: 7}}}}
	dir := older
	dir.TotalBytes, dir.UsableBytes = 10, 4
	offline.Dir, offline.ErrorCode = "/gone", kerr.KafkaStorageError.Code
	for name, c := range map[string]struct {
		response kmsg.DescribeLogDirsResponse
		denied   bool
		usable   int64
	}{
		"now":                {kmsg.DescribeLogDirsResponse{Version: 4, Dirs: []kmsg.DescribeLogDirsResponseDir{dir, offline}}, false, 4},
		"before 3.3":         {kmsg.DescribeLogDirsResponse{Version: 3, Dirs: []kmsg.DescribeLogDirsResponseDir{older, offline}}, false, -1},
		"denied before v3":   {kmsg.DescribeLogDirsResponse{Version: 1}, true, 0},
		"denied from v3 on":  {kmsg.DescribeLogDirsResponse{Version: 4, ErrorCode: kerr.ClusterAuthorizationFailed.Code}, true, 0},
		"denied with a list": {kmsg.DescribeLogDirsResponse{Version: 4, ErrorCode: kerr.ClusterAuthorizationFailed.Code, Dirs: []kmsg.DescribeLogDirsResponseDir{dir}}, true, 0},
	} {
		got := logDirs(7, &c.response)
		if got.Broker != 7 || errors.Is(got.Err, ErrNotAuthorized) != c.denied {
			t.Errorf("%s: got %+v", name, got)
			continue
		}
		if c.denied {
			continue
		}
		if d := got.Dirs[0]; d.Path != "/data" || d.UsableBytes != c.usable || d.Sizes["orders"][3] != 7 || d.Err != nil || got.Dirs[1].Err == nil {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}
