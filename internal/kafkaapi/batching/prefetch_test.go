// SPDX-License-Identifier: MPL-2.0

package batching

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
)

// source has names to prefetch and counts the fetches.
type source struct {
	mu      sync.Mutex
	names   []string
	lists   int
	fetched [][]string
	runs    sync.WaitGroup
}

func newSource(n int) *source {
	s := &source{}
	for i := range n {
		s.names = append(s.names, fmt.Sprintf("t%05d", i))
	}
	return s
}

func (s *source) prefetch(threshold, chunk, limit int) *Prefetch[string] {
	p := NewPrefetch[string](threshold, chunk, limit)
	p.Start = func(f func()) { s.runs.Go(f) }
	p.Names = func(context.Context) ([]string, error) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.lists++
		return s.names, nil
	}
	p.Fetch = func(_ context.Context, names []string) map[string]string {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.fetched = append(s.fetched, names)
		found := map[string]string{}
		for _, name := range names {
			found[name] = "of " + name
		}
		return found
	}
	return p
}

// read takes all names one after the other and returns how many had been fetched.
func (s *source) read(t *testing.T, p *Prefetch[string], names []string) (hits int) {
	t.Helper()
	for _, name := range names {
		response, ok := p.Take(t.Context(), name)
		if ok {
			hits++
			if response != "of "+name {
				t.Fatalf("%s: got %q", name, response)
			}
		}
		s.runs.Wait()
	}
	return hits
}

func TestPrefetchServesALargeRun(t *testing.T) {
	s := newSource(1000)
	p := s.prefetch(20, 250, 5000)
	if hits := s.read(t, p, s.names); hits != 980 {
		t.Errorf("%d of 1000 reads had been prefetched", hits)
	}
	if s.lists != 1 || len(s.fetched) != 4 {
		t.Errorf("%d lists, %d fetches", s.lists, len(s.fetched))
	}
}

func TestPrefetchFetchesNothingInASmallRun(t *testing.T) {
	small := newSource(1000)
	small.read(t, small.prefetch(20, 250, 5000), small.names[:19])
	if small.lists != 0 {
		t.Error("19 reads listed the topics")
	}
	huge := newSource(20_000)
	huge.read(t, huge.prefetch(20, 250, 5000), huge.names[:150])
	if huge.lists != 1 || len(huge.fetched) != 0 {
		t.Errorf("150 of 20000: %d lists, %d fetches", huge.lists, len(huge.fetched))
	}
	if hits := huge.read(t, huge.prefetch(20, 250, 500), huge.names[:300]); hits != 100 {
		t.Errorf("300 of 20000: %d hits", hits)
	}
}

func TestPrefetchedResponsesAreUsedOnceAndNotAfterAWrite(t *testing.T) {
	s := newSource(100)
	p := s.prefetch(2, 50, 5000)
	s.read(t, p, s.names[:2])
	if _, ok := p.Take(t.Context(), "t00005"); !ok {
		t.Fatal("nothing was fetched")
	}
	if _, ok := p.Take(t.Context(), "t00005"); ok {
		t.Error("a response was used twice")
	}
	p.Forget("t00006")
	if _, ok := p.Take(t.Context(), "t00006"); ok {
		t.Error("a response from before the write was used")
	}
}

func TestPrefetchKeepsALimitedNumberOfResponses(t *testing.T) {
	s := newSource(1000)
	p := s.prefetch(2, 100, 150)
	s.read(t, p, s.names[:2])
	if p.kept > 250 {
		t.Errorf("%d responses are kept", p.kept)
	}
	if hits := s.read(t, p, s.names[2:]); hits < 990 {
		t.Errorf("%d hits", hits)
	}
}

func TestPrefetchWithoutNames(t *testing.T) {
	s := newSource(10)
	p := s.prefetch(2, 100, 150)
	p.Names = func(context.Context) ([]string, error) { s.lists++; return nil, errors.New("no") }
	if hits := s.read(t, p, s.names); hits != 0 || s.lists != 1 {
		t.Errorf("%d hits, %d lists", hits, s.lists)
	}
}

// If all names are to be read, no read has to send its own request.
func TestPrefetchOfExpectedNamesServesAllReads(t *testing.T) {
	s := newSource(1000)
	p := s.prefetch(0, 400, 5000)
	var hits atomic.Int32
	var reading sync.WaitGroup
	for _, name := range s.names {
		reading.Go(func() {
			if _, ok := p.Take(t.Context(), name); ok {
				hits.Add(1)
			}
		})
	}
	reading.Wait()
	s.runs.Wait()
	if hits.Load() != 1000 || len(s.fetched) > 10 {
		t.Errorf("%d of 1000 reads had been prefetched, in %d requests", hits.Load(), len(s.fetched))
	}
}
