// SPDX-License-Identifier: MPL-2.0

package credentials

import (
	"crypto"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"os"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/youmark/pkcs8"

	"github.com/kafka-layout/terraform-provider-kafka/internal/inputfile"
)

// The settings that have certificates or a key.
const (
	settingCA          = "ca_certificate"
	settingCertificate = "client_certificate"
	settingKey         = "client_key"
)

// TLS has the settings of the tls block. Certificates and keys are PEM text, or paths of PEM files or
// keystores. An empty value is not set.
type TLS struct {
	// CACertificate has the CA certificates to trust instead of those of the operating system.
	CACertificate string
	// CAPassphrase opens CACertificate if that is a truststore.
	CAPassphrase string
	// KeepSystemCAs makes CACertificate an addition to the CAs of the operating system.
	KeepSystemCAs bool
	// ClientCertificate and ClientKey authenticate the client. Both are set, or neither.
	ClientCertificate, ClientKey string
	// ClientKeyPassphrase decrypts ClientKey, and opens the keystore.
	ClientKeyPassphrase string
	// ServerName is the host name to expect in broker certificates. Default: the host of the address.
	ServerName         string
	InsecureSkipVerify bool
}

// Config reads the files and returns the configuration for connections to brokers. Errors are
// *SettingError.
func (s TLS) Config() (*tls.Config, error) {
	config := &tls.Config{
		MinVersion: tls.VersionTLS12,
		ServerName: s.ServerName,
		// The user asked for this. The description of the attribute warns about it.
		InsecureSkipVerify: s.InsecureSkipVerify, //nolint:gosec // as above
	}
	if s.CACertificate == "" || s.KeepSystemCAs {
		if err := checkSystemCAs(); err != nil {
			return nil, err
		}
	}
	if s.CACertificate != "" {
		config.RootCAs = x509.NewCertPool()
		if s.KeepSystemCAs {
			config.RootCAs = systemCAs()
		}
		if err := s.addCAs(config.RootCAs); err != nil {
			return nil, err
		}
	}
	switch {
	case s.ClientCertificate == "" && s.ClientKey == "":
		return config, nil
	case s.ClientKey == "":
		return nil, missing(settingKey, "Client key not set", "a client certificate is set without its private key. Set tls.client_key")
	case s.ClientCertificate == "":
		return nil, missing(settingCertificate, "Client certificate not set", "a client key is set without its certificate. Set tls.client_certificate")
	}
	certificate, err := s.clientCertificate()
	if err != nil {
		return nil, err
	}
	// Another program may renew the files during a long apply. While it writes them, they cannot be read.
	var current atomic.Pointer[tls.Certificate]
	current.Store(&certificate)
	config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
		if renewed, err := s.clientCertificate(); err == nil {
			current.Store(&renewed)
		}
		return current.Load(), nil
	}
	return config, nil
}

// Roots returns the CA certificates to trust for servers that are not brokers: those of the
// operating system and CACertificate.
func (s TLS) Roots() (*x509.CertPool, error) {
	if err := checkSystemCAs(); err != nil {
		return nil, err
	}

	roots := systemCAs()
	if s.CACertificate == "" {
		return roots, nil
	}
	return roots, s.addCAs(roots)
}

// checkSystemCAs limits the file that Go reads in place of the CAs of the operating system.
func checkSystemCAs() error {
	if err := inputfile.Credentials.Check(os.Getenv("SSL_CERT_FILE")); err != nil {
		return missing(settingCA, "Invalid SSL_CERT_FILE", "%w. Set SSL_CERT_FILE to a file with CA certificates", err)
	}
	return nil
}

func systemCAs() *x509.CertPool {
	if pool, err := x509.SystemCertPool(); err == nil {
		return pool
	}
	return x509.NewCertPool()
}

// addCAs adds the certificates in CACertificate to a pool.
func (s TLS) addCAs(pool *x509.CertPool) error {
	from := input{settingCA, s.CACertificate, "ca_passphrase", s.CAPassphrase}
	blocks, _, err := from.read()
	if err != nil {
		return err
	}

	certificates, err := from.certificates(blocks)
	for _, ca := range certificates {
		pool.AddCert(ca)
	}
	return err
}

// clientCertificate parses ClientCertificate and its key.
func (s TLS) clientCertificate() (pair tls.Certificate, err error) {
	from := input{settingCertificate, s.ClientCertificate, "client_key_passphrase", s.ClientKeyPassphrase}
	blocks, isKeystore, err := from.read()
	if err != nil {
		return pair, err
	}
	certificates, err := from.certificates(blocks)
	if err != nil {
		return pair, err
	}

	from.setting, from.value = settingKey, s.ClientKey
	keys, _, err := from.read()
	if err != nil {
		return pair, err
	}
	if pair.PrivateKey, err = privateKey(keys, s.ClientKeyPassphrase); err != nil {
		return pair, err
	}

	own := slices.IndexFunc(certificates, func(c *x509.Certificate) bool { return isOfKey(c, pair.PrivateKey) })
	if own < 0 {
		return pair, invalid(settingCertificate, "it cannot be used with client_key: the private key does not match any certificate in it")
	}
	pair.Leaf = certificates[own]
	if isKeystore || own > 0 {
		pair.Certificate = chainOf(pair.Leaf, certificates)
		return pair, nil
	}

	// A PEM chain in the right order is sent as it is, including intermediates that only brokers can read.
	for _, block := range blocks {
		if block.Type == certificateBlock {
			pair.Certificate = append(pair.Certificate, block.Bytes)
		}
	}
	return pair, nil
}

func isOfKey(certificate *x509.Certificate, key crypto.PrivateKey) bool {
	signer, signs := key.(crypto.Signer)
	public, compares := certificate.PublicKey.(interface{ Equal(crypto.PublicKey) bool })
	return signs && compares && public.Equal(signer.Public())
}

// chainOf returns a certificate followed by its issuers. A keystore can also have unrelated certificates.
func chainOf(certificate *x509.Certificate, all []*x509.Certificate) (chain [][]byte) {
	rest := slices.Clone(all)
	for {
		chain = append(chain, certificate.Raw)
		rest = slices.DeleteFunc(rest, certificate.Equal)
		issuer := slices.IndexFunc(rest, func(c *x509.Certificate) bool { return certificate.CheckSignatureFrom(c) == nil })
		if issuer < 0 {
			return chain
		}
		certificate = rest[issuer]
	}
}

const pkcs8Block = "PRIVATE KEY"

// keyBlocks are the types of the PEM blocks with a supported key.
var keyBlocks = []string{"ENCRYPTED PRIVATE KEY", pkcs8Block, "RSA PRIVATE KEY", "EC PRIVATE KEY"}

// keyFormats ends the messages about keys in another format.
const keyFormats = "supported keys are PEM in PKCS #8, PKCS #1 or SEC 1, not encrypted, or encrypted in PKCS #8 (PBES2) or with legacy PEM encryption"

// privateKey returns the first private key of the blocks, decrypted with the passphrase if needed.
func privateKey(blocks []*pem.Block, passphrase string) (crypto.PrivateKey, error) {
	i := slices.IndexFunc(blocks, func(block *pem.Block) bool { return slices.Contains(keyBlocks, block.Type) })
	if i < 0 {
		return nil, invalid(settingKey, "there is no key in it; %s", keyFormats)
	}
	block := blocks[i]
	// Java's tools and OpenSSL before 1.0 write the encryption of RFC 1421. Go can read it and marks the
	// functions as deprecated.
	isPKCS8, isLegacy := block.Type == "ENCRYPTED PRIVATE KEY", x509.IsEncryptedPEMBlock(block) //nolint:staticcheck // as above
	switch {
	case (isPKCS8 || isLegacy) && passphrase == "":
		return nil, missing("client_key_passphrase", "Passphrase of the client key not set", "the private key is encrypted. Set tls.client_key_passphrase")
	case isPKCS8:
		return decryptPKCS8(block.Bytes, passphrase)
	case isLegacy:
		return decryptLegacy(block, passphrase)
	}
	key, err := parseKey(block.Type, block.Bytes)
	if err != nil {
		return nil, invalid(settingKey, "it cannot be read: %w; %s", err, keyFormats)
	}
	return key, nil
}

func decryptPKCS8(der []byte, passphrase string) (key crypto.PrivateKey, err error) {
	if err := declaredCost(der).check(); err != nil {
		return nil, invalid(settingKey, "the encrypted key %w", err)
	}

	// The library panics if the initialization vector or the data do not have the size of whole blocks.
	defer func() {
		if recover() != nil {
			key, err = nil, invalid(settingKey, "the encrypted key is damaged. Copy it again")
		}
	}()
	key, err = pkcs8.ParsePKCS8PrivateKey(der, []byte(passphrase))
	switch {
	case err != nil && strings.Contains(err.Error(), "supported"):
		return nil, invalid(settingKey, "its encryption is not supported: %w; %s", err, keyFormats)
	case err != nil:
		return nil, passphraseInvalid(err, passphrase)
	}
	return key, nil
}

func decryptLegacy(block *pem.Block, passphrase string) (crypto.PrivateKey, error) {
	der, err := x509.DecryptPEMBlock(block, []byte(passphrase)) //nolint:staticcheck // see privateKey
	if err != nil {
		return nil, passphraseInvalid(err, passphrase)
	}
	// A wrong passphrase may decrypt to bytes that are not a key.
	key, err := parseKey(block.Type, der)
	if err != nil {
		return nil, passphraseInvalid(err, passphrase)
	}
	return key, nil
}

func parseKey(blockType string, der []byte) (crypto.PrivateKey, error) {
	switch blockType {
	case "RSA PRIVATE KEY":
		return x509.ParsePKCS1PrivateKey(der)
	case "EC PRIVATE KEY":
		return x509.ParseECPrivateKey(der)
	default:
		return x509.ParsePKCS8PrivateKey(der)
	}
}

// passphraseInvalid returns the error for a key that cannot be decrypted. A wrong passphrase and a
// broken key give the same errors.
func passphraseInvalid(err error, passphrase string) error {
	hint := ""
	if hasOuterSpace(passphrase) {
		hint = ", and it begins or ends with white space"
	}
	return invalid("client_key_passphrase", "it does not decrypt the client key%s: %w; %s", hint, err, keyFormats)
}

// hasOuterSpace reports whether a secret begins or ends with white space. Files and shells often add
// a line break, which is hard to see.
func hasOuterSpace(secret string) bool { return strings.TrimSpace(secret) != secret }
