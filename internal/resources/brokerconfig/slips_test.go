// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"maps"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// The fake has no topics, so the value alone stops the plan.
func TestRetentionThatIsSeldomMeant(t *testing.T) {
	const wrongUnit, noRecords = "Retention may have the wrong unit", "Retention keeps no records"

	for name, c := range map[string]struct {
		config configs
		says   string
	}{
		"no time":         {configs{"log.retention.ms": "0"}, noRecords},
		"no bytes":        {configs{"log.retention.bytes": "0"}, noRecords},
		"gigabytes":       {configs{"log.retention.bytes": "50"}, wrongUnit},
		"days":            {configs{"log.retention.ms": "7"}, wrongUnit},
		"days in seconds": {configs{"log.retention.ms": "2592000"}, wrongUnit},
	} {
		onEachFakeEntity(t, name, func(t *testing.T, b *fakeBroker, entity acctest.Entity) {
			r, config, risk := b.Resource(typeName), declare(entity, c.config), "unread_data_loss:"+objectOf(entity)
			b.Plan(r, config).Diagnostics.Stop(t, risk).Expect(t, c.says, entity.String())

			b.Apply(r, declare(entity, nil))
			b.Plan(r, config).Diagnostics.Stop(t, risk).Expect(t, c.says)

			compacted := maps.Clone(c.config)
			compacted["log.cleanup.policy"] = "compact"
			said := b.Plan(r, declare(entity, compacted)).Diagnostics
			said.NoErrors(t)
			said.Warning(t, c.says)

			b.Accepting(risk).Apply(r, config)
			b.expectStored(t, entity, c.config)

			t.Log("A value that is stored already stops neither an update nor a create.")
			more := maps.Clone(c.config)
			more[cleaners] = "2"
			b.Apply(r, declare(entity, more)).None(t)
			b.Apply(b.Resource(typeName), declare(entity, more)).None(t)
		})
	}

	onEachFakeEntity(t, "whole seconds", func(t *testing.T, b *fakeBroker, entity acctest.Entity) {
		b.Apply(b.Resource(typeName), declare(entity, configs{"log.retention.ms": "30000"})).Warning(t, wrongUnit)
	})
}
