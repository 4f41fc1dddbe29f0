// SPDX-License-Identifier: MPL-2.0

package credentials

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/net/proxy"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed/proxies"
)

// from returns a lookup in a map of environment variables.
func from(variables map[string]string) func(string) (string, bool) {
	return func(name string) (string, bool) { value, ok := variables[name]; return value, ok }
}

// echo starts a server that returns each byte, and returns its address.
func echo(t *testing.T) string {
	t.Helper()
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go func() { _, _ = io.Copy(conn, conn); _ = conn.Close() }()
		}
	}()
	return listener.Addr().String()
}

// answers connects to an echo server and checks that it returns the data.
func answers(t *testing.T, d proxy.ContextDialer, address string) error {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	conn, err := d.DialContext(ctx, "tcp", address)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	if _, err := io.WriteString(conn, "hello"); err != nil {
		return err
	}
	got := make([]byte, 5)
	if _, err := io.ReadFull(conn, got); err != nil || string(got) != "hello" {
		t.Errorf("got %q, %v", got, err)
	}
	return nil
}

// Brokers are reached through ALL_PROXY, except those in NO_PROXY. The proxy resolves their names.
func TestBrokersAreReachedThroughTheProxy(t *testing.T) {
	server := echo(t)
	_, port, _ := net.SplitHostPort(server)
	options := proxies.Options{User: "me", Password: "canary-proxy", Hosts: map[string]string{"kafka.test": "127.0.0.1"}}
	for scheme, proxy := range map[string]*proxies.Proxy{
		"socks5": proxies.SOCKS(t, options), "socks5h": proxies.SOCKS(t, options), "http": proxies.HTTP(t, options),
	} {
		t.Run(scheme, func(t *testing.T) {
			through, err := BrokerDialer(from(map[string]string{"ALL_PROXY": scheme + "://me:canary-proxy@" + proxy.Address(), "NO_PROXY": "127.0.0.1,other.test"}))
			if err != nil {
				t.Fatal(err)
			}
			if err := answers(t, through, "kafka.test:"+port); err != nil {
				t.Error(err)
			}
			if err := answers(t, through, server); err != nil {
				t.Error(err)
			}
			if got := strings.Join(proxy.Targets(), " "); got != "kafka.test:"+port {
				t.Errorf("the proxy was asked for %s", got)
			}
			err = answers(t, through, "kafka.test:1")
			if err == nil || !strings.HasPrefix(err.Error(), "no connection through the proxy "+scheme+"://"+proxy.Address()+" (ALL_PROXY): ") {
				t.Errorf("a dead broker: %v", err)
			}
			wrong, err := BrokerDialer(from(map[string]string{"all_proxy": scheme + "://me:canary-wrong@" + proxy.Address()}))
			if err != nil {
				t.Fatal(err)
			}
			if err := answers(t, wrong, "kafka.test:"+port); err == nil || strings.Contains(err.Error(), "canary") {
				t.Errorf("a wrong password: %v", err)
			}
			gone, err := BrokerDialer(from(map[string]string{"ALL_PROXY": scheme + "://127.0.0.1:1"}))
			if err != nil {
				t.Fatal(err)
			}
			if err := answers(t, gone, "kafka.test:"+port); err == nil || !strings.Contains(err.Error(), "proxy "+scheme+"://127.0.0.1:1 (ALL_PROXY): ") {
				t.Errorf("no proxy: %v", err)
			}
		})
	}
}

func TestInvalidProxyIsNamedWithoutItsPassword(t *testing.T) {
	for value, want := range map[string]string{
		"proxy:1080":                 "is not the URL of a proxy",
		"ftp://u:canary-1@proxy:21":  "the scheme of the proxy ftp://proxy:21",
		"socks5://u:canary-1@pro xy": "is not the URL of a proxy",
	} {
		if _, err := BrokerDialer(from(map[string]string{"ALL_PROXY": value})); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "canary") {
			t.Errorf("%s: %v", value, err)
		}
	}
	direct, err := BrokerDialer(from(nil))
	if err != nil {
		t.Fatal(err)
	}
	if err := answers(t, direct, echo(t)); err != nil {
		t.Error(err)
	}
}

// The dialer stops when the context ends, also if a proxy never answers. With https this includes
// the TLS handshake. The race detector finds a conflict here.
func TestDialerStopsAtASilentProxy(t *testing.T) {
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	for _, scheme := range []string{"socks5", "http", "https"} {
		through, err := BrokerDialer(from(map[string]string{"ALL_PROXY": scheme + "://" + listener.Addr().String()}))
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
		if _, err := through.DialContext(ctx, "tcp", "kafka.test:9092"); err == nil {
			t.Errorf("%s: connected to a silent proxy", scheme)
		}
		cancel()
	}
}

// Each form of an entry in NO_PROXY means the same for brokers as for token endpoints and other
// HTTP clients.
func TestNoProxyMeansTheSameForBrokersAndHTTP(t *testing.T) {
	server := echo(t)
	for _, tt := range []struct {
		list, address string
		through       bool
	}{
		{"", "kafka.invalid:9092", true},
		{"*", "kafka.invalid:9092", false},
		{"*", server, false},
		{"other.invalid, *", server, false},
		{".corp.invalid", "kafka-1.corp.invalid:9092", false},
		{".corp.invalid", "corp.invalid:9092", true},
		{"corp.invalid", "kafka-1.corp.invalid:9092", false},
		{"corp.invalid", "kafka-1.othercorp.invalid:9092", true},
		{"*.corp.invalid", "kafka-1.corp.invalid:9092", false},
		{"KAFKA.invalid", "kafka.INVALID:9092", false},
		{"kafka.invalid:9092", "kafka.invalid:9092", false},
		{"kafka.invalid:9092", "kafka.invalid:9093", true},
		{"192.0.2.0/24", "192.0.2.1:9092", false},
		{"192.0.2.1", "192.0.2.2:9092", true},
		{"2001:db8::/32", "[2001:db8::1]:9092", false},
		// HTTP clients never use a proxy for loopback addresses. Brokers may be reachable only in
		// this way.
		{"", server, true},
		{"", "localhost:1", true},
		{"127.0.0.1", server, false},
		{"127.0.0.0/8", server, false},
	} {
		d, err := BrokerDialer(from(map[string]string{"ALL_PROXY": "http://127.0.0.1:1", "NO_PROXY": tt.list}))
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
		conn, err := d.DialContext(ctx, "tcp", tt.address)
		cancel()
		if err == nil {
			_ = conn.Close()
		}
		if through := err != nil && strings.Contains(err.Error(), "ALL_PROXY"); through != tt.through {
			t.Errorf("NO_PROXY=%q, %s: %v", tt.list, tt.address, err)
		}
	}
}

// Clients must ignore headers that announce a body in a successful response to CONNECT (RFC 9110,
// section 9.3.6).
func TestTunnelHasNoResponseBody(t *testing.T) {
	for _, header := range []string{"Transfer-Encoding: chunked", "Content-Length: 5"} {
		synctest.Test(t, func(t *testing.T) {
			near, far := net.Pipe()
			defer func() { _ = near.Close() }()
			go func() {
				_, _ = http.ReadRequest(bufio.NewReader(far))
				_, _ = io.WriteString(far, "HTTP/1.1 200 OK\r\n"+header+"\r\n\r\n")
				_, _ = io.WriteString(far, "hello")
				_ = far.Close()
			}()
			if err := (httpDialer{proxy: &url.URL{}}).openTunnel(near, "kafka.test:9092"); err != nil {
				t.Fatal(err)
			}
			if got, err := io.ReadAll(near); string(got) != "hello" {
				t.Errorf("%s: the tunnel has %q, %v", header, got, err)
			}
		})
	}
}

// GNOME sets ALL_PROXY with the scheme socks.
func TestNoProxyForAllIgnoresAnInvalidProxy(t *testing.T) {
	for _, value := range []string{"socks://127.0.0.1:1/", "proxy:1080"} {
		direct, err := BrokerDialer(from(map[string]string{"ALL_PROXY": value, "NO_PROXY": "other.test, *"}))
		if err == nil {
			err = answers(t, direct, echo(t))
		}
		if err != nil {
			t.Errorf("%s: %v", value, err)
		}
	}
}
