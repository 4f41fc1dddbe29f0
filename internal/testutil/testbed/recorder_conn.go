// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"encoding/binary"
	"fmt"
	"net"
	"sync"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// pendingAnswers is the maximum number of requests on one connection without a response.
const pendingAnswers = 1024

// proxyConnection connects one client with a broker.
type proxyConnection struct {
	proxy   *brokerProxy
	client  net.Conn
	done    chan struct{} // closed by close
	once    sync.Once
	pending chan answer // in the order of the requests, because brokers respond in this order
}

// answer is the response to one request.
type answer struct {
	request     Request
	correlation uint32
	verdict     Verdict
}

func newProxyConnection(p *brokerProxy, client net.Conn) *proxyConnection {
	return &proxyConnection{proxy: p, client: client, done: make(chan struct{}), pending: make(chan answer, pendingAnswers)}
}

func (c *proxyConnection) close() {
	c.once.Do(func() {
		close(c.done)
		_ = c.client.Close()
	})
}

// serve forwards requests and responses until either side closes the connection.
func (c *proxyConnection) serve() {
	defer c.proxy.forget(c)
	defer c.close()
	// Connect to the broker at the first forwarded request. Clients can thus connect even if the
	// broker is down.
	upstream := &lazyConn{address: c.proxy.upstream}
	defer upstream.close()
	c.proxy.recorder.running.Go(func() {
		<-c.done
		upstream.close()
	})
	c.proxy.recorder.running.Go(func() {
		defer c.close()
		c.answers(upstream)
	})
	c.requests(upstream)
}

// requests reads, records and forwards the requests of the client.
func (c *proxyConnection) requests(upstream *lazyConn) {
	r := c.proxy.recorder
	for {
		frame, err := readFrame(c.client)
		if err != nil {
			return
		}
		request, correlation, err := decodeRequest(frame)
		if err != nil {
			r.problem(fmt.Errorf("request to broker %d: %w", c.proxy.id, err))
			return
		}
		request.Broker = c.proxy.id
		frame, verdict := r.imitate(c.proxy.id, frame, r.judge(c.proxy, request))
		request.Forwarded = verdict.forwards()
		// Record the request first, so that it is in the record when the client receives the response.
		r.record(request)
		if verdict.kind == closeConnection {
			return
		}
		if verdict.forwards() {
			if err := upstream.write(frame); err != nil {
				return
			}
		}
		if produce, ok := request.Body.(*kmsg.ProduceRequest); ok && produce.Acks == 0 {
			continue // has no response
		}
		select {
		case c.pending <- answer{request: request, correlation: correlation, verdict: verdict}:
		case <-c.done:
			return
		}
	}
}

// answers writes the responses in the order of the requests.
func (c *proxyConnection) answers(upstream *lazyConn) {
	for {
		var a answer
		select {
		case a = <-c.pending:
		case <-c.done:
			return
		}
		frame, err := c.answerFrame(a, upstream)
		if err != nil {
			return
		}
		if frame == nil || c.proxy.isHung() {
			<-c.done // no further responses until the connection is closed
			return
		}
		if err := writeFrame(c.client, frame); err != nil {
			return
		}
	}
}

// answerFrame returns the response frame. Nil means no response, and an error closes the connection.
func (c *proxyConnection) answerFrame(a answer, upstream *lazyConn) ([]byte, error) {
	switch a.verdict.kind {
	case noAnswer:
		return nil, nil
	case ownAnswer:
		return encodeResponse(a.verdict.response, a.request.Body, a.correlation), nil
	}
	frame, err := upstream.read()
	if err != nil {
		return nil, err
	}
	if a.verdict.kind == loseAnswer {
		return nil, errLost
	}
	if !namesBrokers(a.request.Key) && a.verdict.edit == nil || rejectsVersion(a.request, frame) {
		return frame, nil
	}
	response, err := decodeResponse(frame, a.request.Body)
	if err != nil {
		c.proxy.recorder.problem(err)
		return nil, err
	}
	if err := c.proxy.recorder.rewrite(response); err != nil {
		c.proxy.recorder.problem(err)
		return nil, err
	}
	if a.verdict.edit != nil {
		a.verdict.edit(response)
	}
	return encodeResponse(response, a.request.Body, a.correlation), nil
}

// rejectsVersion reports whether a broker is too old for an ApiVersions request. Its response then has version 0, and
// the client asks again (KIP-511).
func rejectsVersion(request Request, frame []byte) bool {
	const codeAt = 4 // after the correlation ID

	_, isAPIVersions := request.Body.(*kmsg.ApiVersionsRequest)
	return isAPIVersions && len(frame) >= codeAt+2 && int16(binary.BigEndian.Uint16(frame[codeAt:])) == kerr.UnsupportedVersion.Code
}

// lazyConn is a connection that is opened by the first write. Reads wait for it.
type lazyConn struct {
	address string

	mu     sync.Mutex
	conn   net.Conn
	closed bool
}

func (l *lazyConn) get(dial bool) (net.Conn, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed || (l.conn == nil && !dial) {
		return nil, net.ErrClosed
	}
	if l.conn == nil {
		conn, err := net.DialTimeout("tcp", l.address, visibleTimeout)
		if err != nil {
			return nil, err
		}
		l.conn = conn
	}
	return l.conn, nil
}

func (l *lazyConn) write(frame []byte) error {
	conn, err := l.get(true)
	if err != nil {
		return err
	}
	return writeFrame(conn, frame)
}

func (l *lazyConn) read() ([]byte, error) {
	conn, err := l.get(false)
	if err != nil {
		return nil, err
	}
	return readFrame(conn)
}

func (l *lazyConn) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.closed = true
	if l.conn != nil {
		_ = l.conn.Close()
	}
}
