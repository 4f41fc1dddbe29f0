// SPDX-License-Identifier: MPL-2.0

package poll_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
)

// isSame is false for the library's wrapper, whose text would appear in messages.
func isSame(got, want error) bool { return errors.Is(got, want) && got.Error() == want.Error() }

func TestUntilCallsAgainUntilDone(t *testing.T) {
	calls := 0
	err := poll.Until(t.Context(), time.Microsecond, time.Millisecond, func() (bool, error) { calls++; return calls == 5, nil })
	if err != nil || calls != 5 {
		t.Errorf("%d calls: %v", calls, err)
	}
}

func TestUntilEndsWithAnError(t *testing.T) {
	broken := errors.New("broken")
	if err := poll.Until(t.Context(), time.Microsecond, time.Millisecond, func() (bool, error) { return false, broken }); !isSame(err, broken) {
		t.Errorf("got %v", err)
	}
}

func TestUntilEndsWithTheContext(t *testing.T) {
	cause := errors.New("enough")
	ctx, cancel := context.WithCancelCause(t.Context())
	err := poll.Until(ctx, time.Microsecond, time.Millisecond, func() (bool, error) { cancel(cause); return false, nil })
	if !isSame(err, cause) {
		t.Errorf("got %v", err)
	}
}

// The clock of a synctest bubble stands still unless all of its goroutines wait.
func TestUntilAfterPauseWaitsBeforeTheFirstCall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		var waited time.Duration
		err := poll.UntilAfterPause(t.Context(), time.Minute, time.Hour, func() (bool, error) { waited = time.Since(start); return true, nil })
		if err != nil || waited == 0 {
			t.Errorf("first call after %v: %v", waited, err)
		}
	})
}
