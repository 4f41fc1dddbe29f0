// SPDX-License-Identifier: MPL-2.0

package transport

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/asn1"
	"encoding/hex"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// compound returns the DER of a set or a sequence, with the elements in the given order.
func compound(tag int, elements ...[]byte) []byte {
	return must(asn1.Marshal(asn1.RawValue{Tag: tag, IsCompound: true, Bytes: bytes.Join(elements, nil)}))
}

// attributeOf returns the DER of an attribute whose value has this ASN.1 type.
func attributeOf(oid string, tag int, value string) []byte {
	id := asn1.RawValue{Tag: asn1.TagOID, Bytes: must(must(x509.ParseOID(oid)).MarshalBinary())}
	return must(asn1.Marshal([]asn1.RawValue{id, {Tag: tag, Bytes: []byte(value)}}))
}

// subjectOf returns the DER of a name that has one attribute in each of its parts.
func subjectOf(attributes ...[]byte) []byte {
	var parts [][]byte
	for _, attribute := range attributes {
		parts = append(parts, compound(asn1.TagSet, attribute))
	}
	return compound(asn1.TagSequence, parts...)
}

func commonName(value string) []byte   { return attributeOf("2.5.4.3", asn1.TagUTF8String, value) }
func organization(value string) []byte { return attributeOf("2.5.4.10", asn1.TagUTF8String, value) }

type javaName struct {
	about   string
	subject []byte
	want    string
}

// javaNames returns subjects with the names that Java 25 gives them.
func javaNames() []javaName {
	const tagVisibleString, tagUniversalString = 26, 28
	printable := func(oid, value string) []byte { return attributeOf(oid, asn1.TagPrintableString, value) }
	domain := func(value string) []byte { return attributeOf("0.9.2342.19200300.100.1.25", asn1.TagIA5String, value) }
	typed := func(tag int, value string) []byte { return subjectOf(attributeOf("2.5.4.3", tag, value)) }
	text := func(value string) []byte { return subjectOf(commonName(value)) }
	onePart := func(attributes ...[]byte) []byte {
		return compound(asn1.TagSequence, compound(asn1.TagSet, attributes...))
	}
	own, shop := commonName("terraform"), organization("Shop")

	return []javaName{
		{"usual order", subjectOf(shop, own), "CN=terraform,O=Shop"},
		{"reverse order", subjectOf(own, shop), "O=Shop,CN=terraform"},
		{"address", subjectOf(printable("2.5.4.6", "DE"), printable("2.5.4.8", "Bavaria"), printable("2.5.4.7", "Munich"), printable("2.5.4.9", "Main St. 1")),
			"STREET=Main St. 1,L=Munich,ST=Bavaria,C=DE"},
		{"two units", subjectOf(printable("2.5.4.11", "IT"), own, printable("2.5.4.11", "Data")), "OU=Data,CN=terraform,OU=IT"},
		{"Active Directory", subjectOf(domain("example"), domain("shop"), own), "CN=terraform,DC=shop,DC=example"},
		{"user ID", subjectOf(attributeOf("0.9.2342.19200300.100.1.1", asn1.TagUTF8String, "tf")), "UID=tf"},
		{"empty subject", subjectOf(), ""},
		{"two values in a part", onePart(shop, own), "O=Shop+CN=terraform"},
		{"two unsorted values in a part", onePart(own, shop), "CN=terraform+O=Shop"},

		{"email address", subjectOf(own, attributeOf("1.2.840.113549.1.9.1", asn1.TagIA5String, "o@x.io")), "1.2.840.113549.1.9.1=#16066f40782e696f,CN=terraform"},
		{"title in UTF8String", subjectOf(attributeOf("2.5.4.12", asn1.TagUTF8String, "Ops"), own), "CN=terraform,2.5.4.12=#0c034f7073"},
		{"title in PrintableString", subjectOf(printable("2.5.4.12", "Ops"), own), "CN=terraform,2.5.4.12=#13034f7073"},
		{"organization identifier", subjectOf(printable("2.5.4.97", "DE-1")), "2.5.4.97=#130444452d31"},
		{"serial number and postal code", subjectOf(printable("2.5.4.5", "7"), printable("2.5.4.17", "8")), "2.5.4.17=#130138,2.5.4.5=#130137"},

		{"UTF8String", text("Müller 東京 😀"), "CN=Müller 東京 😀"},
		{"T61String", typed(asn1.TagT61String, "M\xfcller"), "CN=Müller"},
		{"T61String with UTF-8", typed(asn1.TagT61String, "Müller"), "CN=MÃ¼ller"},
		{"GeneralString", typed(asn1.TagGeneralString, "M\xfcller"), "CN=Müller"},
		{"BMPString", typed(asn1.TagBMPString, "\x00M\x00\xfc\x67\x71\x00,"), `CN=Mü東\,`},
		{"BMPString with a terminator", typed(asn1.TagBMPString, "\x00M\x00\x00"), `CN=M\00`},
		{"UniversalString", typed(tagUniversalString, "\x00\x00\x00M"), "CN=#1c040000004d"},
		{"VisibleString", typed(tagVisibleString, "M"), "CN=#1a014d"},
		{"NumericString", typed(asn1.TagNumericString, "1"), "CN=#120131"},

		{"special characters", text(`a=b#c+d,e"f\g<h>i;j`), `CN=a\=b\#c\+d\,e\"f\\g\<h\>i\;j`},
		{"leading number sign", text("#1"), `CN=\#1`},
		{"other punctuation", text("*.a/b'c:d@e"), "CN=*.a/b'c:d@e"},
		{"outer spaces", text("  a  b  "), `CN=\ \ a  b\ \ `},
		{"only spaces", text("   "), `CN=\ \ \ `},
		{"backslash before an outer space", text(`a\ `), `CN=a\\\ `},
		{"empty value", text(""), "CN="},
		{"NUL", text("\x00 a\x00b \x00"), `CN=\00 a\00b \00`},
		{"carriage returns", text("\r a\rb \r"), "CN=\\\r\\ a\rb\\ \\\r"},
		{"other white space", text("\n\ta\nb\u00a0"), "CN=\n\ta\nb\u00a0"},
	}
}

// certificateOf returns a self-signed certificate as Go parses it.
func certificateOf(subject []byte) *x509.Certificate {
	key, template := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)), &x509.Certificate{RawSubject: subject}
	return must(x509.ParseCertificate(must(x509.CreateCertificate(rand.Reader, template, template, key.Public(), key))))
}

// namesOf returns the names of a client that has logged in with this subject.
func namesOf(t *testing.T, subject []byte) []string {
	t.Helper()
	client := New(Options{})
	client.origin.Store(&origin{certificate: certificateOf(subject)})
	return client.Identity(t.Context()).Names
}

func TestOwnSubjectIsSpelledAsInJava(t *testing.T) {
	for _, c := range javaNames() {
		if got := namesOf(t, c.subject)[0]; got != c.want {
			t.Errorf("%s: got %q, want %q", c.about, got, c.want)
		}
	}
}

func TestExpectedNamesAreThoseOfJava(t *testing.T) {
	testbed.NeedsJava(t)
	java := "java"
	if home := os.Getenv("JAVA_HOME"); home != "" {
		java = filepath.Join(home, "bin", java)
	}
	if _, err := exec.LookPath(java); err != nil {
		t.Skip("did not run: Java is not installed")
	}

	cases, args := javaNames(), []string{"-XX:TieredStopAtLevel=1", filepath.Join("testdata", "Names.java")}
	for _, c := range cases {
		args = append(args, hex.EncodeToString(c.subject))
	}
	command := exec.CommandContext(t.Context(), java, args...)
	command.Stderr = t.Output()
	output, err := command.Output()
	lines := slices.Collect(strings.Lines(string(output)))
	if err != nil || len(lines) != len(cases) {
		t.Fatalf("Java printed %d of %d names: %v", len(lines), len(cases), err)
	}

	for i, c := range cases {
		if got := string(must(hex.DecodeString(strings.TrimSpace(lines[i])))); got != c.want {
			t.Errorf("%s: Java gives %q, and the table has %q. It needs Java 25 or later", c.about, got, c.want)
		}
	}
}

func TestShorterNamesHaveThePlainCommonName(t *testing.T) {
	title := attributeOf("2.5.4.12", asn1.TagUTF8String, "Ops")
	for common, want := range map[string][]string{
		"Terraform": {"Terraform", "CN=Terraform", "terraform"},
		"Doe, J=1":  {"Doe, J=1", "CN=Doe, J=1", "doe, j=1"},
	} {
		if got := namesOf(t, subjectOf(title, commonName(common)))[1:]; !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestRejectedCertificateIsSpelledAsInJava(t *testing.T) {
	own := certificateOf(subjectOf(attributeOf("2.5.4.12", asn1.TagUTF8String, "Ops"), commonName("a=b")))
	err := explainClientCertificate(&handshakeInfo{requested: true, own: own}, io.EOF)

	const name = `CN=a\=b,2.5.4.12=#0c034f7073`
	if want := "certificate of " + name + ", issued by " + name + " ("; !strings.Contains(err.Error(), want) {
		t.Errorf("got %q, want %q in it", err, want)
	}
}

// A server can send any bytes as the names of the CAs that it accepts.
func FuzzDistinguishedName(f *testing.F) {
	for _, c := range javaNames() {
		f.Add(c.subject)
		f.Add(c.subject[:len(c.subject)-1])
	}
	f.Add(subjectOf(commonName("\xff")))
	f.Add(subjectOf(attributeOf("2.5.4.3", asn1.TagBMPString, "\xd8\x00\x00")))

	f.Fuzz(func(t *testing.T, raw []byte) {
		if name := distinguishedName(raw); !utf8.ValidString(name) || strings.Contains(name, "\x00") {
			t.Errorf("The name is %q", name)
		}
	})
}
