// SPDX-License-Identifier: MPL-2.0

package runstate

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// BrokerEdit is a planned change of the configs of one broker. The risk checks record only configs that have a rule,
// but a broker can reject the cluster default because of any config.
type BrokerEdit struct {
	// Broker is the zero value if its id is not known until the apply.
	Broker kafkaapi.Entity
	// Keys are the configs that change. AnyKey says that the names of others are not known until the apply.
	Keys   []string
	AnyKey bool
	// Hidden are the configs whose values must not be shown, whether they change or not.
	Hidden []string

	token string
}

// brokerEdits has the edits of one plan. The zero value is empty.
type brokerEdits struct {
	mu  sync.Mutex
	all []BrokerEdit
}

// PlanBrokerEdit records the edit of the resource that is being planned.
func (r *Run) PlanBrokerEdit(ctx context.Context, edit BrokerEdit) {
	edits := &r.Plan().brokerEdits
	edits.mu.Lock()
	defer edits.mu.Unlock()

	edit.token = PlanToken(ctx)
	edits.all = append(edits.all, edit)
}

// BrokerEdits returns the edits that the plan has shown so far, and that may be those of a broker.
func (r *Run) BrokerEdits(broker kafkaapi.Entity) []BrokerEdit {
	edits := &r.Plan().brokerEdits
	edits.mu.Lock()
	defer edits.mu.Unlock()

	return slices.DeleteFunc(slices.Clone(edits.all), func(edit BrokerEdit) bool {
		isOfOther := edit.Broker != broker && edit.Broker != kafkaapi.Entity{}
		return isOfOther || r.Command.isDiscarded(Owner{Token: edit.token})
	})
}

// brokerWrites lets either the cluster default or any number of brokers write. A default that waits holds up no broker,
// unlike with a semaphore or a sync.RWMutex: the write of one broker would then wait for that of another.
// The zero value has no writes.
type brokerWrites struct {
	mu sync.Mutex
	// writers is the number of writes in progress, and ofDefault says whose they are. idle is closed when the last ends.
	writers   int
	ofDefault bool
	idle      chan struct{}
	// changed has the brokers whose configs were written.
	changed map[int32]bool
}

// BeginBrokerWrite is called before a write of configs. A broker validates its own configs against the cluster default,
// and the reverse, so a write of one kind waits until those of the other kind have called end. Other entities do not
// wait, and nothing does if brokers do not validate.
//
// A broker that hangs delays the write of the cluster default, so even the change of a healthy broker can wait here
// for twice the request timeout.
func (r *Run) BeginBrokerWrite(ctx context.Context, entity kafkaapi.Entity) (end func(), err error) {
	if entity.Type != kafkaapi.EntityBroker || !r.ValidatesBrokerWrites(ctx) {
		return func() {}, nil
	}
	return r.brokerWrites.begin(ctx, entity == kafkaapi.ClusterDefault())
}

// ValidatesBrokerWrites reports whether all brokers are asked before a write of the cluster default.
func (r *Run) ValidatesBrokerWrites(ctx context.Context) bool {
	return r.PlanValidation != ValidationOff && r.Kafka.ValidatesBrokerConfigs(ctx)
}

func (w *brokerWrites) begin(ctx context.Context, ofDefault bool) (end func(), err error) {
	for {
		idle, isAdmitted := w.admit(ofDefault)
		if isAdmitted {
			return w.end, nil
		}

		select {
		case <-idle:
		case <-ctx.Done():
			return nil, fmt.Errorf("waiting for another resource that writes broker configs: %w", ctx.Err())
		}
	}
}

// admit begins a write unless those of the other kind are in progress.
func (w *brokerWrites) admit(ofDefault bool) (idle <-chan struct{}, isAdmitted bool) {
	w.mu.Lock()
	defer w.mu.Unlock()

	if w.writers == 0 {
		w.ofDefault, w.idle = ofDefault, make(chan struct{})
	}
	if w.ofDefault == ofDefault {
		w.writers++
	}
	return w.idle, w.ofDefault == ofDefault
}

func (w *brokerWrites) end() {
	w.mu.Lock()
	defer w.mu.Unlock()

	if w.writers--; w.writers == 0 {
		close(w.idle)
	}
}

// MarkBrokerChanged records that Kafka has accepted a write of configs, if they are those of a broker.
func (r *Run) MarkBrokerChanged(entity kafkaapi.Entity) {
	id, isBroker := entity.BrokerID()
	if !isBroker {
		return
	}

	w := &r.brokerWrites
	w.mu.Lock()
	defer w.mu.Unlock()

	if w.changed == nil {
		w.changed = map[int32]bool{}
	}
	w.changed[id] = true
}

// ChangedBrokers returns the ids that MarkBrokerChanged has recorded, ascending.
func (r *Run) ChangedBrokers() []int32 {
	w := &r.brokerWrites
	w.mu.Lock()
	defer w.mu.Unlock()

	return slices.Sorted(maps.Keys(w.changed))
}
