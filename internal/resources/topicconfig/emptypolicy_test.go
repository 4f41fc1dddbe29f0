// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

func TestEachChangeToAnEmptyCleanupPolicyHasAWarning(t *testing.T) {
	const summary, key = "Cleanup policy is empty", "cleanup.policy"
	empty, blank, compact, ofBrokers := configs{key: ""}, configs{key: " "}, configs{key: "compact"}, configs{"log.cleanup.policy": ""}

	for name, tt := range map[string]slip{
		"a takeover":             {typeName, nil, false, declare(orders, empty), `cleanup.policy of topic "orders"`},
		"an update":              {typeName, compact, true, declare(orders, empty), `"orders"`},
		"a blank":                {typeName, nil, true, declare(orders, blank), `"orders"`},
		"beside an unknown":      {typeName, nil, true, declare(orders, values{key: "", "flush.ms": acctest.Unknown}), `"orders"`},
		"an unknown topic":       {typeName, nil, false, values{"topic": acctest.Unknown, "config": empty}, "this resource"},
		"a new topic":            {wholeTopic, nil, false, values{"name": "new", "config": empty}, `"new"`},
		"an update of a topic":   {wholeTopic, compact, true, ofWholeTopic(empty), `"orders"`},
		"the cluster default":    {brokerConfig, nil, false, ofDefault(ofBrokers).With("sensitive_config", acctest.Unknown), "log.cleanup.policy of the cluster default"},
		"an unknown broker":      {brokerConfig, nil, false, values{"broker_id": acctest.Unknown, "config": ofBrokers}, "this resource"},
		"taken over as it is":    {typeName, empty, false, declare(orders, empty), ""},
		"applied already":        {wholeTopic, empty, true, ofWholeTopic(configs{key: " ", "flush.ms": "7"}), ""},
		"a policy":               {typeName, empty, true, declare(orders, compact), ""},
		"a reset":                {typeName, compact, true, declare(orders, configs{}), ""},
		"a null value":           {typeName, compact, true, declare(orders, values{key: nil}), ""},
		"an unknown value":       {typeName, compact, true, declare(orders, values{key: acctest.Unknown}), ""},
		"an unknown map":         {typeName, compact, true, declare(orders, acctest.Unknown), ""},
		"another empty config":   {typeName, nil, true, declare(orders, configs{"leader.replication.throttled.replicas": ""}), ""},
		"an unmanaged new topic": {wholeTopic, nil, false, values{"name": "new"}, ""},
	} {
		t.Run(name, func(t *testing.T) { tt.expect(t, summary, "does not mean the default", "read the next plan") })
	}

	t.Run("a secret has its own", func(t *testing.T) {
		c := startFake(t, compact)
		said := c.tf.Plan(c.importOrders(), values{"topic": orders, "sensitive_config": empty}).Diagnostics
		said.Stop(t, overwriteOfOrders).Expect(t, "will be empty")
		if strings.Contains(said.String(), summary) {
			t.Errorf("The plan has both messages:\n%s", said)
		}
	})
}
