// SPDX-License-Identifier: MPL-2.0

package functions_test

import (
	"math"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

func TestUnits(t *testing.T) {
	provider := acctest.New(t, nil).Start()

	for function, cases := range map[string]map[string]int64{
		"milliseconds": {
			"0s": 0, "250ms": 250, "010s": 10_000, "5m": 300_000, "1.5h": 5_400_000, "7d": 604_800_000, "2w": 1_209_600_000,
			"1h30m": 5_400_000, "\t1 d\n": 86_400_000, "1.001s": 1001, "9223372036854775807ms": math.MaxInt64,
		},
		"bytes": {
			"1B": 1, "1KiB": 1024, "10 MiB": 10_485_760, "1.5GiB": 1_610_612_736, "1TiB": 1 << 40, "8191PiB": 8191 << 50,
			"1kB": 1000, "2KB": 2000, "1.1MB": 1_100_000, "1GB": 1e9, "1TB": 1e12, "1PB": 1e15,
		},
	} {
		for text, want := range cases {
			if got, err := provider.Call(function, text); err != nil || got != want {
				t.Errorf("%s(%q) = %v, %v, want %d", function, text, got, err, want)
			}
		}
	}
}

func TestUnitsRejectBadInput(t *testing.T) {
	provider := acctest.New(t, nil).Start()

	for _, c := range []struct {
		function, want string
		texts          []string
	}{
		{"milliseconds", "The units are ms, s, m, h, d, w", []string{"", "7", "d", "1M", "1y", "1,5h", "1e3s", "1h30", "1d1d"}},
		{"milliseconds", "write -1", []string{"-1", "-7d"}},
		{"milliseconds", "whole number", []string{"0.5ms", "1.0001s"}},
		{"milliseconds", "too large", []string{"9223372036854775808ms", "99999999999w", "1s9223372036854775807ms"}},
		{"bytes", "The units are B, KiB", []string{"", "1024", "1G", "1Mb", "7d"}},
		{"bytes", "whole number", []string{"0.1KiB"}},
		{"bytes", "too large", []string{"8192PiB"}},
	} {
		for _, text := range c.texts {
			if got, err := provider.Call(c.function, text); err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("%s(%q) = %v, %v, want an error with %q", c.function, text, got, err, c.want)
			}
		}
	}
}
