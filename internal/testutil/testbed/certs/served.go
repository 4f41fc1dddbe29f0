// SPDX-License-Identifier: MPL-2.0

package certs

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
)

// Served returns the certificate of a TLS server at host:port. The client trusts these CAs and can
// present an identity. With TLS 1.3, a server may reject the client certificate only after the
// handshake, which Served does not detect.
func Served(ctx context.Context, address string, trusted *x509.CertPool, identity *Identity) (*x509.Certificate, error) {
	config := &tls.Config{RootCAs: trusted, MinVersion: tls.VersionTLS12}
	if identity != nil {
		config.Certificates = []tls.Certificate{identity.TLS()}
	}
	conn, err := (&tls.Dialer{Config: config}).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, fmt.Errorf("TLS handshake with %s: %w", address, err)
	}
	defer func() { _ = conn.Close() }()
	secured, ok := conn.(*tls.Conn)
	if !ok {
		return nil, fmt.Errorf("TLS handshake with %s: a %T", address, conn)
	}
	return secured.ConnectionState().PeerCertificates[0], nil
}
