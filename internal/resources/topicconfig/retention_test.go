// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

const wrongUnit = "Retention may have the wrong unit"

func aboutTheUnit(t *testing.T, plan *acctest.Plan) acctest.Diagnostics {
	t.Helper()
	return withSummary(t, plan, wrongUnit)
}

func TestWhichRetentionsLookLikeAnotherUnit(t *testing.T) {
	tf := startFake(t, nil).tf

	for value, warns := range map[string]bool{
		"1": true, "7": true, "+7": true, "168": true, "1000": true, "604800": true, "3599999": true,
		"-1": false, "0": false, "60000": false, "600000": false, "3600000": false, "3600001": false,
	} {
		got := aboutTheUnit(t, tf.Plan(tf.Resource(typeName), declare(orders, configs{"retention.ms": value})))
		if (len(got) == 1) != warns || warns && got[0].Contains(value) {
			t.Errorf("%q: %s", value, got)
		}
	}
}

func TestEachWriteOfARetentionHasTheWarningAboutItsUnit(t *testing.T) {
	short, other, ofBrokers := configs{"retention.ms": "7"}, configs{"retention.ms": "168"}, configs{"log.retention.ms": "7"}
	partly := values{"retention.ms": "7", "flush.ms": acctest.Unknown}
	unknownMap := values{"topic": orders, "sensitive_config": acctest.Unknown}

	for name, tt := range map[string]struct {
		resource string
		imports  bool
		config   values
		// names is the object in the warning, or empty if there is none.
		names string
	}{
		"a takeover":                {typeName, false, declare(orders, short), `"orders"`},
		"an update":                 {typeName, true, declare(orders, short), `"orders"`},
		"a partly unknown update":   {typeName, true, declare(orders, partly), `"orders"`},
		"beside an unknown map":     {typeName, false, unknownMap.With("config", short), `"orders"`},
		"a missing topic":           {typeName, false, declare("new", partly), `"new"`},
		"an unknown topic":          {typeName, false, values{"topic": acctest.Unknown, "config": short}, "this resource"},
		"a new topic":               {wholeTopic, false, values{"name": "new", "config": partly}, `"new"`},
		"a new topic without name":  {wholeTopic, false, values{"name": acctest.Unknown, "config": short}, "this resource"},
		"an update of a topic":      {wholeTopic, true, ofWholeTopic(short), `"orders"`},
		"the cluster default":       {brokerConfig, false, ofDefault(ofBrokers).With("sensitive_config", acctest.Unknown), "log.retention.ms of the cluster default"},
		"an unknown broker":         {brokerConfig, false, values{"broker_id": acctest.Unknown, "config": ofBrokers}, "this resource"},
		"taken over as it is":       {typeName, false, declare(orders, other), ""},
		"the same, an unknown map":  {typeName, false, unknownMap.With("config", other), ""},
		"another config changes":    {wholeTopic, true, ofWholeTopic(configs{"retention.ms": "+168", "flush.ms": "7"}), ""},
		"a reset":                   {typeName, true, declare(orders, configs{}), ""},
		"an unknown value":          {typeName, true, declare(orders, values{"retention.ms": acctest.Unknown}), ""},
		"a sensitive value":         {typeName, true, values{"topic": orders, "sensitive_config": configs{"retention.ms": "604800"}}, ""},
		"the retention of deletion": {typeName, false, declare(orders, configs{"delete.retention.ms": "7"}), ""},
	} {
		t.Run(name, func(t *testing.T) {
			tf := startFake(t, other).tf
			r := tf.Resource(tt.resource)
			if tt.imports {
				tf.Walk().Import(r, orders).None(t)
			}

			got := aboutTheUnit(t, tf.Plan(r, tt.config))
			if tt.names == "" {
				got.None(t)
				return
			}
			expectFolded(t, got, wrongUnit, tt.names, "milliseconds", "less than an hour")
			aboutTheUnit(t, tf.ApplyWalk().Plan(r, tt.config)).None(t)
		})
	}
}

// Terraform drops the warnings of the plan that creates the new topic.
func TestReplacedTopicHasTheWarningAboutTheUnit(t *testing.T) {
	tf := startFake(t, nil).tf
	r, config := tf.Resource(wholeTopic), values{"name": "former", "partitions": 2, "deletion_protection": false}
	tf.Apply(r, config)

	for _, replaced := range []values{config.With("name", "next"), config.With("partitions", 1)} {
		aboutTheUnit(t, tf.Plan(r, replaced)).None(t)
		aboutTheUnit(t, tf.Plan(r, replaced.With("config", configs{"retention.ms": "7"}))).OneWarning(t)
	}
}
