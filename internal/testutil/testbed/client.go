// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"context"
	"errors"
	"io"
	"net"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// NewClient returns a Kafka client that is independent of the provider, and that turns to the other brokers when one
// is stopped. It has a dialer of its own, so it takes no option for TLS. The caller closes it.
func (c *Cluster) NewClient(options ...kgo.Opt) (*kgo.Client, error) {
	return kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(c.BootstrapServers()...), kgo.Dialer(dialBroker)}, options...)...)
}

// Client is [Cluster.NewClient] for a test, after which it is closed.
func (c *Cluster) Client(t testing.TB, options ...kgo.Opt) *kgo.Client {
	t.Helper()
	patient := kgo.RequestTimeoutOverhead(visibleTimeout) // brokers of a busy machine are slow
	client, err := c.NewClient(append([]kgo.Opt{patient}, options...)...)
	if err != nil {
		t.Fatalf("Make a client: %v", err)
	}
	t.Cleanup(client.Close)
	return client
}

// Admin returns an admin client that is independent of the provider. It is closed after the test.
func (c *Cluster) Admin(t testing.TB) *kadm.Client {
	t.Helper()
	admin := kadm.NewClient(c.Client(t))
	admin.SetTimeoutMillis(ControllerTimeoutMillis)
	return admin
}

func dialBroker(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := (&net.Dialer{Timeout: visibleTimeout}).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return &brokerConn{Conn: conn}, nil
}

// brokerConn reports a connection that ends before its first answer as a failed dial. In Docker and behind a proxy, the
// port of a stopped broker accepts and closes. The client gives up a seed or a controller only after a failed dial.
type brokerConn struct {
	net.Conn
	answered atomic.Bool
}

func (c *brokerConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if n > 0 {
		c.answered.Store(true)
	}
	return n, c.explain(err)
}

func (c *brokerConn) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p)
	return n, c.explain(err)
}

func (c *brokerConn) explain(err error) error {
	ended := errors.Is(err, io.EOF) || errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE)
	if !ended || c.answered.Load() {
		return err
	}
	return &net.OpError{Op: "dial", Net: "tcp", Addr: c.RemoteAddr(), Err: errors.New("the port closed the connection without an answer")}
}
