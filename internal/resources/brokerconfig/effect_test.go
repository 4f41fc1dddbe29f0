// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed/certs"
)

// One broker and a dedicated controller serve all steps, which run one after the other. The broker has a listener
// that demands a client certificate, and no metadata snapshot.
func TestConfigsAreInEffect(t *testing.T) {
	authority, err := certs.NewAuthority("test authority")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	files := stores{
		authority: authority,
		keys:      certs.Store{Path: filepath.Join(dir, "keys.p12"), Password: "canary-keys"},
		trust:     certs.Store{Path: filepath.Join(dir, "trust.p12"), Password: "canary-trust"},
	}
	files.renew(t, certs.Request{})

	properties := configs{"ssl.client.auth": "required"}
	maps.Copy(properties, files.keys.KeyStoreProperties())
	maps.Copy(properties, files.trust.TrustStoreProperties())
	listener := testbed.Listener{Name: "TLS", Protocol: "SSL", Properties: func(int) configs { return properties }}

	h := acctest.NewHarness(t, testbed.Own(t, testbed.Options{
		Brokers:              1,
		SeparateControllers:  true,
		Listeners:            []testbed.Listener{listener},
		ServerProperties:     configs{"default.replication.factor": "2"},
		ControllerProperties: configs{"default.replication.factor": "1"},
	}))

	t.Run("the id of a controller", func(t *testing.T) { checkControllerID(t, h.For(t)) })
	t.Run("the defaults of the controller", func(t *testing.T) { checkDefaultFactor(t, h.For(t)) })
	t.Run("configs without effect", func(t *testing.T) { checkUnused(t, h.For(t)) })
	t.Run("more network threads", func(t *testing.T) { checkMoreNetworkThreads(t, h.For(t)) })
	t.Run("rotation", func(t *testing.T) { checkRotation(t, h.For(t), files) })
	t.Run("a restart", func(t *testing.T) { checkRestart(t, h.For(t)) })
	t.Run("a controller that hangs", func(t *testing.T) { checkControllerThatHangs(t, h.For(t)) })
}

// Kafka accepts all of these configs: an error would fail the test.
func checkUnused(t *testing.T, h *acctest.Harness) {
	t.Helper()
	listeners := h.EffectiveConfig(1, "listeners")
	protocols := h.EffectiveConfig(1, "listener.security.protocol.map")

	for _, c := range []struct {
		config values
		want   string
	}{
		{ofBroker(1, configs{"listener.name.TLS.max.connections": "5000"}), "listener.name.tls.max.connections"},
		{ofDefault(configs{"listener.name.extrenal.max.connections": "5000"}), "external, internal, tls"},
		{ofBroker(1, configs{"listener.name.controller.max.connections": "5000"}), "--bootstrap-controller"},
		{ofBroker(1, configs{"listener.name.tls.log.retention.ms": "-1"}), "without the prefix"},
		{ofBroker(1, configs{"listener.name.tls.ssl.cipher.suites": "TLS_AES_128_GCM_SHA256"}), "server.properties"},
		{ofBroker(1, configs{"ssl.cipher.suites": "TLS_AES_128_GCM_SHA256"}), "server.properties"},
		{ofBroker(1, configs{"listener.name.external.ssl.keystore.type": "PEM"}), "does not use TLS"},
		{ofBroker(1, configs{"unclean.leader.election.enable": "true"}), "cluster_default"},
		{ofDefault(configs{"remote.fetch.max.wait.ms": "1000"}), "remote.log.storage.system.enable"},
		{ofBroker(1, configs{"log.flush.interval.ms": "1000"}), "log.flush.scheduler.interval.ms"},
		{values{"broker_id": 1, "sensitive_config": configs{"listener.name.tls.ssl.keystore.pasword": topSecret}}, "Did you mean"},
		{ofBroker(1, configs{
			"listeners": listeners + ",EXTRA://127.0.0.1:0", "listener.security.protocol.map": protocols + ",EXTRA:PLAINTEXT",
		}), "does not advertise listener EXTRA"},
	} {
		diags := h.Plan(h.Resource(typeName), c.config).Diagnostics
		diags.NoErrors(t)
		diags.Warning(t, "Some configs of").Expect(t, "will have no effect", c.want)
	}

	working := configs{"listener.name.tls.max.connections": "5000", "num.network.threads": "3", "log.cleaner.threads": "2"}
	for _, config := range []values{
		ofBroker(1, working),
		ofDefault(working),
		ofDefault(configs{"listener.name.controller.max.connections": "5000"}),
		{"broker_id": 1, "sensitive_config": configs{"com.example.reporter.sasl.jaas.config": topSecret}},
	} {
		r := h.Resource(typeName)
		h.Apply(r, config).None(t)
		h.Walk().Refresh(r).None(t)

		said := h.Destroy(r)
		if config["sensitive_config"] != nil {
			said = said.BesidesWarning(t, "Secrets of broker 1 will be reset")
		}
		said.None(t)
	}
}

// Threads that a listener gets later use the stored value that the others ignore.
func checkMoreNetworkThreads(t *testing.T, h *acctest.Harness) {
	t.Helper()
	const versions = "listener.name.tls.ssl.enabled.protocols"
	r := h.Resource(typeName)
	h.Accepting("outage:broker/1").Apply(r, ofBroker(1, configs{versions: "TLSv1.1"}))
	defer h.Destroy(r)

	h.Plan(r, ofBroker(1, configs{versions: "TLSv1.1", "listener.name.tls.num.network.threads": "4"})).Diagnostics.One(t).
		Expect(t, versions, "new network threads", "Risk: outage:broker/1")
	unknown := values{versions: "TLSv1.1", "listener.name.tls.num.network.threads": acctest.Unknown}
	h.Plan(r, values{"broker_id": 1, "config": unknown}).Diagnostics.Expect(t, "new network threads", "Risk: outage:broker/1")
	h.Plan(r, ofBroker(1, configs{versions: "TLSv1.1", "listener.name.external.num.network.threads": "4"})).Diagnostics.None(t)
}

// A broker that starts takes the step from 1 to 4 fetchers at once, and rejects all of its dynamic configs.
func checkRestart(t *testing.T, h *acctest.Harness) {
	t.Helper()
	const fetchers, retention = "num.replica.fetchers", "log.retention.ms"
	own, all := h.Resource(typeName), h.Create(typeName, ofDefault(configs{"max.connections.per.ip": "5000"}))
	declare := func(threads, ms string) values { return ofBroker(1, configs{fetchers: threads, retention: ms}) }

	h.Apply(own, declare("2", "2592000000")).None(t)
	h.Plan(own, declare("4", "2592000000")).Diagnostics.One(t).
		Expect(t, "at its next start", fetchers, "1 to 2", "server.properties", "Risk: data_loss:broker/1")
	h.Accepting("data_loss:broker/1").Apply(own, declare("4", "2592000000"))
	h.Walk().Refresh(own).None(t)

	if err := h.Cluster.Stop(t.Context(), 1); err != nil {
		t.Fatal(err)
	}
	if err := h.Cluster.Restart(t.Context(), 1); err != nil {
		t.Fatal(err)
	}
	if got := h.EffectiveConfig(1, fetchers); got != "1" {
		t.Fatalf("The broker has %s fetchers, so this test shows nothing", got)
	}

	for _, r := range []*acctest.Resource{own, all} {
		w := h.Walk()
		h.Requests.Reset()
		w.Refresh(r).OneWarning(t).Expect(t, "Broker 1 does not use", retention, "Set "+fetchers+" to a number from 1 to 2")
		if n := len(h.Requests.Requests()); n != 1 {
			t.Errorf("The refresh sent %d requests:\n%s", n, h.Requests)
		}
	}

	h.Plan(own, declare("4", "5184000000")).Diagnostics.One(t).Expect(t, "Broker 1 rejects", "Set "+fetchers)

	repair := h.Plan(own, declare("2", "2592000000"))
	repair.Diagnostics.OneWarning(t).Expect(t, "already stores", "double the current value 1")
	h.ApplyPlan(repair).NoErrors(t)
	h.WaitFor("the stored retention", func(context.Context) error {
		if got := h.EffectiveConfig(1, retention); got != "2592000000" {
			return fmt.Errorf("it is %q", got)
		}
		return nil
	})
	h.Walk().Refresh(own).None(t)
	h.Walk().Refresh(all).None(t)
}
