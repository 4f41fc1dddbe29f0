// SPDX-License-Identifier: MPL-2.0

package configset

import (
	"strings"
	"testing"
)

// Texts are equal in both directions, to themselves, and with blanks around them. Texts that are equal for
// one type are equal for the unknown type, except for doubles.
func FuzzEqual(f *testing.F) {
	for _, pair := range [][2]string{
		{"true", " TRUE"}, {"1e3", "1000"}, {"0x10", "16"}, {"a,b", "a, b,a"}, {"-0", "0.0"},
		{"9223372036854775807", "9223372036854775808"}, {"", ","}, {"NaN", "nan"},
		{"0d", "0"}, {"9007199254740993", "9007199254740992"}, // equal only as doubles
	} {
		for t := range Password + 1 {
			f.Add(int8(t), pair[0], pair[1])
		}
	}
	f.Fuzz(func(t *testing.T, number int8, a, b string) {
		typ := Type(number)
		equal := Equal(typ, a, b)
		switch {
		case equal != Equal(typ, b, a):
			t.Errorf("%q and %q are equal in one direction only", a, b)
		case !Equal(typ, a, a) || !Equal(typ, a, " "+a+"\n"):
			t.Errorf("%q is not equal to itself", a)
		// A double drops the suffix of "7d" and rounds large integers, which the unknown type must not do.
		// Before Kafka 2.6, the cleanup policy is a list of unknown type, and keeps its order.
		case equal && typ != Double && !Equal(Unknown, a, b) && (typ != String || !isCompactAndDelete(a)):
			t.Errorf("%q and %q are equal as type %d, but not if the type is unknown", a, b, typ)
		case !SameEquality(LikelyType("k", a), LikelyType("k", " "+a)):
			t.Errorf("The likely type of %q depends on a blank", a)
		}
	})
}

// If a valid pattern matches a key, the pattern with a star at its end matches all longer keys. A malformed
// pattern matches nothing.
func FuzzGlobs(f *testing.F) {
	for _, pattern := range []string{"*", "leader.*", "?", "[a-z]*", "[^a]", `\*`, "[", "a/b", "[a-", `\`} {
		f.Add(pattern, "leader.replication", ".x")
	}
	f.Fuzz(func(t *testing.T, pattern, key, more string) {
		if strings.TrimSpace(pattern) == "" {
			t.Skip("did not run: the pattern is blank")
		}
		matches := Globs{pattern}.Match(key)
		switch err := CheckGlob(pattern); {
		case err != nil && matches:
			t.Errorf("The malformed pattern %q matches %q: %v", pattern, key, err)
		case err == nil && matches && !(Globs{pattern + "*"}).Match(key+more):
			t.Errorf("%q matches %q, but %q does not match %q", pattern, key, pattern+"*", key+more)
		case err == nil && !(Globs{"*"}).Match(key):
			t.Errorf("A star does not match %q", key)
		}
	})
}

// No byte of a quoted secret stays in a message, whichever text and other secret are around it.
func FuzzScrub(f *testing.F) {
	f.Add("Invalid value ", "canary-secret", " for configuration x", "other")
	f.Add("bad option ", `Module required password="canary";`, ".", "07")
	f.Add("Invalid value ", "canary-secret", "", "value canary")
	f.Add("", " a,b\n", "", "")
	f.Fuzz(func(t *testing.T, before, secret, after, other string) {
		if strings.TrimSpace(secret) == "" || strings.Contains(before+after, Redacted) {
			t.Skip("did not run: nothing to hide, or no way to tell what was hidden")
		}
		if len(secret) < shortestPart {
			before, after = before+" ", " "+after
		}

		scrubbed := Scrub(before+secret+after, []string{other, secret})

		rest := before + after
		for _, shown := range []byte(strings.ReplaceAll(scrubbed, Redacted, "")) {
			i := strings.IndexByte(rest, shown)
			if i < 0 {
				t.Fatalf("%q shows a part of %q", scrubbed, secret)
			}
			rest = rest[i+1:]
		}
	})
}
