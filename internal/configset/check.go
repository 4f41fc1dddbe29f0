// SPDX-License-Identifier: MPL-2.0

package configset

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/agext/levenshtein"
)

// Definition has the facts that brokers describe about a config, whatever its value.
type Definition struct {
	Type Type
	// ReadOnly is the flag of the broker, which is wrong for some configs.
	ReadOnly bool
}

// Definitions are those of one type of entity, by the name of the config.
type Definitions map[string]Definition

// Problem is a config that contradicts the descriptions of brokers.
type Problem struct {
	Key string
	// Reason may quote the value.
	Reason string
	// Certain: Apache Kafka rejects the config.
	Certain bool
	// WrongType: the value is not one of the config's type.
	WrongType bool
}

// HasTypes reports whether the brokers describe types. They do since Kafka 2.6.
func (d Definitions) HasTypes() bool {
	for _, definition := range d {
		if definition.Type != Unknown {
			return true
		}
	}
	return false
}

// Check returns the wrong names and types in the configs of a topic, a group or a subscription, sorted by
// key. The definitions must be all that brokers describe.
func (d Definitions) Check(set map[string]string) []Problem {
	var problems []Problem
	for _, key := range sortedKeys(set) {
		definition, known := d[key]
		switch {
		case !known:
			reason := fmt.Sprintf("The brokers list no config %q", key)
			problems = append(problems, Problem{Key: key, Reason: reason, Certain: !d.mayBeInternal(key)})
		case !Parses(definition.Type, set[key]):
			problems = append(problems, wrongType(key, set[key], definition.Type))
		}
	}
	return problems
}

// mayBeInternal reports whether brokers may accept a config although they do not describe it.
func (d Definitions) mayBeInternal(key string) bool {
	names := sortedKeys(d)
	describesAny := func(prefix string) bool {
		return slices.ContainsFunc(names, func(name string) bool { return strings.HasPrefix(name, prefix) })
	}
	isMistyped := func(name string) bool { return levenshtein.Distance(key, name, nil) <= 2 }

	switch namespace, _, _ := strings.Cut(key, "."); namespace {
	case "internal":
		return true
	case "confluent": // Confluent Server describes only a part of its own configs
		return describesAny("confluent.")
	case "remote", "local": // those of tiered storage were internal before Kafka 3.6 (KIP-405)
		return !describesAny("remote.")
	case "consumer", "share", "streams": // groups have several, such as streams.num.warmup.replicas in Kafka 4.4
		return describesAny("consumer.") && !slices.ContainsFunc(names, isMistyped)
	default:
		return false
	}
}

// CheckBroker returns the wrong types and the configs that are not dynamic in the configs of a broker, sorted
// by key. Brokers accept any name that they do not know.
func (d Definitions) CheckBroker(set map[string]string) []Problem {
	var problems []Problem
	for _, key := range sortedKeys(set) {
		base := withoutListener(key)
		definition := d[base]
		if slices.Contains(BrokerThrottleKeys(), key) {
			definition = Definition{Type: Long} // older brokers list them only once they are set, and as read-only
		}

		// With the prefix of a listener, brokers accept every config.
		isStatic := definition.ReadOnly && base == key
		// Only the broker knows the value behind a reference to a config provider.
		isReference := strings.Contains(set[key], "${")

		switch {
		case isStatic:
			reason := key + " cannot be updated dynamically. Brokers read it from their properties file when they start"
			problems = append(problems, Problem{Key: key, Reason: reason, Certain: true})
		case !definition.ReadOnly && !isReference && !Parses(definition.Type, set[key]):
			problems = append(problems, wrongType(key, set[key], definition.Type))
		}
	}
	return problems
}

var expected = map[Type]string{
	Boolean: "true or false",
	Short:   "a whole number of type SHORT (16 bits)",
	Int:     "a whole number of type INT (32 bits)",
	Long:    "a whole number of type LONG (64 bits)",
	Double:  "a number of type DOUBLE",
}

func wrongType(key, value string, t Type) Problem {
	return Problem{Key: key, Reason: fmt.Sprintf("%s is %q, but must be %s", key, value, expected[t]), Certain: true, WrongType: true}
}

// doubleSyntax is the grammar of Java's Double.valueOf.
var doubleSyntax = regexp.MustCompile(`^[+-]?(NaN|Infinity|` +
	`((\d+\.?\d*|\.\d+)([eE][+-]?\d+)?|0[xX]([[:xdigit:]]+\.?[[:xdigit:]]*|\.[[:xdigit:]]+)[pP][+-]?\d+)[fFdD]?)$`)

// Parses reports whether a broker can read the text as a value of the type. The config may still have a range
// or a list of values.
func Parses(t Type, text string) bool {
	text = Trim(text)
	switch t {
	case Boolean:
		return sameBoolean(text, text)
	case Short:
		return isInteger(text, 16)
	case Int:
		return isInteger(text, 32)
	case Long:
		return isInteger(text, 64)
	case Double:
		return doubleSyntax.MatchString(text)
	default:
		return true
	}
}

// isInteger reports whether Java may read the text as an integer of this size. Java knows the digits of all
// scripts. They count as 0 here, so a number is never too large because of them.
func isInteger(text string, bits int) bool {
	ascii := strings.Map(func(r rune) rune {
		if r > unicode.MaxASCII && unicode.IsDigit(r) {
			return '0'
		}
		return r
	}, text)

	_, err := strconv.ParseInt(ascii, 10, bits)
	return err == nil
}
