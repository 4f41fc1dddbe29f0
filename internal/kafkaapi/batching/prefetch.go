// SPDX-License-Identifier: MPL-2.0

package batching

import (
	"context"
	"sync"

	"github.com/hashicorp/terraform-plugin-log/tflog"
)

// Prefetch fetches responses before they are asked for. Batches alone still cost a round trip for
// every ten resources. Once threshold names have been read one by one, Prefetch fetches the others in
// large chunks.
//
// Each response is used once. It is never from before the plan or apply, and never from before a
// write. Small plans fetch nothing. Nor do plans that read less than one in a hundred of all names,
// because most of the responses would be thrown away.
type Prefetch[Response any] struct {
	// Names returns all names, Fetch the responses for some of them, without those that failed.
	Names func(ctx context.Context) ([]string, error)
	Fetch func(ctx context.Context, names []string) map[string]Response
	// Start runs a function in the background.
	Start func(run func())

	// threshold is how many reads are not served, chunk how many names are fetched at once, and limit
	// how many unused responses are kept.
	threshold, chunk, limit int

	mu      sync.Mutex
	reads   int
	running bool
	// listed is closed when Names has returned and the first chunk, if any, is chosen.
	listed   chan struct{}
	isListed bool
	// used are the names that have been read or written, entries all others.
	used    map[string]bool
	entries map[string]*entry[Response]
	// queue has the entries to fetch. Callers wait for the urgent ones, so they are fetched first.
	queue, urgent []*entry[Response]
	// kept is how many responses have been fetched and not used.
	kept int
}

// entry is a name and its response.
type entry[Response any] struct {
	name string
	// isDue is set when the entry is urgent, in progress, or not needed any more.
	isDue bool
	// fetched is closed when the entry has been fetched. ok is false if that failed.
	fetched  chan struct{}
	response Response
	ok       bool
}

// minShare: a plan must read one in so many of all names.
const minShare = 100

// NewPrefetch returns a Prefetch that starts after threshold reads, fetches chunk names at a time,
// and keeps about limit unused responses. Use threshold 0 if all names will be read. Set its functions
// before the first use.
func NewPrefetch[Response any](threshold, chunk, limit int) *Prefetch[Response] {
	return &Prefetch[Response]{
		threshold: threshold, chunk: chunk, limit: limit, listed: make(chan struct{}), used: map[string]bool{}, entries: map[string]*entry[Response]{},
	}
}

// Take returns the response for a name, and waits for it if it is among the next to be fetched. If ok is
// false, the caller has to send its own request.
func (p *Prefetch[Response]) Take(ctx context.Context, name string) (response Response, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.reads++
	if !p.running && p.reads > p.threshold && (!p.isListed || len(p.queue) > 0) {
		p.running = true
		background := context.WithoutCancel(ctx)
		p.Start(func() { p.run(background) })
	}
	if p.running && !p.isListed {
		p.wait(ctx, p.listed)
	}
	e := p.entries[name]
	p.forget(name)
	if e == nil || !e.isDue && !p.running {
		return response, false
	}
	if !e.isDue {
		e.isDue, p.urgent = true, append(p.urgent, e)
	}
	p.wait(ctx, e.fetched)
	response, e.response = e.response, response // queue may keep the entry
	return response, e.ok
}

// wait waits without the lock until the channel is closed or the context ends.
func (p *Prefetch[Response]) wait(ctx context.Context, closed chan struct{}) {
	p.mu.Unlock()
	defer p.mu.Lock()
	select {
	case <-closed:
	case <-ctx.Done():
	}
}

// Forget drops the response for a name that is about to be written. The name is not fetched again.
func (p *Prefetch[Response]) Forget(name string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if e := p.entries[name]; e != nil {
		e.isDue = true
	}
	p.forget(name)
}

func (p *Prefetch[Response]) forget(name string) {
	if e := p.entries[name]; e != nil && e.ok {
		p.kept--
	}
	delete(p.entries, name)
	p.used[name] = true
}

// run fetches chunks until enough responses are kept.
func (p *Prefetch[Response]) run(ctx context.Context) {
	p.list(ctx)
	for {
		names, chunk := p.next()
		if len(names) == 0 {
			return
		}
		responses := p.Fetch(ctx, names)
		p.mu.Lock()
		for _, e := range chunk {
			if e.response, e.ok = responses[e.name]; e.ok && p.entries[e.name] == e {
				p.kept++
			}
			close(e.fetched)
		}
		p.mu.Unlock()
		tflog.Debug(ctx, "prefetched", map[string]any{"names": len(names)})
	}
}

// list calls Names in the first run.
func (p *Prefetch[Response]) list(ctx context.Context) {
	if p.isListed { // only next sets it, and there is one run at a time
		return
	}
	names, err := p.Names(ctx)
	if err != nil {
		tflog.Debug(ctx, "nothing is prefetched", map[string]any{"error": err.Error()})
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.threshold > 0 {
		p.threshold = max(p.threshold, len(names)/minShare)
	}
	for _, name := range names {
		if !p.used[name] {
			e := &entry[Response]{name: name, fetched: make(chan struct{})}
			p.entries[name], p.queue = e, append(p.queue, e)
		}
	}
}

// next returns the next chunk, and ends run if there is none.
func (p *Prefetch[Response]) next() (names []string, chunk []*entry[Response]) {
	p.mu.Lock()
	defer p.mu.Unlock()
	chunk, p.urgent = p.urgent, nil
	for hasRoom := p.reads > p.threshold && p.kept < p.limit; hasRoom && len(p.queue) > 0 && len(chunk) < p.chunk; p.queue = p.queue[1:] {
		if e := p.queue[0]; !e.isDue {
			e.isDue, chunk = true, append(chunk, e)
		}
	}
	for _, e := range chunk {
		names = append(names, e.name)
	}
	p.running = len(chunk) > 0
	if !p.isListed {
		p.isListed = true
		close(p.listed)
	}
	return names, chunk
}
