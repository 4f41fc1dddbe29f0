// SPDX-License-Identifier: MPL-2.0

package configset

import (
	"maps"
	"slices"
	"testing"
)

func TestBrokerKeyType(t *testing.T) {
	described := map[string]Type{"num.io.threads": Int, "ssl.keystore.password": Password, "sasl.jaas.config": Password, "max.connections": Int}
	for _, c := range []struct {
		key   string
		t     Type
		known bool
	}{
		{"num.io.threads", Int, true},
		{"num.io.thread", Unknown, false},
		{"leader.replication.throttled.rate", Long, true},
		{"listener.name.external.max.connections", Int, true},
		{"listener.name.external.ssl.keystore.password", Password, true},
		{"listener.name.external.scram-sha-512.sasl.jaas.config", Password, true},
		{"listener.name.external.plain.num.io.threads", Unknown, false},
		{"listener.name.external.ssl.keystore.passwort", Unknown, false},
		{"listener.name.external", Unknown, false},
		{"custom.plugin.key", Unknown, false},
		{"plain.sasl.jaas.config", Unknown, false},
	} {
		if got, known := BrokerKeyType(c.key, described); got != c.t || known != c.known {
			t.Errorf("BrokerKeyType(%q) = %d, %v", c.key, got, known)
		}
	}
}

func TestNearestKeyOfAListener(t *testing.T) {
	known := []string{"num.io.threads", "ssl.keystore.password", "ssl.keystore.type"}
	for key, want := range map[string]string{
		"num.io.thread": "num.io.threads", "listener.name.ext.ssl.keystore.passwort": "listener.name.ext.ssl.keystore.password",
	} {
		if got, ok := Nearest(key, known); !ok || got != want {
			t.Errorf("Nearest(%q) = %q", key, got)
		}
	}
}

func TestIsStoreKey(t *testing.T) {
	for key, want := range map[string]bool{
		"listener.name.ext.ssl.keystore.location": true, "listener.name.ext.ssl.truststore.certificates": true, "ssl.truststore.type": true,
		"listener.name.ext.ssl.client.auth": false, "num.io.threads": false,
	} {
		if IsStoreKey(key) != want {
			t.Errorf("IsStoreKey(%q) = %v", key, !want)
		}
	}
}

func TestGlobs(t *testing.T) {
	for _, c := range []struct {
		pattern, key string
		want         bool
	}{
		{"confluent.*", "confluent.value.schema.validation", true},
		{"confluent.*", "retention.ms", false},
		{"*", "a.b/c", true},
		{"?.b", "a.b", true},
		{"?.b", "aa.b", false},
		{"*.ms", "retention.ms", true},
		{"retention.ms", "local.retention.ms", false},
		{"[ab].x", "b.x", true},
		{"a/b", "a\uE000b", false},
	} {
		if got := (Globs{c.pattern}).Match(c.key); got != c.want {
			t.Errorf("%q matches %q: %v", c.pattern, c.key, got)
		}
	}
	for _, bad := range []string{"", " ", "[a", "a\\"} {
		if CheckGlob(bad) == nil {
			t.Errorf("CheckGlob accepts %q", bad)
		}
	}
	if err := CheckGlob("confluent.*"); err != nil {
		t.Error(err)
	}
}

func TestNearest(t *testing.T) {
	known := []string{"retention.ms", "retention.bytes", "segment.ms", "num.io.threads", "cleanup.policy"}
	for name, want := range map[string]string{"retention.mss": "retention.ms", "num.io.thread": "num.io.threads", "cleanup-policy": "cleanup.policy", "segmnt.m": "segment.ms", "segmt.m": "", "completely.different.thing": ""} {
		if got, _ := Nearest(name, known); got != want {
			t.Errorf("Nearest(%q) = %q, want %q", name, got, want)
		}
	}
}

func TestCutListener(t *testing.T) {
	for key, want := range map[string][2]string{
		"max.connections":                          {"", "max.connections"},
		"listener.name.tls":                        {"", "listener.name.tls"},
		"listener.name.TLS.max.connections":        {"TLS", "max.connections"},
		"listener.name.app.plain.sasl.jaas.config": {"app", "plain.sasl.jaas.config"},
		"listener.name.app.eu.ssl.keystore.type":   {"app.eu", "ssl.keystore.type"},
		"listener.name.other.eu.ssl.keystore.type": {"other", "eu.ssl.keystore.type"},
	} {
		if listener, rest := CutListener(key, []string{"APP", "APP.EU", "TLS"}); [2]string{listener, rest} != want {
			t.Errorf("%s: %q and %q, want %q", key, listener, rest, want)
		}
	}
}

func TestExactGlobs(t *testing.T) {
	for key, want := range map[string]Globs{
		"":          nil,
		"a.b é":     {"a.b é"},
		`a*?[\`:     {`a\*\?\[\\`},
		" ":         {`\ `},
		"e\u0301":   {"e\\\u0301"},
		"1 \u212B.": {"1 ?."},
	} {
		if got := ExactGlobs([]string{key}); !slices.Equal(got, want) || key != "" && !got.Match(key) {
			t.Errorf("%q has the patterns %q, want %q", key, got, want)
		}
	}
}

func TestByListener(t *testing.T) {
	got := ByListener("internal://:9092, EXTERNAL:SSL,other://host:1\n")
	if want := map[string]string{"INTERNAL": ":9092", "EXTERNAL": "SSL", "OTHER": "host:1"}; !maps.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}
