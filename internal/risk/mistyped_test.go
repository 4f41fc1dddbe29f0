// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
)

// usualBroker has the defaults of Kafka.
var usualBroker = Values{
	cleanerThreads: "1", cleanerRate: "1.7976931348623157E308", cleanerBackoff: "15000", cleanerBuffer: "524288",
	dedupeBuffer: "134217728", loadFactor: "0.9", "log.cleaner.min.cleanable.ratio": "0.5",
	brokerMinLag: "0", brokerMaxLag: "9223372036854775807", "message.max.bytes": "1048588",
	"log.index.size.max.bytes": "10485760", "log.index.interval.bytes": "4096", "log.segment.bytes": "1073741824",
	connectionsPerIP: "2147483647", connectionsOfIPs: "",
	listenersKey:                     "A://b1:9092",
	"listener.security.protocol.map": "A:PLAINTEXT,B:PLAINTEXT,LOGIN:SASL_PLAINTEXT",
}

// changeOfBroker returns the change of a usual broker that has the configs of was, in the form of setting.
func changeOfBroker(was, will string) ConfigChange {
	before, _ := setting(usualBroker, was)
	change, _ := setting(before.Will, will)
	change.OfBroker, change.Address, change.Self = true, "b1:9092", Self{Protocol: "PLAINTEXT", Address: "10.0.0.1"}
	return change
}

func detailsOf(findings []Finding) string {
	var details []string
	for _, f := range findings {
		details = append(details, f.Detail)
	}
	return strings.Join(details, "\n")
}

func TestMistypedValuesOfBrokers(t *testing.T) {
	for _, c := range []struct{ was, will, want, says string }{
		{"", cleanerRate + "=50", "outage:b", "bytes per second"},
		{"", cleanerRate + "=0.0", "outage:b", "0 does not turn the limit off"},
		{"", cleanerRate + "=5e4", "note", "bytes per second"},
		{"", cleanerRate + "=-1", "", ""},
		{"", cleanerRate + "=NaN", "", ""}, // no rate exceeds it
		{"", cleanerRate + "=Infinity", "", ""},
		{"", cleanerRate + "=52428800", "", ""},
		{cleanerRate + "=50", cleanerRate + "=52428800", "note", "wakes up"},
		{cleanerRate + "=50", "message.max.bytes=2000000", "note", "wakes up"},
		{cleanerRate + "=50000", cleanerRate + "=52428800", "", ""},

		{"", cleanerBuffer + "=1", "outage:b", "524288"},
		{cleanerBuffer + "=2", cleanerThreads + "=2", "outage:b", "524288"},
		{"", cleanerBuffer + "=512", "", ""},
		{"", cleanerBuffer + "=524288000", "note", "-Xmx"},
		{"", dedupeBuffer + "=1073741824", "note", "-Xmx"},
		{dedupeBuffer + "=2000000000", dedupeBuffer + "=1073741824", "", ""},
		{"", dedupeBuffer + "=2147483648", "outage:b", "next start"},
		{"", dedupeBuffer + "=2147483648 " + cleanerThreads + "=2", "note", "-Xmx"},

		{"", loadFactor + "=0", "outage:b", "0.9"},
		{"", loadFactor + "=-1", "outage:b", "0.9"},
		{"", loadFactor + "=0.000001", "outage:b", "0.9"},
		{"", loadFactor + "=0.009", "note", "many passes"},
		{"", loadFactor + "=90", "note", "between 0 and 1"},
		{"", loadFactor + "=NaN", "outage:b", "0.9"},
		{"", loadFactor + "=-Infinity", "outage:b", "0.9"},
		{"", loadFactor + "=Infinity", "note", "between 0 and 1"},
		{"", loadFactor + "=1e999", "note", "between 0 and 1"},
		{"", loadFactor + "=?", "outage:b?", ""},

		{"", cleanerBackoff + "=0", "note", "processor"},
		{"", cleanerBackoff + "=15000000", "note", "compacts nothing"},
		{"log.cleanup.policy=delete", brokerMaxLag + "=50", "note", "milliseconds"},
		{"log.cleanup.policy=delete", brokerMaxLag + "=86400000", "", ""},
		{"", "log.cleaner.min.cleanable.ratio=1", "note", "never compacts"},
		{"", "log.cleaner.min.cleanable.ratio=0x1p0d", "note", "never compacts"},
		{"", "log.cleaner.min.cleanable.ratio=NaN", "note", "never compacts"},
		{"", "log.cleaner.min.cleanable.ratio=-NaN", "note", "never compacts"},
		{"", "log.cleaner.min.cleanable.ratio=nan", "", ""}, // brokers reject it
		{brokerMaxLag + "=86400000", "log.cleaner.min.cleanable.ratio=1", "", ""},
		{brokerMaxLag + "=86400000", "log.cleaner.min.cleanable.ratio=NaN", "", ""},

		{"", connectionsOfIPs + "=batch.example:500,10.0.0.2:500", "note", "resolve batch.example."},
		{"", connectionsOfIPs + "=10.0.0.300:500", "note", "resolve 10.0.0.300."},
		{"", connectionsOfIPs + "=10.0.0.2:500,[::1]:500,::2:500,localhost:500,10.0.0.3:0", "", ""},
		{connectionsOfIPs + "=batch.example:500", connectionsOfIPs + "=batch.example:500,10.0.0.2:500", "", ""},
		{"", connectionsOfIPs + "=10.0.0.2:1", "note", "10.0.0.2 is too low"},
		{"", connectionsOfIPs + "=10.0.0.1:-1", "note lockout:b", "close all new connections"},

		{"", listenersKey + "=A://other:9092", "note", "open listener A"},
		{"", listenersKey + "=A://b1:9092,B://b1:9093", "note", "open listener B"},
		{"", listenersKey + "=A://b1:9092,LOGIN://b1:9093", "note", "JAAS"},
	} {
		findings := BrokerOutage("b", "broker 1", []ConfigChange{changeOfBroker(c.was, c.will)})
		if got := verdicts(findings); got != c.want || !strings.Contains(detailsOf(findings), c.says) {
			t.Errorf("%s after %q: %q, want %q with %q\n%s", c.will, c.was, got, c.want, c.says, detailsOf(findings))
		}
	}
}

func TestHiddenHostsStayHidden(t *testing.T) {
	change := changeOfBroker("", connectionsOfIPs+"=secret.example:1")
	change.Hidden = []string{connectionsOfIPs}

	if said := detailsOf(BrokerOutage("b", "broker 1", []ConfigChange{change})); said == "" || strings.Contains(said, "secret") {
		t.Errorf("The notes are %q", said)
	}
}

func TestHalfAndTwiceTheDefaultAreQuiet(t *testing.T) {
	// Twice these ratios is 1 or more, which stops compaction.
	harmful := []string{loadFactor + "=1.8", "log.cleaner.min.cleanable.ratio=1"}

	for key, value := range usualBroker {
		usual, isNumber := configset.Number(value)
		if !isNumber || usual > 1<<31 {
			continue
		}

		for _, factor := range []float64{0.5, 1, 2} {
			config := strings.TrimSuffix(fmt.Sprintf("%s=%.1f", key, usual*factor), ".0")
			findings := BrokerOutage("b", "broker 1", []ConfigChange{changeOfBroker("", config)})
			if (len(findings) > 0) != slices.Contains(harmful, config) {
				t.Errorf("%s: %q", config, detailsOf(findings))
			}
		}
	}
}

// usualTopic returns a topic at broker 1 with its own configs, and a planned edit.
func usualTopic(own Values, planned Edit) Inheritance {
	static := Values{segmentIndexBytes: "10485760", indexInterval: "4096", segmentBytes: "1073741824"}
	return Inheritance{Topic: "t", Own: own, Brokers: map[int32]Layers{1: {StaticLevel: static}}, Planned: planned}
}

func TestSmallerIndex(t *testing.T) {
	const mib = 1 << 20
	for name, c := range map[string]struct {
		own    Values
		level  Level
		will   string
		stored Partition
		want   string
	}{
		"stored bytes need more":     {nil, TopicLevel, "1048576", Partition{Bytes: 400 * mib}, "outage:t"},
		"they may need more later":   {nil, TopicLevel, "1048576", Partition{Bytes: 300 * mib}, "note"},
		"size is unknown":            {nil, TopicLevel, "1048576", Partition{Bytes: -1}, "note"},
		"a full segment fits":        {nil, TopicLevel, "3145728", Partition{Bytes: 9000 * mib}, ""},
		"half the default":           {nil, DefaultLevel, "5242880", Partition{Bytes: 9000 * mib}, ""},
		"small segments":             {Values{segmentBytes: "104857600"}, DefaultLevel, "1048576", Partition{Bytes: 9000 * mib}, ""},
		"dense index":                {Values{indexInterval: "0"}, DefaultLevel, "5242880", Partition{Bytes: 100 * mib}, "outage:t"},
		"interval was raised":        {Values{indexInterval: "65536"}, TopicLevel, "1048576", Partition{Bytes: 400 * mib}, "note"},
		"former interval fits":       {Values{indexInterval: "65536"}, TopicLevel, "3145728", Partition{Bytes: 9000 * mib}, ""},
		"sparse index is too large":  {Values{indexInterval: "8192"}, TopicLevel, "1048576", Partition{Bytes: 800 * mib}, "outage:t"},
		"topic has its own size":     {Values{segmentIndexBytes: "9000000"}, DefaultLevel, "1024", Partition{Bytes: 400 * mib}, ""},
		"partition of other brokers": {nil, DefaultLevel, "1048576", Partition{Bytes: 400 * mib, Replicas: []int32{2, 3}}, "note"},
		"raised":                     {Values{segmentIndexBytes: "2048"}, TopicLevel, "4096", Partition{Bytes: 400 * mib}, ""},
		"segments shrink too late":   {nil, TopicLevel, "1048576 segment.bytes=104857600", Partition{Bytes: 400 * mib}, "outage:t"},
		"segments shrink in time":    {nil, TopicLevel, "1048576 segment.bytes=104857600", Partition{Bytes: 10 * mib}, ""},
	} {
		_, set := setting(Values{}, segmentIndexBytes+"="+c.will)
		topic := usualTopic(c.own, Edit{Level: c.level, Set: set})
		findings := topic.SmallerIndex([]Partition{c.stored})

		if got := verdicts(findings); got != c.want || got != "" && !topic.LowersIndex() {
			t.Errorf("%s: %q, want %q\n%s", name, got, c.want, detailsOf(findings))
		}
	}
}

func TestSmallerIndexByTwoEditsInAnyOrder(t *testing.T) {
	edits := []Edit{{Reset: []string{segmentIndexBytes}}, {Level: DefaultLevel, Set: Values{segmentIndexBytes: "65536"}}}
	for last, planned := range edits {
		topic := usualTopic(Values{segmentIndexBytes: "10485760"}, planned)
		topic.Others = []Edit{edits[1-last]}

		if got := verdicts(topic.SmallerIndex([]Partition{{Bytes: 1 << 30}})); got != "outage:t" || !topic.LowersIndex() {
			t.Errorf("With edit %d as the last: %q", last, got)
		}
	}
}

func TestStoredObstacles(t *testing.T) {
	for configs, stops := range map[string]bool{
		"log.index.size.max.bytes=10":              true,
		flushInterval + "=-1":                      true,
		brokerMinLag + "=9 " + brokerMaxLag + "=5": true,
		dedupeBuffer + "=134217728000":             true,

		"log.index.size.max.bytes=10485": false,
		dedupeBuffer + "=1073741824":     false,
		cleanerRate + "=50":              false,
		"message.max.bytes=1":            false,
	} {
		stored := changeOfBroker("", configs)
		_, own := setting(Values{}, configs)

		if got := stored.StoredObstacles(slices.Collect(maps.Keys(own))); (got != "") != stops {
			t.Errorf("%s: %q", configs, got)
		}
		if got := stored.StoredObstacles([]string{"log.retention.ms"}); got != "" {
			t.Errorf("%s is inherited, but reported: %q", configs, got)
		}
	}
}

func TestForgottenTopicConfigs(t *testing.T) {
	keys := TopicDefaults([]string{"compression.type", cleanerThreads, "message.max.bytes", "num.io.threads"})
	if !slices.Equal(keys, []string{"compression.type", "message.max.bytes"}) {
		t.Errorf("The defaults for topics are %v", keys)
	}

	both := []Finding{ForgottenTopicConfigs("b", "broker 1", keys, true), ForgottenTopicConfigs("b", "broker 1", keys, false)}
	if got := verdicts(both); got != "data_loss:b note" {
		t.Errorf("The findings are %q", got)
	}
}
