// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// Brokers look for the config providers of references (KIP-297) among the same configs. The keys of
// a provider are unknown to brokers, so they are declared in a sensitive map.
func TestConfigProviderReferencesCanBeDeclared(t *testing.T) {
	testbed.Needs(t, testbed.DescribedProviders)
	h := newHarness(t)
	file := filepath.Join(t.TempDir(), "secrets.properties")
	if err := os.WriteFile(file, []byte("password="+topSecret+"\ndelay=86400000\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	password, delay := fmt.Sprintf("${file:%s:password}", file), fmt.Sprintf("${file:%s:delay}", file)
	config := values{"broker_id": 1, "config": configs{"log.segment.delete.delay.ms": delay, "config.providers": "file"}, "sensitive_config": configs{
		storePassword: password, "config.providers.file.class": "org.apache.kafka.common.config.provider.FileConfigProvider",
	}}
	r := h.Resource(typeName)
	h.Apply(r, config).WithoutUnused().None(t)
	if got := h.EffectiveConfig(1, "log.segment.delete.delay.ms"); got != "86400000" {
		t.Errorf("The delay is %q", got)
	}
	h.Empty(r, config)
	r.ExpectState(t, "config", config["config"])
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{"log.segment.delete.delay.ms": "86400000"}) // the value itself, not the reference
	h.WaitFor("a plan to show it, because the effective value is the same", func(context.Context) error {
		if action := h.Plan(r, config).Action; action != acctest.Update {
			return fmt.Errorf("the plan is a %s", action)
		}
		return nil
	})
	h.Plan(r, config).Expect(t, acctest.Update, "config", config["config"])
	h.Requests.Reset()
	h.Apply(r, config).None(t)
	h.ExpectWrite(acctest.Broker(1), acctest.Change{"log.segment.delete.delay.ms": delay})
	shown(t, r.Raw())
	again := h.Resource(typeName)
	h.Walk().Import(again, "1").None(t)
	again.ExpectState(t, "config", config["config"])
	h.Destroy(r).OneWarning(t).Expect(t, "Secrets of broker 1 will be reset", storePassword)
	h.ExpectConfigs(acctest.Broker(1), configs{})
}
