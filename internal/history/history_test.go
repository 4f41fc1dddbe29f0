// SPDX-License-Identifier: MPL-2.0

package history

import (
	"slices"
	"testing"
	"time"
)

func TestLeastRecordSize(t *testing.T) {
	for name, c := range map[string]struct {
		log           Log
		segment, want int64
	}{
		"empty":                       {Log{}, 100, 0},
		"whole log":                   {Log{End: 10, Bytes: 5000}, 100, 500},
		"after DeleteRecords":         {Log{Start: 9, Local: 9, End: 10, Bytes: 5000}, 1e6, 500},
		"after retention":             {Log{Start: 990, Local: 990, End: 1000, Bytes: 5000}, 1000, 400},
		"size of segments is unknown": {Log{Start: 990, End: 1000, Bytes: 5000}, 0, 5},
		"tiered":                      {Log{Local: 990, End: 1000, Bytes: 5000}, 1e6, 500},
		"nothing local":               {Log{Local: 1000, End: 1000, Bytes: 5000}, 1e6, 0},
	} {
		if got := c.log.LeastRecordSize(c.segment); got != c.want {
			t.Errorf("%s: %d, want %d", name, got, c.want)
		}
	}
}

func TestRecordSizes(t *testing.T) {
	plain, tiered, remote := Log{Start: 10, End: 40, Bytes: 3000}, Log{Local: 90, End: 100, Bytes: 5000}, Log{Local: 7, End: 7}

	if got, want := RecordSizes([]Log{plain, tiered, remote}), []float64{100, 500, 200}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
	if got, want := RecordSizes([]Log{remote, {}}), []float64{Unknown, Unknown}; !slices.Equal(got, want) {
		t.Errorf("Without local records: %v, want %v", got, want)
	}
}

func TestRates(t *testing.T) {
	now := time.Date(2027, 1, 31, 12, 0, 0, 0, time.UTC)
	first := func(offset int64, age time.Duration) Stamp { return Stamp{offset, now.Add(-age)} }
	const day, hour = 86400, 3600

	for name, c := range map[string]struct {
		log  Log
		want float64
	}{
		"empty":                    {Log{}, 0},
		"idle for a day":           {Log{End: 10, Bytes: 1000}, 0},
		"retention took all":       {Log{Start: 10, End: 10}, 0},
		"two days":                 {Log{End: 2 * day, Bytes: 200 * day, First: first(day, Period)}, 100},
		"a burst after a pause":    {Log{End: 2 * day, Bytes: 200 * day, First: first(day, time.Second)}, 100},
		"retention of an hour":     {Log{Start: day, End: day + hour, Bytes: 100 * hour, First: first(day, time.Hour)}, 100},
		"a new topic":              {Log{End: 120, Bytes: 12000, First: first(0, 2*time.Minute)}, 100},
		"its first second":         {Log{End: 60, Bytes: 6000, First: first(0, time.Second)}, 100},
		"a clock that is ahead":    {Log{End: 60, Bytes: 6000, First: first(0, -time.Minute)}, 100},
		"timestamps in the future": {Log{End: 60, Bytes: 6000, First: first(1, -2*time.Hour)}, Unknown},
		"tiered":                   {Log{Local: 2*day - hour, End: 2 * day, Bytes: 100 * hour, First: first(day, Period)}, 100},
		"nothing local":            {Log{Local: 10, End: 10, First: first(0, time.Hour)}, Unknown},
		"purged":                   {Log{Start: 990, End: 1000, Bytes: 1e5, First: first(990, 30*time.Second)}, Unknown},
		"purged completely":        {Log{Start: 1000, End: 1000, Bytes: 1e5}, Unknown},
		"written after the end":    {Log{End: 10, Bytes: 1000, First: first(10, 0)}, 0},
	} {
		if got := Rates([]Log{c.log}, now)[0]; got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

func TestDampedRatesCountSixHoursAtLeast(t *testing.T) {
	now := time.Date(2027, 1, 31, 12, 0, 0, 0, time.UTC)

	for span, want := range map[time.Duration]float64{time.Hour: 100, 3 * time.Hour: 300, 6 * time.Hour: 600, Period: 600} {
		records := int64(span.Seconds())
		log := Log{End: records, Bytes: 600 * records, First: Stamp{Time: now.Add(-span)}}
		if got := DampedRates([]Log{log}, now)[0]; got != want {
			t.Errorf("A log of %s with 600 bytes per second has %v, want %v", span, got, want)
		}
	}
}
