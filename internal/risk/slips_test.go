// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"strings"
	"testing"
)

func declaring(declared, present string) Declared {
	parse := func(text string) Values {
		all := Values{}
		for pair := range strings.FieldsSeq(text) {
			key, value, _ := strings.Cut(pair, "=")
			all[key] = value
		}
		return all
	}
	return Declared{
		Object: "orders", Title: `topic "orders"`,
		OfBroker: strings.HasPrefix(declared, "log."), Values: parse(declared), Present: parse(present),
	}
}

func TestSlips(t *testing.T) {
	const stops = "unread_data_loss:orders"

	for _, c := range []struct{ declared, present, want string }{
		{"retention.ms=0", "", stops},
		{"retention.bytes=0", "retention.bytes=-1", stops},
		{"retention.ms=0 retention.bytes=0", "", stops},
		{"log.retention.bytes=0", "", stops},
		{"retention.ms=7", "", stops},
		{"retention.ms=604800", "", stops},
		{"retention.ms=2592000", "", stops}, // whole seconds, and 30 days in seconds
		{"log.retention.ms=168", "", stops},
		{"retention.ms=7 cleanup.policy=compact,delete", "", stops},

		{"retention.ms=7776000", "", stops},   // 90 days
		{"retention.ms=31536000", "", stops},  // a year
		{"retention.ms=157680000", "", stops}, // 5 years, which are whole minutes too
		{"retention.ms=316224000", "", stops}, // 3,660 days
		{"retention.ms=316310400", "", ""},    // 3,661 days
		{"retention.ms=473040000", "", ""},    // 15 years
		{"retention.ms=86400000", "", ""},     // a day, or 1,000 days in seconds
		{"retention.ms=2160000", "", ""},      // 36 minutes, or 25 days in seconds
		{"retention.ms=3601000", "", ""},
		{"retention.ms=31536000000", "", ""},
		{"retention.ms=31536000", "retention.ms=31536000", ""},
		{"retention.ms=30000", "", "note"},
		{"retention.ms=0 cleanup.policy=compact", "", "note"},
		{"log.retention.ms=7 log.cleanup.policy=compact", "", "note"},

		{"retention.bytes=1", "", stops},
		{"retention.bytes=999", "retention.bytes=50", stops},
		{"log.retention.bytes=100", "", stops},
		{"retention.bytes=50 cleanup.policy=compact,delete", "", stops},
		{"retention.bytes=50 cleanup.policy=compact", "", "note"},
		{"retention.bytes=1000", "", ""},
		{"retention.bytes=+50", "retention.bytes=50", ""},
		{"local.retention.bytes=50", "", ""},
		{"log.local.retention.bytes=50", "", ""},

		{"retention.ms=0", "retention.ms=0", ""},
		{"retention.ms=7", "retention.ms=7", ""},
		{"retention.ms=-1 retention.bytes=-1", "", ""},
		{"retention.ms=600000", "", ""},
		{"retention.ms=3600001", "", ""},
	} {
		if got := verdicts(declaring(c.declared, c.present).Slips()); got != c.want {
			t.Errorf("%q after %q: got %q, want %q", c.declared, c.present, got, c.want)
		}
	}
}

func TestTinySizeSaysHowToPurgeAndHidesItsValue(t *testing.T) {
	said := detailsOf(declaring("retention.bytes=57", "").Slips())
	if !strings.Contains(said, "If you meant a purge, accept") || strings.Contains(said, "57") {
		t.Errorf("The plan says %q", said)
	}
	if said := detailsOf(declaring("retention.bytes=57 cleanup.policy=compact", "").Slips()); strings.Contains(said, "purge") {
		t.Errorf("For a topic that only compacts, the plan says %q", said)
	}
}

func TestOnlyAPurgeThatStaysIsARisk(t *testing.T) {
	for _, c := range []struct{ values, key, want string }{
		{"retention.ms=3600000", retentionMs, "unread_data_loss:orders"},
		{"retention.ms=0", retentionMs, "unread_data_loss:orders"},
		{"retention.bytes=1048576", retentionBytes, "unread_data_loss:orders"},
		{"retention.ms=3600001", retentionMs, "note"},
		{"retention.ms=-1", retentionMs, "note"},
		{"retention.bytes=1048577", retentionBytes, "note"},
		{"retention.ms=1000 cleanup.policy=compact", retentionMs, "note"},
		{"retention.ms=1000 segment.ms=1000", segmentMs, "note"},
	} {
		if got := verdicts([]Finding{declaring(c.values, "").NoLongerDeclared([]string{c.key})}); got != c.want {
			t.Errorf("%s of %q: got %q, want %q", c.key, c.values, got, c.want)
		}
	}
}
