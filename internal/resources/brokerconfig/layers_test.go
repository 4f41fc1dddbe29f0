// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

func TestClusterDefaultAndBrokersSideBySide(t *testing.T) {
	h := newHarness(t)
	declared := map[acctest.Entity]values{
		acctest.ClusterDefault: ofDefault(configs{"log.segment.delete.delay.ms": "259200000", "log.cleaner.threads": "2", "max.connections.per.ip.overrides": "127.0.0.2:50"}),
		acctest.Broker(1):      ofBroker(1, configs{"log.segment.delete.delay.ms": "86400000", "listener.name.external.max.connections": "500"}),
		acctest.Broker(2):      ofBroker(2, configs{"log.segment.bytes": "104857600", "num.io.threads": "8"}),
	}
	order := []acctest.Entity{acctest.ClusterDefault, acctest.Broker(1), acctest.Broker(2)}
	held := map[acctest.Entity]*acctest.Resource{}
	plan, apply := h.Walk(), h.Walk()
	for _, entity := range order {
		held[entity] = h.Resource(typeName)
		p := plan.Plan(held[entity], declared[entity])
		p.Diagnostics.None(t)
		h.Requests.Reset()
		apply.Apply(p, nil).None(t)
		change := acctest.Change{}
		for key, value := range declared[entity]["config"].(configs) {
			change[key] = value
		}
		h.ExpectWrite(entity, change)
	}
	h.ExpectConfigs(acctest.ClusterDefault, declared[acctest.ClusterDefault]["config"].(configs))
	h.ExpectConfigs(acctest.Broker(1), declared[acctest.Broker(1)]["config"].(configs))
	h.ExpectConfigs(acctest.Broker(2), declared[acctest.Broker(2)]["config"].(configs))
	h.ExpectConfigs(acctest.Broker(3), configs{})
	for broker, delay := range map[int]string{1: "86400000", 2: "259200000", 3: "259200000"} {
		if got := h.EffectiveConfig(broker, "log.segment.delete.delay.ms"); got != delay {
			t.Errorf("Broker %d waits for %s ms, want %s", broker, got, delay)
		}
	}
	h.Requests.Reset()
	for _, entity := range order {
		h.Empty(held[entity], declared[entity])
	}
	h.ExpectNoWrites()
	for _, entity := range order {
		h.Destroy(held[entity])
		h.ExpectConfigs(entity, configs{})
	}
}
