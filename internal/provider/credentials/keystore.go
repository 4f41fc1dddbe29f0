// SPDX-License-Identifier: MPL-2.0

package credentials

import (
	"bytes"
	"crypto/sha1"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"slices"
	"strings"

	"github.com/pavlo-v-chernykh/keystore-go/v4"
	"software.sslmate.com/src/go-pkcs12"
)

// The first bytes of Java's own formats.
const (
	magicJKS   = "\xfe\xed\xfe\xed"
	magicJCEKS = "\xce\xce\xce\xce"
)

// copyOneKey is the remedy for a keystore with several keys.
const copyOneKey = "Copy one to a new file with keytool -importkeystore -srcalias ALIAS -srckeystore FILE -destkeystore NEW_FILE"

func isJKS(content []byte) bool { return bytes.HasPrefix(content, []byte(magicJKS)) }

// isPKCS12 reports whether content is an ASN.1 sequence that begins with version 3 and another sequence
// (RFC 7292, section 4). The length before them has up to five bytes.
func isPKCS12(content []byte) bool {
	return len(content) > 0 && content[0] == 0x30 && bytes.Contains(content[:min(len(content), 10)], []byte{2, 1, 3, 0x30})
}

// readPKCS12 returns the content of a keystore with one key, or of a truststore.
func (s input) readPKCS12(content []byte) ([]*pem.Block, error) {
	if err := declaredCost(content).check(); err != nil {
		return nil, invalid(s.setting, "the PKCS #12 file %w", err)
	}

	var blocks []*pem.Block
	key, first, certificates, err := pkcs12.DecodeChain(content, s.passphrase)
	switch {
	case errors.Is(err, pkcs12.ErrIncorrectPassword):
		return nil, s.wrongPassphrase("PKCS #12")
	case err != nil && s.setting != settingCA && strings.Contains(err.Error(), "exactly one key bag"): // The library has no error value for this.
		return nil, invalid(s.setting, "the PKCS #12 file has several keys. List them with keytool -list -keystore FILE. %s", copyOneKey)
	case err != nil:
		var asTruststore error
		if certificates, asTruststore = pkcs12.DecodeTrustStore(content, s.passphrase); asTruststore != nil {
			return nil, invalid(s.setting, "the PKCS #12 file is neither a keystore with one key (%w) nor a truststore of Java (%w). "+
				"Convert it to PEM with openssl pkcs12 -in FILE -out NEW_FILE", err, asTruststore)
		}
	default:
		der, err := x509.MarshalPKCS8PrivateKey(key)
		if err != nil {
			return nil, invalid(s.setting, "%w", err)
		}
		blocks = []*pem.Block{{Type: pkcs8Block, Bytes: der}, {Type: certificateBlock, Bytes: first.Raw}}
	}

	for _, certificate := range certificates {
		blocks = append(blocks, &pem.Block{Type: certificateBlock, Bytes: certificate.Raw})
	}
	return blocks, nil
}

// readJKS returns the certificates of a JKS file, or its key if that is the setting.
func (s input) readJKS(content []byte) ([]*pem.Block, error) {
	store := keystore.New(keystore.WithOrderedAliases(), keystore.WithCaseExactAliases())
	unread := bytes.NewReader(content)
	err := store.Load(unread, []byte(s.passphrase))
	if err != nil && strings.Contains(err.Error(), "invalid digest") { // The library has no error value for this.
		if s.passphrase != "" || s.setting != settingCA { // Java also reads a truststore without its passphrase.
			return nil, s.wrongPassphrase("JKS")
		}
		err = store.Load(bytes.NewReader(withoutPassphrase(content[:len(content)-unread.Len()])), nil)
	}
	if err != nil {
		return nil, invalid(s.setting, "the JKS file is damaged: %w. Copy it again as a binary file", err)
	}
	if s.setting == settingKey {
		return s.keyOfJKS(store)
	}

	var blocks []*pem.Block
	for _, alias := range store.Aliases() {
		certificates, _ := store.GetPrivateKeyEntryCertificateChain(alias) // none for a trusted certificate
		if trusted, err := store.GetTrustedCertificateEntry(alias); err == nil {
			certificates = append(certificates, trusted.Certificate)
		}
		for _, certificate := range certificates {
			blocks = append(blocks, &pem.Block{Type: certificateBlock, Bytes: certificate.Content})
		}
	}
	return blocks, nil
}

// withoutPassphrase returns a complete JKS file with the digest of the empty passphrase, because the library always checks it.
func withoutPassphrase(file []byte) []byte {
	entries := file[:len(file)-sha1.Size]
	digest := sha1.Sum(slices.Concat([]byte("Mighty Aphrodite"), entries)) // the format fixes both the hash and this text
	return slices.Concat(entries, digest[:])
}

// keyOfJKS returns the only key. With several keys, the principal would be a guess.
func (s input) keyOfJKS(store keystore.KeyStore) ([]*pem.Block, error) {
	aliases := slices.DeleteFunc(store.Aliases(), func(alias string) bool { return !store.IsPrivateKeyEntry(alias) })
	switch {
	case len(aliases) == 0:
		return nil, invalid(s.setting, "the JKS file is a truststore without a key. Set the path of the keystore")
	case len(aliases) > 1:
		return nil, invalid(s.setting, "the JKS file has the keys %q. %s", aliases, copyOneKey)
	}

	entry, err := store.GetPrivateKeyEntry(aliases[0], []byte(s.passphrase))
	if err != nil {
		return nil, invalid(s.passphraseSetting, "it opens the JKS file, but not the key %q. "+
			"Give the key the same passphrase with keytool -keypasswd -alias ALIAS -keystore FILE", aliases[0])
	}
	return []*pem.Block{{Type: pkcs8Block, Bytes: entry.PrivateKey}}, nil
}

func (s input) wrongPassphrase(format string) error {
	switch {
	case s.passphrase == "":
		return missing(s.passphraseSetting, "Passphrase of the keystore not set", "the %s file needs a passphrase. Set tls.%s", format, s.passphraseSetting)
	case hasOuterSpace(s.passphrase):
		return invalid(s.passphraseSetting, "it does not open the %s file, and it begins or ends with white space", format)
	}
	return invalid(s.passphraseSetting, "it does not open the %s file, or the file is damaged", format)
}
