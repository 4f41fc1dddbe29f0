// SPDX-License-Identifier: MPL-2.0

package provider_test

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed/certs"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed/listeners"
)

// Provider blocks and environment variables of Mongey/kafka connect unchanged.
func (h *secured) connectsByFlatBlock(t *testing.T) {
	clearEnvironment(t)
	ca, certificate := string(h.Authority.PEM()), string(h.Client.CertificatePEM())
	login := values{"ca_cert": ca, "sasl_username": listeners.User, "sasl_password": listeners.Password}
	for name, c := range map[string]struct {
		listener string
		block    values
	}{
		"TLS":          {listeners.TLS, values{"ca_cert": ca}},
		"not verified": {listeners.Stranger, values{"skip_tls_verify": true}},
		"PLAIN":        {listeners.SecureSASL, login},
		"SCRAM":        {listeners.OneMechanism, login.With("sasl_mechanism", "scram-sha512").With("tls_enabled", false)},
		"mutual TLS": {listeners.MutualTLS, values{
			"ca_cert": ca, "client_cert": certificate, "client_key": h.encryptedKey(t), "client_key_passphrase": passphrase,
		}},
		"OAuth": {listeners.SecureSASL, values{
			"ca_cert": ca, "sasl_mechanism": "oauthbearer", "sasl_token_url": h.Tokens.SecureTokenURL(),
			"sasl_username": listeners.ClientID, "sasl_password": listeners.ClientSecret, "sasl_oauth_scopes": []string{"kafka"},
		}},
	} {
		t.Run(name, func(t *testing.T) { h.works(t, c.block.With("bootstrap_servers", h.Servers(t, c.listener))) })
	}

	t.Run("no password in plaintext", func(t *testing.T) {
		tf := h.terraform(t, login.With("bootstrap_servers", h.Servers(t, listeners.SASL)[:1]))
		plan := tf.Plan(tf.Resource("kafka_topic_config"), values{"topic": "orders", "config": values{"retention.ms": "3600000"}})
		plan.Diagnostics.One(t).Expect(t, "TLS not supported by the listener", "the port of a TLS listener")

		// Only a block without credentials gets the advice to turn TLS off.
		_, diags := h.terraform(t, values{"bootstrap_servers": h.BootstrapServers(), "timeout": 30}).ConfigurePlan()
		diags.One(t).Expect(t, "TLS not supported by the listener", "tls_enabled = false")
	})

	t.Run("variables", func(t *testing.T) {
		t.Setenv("KAFKA_ENABLE_TLS", "true")
		t.Setenv("KAFKA_CA_CERT", ca)
		t.Setenv("KAFKA_CLIENT_CERT", certificate)
		t.Setenv("KAFKA_CLIENT_KEY", h.encryptedKey(t))
		t.Setenv("KAFKA_CLIENT_KEY_PASSPHRASE", passphrase)
		h.works(t, values{"bootstrap_servers": []string{"SSL://" + h.Servers(t, listeners.MutualTLS)[0]}})
	})
}

// The keystores and truststores of Java's keytool connect with mutual TLS.
func (h *secured) connectsWithKeystores(t *testing.T) {
	clearEnvironment(t)
	if _, err := exec.LookPath("keytool"); err != nil {
		t.Skip("did not run: Java's keytool is not in PATH")
	}
	dir := t.TempDir()
	ca, other, identity := filepath.Join(dir, "ca.pem"), filepath.Join(dir, "other.pem"), filepath.Join(dir, "identity")
	write(t, ca, h.Authority.PEM())
	write(t, other, h.Other.PEM())
	if err := (certs.Store{Path: identity, Password: passphrase}).WriteKeyStore(h.Client); err != nil {
		t.Fatal(err)
	}

	for _, format := range []string{"JKS", "PKCS12"} {
		keys, trust := filepath.Join(dir, "keys."+format), filepath.Join(dir, "trust."+format)
		for _, args := range [][]string{
			{"-importcert", "-file", ca, "-keystore", trust, "-storetype", format, "-storepass", "canary-trust"},
			{"-importcert", "-file", other, "-alias", "0", "-keystore", keys, "-storetype", format, "-storepass", passphrase},
			{"-importkeystore", "-srckeystore", identity, "-srcstorepass", passphrase, "-destkeystore", keys, "-deststorepass", passphrase},
		} {
			if output, err := exec.CommandContext(t.Context(), "keytool", append(args, "-noprompt")...).CombinedOutput(); err != nil {
				t.Fatalf("keytool: %v\n%s", err, output)
			}
		}

		block := values{"bootstrap_servers": h.Servers(t, listeners.MutualTLS)}
		tls := values{
			"ca_certificate": trust, "ca_passphrase": "canary-trust",
			"client_certificate": keys, "client_key": keys, "client_key_passphrase": passphrase,
		}
		h.works(t, block.With("tls", tls))

		t.Run(format+" in variables", func(t *testing.T) {
			for name, value := range tls {
				t.Setenv("KAFKA_TLS_"+strings.ToUpper(name), fmt.Sprint(value))
			}
			t.Setenv("KAFKA_TLS_ENABLED", "true")
			h.works(t, block)
		})

		for _, name := range []string{"ca_passphrase", "client_key_passphrase"} {
			for _, wrong := range []any{"canary-wrong", nil} {
				_, diags := h.terraform(t, block.With("tls", tls.With(name, wrong))).Configure()
				if format == "JKS" && name == "ca_passphrase" && wrong == nil {
					diags.None(t)
				} else {
					diags.One(t).Expect(t, "tls."+name)
				}
			}
		}
	}
}
