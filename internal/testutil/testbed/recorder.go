// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"context"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"sync"
	"testing"
)

// Recorder is a proxy that understands the Kafka protocol. It has an address for each broker,
// records every request, replaces broker addresses in responses by its own, and can simulate
// failures.
//
// Each Recorder has its own record, so tests with a shared cluster count only their own requests.
type Recorder struct {
	mu         sync.Mutex
	proxies    map[int]*brokerProxy // keyed by broker id
	requests   []Request
	intercepts []*interceptor
	platform   Platform
	problems   []error
	closed     bool
	running    sync.WaitGroup
}

// Request is a request of a client.
type Request struct {
	Broker    int // the ID of the broker
	Key       int16
	Version   int16
	ClientID  string
	Body      kmsgRequest // for example *kmsg.IncrementalAlterConfigsRequest
	Forwarded bool        // whether the broker received it
}

// IsWrite reports whether the request changes the cluster. One with validate_only does not.
func (q Request) IsWrite() bool { return effectOf(q.Body) == write }

// Record starts a Recorder for a running cluster and closes it after the test. The test fails if
// the recorder could not read a request, because its record would be incomplete, or if an imitated
// platform does not offer one.
func Record(t testing.TB, c *Cluster) *Recorder {
	t.Helper()
	return record(t, c.Brokers())
}

// RecordListener starts a Recorder for one of [Options.Listeners]. The listener must not use TLS.
func RecordListener(t testing.TB, c *Cluster, listener string) *Recorder {
	t.Helper()
	brokers := c.Brokers()
	for i := range brokers {
		var err error
		if brokers[i].Address, err = c.ListenerAddress(brokers[i].ID, listener); err != nil {
			t.Fatalf("Record listener %s: %v", listener, err)
		}
	}
	return record(t, brokers)
}

// RecordFake starts a Recorder for the addresses of a kfake cluster, whose brokers count from 0.
func RecordFake(t testing.TB, addresses []string) *Recorder {
	t.Helper()
	var brokers []Broker
	for id, address := range addresses {
		brokers = append(brokers, Broker{ID: id, Address: address})
	}
	return record(t, brokers)
}

func record(t testing.TB, brokers []Broker) *Recorder {
	t.Helper()
	r := &Recorder{proxies: map[int]*brokerProxy{}}
	t.Cleanup(func() {
		for _, err := range r.close() {
			t.Errorf("The recorder has rejected a message: %v", err)
		}
	})
	for _, b := range brokers {
		if _, err := r.proxyFor(b.ID, b.Address); err != nil {
			t.Fatalf("Record the traffic of broker %d: %v", b.ID, err)
		}
	}
	return r
}

// proxyFor returns the proxy of a broker. The first call starts it.
func (r *Recorder) proxyFor(id int, upstream string) (*brokerProxy, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if p, ok := r.proxies[id]; ok {
		return p, nil
	}
	if r.closed {
		return nil, net.ErrClosed
	}
	p := &brokerProxy{recorder: r, id: id, upstream: upstream, connections: map[*proxyConnection]bool{}}
	if err := p.listen(); err != nil {
		return nil, err
	}
	r.proxies[id] = p
	return p, nil
}

// BootstrapServers returns the addresses (host:port) of the proxies, sorted by broker ID.
func (r *Recorder) BootstrapServers() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	var servers []string
	for _, id := range slices.Sorted(maps.Keys(r.proxies)) {
		servers = append(servers, r.proxies[id].address())
	}
	return servers
}

// Address returns host:port of the proxy of one broker, or "" if there is no such broker.
func (r *Recorder) Address(broker int) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	if p, ok := r.proxies[broker]; ok {
		return p.address()
	}
	return ""
}

// Requests returns all requests, in order.
func (r *Recorder) Requests() []Request {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.requests)
}

// Count returns the number of requests with an API key.
func (r *Recorder) Count(key int16) int { return len(r.RequestsOf(key)) }

// RequestsOf returns the requests with an API key.
func (r *Recorder) RequestsOf(key int16) []Request {
	return r.filter(func(q Request) bool { return q.Key == key })
}

// Writes returns the requests that change the cluster. Requests with validate_only are in
// [Recorder.Validations].
func (r *Recorder) Writes() []Request {
	return r.filter(Request.IsWrite)
}

// Validations returns the requests with validate_only.
func (r *Recorder) Validations() []Request {
	return r.filter(func(q Request) bool { return effectOf(q.Body) == validation })
}

func (r *Recorder) filter(keep func(Request) bool) []Request {
	return slices.DeleteFunc(r.Requests(), func(q Request) bool { return !keep(q) })
}

// Reset deletes the record.
func (r *Recorder) Reset() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.requests = nil
}

// String lists the first requests, for the message of a failed test.
func (r *Recorder) String() string {
	const listed = 30
	requests := r.Requests()

	var text string
	for _, q := range requests[:min(listed, len(requests))] {
		text += fmt.Sprintf("broker %d: %s\n", q.Broker, q)
	}
	if len(requests) > listed {
		text += fmt.Sprintf("and %d more requests\n", len(requests)-listed)
	}
	return text
}

func (r *Recorder) record(q Request) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.requests = append(r.requests, q)
}

func (r *Recorder) problem(err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.problems = append(r.problems, err)
}

// close closes all connections, waits for all goroutines, and returns an error for requests that it
// could not read or that were not offered.
func (r *Recorder) close() []error {
	r.mu.Lock()
	r.closed = true
	proxies := slices.Collect(maps.Values(r.proxies))
	r.mu.Unlock()
	for _, p := range proxies {
		p.reject()
	}
	r.running.Wait()
	return r.problems
}

// brokerProxy is the proxy of one broker.
type brokerProxy struct {
	recorder *Recorder
	id       int
	upstream string // host:port
	port     int    // local port, kept while the listener is closed

	mu          sync.Mutex
	listener    net.Listener // nil while new connections are rejected
	hung        bool
	connections map[*proxyConnection]bool
}

func (p *brokerProxy) address() string { return net.JoinHostPort(loopback, strconv.Itoa(p.port)) }

// listen accepts connections, on the same port as before.
func (p *brokerProxy) listen() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.listener != nil {
		return nil
	}
	if p.port == 0 {
		port, err := freePort()
		if err != nil {
			return err
		}
		p.port = port
	}
	var listener net.Listener
	err := listenWhenFree(func(ctx context.Context) (err error) {
		listener, err = (&net.ListenConfig{}).Listen(ctx, "tcp", p.address())
		return err
	})
	if err != nil {
		return err
	}
	p.listener = listener
	p.recorder.running.Go(func() { p.accept(listener) })
	return nil
}

func (p *brokerProxy) accept(listener net.Listener) {
	for {
		conn, err := listener.Accept()
		if err != nil {
			return
		}
		c := newProxyConnection(p, conn)
		p.mu.Lock()
		current := p.listener == listener
		if current {
			p.connections[c] = true
		}
		p.mu.Unlock()
		if !current {
			c.close()
			return
		}
		p.recorder.running.Go(c.serve)
	}
}

// reject closes the listener and all connections.
func (p *brokerProxy) reject() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.listener != nil {
		_ = p.listener.Close()
		p.listener = nil
	}
	for c := range p.connections {
		c.close()
	}
}

func (p *brokerProxy) forget(c *proxyConnection) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.connections, c)
}

func (p *brokerProxy) isHung() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.hung
}
