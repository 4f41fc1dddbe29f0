// SPDX-License-Identifier: MPL-2.0

package transport

import (
	"context"
	"errors"
	"net"
	"time"

	"github.com/IBM/sarama"
	"github.com/rcrowley/go-metrics"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Sarama has these two settings only for the whole process.
func init() {
	metrics.UseNilMetrics = true
	// The Kerberos library panics on some invalid files, in a goroutine of sarama. conn.start notices
	// the unfinished login. socket.Read turns a panic below sarama's reader into an error.
	sarama.PanicHandler = func(any) {}
}

// conn is a connection to a broker. It carries one request at a time. After an error of a request it
// must not be used again, except for ErrUnsupported.
type conn struct {
	client  *Client
	address string
	broker  *sarama.Broker
	socket  socket
	// login is nil without SASL.
	login *login
	// versions has the versions of requests that the broker supports, by their keys.
	versions map[int16]sarama.ApiVersionsResponseKey
	features map[string]int16
	// used is set after the first request. The broker may have closed the connection since then.
	used     bool
	lastUsed time.Time
	// muted is running while the broker does not read from the connection, and sarama does not write to it.
	muted countdown
}

func (c *Client) newConn(address string, stream net.Conn) *conn {
	return &conn{client: c, address: address, broker: sarama.NewBroker(address), socket: socket{Conn: stream}}
}

// close ends the connection and a request in progress.
func (cn *conn) close() {
	_ = cn.socket.Close() // first, because sarama's Close waits for the request
	_ = cn.broker.Close()
}

// open connects to an address, authenticates and asks for the supported versions.
func (c *Client) open(ctx context.Context, address string) (*conn, error) {
	if err := c.rejected.recent(); err != nil {
		return nil, err
	}
	stream, handshake, err := c.dial(ctx, address)
	if err != nil {
		return nil, err
	}

	cn := c.newConn(address, stream)
	if err = cn.start(ctx, c.opts.SASL); err == nil {
		c.features.Store(&cn.features)
		c.noteVersions(cn.versions)
		if cn.login != nil {
			c.token.Store(new(cn.login.token))
		}
		return cn, nil
	}

	cn.close()
	// Kafka accepts a token that has just expired, because clocks differ, and closes the connection at the next request.
	if cn.socket.isLoggingIn() || IsClosed(err) && cn.login.expiry() != "" {
		return nil, c.finalRejection(cn, c.explainSASL(ctx, cn, err))
	}
	return nil, c.explainFirstRequest(ctx, address, handshake, err)
}

// start gives the stream to sarama, which logs in unless credentials is nil.
func (cn *conn) start(ctx context.Context, credentials *SASL) error {
	config := sarama.NewConfig()
	config.ClientID = cn.client.opts.ClientID
	// From Kafka 3.9 on, sarama begins with version 4 of ApiVersions, at which Azure Event Hubs resets the connection.
	config.Version = sarama.V3_8_0_0
	config.Net.Proxy.Enable = true
	config.Net.Proxy.Dialer = &cn.socket
	// Sarama keeps this response to itself, and needs it only for the login.
	config.ApiVersionsRequest = credentials != nil
	if credentials != nil {
		cn.login = &login{SASL: credentials}
		cleanUp, err := cn.login.configure(config)
		if err != nil {
			return err
		}
		defer cleanUp()
	}

	return cn.use(ctx, func() error {
		if err := cn.broker.Open(config); err != nil {
			return err
		}
		if _, err := cn.broker.Connected(); err != nil {
			return err
		}
		if credentials != nil && cn.socket.key != kmsg.SASLAuthenticate { // the login has panicked
			return errUndecodable
		}
		config.Version = sarama.MaxVersion // sarama rejects the requests of a newer Kafka than this
		return cn.negotiate()
	})
}

// negotiate asks for the versions that the broker supports (KIP-35), and for its features.
func (cn *conn) negotiate() error {
	const firstWithFeatures = 3
	response, err := cn.askVersions(firstWithFeatures)
	// Brokers before Kafka 2.4 do not know that version, and say so in version 0.
	if err == nil && response.ErrorCode == kerr.UnsupportedVersion.Code {
		response, err = cn.askVersions(oldestOffered(versionsOf(response)))
	}
	if err != nil {
		return err
	}
	if response.ErrorCode == kerr.UnsupportedVersion.Code {
		return ErrUnsupported
	}

	cn.versions = versionsOf(response)
	cn.features = make(map[string]int16, len(response.FinalizedFeatures))
	for _, f := range response.FinalizedFeatures {
		cn.features[f.Name] = f.MaxVersionLevel
	}
	return nil
}

func (cn *conn) askVersions(version int16) (*sarama.ApiVersionsResponse, error) {
	return cn.broker.ApiVersions(&sarama.ApiVersionsRequest{Version: version, ClientSoftwareName: DefaultClientID, ClientSoftwareVersion: "0"})
}

func versionsOf(response *sarama.ApiVersionsResponse) map[int16]sarama.ApiVersionsResponseKey {
	versions := make(map[int16]sarama.ApiVersionsResponseKey, len(response.ApiKeys))
	for _, k := range response.ApiKeys {
		versions[k.ApiKey] = k
	}
	return versions
}

// oldestOffered returns the oldest version of ApiVersions itself, or 0 if the broker does not say. Not every platform offers 0.
func oldestOffered(versions map[int16]sarama.ApiVersionsResponseKey) int16 {
	return versions[kmsg.ApiVersions.Int16()].MinVersion
}

// roundTrip sends a message in the newest version that both sides know, but at least in minVersion,
// and returns the response. Sarama has no minimum: it would drop the fields that a version lacks.
func (cn *conn) roundTrip[Response any](ctx context.Context, m Message[Response], minVersion int16) (Response, error) {
	var response Response
	supported, ok := cn.versions[m.Key]
	version := min(m.MaxVersion, supported.MaxVersion)
	if !ok || version < max(minVersion, supported.MinVersion) {
		return response, ErrUnsupported
	}

	c := cn.client
	call := Call{Broker: cn.broker, Version: version, Timeout: c.opts.RequestTimeout * 3 / 4, conn: cn}
	err := cn.use(ctx, func() (err error) {
		response, err = m.Send(call)
		return err
	})
	if err == nil {
		c.noteThrottle(cn, m.Key, m.Throttle(response))
	} else if cn.login != nil && cn.socket.isLoggingIn() {
		err = c.explainRenewal(ctx, cn, err)
	}
	return response, err
}

// use runs a function that reads and writes the connection. Sarama takes no context, so the end of the
// context closes the connection.
func (cn *conn) use(ctx context.Context, f func() error) (err error) {
	cn.socket.key = noRequest
	if cn.login != nil {
		cn.login.ctx = ctx
	}

	stop := context.AfterFunc(ctx, cn.close)
	defer func() {
		_, isDamaged := errors.AsType[sarama.PacketDecodingError](err)
		if recover() != nil || isDamaged || errors.Is(err, sarama.ErrInsufficientData) {
			err = errUndecodable
		}
		// An error of the Kerberos library says more than the timeout that it has caused.
		isOfLogin := err != nil && cn.socket.key == kmsg.SASLHandshake && cn.socket.err == nil && !errors.Is(err, sarama.ErrNotConnected)
		if !stop() && !isOfLogin {
			err = context.Cause(ctx)
		}
	}()
	return f()
}
