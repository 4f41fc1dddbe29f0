// SPDX-License-Identifier: MPL-2.0

package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

func TestReportHasTheFlipsThatNoTestNotices(t *testing.T) {
	var report strings.Builder
	caught, tried, err := measure(t.Context(), &report, options{seed: 1, match: regexp.MustCompile("")}, []string{"./testdata/example"})
	if err != nil {
		t.Fatal(err)
	}

	const want = `./testdata/example: trying 9 of 9 possible flips
example.go:16:21: the tests pass with && for ||: n + 1 < limit || !isOff
example.go:16:13: the tests pass with >= for <: n + 1 < limit
example.go:16:10: the tests pass with - for +: n + 1
example.go:16:24: the tests pass with ! dropped: !isOff
`
	if caught != 5 || tried != 9 || report.String() != want {
		t.Errorf("%d of %d were caught:\n%s", caught, tried, &report)
	}
}

func TestSampleDependsOnTheSeedAndNotOnOtherCode(t *testing.T) {
	var flips []flip
	for i := range 100 {
		flips = append(flips, flip{id: strconv.Itoa(i)})
	}

	first := sample(flips, 1, 10)
	if len(first) != 10 || slices.Equal(first, sample(flips, 2, 10)) {
		t.Errorf("The sample is %v", first)
	}

	other := slices.IndexFunc(flips, func(f flip) bool { return !slices.Contains(first, f) })
	if again := sample(slices.Delete(flips, other, other+1), 1, 10); !slices.Equal(first, again) {
		t.Errorf("Without a flip that was not in it, the sample %v became %v", first, again)
	}
}

func TestOnlyProcessorTimeCountsAsCaught(t *testing.T) {
	endless := filepath.Join(t.TempDir(), "endless")
	if err := os.WriteFile(endless, []byte("#!/bin/sh\nwhile :; do :; done\n"), 0o700); err != nil {
		t.Fatal(err)
	}

	for want, l := range map[outcome]limits{
		failed:   {processor: time.Second, clock: time.Hour},
		timedOut: {processor: time.Hour, clock: 100 * time.Millisecond},
	} {
		if got, err := (suite{binary: endless, limits: l}).run(t.Context(), 1, ""); got != want || err != nil {
			t.Errorf("With %+v, the tests %s: %v", l, got, err)
		}
	}
}
