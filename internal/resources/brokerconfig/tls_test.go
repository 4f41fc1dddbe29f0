// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-log/tflog"
	"github.com/hashicorp/terraform-plugin-log/tflogtest"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed/certs"
)

const (
	tlsLocation = "listener.name.tls.ssl.keystore.location"
	tlsType     = "listener.name.tls.ssl.keystore.type"
	tlsPassword = "listener.name.tls.ssl.keystore.password"
)

// tlsHarness is a harness with one broker that has a TLS listener. The resource manages its
// keystore.
type tlsHarness struct {
	*acctest.Harness
	t         *testing.T
	resource  *acctest.Resource
	authority *certs.Authority
	store     certs.Store     // with the present password of the file
	log       *bytes.Buffer   // the log of the provider
	shown     strings.Builder // the plans, states and messages
}

func newTLSHarness(t *testing.T) *tlsHarness {
	t.Helper()
	authority, err := certs.NewAuthority("test authority")
	if err != nil {
		t.Fatal(err)
	}
	h := &tlsHarness{t: t, authority: authority, log: &bytes.Buffer{}}
	dir := t.TempDir()
	h.store = certs.Store{Path: filepath.Join(dir, "static.p12"), Password: "static-password"}
	h.write("static-password")
	static := h.store
	h.Harness = acctest.NewHarness(t, testbed.Own(t, testbed.Options{
		Brokers:   1,
		Listeners: []testbed.Listener{{Name: "TLS", Protocol: "SSL", Properties: func(int) map[string]string { return static.KeyStoreProperties() }}},
	}))
	h.store.Path = filepath.Join(dir, "server.p12")
	h.Context = tflogtest.RootLogger(t.Context(), h.log)
	h.resource = h.Resource("kafka_broker_config")
	return h
}

// write replaces the file of the store by one with a new certificate and this password.
func (h *tlsHarness) write(password string) *certs.Identity {
	h.t.Helper()
	identity, err := h.authority.Issue(certs.Request{})
	if err != nil {
		h.t.Fatal(err)
	}
	h.store.Password = password
	if err := h.store.WriteKeyStore(identity); err != nil {
		h.t.Fatal(err)
	}
	return identity
}

// declare returns the configuration with a password and its version.
func (h *tlsHarness) declare(password string, version int) acctest.Values {
	return acctest.Values{
		"broker_id":                   1,
		"config":                      map[string]string{tlsLocation: h.store.Path, tlsType: "PKCS12"},
		"sensitive_config_wo":         map[string]string{tlsPassword: password},
		"sensitive_config_wo_version": version,
	}
}

// plan plans a configuration, records all that the plan shows, and forgets the requests.
func (h *tlsHarness) plan(config acctest.Values) *acctest.Plan {
	h.t.Helper()
	p := h.Plan(h.resource, config)
	fmt.Fprintln(&h.shown, p.Before, p.After, p.Diagnostics, h.resource.Raw())
	h.Requests.Reset()
	return p
}

// apply applies a plan, and records the messages and the state.
func (h *tlsHarness) apply(p *acctest.Plan) {
	h.t.Helper()
	diags := h.ApplyPlan(p)
	fmt.Fprintln(&h.shown, diags, h.resource.Raw())
	diags.None(h.t)
}

// serves waits until the listener uses the certificate, and connects a Kafka client to it.
func (h *tlsHarness) serves(want *certs.Identity) {
	h.t.Helper()
	address, err := h.Cluster.ListenerAddress(1, "TLS")
	if err != nil {
		h.t.Fatal(err)
	}
	h.Cluster.EachBroker(h.t, "the certificate "+want.Serial(), func(ctx context.Context, _ *kgo.Broker) error {
		served, err := certs.Served(ctx, address, h.authority.Pool(), nil)
		if err == nil && !served.Equal(want.Certificate) {
			err = fmt.Errorf("it serves %s", served.SerialNumber.Text(16))
		}
		return err
	})
	client, err := kgo.NewClient(kgo.SeedBrokers(address), kgo.DialTLSConfig(&tls.Config{RootCAs: h.authority.Pool(), MinVersion: tls.VersionTLS12}))
	if err != nil {
		h.t.Fatal(err)
	}
	defer client.Close()
	if err := client.Ping(h.t.Context()); err != nil {
		h.t.Fatalf("A client that connects through the TLS listener: %v", err)
	}
}

// wrote fails the test unless exactly one write was sent since the last plan, which sets exactly
// these keys.
func (h *tlsHarness) wrote(keys ...string) {
	h.t.Helper()
	writes := h.Requests.Writes()
	if len(writes) != 1 {
		h.t.Fatalf("%d writes, want one:\n%s", len(writes), h.Requests)
	}
	var got []string
	for _, c := range writes[0].Body.(*kmsg.IncrementalAlterConfigsRequest).Resources[0].Configs {
		if c.Op != kmsg.IncrementalAlterConfigOpSet {
			h.t.Errorf("The write has a %s of %s", c.Op, c.Name)
		}
		got = append(got, c.Name)
	}
	slices.Sort(got)
	slices.Sort(keys)
	if !slices.Equal(got, keys) {
		h.t.Errorf("The write sets %v, want %v", got, keys)
	}
}

// idle fails the test unless the configuration plans and sends nothing.
func (h *tlsHarness) idle(config acctest.Values) {
	h.t.Helper()
	h.Requests.Reset()
	p := h.Plan(h.resource, config)
	p.Diagnostics.None(h.t)
	if p.Action != acctest.NoOp {
		h.t.Fatalf("The plan is a %s:\nbefore %v\nafter  %v", p.Action, p.Before, p.After)
	}
	h.apply(p)
	h.ExpectNoWrites()
}

// hidden fails the test if a plan, a message, the state or the log contains one of the secrets.
func (h *tlsHarness) hidden(secrets ...string) {
	h.t.Helper()
	const canary = "canary-of-the-search"
	fmt.Fprintln(&h.shown, canary)
	tflog.Trace(h.Context, canary)
	for where, text := range map[string]string{"plans, states and messages": h.shown.String(), "the log": h.log.String()} {
		if !strings.Contains(text, canary) {
			h.t.Errorf("The search does not find %s", where)
		}
		for _, secret := range secrets {
			if strings.Contains(text, secret) {
				h.t.Errorf("A secret is in %s", where)
			}
		}
	}
}

func TestKeystoreOfATLSListenerIsRotated(t *testing.T) {
	h := newTLSHarness(t)
	first := h.write("first-password")
	moved := h.plan(h.declare("first-password", 1))
	moved.Diagnostics.Warning(t, "A keystore or truststore of broker 1").Expect(t, tlsLocation, "server.properties")
	said := h.ApplyPlan(moved)
	fmt.Fprintln(&h.shown, said, h.resource.Raw())
	said.BesidesWarning(t, tlsLocation, "server.properties").None(t)
	h.wrote(tlsLocation, tlsType, tlsPassword)
	h.serves(first)

	t.Run("an unchanged version sends nothing", func(t *testing.T) {
		h.idle(h.declare("first-password", 1))
		h.idle(h.declare("second-password", 1))
		h.serves(first)
	})

	second := h.write("second-password")
	p := h.plan(h.declare("second-password", 2))
	if p.Action != acctest.Update {
		t.Fatalf("A new version plans a %s", p.Action)
	}
	h.apply(p)
	h.wrote(tlsPassword)
	h.serves(second)
	h.idle(h.declare("second-password", 2))

	t.Run("a wrong password is an error of the plan", func(t *testing.T) {
		p := h.plan(h.declare("wrong-password", 3))
		refusal := p.Diagnostics.One(t)
		// The broker's message names no key.
		if refusal.Path != "config" || !strings.Contains(refusal.Detail, "Failed to load SSL keystore "+h.store.Path) {
			t.Errorf("Not the broker's message: %s", refusal)
		}
		h.serves(second)
	})
	t.Run("reload", func(t *testing.T) { checkReload(t, h, second) })
	h.hidden("static-password", "first-password", "second-password", "wrong-password")
}

// checkReload replaces the file of the store. The broker reads it only after a change of
// reload_trigger.
func checkReload(t *testing.T, h *tlsHarness, before *certs.Identity) {
	next := h.write("second-password")
	config := h.declare("second-password", 2)
	h.idle(config)
	h.serves(before)

	for i, trigger := range []string{"one", "two"} {
		config = config.With("reload_trigger", trigger)
		p := h.plan(config)
		p.Diagnostics.None(t)
		if p.Action != acctest.Update {
			t.Fatalf("A changed reload_trigger plans a %s", p.Action)
		}
		for name, after := range p.After {
			if before := p.Before[name]; (fmt.Sprint(before) != fmt.Sprint(after)) != (name == "reload_trigger") {
				t.Errorf("The plan shows %s: %v -> %v", name, before, after)
			}
		}
		h.apply(p)
		h.wrote(tlsLocation, tlsType, tlsPassword)
		h.serves(next)
		h.idle(config)
		if i == 0 {
			next = h.write("second-password") // the first change set the trigger, the second one changes its value
		}
	}
}
