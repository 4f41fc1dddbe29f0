// SPDX-License-Identifier: MPL-2.0

package credentials

import (
	"bytes"
	"cmp"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"regexp"
	"strings"
)

const certificateBlock = "CERTIFICATE"

// input is a setting with certificates or a key: PEM text, or the path of a PEM file or a keystore.
type input struct {
	setting, value string
	// passphrase opens a keystore. It is the value of passphraseSetting.
	passphraseSetting, passphrase string
}

// repairPEM removes the traces of editors and of cat that would make pem.Decode skip a block.
var repairPEM = strings.NewReplacer(byteOrderMark, "\n", "----------BEGIN ", "-----\n-----BEGIN ")

// read returns the certificates and keys as PEM blocks.
func (s input) read() (blocks []*pem.Block, isKeystore bool, err error) {
	content := []byte(s.value)
	if !strings.Contains(s.value, "-----BEGIN ") {
		if content, err = readFile(s.value); err != nil {
			if isTooLarge(err) {
				return nil, false, invalid(s.setting, "%w", err)
			}
			if reason := explainBase64(s.value); reason != "" {
				return nil, false, invalid(s.setting, "%s", reason)
			}
			return nil, false, invalid(s.setting, "it is neither PEM text nor a file that can be read: %w", err)
		}
	}

	switch {
	case isJKS(content):
		blocks, err = s.readJKS(content)
		return blocks, true, err
	case isPKCS12(content):
		blocks, err = s.readPKCS12(content)
		return blocks, true, err
	}

	for block, rest := pem.Decode([]byte(repairPEM.Replace(string(content)))); block != nil; block, rest = pem.Decode(rest) {
		blocks = append(blocks, block)
	}
	if len(blocks) == 0 {
		return nil, false, invalid(s.setting, "there is no PEM block in it: %s", explainNoPEM(content))
	}
	return blocks, false, nil
}

// certificates returns the certificates of the blocks, at least one. It skips those that Go cannot read,
// because bundles of operating systems have some, for example with a negative serial number.
func (s input) certificates(blocks []*pem.Block) ([]*x509.Certificate, error) {
	var all []*x509.Certificate
	reason := "there is no certificate in it"
	for _, block := range blocks {
		switch block.Type {
		case certificateBlock:
			if certificate, err := x509.ParseCertificate(block.Bytes); err != nil {
				reason = "no certificate in it can be read: " + err.Error()
			} else {
				all = append(all, certificate)
			}
		case "PKCS7":
			reason = "it has a PKCS7 block (.p7b), which openssl pkcs7 -print_certs -in FILE turns into certificates"
		case "TRUSTED CERTIFICATE":
			reason = "it has a TRUSTED CERTIFICATE block, which openssl x509 -in FILE turns into a plain certificate"
		case "CERTIFICATE REQUEST", "NEW CERTIFICATE REQUEST":
			reason = "it has a CERTIFICATE REQUEST block. Use the certificate that the CA issued for this request"
		}
	}

	if len(all) == 0 {
		return nil, invalid(s.setting, "%s", reason)
	}
	return all, nil
}

// pemMistakes are the common ways to damage PEM text. The first match counts.
var pemMistakes = []struct {
	pattern *regexp.Regexp
	reason  string
}{
	{regexp.MustCompile(`^\s*$`), "it is empty"},
	{regexp.MustCompile(`-\x00B\x00E\x00G\x00I\x00N`), "it is encoded in UTF-16. Save it as UTF-8"},
	{regexp.MustCompile(`-----(\\r)?\\n`), `its lines end with the two characters \n in place of line breaks`},
	{regexp.MustCompile(`(?m)^[ \t]+-----(BEGIN|END) `), "its lines are indented, for example by a heredoc that begins with << instead of <<-"},
	{regexp.MustCompile(`-----\r[^\n]`), "its lines end with a carriage return alone. Save it with the line breaks of Unix or Windows"},
	{regexp.MustCompile(`BEGIN [A-Z0-9 ]+----- *\S`), "its line breaks are missing or have become spaces, for example in a shell variable without quotes"},
	{regexp.MustCompile(`-----(BEGIN|END) `), "the text from BEGIN to END is incomplete or damaged. Copy it again"},
}

// explainNoPEM returns why content has no PEM block.
func explainNoPEM(content []byte) string {
	if _, err := x509.ParseCertificate(content); err == nil {
		return "it is a certificate in binary DER, which openssl x509 -inform der -in FILE turns into PEM"
	}
	for _, blockType := range keyBlocks {
		if _, err := parseKey(blockType, content); err == nil {
			return "it is a key in binary DER, which openssl pkey -inform der -in FILE -out NEW_FILE turns into PEM"
		}
	}
	if bytes.HasPrefix(content, []byte(magicJCEKS)) {
		return "it is a JCEKS keystore, which keytool -importkeystore -deststoretype PKCS12 -srckeystore FILE -destkeystore NEW_FILE converts"
	}

	for _, mistake := range pemMistakes {
		if mistake.pattern.Match(content) {
			return mistake.reason
		}
	}
	return cmp.Or(explainBase64(string(content)), "the supported formats are PEM, PKCS #12 and JKS")
}

// explainBase64 describes a file in base64, which is the form of Kubernetes secrets. It returns an empty
// text for other values.
func explainBase64(text string) string {
	decoded, _ := base64.StdEncoding.DecodeString(strings.TrimSpace(text)) // the beginning is enough
	switch {
	case bytes.Contains(decoded, []byte("-----BEGIN ")):
		return "it is PEM text encoded in base64. Decode it with base64decode() or base64 -d"
	case isJKS(decoded) || isPKCS12(decoded):
		return "it is a keystore encoded in base64. Decode it to a file with base64 -d, and set the path of the file"
	}
	return ""
}
