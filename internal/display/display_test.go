// SPDX-License-Identifier: MPL-2.0

package display

import (
	"fmt"
	"testing"
)

func TestSentenceHasOneMarkAtItsEnd(t *testing.T) {
	for text, want := range map[string]string{"it is down": "it is down.", "it is down.\n": "it is down.", "Logger a does not exist!": "Logger a does not exist!"} {
		if got := Sentence(text); got != want {
			t.Errorf("%q is %q, want %q", text, got, want)
		}
	}
}

func TestLongListsAreShortened(t *testing.T) {
	for n, want := range map[int]string{0: "", 2: "1, 2", 10: "1, 2, 3, 4, 5, 6, 7, 8, 9, 10", 12: "1, 2, 3, 4, 5, 6, 7, 8, 9, 10 and 2 more"} {
		var names []string
		for i := range n {
			names = append(names, fmt.Sprint(i+1))
		}
		if got := Names(names); got != want {
			t.Errorf("%d names are %q, want %q", n, got, want)
		}
	}
}

func TestOnlyUnusualNamesAreQuoted(t *testing.T) {
	for name, want := range map[string]string{
		"retention.ms": "retention.ms", "/data/disk 1": "/data/disk 1", "zürich": "zürich",
		"": `""`, " a": `" a"`, `"a"`: `"\"a\""`, "a\n::error::": `"a\n::error::"`, "a\u2028b": `"a\u2028b"`, "\xff": `"\xff"`,
	} {
		if got := Name(name); got != want {
			t.Errorf("%q is %s, want %s", name, got, want)
		}
	}
}

func TestOneLineHasNoBreaksOrCommands(t *testing.T) {
	if got := OneLine("a\nb\rc\x1bd\u0085e\u2028f\u2029g\u202eh"); got != "a b c d e f g h" {
		t.Errorf("The line is %q", got)
	}
}
