// SPDX-License-Identifier: MPL-2.0

package credentials

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"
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

// If a token endpoint quotes the client secret, in any form that the request had, the error does not.
func FuzzClientSecret(f *testing.F) {
	for _, rest := range []string{"", "\n", " a\tb ", "+/=%41&"} {
		f.Add("terraform", rest, "Unknown secret ", ".")
	}
	f.Fuzz(func(t *testing.T, id, rest, before, after string) {
		const canary = "canary-"
		if strings.Contains(fmt.Sprintf("%s %q", before+after, id), canary) {
			t.Skip("did not run: other text looks like the secret")
		}
		secret := canary + rest
		source := clientCredentials{config: clientcredentials.Config{ClientID: id, ClientSecret: secret}}
		header := base64.StdEncoding.EncodeToString([]byte(url.QueryEscape(id) + ":" + url.QueryEscape(secret)))

		for _, quoted := range []string{secret, strings.TrimSpace(secret), url.QueryEscape(secret), header} {
			err := source.explain(t.Context(), &oauth2.RetrieveError{
				Response:         &http.Response{StatusCode: http.StatusUnauthorized},
				ErrorDescription: before + " " + quoted + " " + after,
			})
			isElsewhere := strings.Contains(id+" "+before+" "+after, header)
			if strings.Contains(err.Error(), canary) || strings.Contains(err.Error(), header) && !isElsewhere {
				t.Errorf("The error shows the secret %q: %v", secret, err)
			}
		}
	})
}
