// SPDX-License-Identifier: MPL-2.0

package certs

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net"
	"time"
)

const (
	// backdate makes new certificates valid on machines with slightly different clocks.
	backdate = time.Hour
	validity = 24 * time.Hour
)

// Authority is a self-signed certificate authority (CA).
type Authority struct {
	Certificate *x509.Certificate
	key         *ecdsa.PrivateKey
}

// NewAuthority returns a CA with this common name, valid for one day.
func NewAuthority(name string) (*Authority, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	template := template(name, time.Time{}, time.Time{})
	template.IsCA, template.BasicConstraintsValid, template.KeyUsage = true, true, x509.KeyUsageCertSign
	certificate, err := sign(template, template, &key.PublicKey, key)
	if err != nil {
		return nil, err
	}
	return &Authority{Certificate: certificate, key: key}, nil
}

// PEM returns the certificate of the CA as text.
func (a *Authority) PEM() []byte { return encodeCertificate(a.Certificate) }

// Pool returns a pool that contains only this CA.
func (a *Authority) Pool() *x509.CertPool {
	pool := x509.NewCertPool()
	pool.AddCert(a.Certificate)
	return pool
}

// Request describes a certificate. The zero value is a server certificate for 127.0.0.1, ::1 and
// localhost, valid for one day.
type Request struct {
	// CommonName is the subject. Default: "localhost". Kafka rejects a new keystore if its subject
	// or names differ from the old one.
	CommonName string
	// Names are the host names and IP addresses of the certificate. Default: those of this machine.
	Names []string
	// NotBefore and NotAfter limit the validity, for expired certificates and for those that are
	// not valid yet.
	NotBefore, NotAfter time.Time
	// Client requests a client certificate, which has no host names.
	Client bool
}

// Issue returns a certificate with a new key.
func (a *Authority) Issue(r Request) (*Identity, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	if r.CommonName == "" {
		r.CommonName = "localhost"
	}
	template := template(r.CommonName, r.NotBefore, r.NotAfter)
	template.KeyUsage = x509.KeyUsageDigitalSignature
	switch {
	case r.Client:
		template.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}
	case r.Names == nil:
		r.Names = []string{"127.0.0.1", "::1", "localhost"}
		fallthrough
	default:
		template.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}
		addNames(template, r.Names)
	}
	certificate, err := sign(template, a.Certificate, &key.PublicKey, a.key)
	if err != nil {
		return nil, err
	}
	return &Identity{Certificate: certificate, issuer: a.Certificate, key: key}, nil
}

func addNames(template *x509.Certificate, names []string) {
	for _, name := range names {
		if ip := net.ParseIP(name); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else {
			template.DNSNames = append(template.DNSNames, name)
		}
	}
}

// template returns the common fields of all certificates. A zero time means now.
func template(name string, notBefore, notAfter time.Time) *x509.Certificate {
	if notBefore.IsZero() {
		notBefore = time.Now().Add(-backdate)
	}
	if notAfter.IsZero() {
		notAfter = time.Now().Add(validity)
	}
	return &x509.Certificate{
		SerialNumber: new(big.Int).SetBytes(randomBytes(16)),
		Subject:      pkix.Name{CommonName: name},
		NotBefore:    notBefore,
		NotAfter:     notAfter,
	}
}

func sign(template, parent *x509.Certificate, public *ecdsa.PublicKey, key *ecdsa.PrivateKey) (*x509.Certificate, error) {
	der, err := x509.CreateCertificate(rand.Reader, template, parent, public, key)
	if err != nil {
		return nil, err
	}
	return x509.ParseCertificate(der)
}

func randomBytes(n int) []byte {
	bytes := make([]byte, n)
	_, _ = rand.Read(bytes) // never fails (crypto/rand)
	bytes[0] &= 0x7f        // a serial number is positive and has up to 20 bytes
	return bytes
}

func encodeCertificate(c *x509.Certificate) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Raw})
}
