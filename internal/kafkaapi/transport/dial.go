// SPDX-License-Identifier: MPL-2.0

package transport

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
)

// handshakeInfo has the facts about the client certificate from a TLS handshake.
type handshakeInfo struct {
	// requested is set if the server requested one. acceptedCAs are the issuers that it accepts, if it
	// names them.
	requested   bool
	acceptedCAs []string
	// own is the certificate of the client. It is not sent if its issuer is not among the acceptedCAs.
	own *x509.Certificate
}

// dial connects to an address, with TLS if that is on. Without TLS, the handshakeInfo is nil.
func (c *Client) dial(ctx context.Context, address string) (net.Conn, *handshakeInfo, error) {
	tcp, err := c.opts.Dialer.DialContext(ctx, "tcp", address)
	if err != nil {
		if ctx.Err() != nil {
			err = context.Cause(ctx)
		}
		if errors.Is(err, errNoResponse) {
			err = fault("connection timed out", err, "connection timed out after %s", c.opts.RequestTimeout).fix(settingServers, checkBrokers)
		}
		return nil, nil, err
	}
	if c.opts.TLS == nil {
		c.origin.Store(&origin{address: tcp.LocalAddr()})
		return tcp, nil, nil
	}
	h := &handshakeInfo{}
	secured := tls.Client(tcp, h.watch(c.opts.TLS, address))
	if err := secured.HandshakeContext(ctx); err != nil {
		_ = tcp.Close()
		return nil, nil, c.explainTLS(ctx, address, h, err)
	}
	c.origin.Store(&origin{address: tcp.LocalAddr(), certificate: h.own})
	return secured, h, nil
}

// ServedCertificate returns the certificate that the server at an address shows in a TLS handshake. It does not verify
// the certificate, because it sends neither a client certificate nor a request. If the handshake fails after the
// server has shown its certificate, it returns both the certificate and the error.
func (c *Client) ServedCertificate(ctx context.Context, address string) (*x509.Certificate, error) {
	ctx, cancel := context.WithTimeout(ctx, maxProbe)
	defer cancel()

	tcp, err := c.opts.Dialer.DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	defer func() { _ = tcp.Close() }()

	h := &handshakeInfo{}
	server := tls.Client(tcp, h.watch(&tls.Config{
		InsecureSkipVerify: true, //nolint:gosec // nothing is sent; the certificate is only compared and described
	}, address))

	err = server.HandshakeContext(ctx)
	switch seen := server.ConnectionState().PeerCertificates; {
	case len(seen) == 0:
		return nil, fmt.Errorf("the TLS handshake failed: %w", err)
	case h.requested:
		// The handshake may fail for lack of a client certificate. Go asks for one only after it has checked the
		// server's signature.
		return seen[0], nil
	default:
		return seen[0], err
	}
}

// watch returns the configuration for one handshake, which fills in h.
func (h *handshakeInfo) watch(shared *tls.Config, address string) *tls.Config {
	config := shared.Clone()
	if config.ServerName == "" {
		config.ServerName, _, _ = net.SplitHostPort(address)
	}
	config.GetClientCertificate = func(request *tls.CertificateRequestInfo) (*tls.Certificate, error) {
		h.requested = true
		for _, raw := range request.AcceptableCAs {
			h.acceptedCAs = append(h.acceptedCAs, distinguishedName(raw))
		}
		if shared.GetClientCertificate == nil {
			return &tls.Certificate{}, nil
		}
		own, err := shared.GetClientCertificate(request)
		if err != nil {
			return nil, err
		}
		h.own = own.Leaf
		if request.SupportsCertificate(own) == nil {
			return own, nil
		}
		return &tls.Certificate{}, nil // like Go, which sends only a certificate that the server accepts
	}
	return config
}
