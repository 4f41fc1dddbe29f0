// SPDX-License-Identifier: MPL-2.0

package configs_test

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
)

// search gives each value a final result. A running broker gets each one alone, so that no other hides its harm.
// A restart takes far more time, so only values that pass get one, in batches.
func search(ctx context.Context, subjects []*subject, values []value, found *results) error {
	for _, v := range found.at(untried, values) {
		outcome, err := subjects[0].validate(ctx, v)
		if err == nil {
			err = found.record(result{Stage: outcome}, v)
		}
		if err != nil {
			return err
		}
	}

	running := &pass{found: found, batchSize: 1, passed: runs, waiting: found.at(accepted, values)}
	if err := running.run(ctx, subjects); err != nil {
		return err
	}
	restarted := &pass{found: found, batchSize: 30, passed: harmless, waiting: found.at(runs, values)}
	return restarted.run(ctx, subjects)
}

// pass tries each of its values once, in batches.
type pass struct {
	found     *results
	batchSize int
	// passed is the next stage of a value that does no harm. harmless needs a restart.
	passed stage

	mu      sync.Mutex
	waiting []value
	// busy has the configs of the batches in progress. Their other values wait, so that a config is bisected only once.
	busy []string
	// guilty has the configs with a harmful value. A bisection suspects them first.
	guilty []string
}

func (p *pass) run(ctx context.Context, subjects []*subject) error {
	group, ctx := errgroup.WithContext(ctx)
	for _, s := range subjects {
		group.Go(func() error {
			return poll.Until(ctx, time.Millisecond, time.Second, func() (bool, error) { return p.work(ctx, s) })
		})
	}
	return group.Wait()
}

// work tries batches as long as there are any. It returns false if values wait for the batch of another subject.
func (p *pass) work(ctx context.Context, s *subject) (done bool, _ error) {
	for {
		batch, waiting := p.next()
		if len(batch) == 0 {
			return waiting == 0, nil
		}
		if _, err := p.try(ctx, s, batch); err != nil {
			return false, err
		}
		p.end(batch)
	}
}

func (p *pass) end(batch []value) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, v := range batch {
		p.busy = slices.DeleteFunc(p.busy, func(config string) bool { return config == v.config() })
		if p.found.of(v).Stage == harmful {
			p.guilty = append(p.guilty, v.config())
		}
	}
}

// next returns a batch with one value of each config, all for brokers or all for topics.
func (p *pass) next() (batch []value, waiting int) {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.waiting = slices.DeleteFunc(p.waiting, func(v value) bool {
		if len(batch) == p.batchSize || slices.Contains(p.busy, v.config()) || len(batch) > 0 && v.ofTopic != batch[0].ofTopic {
			return false
		}
		batch, p.busy = append(batch, v), append(p.busy, v.config())
		return true
	})
	return batch, len(p.waiting)
}

// try records the results of a batch, and reports whether one of its values is harmful.
func (p *pass) try(ctx context.Context, s *subject, batch []value) (bool, error) {
	harm, err := s.try(ctx, batch, p.passed == harmless)

	switch {
	case err != nil:
		return false, err
	case harm == "":
		return false, p.found.record(result{Stage: p.passed}, batch...)
	case len(batch) == 1:
		return true, p.found.record(result{Stage: harmful, Harm: harm}, batch...)
	default:
		return p.bisect(ctx, s, batch, harm)
	}
}

// bisect finds the harmful values of a batch that did harm. A value counts as harmful only if it is so alone.
func (p *pass) bisect(ctx context.Context, s *subject, batch []value, harm string) (bool, error) {
	first, second := p.split(batch, harm)
	inFirst, err := p.try(ctx, s, first)
	if err != nil {
		return false, err
	}

	if !inFirst && len(second) > 1 { // a trial of all others would only show the same harm
		return p.bisect(ctx, s, second, harm)
	}
	inSecond, err := p.try(ctx, s, second)
	return inFirst || inSecond, err
}

// split divides a batch. The first part has the configs that are guilty already, or else those that the harm points to,
// or else one half.
func (p *pass) split(batch []value, harm string) (first, second []value) {
	p.mu.Lock()
	defer p.mu.Unlock()

	for _, isSuspect := range []func(value) bool{p.isGuilty, namedIn(harm, batch)} {
		second = slices.DeleteFunc(slices.Clone(batch), isSuspect)
		first = slices.DeleteFunc(slices.Clone(batch), func(v value) bool { return !isSuspect(v) })
		if len(first) > 0 && len(second) > 0 {
			return first, second
		}
	}
	return batch[:len(batch)/2], batch[len(batch)/2:]
}

// isGuilty needs the mutex.
func (p *pass) isGuilty(v value) bool { return slices.Contains(p.guilty, v.config()) }

// word matches a word in a sentence, in a config or in the name of a class.
var word = regexp.MustCompile(`[A-Za-z][a-z]{3,}`)

// namedIn returns a function that reports whether the harm has a word of a config which few others of the batch have.
func namedIn(harm string, batch []value) func(value) bool {
	words := func(text string) []string {
		return strings.Fields(strings.ToLower(strings.Join(word.FindAllString(text, -1), " ")))
	}

	configsWith := map[string]int{}
	for _, v := range batch {
		for _, w := range words(v.key) {
			configsWith[w]++
		}
	}

	return func(v value) bool {
		return slices.ContainsFunc(words(v.key), func(w string) bool { return configsWith[w] <= 3 && slices.Contains(words(harm), w) })
	}
}
