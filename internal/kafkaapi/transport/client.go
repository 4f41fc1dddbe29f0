// SPDX-License-Identifier: MPL-2.0

package transport

import (
	"cmp"
	"context"
	"crypto/tls"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/net/proxy"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/batching"
)

// Defaults of Options.
const (
	DefaultClientID       = "terraform-provider-kafka"
	DefaultRequestTimeout = 30 * time.Second
)

// Options are the options of a Client. The zero value of a field stands for its default.
type Options struct {
	// BootstrapServers are host:port addresses, at least one.
	BootstrapServers []string
	// ClusterID is the id of the only cluster that the client may use. Any other is ErrWrongCluster.
	// Default: any cluster.
	ClusterID string
	// ClientID appears in quotas and audit logs of the brokers. Default: terraform-provider-kafka.
	ClientID string
	// RequestTimeout is the timeout for one request to one broker, including the connection. Default:
	// 30s.
	RequestTimeout time.Duration
	// TLS encrypts connections. Without a ServerName, a certificate must match the host of its broker. The
	// client certificate comes from GetClientCertificate. Default: no encryption.
	TLS *tls.Config
	// SASL authenticates connections. Default: no authentication.
	SASL *SASL
	// Dialer opens connections, for example through a proxy. Default: net.Dialer.
	Dialer proxy.ContextDialer
	// SettingName names an attribute of the provider in messages: the environment variable that has
	// its value, or the attribute, with the path of the file if it is one. It may get names that
	// are no attributes, and returns them as they are. Default: the attribute.
	SettingName func(attribute string) string
}

// Client has the connections to one cluster. It connects when it is first used. If the first
// connection fails, the next call tries again.
type Client struct {
	opts Options

	// alive ends with Close, which waits for everything in the background.
	alive      context.Context
	kill       context.CancelCauseFunc
	background sync.WaitGroup

	known batching.Cached[ClusterInfo]
	// outdated is set when a broker has failed since the cluster was described.
	outdated atomic.Bool
	// wantsOperations is set by the first call that needs the permissions of the principal.
	wantsOperations atomic.Bool

	// features and versions are those that the last new connection returned.
	features atomic.Pointer[map[string]int16]
	versions atomic.Pointer[map[int16]sarama.ApiVersionsResponseKey]
	// origin is that of the last new connection.
	origin atomic.Pointer[origin]
	// token is the last one with which a new connection has logged in.
	token atomic.Pointer[string]

	mu sync.Mutex
	// pools has the connections by address.
	pools map[string]*pool
	// newest has the newest version of each request that any connection has returned.
	newest map[int16]int16

	// preferred is the broker that last responded to a request that any broker could process, -1 if there is
	// none yet. It is their first choice, because there is an open connection to it.
	preferred atomic.Int32

	rejected    recentError
	unreachable recentError
	// gaveUp is running after no address could be reached. Until it ends, each is tried only once, so that a
	// plan of a thousand topics does not pause for each of them.
	gaveUp countdown
}

const (
	// keepRejection is long enough for all requests of a plan, and short enough that an apply which
	// creates the user can still succeed.
	keepRejection = 30 * time.Second
	// keepExpiredToken is for the token of a file, which may have a new one at any moment.
	keepExpiredToken = time.Second
	// A failure that took slowFailure is returned again for keepSlowFailure. A plan of a thousand topics
	// then waits for one timeout, not for a hundred.
	slowFailure     = time.Second
	keepSlowFailure = 5 * time.Second
)

// New returns a client that has not connected yet.
func New(opts Options) *Client {
	opts.ClientID = cmp.Or(opts.ClientID, DefaultClientID)
	opts.RequestTimeout = cmp.Or(opts.RequestTimeout, DefaultRequestTimeout)
	if opts.Dialer == nil {
		opts.Dialer = &net.Dialer{}
	}
	if opts.SettingName == nil {
		opts.SettingName = func(attribute string) string { return attribute }
	}
	c := &Client{opts: opts, pools: map[string]*pool{}, newest: map[int16]int16{}}
	c.preferred.Store(-1)
	c.features.Store(&map[string]int16{})
	c.alive, c.kill = context.WithCancelCause(context.Background())
	c.known = batching.Cached[ClusterInfo]{Doing: "connecting to the Kafka cluster", Start: c.Start, Fetch: c.discover}
	return c
}

// Close ends all connections and all calls that are in progress.
func (c *Client) Close() error {
	c.mu.Lock() // so that nothing new begins in the background after this
	c.kill(ErrClosed)
	c.mu.Unlock()
	c.background.Wait()
	c.CloseIdle()
	return nil
}

// Start runs a function in the background. After Close it still runs, because a caller may wait for
// it, but it cannot send anything.
func (c *Client) Start(f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.alive.Err() != nil {
		go f()
		return
	}
	c.background.Go(f)
}

// begin returns a context that also ends with Close, which waits for end to be called.
func (c *Client) begin(ctx context.Context) (_ context.Context, end func(), _ error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.alive.Err() != nil {
		return nil, nil, ErrClosed
	}
	if ctx.Err() != nil {
		return nil, nil, context.Cause(ctx)
	}
	c.background.Add(1)
	ctx, stop := c.untilClosed(ctx)
	return ctx, func() { stop(); c.background.Done() }, nil
}

// untilClosed returns a context that also ends with Close.
func (c *Client) untilClosed(ctx context.Context) (context.Context, func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	stop := context.AfterFunc(c.alive, func() { cancel(ErrClosed) })
	return ctx, func() { stop(); cancel(nil) }
}

// Features returns the levels of the cluster's finalized features by name (KIP-584), as of the last new
// connection.
func (c *Client) Features() map[string]int16 { return *c.features.Load() }

// Offers reports whether the broker of the last new connection supports a request in this version or a newer one.
func (c *Client) Offers(key, version int16) bool {
	versions := c.versions.Load()
	if versions == nil {
		return false
	}
	supported, ok := (*versions)[key]
	return ok && supported.MaxVersion >= version
}

// HasOffered is Offers for any broker so far. In a rolling upgrade, it does not change with the next connection.
func (c *Client) HasOffered(key, version int16) bool {
	c.mu.Lock()
	defer c.mu.Unlock()

	newest, ok := c.newest[key]
	return ok && newest >= version
}

// noteVersions records the versions of a new connection.
func (c *Client) noteVersions(versions map[int16]sarama.ApiVersionsResponseKey) {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.versions.Store(&versions)
	for key, supported := range versions {
		c.newest[key] = max(c.newest[key], supported.MaxVersion)
	}
}

// IsKRaft reports whether the cluster works without ZooKeeper: it then has the feature metadata.version (KIP-778).
func (c *Client) IsKRaft() bool { return c.Features()["metadata.version"] > 0 || c.IsConfluentServer() }

// IsConfluentServer reports whether the cluster is Confluent Server with KRaft, which has a feature of its own in place of
// metadata.version. Its levels have another scale. A cluster without DescribeQuorum is not known to act like KRaft.
func (c *Client) IsConfluentServer() bool {
	return c.Features()["confluent.metadata.version"] > 0 && c.Offers(kmsg.DescribeQuorum.Int16(), 0)
}
