// SPDX-License-Identifier: MPL-2.0

package configset

import "testing"

// The pairs are values as users write them and as real brokers return them.
func TestEqual(t *testing.T) {
	for _, c := range []struct {
		name string
		t    Type
		a, b string
		want bool
	}{
		{"same text", String, "gzip", "gzip", true},
		{"blanks at the ends", String, " gzip ", "gzip", true},
		{"text is case-sensitive", String, "GZIP", "gzip", false},
		{"boolean in capitals", Boolean, "TRUE", "true", true},
		{"booleans differ", Boolean, "true", "false", false},
		{"neither text is a boolean", Boolean, "YES", "yes", false},
		{"leading zeros", Long, "0100000", "100000", true},
		{"plus sign", Int, "+5", "5", true},
		{"minus one", Long, "-1", "-01", true},
		{"an integer has no exponent", Long, "1e3", "1000", false},
		{"an integer has no underscores", Long, "1_000", "1000", false},
		{"an integer beyond 64 bits", Long, "99999999999999999999", "099999999999999999999", false},
		{"double with exponent", Double, "1.0E8", "100000000.0", true},
		{"double without zero", Double, ".50", "0.5", true},
		{"double as integer", Double, "1", "1.0", true},
		{"double with underscores", Double, "1_000", "1000.0", false},
		{"a letter that looks like Latin", Long, "6а", "6", false},
		{"control characters at the ends", Long, "\x0060000\x1f", "60000", true},
		{"a control character inside", Long, "6\x010", "60", false},
		{"a no-break space is not trimmed", String, "gzip\u00a0", "gzip", false},
		{"line feeds in a list", List, "\ndelete\n,\ncompact\n", "delete,compact", true},
		{"infinity is not a number", Double, "Inf", "inf", false},
		{"blanks around list items", List, "delete , compact", "delete,compact", true},
		{"the order of a list matters", List, "compact,delete", "delete,compact", false},
		{"a policy that is described as text", String, "compact,delete", "delete,compact", true},
		{"that policy with blanks", String, "compact,delete", " delete, compact", true},
		{"a part of that policy", String, "compact", "delete,compact", false},
		{"that policy with another item", String, "compact,delete,x", "delete,compact,x", false},
		{"the order of other text matters", String, "a,b", "b,a", false},
		{"a password is no policy", Password, "compact,delete", "delete,compact", false},
		{"unknown type: the order of a list matters", Unknown, "compact,delete", "delete,compact", false},
		{"repeated list items do not matter", List, "delete,delete,compact", "delete,compact", true},
		{"list items are case-sensitive", List, "Delete", "delete", false},
		{"class names are case-sensitive", Class, "a.B", "a.b", false},
		{"a password is not a number", Password, "0100", "100", false},
		{"unknown type: number", Unknown, "0100", "100", true},
		{"unknown type: integers that a double rounds", Unknown, "9223372036854775807", "9223372036854775806", false},
		{"double with the suffix of Java", Double, "0.5d", "0.5", true},
		{"double in hexadecimal", Double, "0x1p-1", "0.5", true},
		{"unknown type: double", Unknown, "1.0E8", "100000000.0", true},
		{"unknown type: boolean", Unknown, "True", "true", true},
		{"unknown type: list", Unknown, "a, b", "a,b", true},
		{"unknown type: text", Unknown, "a", "b", false},
		{"empty and non-empty text", String, "", "x", false},
		{"empty and blank list", List, " ", "", true},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := Equal(c.t, c.a, c.b); got != c.want {
				t.Errorf("Equal(%d, %q, %q) = %v", c.t, c.a, c.b, got)
			}
			if got := Equal(c.t, c.b, c.a); got != c.want {
				t.Errorf("Equal(%d, %q, %q) = %v: not symmetric", c.t, c.b, c.a, got)
			}
		})
	}
}

func TestEqualMaps(t *testing.T) {
	types := map[string]Type{"preallocate": Boolean}
	for _, c := range []struct {
		name string
		a, b map[string]*string
		want bool
	}{
		{"both null", nil, nil, true},
		{"null and empty map", nil, m(), false},
		{"a null element", m("a", "1", "b", nil), m("a", "1"), true},
		{"other spelling", m("preallocate", "TRUE"), m("preallocate", "true"), true},
		{"one more key", m("a", "1"), m("a", "1", "b", "2"), false},
		{"another key", m("a", "1"), m("b", "1"), false},
		{"another value", m("a", "1"), m("a", "2"), false},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := EqualMaps(c.a, c.b, types); got != c.want {
				t.Errorf("EqualMaps = %v", got)
			}
		})
	}
}

// m returns a map made of keys and values in turn. A nil value is a null element.
func m(pairs ...any) map[string]*string {
	all := map[string]*string{}
	for i := 0; i < len(pairs); i += 2 {
		key, _ := pairs[i].(string)
		all[key] = nil
		if value, ok := pairs[i+1].(string); ok {
			all[key] = &value
		}
	}
	return all
}

func TestLikelyType(t *testing.T) {
	for value, want := range map[string]Type{
		"true": Boolean, " FALSE": Boolean, "yes": List, "604800000": Long, "-1 ": Long, "+5": Long, "0.5": Double, "1.0E9": Double,
		"delete": List, "compact,delete": List, "": List, "99999999999999999999": Double,
	} {
		if got := LikelyType("cleanup.policy", value); got != want {
			t.Errorf("LikelyType of %q = %d, want %d", value, got, want)
		}
	}
	if got := LikelyType("compression.type", "zstd"); got != String {
		t.Errorf("LikelyType of compression.type = %d", got)
	}
}

// SameEquality is checked against Equal for all pairs of types.
func TestSameEquality(t *testing.T) {
	texts := []string{"1", "01", "1.0", "true", "TRUE", "a,b", "a , b", "a", "a,a"}
	alike := func(x, y Type) bool {
		for _, a := range texts {
			for _, b := range texts {
				if Equal(x, a, b) != Equal(y, a, b) {
					return false
				}
			}
		}
		return true
	}
	for x := Unknown; x <= Password; x++ {
		for y := Unknown; y <= Password; y++ {
			if SameEquality(x, y) != alike(x, y) {
				t.Errorf("SameEquality(%d, %d) = %v", x, y, SameEquality(x, y))
			}
		}
	}
}

func TestTextThatIsNoNumberIsNotZero(t *testing.T) {
	if Equal(Long, "0", "none") || Equal(Long, "none", "0") {
		t.Error(`"none" equals 0`)
	}
}
