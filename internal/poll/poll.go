// SPDX-License-Identifier: MPL-2.0

// Package poll calls a function again and again until it succeeds.
package poll

import (
	"context"
	"errors"
	"time"

	"github.com/cenkalti/backoff/v7"
)

var errNotYet = errors.New("not yet")

// Until calls done until it returns true or an error. The pauses between the calls grow from first
// to last. If ctx ends before, Until returns the cause.
func Until(ctx context.Context, first, last time.Duration, done func() (bool, error)) error {
	pauses := backoff.NewExponentialBackOff()
	pauses.InitialInterval, pauses.MaxInterval = first, last
	_, err := backoff.Retry(ctx, func() (struct{}, error) {
		switch ok, err := done(); {
		case err != nil:
			return struct{}{}, backoff.Permanent(err)
		case !ok:
			return struct{}{}, errNotYet
		}
		return struct{}{}, nil
	}, backoff.WithBackOff(pauses), backoff.WithMaxElapsedTime(0))
	return backoff.LastError(err)
}

// UntilAfterPause is [Until] with a pause before the first call, for a change that takes a moment
// to show.
func UntilAfterPause(ctx context.Context, first, last time.Duration, done func() (bool, error)) error {
	paused := false
	return Until(ctx, first, last, func() (bool, error) {
		if !paused {
			paused = true
			return false, nil
		}
		return done()
	})
}
