// SPDX-License-Identifier: MPL-2.0

package brokerconfig

import (
	"crypto/tls"
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/configs"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed/certs"
)

func issue(t *testing.T, request certs.Request) tls.Certificate {
	t.Helper()
	authority, err := certs.NewAuthority("test authority")
	if err != nil {
		t.Fatal(err)
	}
	identity, err := authority.Issue(request)
	if err != nil {
		t.Fatal(err)
	}
	return identity.TLS()
}

func withWrongKey(t *testing.T, certificate tls.Certificate) tls.Certificate {
	t.Helper()
	certificate.PrivateKey = issue(t, certs.Request{}).PrivateKey
	return certificate
}

// reloadOf checks a listener that serves one of the certificates in each handshake, and then stays with the last.
func reloadOf(t *testing.T, settings *tls.Config, wait time.Duration, served ...tls.Certificate) reloadResult {
	t.Helper()
	var handshakes atomic.Int32
	address := serve(t, func(conn net.Conn) {
		config := settings.Clone()
		config.Certificates = []tls.Certificate{served[min(int(handshakes.Add(1)), len(served))-1]}
		_ = tls.Server(conn, config).HandshakeContext(t.Context())
	})

	kafka := kafkaapi.NewClient(kafkaapi.Options{})
	defer func() { _ = kafka.Close() }()
	r := rules{configs.Defaults{Run: &runstate.Run{Kafka: kafka}}}

	before := r.noteCertificate(t.Context(), reload{listener: "EDGE", address: address})
	return r.awaitCertificate(t.Context(), reloadResult{reload: before}, time.Now().Add(wait))
}

func TestReloadNamesAListenerThatDoesNotWork(t *testing.T) {
	const wrongKey, hasExpired, same = "key may not belong to the certificate", "expired", "same certificate"
	first, second := issue(t, certs.Request{}), issue(t, certs.Request{})
	broken := withWrongKey(t, second)
	expired := issue(t, certs.Request{NotBefore: time.Now().Add(-2 * time.Hour), NotAfter: time.Now().Add(-time.Hour)})

	for name, tt := range map[string]struct {
		before, after tls.Certificate
		want          string
	}{
		"a new certificate, a wrong key": {first, broken, wrongKey},
		"only a wrong key":               {second, broken, wrongKey},
		"still a wrong key":              {broken, broken, wrongKey},
		"expired, a wrong key":           {first, withWrongKey(t, expired), wrongKey},
		"expired":                        {first, expired, hasExpired},
		"still expired":                  {expired, expired, hasExpired},
		"expired, a repaired key":        {withWrongKey(t, expired), expired, hasExpired},
		"unchanged":                      {first, first, same},
		"rotated":                        {first, second, ""},
		"a repaired key":                 {broken, second, ""},
		"rolled back":                    {broken, first, ""},
		"renewed":                        {expired, second, ""},
	} {
		for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
			for _, auth := range []tls.ClientAuthType{tls.NoClientCert, tls.RequestClientCert, tls.RequireAnyClientCert} {
				of := fmt.Sprint(name, ", ", tls.VersionName(version), ", ", auth)
				settings := &tls.Config{MinVersion: tls.VersionTLS12, MaxVersion: version, ClientAuth: auth}
				said := reloadOf(t, settings, 0, tt.before, tt.after).judge(configs.Planned{})

				expect(t, of, said, tt.want)
				for _, d := range said {
					if tt.want != same && !strings.Contains(d.Summary(), "EDGE") {
						t.Errorf("%s: Terraform would fold %q with the warning of another listener", of, d.Summary())
					}
					for text, isWanted := range map[string]bool{
						"EDGE":              true,
						"invalid signature": tt.want == wrongKey,
						hasExpired:          tt.want == hasExpired,
						same:                tt.before.Leaf.Equal(tt.after.Leaf),
						"could not reach":   false,
					} {
						if strings.Contains(d.Detail(), text) != isWanted {
							t.Errorf("%s: %q is wanted: %t. %s", of, text, isWanted, d.Detail())
						}
					}
				}
			}
		}
	}
}

func TestReloadWaitsForARepair(t *testing.T) {
	repaired := issue(t, certs.Request{})
	broken := withWrongKey(t, repaired)

	result := reloadOf(t, &tls.Config{MinVersion: tls.VersionTLS12}, time.Minute, broken, broken, repaired)
	expect(t, "a late repair", result.judge(configs.Planned{}), "")
}

func TestRejectedRepairHasBothReasons(t *testing.T) {
	result := reloadOf(t, &tls.Config{MinVersion: tls.VersionTLS12}, 0, withWrongKey(t, issue(t, certs.Request{})))
	result.rejection = "Failed to load SSL keystore"

	for _, want := range []string{"key may not belong", result.rejection} {
		expect(t, "a damaged file", result.judge(configs.Planned{}), want)
	}
}

// A wait would use up the timeout of the apply before the next listener is checked.
func TestReloadDoesNotWaitAfterANewCertificate(t *testing.T) {
	first, second := issue(t, certs.Request{}), issue(t, certs.Request{})

	result := reloadOf(t, &tls.Config{MinVersion: tls.VersionTLS12}, time.Minute, first, withWrongKey(t, second), second)
	expect(t, "the first handshake with it", result.judge(configs.Planned{}), "key may not belong")
}

func TestAbortedHandshakeBeforeTheWriteIsNoWrongKey(t *testing.T) {
	var isAborted atomic.Bool
	abortOnce := func(tls.ConnectionState) error {
		if isAborted.Swap(true) {
			return nil
		}
		return net.ErrClosed
	}

	settings := &tls.Config{MinVersion: tls.VersionTLS12, MaxVersion: tls.VersionTLS12, VerifyConnection: abortOnce}
	result := reloadOf(t, settings, 0, issue(t, certs.Request{}))
	expect(t, "an unchanged file", result.judge(configs.Planned{}), "serves the same certificate")
}
