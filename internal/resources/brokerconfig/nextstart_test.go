// SPDX-License-Identifier: MPL-2.0

package brokerconfig

import (
	"os"
	"strings"
	"testing"
)

const (
	keysOfTLS  = "listener.name.tls.ssl.keystore.location"
	trustOfTLS = "listener.name.tls.ssl.truststore.location"
)

func TestWhichLocationsOfStoresAreNew(t *testing.T) {
	const started, added = "=/etc/keys.p12", "listeners=" + testListeners + ",NEW://:9095"
	const dotted = "listeners=A.B://:9093 listener.security.protocol.map=A.B:SSL"

	for s, want := range map[situation]string{
		{set: keysOfTLS + "=/new"}:                                            keysOfTLS,
		{set: trustOfTLS + "=/new"}:                                           trustOfTLS,
		{set: keysOfTLS + "=/new", static: "process.roles="}:                  keysOfTLS,
		{set: keysOfTLS + "=/third", stored: keysOfTLS + "=/second"}:          keysOfTLS,
		{set: keysOfTLS + started, static: keysOfTLS + "=/own"}:               keysOfTLS,
		{set: keysOfTLS + "=${env:KEYS}"}:                                     keysOfTLS,
		{set: keysOfTLS + "=/new listeners=${env:L}"}:                         keysOfTLS,
		{set: "listener.name.login.ssl.keystore.location=/new"}:               "login",
		{set: "listener.name.controller.ssl.keystore.location=/new"}:          "controller",
		{set: added + " listener.name.new.ssl.keystore.location=/new"}:        "name.new",
		{set: "listener.name.a.b.ssl.keystore.location=/new", static: dotted}: "a.b",

		{set: keysOfTLS + started}:                                                                          "",
		{set: keysOfTLS + started, stored: keysOfTLS + "=/second"}:                                          "",
		{set: keysOfTLS + "=/own", stored: keysOfTLS + "=/second", static: keysOfTLS + "=/own"}:             "",
		{set: keysOfTLS + "=/second", stored: keysOfTLS + "=/second"}:                                       "",
		{set: keysOfTLS + "=${env:KEYS}", stored: keysOfTLS + "=${env:KEYS}", used: keysOfTLS + "=/second"}: "",
		{set: keysOfTLS + "=/second", stored: keysOfTLS + "=${env:KEYS}", used: keysOfTLS + "=/second"}:     "",
		{reset: keysOfTLS, stored: keysOfTLS + "=/second"}:                                                  "",
		{set: "log.cleaner.threads=2", stored: keysOfTLS + "=/second"}:                                      "",
		{set: "listener.name.tls.ssl.keystore.password=x listener.name.tls.ssl.keystore.key=x"}:             "",

		// No listener reads these, or Kafka rejects them.
		{set: "listener.name.plain.ssl.keystore.location=/new"}: "",
		{set: "listener.name.new.ssl.keystore.location=/new"}:   "",
		{set: "listener.name.TLS.ssl.keystore.location=/new"}:   "",
		{set: "ssl.keystore.location=/new"}:                     "",
		{set: keysOfTLS + "=/new", ofDefault: true}:             "",
	} {
		expect(t, s, warnNewLocations(s.plan()), want)
	}
}

func TestOneWarningNamesAllNewLocationsAndNoPath(t *testing.T) {
	const section = "Rotate a certificate"

	s := situation{set: keysOfTLS + "=/keys " + trustOfTLS + "=/trust listener.name.login.ssl.keystore.location=/etc/keys.p12"}
	said := warnNewLocations(s.plan())
	for _, want := range []string{"Warning", keysOfTLS, trustOfTLS, "server.properties", "fail to start", "dynamic configs", section} {
		expect(t, s, said, want)
	}
	for _, d := range said {
		if !strings.Contains(d.Summary(), "broker 1") || strings.Contains(d.Detail(), "/") || strings.Contains(d.Detail(), "login") {
			t.Errorf("%s: %s", d.Summary(), d.Detail())
		}
	}

	guide, err := os.ReadFile("../../../templates/guides/secrets.md.tmpl")
	if err != nil || !strings.Contains(string(guide), "# "+section+"\n") {
		t.Errorf("The guide lacks the section %q: %v", section, err)
	}
}
