// SPDX-License-Identifier: MPL-2.0

package main

import (
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/history"
)

const minutesPerDay = 24 * 60

// day has the traffic of a topic in each of the last minutes (the latest first) as a multiple of its mean
// rate. Before that day, the topic got its mean rate.
type day [minutesPerDay]float64

// newDay returns a daily cycle of half the mean rate, with its peak up to three hours from that of the
// cluster. Half of the topics write only in bursts of five minutes, a fifth of the time.
func newDay(random *rand.Rand, peakHoursAgo float64) *day {
	const swing, burstMinutes, burstShare = 0.5, 5, 0.2

	peak := 60 * (peakHoursAgo + 3*(2*random.Float64()-1))
	hasBursts := random.IntN(2) == 0

	var d day
	burst := 1.0
	for minute := range d {
		if hasBursts && minute%burstMinutes == 0 {
			burst = 0
			if random.Float64() < burstShare {
				burst = 1 / burstShare
			}
		}
		d[minute] = burst * (1 + swing*math.Cos(2*math.Pi*(float64(minute)-peak)/minutesPerDay))
	}
	return &d
}

// backfill makes the topic write at 100 times its mean rate in the last ten minutes.
func (d *day) backfill() { copy(d[:], slices.Repeat([]float64{100}, 10)) }

// secondsIn returns the traffic of the last minutes, in seconds at the mean rate.
func (d *day) secondsIn(minutes int) float64 {
	sum := float64(max(minutes-minutesPerDay, 0))
	for _, factor := range d[:min(minutes, minutesPerDay)] {
		sum += factor
	}
	return 60 * sum
}

// log returns the log that a broker shows at a time for a partition with this mean rate. The topic is 60
// days old, and the log has the records of the last minutes.
func (d *day) log(rate float64, minutes int, now time.Time) history.Log {
	const recordBytes, ageMinutes = 500, 60 * minutesPerDay

	written := d.secondsIn(ageMinutes)
	offsetAt := func(minutesAgo int) int64 { return int64((written - d.secondsIn(minutesAgo)) * rate / recordBytes) }
	l := history.Log{Start: offsetAt(minutes), End: offsetAt(0)}
	l.Bytes = (l.End - l.Start) * recordBytes

	// A lookup by timestamp finds the first record after a pause.
	found := min(minutes, int(history.Period.Minutes()))
	for found > 0 && d[min(found, minutesPerDay)-1] == 0 {
		found--
	}
	if first := offsetAt(found); first < l.End {
		l.First = history.Stamp{Offset: first, Time: now.Add(-time.Duration(found) * time.Minute)}
	}
	return l
}

// oldestSegmentMinutes returns how much a log covers beyond its retention with Kafka's default segments.
// A broker deletes a segment only when its last record has expired.
func oldestSegmentMinutes(random *rand.Rand, rate float64) int {
	const segmentBytes, segmentMinutes = 1 << 30, 7 * minutesPerDay
	return int(random.Float64() * min(segmentBytes/rate/60, segmentMinutes))
}
