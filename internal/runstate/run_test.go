// SPDX-License-Identifier: MPL-2.0

package runstate

import (
	"errors"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/lazy"
)

func TestOnce(t *testing.T) {
	var run Run
	if !run.Once("x") || run.Once("x") || !run.Once("y") {
		t.Error("Once is not true exactly for the first call with each key")
	}
}

// All callers share one request to the brokers. After an error, the next caller sends it again.
func TestCallersShareOneRequest(t *testing.T) {
	var byKey lazy.Map[string, int]
	failed := errors.New("no broker")
	if _, err := byKey.Of("retention").Get(func() (int, error) { return 0, failed }); !errors.Is(err, failed) {
		t.Fatal(err)
	}
	var asked atomic.Int32
	var wg sync.WaitGroup
	for range 20 {
		wg.Go(func() {
			if got, err := byKey.Of("retention").Get(func() (int, error) { return 6 + int(asked.Add(1)), nil }); got != 7 || err != nil {
				t.Errorf("Got %d, %v", got, err)
			}
		})
	}
	wg.Wait()
	if got, err := byKey.Of("another").Get(func() (int, error) { return 1, nil }); got != 1 || err != nil || asked.Load() != 1 {
		t.Errorf("%d requests; another key returned %d, %v", asked.Load(), got, err)
	}
}
