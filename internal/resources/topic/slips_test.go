// SPDX-License-Identifier: MPL-2.0

package topic_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

const (
	keepsNoRecords = "Retention keeps no records"
	wrongUnit      = "Retention may have the wrong unit"
)

func TestRetentionThatIsSeldomMeant(t *testing.T) {
	for name, tt := range map[string]struct {
		config values
		says   string
		stops  bool
	}{
		"no time":           {values{"retention.ms": "0"}, keepsNoRecords, true},
		"gigabytes":         {values{"retention.bytes": "50"}, wrongUnit, true},
		"no bytes":          {values{"retention.bytes": "0"}, keepsNoRecords, true},
		"days":              {values{"retention.ms": "7"}, wrongUnit, true},
		"a week in seconds": {values{"retention.ms": "604800"}, wrongUnit, true},
		"whole days":        {values{"retention.ms": "2592000"}, wrongUnit, true},
		"both policies":     {values{"retention.ms": "0", "cleanup.policy": "compact,delete"}, keepsNoRecords, true},
		"only compacted":    {values{"retention.ms": "0", "cleanup.policy": "compact"}, keepsNoRecords, false},
		"whole seconds":     {values{"retention.ms": "30000"}, wrongUnit, false},
	} {
		t.Run(name, func(t *testing.T) {
			tf, existing := applyToFake(t, reverted)

			for topic, r := range map[string]*acctest.Resource{"orders": existing, "new": tf.Resource(kafkaTopic)} {
				config := reverted.With("name", topic).With("config", tt.config)
				applying := tf
				if tt.stops {
					tf.Plan(r, config).Diagnostics.Stop(t, "unread_data_loss:"+topic).Expect(t, tt.says)
					applying = tf.Accepting("unread_data_loss:" + topic)
				}
				applying.Apply(r, config).Warning(t, tt.says)

				// The value is stored, so further changes need no entry.
				tf.Empty(r, config)
				tf.Apply(r, config.With("config", tt.config.With("flush.ms", "1000"))).None(t)
			}
		})
	}
}

func TestZeroRetentionOfAnUnknownNameIsAWarning(t *testing.T) {
	tf, _ := applyToFake(t, reverted)
	config := reverted.With("name", acctest.Unknown).With("config", values{"retention.ms": "0"})

	tf.Plan(tf.Resource(kafkaTopic), config).Diagnostics.OneWarning(t).Expect(t, keepsNoRecords)
}

func TestZeroRetentionAddsNoErrorToALossOfRecords(t *testing.T) {
	tf, orders := withOrders(t, values{})
	config := values{"name": "orders", "config": values{"retention.ms": "0"}}

	said := tf.Plan(orders, config).Diagnostics
	said.Stop(t, "unread_data_loss:orders")
	said.Warning(t, keepsNoRecords)

	tf.Accepting("unread_data_loss:orders").Apply(orders, config)
}

func TestZeroRetentionStopsARenameOnce(t *testing.T) {
	open := reverted.With("deletion_protection", false)
	tf, r := applyToFake(t, open)

	renamed := open.With("name", "new").With("config", values{"retention.ms": "0"})
	tf.Plan(r, renamed).Diagnostics.Stop(t, "unread_data_loss:new").Expect(t, keepsNoRecords)
	tf.Accepting("unread_data_loss:new").Apply(r, renamed)
}
