// SPDX-License-Identifier: MPL-2.0

package configset

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/agext/levenshtein"
	"golang.org/x/text/unicode/norm"
)

// Unmanaged describes the keys that a resource neither shows nor changes unless they are declared.
type Unmanaged struct {
	Keys     []string
	Patterns Globs
	// NotResettable are keys that Kafka sets itself and does not reset. They are never reset, even
	// if they were declared.
	NotResettable []string
}

// Match reports whether the key is unmanaged unless declared.
func (u Unmanaged) Match(key string) bool {
	return slices.Contains(u.Keys, key) || slices.Contains(u.NotResettable, key) || u.Patterns.Match(key)
}

// Globs are patterns of config keys. `*` matches any characters, dots included, `?` matches one
// character, and `[a-z]` one character of a class.
type Globs []string

// CheckGlob returns an error if the pattern is malformed or empty.
func CheckGlob(pattern string) error {
	if strings.TrimSpace(pattern) == "" {
		return fmt.Errorf("an empty pattern matches no key")
	}
	if _, err := path.Match(withoutSlashes(pattern, "")); err != nil {
		return fmt.Errorf("the pattern %q is malformed: check for a [ without ], an empty class, or a \\ at the end", pattern)
	}
	return nil
}

// Match reports whether one of the patterns matches the key. A malformed pattern matches nothing.
func (g Globs) Match(key string) bool {
	return slices.ContainsFunc(g, func(pattern string) bool {
		ok, err := path.Match(withoutSlashes(pattern, key))
		return err == nil && ok
	})
}

// withoutSlashes replaces the slashes, because the star of path.Match does not match them. Their substitute is a
// character that neither text has.
func withoutSlashes(pattern, key string) (string, string) {
	substitute := '\uE000' // the first character for private use
	for strings.ContainsRune(pattern, substitute) || strings.ContainsRune(key, substitute) {
		substitute++
	}
	return strings.ReplaceAll(pattern, "/", string(substitute)), strings.ReplaceAll(key, "/", string(substitute))
}

// ExactGlobs returns patterns that match only these keys, also after Terraform has normalized them (Unicode NFC).
// No pattern can stand for an empty key. A character that normalization replaces, such as U+212B, matches any one.
func ExactGlobs(keys []string) Globs {
	var globs Globs
	for _, key := range keys {
		if key != "" {
			globs = append(globs, exactGlob(key))
		}
	}
	return globs
}

func exactGlob(key string) string {
	isBlank, isNormal := strings.TrimSpace(key) == "", norm.NFC.IsNormalString(key)

	var glob strings.Builder
	for _, r := range key {
		switch {
		case !norm.NFC.IsNormalString(string(r)):
			glob.WriteByte('?') // No text in Terraform can hold this character.
		case strings.ContainsRune(`*?[\`, r), isBlank, !isNormal && r >= utf8.RuneSelf:
			glob.WriteString(`\` + string(r))
		default:
			glob.WriteRune(r)
		}
	}
	return glob.String()
}

// BrokerThrottleKeys returns the configs of brokers, and of the cluster-wide default, with the
// rates of the throttle.
func BrokerThrottleKeys() []string {
	return []string{"leader.replication.throttled.rate", "follower.replication.throttled.rate", "replica.alter.log.dirs.io.max.bytes.per.second"}
}

// listenerPrefix starts the keys that configure one listener:
// listener.name.<listener>.[<mechanism>.]<key> (KIP-103, KIP-226).
const listenerPrefix = "listener.name."

// BrokerKeyType returns the type of a broker config, and whether brokers know the key. They know
// the described keys, the throttle rates, and both with the prefix of a listener, or of a listener
// and a SASL mechanism. A broker also stores unknown keys, without an error, so a typo would go
// unnoticed.
func BrokerKeyType(key string, described map[string]Type) (t Type, known bool) {
	if t, known = described[key]; known {
		return t, true
	}
	if slices.Contains(BrokerThrottleKeys(), key) {
		return Long, true
	}
	base := withoutListener(key)
	if t, known = described[base]; known || base == key {
		return t, known
	}
	if _, tail, ok := strings.Cut(base, "."); ok && strings.HasPrefix(tail, "sasl.") {
		t, known = described[tail]
	}
	return t, known
}

// withoutListener removes the prefix of a listener if there is one.
func withoutListener(key string) string {
	if rest, ok := strings.CutPrefix(key, listenerPrefix); ok {
		if _, base, ok := strings.Cut(rest, "."); ok {
			return base
		}
	}
	return key
}

// IsStoreKey reports whether the key configures a keystore or a truststore. A broker reads the
// files of a store again when one of its configs is written.
func IsStoreKey(key string) bool {
	base := withoutListener(key)
	return strings.HasPrefix(base, "ssl.keystore.") || strings.HasPrefix(base, "ssl.truststore.")
}

// Nearest returns the known name that is most similar to a mistyped one, which may have the prefix of a
// listener, or false if none is similar enough. Of equally similar names it returns the first in
// alphabetical order.
func Nearest(name string, known []string) (string, bool) {
	if other := Counterpart(name); slices.Contains(known, other) {
		return other, true
	}

	base := withoutListener(name)
	best, bestDistance := "", max(2, len(base)/4)+1
	for _, candidate := range slices.Sorted(slices.Values(known)) {
		if d := levenshtein.Distance(base, candidate, nil); d < bestDistance {
			best, bestDistance = candidate, d
		}
	}
	return strings.TrimSuffix(name, base) + best, best != ""
}

// brokerNames has the topic configs whose name at a broker is not "log." and the same name.
var brokerNames = map[string]string{
	"delete.retention.ms":       "log.cleaner.delete.retention.ms",
	"file.delete.delay.ms":      "log.segment.delete.delay.ms",
	"flush.messages":            "log.flush.interval.messages",
	"flush.ms":                  "log.flush.interval.ms",
	"max.compaction.lag.ms":     "log.cleaner.max.compaction.lag.ms",
	"max.message.bytes":         "message.max.bytes",
	"min.cleanable.dirty.ratio": "log.cleaner.min.cleanable.ratio",
	"min.compaction.lag.ms":     "log.cleaner.min.compaction.lag.ms",
	"segment.index.bytes":       "log.index.size.max.bytes",
	"segment.jitter.ms":         "log.roll.jitter.ms",
	"segment.ms":                "log.roll.ms",
}

// Counterpart returns the name that a broker config would have at a topic, or a topic config at a broker.
func Counterpart(name string) string {
	for topic, broker := range brokerNames {
		switch name {
		case topic:
			return broker
		case broker:
			return topic
		}
	}

	if topic, ok := strings.CutPrefix(name, "log."); ok {
		return topic
	}
	return "log." + name
}

// unitMillis has the units in which the names of configs can end, apart from "ms".
var unitMillis = map[string]int64{".seconds": 1000, ".minutes": 60_000, ".hours": 3_600_000, ".days": 86_400_000}

// TimeUnit returns the unit in which a name ends, such as "hour", and its milliseconds. They are 0 if it has none.
func TimeUnit(name string) (unit string, millis int64) {
	suffix := path.Ext(name)
	return strings.TrimSuffix(strings.TrimPrefix(suffix, "."), "s"), unitMillis[suffix]
}

// InMilliseconds returns the known config in milliseconds for a name with a TimeUnit, which may be that of another
// level. Kafka reads names such as log.retention.hours only from the properties file of a broker.
func InMilliseconds(name string, known []string) (string, bool) {
	if _, millis := TimeUnit(name); millis == 0 {
		return "", false
	}

	other := strings.TrimSuffix(name, path.Ext(name)) + ".ms"
	if !slices.Contains(known, other) {
		other = Counterpart(other)
	}
	return other, slices.Contains(known, other)
}

// Successors returns the two known configs that replace message.timestamp.difference.max.ms (KIP-937). It returns
// false for other names, and if the brokers still know that config.
func Successors(name string, known []string) (before, after string, ok bool) {
	const removed = "message.timestamp.difference.max.ms"
	if strings.TrimPrefix(name, "log.") != removed {
		return "", "", false
	}

	for _, level := range []string{"", "log."} {
		before, after = level+"message.timestamp.before.max.ms", level+"message.timestamp.after.max.ms"
		if slices.Contains(known, before) && slices.Contains(known, after) && !slices.Contains(known, level+removed) {
			return before, after, true
		}
	}
	return "", "", false
}

// duration and size match numbers with the units of the provider's functions milliseconds and bytes.
var (
	duration = regexp.MustCompile(`^(\d+(\.\d+)? ?(ms|[smhdw]) ?)+$`)
	size     = regexp.MustCompile(`^\d+(\.\d+)? ?(k|[KMGTP]i?)?B$`)
)

// UnitFunction returns the name of the function that converts a value with a unit to the unit of a config.
func UnitFunction(key, value string) (string, bool) {
	isInBytes := strings.Contains(key, ".bytes") || strings.HasSuffix(key, ".buffer.size") || slices.Contains(BrokerThrottleKeys(), key)

	switch {
	case strings.HasSuffix(key, ".ms") && duration.MatchString(value):
		return "milliseconds", true
	case isInBytes && size.MatchString(value):
		return "bytes", true
	}
	return "", false
}
