// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// checkControllerID needs the dedicated controller 100.
func checkControllerID(t *testing.T, h *acctest.Harness) {
	t.Helper()
	want := []string{"node 100 is a dedicated controller", "kafka-configs.sh --bootstrap-controller", "--entity-name 100"}

	h.Plan(h.Resource(typeName), ofBroker(100, configs{"max.connections": "5000"})).Diagnostics.One(t).Expect(t, want...)
	h.Walk().Import(h.Resource(typeName), "100").One(t).Expect(t, want...)
	for _, source := range []string{"kafka_configs", "kafka_broker_config"} {
		_, diags := h.Walk().Read(source, values{"broker_id": 100})
		diags.One(t).Expect(t, want...)
	}

	h.Plan(h.Resource(typeName), ofBroker(10, nil)).Diagnostics.One(t).Expect(t, "Start broker 10, or correct its id")
}

// checkDefaultFactor needs a broker with a default of 2 replicas, and a controller with 1.
func checkDefaultFactor(t *testing.T, h *acctest.Harness) {
	t.Helper()
	plan := func(config values) acctest.Diagnostics {
		return h.Plan(h.Resource("kafka_topic"), config.With("name", "orders")).Diagnostics
	}

	for _, config := range []values{{}, {"replication_factor": -1}} {
		plan(config).OneWarning(t).Expect(t, `"orders" will have 1 replica`, "controller", "replication_factor = 2",
			"unless a kafka_topic_assignment")
	}
	plan(values{"partitions": 2}).Stop(t, "outage:orders").Expect(t, `"orders" will have 1 replica`, "controller", "replication_factor = 2")
	h.Accepting("outage:orders").Plan(h.Resource("kafka_topic"), values{"name": "orders", "partitions": 2}).Diagnostics.NoErrors(t)
	plan(values{"partitions": 2, "replication_factor": 1}).None(t)
	plan(values{"replication_factor": 1}).None(t)
	plan(values{"assignment": map[string]any{"0": []any{1}}}).None(t)
}

func checkControllerThatHangs(t *testing.T, h *acctest.Harness) {
	t.Helper()
	if err := h.Cluster.Pause(100); err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := h.Cluster.Resume(100); err != nil {
			t.Error(err)
		}
	}()

	h.Provider["request_timeout"] = "3s"
	config := ofBroker(1, configs{"max.connections": "5000"}).With("unmanaged_keys", []string{"*"})
	got := h.Plan(h.Resource(typeName), config).Diagnostics.One(t)
	got.Expect(t, "IncrementalAlterConfigs", "forwards this request to the controllers", "a majority of the controllers")
}
