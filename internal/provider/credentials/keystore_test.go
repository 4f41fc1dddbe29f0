// SPDX-License-Identifier: MPL-2.0

package credentials

import (
	"bytes"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/pem"
	"errors"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/pavlo-v-chernykh/keystore-go/v4"
	"software.sslmate.com/src/go-pkcs12"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// fixtureDER returns the content of the first block of a PEM file in testdata.
func fixtureDER(name string) []byte {
	block, _ := pem.Decode(must(os.ReadFile(filepath.Join("testdata", name+".pem"))))
	return block.Bytes
}

// pkcs12Keystore returns a keystore with the key and the certificate of ec-client.
func pkcs12Keystore(encoder *pkcs12.Encoder, password string) []byte {
	key, certificate := must(x509.ParsePKCS8PrivateKey(fixtureDER("ec-pkcs8"))), must(x509.ParseCertificate(fixtureDER("ec-certificate")))
	return must(encoder.Encode(key, certificate, nil, password))
}

func jksKeystore() []byte {
	store, certificate := keystore.New(), keystore.Certificate{Type: "X509", Content: fixtureDER("ec-certificate")}
	key := keystore.PrivateKeyEntry{CreationTime: time.Unix(0, 0), PrivateKey: fixtureDER("ec-pkcs8"), CertificateChain: []keystore.Certificate{certificate}}

	var content bytes.Buffer
	err := errors.Join(
		store.SetPrivateKeyEntry("client", key, []byte(passphrase)),
		store.SetTrustedCertificateEntry("ca", keystore.TrustedCertificateEntry{CreationTime: time.Unix(0, 0), Certificate: certificate}),
		store.Store(&content, []byte(passphrase)))
	return must(content.Bytes(), err)
}

// sequence returns the DER of a sequence of encoded elements.
func sequence(elements ...[]byte) []byte {
	return must(asn1.Marshal(asn1.RawValue{Tag: asn1.TagSequence, IsCompound: true, Bytes: bytes.Join(elements, nil)}))
}

func octets(n int) []byte  { return must(asn1.Marshal(make([]byte, n))) }
func integer(n int) []byte { return must(asn1.Marshal(n)) }

func algorithm(parameters []byte, id ...int) []byte {
	return must(asn1.Marshal(pkix.AlgorithmIdentifier{Algorithm: id, Parameters: asn1.RawValue{FullBytes: parameters}}))
}

func pbkdf2With(iterations int) []byte {
	return algorithm(sequence(octets(8), integer(iterations)), 1, 2, 840, 113549, 1, 5, 12)
}

func scryptWith(n, r, p int) []byte {
	return algorithm(sequence(octets(8), integer(n), integer(r), integer(p)), 1, 3, 6, 1, 4, 1, 11591, 4, 11)
}

// encryptedKey returns a key in PKCS #8 that declares AES-256, with zeros in place of its data.
func encryptedKey(derivation []byte, ivSize, dataSize int) []byte {
	cipher := algorithm(octets(ivSize), 2, 16, 840, 1, 101, 3, 4, 1, 42)
	return sequence(algorithm(sequence(derivation, cipher), 1, 2, 840, 113549, 1, 5, 13), octets(dataSize))
}

func encryptedKeyPEM(der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "ENCRYPTED PRIVATE KEY", Bytes: der})
}

// withMACIterations returns a keystore whose MAC declares another number of iterations.
func withMACIterations(content []byte, iterations int) []byte {
	var file struct {
		Version, Content asn1.RawValue
		MAC              struct {
			Digest, Salt asn1.RawValue
			Iterations   int `asn1:"optional"`
		}
	}
	must(asn1.Unmarshal(content, &file))
	file.MAC.Iterations = iterations
	return must(asn1.Marshal(file))
}

// allocatedBy returns the bytes that the process allocates during a call.
func allocatedBy(call func()) uint64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	call()
	runtime.ReadMemStats(&after)
	return after.TotalAlloc - before.TotalAlloc
}

func TestKeystoresAreRead(t *testing.T) {
	for name, content := range map[string][]byte{
		"JKS":    jksKeystore(),
		"AES":    pkcs12Keystore(pkcs12.Modern2023, passphrase),
		"PBMAC1": pkcs12Keystore(pkcs12.Modern2026, passphrase),
		"3DES":   pkcs12Keystore(pkcs12.LegacyDES, passphrase),
	} {
		path := fileWith(t, string(content))
		config, err := TLS{ClientCertificate: path, ClientKey: path, ClientKeyPassphrase: passphrase}.Config()
		if err != nil {
			t.Errorf("%s: %v", name, err)
		} else if client := must(config.GetClientCertificate(nil)).Leaf.Subject; client.CommonName != "ec-client" {
			t.Errorf("%s: the client is %s", name, client)
		}
	}
}

func TestJKSTruststoreNeedsNoPassphrase(t *testing.T) {
	want := x509.NewCertPool()
	want.AddCert(must(x509.ParseCertificate(fixtureDER("ec-certificate"))))

	for _, appended := range []string{"", "\n"} {
		config, err := TLS{CACertificate: fileWith(t, string(jksKeystore())+appended)}.Config()
		if err != nil || !config.RootCAs.Equal(want) {
			t.Errorf("With %q at its end, the truststore is not read: %v", appended, err)
		}
	}
}

// Java's keytool wrote the file, with the aliases "plan" and "apply". After a conversion to PEM, the
// provider would log in with the first key.
func TestPKCS12WithSeveralKeysAsksForAnAlias(t *testing.T) {
	const path = "testdata/two-keys.p12"

	for _, certificate := range []string{path, "testdata/ec-certificate.pem"} {
		_, err := TLS{ClientCertificate: certificate, ClientKey: path, ClientKeyPassphrase: passphrase}.Config()
		if err == nil || strings.Contains(err.Error(), "PEM") || !strings.Contains(err.Error(), "keytool -importkeystore -srcalias ALIAS") {
			t.Errorf("With the certificate of %s: %v", certificate, err)
		}
	}

	// A copy of one key would lack the trusted certificates.
	if _, err := (TLS{CACertificate: path, CAPassphrase: passphrase}).Config(); err == nil || !strings.Contains(err.Error(), "Convert it to PEM") {
		t.Errorf("As a truststore: %v", err)
	}
}

// The libraries would panic on these keys, take all memory, or compute for hours.
func TestDamagedKeysAndKeystoresAreErrors(t *testing.T) {
	flipped := pkcs12Keystore(pkcs12.Modern2023, passphrase)
	flipped[len(flipped)/2] ^= 1

	for name, c := range map[string]struct {
		content []byte
		want    string
	}{
		"short IV":              {encryptedKeyPEM(encryptedKey(pbkdf2With(1), 15, 32)), "client_key: the encrypted key is damaged"},
		"incomplete block":      {encryptedKeyPEM(encryptedKey(pbkdf2With(1), 16, 31)), "client_key: the encrypted key is damaged"},
		"iterations of a key":   {encryptedKeyPEM(encryptedKey(pbkdf2With(10_000_001), 16, 32)), "client_key: the encrypted key declares more than 10,000,000 iterations"},
		"memory of scrypt":      {encryptedKeyPEM(encryptedKey(scryptWith(1<<18, 9, 1), 16, 32)), "client_key: the encrypted key declares more than 256 MiB"},
		"rounds of scrypt":      {encryptedKeyPEM(encryptedKey(scryptWith(1<<14, 8, 17), 16, 32)), "client_key: the encrypted key declares more than 256 MiB"},
		"iterations of the MAC": {withMACIterations(pkcs12Keystore(pkcs12.Modern2023, passphrase), 10_000_001), "client_key: the PKCS #12 file declares more than 10,000,000 iterations"},
		"changed byte":          {flipped, "it does not open the PKCS #12 file, or the file is damaged"},
		"entries of JKS":        {[]byte(magicJKS + "\x00\x00\x00\x02\xff\xff\xff\xff"), "client_key: the JKS file is damaged"},
		"length in JKS":         {[]byte(magicJKS + "\x00\x00\x00\x02\x00\x00\x00\x01\x00\x00\x00\x01\x00\x00timetime\xff\xff\xff\xff"), "client_key: the JKS file is damaged"},
	} {
		t.Run(name, func(t *testing.T) {
			settings := TLS{ClientCertificate: fixture(t, "ec-certificate"), ClientKey: fileWith(t, string(c.content)), ClientKeyPassphrase: passphrase}
			if _, err := settings.Config(); err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("got %v, want %q", err, c.want)
			}
		})
	}
}

// A keystore or an encrypted key is a usable configuration, or an error at an attribute that shows no passphrase.
// Either takes little memory.
func FuzzKeystore(f *testing.F) {
	certificate := must(x509.ParseCertificate(fixtureDER("ec-certificate")))
	for _, encoder := range []*pkcs12.Encoder{pkcs12.Modern2023, pkcs12.Modern2026, pkcs12.LegacyDES, pkcs12.LegacyRC2} {
		f.Add(pkcs12Keystore(encoder.WithIterations(2), passphrase), true)
		f.Add(must(encoder.WithIterations(2).EncodeTrustStore([]*x509.Certificate{certificate}, passphrase)), true)
	}
	f.Add(pkcs12Keystore(pkcs12.Passwordless, ""), false) // Without a MAC, changes reach the inner parsers.
	f.Add(withMACIterations(pkcs12Keystore(pkcs12.LegacyDES, passphrase), math.MaxInt32), true)
	f.Add(jksKeystore(), true)
	f.Add(jksKeystore(), false)
	f.Add(encryptedKey(pbkdf2With(2), 16, 32), true)
	f.Add(encryptedKey(scryptWith(2, 1, 1), 16, 32), true)
	path := filepath.Join(f.TempDir(), "keystore")

	f.Fuzz(func(t *testing.T, content []byte, hasPassphrase bool) {
		if cost := declaredCost(content); cost.check() == nil && (cost.iterations > 5000 || cost.scryptBytes > 1<<20) {
			t.Skip("did not run: within the limits, but slow")
		}
		if err := os.WriteFile(path, content, 0o600); err != nil {
			t.Fatal(err)
		}
		opens := ""
		if hasPassphrase {
			opens = passphrase
		}

		for _, settings := range []TLS{
			{CACertificate: path, CAPassphrase: opens},
			{ClientCertificate: path, ClientKey: path, ClientKeyPassphrase: opens},
			{ClientCertificate: "testdata/ec-certificate.pem", ClientKey: string(encryptedKeyPEM(content)), ClientKeyPassphrase: opens},
		} {
			var err error
			if size := allocatedBy(func() { _, err = settings.Config() }); size > 32<<20+1000*uint64(len(content)) {
				t.Errorf("%d bytes took %d bytes of memory", len(content), size)
			}
			if _, isAtSetting := errors.AsType[*SettingError](err); err != nil && !isAtSetting {
				t.Errorf("The error names no attribute: %v", err)
			}
			if err != nil && strings.Contains(err.Error(), passphrase) && !bytes.Contains(content, []byte(passphrase)) {
				t.Errorf("The error shows the passphrase: %v", err)
			}
		}
	})
}
