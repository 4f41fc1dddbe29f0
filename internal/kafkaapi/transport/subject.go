// SPDX-License-Identifier: MPL-2.0

package transport

import (
	"cmp"
	"encoding/asn1"
	"fmt"
	"maps"
	"slices"
	"strings"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
)

// attributeKeywords has the only attributes that Java names, by their OID.
var attributeKeywords = map[string]string{
	"2.5.4.3": "CN", "2.5.4.6": "C", "2.5.4.7": "L", "2.5.4.8": "ST", "2.5.4.9": "STREET", "2.5.4.10": "O", "2.5.4.11": "OU",
	"0.9.2342.19200300.100.1.1": "UID", "0.9.2342.19200300.100.1.25": "DC",
}

// AttributeKeywords returns the only attributes that Kafka names in the name of a certificate, sorted.
func AttributeKeywords() []string { return slices.Sorted(maps.Values(attributeKeywords)) }

// EmailAttribute returns an email address as Kafka spells it in the name of a certificate. Only one in ASCII has a spelling.
func EmailAttribute(address string) (text string, ok bool) {
	der, err := asn1.MarshalWithParams(address, "ia5")
	if err != nil {
		return "", false
	}
	return attributeText("1.2.840.113549.1.9.1", asn1.RawValue{FullBytes: der}), true
}

// stringEncodings has the only ASN.1 types that Java 25 shows as text, by their first byte in DER.
var stringEncodings = map[byte]encoding.Encoding{
	asn1.TagUTF8String:      unicode.UTF8,
	asn1.TagPrintableString: charmap.ISO8859_1,
	asn1.TagT61String:       charmap.ISO8859_1,
	asn1.TagIA5String:       charmap.ISO8859_1,
	asn1.TagGeneralString:   charmap.ISO8859_1,
	asn1.TagBMPString:       unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM),
}

// attributeSET is one part of a distinguished name. Package asn1 needs the suffix SET.
type attributeSET []struct {
	Type  asn1.ObjectIdentifier
	Value asn1.RawValue
}

// distinguishedName spells a name in DER as Kafka does, with Java's X500Principal.getName (RFC 2253).
// ACLs match only that spelling, and the one of package pkix differs.
func distinguishedName(raw []byte) string {
	var sets []attributeSET
	if _, err := asn1.Unmarshal(raw, &sets); err != nil {
		return "an unreadable name"
	}

	var parts []string
	for _, set := range slices.Backward(sets) {
		var attributes []string
		for _, attribute := range set {
			attributes = append(attributes, attributeText(attribute.Type.String(), attribute.Value))
		}
		parts = append(parts, strings.Join(attributes, "+"))
	}
	return strings.Join(parts, ",")
}

// attributeText returns TYPE=VALUE. Unless Java knows both types, the value is its DER in hex.
func attributeText(oid string, value asn1.RawValue) string {
	keyword, charset := attributeKeywords[oid], stringEncodings[value.FullBytes[0]]
	if keyword == "" || charset == nil {
		return fmt.Sprintf("%s=#%x", cmp.Or(keyword, oid), value.FullBytes)
	}

	text, _ := charset.NewDecoder().Bytes(value.Bytes) // These decoders replace invalid bytes, and never fail.
	return keyword + "=" + escapeValue(string(text))
}

// escapeValue escapes special characters, NUL, and all outer spaces and carriage returns.
func escapeValue(text string) string {
	start, end := len(text)-len(strings.TrimLeft(text, " \r")), len(strings.TrimRight(text, " \r"))

	var escaped strings.Builder
	for i, r := range text {
		if i < start || i >= end || strings.ContainsRune(`,=+<>#;"\`, r) {
			escaped.WriteByte('\\')
		}
		escaped.WriteRune(r)
	}
	return strings.ReplaceAll(escaped.String(), "\x00", `\00`)
}
