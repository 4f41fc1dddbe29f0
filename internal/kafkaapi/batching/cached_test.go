// SPDX-License-Identifier: MPL-2.0

package batching

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestCachedFetchesWhatIsTooOld(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fetches := 0
		c := &Cached[int]{Start: background, Fetch: func(context.Context) (int, error) { fetches++; return fetches, nil }}
		for _, tt := range []struct {
			pause, maxAge time.Duration
			want          int
		}{
			{0, AnyAge, 1}, {30 * time.Second, time.Minute, 1}, {0, time.Second, 2}, {time.Minute, time.Minute, 3}, {time.Hour, AnyAge, 3}, {0, 0, 4},
		} {
			time.Sleep(tt.pause)
			if got, err := c.Get(t.Context(), tt.maxAge); got != tt.want || err != nil {
				t.Errorf("%v later, for a maximum age of %v: got %d, %v, want %d", tt.pause, tt.maxAge, got, err, tt.want)
			}
		}
	})
}

func TestCachedSharesAFetchThatOutlivesItsCaller(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fetches := 0
		c := &Cached[int]{Doing: "counting", Start: background, Fetch: func(ctx context.Context) (int, error) {
			fetches++
			time.Sleep(time.Second)
			return fetches, ctx.Err()
		}}
		first, cancel := context.WithCancel(t.Context())
		ended := make(chan error)
		go func() { _, err := c.Get(first, AnyAge); ended <- err }()
		synctest.Wait()
		others := make(chan int)
		for range 10 {
			go func() { n, _ := c.Get(t.Context(), AnyAge); others <- n }()
		}
		synctest.Wait()
		cancel()
		if err := <-ended; !errors.Is(err, context.Canceled) || !strings.HasPrefix(err.Error(), "counting: ") {
			t.Errorf("got %v", err)
		}
		for range 10 {
			if n := <-others; n != 1 {
				t.Errorf("got %d", n)
			}
		}
	})
}

func TestCachedDoesNotKeepErrors(t *testing.T) {
	fail := errors.New("no")
	c := &Cached[int]{Start: background, Fetch: func(context.Context) (int, error) { return 7, fail }}
	if _, err := c.Get(t.Context(), AnyAge); !errors.Is(err, fail) {
		t.Errorf("got %v", err)
	}
	if _, ok := c.Last(); ok {
		t.Error("a failed fetch left a value")
	}
	fail = nil
	if n, err := c.Get(t.Context(), AnyAge); n != 7 || err != nil {
		t.Errorf("got %d, %v", n, err)
	}
}
