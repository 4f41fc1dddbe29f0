// SPDX-License-Identifier: MPL-2.0

package certs

import (
	"crypto/x509"
	"fmt"
	"os"
	"path/filepath"

	"software.sslmate.com/src/go-pkcs12"
)

// Store is a PKCS #12 keystore or truststore file of a broker.
type Store struct {
	Path     string
	Password string
}

// WriteKeyStore replaces a keystore file.
func (s Store) WriteKeyStore(i *Identity) error {
	content, err := pkcs12.Modern2023.Encode(i.key, i.Certificate, []*x509.Certificate{i.issuer}, s.Password)
	if err != nil {
		return fmt.Errorf("keystore %s: %w", s.Path, err)
	}
	return writeFile(s.Path, content)
}

// WriteTrustStore replaces a truststore file.
func (s Store) WriteTrustStore(authorities ...*Authority) error {
	trusted := make([]*x509.Certificate, 0, len(authorities))
	for _, a := range authorities {
		trusted = append(trusted, a.Certificate)
	}
	content, err := pkcs12.Modern2023.EncodeTrustStore(trusted, s.Password)
	if err != nil {
		return fmt.Errorf("truststore %s: %w", s.Path, err)
	}
	return writeFile(s.Path, content)
}

// KeyStoreProperties returns the listener properties that use the file as a keystore, without the
// prefix of the listener.
func (s Store) KeyStoreProperties() map[string]string {
	return map[string]string{"ssl.keystore.type": "PKCS12", "ssl.keystore.location": s.Path, "ssl.keystore.password": s.Password}
}

// TrustStoreProperties returns the listener properties that use the file as a truststore.
func (s Store) TrustStoreProperties() map[string]string {
	return map[string]string{"ssl.truststore.type": "PKCS12", "ssl.truststore.location": s.Path, "ssl.truststore.password": s.Password}
}

// WritePEM replaces a PEM keystore file: key, certificate and CA in one file, without a password
// (ssl.keystore.type=PEM; KIP-651, Kafka 2.7).
func (i *Identity) WritePEM(path string) error {
	key, err := i.KeyPEM()
	if err != nil {
		return err
	}
	return writeFile(path, append(key, i.CertificatePEM()...))
}

// writeFile replaces a file atomically, because a broker may read it at any time.
func writeFile(path string, content []byte) error {
	next, err := os.CreateTemp(filepath.Dir(path), filepath.Base(path)+".*")
	if err != nil {
		return err
	}
	defer func() { _ = os.Remove(next.Name()) }() // already renamed, unless there was an error
	if _, err := next.Write(content); err != nil {
		_ = next.Close()
		return err
	}
	if err := next.Close(); err != nil {
		return err
	}
	return os.Rename(next.Name(), path)
}
