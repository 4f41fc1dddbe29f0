// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
)

// writer repeats a request that changes something until each of its changes has an outcome. A
// change is an element of T: an alteration, a topic to create, a reassignment.
type writer[T, Response any] struct {
	client *Client
	// request returns the request that makes the changes.
	request func(todo []T) transport.Request[Response]
	// errorOf returns the error of a change from the response. i is its place in the request.
	errorOf func(change T, i int, response Response) error
	// older, if set, makes the changes on clusters that do not support the request.
	older func(ctx context.Context, todo []T) ([]error, error)
	// repeated reports whether Kafka returns this code if an earlier try has already made the change.
	repeated func(change T, code int16) bool
	// readBack finds out which of the changes an earlier try has made. It sets their outcomes and
	// returns the others. Without it, a change that repeated recognizes is a success.
	readBack func(ctx context.Context, todo []*change[T]) []*change[T]
}

// change is one item of a write and its outcome.
type change[T any] struct {
	item T
	// err is the outcome so far, nil for a success.
	err error
	// unsure is set when an earlier try may have made the change: its response was lost, or the
	// broker did not know.
	unsure bool
}

// part has the changes that are sent in one request.
type part[T any] struct {
	changes []*change[T]
	backoff *transport.Backoff
	// lost counts the responses that did not come.
	lost int
}

func newPart[T any](items []T, backoff *transport.Backoff) part[T] {
	return part[T]{backoff: backoff, changes: convert(items, func(item T) *change[T] { return &change[T]{item: item} })}
}

func (p part[T]) items() []T {
	return convert(p.changes, func(c *change[T]) T { return c.item })
}

// errors returns the error of each change from the response.
func (w writer[T, Response]) errors(todo []T, response Response) []error {
	errs := make([]error, len(todo))
	for i, change := range todo {
		errs[i] = w.errorOf(change, i, response)
	}
	return errs
}

// run makes the changes and returns the error of each of them.
func (w writer[T, Response]) run(ctx context.Context, items []T) []error {
	if len(items) == 0 {
		return nil
	}
	all := newPart(items, w.client.transport.NewBackoff())
	var r transport.Request[Response]
	for parts := []part[T]{all}; len(parts) > 0; {
		r = w.request(parts[0].items())
		r.Misdirected = func(response Response) bool { return w.missedController(parts[0], response) }
		response, err := w.client.transport.Send(ctx, r)
		parts = append(w.retry(ctx, parts[0], r, response, err), parts[1:]...)
	}
	w.readBackFailed(ctx, r, all.changes)
	return convert(all.changes, func(c *change[T]) error { return c.err })
}

// missedController reports whether the last try of all changes went to a broker that is not the controller.
func (w writer[T, Response]) missedController(p part[T], response Response) bool {
	isOther := func(err error) bool { return !hasCode(err, sarama.ErrNotController) }
	return !p.backoff.Left() && !slices.ContainsFunc(w.errors(p.items(), response), isOther)
}

// readBackFailed reads back the changes that failed although an earlier try may have made them. It does
// nothing if only one broker can process the request, because that broker has not responded.
func (w writer[T, Response]) readBackFailed(ctx context.Context, r transport.Request[Response], all []*change[T]) {
	if _, onlyOne := r.To.BrokerID(); !r.Write || w.readBack == nil || onlyOne {
		return
	}
	failed := slices.DeleteFunc(slices.Clone(all), func(c *change[T]) bool { return c.err == nil || !c.unsure })
	if len(failed) > 0 {
		ctx, cancel := context.WithTimeout(ctx, lastReadTimeout)
		defer cancel()
		w.readBack(ctx, failed)
	}
}

// lastReadTimeout limits the read after the last try, because the brokers may not respond at all.
const lastReadTimeout = 10 * time.Second

// retry returns the requests that try changes again: none, one for the changes that need another try, or one
// for each half of them.
func (w writer[T, Response]) retry(ctx context.Context, p part[T], r transport.Request[Response], response Response, err error) []part[T] {
	var errs []error
	if err == nil {
		errs = w.errors(p.items(), response)
	} else if w.older != nil && errors.Is(err, ErrUnsupported) {
		errs, err = w.older(ctx, p.items())
	}
	var lost *transport.LostError
	switch {
	case err == nil:
		p.changes = w.setOutcomes(p, errs)
	case errors.As(err, &lost):
		p.lost++
		p.fail(lost.BrokerError, true)
		if p.givesUp(r.To, lost) {
			return nil
		}
	default:
		p.fail(err, false)
		if len(p.changes) > 1 && connectionBroke(err) && p.backoff.Left() && ctx.Err() == nil {
			return p.halves()
		}
		return nil
	}
	if r.Write && w.readBack != nil {
		p.changes = w.notMade(ctx, p.changes)
	}
	if p.mustSplit() {
		return p.halves()
	}
	if len(p.changes) == 0 || p.backoff.Wait(ctx) != nil {
		return nil
	}
	return []part[T]{p}
}

func (p part[T]) fail(err error, unsure bool) {
	for _, c := range p.changes {
		c.err, c.unsure = err, c.unsure || unsure
	}
}

// setOutcomes returns the changes to send again, each with its present error.
func (w writer[T, Response]) setOutcomes(p part[T], errs []error) (again []*change[T]) {
	for i, c := range p.changes {
		c.err = errs[i]
		rejected, ok := errors.AsType[*Error](c.err)
		if !ok {
			continue
		}
		switch rejected.Code {
		case kerr.ThrottlingQuotaExceeded.Code:
			p.backoff.Extend()
		case kerr.NotController.Code:
			w.client.transport.MarkOutdated()
		}
		repeated := c.unsure && w.repeated != nil && w.repeated(c.item, rejected.Code)
		if repeated && w.readBack == nil {
			c.err = nil
			continue
		}
		c.unsure = c.unsure || maybeDone(rejected.Code)
		if (isTemporary(c.err) || repeated) && p.backoff.Left() || tooLarge(c.err) && len(p.changes) > 1 {
			again = append(again, c)
		}
	}
	return again
}

// notMade returns the changes that are still to be made.
func (w writer[T, Response]) notMade(ctx context.Context, changes []*change[T]) []*change[T] {
	var unsure, left []*change[T]
	for _, c := range changes {
		if c.unsure {
			unsure = append(unsure, c)
		} else {
			left = append(left, c)
		}
	}
	if len(unsure) == 0 {
		return left
	}
	again := w.readBack(ctx, unsure)
	for _, c := range unsure {
		c.unsure = slices.Contains(again, c)
	}
	return append(left, again...)
}

// givesUp reports whether another try would only cost time: the only broker that can process the
// request does not respond, two brokers do not, or too many connections broke.
func (p part[T]) givesUp(to transport.Target, lost *transport.LostError) bool {
	silent := lost.Timeout > 0
	_, onlyOne := to.BrokerID()
	return silent && (onlyOne || p.lost > 1) || p.lost >= transport.MaxTries || !silent && !p.backoff.Left()
}

// mustSplit reports whether the broker rejects the request as a whole, not one of its changes: it
// says so, or closes the connection each time.
func (p part[T]) mustSplit() bool {
	return len(p.changes) > 1 && (tooLarge(p.changes[0].err) || p.lost >= transport.MaxTries/2)
}

func (p part[T]) halves() []part[T] {
	middle := len(p.changes) / 2
	return []part[T]{
		{changes: slices.Clone(p.changes[:middle]), backoff: p.backoff.Fresh()},
		{changes: slices.Clone(p.changes[middle:]), backoff: p.backoff.Fresh()},
	}
}

// connectionBroke reports whether the broker was reached and closed the connection.
func connectionBroke(err error) bool {
	var failed *BrokerError
	return errors.As(err, &failed) && failed.Timeout == 0 && transport.IsClosed(err)
}

// tooLarge reports whether KRaft rejected a whole request for its number of records.
func tooLarge(err error) bool {
	var rejected *Error
	return errors.As(err, &rejected) && rejected.Code == kerr.PolicyViolation.Code && strings.Contains(strings.ToLower(rejected.Message), "excessively large")
}

// maybeDone reports whether a write that got this code may have been made anyway.
func maybeDone(code int16) bool {
	return code == kerr.RequestTimedOut.Code || code == kerr.NetworkException.Code
}

// IsRejected reports whether Kafka has responded that it does not make a write. After any other error, it may make it.
func IsRejected(err error) bool {
	rejected, ok := errors.AsType[*Error](err)
	return ok && !maybeDone(rejected.Code)
}

// repeat calls send while it returns true, because of temporary errors, and there is time.
func (c *Client) repeat(ctx context.Context, send func() bool) {
	for pauses := c.transport.NewBackoff(); send() && pauses.Left() && pauses.Wait(ctx) == nil; {
	}
}

// find returns the element that matches, and whether there is one.
func find[T any](all []T, matches func(T) bool) (found T, ok bool) {
	i := slices.IndexFunc(all, matches)
	if i < 0 {
		return found, false
	}
	return all[i], true
}

// orZero returns the element of a response that a pointer refers to, or the zero value if there is none.
func orZero[T any](element *T) (value T) {
	if element != nil {
		value = *element
	}
	return value
}

// convert returns the result of a function for each element.
func convert[T, R any](all []T, result func(T) R) []R {
	results := make([]R, 0, len(all))
	for _, element := range all {
		results = append(results, result(element))
	}
	return results
}

// awaitShown waits until all live brokers show a write, at most 30 seconds. The write is done: a
// broker that takes longer only answers with older data for a moment.
func (c *Client) awaitShown(ctx context.Context, isShown func(context.Context, transport.Target) (bool, error)) {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	cluster, err := c.Cluster(ctx)
	if err != nil {
		return
	}

	EachBroker(cluster.BrokerIDs(), func(_ int, id int32) {
		shown := func() (bool, error) { return isShown(ctx, transport.ToBroker(id)) }
		_ = poll.Until(ctx, 20*time.Millisecond, 250*time.Millisecond, shown)
	})
}

// awaitTopics waits until all live brokers describe the topics as expected.
func (c *Client) awaitTopics(ctx context.Context, names []string, isShown func(TopicDescription) bool) {
	if len(names) == 0 {
		return
	}
	c.awaitShown(ctx, func(ctx context.Context, broker transport.Target) (bool, error) {
		found, err := c.requestTopics(ctx, broker, names)
		return !slices.ContainsFunc(found, func(d TopicDescription) bool { return !isShown(d) }), err
	})
}
