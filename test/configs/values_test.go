// SPDX-License-Identifier: MPL-2.0

package configs_test

import (
	"cmp"
	"fmt"
	"math"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// value is a value of a config of a broker or of a topic. Its text can have the placeholders of subject.addresses.
type value struct {
	ofTopic   bool
	key, text string
}

// config returns the key with its scope, because topics and brokers have some keys in common.
func (v value) config() string {
	if v.ofTopic {
		return "topic " + v.key
	}
	return "broker " + v.key
}

func (v value) String() string { return v.config() + "=" + v.text }

// valuesToTry returns mistyped and ordinary values for each config that the broker describes as writable.
func valuesToTry(t *testing.T, s *subject) []value {
	t.Helper()
	wanted, err := regexp.Compile(os.Getenv(envKeys))
	if err != nil {
		t.Fatal(err)
	}

	var values []value
	for _, ofTopic := range []bool{false, true} {
		configs, err := describe(t.Context(), s.client, s.entity(ofTopic))
		if err != nil {
			t.Fatal(err)
		}

		for _, config := range configs {
			if config.ReadOnly || config.IsSensitive || !wanted.MatchString(config.Name) {
				continue
			}
			present := *cmp.Or(config.Value, new(""))
			for _, text := range textsFor(config.ConfigType, present) {
				if v := (value{ofTopic, config.Name, text}); text != present && !slices.Contains(values, v) {
					values = append(values, v)
				}
			}
		}
	}

	slices.SortStableFunc(values, func(a, b value) int { return strings.Compare(a.config(), b.config()) })
	return values
}

func textsFor(kind kmsg.ConfigType, present string) []string {
	switch {
	case kind == kmsg.ConfigTypeBoolean:
		return []string{"true", "false"}
	case kind == kmsg.ConfigTypeShort:
		return numbers(present, math.MaxInt16)
	case kind == kmsg.ConfigTypeInt:
		return numbers(present, math.MaxInt32)
	case kind == kmsg.ConfigTypeLong:
		return numbers(present, math.MaxInt64)
	case kind == kmsg.ConfigTypeDouble:
		return fractions(present)
	case strings.Contains(present, "://"):
		return listenerLists
	default:
		return []string{"", "org.example.Missing", "missing.invalid:100", "127.0.0.1:100", "127.0.0.1:-1", "127.0.0.1:1"}
	}
}

// mistakes are tried for each number. 50 stands for a percentage, and for megabytes or seconds in a config whose
// default gives no scale.
var mistakes = []string{"0", "-1", "1", "50", "-1000"}

// numbers returns the mistakes, the maximum, wrong units, and half and twice the present value.
func numbers(present string, maximum int64) []string {
	scaled := []int64{maximum}
	if n, _ := strconv.ParseInt(present, 10, 64); n > 0 && n < maximum/2+2 {
		scaled = append(scaled, n/1000, min(n, maximum/1000)*1000, n/2, min(n, maximum/2)*2)
	}

	texts := slices.Clone(mistakes)
	for _, n := range scaled {
		texts = append(texts, strconv.FormatInt(n, 10))
	}
	return texts
}

func fractions(present string) []string {
	texts := append(slices.Clone(mistakes), "1.0E308")
	if n, _ := strconv.ParseFloat(present, 64); n > 0 && n < math.MaxInt64 {
		texts = append(texts, fmt.Sprintf("%.4f", n/1000), fmt.Sprint(n/2), fmt.Sprint(n*2))
	}
	return texts
}

var listenerLists = []string{
	"",
	"INTERNAL://{internal}",
	"INTERNAL://{internal},EXTERNAL://missing.invalid:{port}",
	"INTERNAL://{internal},EXTERNAL://{busy}",
	"INTERNAL://{internal},EXTERNAL://127.0.0.1:{port},SPARE://127.0.0.1:0",
	"INTERNAL://{internal},EXTERNAL://127.0.0.1:{port},SPARE://missing.invalid:0",
	"INTERNAL://{internal},EXTERNAL://127.0.0.1:{port},SPARE://{busy}",
	"INTERNAL://{internal},EXTERNAL://127.0.0.1:{port},LOGIN://127.0.0.1:0",
}
