// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// withCleaners has a retention that is longer than the 30 days in the file of the fake broker.
func withCleaners(count string) values {
	return values{"log.retention.ms": "-1", "log.cleaner.threads": count}
}

func TestSecondStepOfAThreadCountNeedsItsEntry(t *testing.T) {
	onEachFakeEntity(t, "beside a retention", func(t *testing.T, b *fakeBroker, entity acctest.Entity) {
		r, risk := b.Resource(typeName), "data_loss:"+objectOf(entity)
		b.Apply(r, declare(entity, withCleaners("2")))

		second := declare(entity, withCleaners("4"))
		b.Plan(r, second).Diagnostics.Stop(t, risk).Expect(t, "A restart can disable", "unlimited -> 30 days (broker 0)",
			"Set the new number and all other dynamic thread counts in server.properties, before the next restart.")
		b.Plan(r, declare(entity, withCleaners("4").With("compression.gzip.level", acctest.Unknown))).Diagnostics.Stop(t, risk)

		// The stop belongs to the plan.
		plan := b.Accepting(risk).Plan(r, second)
		plan.Diagnostics.Warning(t, "A restart can disable").Expect(t, "Accepted by accept_risks: "+risk)
		b.ApplyPlan(plan).NoErrors(t)
		b.expectStored(t, entity, configs{"log.retention.ms": "-1", "log.cleaner.threads": "4"})
	})
}

func TestDestroyThatUncoversAThreadCountNeedsItsEntry(t *testing.T) {
	b, broker := startFakeBroker(t, kversion.Stable()), acctest.Broker(0)
	own, all := b.Resource(typeName), b.Resource(typeName)
	b.Apply(own, declare(broker, configs{"log.cleaner.threads": "2"}))
	b.Apply(all, declare(acctest.ClusterDefault, withCleaners("4")))

	b.Plan(own, nil).Diagnostics.Stop(t, "data_loss:broker/0")
}
