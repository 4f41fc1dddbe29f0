// SPDX-License-Identifier: MPL-2.0

package configset

import "testing"

func TestParses(t *testing.T) {
	for valueType, c := range map[Type]struct{ valid, invalid []string }{
		Boolean: {[]string{"TRUE", " false\n"}, []string{"", "1", "yes"}},
		Short:   {[]string{"32767", "-32768"}, []string{"32768"}},
		Int:     {[]string{"2147483647", "+05", "-0", "١٢"}, []string{"2147483648", "1e3", "1.0", "1_000", "0x10", "+", "1\u00a0"}},
		Long:    {[]string{"-9223372036854775808"}, []string{"9223372036854775808", "7d", "1L", ""}},
		Double:  {[]string{".5", "5.", "1e999", "0.5d", "0x1p-1", "NaN", "-Infinity"}, []string{"", ".", "0,5", "inf", "nan", "0x1", "50%"}},
		List:    {[]string{"", "a,,b"}, nil},
		Unknown: {[]string{"7d"}, nil},
	} {
		for want, texts := range map[bool][]string{true: c.valid, false: c.invalid} {
			for _, text := range texts {
				if Parses(valueType, text) != want {
					t.Errorf("Parses(%d, %q) is not %t", valueType, text, want)
				}
			}
		}
	}
}

// outcome is the word for the problems of one config.
func outcome(problems []Problem) string {
	switch {
	case len(problems) == 0:
		return "none"
	case problems[0].Certain:
		return "certain"
	default:
		return "possible"
	}
}

func TestOnlyNamesThatCannotBeInternalAreCertainlyWrong(t *testing.T) {
	old := Definitions{"retention.ms": {}}
	tiered := Definitions{"retention.ms": {}, "remote.storage.enable": {}}
	confluent := Definitions{"retention.ms": {}, "confluent.tier.enable": {}}
	group := Definitions{"consumer.session.timeout.ms": {}}

	for _, c := range []struct {
		described Definitions
		key, want string
	}{
		{old, "retention.ms", "none"},
		{old, "retention.msec", "certain"},
		{old, "local.retention.ms", "possible"},
		{tiered, "local.retention.msec", "certain"},
		{tiered, "internal.segment.bytes", "possible"},
		{tiered, "confluent.placement.constraints", "certain"},
		{confluent, "confluent.placement.constraints", "possible"},
		{tiered, "consumer.session.timeout.ms", "certain"},
		{group, "streams.num.warmup.replicas", "possible"},
		{group, "consumer.sesion.timeout.ms", "certain"},
		{group, "session.timeout.ms", "certain"},
	} {
		if got := outcome(c.described.Check(map[string]string{c.key: "1"})); got != c.want {
			t.Errorf("%s with %v: %s, want %s", c.key, c.described, got, c.want)
		}
	}
}

func TestCheckBrokerDoesNotTrustEveryReadOnlyFlag(t *testing.T) {
	described := Definitions{
		"num.partitions":                    {Type: Int, ReadOnly: true},
		"max.connections":                   {Type: Int},
		"listener.name.tls.max.connections": {Type: Int, ReadOnly: true},
		"leader.replication.throttled.rate": {ReadOnly: true},
	}

	for _, c := range []struct{ key, value, want string }{
		{"num.partitions", "3", "certain"},
		{"listener.name.tls.num.partitions", "many", "none"},
		{"max.connections", "many", "certain"},
		{"max.connections", "${file:/etc/kafka/limits:connections}", "none"},
		{"listener.name.tls.max.connections", "10", "none"},
		{"listener.name.tls.max.connections", "many", "certain"},
		{"leader.replication.throttled.rate", "1000", "none"},
		{"follower.replication.throttled.rate", "fast", "certain"},
		{"plugin.setting", "any", "none"},
	} {
		if got := outcome(described.CheckBroker(map[string]string{c.key: c.value})); got != c.want {
			t.Errorf("%s = %q: %s, want %s", c.key, c.value, got, c.want)
		}
	}
}

func TestOldBrokersDescribeNoTypes(t *testing.T) {
	if (Definitions{"a": {}}).HasTypes() || !(Definitions{"a": {}, "b": {Type: Long}}).HasTypes() {
		t.Error("HasTypes has the wrong result")
	}
}
