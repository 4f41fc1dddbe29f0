// SPDX-License-Identifier: MPL-2.0

package configset

import (
	"strings"
	"testing"
)

func TestScrub(t *testing.T) {
	jaas := `org.apache.kafka.common.security.plain.PlainLoginModule required username="svc" password="hunter22";`
	for _, c := range []struct{ name, secret, text, leak string }{
		{"as written", "s3cr3t", "Invalid value s3cr3t for configuration x", "s3cr3t"},
		{"trimmed", "  s3cr3t ", "Invalid value s3cr3t for configuration x", "s3cr3t"},
		{"parsed number", "-05", "Invalid value -5 for configuration x", "-5"},
		{"parsed double", "1.50", "Invalid value 1.5 for configuration x", "1.5"},
		{"item of a list", "one,two2", "Invalid value two2 for configuration x", "two2"},
		{"option of a JAAS entry", jaas, "bad option hunter22", "hunter22"},
		{"a whole secret, not only its parts", "abcd efgh", "got abcd efgh.", "efgh"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if !strings.Contains(c.text, c.leak) {
				t.Fatal("the test text does not contain the secret")
			}
			got := Scrub(c.text, []string{c.secret})
			if strings.Contains(got, c.leak) {
				t.Errorf("the secret is still in the text: %s", got)
			}
			if !strings.Contains(got, Redacted) || strings.Contains(got, "(sensitive (") {
				t.Errorf("the replacement is broken: %s", got)
			}
		})
	}
	const unmarked = "Invalid value (sensitive value) for configuration segment.bytes: Value must be at least 1048576"
	if got := Scrub("Invalid value 7 for configuration segment.bytes: Value must be at least 1048576", []string{"07"}); got != unmarked {
		t.Errorf("the 7 of 1048576 was removed, which reveals the secret: %s", got)
	}
	for _, text := range []string{"7", "[7]", "7.", "-7", "x=7;", "7,8"} {
		if got := Scrub(text, []string{"7"}); strings.Contains(got, "7") {
			t.Errorf("%q became %q", text, got)
		}
	}
	if text := "nothing to hide"; Scrub(text, []string{"", "  "}) != text {
		t.Error("an empty secret changed the text")
	}
}

// Errors have the message of a broker on one line.
func TestScrubFindsASecretWithoutItsLineBreaks(t *testing.T) {
	if got := Scrub("Invalid value ab cd.", []string{"ab\ncd\n"}); got != "Invalid value "+Redacted+"." {
		t.Errorf("The text is %q", got)
	}
}

func TestShortSecretStaysAsPartOfAWord(t *testing.T) {
	const text = "a7 7z A7 7Z 07 79 é7"
	if got := Scrub(text, []string{"7"}); got != text {
		t.Errorf("The text is %q", got)
	}
}
