// SPDX-License-Identifier: MPL-2.0

package credentials

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed/certs"
)

// passphrase decrypts the keys in testdata, which OpenSSL 3.0 wrote.
const passphrase = "canary-passphrase"

func fixture(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", name+".pem"))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// The provider reads keys in all common formats, encrypted or not, as text and as a path.
func TestClientKeysInAllCommonFormatsAreRead(t *testing.T) {
	for key, opens := range map[string]string{
		"ec-sec1": "", "ec-pkcs8": "", "ec-pkcs8-pbkdf2": passphrase, "ec-pkcs8-scrypt": passphrase, "ec-pkcs8-des3": passphrase,
		"ec-legacy": passphrase, "rsa-pkcs1": "", "rsa-legacy": passphrase, "rsa-pkcs8": passphrase,
	} {
		t.Run(key, func(t *testing.T) {
			kind, _, _ := strings.Cut(key, "-")
			for _, settings := range []TLS{
				{ClientCertificate: fixture(t, kind+"-certificate"), ClientKey: fixture(t, key), ClientKeyPassphrase: opens},
				{ClientCertificate: "testdata/" + kind + "-certificate.pem", ClientKey: "testdata/" + key + ".pem", ClientKeyPassphrase: opens},
			} {
				config, err := settings.Config()
				if err != nil {
					t.Fatal(err)
				}
				certificate, err := config.GetClientCertificate(nil)
				if err != nil {
					t.Fatal(err)
				}
				if got := certificate.Leaf.Subject.CommonName; got != kind+"-client" {
					t.Errorf("The certificate is %s's", got)
				}
			}
		})
	}
}

// A value that cannot be used is an error at its attribute. The error gives the reason and shows no
// secret.
func TestInvalidTLSSettingIsNamedWithoutSecrets(t *testing.T) {
	certificate := fixture(t, "ec-certificate")
	body := strings.Join(strings.Split(fixture(t, "ec-pkcs8"), "\n")[1:3], "")
	for name, c := range map[string]struct {
		settings      TLS
		setting, want string
	}{
		"no file":              {TLS{CACertificate: "no/such/file.pem"}, "ca_certificate", "it is neither PEM text nor a file that can be read: no such file or directory"},
		"no PEM":               {TLS{CACertificate: "tls.go"}, "ca_certificate", "there is no PEM block in it"},
		"PEM in one line":      {TLS{CACertificate: strings.ReplaceAll(certificate, "\n", `\n`)}, "ca_certificate", `there is no PEM block in it: its lines end with the two characters \n`},
		"indented PEM":         {TLS{CACertificate: "  " + strings.ReplaceAll(certificate, "\n", "\n  ")}, "ca_certificate", "there is no PEM block in it: its lines are indented"},
		"DER":                  {TLS{CACertificate: der(t, certificate)}, "ca_certificate", "there is no PEM block in it: it is a certificate in binary DER"},
		"a key as CA":          {TLS{CACertificate: fixture(t, "ec-pkcs8")}, "ca_certificate", "there is no certificate in it"},
		"a broken CA":          {TLS{CACertificate: "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"}, "ca_certificate", "no certificate in it can be read: "},
		"no key":               {TLS{ClientCertificate: certificate}, "client_key", "a client certificate is set without its private key"},
		"no certificate":       {TLS{ClientKey: fixture(t, "ec-pkcs8")}, "client_certificate", "a client key is set without its certificate"},
		"key as certificate":   {TLS{ClientKey: fixture(t, "ec-pkcs8"), ClientCertificate: fixture(t, "ec-pkcs8")}, "client_certificate", "there is no certificate in it"},
		"certificate as key":   {TLS{ClientKey: certificate, ClientCertificate: certificate}, "client_key", "there is no key in it; supported keys are PEM in PKCS #8"},
		"another key":          {TLS{ClientKey: fixture(t, "rsa-pkcs1"), ClientCertificate: certificate}, "client_certificate", "it cannot be used with client_key"},
		"a key without header": {TLS{ClientKey: body, ClientCertificate: certificate}, "client_key", "it is neither PEM text nor a file"},
		"a broken key":         {TLS{ClientKey: "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n", ClientCertificate: certificate}, "client_key", "it cannot be read: "},
		"no passphrase":        {TLS{ClientKey: fixture(t, "ec-pkcs8-scrypt"), ClientCertificate: certificate}, "client_key_passphrase", "the private key is encrypted"},
		"no passphrase, PEM":   {TLS{ClientKey: fixture(t, "ec-legacy"), ClientCertificate: certificate}, "client_key_passphrase", "the private key is encrypted"},
		"wrong passphrase":     {TLS{ClientKey: fixture(t, "ec-pkcs8-pbkdf2"), ClientKeyPassphrase: "canary-wrong", ClientCertificate: certificate}, "client_key_passphrase", "it does not decrypt the client key: "},
		"blank passphrase":     {TLS{ClientKey: fixture(t, "ec-pkcs8-pbkdf2"), ClientKeyPassphrase: passphrase + "\n", ClientCertificate: certificate}, "client_key_passphrase", "the client key, and it begins or ends with white space: "},
		"wrong one for PEM":    {TLS{ClientKey: fixture(t, "rsa-legacy"), ClientKeyPassphrase: "canary-wrong", ClientCertificate: certificate}, "client_key_passphrase", "it does not decrypt the client key: "},
		"an old encryption":    {TLS{ClientKey: fixture(t, "ec-pkcs8-pbes1"), ClientKeyPassphrase: passphrase, ClientCertificate: certificate}, "client_key", "encrypted in PKCS #8 (PBES2)"},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := c.settings.Config()
			var failed *SettingError
			if !errors.As(err, &failed) || failed.Setting != c.setting || !strings.Contains(failed.Err.Error(), c.want) {
				t.Fatalf("got %v, want %s: %s", err, c.setting, c.want)
			}
			for _, secret := range []string{passphrase, "canary-wrong", body[:20]} {
				if strings.Contains(err.Error(), secret) {
					t.Errorf("%v shows %s", err, secret)
				}
			}
		})
	}
}

// der writes a certificate to a file in DER format and returns the path.
func der(t *testing.T, certificate string) string {
	t.Helper()
	block, _ := pem.Decode([]byte(certificate))
	path := filepath.Join(t.TempDir(), "ca.der")
	if err := os.WriteFile(path, block.Bytes, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// Bundles have old CAs that Go cannot read, for example with a negative serial number.
func TestABrokenCAInABundleIsIgnored(t *testing.T) {
	authority, err := certs.NewAuthority("readable")
	if err != nil {
		t.Fatal(err)
	}
	const broken = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"
	config, err := TLS{CACertificate: broken + string(authority.PEM()) + broken}.Config()
	if err != nil || !config.RootCAs.Equal(authority.Pool()) {
		t.Errorf("the other CA is not trusted: %v", err)
	}
}

// Each call reads the files again, so a renewed certificate is used by the next plan or apply.
func TestFilesAreReadEachTime(t *testing.T) {
	path := filepath.Join(t.TempDir(), "ca.pem")
	settings := TLS{CACertificate: path}
	for _, name := range []string{"first", "second"} {
		authority, err := certs.NewAuthority(name)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, authority.PEM(), 0o600); err != nil {
			t.Fatal(err)
		}
		config, err := settings.Config()
		if err != nil {
			t.Fatal(err)
		}
		if !config.RootCAs.Equal(authority.Pool()) {
			t.Errorf("The %s CA is not the only trusted one", name)
		}
		roots, err := settings.Roots()
		if err != nil {
			t.Fatal(err)
		}
		server, err := authority.Issue(certs.Request{})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := server.Certificate.Verify(x509.VerifyOptions{Roots: roots}); err != nil {
			t.Errorf("The %s CA is not trusted for other servers: %v", name, err)
		}
	}
}

// Other programs renew client certificates while a long apply is in progress.
func TestNewConnectionsUseARenewedCertificate(t *testing.T) {
	authority, err := certs.NewAuthority("authority")
	if err != nil {
		t.Fatal(err)
	}
	server, err := authority.Issue(certs.Request{})
	if err != nil {
		t.Fatal(err)
	}
	var shown atomic.Value
	broker, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.TLS(&tls.Config{
		Certificates: []tls.Certificate{server.TLS()}, ClientAuth: tls.RequireAnyClientCert,
		VerifyConnection: func(state tls.ConnectionState) error {
			shown.Store(state.PeerCertificates[0].Subject.CommonName)
			return nil
		},
	}))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(broker.Close)
	dir := t.TempDir()
	settings := TLS{CACertificate: string(authority.PEM()), ClientCertificate: filepath.Join(dir, "client.pem"), ClientKey: filepath.Join(dir, "client.key")}
	write := func(path string, content []byte) {
		t.Helper()
		if err := os.WriteFile(path, content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	renew := func(name string) {
		t.Helper()
		client, err := authority.Issue(certs.Request{Client: true, CommonName: name})
		if err != nil {
			t.Fatal(err)
		}
		key, err := client.KeyPEM()
		if err != nil {
			t.Fatal(err)
		}
		write(settings.ClientCertificate, client.CertificatePEM())
		write(settings.ClientKey, key)
	}
	renew("first")
	config, err := settings.Config()
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		change func()
		want   string
	}{
		{func() {}, "first"},
		{func() { renew("second") }, "second"},
		{func() { write(settings.ClientKey, nil) }, "second"}, // a file that is being written
	} {
		step.change()
		client := kafkaapi.NewClient(kafkaapi.Options{BootstrapServers: broker.ListenAddrs(), TLS: config})
		if _, err := client.Cluster(t.Context()); err != nil {
			t.Error(err)
		}
		_ = client.Close()
		if got := shown.Load(); got != step.want {
			t.Errorf("the client sent the %s certificate, not the %s one", got, step.want)
		}
	}
}
