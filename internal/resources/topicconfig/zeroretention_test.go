// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

func TestEachChangeToARetentionOfZeroStops(t *testing.T) {
	const summary, ms, size = "Retention keeps no records", "retention.ms", "retention.bytes"
	noTime, noSize, both := configs{ms: "0"}, configs{size: "0"}, configs{ms: "0", size: "0"}
	noLimit, ofBrokers := configs{ms: "-1", size: "-1"}, configs{"log.retention.ms": "0", "log.retention.bytes": "0"}

	for name, tt := range map[string]slip{
		"a takeover":               {typeName, nil, false, declare(orders, noSize), `planned retention.bytes of topic "orders"`},
		"an update":                {typeName, noLimit, true, declare(orders, noTime), `planned retention.ms of topic "orders"`},
		"both configs":             {typeName, nil, true, declare(orders, both), `planned retention.bytes and retention.ms of topic "orders"`},
		"one of both is 0 already": {typeName, noSize, true, declare(orders, both), `planned retention.ms of topic "orders"`},
		"another spelling":         {typeName, nil, true, declare(orders, configs{size: " +00"}), size},
		"beside an unknown value":  {typeName, nil, true, declare(orders, values{size: "0", ms: acctest.Unknown}), "planned retention.bytes of"},
		"a missing topic":          {typeName, nil, false, declare("new", noSize), `"new"`},
		"an unknown topic":         {typeName, nil, false, values{"topic": acctest.Unknown, "config": noTime}, "this resource"},
		"a new topic":              {wholeTopic, nil, false, values{"name": "new", "config": noTime}, `"new"`},
		"an update of a topic":     {wholeTopic, noLimit, true, ofWholeTopic(noSize), `"orders"`},
		"the cluster default": {
			brokerConfig, nil, false, ofDefault(ofBrokers).With("sensitive_config", acctest.Unknown),
			"planned log.retention.bytes and log.retention.ms of the cluster default",
		},
		"an unknown broker":   {brokerConfig, nil, false, values{"broker_id": acctest.Unknown, "config": ofBrokers}, "log.retention.ms of this resource"},
		"taken over as it is": {typeName, both, false, declare(orders, both), ""},
		"applied already":     {wholeTopic, both, true, ofWholeTopic(configs{ms: "+0", size: "0", "flush.ms": "7"}), ""},
		"no limit":            {typeName, both, true, declare(orders, noLimit), ""},
		"a limit":             {typeName, nil, true, declare(orders, configs{ms: "60000", size: "1000"}), ""},
		"a reset":             {typeName, noLimit, true, declare(orders, configs{}), ""},
		"a null value":        {typeName, noLimit, true, declare(orders, values{ms: nil}), ""},
		"an empty value":      {typeName, nil, false, values{"topic": acctest.Unknown, "config": configs{ms: ""}}, ""},
		"an unknown value":    {typeName, noLimit, true, declare(orders, values{ms: acctest.Unknown}), ""},
		"an unknown map":      {typeName, noLimit, true, declare(orders, acctest.Unknown), ""},
		"a sensitive value":   {typeName, nil, true, values{"topic": orders, "sensitive_config": noSize}, ""},
		"other retentions":    {typeName, nil, true, declare(orders, configs{"delete.retention.ms": "0", "local.retention.bytes": "0"}), ""},
	} {
		t.Run(name, func(t *testing.T) { tt.expectLoss(t, summary, "write -1") })
	}
}

func TestRetentionOfACompactedTopicIsOnlyAWarning(t *testing.T) {
	tf := startFake(t, nil).tf

	for value, summary := range map[string]string{"0": "Retention keeps no records", "7": wrongUnit} {
		plan := func(policy string) acctest.Diagnostics {
			return withSummary(t, tf.Plan(tf.Resource(typeName), declare(orders, configs{"retention.ms": value, "cleanup.policy": policy})), summary)
		}
		expectFolded(t, plan("compact"), summary+` for topic "orders"`)
		plan("compact,delete").Stop(t, "unread_data_loss:orders")
	}
}

func TestEntryForRecordsThatWereReadAcceptsNoSlip(t *testing.T) {
	c := startFake(t, configs{"retention.ms": "-1"})
	c.produce()
	r, zero := c.importOrders(), declare(orders, configs{"retention.ms": "0"})

	c.tf.Plan(r, zero).Diagnostics.Errors().Expect(t, "Risk: data_loss:orders", "Risk: "+slipOfOrders)
	c.tf.Accepting("data_loss:orders").Plan(r, zero).Diagnostics.Stop(t, slipOfOrders).Expect(t, "Retention keeps no records", "write -1")
	c.tf.Accepting(slipOfOrders).Apply(r, zero)
}
