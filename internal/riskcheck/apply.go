// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// maxFactAge is how long the writes of an apply share their facts. An apply can take hours, and a thousand resources
// must not each read all brokers and groups.
const maxFactAge = 5 * time.Second

// ApplyFacts has the facts for the checks that an apply makes right before its writes.
type ApplyFacts struct {
	// Start never reads a fact again. A resource has it list the ACLs or the quotas before it writes one. New ones are
	// then judged as in the plan, whatever the apply has deleted or replaced so far.
	Start *Facts

	writes writeRecord
	silent silentBrokers

	mu      sync.Mutex
	recent  *Facts
	expires time.Time
}

// Recent returns facts that are at most maxFactAge old. All of them share the changes that add up.
func (a *ApplyFacts) Recent() *Facts {
	a.mu.Lock()
	defer a.mu.Unlock()

	if now := time.Now(); !now.Before(a.expires) {
		a.recent = &Facts{kafka: a.Start.kafka, settings: a.Start.settings, changes: a.Start.changes, apply: a}
		a.expires = now.Add(maxFactAge)
	}
	return a.recent
}

// Expire makes the next check read the recent facts again.
func (a *ApplyFacts) Expire() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.expires = time.Time{}
}

// UnknownEntity stands for the entity of a quota that the plan does not know.
func UnknownEntity() kafkaapi.QuotaEntity { return kafkaapi.QuotaEntity{User: "unknown"} }

// withoutCreated removes the topics that this apply has created.
func (f *Facts) withoutCreated(ctx context.Context, topics []string) []string {
	return slices.DeleteFunc(slices.Clone(topics), func(topic string) bool { return f.hasCreated(ctx, topic) })
}

func (f *Facts) hasCreated(ctx context.Context, topic string) bool {
	return f.settings.HasCreated != nil && f.settings.HasCreated(ctx, topic)
}
