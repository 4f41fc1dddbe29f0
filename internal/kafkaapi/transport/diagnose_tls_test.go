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
		explainClientCertificate(&handshakeInfo{requested: true, own: cert, acceptedCAs: []string{name}}, io.EOF),
	} {
		found, _ := errors.AsType[*Fault](err)
		for _, text := range []string{err.Error(), (&ConnectError{Found: []string{found.Found}}).Error()} {
			if strings.Contains(text, "\n") || !strings.Contains(text, "a ::error::b") {
				t.Errorf("The error is %q", text)
			}
		}
	}
}
