// SPDX-License-Identifier: MPL-2.0

package credentials

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

const (
	// renewalPause is the time between a failed renewal and the next one, while the lease is valid.
	renewalPause = 2 * time.Second
	// minPatience and maxPatience limit how long a login waits for a renewal while the lease is valid.
	minPatience, maxPatience = 500 * time.Millisecond, 5 * time.Second
)

// wallClock returns the time without the monotonic clock, which can stand still while a machine
// sleeps. Each comparison with the result uses the wall clock.
func wallClock() time.Time { return time.Now().Round(0) }

// hasPassed reports whether a time has come. The zero time never comes.
func hasPassed(t time.Time) bool { return !t.IsZero() && !wallClock().Before(t) }

// lease is a token or a set of AWS credentials, with its lifetime.
type lease[T any] struct {
	value T
	// renew is when to ask for the next lease, zero for never. expires is zero if no end is known.
	renew, expires time.Time
	// mustRenew forbids the use of the value after a failed renewal.
	mustRenew bool
}

// isFresh reports whether the value can be used without a renewal.
func (l *lease[T]) isFresh() bool { return l != nil && !hasPassed(l.renew) && !hasPassed(l.expires) }

// isValid reports whether the value can be used if its renewal fails.
func (l *lease[T]) isValid() bool { return l != nil && !l.mustRenew && !hasPassed(l.expires) }

// postponed returns a copy that needs no renewal during the next pause.
func (l *lease[T]) postponed() *lease[T] {
	kept := *l
	kept.renew = wallClock().Add(renewalPause)
	return &kept
}

// patience returns how long to wait for a renewal, so that there is time left to log in with this lease.
func (l *lease[T]) patience(ctx context.Context) time.Duration {
	wait := maxPatience
	if !l.expires.IsZero() {
		wait = min(wait, max(l.expires.Sub(wallClock())/2, minPatience))
	}
	if deadline, ok := ctx.Deadline(); ok {
		wait = min(wait, time.Until(deadline)/2)
	}
	return wait
}

// renewer holds a lease and renews it when a login needs it. It never returns an expired value. If a
// renewal fails, it returns the former value until that expires, unless the client was rejected.
type renewer[T any] struct {
	expiring
	// fetch requests a new lease. An error that wraps kafkaapi.ErrAuthentication is a rejection.
	fetch func(context.Context) (lease[T], error)
	// turn has an element during a request. The logins that wait for it share its result, which is in last.
	turn chan struct{}
	last renewal[T]
	// requests counts the results that last has had.
	requests atomic.Int64
	held     atomic.Pointer[lease[T]]
}

// renewal is the result of one request.
type renewal[T any] struct {
	value T
	err   error
}

// isFinal reports whether another request would have the same result.
func (r *renewal[T]) isFinal() bool {
	return r.err == nil || errors.Is(r.err, kafkaapi.ErrAuthentication)
}

func newRenewer[T any](e expiring, fetch func(context.Context) (lease[T], error)) *renewer[T] {
	return &renewer[T]{expiring: e, fetch: fetch, turn: make(chan struct{}, 1)}
}

// get returns a value that has not expired.
func (r *renewer[T]) get(ctx context.Context) (T, error) {
	held := r.held.Load()
	if held.isFresh() {
		return held.value, nil
	}
	if !held.isValid() {
		return r.renew(ctx)
	}

	// The renewal goes on without this login, so that a slow issuer can complete it before the lease ends.
	var value T
	renewed := make(chan error, 1)
	go func() {
		detached, cancel := context.WithTimeout(context.WithoutCancel(ctx), kafkaapi.DefaultRequestTimeout)
		defer cancel()
		var err error
		value, err = r.renew(detached)
		renewed <- err
	}()

	select {
	case err := <-renewed:
		if err == nil || !r.held.Load().isValid() {
			return value, err
		}
	case <-time.After(held.patience(ctx)):
		r.held.CompareAndSwap(held, held.postponed())
	case <-ctx.Done():
	}

	if held = r.held.Load(); held.isValid() {
		return held.value, nil
	}
	return r.renew(ctx) // the lease has ended during the wait, and the issuer may only be slow
}

// renew returns the result of a new request, or of the one that another login has just made. If that one fails
// temporarily, the logins that have waited for it share one more.
func (r *renewer[T]) renew(ctx context.Context) (value T, err error) {
	before := r.requests.Load()
	select {
	case r.turn <- struct{}{}:
		defer func() { <-r.turn }()
	case <-ctx.Done():
		return value, r.explain(context.Cause(ctx))
	}
	if held := r.held.Load(); held.isFresh() {
		return held.value, nil
	}
	if awaited := r.requests.Load() - before; awaited > 1 || awaited == 1 && r.last.isFinal() {
		return r.last.value, r.last.err
	}

	// If this login is cancelled or runs out of time, the next one makes its own request.
	if value, err = r.request(ctx); err == nil || ctx.Err() == nil {
		r.last = renewal[T]{value, err}
		r.requests.Add(1)
	}
	return value, err
}

// request fetches a new lease and holds it. After a failure, it decides whether the former one stays in use.
func (r *renewer[T]) request(ctx context.Context) (none T, _ error) {
	next, err := r.fetch(ctx)
	switch {
	case err != nil:
		err = r.explain(err)
	case hasPassed(next.expires):
		err = r.expired(next.expires, "the renewal returned nothing newer")
	default:
		r.held.Store(&next)
		return next.value, nil
	}

	if held := r.held.Load(); held.isValid() {
		kept := held.postponed()
		if errors.Is(err, kafkaapi.ErrAuthentication) {
			kept.renew, kept.mustRenew = held.renew, true
		}
		r.held.Store(kept)
	}
	return none, err
}

// explain adds to the error of a renewal that the lease has expired, if it has.
func (r *renewer[T]) explain(err error) error {
	held := r.held.Load()
	if held == nil || !hasPassed(held.expires) || errors.Is(err, context.Canceled) {
		return err
	}
	found := r.expired(held.expires, "the renewal failed: "+err.Error())
	// A rejection stays one, and a reason with its own setting has the better remedy.
	if reason, ok := errors.AsType[*kafkaapi.Fault](err); ok && (reason.Setting != "" || errors.Is(err, kafkaapi.ErrAuthentication)) {
		found.Kind, found.Setting, found.Fix, found.Err = reason.Kind, reason.Setting, reason.Fix, reason.Err
	}
	return found
}

// expiring has the words for the error about an expired token or expired credentials.
type expiring struct {
	// name is the subject of the message, such as "the token".
	name string
	// setting and fix are those of a kafkaapi.Fault.
	setting, fix string
}

// expired returns the error with the reason why there is nothing newer. It is no rejection, so the
// next login tries again.
func (e expiring) expired(at time.Time, reason string) *kafkaapi.Fault {
	return &kafkaapi.Fault{
		Kind: "no access token", Setting: e.setting, Fix: e.fix,
		Found: fmt.Sprintf("%s %s, and %s", e.name, expiredAt(at), reason),
	}
}

// expiredAt returns the words for an end that has passed. They show the clock, because it may be wrong.
func expiredAt(end time.Time) string {
	return fmt.Sprintf("expired at %s (the clock of this machine says %s)", end.UTC().Format(time.RFC3339), wallClock().UTC().Format(time.RFC3339))
}
