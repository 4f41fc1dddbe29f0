// SPDX-License-Identifier: MPL-2.0

package brokerconfig

import (
	"crypto/tls"
	"errors"
	"fmt"
	"maps"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/configs"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed/certs"
)

// A broker that has not yet applied the new password would open the new file with the former one.
func TestProbeOfTheFilesHasTheNewPassword(t *testing.T) {
	const store = "listener.name.tls.ssl.keystore."
	r := reload{listener: "TLS", samePaths: map[string]string{store + "location": "/etc/keys.p12"}}

	got := r.probe(map[string]string{store + "password": "new", store + "location": "/etc/keys.p12", "num.io.threads": "9"})
	if want := map[string]string{store + "password": "new", store + "location": "/etc/./keys.p12"}; !maps.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}

func TestWhichListenersAreCompared(t *testing.T) {
	const location, same = "listener.name.tls.ssl.keystore.location", "map[listener.name.tls.ssl.keystore.location:/etc/keys.p12]"

	for _, c := range []struct {
		situation
		triggered bool
		want      string
	}{
		{situation{set: location + "=/etc/keys.p12"}, true, "host:9093 " + same},
		{situation{set: location + "=/etc/keys.p12"}, false, " " + same},
		{situation{set: location + "=/new.p12"}, false, "host:9093 map[]"},
		{situation{set: location + "=/new.p12", static: "advertised.listeners=TLS://[::1]:19093"}, false, "[::1]:19093 map[]"},
		{situation{set: "listener.name.tls.ssl.keystore.password=x"}, true, "host:9093 " + same},
		{situation{set: "listener.name.tls.ssl.truststore.location=/t.p12"}, true, " " + same},
		{situation{set: location + "=/etc/keys.p12", static: "ssl.engine.factory.class=Own"}, true, "host:9093 map[]"},
		{situation{set: "listener.name.plain.ssl.keystore.location=/k"}, true, ""},
		{situation{set: "listener.name.tls.max.connections=9"}, true, ""},
	} {
		planned, brokers := c.plan()
		planned.ReloadStores = c.triggered

		got := ""
		for _, r := range brokers[0].reloads(planned, "host") {
			got += fmt.Sprint(r.address, " ", r.samePaths)
		}
		if got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

// With TLS 1.2, the handshake itself fails without a client certificate.
func TestCertificateOfAListenerThatDemandsOne(t *testing.T) {
	authority, err := certs.NewAuthority("test authority")
	if err != nil {
		t.Fatal(err)
	}
	identity, err := authority.Issue(certs.Request{})
	if err != nil {
		t.Fatal(err)
	}

	for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
		address := serve(t, func(conn net.Conn) {
			_ = tls.Server(conn, &tls.Config{
				Certificates: []tls.Certificate{identity.TLS()}, ClientAuth: tls.RequireAnyClientCert,
				MinVersion: tls.VersionTLS12, MaxVersion: version,
			}).HandshakeContext(t.Context())
		})

		result := handshakeAfter(t, reload{listener: "TLS", address: address, before: authority.Certificate})
		expect(t, "another certificate", result.judge(configs.Planned{}), "")

		result = handshakeAfter(t, reload{listener: "TLS", address: address, before: identity.Certificate})
		expect(t, "the same", result.judge(configs.Planned{}), `same certificate as before the reload, with subject "CN=localhost`)

		result = handshakeAfter(t, reload{listener: "TLS", address: address, unreachable: errors.New("refused")})
		expect(t, "only afterwards", result.judge(configs.Planned{}), `refused. The last one that it saw has subject "CN=localhost`)
	}

	closes := serve(t, func(net.Conn) {})
	result := handshakeAfter(t, reload{listener: "TLS", address: closes, before: identity.Certificate})
	expect(t, "only before", result.judge(configs.Planned{}), "could not reach listener TLS at "+closes)
}

func handshakeAfter(t *testing.T, before reload) reloadResult {
	t.Helper()
	kafka := kafkaapi.NewClient(kafkaapi.Options{})
	defer func() { _ = kafka.Close() }()

	r := rules{configs.Defaults{Run: &runstate.Run{Kafka: kafka}}}
	return r.awaitCertificate(t.Context(), reloadResult{reload: before}, time.Now())
}

// serve returns the address of a server on the loopback interface.
func serve(t *testing.T, handle func(net.Conn)) string {
	t.Helper()
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })

	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			handle(conn)
			_ = conn.Close()
		}
	}()
	return listener.Addr().String()
}

func TestWarningsOfARejectionEndWithTheLoggedSecrets(t *testing.T) {
	const logged = "\n\nThe log has secrets."
	planned, _ := situation{set: keyIO + "=12", ofDefault: true}.plan()
	ignoring := tooMany(4)
	ignoring.loggedSecrets = logged
	rejectedFiles := reloadResult{listener: "TLS", rejection: "Invalid keystore", loggedSecrets: logged}

	for _, said := range []string{ignoring.warnIgnoring(planned).Detail(), rejectedFiles.judge(planned)[0].Detail()} {
		if !strings.HasSuffix(said, logged) {
			t.Errorf("The warning is %q", said)
		}
	}
}
