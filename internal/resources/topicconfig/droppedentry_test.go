// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

func TestUnknownTopicStopsForARetentionThatIsNoLongerUnmanaged(t *testing.T) {
	const id = "unread_data_loss:orders"
	unknown := values{"topic": acctest.Unknown}

	for name, tt := range map[string]struct {
		from, to values
		// names is the list of configs in the error, or empty if the plan passes.
		names string
	}{
		"a star":                {leaving("*"), unknown, ": cleanup.policy, retention.bytes, retention.ms."},
		"the policy":            {leaving("cleanup.policy", "flush.ms"), unknown.With("unmanaged_keys", []string{"flush.ms"}), ": cleanup.policy."},
		"one of two":            {leaving("retention.*"), unknown.With("config", retention("-1")), ": retention.bytes."},
		"a null element":        {leaving("retention.ms"), unknown.With("config", values{"retention.ms": nil}), ": retention.ms."},
		"unknown entries":       {leaving("retention.ms"), unknown.With("unmanaged_keys", acctest.Unknown), ": retention.ms."},
		"other configs only":    {from: leaving("flush.*"), to: unknown},
		"another entry matches": {from: leaving("retention.ms"), to: unknown.With("unmanaged_keys", []string{"*"})},
		"it is declared now":    {from: leaving("retention.ms"), to: unknown.With("config", retention("-1"))},
		"it was declared":       {from: leaving("retention.ms").With("config", retention(twoDays)), to: unknown},
		"the topic is known":    {from: leaving("*"), to: declare(orders, configs{})},
	} {
		t.Run(name, func(t *testing.T) {
			c, r := configWrite{resource: typeName, from: tt.from}.start(t)
			said := c.tf.Accepting(ofUnknownName).Plan(r, tt.to).Diagnostics
			if tt.names == "" {
				said.NoErrors(t)
				return
			}

			said.Stop(t, id).Expect(t, "was not checked", tt.names, "leave the former unmanaged_keys in place")
			c.tf.Accepting(ofUnknownName, id).Plan(r, tt.to).Diagnostics.NoErrors(t)
		})
	}
}

func TestUnknownBrokerStopsForARetentionThatIsNoLongerUnmanaged(t *testing.T) {
	tf := startFake(t, nil).tf
	r := tf.Upgrade(brokerConfig, 1, `{"broker_id": 1, "unmanaged_keys": ["log.retention.ms"], "on_destroy": "reset"}`)
	tf.Walk().Plan(r, values{"broker_id": acctest.Unknown}).Diagnostics.Stop(t, "unread_data_loss:broker/1").Expect(t, ": log.retention.ms.")
}
