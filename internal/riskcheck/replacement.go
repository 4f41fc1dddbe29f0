// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"slices"
	"sync"

	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// TopicPart is the configs or the replicas of a topic that a resource has in its state and goes on to declare them.
type TopicPart struct {
	Topic string
	risk.Part

	isReplaced bool
}

// TopicReplacement is a topic that the plan deletes and creates again under the same name.
type TopicReplacement struct {
	Topic string

	parts []risk.Part
}

// plannedReplacements has the replacements and the parts of topics that one plan has shown so far. Of a replacement and
// a part, the later one sees the other.
type plannedReplacements struct {
	mu       sync.Mutex
	replaced map[string]bool
	parts    map[string][]risk.Part
}

func (p *plannedReplacements) lock() (unlock func()) {
	p.mu.Lock()
	if p.replaced == nil {
		p.replaced, p.parts = map[string]bool{}, map[string][]risk.Part{}
	}
	return p.mu.Unlock
}

func (t *TopicPart) record(f *Facts) {
	planned := &f.replacements
	defer planned.lock()()

	t.isReplaced = planned.replaced[t.Topic]
	if !slices.Contains(planned.parts[t.Topic], t.Part) {
		planned.parts[t.Topic] = append(planned.parts[t.Topic], t.Part)
	}
}

func (t *TopicReplacement) record(f *Facts) {
	planned := &f.replacements
	defer planned.lock()()

	planned.replaced[t.Topic] = true
	t.parts = slices.Clone(planned.parts[t.Topic])
}

func partOfReplacedTopic(_ context.Context, _ *Facts, t *TopicPart) []risk.Finding {
	if !t.isReplaced {
		return nil
	}
	return risk.LostParts(t.Topic, t.Part)
}

func replacedWithParts(_ context.Context, _ *Facts, t *TopicReplacement) []risk.Finding {
	return risk.LostParts(t.Topic, t.parts...)
}
