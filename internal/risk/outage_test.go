// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"maps"
	"math"
	"strings"
	"testing"
)

// verdicts returns the findings in short: "outage:t", "outage:t?" if it was not checked, and "note".
func verdicts(findings []Finding) string {
	var all []string
	for _, f := range findings {
		switch {
		case f.Risk == "":
			all = append(all, "note")
		case strings.Contains(f.Summary, "not checked"):
			all = append(all, f.ID()+"?")
		default:
			all = append(all, f.ID())
		}
	}
	return strings.Join(all, " ")
}

// setting returns the change that sets configs such as "a=1 b=?", where "?" is unknown.
func setting(was Values, configs string) (change ConfigChange, set Values) {
	set = Values{}
	for config := range strings.FieldsSeq(configs) {
		key, value, _ := strings.Cut(config, "=")
		set[key] = strings.ReplaceAll(value, "?", Unknown)
	}

	change = ConfigChange{Was: was, Will: maps.Clone(was)}
	maps.Copy(change.Will, set)
	return change, set
}

func TestTopicOutage(t *testing.T) {
	was := Values{cleanupPolicy: "delete", maxMessageBytes: "1048588", segmentBytes: "1073741824", timestampType: "CreateTime"}

	for configs, want := range map[string]string{
		"segment.index.bytes=11":   "outage:t",
		"segment.index.bytes=12":   "note",
		"segment.index.bytes=1024": "",
		"segment.index.bytes=?":    "outage:t?",
		"segment.index.bytes=ten":  "",
		"segment.ms=7":             "note",
		"segment.ms=60000":         "",
		"segment.ms=?":             "",
		"segment.bytes=14":         "outage:t",
		"segment.bytes=1048576":    "",
		"max.message.bytes=0":      "outage:t",
		"max.message.bytes=10000":  "outage:t",
		"max.message.bytes=100000": "",

		"segment.bytes=1048576 max.message.bytes=2097152":   "note",
		"max.message.bytes=1 segment.bytes=14 segment.ms=1": "outage:t note",
		"max.decompressed.message.bytes=5":                  "outage:t",
		"max.compaction.lag.ms=5":                           "",
		"max.compaction.lag.ms=5 cleanup.policy=compact":    "note",
		"message.timestamp.before.max.ms=0":                 "outage:t",
		"message.timestamp.difference.max.ms=0":             "outage:t",
		"message.timestamp.after.max.ms=0":                  "note",

		"message.timestamp.before.max.ms=0 message.timestamp.type=LogAppendTime": "",
	} {
		change, set := setting(was, configs)
		if got := verdicts(TopicOutage("t", change)); got != want {
			t.Errorf("%s: %q, want %q", configs, got, want)
		}
		if want != "" && !MayStopTopic(set, nil) {
			t.Errorf("%s: the plan would not read the facts", configs)
		}
	}
}

func TestSegmentBelowFormerBatchLimitIsANote(t *testing.T) {
	was := Values{maxMessageBytes: "4000000", segmentBytes: "1073741824"}
	for configs, want := range map[string]string{
		"segment.bytes=1048576 max.message.bytes=1000000": "note",
		"segment.bytes=4000000 max.message.bytes=1000000": "",
	} {
		change, set := setting(was, configs)
		if got := verdicts(TopicOutage("t", change)); got != want || want != "" && !MayStopTopic(set, nil) {
			t.Errorf("%s: %q, want %q; reads facts: %t", configs, got, want, MayStopTopic(set, nil))
		}
	}
}

func TestNewPartitionsBelowMinInSync(t *testing.T) {
	for _, c := range []struct {
		replicas, live, minimum int64
		want                    string
	}{{3, 2, 2, ""}, {2, 1, 2, "outage:t"}, {2, 2, 3, ""}, {2, 1, 1, ""}} {
		if got := verdicts(NewUnderMinimum([]ReplicaCount{{Topic: "t", Replicas: c.replicas, InSync: c.live}}, c.minimum)); got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

func TestOrdinaryValuesNeedNoFacts(t *testing.T) {
	_, set := setting(Values{}, "segment.ms=3600000 max.message.bytes=2097152 min.insync.replicas=1 cleanup.policy=compact")
	if MayStopTopic(set, []string{"flush.ms"}) {
		t.Error("Ordinary values need facts")
	}
	if !MayStopTopic(nil, []string{MinInSync}) {
		t.Error("A reset needs no facts")
	}
}

func TestMinInSync(t *testing.T) {
	for name, c := range map[string]struct {
		was, will        string
		replicas, inSync int64
		capped           bool
		want             string
	}{
		"one to spare":                 {"1", "2", 3, 3, true, ""},
		"one is down, two are left":    {"1", "2", 3, 2, true, ""},
		"above those in sync":          {"1", "2", 2, 1, true, "outage:t"},
		"equal":                        {"1", "3", 3, 3, true, "note"},
		"above the count":              {"1", "2", 1, 1, true, "note"},
		"above the count before 3.7":   {"1", "2", 1, 1, false, "outage:t"},
		"above the count, one is down": {"1", "3", 2, 1, true, "outage:t"},
		"stopped already":              {"2", "3", 4, 1, true, ""},
		"lowered":                      {"3", "2", 3, 1, true, ""},
		"unknown":                      {"1", "?", 3, 3, true, "outage:t?"},
	} {
		change, _ := setting(Values{MinInSync: c.was}, MinInSync+"="+c.will)
		change.Replication = Replication{Capped: c.capped, Partitions: []ReplicaCount{{Replicas: c.replicas, InSync: c.inSync}}}
		if got := verdicts(TopicOutage("t", change)); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}

	two := ReplicaCount{Topic: "t", Replicas: 2}
	got := []string{verdicts(Copy(two, 2)), verdicts(Copy(two, 3)), verdicts(FewerReplicas(two, 1)), verdicts(FewerReplicas(two, 2))}
	if strings.Join(got, ",") != ",outage:t,,note" {
		t.Errorf("Changes of replicas: %q", got)
	}
}

func TestBrokerOutage(t *testing.T) {
	was := Values{
		"listener.security.protocol.map":            "OWN:SASL_SSL,APP:SASL_SSL,TLS:SSL",
		"listener.name.app.plain.sasl.jaas.config":  "",
		"listener.name.app.gssapi.sasl.jaas.config": "",
		"authorizer.class.name":                     "StandardAuthorizer",

		listenersKey:   "OWN://h:1,APP://h:2,TLS://h:3",
		saslMechanisms: "PLAIN,GSSAPI",
		clientAuth:     "requested",
		brokerMinLag:   "3600000",
	}
	const outage, both = "outage:b", "outage:b lockout:b"

	for configs, want := range map[string]string{
		"log.index.size.max.bytes=10":               outage,
		"message.max.bytes=1":                       outage,
		"log.roll.ms=7":                             "note",
		"log.flush.interval.ms=-1":                  outage,
		"log.flush.interval.ms=0":                   "",
		"log.cleaner.max.compaction.lag.ms=60000":   outage,
		"log.cleaner.max.compaction.lag.ms=3600000": "",
		"producer.id.expiration.ms=1":               "note",
		"max.connection.creation.rate=1":            "note",
		"max.connections=1000":                      "",
		"listener.name.app.max.connections=1":       outage,
		"listener.name.missing.max.connections=1":   "",

		"max.connections.per.ip.overrides=10.0.0.2:0":                          "",
		"max.connections.per.ip.overrides=10.0.0.1:0":                          "lockout:b",
		"max.connections.per.ip.overrides=10.0.0.1:9 max.connections.per.ip=0": outage,
		"max.connections.per.ip.overrides=10.0.0.2:9 max.connections.per.ip=0": both,

		"listeners=OWN://h:1,APP://h:2,TLS://h:3,NEW://h:4": "note",
		"listeners=OWN://h:1,TLS://h:3":                     outage,
		"listeners=OWN://h:9,APP://h:2,TLS://h:3":           both,
		"listeners=?": "outage:b? lockout:b?",
		"advertised.listeners=APP://h:2,TLS://h:3":         both,
		"sasl.enabled.mechanisms=GSSAPI,PLAIN,OAUTHBEARER": outage,
		"sasl.enabled.mechanisms=GSSAPI,PLAIN":             "",
		"listener.name.own.sasl.enabled.mechanisms=PLAIN":  outage,
		"listener.name.own.sasl.enabled.mechanisms=GSSAPI": both,
		"listener.name.app.sasl.enabled.mechanisms=GSSAPI": outage,
		"listener.name.tls.sasl.enabled.mechanisms=GSSAPI": "",
		"listener.name.own.ssl.client.auth=required":       both,
		"ssl.client.auth=required":                         outage,
		"ssl.client.auth=none":                             outage,
		"ssl.enabled.protocols=TLSv1.3":                    "",
		"ssl.enabled.protocols=TLSv1.1":                    both,
	} {
		change, set := setting(was, configs)
		change.OfBroker, change.Address = true, "h:1"
		change.Self = Self{Protocol: "SASL_SSL", Mechanism: "PLAIN", Address: "10.0.0.1"}

		if got := verdicts(BrokerOutage("b", "broker 1", []ConfigChange{change, change})); got != want {
			t.Errorf("%s: %q, want %q", configs, got, want)
		}
		for key := range set {
			if !Concerns(Outage, []string{key}) && !Concerns(Lockout, []string{key}) {
				t.Errorf("%s: the plan would not run the rules", key)
			}
		}
	}
}

// With KRaft, the network threads that a listener gets later use these configs.
func TestDormantLoginConfigsOfOneListenerAreRisks(t *testing.T) {
	was := Values{
		"process.roles":                            "broker",
		"listener.security.protocol.map":           "OWN:SASL_SSL",
		"listener.name.own.plain.sasl.jaas.config": "",

		listenersKey:   "OWN://h:1",
		saslMechanisms: "PLAIN",
	}

	for configs, want := range map[string]string{
		"listener.name.own.sasl.enabled.mechanisms=GSSAPI":       "outage:b lockout:b",
		"listener.name.own.sasl.enabled.mechanisms=GSSAPI,PLAIN": "outage:b",
		"listener.name.own.sasl.enabled.mechanisms=?":            "outage:b? lockout:b?",
		"listener.name.own.ssl.client.auth=required":             "outage:b lockout:b",
		"listener.name.own.ssl.enabled.protocols=TLSv1.1":        "outage:b lockout:b",
		"listener.name.own.max.connections=1":                    "outage:b",
		"sasl.enabled.mechanisms=GSSAPI":                         "outage:b lockout:b",
	} {
		change, _ := setting(was, configs)
		change.OfBroker, change.Address, change.Self = true, "h:1", Self{Protocol: "SASL_SSL", Mechanism: "PLAIN"}

		if got := verdicts(BrokerOutage("b", "broker 1", []ConfigChange{change})); got != want {
			t.Errorf("%s: %q, want %q", configs, got, want)
		}
	}
}

func TestRaisingALowLimitIsNoOutage(t *testing.T) {
	was := Values{maxMessageBytes: "100", timestampBefore: "1", timestampType: "LogAppendTime"}

	for configs, want := range map[string]string{
		"max.message.bytes=500": "note",
		"max.message.bytes=99":  "outage:t",

		"message.timestamp.before.max.ms=2 message.timestamp.type=CreateTime": "outage:t",
	} {
		change, _ := setting(was, configs)
		if got := verdicts(TopicOutage("t", change)); got != want {
			t.Errorf("%s: %q, want %q", configs, got, want)
		}
	}
}

func TestOutageHidesSensitiveValues(t *testing.T) {
	change, _ := setting(Values{}, "max.message.bytes=123")
	change.Hidden = []string{maxMessageBytes}

	if findings := TopicOutage("t", change); len(findings) != 1 || strings.Contains(fmt.Sprint(findings), "123") {
		t.Errorf("%v", findings)
	}
}

func TestQuotas(t *testing.T) {
	for _, c := range []struct {
		key        string
		was, will  float64
		limitsSelf bool
		want       string
	}{
		{"producer_byte_rate", 0, 10, false, "outage:quota/e"},
		{"consumer_byte_rate", 1e6, 10, false, "outage:quota/e"},
		{"consumer_byte_rate", 5, 10, false, ""},
		{"consumer_byte_rate", 5, 0, false, "outage:quota/e"},
		{"consumer_byte_rate", 0, 0, false, ""},
		{requestTime, 50, 0, false, "note"},
		{requestTime, 50, 1, false, ""},
		{requestTime, 50, math.NaN(), false, ""},
		{MutationRate, 1, -1, true, "lockout:quota/e"},
		{"producer_byte_rate", 1e6, 1e5, true, ""},
		{"producer_byte_rate", 1e6, math.NaN(), false, "outage:quota/e?"},
		{MutationRate, 0, 0.001, true, "lockout:quota/e"},
		{MutationRate, 0, 0.001, false, ""},
		{MutationRate, 0, 1, true, ""},
	} {
		change := QuotaChange{Entity: "e", Was: map[string]float64{c.key: c.was}, Will: map[string]float64{c.key: c.will}, LimitsSelf: c.limitsSelf}
		change.Dialect.StoresZeroQuotas = true
		if got := verdicts(change.Findings()); got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}
