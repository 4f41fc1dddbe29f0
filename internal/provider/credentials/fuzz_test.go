// SPDX-License-Identifier: MPL-2.0

package credentials

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// PEM text is a usable configuration or an error at its attribute, which shows no line of the text.
func FuzzPEM(f *testing.F) {
	files, err := filepath.Glob("testdata/*.pem")
	if err != nil || len(files) == 0 {
		f.Fatalf("No PEM files: %v", err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(string(text))
	}
	certificate, err := os.ReadFile("testdata/ec-certificate.pem")
	if err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if !strings.Contains(text, "-----BEGIN ") {
			t.Skip("the path of a file")
		}
		for setting, settings := range map[string]TLS{
			"ca_certificate": {CACertificate: text},
			"client_":        {ClientCertificate: string(certificate), ClientKey: text},
		} {
			config, err := settings.Config()
			var failed *SettingError
			switch {
			case err == nil && config.RootCAs == nil && config.GetClientCertificate == nil:
				t.Errorf("%s: no error, and nothing was read", setting)
			case err != nil && (!errors.As(err, &failed) || !strings.HasPrefix(failed.Setting, setting)):
				t.Errorf("%s: the error is about another attribute: %v", setting, err)
			case err != nil:
				for line := range strings.Lines(text) {
					if line = strings.TrimSpace(line); len(line) > 20 && !strings.HasPrefix(line, "-----") && strings.Contains(err.Error(), line) {
						t.Errorf("%s: the error shows the text: %v", setting, err)
					}
				}
			}
		}
	})
}
