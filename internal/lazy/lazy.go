// SPDX-License-Identifier: MPL-2.0

// Package lazy has values that the first caller reads for all.
package lazy

import "sync"

// Cell is a value that the first caller reads for all. The zero value is ready to use.
type Cell[T any] struct {
	mu      sync.Mutex
	known   bool
	value   T
	reading *reading[T]
}

// reading is a call in progress. Its result is set before done is closed.
type reading[T any] struct {
	done  chan struct{}
	value T
	err   error
}

// Get returns the value, and calls read unless it is known. Concurrent callers share one call and its error. After
// an error, the next caller reads again.
func (l *Cell[T]) Get(read func() (T, error)) (T, error) {
	l.mu.Lock()
	if l.known {
		defer l.mu.Unlock()
		return l.value, nil
	}
	if other := l.reading; other != nil {
		l.mu.Unlock()
		<-other.done
		return other.value, other.err
	}
	own := &reading[T]{done: make(chan struct{})}
	l.reading = own
	l.mu.Unlock()

	defer close(own.done)
	own.value, own.err = read()

	l.mu.Lock()
	defer l.mu.Unlock()
	l.known, l.value, l.reading = own.err == nil, own.value, nil
	return own.value, own.err
}

// Value is Get for a read whose failure is part of the value, so that a thousand resources do not wait for the same
// timeout one after the other.
func (l *Cell[T]) Value(read func() T) T {
	value, _ := l.Get(func() (T, error) { return read(), nil })
	return value
}

// Map has a Cell for each key. The zero value is ready to use.
type Map[K comparable, T any] struct {
	mu     sync.Mutex
	values map[K]*Cell[T]
}

// Of returns the Cell of a key.
func (m *Map[K, T]) Of(key K) *Cell[T] {
	m.mu.Lock()
	defer m.mu.Unlock()

	if m.values == nil {
		m.values = map[K]*Cell[T]{}
	}
	if m.values[key] == nil {
		m.values[key] = new(Cell[T])
	}
	return m.values[key]
}
