// SPDX-License-Identifier: MPL-2.0

package credentials

import (
	"encoding/base64"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// fileWith returns the path of a new file.
func fileWith(t *testing.T, content string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestPEMIsReadAsEditorsAndShellsWriteIt(t *testing.T) {
	own, other, key := fixture(t, "ec-certificate"), fixture(t, "rsa-certificate"), fixture(t, "ec-pkcs8")
	want, err := TLS{CACertificate: own + other}.Config()
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("HOME", filepath.Dir(fileWith(t, own+other)))

	for name, bundle := range map[string]string{
		"byte order marks":     fileWith(t, "\ufeff"+own+"\ufeff"+other),
		"no line break":        strings.TrimSpace(own) + other,
		"home directory":       "~/file",
		"own certificate last": other + own,
	} {
		config, err := TLS{CACertificate: bundle, ClientCertificate: bundle, ClientKey: "\ufeff" + key}.Config()
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		sent, _ := config.GetClientCertificate(nil)
		if !config.RootCAs.Equal(want.RootCAs) || sent.Leaf.Subject.CommonName != "ec-client" {
			t.Errorf("%s: a CA is missing, or the client is %s", name, sent.Leaf.Subject)
		}
	}
}

func TestOtherFormsNameTheirCause(t *testing.T) {
	certificate, key := fixture(t, "ec-certificate"), fixture(t, "ec-pkcs8")
	encoded := base64.StdEncoding.EncodeToString([]byte(key))
	for cause, value := range map[string]string{
		"base64decode()":      encoded,
		"base64":              fileWith(t, encoded+"\n"),
		"spaces":              strings.ReplaceAll(key, "\n", " "),
		"carriage return":     strings.ReplaceAll(key, "\n", "\r"),
		"indented":            strings.ReplaceAll(key, "\n", "\n  "),
		"UTF-16":              fileWith(t, "\xff\xfe"+strings.Join(strings.Split(key, ""), "\x00")),
		"key in binary DER":   der(t, key),
		"empty":               fileWith(t, "\n"),
		"incomplete":          key[:100],
		"PKCS7":               strings.ReplaceAll(certificate, "CERTIFICATE", "PKCS7"),
		"TRUSTED CERTIFICATE": strings.ReplaceAll(certificate, "CERTIFICATE", "TRUSTED CERTIFICATE"),
		"JCEKS":               fileWith(t, "\xce\xce\xce\xce\x00\x00\x00\x02"),
		"JKS":                 fileWith(t, "\xfe\xed\xfe\xed\x00"),
		"PKCS #12":            fileWith(t, "\x30\x82\x04\x00\x02\x01\x03\x30"),
	} {
		for _, settings := range []TLS{{CACertificate: value}, {ClientCertificate: value, ClientKey: key}} {
			if _, err := settings.Config(); err == nil || !strings.Contains(err.Error(), cause) {
				t.Errorf("The error does not name %q: %v", cause, err)
			}
		}
	}
}
