// SPDX-License-Identifier: MPL-2.0

package batching

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// gate receives batches and holds them back until it is opened.
type gate struct {
	mu      sync.Mutex
	batches [][]int
	entered chan struct{}
	open    chan struct{}
}

func newGate() *gate { return &gate{entered: make(chan struct{}, 100), open: make(chan struct{})} }

func (g *gate) send(ctx context.Context, requests []int) []int {
	g.mu.Lock()
	g.batches = append(g.batches, requests)
	g.mu.Unlock()
	g.entered <- struct{}{}
	select {
	case <-g.open:
	case <-ctx.Done():
		return make([]int, len(requests))
	}
	responses := make([]int, 0, len(requests))
	for _, q := range requests {
		responses = append(responses, 10*q)
	}
	return responses
}

func background(f func()) { go f() }

func asking(request int) string { return fmt.Sprint("asking ", request) }

// waitingCount and busyCount are those of the only kind of request.
func (b *Batcher[Request, Response]) waitingCount() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.queues[nil].waiting)
}

func (b *Batcher[Request, Response]) busyCount() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.queues[nil].busy + len(b.queues[nil].inProgress)
}

func awaitCount(t *testing.T, want int, count func() int) {
	t.Helper()
	for deadline := time.Now().Add(10 * time.Second); count() != want; {
		if time.Now().After(deadline) {
			t.Fatalf("%d, want %d", count(), want)
		}
		time.Sleep(time.Millisecond)
	}
}

func TestBatcherSendsWaitingRequestsTogether(t *testing.T) {
	g := newGate()
	b := &Batcher[int, int]{Doing: asking, Workers: 1, Start: background, Fit: func(q []int) int { return min(len(q), 100) }, Send: g.send}
	var wg sync.WaitGroup
	got := make([]int, 151)
	ask := func(i int) {
		wg.Go(func() {
			response, err := b.Do(t.Context(), i)
			if err != nil {
				t.Error(err)
			}
			got[i] = response
		})
	}
	ask(0)
	<-g.entered // the first request is sent at once
	for i := 1; i <= 150; i++ {
		ask(i)
	}
	awaitCount(t, 150, b.waitingCount)
	close(g.open)
	wg.Wait()
	for i, response := range got {
		if response != 10*i {
			t.Errorf("request %d: got %d", i, response)
		}
	}
	if len(g.batches) != 3 || len(g.batches[0]) != 1 || len(g.batches[1]) != 100 || len(g.batches[2]) != 50 {
		t.Errorf("batches %v", g.batches)
	}
}

func TestBatcherServesOthersWhenACallerGivesUp(t *testing.T) {
	g := newGate()
	b := &Batcher[int, int]{Doing: asking, Workers: 1, Start: background, Send: g.send}
	first, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { _, err := b.Do(first, 1); ended <- err }()
	<-g.entered
	answered := make(chan int, 1)
	go func() { response, _ := b.Do(t.Context(), 2); answered <- response }()
	awaitCount(t, 1, b.waitingCount)
	cancel()
	if err := <-ended; !errors.Is(err, context.Canceled) || !strings.HasPrefix(err.Error(), "asking 1: ") {
		t.Errorf("the caller that gave up got %v", err)
	}
	// Its batch has no other caller and is cancelled. The next one is sent.
	<-g.entered
	close(g.open)
	if response := <-answered; response != 20 {
		t.Errorf("got %d", response)
	}
}

func TestBatcherNeverSendsAnAbandonedRequest(t *testing.T) {
	g := newGate()
	b := &Batcher[int, int]{Doing: asking, Workers: 1, Start: background, Send: g.send}
	var wg sync.WaitGroup
	wg.Go(func() { _, _ = b.Do(t.Context(), 1) })
	<-g.entered
	interrupted, interrupt := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() { defer close(ended); _, _ = b.Do(interrupted, 2) }()
	awaitCount(t, 1, b.waitingCount)
	wg.Go(func() {
		if response, err := b.Do(t.Context(), 3); err != nil || response != 30 {
			t.Errorf("%d, %v", response, err)
		}
	})
	awaitCount(t, 2, b.waitingCount)
	interrupt()
	<-ended
	close(g.open)
	wg.Wait()
	if got := fmt.Sprint(g.batches); got != "[[1] [3]]" {
		t.Errorf("batches %s", got)
	}
}

// A request with the same key waits, even if the caller of the first has given up. Others are sent.
func TestBatcherKeepsTheOrderOfAKey(t *testing.T) {
	var mu sync.Mutex
	var batches [][]int
	entered, open := make(chan []int, 10), make(chan struct{})
	b := &Batcher[int, int]{
		Doing:   asking,
		Workers: 2, Start: background, Key: func(q int) any { return q % 10 },
		Send: func(_ context.Context, requests []int) []int { // like a batch that has other callers too
			mu.Lock()
			batches = append(batches, requests)
			first := len(batches) == 1
			mu.Unlock()
			entered <- requests
			if first {
				<-open
			}
			return requests
		},
	}
	given, giveUp := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() { defer close(ended); _, _ = b.Do(given, 1) }()
	<-entered
	giveUp()
	<-ended
	var wg sync.WaitGroup
	wg.Go(func() { _, _ = b.Do(t.Context(), 11) })
	awaitCount(t, 1, b.waitingCount)
	wg.Go(func() { _, _ = b.Do(t.Context(), 21) })
	awaitCount(t, 2, b.waitingCount)
	if response, err := b.Do(t.Context(), 2); response != 2 || err != nil {
		t.Errorf("another key: %d, %v", response, err)
	}
	close(open)
	wg.Wait()
	if got := fmt.Sprint(batches); got != "[[1] [2] [11] [21]]" && got != "[[1] [2] [21] [11]]" {
		t.Errorf("batches %s", got)
	}
	awaitCount(t, 0, b.busyCount)
}

func TestBatcherUsesAllWorkers(t *testing.T) {
	g := newGate()
	b := &Batcher[int, int]{Doing: asking, Workers: 2, Start: background, Send: g.send}
	var wg sync.WaitGroup
	for i := range 2 {
		wg.Go(func() { _, _ = b.Do(t.Context(), i) })
		<-g.entered // before the first one has a response
	}
	close(g.open)
	wg.Wait()
	awaitCount(t, 0, b.busyCount)
}

func TestBatcherSendsTheRequestsOfACallerTogether(t *testing.T) {
	var mu sync.Mutex
	var sizes []int
	b := &Batcher[int, int]{
		Doing:   asking,
		Workers: 2, Start: background, Fit: func(q []int) int { return min(len(q), 10) }, Key: func(q int) any { return q },
		Send: func(_ context.Context, requests []int) []int {
			mu.Lock()
			defer mu.Unlock()
			sizes = append(sizes, len(requests))
			return requests
		},
	}
	requests := make([]int, 25)
	for i := range requests {
		requests[i] = i
	}
	responses, errs := b.DoAll(t.Context(), requests)
	for i, response := range responses {
		if errs[i] != nil || response != i {
			t.Errorf("request %d: got %d, %v", i, response, errs[i])
		}
	}
	slices.Sort(sizes)
	if !slices.Equal(sizes, []int{5, 10, 10}) {
		t.Errorf("batches of %v", sizes)
	}
	awaitCount(t, 0, b.busyCount)
}

// Like Terraform, ten callers send one request after the other. They do not come back at the same time.
func TestBatcherWaitsForCallersThatComeBack(t *testing.T) {
	for _, c := range []struct {
		workers int
		slow    time.Duration
		// With two workers, some callers arrive at the moment at which one becomes free.
		least, most int32
	}{{1, 0, 20, 20}, {1, 50 * time.Millisecond, 11, 11}, {2, time.Second, 30, 40}, {2, 50 * time.Millisecond, 12, 12}} {
		synctest.Test(t, func(t *testing.T) {
			var batches atomic.Int32
			b := &Batcher[int, int]{Doing: asking, Workers: c.workers, Slow: c.slow, Start: background, Send: func(_ context.Context, requests []int) []int {
				batches.Add(1)
				time.Sleep(100 * time.Millisecond)
				return requests
			}}
			var callers sync.WaitGroup
			for i := range 10 {
				callers.Go(func() {
					for range 10 {
						time.Sleep(time.Duration(2*i) * time.Millisecond)
						_, _ = b.Do(t.Context(), i)
					}
				})
			}
			callers.Wait()
			time.Sleep(time.Second) // until the worker has ended
			if n := batches.Load(); n < c.least || n > c.most {
				t.Errorf("%d batches for 100 requests: %+v", n, c)
			}
		})
	}
}

func TestBatcherKeepsKindsApart(t *testing.T) {
	g := newGate()
	b := &Batcher[int, int]{Doing: asking, Workers: 1, Start: background, Kind: func(r int) any { return r % 2 }, Send: g.send}
	var wg sync.WaitGroup
	wg.Go(func() { _, _ = b.DoAll(t.Context(), []int{1, 2, 3, 4}) })
	<-g.entered
	<-g.entered // each kind has its own worker
	close(g.open)
	wg.Wait()
	if got := fmt.Sprint(g.batches); got != "[[1 3] [2 4]]" && got != "[[2 4] [1 3]]" {
		t.Errorf("batches %s", got)
	}
}

func TestBatcherSendsNothingForACallerThatHasGivenUp(t *testing.T) {
	b := &Batcher[int, int]{Doing: asking, Workers: 1, Start: func(worker func()) { worker() }, Send: func(context.Context, []int) []int {
		t.Error("the request was sent")
		return []int{0}
	}}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := b.Do(ctx, 1); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
}

// One broker hangs until the caller gives up. The responses of the others have come by then.
func TestBatcherReturnsTheResponsesThatCameInTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := &Batcher[int, int]{Doing: asking, Workers: 1, Start: background, Kind: func(q int) any { return q }, Send: func(ctx context.Context, q []int) []int {
			if q[0] == 0 {
				<-ctx.Done()
			}
			return []int{10 * q[0]}
		}}
		for range 20 {
			ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
			responses, errs := b.DoAll(ctx, []int{0, 1, 2})
			cancel()
			if errs[0] == nil || errs[1] != nil || errs[2] != nil || responses[1] != 10 || responses[2] != 20 {
				t.Fatalf("%v, %v", responses, errs)
			}
		}
	})
}
