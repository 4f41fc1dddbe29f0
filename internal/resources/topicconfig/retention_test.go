// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"fmt"
	"strings"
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

	const quiet, warns, stops = "nothing", "a warning", "a stop"
	for value, want := range map[string]string{
		"1": stops, "7": stops, "+7": stops, "168": stops, "604800": stops, "2592000": stops, "3599999": stops,
		"1000": warns, "30000": warns,
		"-1": quiet, "60000": quiet, "600000": quiet, "3600000": quiet, "3600001": quiet,
	} {
		t.Run(value+" is "+want, func(t *testing.T) {
			got := aboutTheUnit(t, tf.For(t).Plan(tf.Resource(typeName), declare(orders, configs{"retention.ms": value})))
			switch want {
			case quiet:
				got.None(t)
				return
			case warns:
				expectFolded(t, got, wrongUnit)
			case stops:
				got.Stop(t, "unread_data_loss:orders")
			}
			if facts, _, _ := strings.Cut(got[0].Detail, "To make the change"); strings.Contains(facts, value) {
				t.Errorf("The message has the value: %s", got)
			}
		})
	}

	zero := tf.Plan(tf.Resource(typeName), declare(orders, configs{"retention.ms": "0"}))
	zero.Diagnostics.Stop(t, "unread_data_loss:orders").Expect(t, "Retention keeps no records")
}

func TestEachWriteOfARetentionStopsForItsUnit(t *testing.T) {
	short, other, ofBrokers := configs{"retention.ms": "7"}, configs{"retention.ms": "168"}, configs{"log.retention.ms": "7"}
	partly := values{"retention.ms": "7", "flush.ms": acctest.Unknown}
	unknownMap := values{"topic": orders, "sensitive_config": acctest.Unknown}

	for name, tt := range map[string]struct {
		resource string
		imports  bool
		config   values
		// names is the object in the message, or empty if there is none.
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
		"the retention of deletion": {typeName, false, declare(orders, configs{"delete.retention.ms": "7", "retention.ms": "168"}), ""},
	} {
		t.Run(name, func(t *testing.T) {
			slip{tt.resource, other, tt.imports, tt.config, tt.names}.expectLoss(t, wrongUnit, "milliseconds", "less than an hour")
		})
	}
}

// Terraform drops the warnings of the plan that creates the new topic.
func TestReplacedTopicHasTheFindingAboutTheUnit(t *testing.T) {
	tf := startFake(t, nil).tf
	r, config := tf.Resource(wholeTopic), values{"name": "former", "partitions": 2, "deletion_protection": false}
	tf.Apply(r, config)

	for _, replaced := range []values{config.With("name", "next"), config.With("partitions", 1)} {
		aboutTheUnit(t, tf.Plan(r, replaced)).None(t)
		aboutTheUnit(t, tf.Plan(r, replaced.With("config", configs{"retention.ms": "30000"}))).OneWarning(t)
		aboutTheUnit(t, tf.Plan(r, replaced.With("config", configs{"retention.ms": "7"}))).Stop(t, fmt.Sprint("unread_data_loss:", replaced["name"]))
	}
}
