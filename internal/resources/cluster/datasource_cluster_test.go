// SPDX-License-Identifier: MPL-2.0

package cluster_test

import (
	"reflect"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func TestMain(m *testing.M) { testbed.Main(m) }

func TestClusterIsAsAnotherClientDescribesIt(t *testing.T) {
	cluster := testbed.Shared(t)
	metadata, err := kadm.NewClient(cluster.Client(t)).BrokerMetadata(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var want []any
	for _, b := range metadata.Brokers {
		want = append(want, map[string]any{"id": int64(b.NodeID), "host": b.Host, "port": int64(b.Port), "rack": *b.Rack})
	}
	got := acctest.New(t, acctest.Values{"bootstrap_servers": cluster.BootstrapServers()}).Read("kafka_cluster", nil)
	controller, err := cluster.ActiveController(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if got["controller_id"] != int64(controller) {
		t.Errorf("The controller is %v, want %d", got["controller_id"], controller)
	}
	if got["id"] != metadata.Cluster || got["cluster_id"] != metadata.Cluster || !reflect.DeepEqual(got["brokers"], want) {
		t.Errorf("Read %v, want the cluster %s with the brokers %v", got, metadata.Cluster, want)
	}
}
