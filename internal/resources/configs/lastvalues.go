// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"maps"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// lastValues returns the values that the resource last wrote or imported. A config that it has only found has none.
func (p private) lastValues(state configset.State) map[string]*string {
	last := map[string]*string{}
	for key, value := range state.Values() {
		if p.Declared == nil || slices.Contains(p.Declared, key) {
			last[key] = &value
		}
	}
	maps.Copy(last, p.Last)
	return last
}

// lastAfterRefresh returns the last values after a refresh from one state to the next. A cut from outside Terraform
// that the user has declared needs no write, so it would never be the last value. It becomes that when a refresh finds
// it raised or removed, because that may be a rescue.
func (p private) lastAfterRefresh(entity kafkaapi.Entity, prior, next configset.State) map[string]*string {
	last, before, after := p.lastValues(prior), prior.Values(), next.Values()
	for _, topicKey := range risk.RetentionKeys() {
		key := keyAt(entity, topicKey)
		was, wasSet := before[key]
		is, isSet := after[key]

		wasCut := wasSet && last[key] != nil && risk.KeepsMore(topicKey, *last[key], was)
		if wasCut && (!isSet || risk.KeepsMore(topicKey, is, was)) {
			last[key] = &was
		}
	}
	return last
}

// noteLast sets Last so that lastValues returns these values with a new state, as far as they decide on records.
func (p *private) noteLast(last map[string]*string, state configset.State, unmanaged configset.Unmanaged) {
	p.Last = nil
	shown := p.lastValues(state)

	for _, key := range slices.Concat(slices.Collect(maps.Keys(last)), slices.Collect(maps.Keys(shown))) {
		was, is := last[key], shown[key]
		isSame := was == is || was != nil && is != nil && configset.Equal(p.Types[key], *was, *is)
		isOfOtherTools := unmanaged.Match(key) && !slices.Contains(p.Declared, key)
		if isSame || isOfOtherTools || !risk.Concerns(risk.DataLoss, []string{key}) {
			continue
		}

		if p.Last == nil {
			p.Last = map[string]*string{}
		}
		p.Last[key] = was
	}
}

// lastAfter returns the last values after the write of a change.
func (o *operation) lastAfter(written configset.Change) map[string]*string {
	last, values := o.remembered.lastValues(o.prior), o.Plan.state().Values()
	for _, key := range written.Keys() {
		delete(last, key)
		if value, isInState := values[key]; isInState {
			last[key] = &value
		}
	}
	return last
}

// lastOf returns risk.Edit.Last for a change. It has no write-only config, whose value the resource cannot remember.
//
// The create of a replacement has none, because its first plan has judged it with the state. Neither has any create in
// an apply, which cannot tell it from that of a replacement.
func (o *operation) lastOf(change configset.Change) map[string]*string {
	if o.doing == creating && (o.Replaces || !o.planning || o.isOfReplacedTopic()) {
		return nil
	}

	known := o.remembered.lastValues(o.prior)
	if slices.Contains(o.Run.Managed(claimed(o.Entity)).ImportedBy, o.Type) {
		known = nil // the import block of this plan has only found them
	}

	writeOnly := slices.Concat(slices.Collect(maps.Keys(o.Config.desired().WriteOnly)), without(o.prior.SensitiveKeys, o.State.sensitiveNames()))
	last := map[string]*string{}
	for _, key := range without(slices.Collect(maps.Keys(change.Set)), writeOnly) {
		last[key] = known[key]
	}
	return last
}
