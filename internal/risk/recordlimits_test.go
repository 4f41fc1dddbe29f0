// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

var planTime = time.Date(2027, 1, 31, 12, 0, 0, 0, time.UTC)

func stampAt(offset int64, fromNow time.Duration) Stamp { return Stamp{offset, planTime.Add(fromNow)} }

func TestRecentWrites(t *testing.T) {
	const year = 365 * 24 * time.Hour
	for name, c := range map[string]struct {
		first, newest Stamp
		delay         time.Duration
		notRead, want string
	}{
		"empty":             {want: "false false"},
		"idle":              {newest: stampAt(9, -2*time.Hour), want: "false false"},
		"in use":            {first: stampAt(0, -time.Hour), newest: stampAt(9, -2*time.Minute), want: "true true 2 minutes ago"},
		"before Kafka 3.0":  {first: stampAt(0, -40*time.Minute), want: "true true in the last hour"},
		"clock ahead":       {first: stampAt(0, time.Minute), want: "true true with a timestamp 1 minute ahead"},
		"stray at the end":  {first: stampAt(0, -time.Second), newest: stampAt(9, year), want: "true true in the last hour"},
		"stray hides them":  {first: stampAt(0, year), newest: stampAt(0, year), want: "false true"},
		"offline partition": {notRead: "no leader", want: "false true"},

		"busy, and a slow reading":    {first: stampAt(0, -61*time.Minute), delay: time.Minute, want: "true true in the last hour"},
		"only the newest is there":    {newest: stampAt(9, -time.Second), want: "true true 1 second ago"},
		"idle, and a slow reading":    {newest: stampAt(9, -62*time.Minute), delay: time.Minute, want: "false false"},
		"older than the cut-off":      {first: stampAt(0, -62*time.Minute), delay: time.Minute, want: "false true"},
		"ahead, and a slow reading":   {first: stampAt(0, time.Hour+time.Second), delay: time.Minute, want: "false true"},
		"beside an offline partition": {first: stampAt(0, -time.Hour), newest: stampAt(9, -time.Hour), notRead: "no leader", want: "true true in the last hour"},
	} {
		w := Writes{Partitions: []PartitionWrites{{FirstRecent: c.first, Newest: c.newest}}, NotRead: Reason{Text: c.notRead}, At: planTime}
		w.Delay = c.delay
		got := fmt.Sprint(w.Recent(), w.MaybeRecent())
		if w.Recent() {
			got += " " + w.LastWrite()
		}
		if got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestLastWriteHasNoAgeIfOnePartitionHidesIt(t *testing.T) {
	quiet := PartitionWrites{FirstRecent: stampAt(0, -50*time.Minute), Newest: stampAt(0, -50*time.Minute)}
	for want, other := range map[string]PartitionWrites{
		"50 minutes ago":   {Newest: stampAt(9, -2*time.Hour)},
		"in the last hour": {FirstRecent: stampAt(0, -time.Hour)},
	} {
		if got := (Writes{Partitions: []PartitionWrites{quiet, other}, At: planTime}).LastWrite(); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

var openLimits = Values{
	maxMessageBytes: "1048588", segmentBytes: "10000000", timestampType: "CreateTime", timestampBefore: "9223372036854775807",
	timestampAfter: "9223372036854775807", timestampDifference: "9223372036854775807",
}

// limitsOf returns the limits of a topic that sets configs such as "a=1 b=2".
func limitsOf(own Values, configs string) RecordLimits {
	_, set := setting(Values{}, configs)
	brokers := map[int32]Layers{AnyBroker: {StaticLevel: openLimits}}
	return Inheritance{Topic: "t", Own: own, Brokers: brokers, Planned: Edit{Set: set}}.RecordLimits()
}

func TestRecordLimits(t *testing.T) {
	const size, old, ahead = "max.message.bytes=102400", "message.timestamp.before.max.ms=3600000", "message.timestamp.after.max.ms=60000"
	const outage, day = "outage:t", 24 * time.Hour

	written := func(start, end, bytes int64) PartitionWrites {
		return PartitionWrites{Start: start, End: end, Bytes: bytes, FirstRecent: stampAt(end-1, 0), Newest: stampAt(end-1, 0)}
	}
	newest := func(offset int64, fromNow time.Duration) PartitionWrites {
		return PartitionWrites{End: 10, Bytes: 2e6, Newest: stampAt(offset, fromNow)}
	}
	oneBatch := newest(0, day)
	oneBatch.Producers = []Producer{{Last: oneBatch.Newest.Time, Records: 10}}
	zstd, compact := Values{Compression: "zstd"}, Values{cleanupPolicy: "compact,delete"}
	tiered := func(local int64, p PartitionWrites) PartitionWrites { p.Local = local; return p }
	remote := func(age time.Duration) PartitionWrites {
		return PartitionWrites{Local: 100, End: 100, FirstRecent: stampAt(0, -age)}
	}
	by := func(producer Producer, p PartitionWrites) PartitionWrites {
		p.Producers = []Producer{producer}
		return p
	}
	half, unread := written(0, 20, 2e6), written(0, 20, 2e6)
	unread.ProducersNotRead = true

	for name, c := range map[string]struct {
		own     Values
		configs string
		writes  PartitionWrites
		want    string
	}{
		"large records":             {nil, size, written(0, 10, 2e6), outage},
		"small records":             {nil, size, written(0, 10, 500), ""},
		"large ones long ago":       {nil, size, newest(9, -day), "note"},
		"the first one is deleted":  {nil, size, written(1, 10, 2e6), outage},
		"segments are deleted":      {nil, size, written(1e6, 1e6+1000, 2e8), outage},
		"bytes of deleted records":  {nil, size, written(990, 1000, 2e6), "note"},
		"recompressed":              {zstd, size, written(0, 10, 500), "note"},
		"recompressed, and large":   {zstd, size, written(0, 10, 2e6), outage},
		"recompressed, and idle":    {zstd, size, PartitionWrites{End: 10, Bytes: 500}, ""},
		"tiered, large":             {nil, size, tiered(90, written(0, 100, 2e6)), outage},
		"tiered, small":             {nil, size, tiered(90, written(0, 100, 500)), ""},
		"nothing local":             {nil, size, remote(time.Minute), "note"},
		"nothing local, and idle":   {nil, size, PartitionWrites{Local: 100, End: 100}, ""},
		"nothing local, and old":    {nil, old, PartitionWrites{Local: 100, End: 100}, "note"},
		"nothing local, and young":  {nil, old, remote(time.Minute), ""},
		"compacted":                 {compact, size, written(0, 1000, 2e6), "note"},
		"compacted, and large":      {compact, size, written(0, 10, 2e6), outage},
		"compacted, and idle":       {compact, size, PartitionWrites{End: 1000, Bytes: 2e6}, ""},
		"half are markers":          {nil, size, by(Producer{IsTransactional: true}, half), "note"},
		"half may be markers":       {nil, size, unread, "note"},
		"no markers":                {nil, size, by(Producer{}, half), ""},
		"markers of small records":  {nil, size, by(Producer{IsTransactional: true}, written(0, 40, 2e6)), ""},
		"higher size":               {nil, "max.message.bytes=2000000", written(0, 10, 3e7), ""},
		"size below the floor":      {nil, "max.message.bytes=10", written(0, 10, 2e6), ""},
		"old records":               {nil, old, newest(9, -day), "note"},
		"young records":             {nil, old, newest(9, -time.Minute), ""},
		"the broker sets the time":  {nil, old + " message.timestamp.type=LogAppendTime", newest(9, -day), ""},
		"a limit of 300 years":      {nil, "message.timestamp.before.max.ms=9460800000000", newest(9, -day), ""},
		"difference, old":           {nil, "message.timestamp.difference.max.ms=3600000", newest(9, -day), "note"},
		"difference, ahead":         {nil, "message.timestamp.difference.max.ms=3600000", newest(9, day), outage},
		"last record is ahead":      {nil, ahead, newest(9, 30*time.Minute), outage},
		"one of several producers":  {nil, ahead, newest(7, 30*time.Minute), outage},
		"first record is ahead":     {nil, ahead, newest(0, 30*time.Minute), "note"},
		"all have one timestamp":    {nil, ahead, oneBatch, outage},
		"within the clocks' margin": {nil, ahead, newest(9, 65*time.Second), ""},
	} {
		writes := Writes{Partitions: []PartitionWrites{c.writes}, At: planTime}
		if got := verdicts(limitsOf(c.own, c.configs).Findings(writes)); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestProducersAreReadOnlyForADoubt(t *testing.T) {
	recent := stampAt(0, 0)
	writes := Writes{At: planTime, Partitions: []PartitionWrites{
		{ID: 0, Leader: 1, End: 10, Bytes: 6e5, FirstRecent: recent},
		{ID: 1, Leader: 1, End: 10, Bytes: 5e5, FirstRecent: recent},
		{ID: 2, Leader: 1, End: 10, Bytes: 6e5},
		{ID: 3, Leader: 2, End: 10, Bytes: 10, Newest: stampAt(0, time.Hour)},
	}}

	if got := fmt.Sprint(limitsOf(nil, "max.message.bytes=102400").NeedProducers(writes)); got != "map[1:[0] 2:[3]]" {
		t.Errorf("The partitions by leader are %s", got)
	}
}

func TestQuotaUsesTheSizeOfLocalRecords(t *testing.T) {
	change := QuotaChange{Entity: "app", Will: map[string]float64{ProducerRate: 5000}}
	verdict := func(local, bytes int64) string {
		p := PartitionWrites{Local: local, End: 3600, Bytes: bytes, FirstRecent: stampAt(0, -time.Hour)}
		writes := map[string]Writes{"t": {Partitions: []PartitionWrites{p}, At: planTime}}
		return verdicts(change.TrafficFindings(Writers{Topics: map[string][]string{"app": {"t"}}, Writes: writes}))
	}

	if got := []string{verdict(3500, 1e6), verdict(3500, 1e5), verdict(3600, 0)}; strings.Join(got, ",") != "note,,outage:quota/app?" {
		t.Errorf("10 kB/s, 1 kB/s, and nothing local: %q", got)
	}
}

func TestQuotaIgnoresOldRecordsBeforeAnUnreplicatedOne(t *testing.T) {
	p := PartitionWrites{End: 3600, Bytes: 1e9, Newest: stampAt(3600, 0)}
	writers := Writers{Topics: map[string][]string{"app": {"t"}}, Writes: map[string]Writes{"t": {Partitions: []PartitionWrites{p}, At: planTime}}}

	if got := verdicts(QuotaChange{Entity: "app", Will: map[string]float64{ProducerRate: 5000}}.TrafficFindings(writers)); got != "" {
		t.Errorf("The verdict is %q", got)
	}
}

func TestRecordLimitsSayWhatWasNotRead(t *testing.T) {
	limits := limitsOf(nil, "max.message.bytes=102400")

	for reason, findings := range map[string][]Finding{
		"No leader": limits.Findings(Writes{NotRead: Reason{Text: "no leader"}}),
		"No sizes":  limits.Findings(Writes{Partitions: []PartitionWrites{{End: 1}}, SizesNotRead: Reason{Text: "no sizes"}}),
	} {
		if verdicts(findings) != "outage:t?" || !strings.Contains(findings[0].Detail, reason) {
			t.Errorf("%s: %v", reason, findings)
		}
	}
}

func TestRecordLimitsOfBrokersApplyToThePartitionsThatTheyLead(t *testing.T) {
	writes := Writes{Partitions: []PartitionWrites{{Leader: 2, End: 1, Bytes: 2e5, FirstRecent: stampAt(0, 0)}}, At: planTime}
	verdict := func(broker int32, own Values) string {
		edit := Edit{Level: BrokerLevel, Broker: broker, Set: Values{maxMessageBytes: "102400"}}
		topic := Inheritance{Topic: "t", Own: own, Brokers: map[int32]Layers{broker: {StaticLevel: openLimits}}, Planned: edit}
		return verdicts(topic.RecordLimits().Findings(writes))
	}

	if got := []string{verdict(2, nil), verdict(1, nil), verdict(2, Values{maxMessageBytes: "300000"})}; strings.Join(got, ",") != "outage:t,," {
		t.Errorf("The leader, another broker, and a topic with its own limit: %q", got)
	}
}

func TestLimitIsOnlyWithinALowerOneOfItsRule(t *testing.T) {
	high, low := loweredLimit{value: 2000}, loweredLimit{value: 1000}
	other := loweredLimit{limit: low.limit, rule: 1}
	if !high.isWithin(low) || low.isWithin(high) || high.isWithin(other) {
		t.Errorf("In a lower one: %t, in a higher one: %t, in another: %t", high.isWithin(low), low.isWithin(high), high.isWithin(other))
	}
}

func TestOldRecordsDoNotMakeATimestampInTheFutureCertain(t *testing.T) {
	for offset, want := range map[int64]bool{1050: false, 1090: true} {
		p := observed{readAt: time.Now()}
		p.End, p.FirstRecent, p.Newest = 1100, Stamp{Offset: 1000, Time: p.readAt}, Stamp{Offset: offset, Time: p.readAt.Add(time.Hour)}
		if reason, isCertain := tooFarAhead(limit{value: 1000}, p); reason == "" || isCertain != want {
			t.Errorf("Offset %d: certain is %t: %s", offset, isCertain, reason)
		}
	}
}
