// SPDX-License-Identifier: MPL-2.0

package display

import (
	"strconv"
	"strings"
	"unicode"
)

// Sentence returns a text with a full stop at its end. It replaces control characters, because the
// text may come from a broker and is printed to a terminal.
func Sentence(text string) string {
	text = strings.Map(func(r rune) rune {
		switch {
		case r == '\r':
			return -1
		case unicode.IsControl(r) && r != '\n' && r != '\t':
			return unicode.ReplacementChar
		default:
			return r
		}
	}, text)
	text = strings.TrimRight(text, " \t\n.")
	if strings.HasSuffix(text, "!") {
		return text
	}
	return text + "."
}

// Capitalize turns a text into the beginning of a sentence.
func Capitalize(text string) string {
	if text == "" {
		return ""
	}
	return strings.ToUpper(text[:1]) + text[1:]
}

// EscapeControls returns a text with escape sequences in place of the characters that a terminal would take as
// commands. Line breaks and tabs stay.
func EscapeControls(text string) string {
	var escaped strings.Builder
	for _, r := range text {
		if unicode.In(r, unicode.Cc, unicode.Bidi_Control) && r != '\n' && r != '\t' {
			escaped.WriteString(strings.Trim(strconv.QuoteRuneToASCII(r), "'"))
		} else {
			escaped.WriteRune(r)
		}
	}
	return escaped.String()
}

// OneLine returns sentences from outside the provider as one line. It puts a space in place of each character that
// begins a line or controls a terminal. For a name, use [Name].
func OneLine(words string) string {
	return strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.Cc, unicode.Bidi_Control, unicode.Zl, unicode.Zp) {
			return ' '
		}
		return r
	}, words)
}
