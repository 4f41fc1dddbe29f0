// SPDX-License-Identifier: MPL-2.0

package transport

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/IBM/sarama"
)

// MaxTries is how often a request is sent to one broker.
const MaxTries = 4

// Send sends a request until a broker responds. If one broker fails, it tries another one that can
// process the request, or the same one after a pause. The errors are those of connecting,
// *BrokerError, *LostError, ErrUnsupported, and the context's.
func (c *Client) Send[Response any](ctx context.Context, r Request[Response]) (Response, error) {
	var none Response
	ctx, end, err := c.begin(ctx)
	if err != nil {
		return none, err
	}
	defer end()
	for t := c.newTries(r); ; {
		b, err := t.next(ctx)
		if err != nil {
			return none, err
		}
		start := time.Now()
		// The timeout includes the wait for a connection, so that no request waits longer than that for
		// a broker that does not respond.
		tryCtx, cancel := context.WithTimeoutCause(ctx, c.opts.RequestTimeout, errNoResponse)
		var response Response
		cn, err := c.connection(tryCtx, b.Address)
		if err == nil {
			response, err = cn.roundTrip(tryCtx, r.Message, r.MinVersion)
		}
		cancel()
		logRequest(ctx, b, cn, nameOf(t.key), r.Entities, start, err)
		sent := cn != nil && cn.socket.key.Int16() == t.key
		if err = c.release(cn, err); err == nil {
			t.succeeded(b, time.Since(start))
			if t.firstSilent != nil && r.Misdirected != nil && r.Misdirected(response) {
				return none, t.firstSilent
			}
			return response, nil
		}
		if err = t.failed(ctx, b, sent, err); err != nil {
			return none, err
		}
	}
}

// tries decides which broker gets a request, and after a failure whether to send it again.
type tries struct {
	client *Client
	// key, to, write, spread and forwarded are those of the Request.
	key                      int16
	to                       Target
	write, spread, forwarded bool
	backoff                  *Backoff
	// counts is how often each broker has been tried, round how often all of them have been.
	counts map[int32]int
	round  int
	// failures has the last error of each broker.
	failures map[int32]*BrokerError
	// firstSilent is the error of the first broker that did not respond in time.
	firstSilent *BrokerError
}

func (c *Client) newTries[Response any](r Request[Response]) *tries {
	return &tries{
		client: c, key: r.Message.Key, to: r.To, write: r.Write, spread: r.Spread,
		forwarded: r.Message.Forwarded && !r.Local,
		backoff:   c.NewBackoff(), counts: map[int32]int{}, failures: map[int32]*BrokerError{},
	}
}

// next returns the broker for the next try, after a pause if all brokers have been tried.
func (t *tries) next(ctx context.Context) (Broker, error) {
	b, err := t.choose(ctx)
	if err != nil {
		return b, err
	}
	before := t.counts[b.ID]
	if before >= MaxTries || before > 0 && !t.backoff.Left() {
		return b, t.lastError(b)
	}
	if before > t.round {
		t.round = before
		if err := t.backoff.Wait(ctx); err != nil {
			return b, t.interrupted(b, err)
		}
	}

	p := t.client.pool(b.Address)
	pause := &p.throttled
	if t.write { // a validation does not wait for the quota of the controller
		pause = p.throttleOf(t.key)
	}
	if err := sleep(ctx, pause.left()); err != nil {
		return b, t.interrupted(b, err)
	}
	return b, nil
}

// interrupted is the error of a request whose context ended.
func (t *tries) interrupted(b Broker, cause error) error {
	return fmt.Errorf("waiting for broker %d at %s to answer %s: %w", b.ID, b.Address, nameOf(t.key), cause)
}

// choose returns the wanted broker, or the best one of those that can process the request.
func (t *tries) choose(ctx context.Context) (Broker, error) {
	info, err := t.client.Cluster(ctx, MaxClusterAge)
	if err != nil {
		return Broker{}, err
	}
	id, onlyOne := t.to.BrokerID()
	if !onlyOne {
		return t.best(info.Cluster), nil
	}
	b, isLive := info.broker(id)
	if !isLive { // the list may be old
		if info, err = t.client.Cluster(ctx, MinClusterAge); err != nil {
			return Broker{}, err
		}
		b, isLive = info.broker(id)
	}
	if !isLive {
		return Broker{}, &BrokerError{Broker: id, Request: nameOf(t.key), Live: info.BrokerIDs()}
	}
	return b, nil
}

// AnyBroker returns the id of the broker that would get a request that any broker can process.
func (c *Client) AnyBroker(ctx context.Context) (int32, error) {
	b, err := (&tries{client: c}).choose(ctx)
	return b.ID, err
}

// best returns the broker that was tried least. Of several it takes one that responds normally, then one
// with few requests in progress if writes are spread, then the controller if that is wanted, and then
// the one that responded last, because there is an open connection to it.
func (t *tries) best(cluster Cluster) Broker {
	preferred := t.client.preferred.Load()
	if t.to == ToController {
		preferred = cluster.ControllerID
	}
	// With ZooKeeper, brokers other than the controller only answer NOT_CONTROLLER.
	onlyController := t.to == ToController && !t.client.IsKRaft()
	number := func(is bool) int {
		if is {
			return 1
		}
		return 0
	}
	rank := func(b Broker) []int {
		p := t.client.pool(b.Address)
		throttled, busy := 0, 0
		if t.spread && t.to != ToController {
			throttled, busy = number(p.throttled.isRunning()), len(p.slots)
		}
		return []int{t.counts[b.ID], number(p.avoided.isRunning() && !onlyController), throttled, busy, number(b.ID != preferred)}
	}
	return slices.MinFunc(cluster.Brokers, func(a, b Broker) int { return slices.Compare(rank(a), rank(b)) })
}

// slowResponse is how long a broker may take before others are preferred.
const slowResponse = time.Second

func (t *tries) succeeded(b Broker, took time.Duration) {
	avoided := &t.client.pool(b.Address).avoided
	if took >= slowResponse {
		avoided.set(avoidTime)
		return
	}
	avoided.set(0)
	if t.to == (Target{}) && !t.spread {
		t.client.preferred.Store(b.ID)
	}
}

// failed returns the error of the request, nil if it is to be tried again. connected is false if the request was
// not sent, because there is no usable connection.
func (t *tries) failed(ctx context.Context, b Broker, connected bool, err error) error {
	if ctx.Err() != nil {
		return t.interrupted(b, context.Cause(ctx))
	}
	if errors.Is(err, ErrUnsupported) {
		return fmt.Errorf("%s: %w", nameOf(t.key), ErrUnsupported)
	}
	if invalid, ok := errors.AsType[sarama.PacketEncodingError](err); ok {
		return fmt.Errorf("%s was not sent: %s", nameOf(t.key), invalid.Info)
	}
	if rejected, ok := errors.AsType[*ConnectError](err); ok {
		return rejected
	}
	failure := t.client.brokerError(b, nameOf(t.key), connected, err)
	if connected {
		t.nameControllers(failure)
	}
	if t.write && connected {
		return &LostError{failure}
	}
	if _, isOfClient := errors.AsType[*clientError](err); isOfClient || errors.Is(err, errUndecodable) {
		return failure
	}
	t.failures[b.ID] = failure
	t.counts[b.ID]++
	if errors.Is(err, errNoResponse) {
		t.counts[b.ID] = MaxTries // another try would take as long again
		t.firstSilent = cmp.Or(t.firstSilent, failure)
	}
	return nil
}

// lastError returns the error of a request that all brokers failed to process. If none could be
// reached, it is a *ConnectError: the cluster most likely advertises addresses that cannot be reached
// from here.
func (t *tries) lastError(b Broker) error {
	if len(t.failures) < 2 {
		return t.failures[b.ID]
	}
	all := &ConnectError{}
	for _, id := range slices.Sorted(maps.Keys(t.failures)) {
		failure := t.failures[id]
		if failure.unreachable == "" {
			return t.failures[b.ID]
		}
		all.Found = append(all.Found, fmt.Sprintf("broker %d at %s: %s", id, failure.Address, failure.reason()))
		all.kind, all.fix = cmp.Or(all.kind, failure.unreachable), cmp.Or(all.fix, failure.fix)
	}
	return all
}

const (
	firstPause = 250 * time.Millisecond
	lastPause  = 5 * time.Second
	// throttleTimeouts is how many request timeouts a controller's quota may delay one request. A quota
	// should not make an apply fail.
	throttleTimeouts = 10
)

// Backoff has the pauses between the tries of a request, and ends them after one request timeout.
type Backoff struct {
	client *Client
	start  time.Time
	budget time.Duration
	// pause is the next one. Each is twice as long as the one before, on average.
	pause time.Duration
}

// NewBackoff returns the pauses for one request.
func (c *Client) NewBackoff() *Backoff {
	return &Backoff{client: c, start: time.Now(), budget: c.opts.RequestTimeout, pause: firstPause}
}

// Fresh returns a Backoff that ends at the same time and begins with short pauses again.
func (b *Backoff) Fresh() *Backoff {
	fresh := *b
	fresh.pause = firstPause
	return &fresh
}

// Left reports whether there is time for another try.
func (b *Backoff) Left() bool { return time.Since(b.start) < b.budget }

// Wait pauses before the next try.
func (b *Backoff) Wait(ctx context.Context) error {
	ctx, stop := b.client.untilClosed(ctx)
	defer stop()
	// Requests that failed together must not come back together.
	pause := b.pause/2 + rand.N(b.pause)
	b.pause = min(2*b.pause, lastPause)
	return sleep(ctx, pause)
}

// Extend gives more time to a request that the controller's quota delays.
func (b *Backoff) Extend() { b.budget = throttleTimeouts * b.client.opts.RequestTimeout }
