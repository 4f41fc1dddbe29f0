// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"net"
	"strings"
	"testing"
	"time"
)

// signedWith returns a certificate for 127.0.0.1 that can also issue others, followed by the chain of
// its issuer. Without an issuer, it is self-signed.
func signedWith(t *testing.T, algorithm x509.SignatureAlgorithm, name string, issuer *tls.Certificate) *tls.Certificate {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: name}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, SignatureAlgorithm: algorithm,
		NotAfter: time.Now().Add(time.Hour), IsCA: true, BasicConstraintsValid: true,
	}
	if issuer == nil {
		issuer = &tls.Certificate{Leaf: template, PrivateKey: key}
	}

	der, err := x509.CreateCertificate(rand.Reader, template, issuer.Leaf, key.Public(), issuer.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	leaf, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}
	return &tls.Certificate{Certificate: append([][]byte{der}, issuer.Certificate...), Leaf: leaf, PrivateKey: key}
}

// errorOfTLSServer returns the error of a client that trusts one certificate, at a server that closes
// each connection after the handshake.
func errorOfTLSServer(t *testing.T, server *tls.Config, trusted *tls.Certificate) error {
	t.Helper()
	roots := x509.NewCertPool()
	roots.AddCert(trusted.Leaf)
	address := serve(t, nil, func(c net.Conn) {
		if tls.Server(c, server).Handshake() != nil {
			readAll(c) // an early close could reset the connection before the client reads the alert
		}
	})

	_, err := newTestClient(t, Options{BootstrapServers: []string{address}, TLS: &tls.Config{RootCAs: roots}}).Cluster(testContext(t))
	if err == nil {
		t.Fatal("The client has connected")
	}
	return err
}

func TestSHA1IsBlamedOnlyIfItBreaksTheChain(t *testing.T) {
	const (
		sha1, sha256     = x509.ECDSAWithSHA1, x509.ECDSAWithSHA256
		unknown, addCA   = "signed by unknown authority", "Add the certificate of this CA"
		reissue, trusted = "again with SHA-256", "the connection was closed before ApiVersions"
	)
	root, oldRoot, other := signedWith(t, sha256, "root", nil), signedWith(t, sha1, "old root", nil), signedWith(t, sha256, "other", nil)
	oldIssuer, oldBroker := signedWith(t, sha1, "issuer", root), signedWith(t, sha1, "broker", nil)
	withUnrelated := signedWith(t, sha256, "broker", root)
	withUnrelated.Certificate = append(withUnrelated.Certificate, oldIssuer.Leaf.Raw)

	for name, c := range map[string]struct {
		served, trusted *tls.Certificate
		want, fix       string
	}{
		"broker":                       {signedWith(t, sha1, "broker", root), root, "CN=broker, issued by CN=root, is signed with SHA-1", reissue},
		"broker of an unknown CA":      {signedWith(t, sha1, "broker", root), other, "CN=broker, issued by CN=root, is signed with SHA-1", reissue},
		"broker with the name of a CA": {signedWith(t, sha1, "root", root), root, "CN=root, issued by CN=root, is signed with SHA-1", reissue},
		"intermediate":                 {signedWith(t, sha256, "broker", oldIssuer), root, "CN=issuer, issued by CN=root, is signed with SHA-1", reissue},
		"unknown root":                 {signedWith(t, sha256, "broker", oldRoot), other, unknown, addCA},
		"unknown self-signed broker":   {oldBroker, other, unknown, addCA},
		"unrelated certificate":        {withUnrelated, other, unknown, addCA},
		"trusted root":                 {signedWith(t, sha256, "broker", oldRoot), oldRoot, trusted, ""},
		"trusted self-signed broker":   {oldBroker, oldBroker, trusted, ""},
	} {
		t.Run(name, func(t *testing.T) {
			err := errorOfTLSServer(t, &tls.Config{Certificates: []tls.Certificate{*c.served}}, c.trusted)

			if fix := Remedy(err); !strings.Contains(err.Error(), c.want) || !strings.Contains(fix, c.fix) || c.fix != addCA && strings.Contains(fix, "ca_certificate") {
				t.Errorf("got  %v. %s\nwant %s. %s", err, fix, c.want, c.fix)
			}
		})
	}
}

func TestHandshakeFailureNamesCipherSuites(t *testing.T) {
	own := signedWith(t, x509.ECDSAWithSHA256, "broker", nil)
	err := errorOfTLSServer(t, &tls.Config{
		Certificates: []tls.Certificate{*own}, MaxVersion: tls.VersionTLS12, CipherSuites: []uint16{tls.TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256},
	}, own)

	said := err.Error() + ". " + Remedy(err)
	for _, want := range []string{"TLS alert handshake failure", "probably", "cipher suites", "TLS 1.3, or TLS 1.2 with ECDHE and AES-GCM"} {
		if !strings.Contains(said, want) {
			t.Errorf("%q lacks %q", said, want)
		}
	}
	if strings.Contains(said, "bootstrap_servers") {
		t.Errorf("The error blames the address: %s", said)
	}
	if errors.Is(err, ErrSettings) {
		t.Error("The alert ends the retries at other addresses, and fails a plan that needs no broker")
	}
}

// With TLS 1.2, a server can send the same alert if it misses a client certificate.
func TestHandshakeFailureAfterACertificateRequestNamesNoCipherSuites(t *testing.T) {
	own := signedWith(t, x509.ECDSAWithSHA256, "broker", nil)
	err := errorOfTLSServer(t, &tls.Config{Certificates: []tls.Certificate{*own}, MaxVersion: tls.VersionTLS12, ClientAuth: tls.RequireAnyClientCert}, own)

	said := err.Error() + ". " + Remedy(err)
	if !strings.Contains(said, "requires a client certificate (TLS alert handshake failure") || strings.Contains(said, "cipher") {
		t.Errorf("got %s", said)
	}
}
