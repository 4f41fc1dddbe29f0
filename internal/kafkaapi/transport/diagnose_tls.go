// SPDX-License-Identifier: MPL-2.0

package transport

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"slices"
	"strings"
	"time"
)

// explainTLS explains a failed TLS handshake.
func (c *Client) explainTLS(ctx context.Context, address string, h *handshakeInfo, err error) error {
	if ctx.Err() != nil {
		cause := context.Cause(ctx)
		if errors.Is(cause, errNoResponse) {
			return fault("TLS handshake failed", cause, "no answer to the TLS handshake within %s", c.opts.RequestTimeout).fix(settingServers, tlsPort)
		}
		return cause
	}
	var untrusted *tls.CertificateVerificationError
	var noTLS tls.RecordHeaderError
	switch {
	case errors.As(err, &untrusted) && len(untrusted.UnverifiedCertificates) > 0:
		return c.explainCertificate(untrusted.UnverifiedCertificates[0], err)
	case errors.As(err, &noTLS) || IsClosed(err):
		if c.probePlain(ctx, address) {
			return c.explainPlaintext(err)
		}
		if !IsClosed(err) {
			return fault("TLS handshake failed", err, "the server does not use TLS and is not a Kafka broker")
		}
	}
	if rejected := explainClientCertificate(h, err); rejected != nil {
		return rejected
	}
	if alert := alertOf(err); alert == "TLS alert handshake failure" {
		// A listener without a usable key sends the same alert.
		found := fault("TLS handshake failed", err, "the listener sent the %s, probably because it has none of the provider's cipher suites", alert)
		found.isOfOneListener = true
		return found.fix("", "Enable TLS 1.3, or TLS 1.2 with ECDHE and AES-GCM, on the listener. If it has one of them, check that its keystore has a usable key.")
	}
	if IsClosed(err) {
		return fault("TLS handshake failed", err, "the connection was closed during the TLS handshake").fix(settingServers, tlsPort)
	}
	return fault("TLS handshake failed", err, "the TLS handshake failed: %s", cmp.Or(alertOf(err), strings.TrimPrefix(oneLine(err.Error()), "tls: "))).fix(settingServers, tlsPort)
}

const tlsPort = "Check that {} has the port of a TLS listener."

// explainPlaintext is about a listener without TLS. Credentials are not to be sent to it: another
// port is then the better advice.
func (c *Client) explainPlaintext(err error) error {
	found := fault("TLS not supported by the listener", err, "the listener does not use TLS, but TLS is on")
	if c.opts.SASL != nil {
		return found.fix(settingServers, tlsPort)
	}
	return found.fix("tls", "Remove {}.")
}

// explainCertificate returns the problem with the certificate of the broker.
func (c *Client) explainCertificate(cert *x509.Certificate, err error) error {
	var unknown x509.UnknownAuthorityError
	var wrong x509.HostnameError
	var invalid x509.CertificateInvalidError
	whose := certificateNames(cert) + ", issued by " + cert.Issuer.String()
	now := time.Now()
	const renew = "Renew the certificate of the broker."
	switch {
	case errors.As(err, &unknown) && isIssuedWithSHA1(unknown.Cert):
		// Go reports a signature that it rejects as an unknown CA. Cert is where the chain breaks.
		return fault("certificate signed with SHA-1", err, "the certificate of %s, issued by %s, is signed with SHA-1, which the provider does not accept", unknown.Cert.Subject, unknown.Cert.Issuer).
			fix("", "Issue this certificate again with SHA-256, and install it on the broker.")
	case errors.As(err, &unknown):
		found := fault("certificate not trusted", err, "certificate signed by unknown authority (%s)", whose)
		if c.opts.TLS.RootCAs == nil {
			return found.fix(settingCA, "Set {} to the certificate of this CA.")
		}
		return found.fix(settingCA, "Add the certificate of this CA to {}.")
	case errors.As(err, &wrong) && len(cert.DNSNames)+len(cert.IPAddresses) == 0:
		// The host may well be in the common name, which clients no longer look at (RFC 6125), so
		// tls.server_name does not help.
		return fault("certificate without a subjectAltName", err, "the certificate has no subjectAltName, so it matches no server name (%s)", whose).
			fix("", "Issue a certificate with a subjectAltName for the broker.")
	case errors.As(err, &wrong):
		return fault("certificate does not match the server name", err, "the certificate does not match the server name %q (%s)", wrong.Host, whose).
			fix("tls.server_name", "Set {} to a name in the certificate.")
	case errors.As(err, &invalid) && invalid.Reason == x509.Expired && now.Before(cert.NotBefore):
		return fault("certificate not valid yet", err, "the certificate is valid from %s, and the clock of this machine says %s (%s)", clock(cert.NotBefore), clock(now), whose).
			fix("", "Correct the clock that is wrong.")
	case errors.As(err, &invalid) && invalid.Reason == x509.Expired:
		return fault("certificate expired", err, "the certificate expired at %s, and the clock of this machine says %s (%s)", clock(cert.NotAfter), clock(now), whose).fix("", renew)
	}
	found := fault("certificate not valid", err, "the certificate is not valid: %s (%s)", strings.TrimPrefix(errors.Unwrap(err).Error(), "x509: "), whose)
	if c.opts.TLS.RootCAs == nil { // macOS then applies its own rules, and its errors have no type
		return found.fix(settingCA, "If a private CA issued it, set {} to the certificate of that CA. Otherwise renew the certificate of the broker.")
	}
	return found.fix("", renew)
}

// isIssuedWithSHA1 reports whether a CA has signed a certificate with SHA-1. The signature of a self-signed
// certificate does not matter, because clients trust such a certificate itself.
func isIssuedWithSHA1(cert *x509.Certificate) bool {
	return cert != nil && slices.Contains([]x509.SignatureAlgorithm{x509.SHA1WithRSA, x509.ECDSAWithSHA1, x509.DSAWithSHA1}, cert.SignatureAlgorithm) &&
		cert.CheckSignature(cert.SignatureAlgorithm, cert.RawTBSCertificate, cert.Signature) != nil
}

func clock(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// explainClientCertificate returns the fault if the broker rejected the client certificate or
// misses one, nil for every other error.
func explainClientCertificate(h *handshakeInfo, err error) error {
	if h == nil || !h.requested || alertOf(err) == "" && !IsClosed(err) {
		return nil
	}
	reason := cmp.Or(alertOf(err), "the connection was closed")
	if len(h.acceptedCAs) > 0 {
		reason += "; it accepts certificates issued by " + strings.Join(h.acceptedCAs, " or ")
	}
	if h.own == nil {
		return fault("client certificate required", err, "the broker requires a client certificate (%s)", reason).fix(settingClientCert, "Set {} and its key.")
	}
	return fault("client certificate rejected", err, "the broker does not accept the client certificate of %s, issued by %s (%s)",
		distinguishedName(h.own.RawSubject), distinguishedName(h.own.RawIssuer), reason).fix(settingClientCert, "")
}

// alertOf returns the TLS alert from the other side, empty for every other error.
func alertOf(err error) string {
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "remote error" {
		return "TLS alert " + strings.TrimPrefix(op.Err.Error(), "tls: ")
	}
	return ""
}

// probeTLS returns the certificate of the server, nil if it does not use TLS.
func (c *Client) probeTLS(ctx context.Context, address string) *x509.Certificate {
	served, _ := c.ServedCertificate(ctx, address)
	return served
}

// certificateNames returns the subject of a certificate and the names that it is valid for.
func certificateNames(cert *x509.Certificate) string {
	text := "certificate of " + cert.Subject.String()
	names := append([]string{}, cert.DNSNames...)
	for _, ip := range cert.IPAddresses {
		names = append(names, ip.String())
	}
	if len(names) > 0 {
		text += " for " + strings.Join(names, ", ")
	}
	return text
}
