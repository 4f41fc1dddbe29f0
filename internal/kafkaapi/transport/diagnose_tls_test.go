// SPDX-License-Identifier: MPL-2.0

package transport

import (
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"io"
	"strings"
	"testing"
)

func TestNamesOfCertificatesStayOnOneLine(t *testing.T) {
	const name = "a\n::error::b"
	cert := &x509.Certificate{Subject: pkix.Name{CommonName: name}, Issuer: pkix.Name{CommonName: name}, DNSNames: []string{name}}
	client := &Client{opts: Options{TLS: &tls.Config{}}}

	for _, err := range []error{
		client.explainCertificate(cert, x509.UnknownAuthorityError{}),
		explainClientCertificate(&handshakeInfo{requested: true, own: certificateOf(subjectOf(commonName(name))), acceptedCAs: []string{name}}, io.EOF),
	} {
		found, _ := errors.AsType[*Fault](err)
		for _, text := range []string{err.Error(), (&ConnectError{Found: []string{found.Found}}).Error()} {
			if strings.Contains(text, "\n") || !strings.Contains(text, "a ::error::b") {
				t.Errorf("The error is %q", text)
			}
		}
	}
}

// macOS rejects many certificates of private CAs with an error that has no type.
func TestInvalidCertificateNamesTheMissingCA(t *testing.T) {
	rejected := &tls.CertificateVerificationError{Err: errors.New("x509: certificate is not standards compliant")}
	for roots, want := range map[*x509.CertPool]string{nil: settingCA, x509.NewCertPool(): ""} {
		client := &Client{opts: Options{TLS: &tls.Config{RootCAs: roots}}}
		if found, _ := errors.AsType[*Fault](client.explainCertificate(&x509.Certificate{}, rejected)); found.Setting != want {
			t.Errorf("The advice is %q with the setting %q, want %q", found.Fix, found.Setting, want)
		}
	}
}
