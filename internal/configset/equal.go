// SPDX-License-Identifier: MPL-2.0

package configset

import (
	"math"
	"slices"
	"strconv"
	"strings"
)

// Type is the type of a config's value. The numbers are those of DescribeConfigs version 3
// (KIP-569).
type Type int8

// The types of values. Brokers before Kafka 2.6 report Unknown for all configs.
const (
	Unknown  Type = 0
	Boolean  Type = 1
	String   Type = 2
	Int      Type = 3
	Short    Type = 4
	Long     Type = 5
	Double   Type = 6
	List     Type = 7
	Class    Type = 8
	Password Type = 9
)

// Equal reports whether a broker reads both texts as the same value. Brokers trim a value, parse it
// by its type and print the parsed form, so the text that they return may differ from the text that
// was written. For type Unknown, texts are equal if they are the same boolean, number or list.
func Equal(t Type, a, b string) bool {
	a, b = Trim(a), Trim(b)
	if a == b {
		return true
	}
	switch t {
	case Boolean:
		return sameBoolean(a, b)
	case Int, Short, Long:
		return sameNumber(integer, a, b)
	case Double:
		return sameNumber(Number, a, b)
	case List:
		return sameList(a, b)
	case String:
		return isCompactAndDelete(a) && isCompactAndDelete(b)
	case Unknown:
		x, isIntegerA := integer(a)
		y, isIntegerB := integer(b)
		if isIntegerA && isIntegerB { // a double would round large ones
			return x == y
		}
		return sameBoolean(a, b) || sameNumber(double, a, b) || sameList(a, b)
	default:
		return false
	}
}

// IsTrue reports whether a broker reads the text as the boolean true.
func IsTrue(text string) bool { return Equal(Boolean, text, "true") }

// Integer returns the integer that a broker reads from the text, and false if there is none.
func Integer(text string) (int64, bool) { return integer(Trim(text)) }

// Number returns the value of a config of any numeric type. Like a broker, it also reads NaN and infinite values.
func Number(text string) (float64, bool) {
	text = Trim(text)
	switch {
	case !Parses(Double, text):
		return 0, false
	case strings.HasSuffix(text, "NaN"): // Go allows no sign before it
		return math.NaN(), true
	}

	x, _ := strconv.ParseFloat(strings.TrimRight(text, "dDfF"), 64) // a number out of range is infinite, as in Java
	return x, true
}

// ListContains reports whether a broker reads the text as a list with this item.
func ListContains(text, item string) bool { return slices.Contains(listItems(Trim(text)), item) }

// EqualMaps reports whether two maps declare equal values. Null elements count as not declared. A
// nil map and an empty map are different, because Terraform does not accept one for the other.
func EqualMaps(a, b map[string]*string, types map[string]Type) bool {
	if (a == nil) != (b == nil) {
		return false
	}
	x, y := Declared(a), Declared(b)
	if len(x) != len(y) {
		return false
	}
	for key, value := range x {
		other, ok := y[key]
		if !ok || !Equal(types[key], value, other) {
			return false
		}
	}
	return true
}

// LikelyType guesses the type of a config from its name and value. A caller that stores types needs
// to store only those that differ from the guess.
func LikelyType(name, value string) Type {
	value = Trim(value)
	if sameBoolean(value, value) {
		return Boolean
	}
	if _, ok := integer(value); ok {
		return Long
	}
	if _, ok := double(value); ok {
		return Double
	}
	if strings.HasSuffix(name, ".type") { // compression.type, message.timestamp.type
		return String
	}
	return List
}

// SameEquality reports whether [Equal] treats both types alike, apart from the cleanup policy in a String.
func SameEquality(a, b Type) bool { return equality(a) == equality(b) }

// equality returns one type for each group of types that Equal treats alike.
func equality(t Type) Type {
	switch t {
	case Int, Short:
		return Long
	case Class, Password:
		return String
	default:
		return t
	}
}

// Trim removes blanks and control characters from both ends, as Java's String.trim does. Other
// Unicode spaces stay.
func Trim(text string) string {
	return strings.TrimFunc(text, func(r rune) bool { return r <= ' ' })
}

func sameBoolean(a, b string) bool {
	return strings.EqualFold(a, b) && (strings.EqualFold(a, "true") || strings.EqualFold(a, "false"))
}

// sameNumber reports whether both texts can be parsed and have the same value.
func sameNumber[T int64 | float64](parse func(text string) (T, bool), a, b string) bool {
	x, okX := parse(a)
	y, okY := parse(b)
	return okX && okY && x == y
}

func integer(text string) (int64, bool) {
	n, err := strconv.ParseInt(text, 10, 64)
	return n, err == nil
}

// double parses a decimal number with an optional exponent. It rejects forms that only Go accepts,
// such as "inf" and "1_000".
func double(text string) (float64, bool) {
	if strings.Trim(text, "+-.0123456789eE") != "" {
		return 0, false
	}
	x, err := strconv.ParseFloat(text, 64)
	return x, err == nil
}

// sameList compares the items in order. Repeated items count once, because brokers since Kafka 4.2
// drop them (KIP-1161).
func sameList(a, b string) bool { return slices.Equal(listItems(a), listItems(b)) }

// isCompactAndDelete reports whether the text has both cleanup policies, in any order. Redpanda describes
// cleanup.policy as a string, and always puts compact first.
func isCompactAndDelete(text string) bool {
	return sameList(text, "compact,delete") || sameList(text, "delete,compact")
}

// listItems splits a list at its commas and trims the items.
func listItems(text string) []string {
	const blanks = " \t\n\v\f\r"
	var items []string
	for item := range strings.SplitSeq(text, ",") {
		item = strings.Trim(item, blanks)
		if !slices.Contains(items, item) {
			items = append(items, item)
		}
	}
	return items
}
