// SPDX-License-Identifier: MPL-2.0

package credentials

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"golang.org/x/net/http/httpproxy"
	"golang.org/x/net/proxy"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// BrokerDialer returns the dialer for connections to brokers. It uses the proxy in ALL_PROXY
// (socks5, socks5h, http or https) except for the addresses in NO_PROXY. Without ALL_PROXY it
// connects directly. Errors contain no password.
func BrokerDialer(lookup func(name string) (string, bool)) (proxy.ContextDialer, error) {
	direct := &net.Dialer{}
	address := firstVariable(lookup, "ALL_PROXY", "all_proxy")
	noProxy := firstVariable(lookup, "NO_PROXY", "no_proxy")
	if address == "" || slices.Contains(strings.FieldsFunc(noProxy, func(r rune) bool { return r == ',' || r == ' ' }), "*") {
		return direct, nil
	}
	u, err := url.Parse(address)
	if err != nil || u.Host == "" {
		return nil, errors.New("the environment variable ALL_PROXY is not the URL of a proxy, such as socks5://proxy:1080 or http://proxy:3128")
	}
	through := &proxyDialer{name: u.Scheme + "://" + u.Host}
	switch u.Scheme {
	case "http", "https":
		through.dialer = httpDialer{proxy: u, direct: direct}
	default:
		socks, err := proxy.FromURL(u, direct)
		dialer, ok := socks.(proxy.ContextDialer)
		if err != nil || !ok {
			return nil, fmt.Errorf("the scheme of the proxy %s in the environment variable ALL_PROXY is not socks5, socks5h, http or https", through.name)
		}
		through.dialer = dialer
	}
	return exceptNoProxy(noProxy, through, direct), nil
}

// tokenProxy returns the proxy for requests to token endpoints. It reads HTTPS_PROXY, HTTP_PROXY and
// NO_PROXY like other HTTP clients.
func tokenProxy(lookup func(name string) (string, bool)) func(*http.Request) (*url.URL, error) {
	config := httpproxy.Config{
		HTTPProxy:  firstVariable(lookup, "HTTP_PROXY", "http_proxy"),
		HTTPSProxy: firstVariable(lookup, "HTTPS_PROXY", "https_proxy"),
		NoProxy:    firstVariable(lookup, "NO_PROXY", "no_proxy"),
	}
	choose := config.ProxyFunc()
	return func(r *http.Request) (*url.URL, error) { return choose(r.URL) }
}

// firstVariable returns the value of the first variable that is not empty.
func firstVariable(lookup func(name string) (string, bool), names ...string) string {
	for _, name := range names {
		if value, _ := lookup(name); value != "" {
			return value
		}
	}
	return ""
}

// proxyDialer names the proxy in its errors, so that they are not taken for errors of the broker.
type proxyDialer struct {
	name   string
	dialer proxy.ContextDialer
}

// Dial is required by proxy.Dialer. Only DialContext is called.
func (p *proxyDialer) Dial(network, address string) (net.Conn, error) {
	return p.DialContext(context.Background(), network, address)
}

// DialContext opens a connection through the proxy.
func (p *proxyDialer) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := p.dialer.DialContext(ctx, network, address)
	if err != nil {
		// Err stays empty: the error in it is about the proxy and must not be taken for one about
		// the broker.
		return nil, &kafkaapi.Fault{
			Kind:    "proxy connection failed",
			Found:   fmt.Sprintf("no connection through the proxy %s (ALL_PROXY): %v", p.name, err),
			Setting: "ALL_PROXY", Fix: "Check {}.",
		}
	}
	return conn, nil
}

// httpDialer opens connections through an HTTP proxy with CONNECT (RFC 9110, section 9.3.6).
// net/http offers this only for its own requests.
type httpDialer struct {
	proxy  *url.URL
	direct *net.Dialer
}

// DialContext opens a tunnel to address.
func (d httpDialer) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	port := d.proxy.Port()
	if port == "" {
		port = map[string]string{"http": "80", "https": "443"}[d.proxy.Scheme]
	}
	tcp, err := d.direct.DialContext(ctx, network, net.JoinHostPort(d.proxy.Hostname(), port))
	if err != nil {
		return nil, err
	}
	// Closing the TCP connection also ends a TLS handshake. The function must not read a variable that
	// is assigned after this line.
	defer context.AfterFunc(ctx, func() { _ = tcp.Close() })()
	conn := tcp
	if d.proxy.Scheme == "https" {
		conn = tls.Client(tcp, &tls.Config{ServerName: d.proxy.Hostname(), MinVersion: tls.VersionTLS12})
	}
	if err := d.openTunnel(conn, address); err != nil {
		_ = conn.Close()
		if ctx.Err() != nil {
			err = context.Cause(ctx)
		}
		return nil, err
	}
	return conn, nil
}

func (d httpDialer) openTunnel(conn net.Conn, address string) error {
	request := &http.Request{Method: http.MethodConnect, URL: &url.URL{Opaque: address}, Host: address, Header: http.Header{}}
	if user := d.proxy.User; user != nil {
		password, _ := user.Password()
		basic := http.Request{Header: http.Header{}}
		basic.SetBasicAuth(user.Username(), password)
		request.Header.Set("Proxy-Authorization", basic.Header.Get("Authorization"))
	}
	if err := request.Write(conn); err != nil {
		return err
	}
	reader := bufio.NewReader(conn)
	response, err := http.ReadResponse(reader, request)
	if err != nil {
		return fmt.Errorf("it does not answer CONNECT like an HTTP proxy: %w", err)
	}
	// The body stays open. Closing it would read from the tunnel if the proxy has announced a body, which
	// clients must ignore.
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("it answers CONNECT with %s", response.Status)
	}
	// A broker sends nothing before the first request. Data that the reader has buffered would be lost.
	if reader.Buffered() > 0 {
		return errors.New("it sends data before the tunnel is used")
	}
	return nil
}

// noProxyDialer connects directly to the addresses in NO_PROXY and through the proxy to all others.
// Entries mean the same as for HTTP clients: hosts with their subdomains, .domain, *.domain,
// addresses and networks, each with or without a port, and * for all.
type noProxyDialer struct {
	through *proxyDialer
	direct  *net.Dialer
	choose  func(*url.URL) (*url.URL, error)
	// loopback decides about loopback addresses. HTTP clients never use a proxy for them, but a proxy
	// may be the only way to a broker that advertises one.
	loopback *proxy.PerHost
}

// exceptNoProxy returns the dialer for a value of NO_PROXY without the entry *.
func exceptNoProxy(list string, through *proxyDialer, direct *net.Dialer) proxy.ContextDialer {
	loopback := proxy.NewPerHost(through, direct)
	loopback.AddFromString(list)
	// Only whether there is a proxy for an address matters, not its URL.
	config := httpproxy.Config{HTTPSProxy: "http://proxy.invalid", NoProxy: list}
	return &noProxyDialer{through: through, direct: direct, loopback: loopback, choose: config.ProxyFunc()}
}

// DialContext opens a connection to address.
func (d *noProxyDialer) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	if !kafkaapi.IsRemote(address) {
		return d.loopback.DialContext(ctx, network, address)
	}
	if proxyURL, err := d.choose(&url.URL{Scheme: "https", Host: address}); err == nil && proxyURL == nil {
		return d.direct.DialContext(ctx, network, address)
	}
	return d.through.DialContext(ctx, network, address)
}
