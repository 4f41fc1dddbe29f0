// SPDX-License-Identifier: MPL-2.0

package configset

import (
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// Redacted replaces a secret in a text.
const Redacted = "(sensitive value)"

// shortestPart is the shortest part of a secret that is searched for on its own. Shorter ones occur
// by chance.
const shortestPart = 4

// Scrub removes secrets from a broker's message. Brokers quote a value as written, trimmed, parsed
// (5 for 05) or in part (one item of a list, one option of a JAAS entry), so Scrub removes all of
// these forms. It removes too much rather than too little.
func Scrub(text string, secrets []string) string {
	var forms []string
	for _, secret := range secrets {
		forms = append(forms, quotedForms(secret)...)
	}
	// Longest first, so that a form that contains another one is removed as a whole.
	slices.SortFunc(forms, func(a, b string) int { return len(b) - len(a) })
	var clean strings.Builder
	hiddenUntil := 0
	for i := range len(text) {
		// A form can begin inside another one and end after it.
		n := secretAt(text, i, forms)
		switch {
		case i < hiddenUntil:
		case n > 0:
			clean.WriteString(Redacted)
		default:
			clean.WriteByte(text[i])
		}
		hiddenUntil = max(hiddenUntil, i+n)
	}
	return clean.String()
}

// secretAt returns the length of the form that begins at position i of the text, or 0 if there is
// none.
func secretAt(text string, i int, forms []string) int {
	for _, form := range forms {
		if strings.HasPrefix(text[i:], form) && (len(form) >= shortestPart || standsAlone(text, i, i+len(form))) {
			return len(form)
		}
	}
	return 0
}

// standsAlone reports whether text[from:to] is not part of a longer word. A short form inside a
// word is there by chance, and removing it would reveal it: without its 7, 1048576 is still easy to
// recognize.
func standsAlone(text string, from, to int) bool {
	before := from > 0 && isWord(text[from-1]) && isWord(text[from])
	after := to < len(text) && isWord(text[to-1]) && isWord(text[to])
	return !before && !after
}

func isWord(b byte) bool {
	return b >= 'a' && b <= 'z' || b >= 'A' && b <= 'Z' || b >= '0' && b <= '9' || b >= utf8.RuneSelf
}

// quotedForms returns the forms in which a broker may quote the secret.
func quotedForms(secret string) []string {
	trimmed := Trim(secret)
	forms := []string{secret, trimmed, strings.TrimSpace(secret), strconv.Quote(secret), display.OneLine(trimmed)}
	forms = append(forms, listItems(trimmed)...)
	if n, ok := integer(trimmed); ok {
		forms = append(forms, strconv.FormatInt(n, 10))
	}
	if x, ok := double(trimmed); ok {
		forms = append(forms, strconv.FormatFloat(x, 'f', -1, 64))
	}
	// Parts of a structured secret: JAAS options, PEM lines, URLs.
	const separators = " \t\r\n\"'=;,"
	for _, part := range strings.FieldsFunc(secret, func(r rune) bool { return strings.ContainsRune(separators, r) }) {
		if len(part) >= shortestPart {
			forms = append(forms, part)
		}
	}
	return slices.DeleteFunc(forms, func(s string) bool { return strings.TrimSpace(s) == "" })
}
