// SPDX-License-Identifier: MPL-2.0

package topic_test

import "testing"

const undeclaredReset = `Undeclared configs of topic "orders" will be reset`

func TestNewConfigResourcePassesOnATopicThatThePlanCreates(t *testing.T) {
	bare := reverted.With("deletion_protection", false)
	tf, topic := applyToFake(t, bare)
	setOutside(tf, values{"flush.ms": "1000"})
	configs, declared := tf.Resource("kafka_topic_config"), values{"topic": "orders", "config": oneDay}

	tf.Plan(configs, declared).Diagnostics.Stop(t, "overwrite:orders").Expect(t, undeclaredReset, `"flush.ms" = "1000"`)

	planning, applying := tf.Walk(), tf.ApplyWalk()
	planning.Refresh(topic).None(t)
	replacement, create := planning.Replace(topic, bare), planning.Plan(configs, declared)
	replacement.Diagnostics.NoErrors(t)
	create.Diagnostics.NoErrors(t)

	applying.Apply(replacement, nil).NoErrors(t)
	applying.Apply(create, nil).NoErrors(t)
	tf.Empty(configs, declared)
}

func TestImportShowsItsResetsAndPasses(t *testing.T) {
	tf, orders := withOrders(t, values{})
	setOutside(tf, values{"flush.ms": "1000"})
	config := values{"name": "orders", "config": values{}}

	tf.Apply(orders, config).Warning(t, undeclaredReset).Expect(t, "flush.ms")
	tf.Empty(orders, config)
}

// The topic inherits seven days, and its record is three days old.
func TestResetThatShortensARetention(t *testing.T) {
	forever := values{"retention.ms": "-1"}
	block := func(config values) values { return values{"name": "orders", "config": config} }

	for name, isDeclared := range map[string]bool{"an import": false, "a removed line": true} {
		t.Run(name, func(t *testing.T) {
			tf, orders := withOrders(t, values{})
			if isDeclared {
				tf.Apply(orders, block(forever))
			} else {
				setOutside(tf, forever)
			}

			tf.Plan(orders, block(values{})).Diagnostics.Stop(t, "overwrite:orders").Expect(t, "shortens a retention", "7 days")
			if written := tf.Plan(orders, block(values{"retention.ms": "604800000"})).Diagnostics; isDeclared {
				written.NoErrors(t)
			} else {
				written.Stop(t, "overwrite:orders").Expect(t, "set outside Terraform")
			}

			tf.Accepting("overwrite:orders").Apply(orders, block(values{})).Expect(t, "Accepted by accept_risks:")
			tf.Empty(orders, block(values{}))
		})
	}
}

func TestResetPassesIfNoRecordGoesEarlier(t *testing.T) {
	tf, orders := withOrders(t, values{})
	tf.Apply(orders, values{"name": "orders", "config": values{"retention.ms": "432000000"}})
	tf.Apply(orders, values{"name": "orders", "config": values{}}).None(t)

	tf, empty := applyToFake(t, reverted.With("config", values{"retention.ms": "-1"}))
	tf.Apply(empty, reverted.With("config", values{})).None(t)
}
