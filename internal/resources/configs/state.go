// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
)

// Refresh returns the configs that are set on the entity, nil if the entity does not exist any
// more. An imported one that does not exist is an error.
func (p *Part) Refresh(ctx context.Context, r Request) (*Values, diag.Diagnostics) {
	prior := r.State.state()
	remembered, diags := readPrivate(ctx, r.Private, prior)
	summary := fmt.Sprintf("Cannot read the configs of %s", r.Entity)
	switch {
	case diags.HasError():
		return &r.State, diags
	case p.Run.Kafka == nil:
		diags.AddError(summary, p.Run.Offline)
		return &r.State, diags
	}
	found, warnings := p.Rules.Describe(ctx, r.Entity, hiddenKeys(r.State))
	if r.NewTopic {
		added, leftOver := p.noteAdded(r, found.Configs, nil)
		remembered.Added, warnings = added, append(warnings, leftOver...)
	}
	unmanaged, err := p.unmanaged(ctx, r.Entity, r.State, remembered)
	if found.Err != nil {
		err = found.Err
	}

	// A subscription is the set of its configs. Brokers describe any group id, even a mistyped one.
	needsConfigs := r.Entity.Type == kafkaapi.EntityClientMetrics || r.Entity.Type == kafkaapi.EntityGroup && remembered.Imported
	hasConfigs := slices.ContainsFunc(found.Configs, r.Entity.Own) || len(remembered.stillShownAsDefault(prior, found)) > 0
	if err == nil && (hasConfigs || !needsConfigs) {
		next, more := p.refreshed(ctx, r, remembered, found, unmanaged)
		return &next, append(warnings, more...)
	}

	condition := gone
	if err != nil {
		condition = p.availability(ctx, r.Entity, err)
	}
	switch {
	case condition == gone && remembered.Imported:
		diags.AddError(fmt.Sprintf("Cannot import the configs of %s", r.Entity), p.whyMissing(ctx, r.Entity, err))
	case condition == gone:
		return nil, diags
	case condition == down && !remembered.Imported:
		diags.AddWarning(fmt.Sprintf("The configs of %s could not be refreshed", r.Entity), explain(err, r.State.secrets())+" Until then the last known state stands.")
	default:
		diags.AddError(summary, explain(p.Run.Kafka.DetectController(ctx, err), r.State.secrets()))
	}
	return &r.State, diags
}

// refreshed returns the state of a request with the configs that were read, and writes the private state that belongs to it.
func (p *Part) refreshed(
	ctx context.Context, r Request, remembered private, found kafkaapi.EntityConfigs, unmanaged configset.Unmanaged,
) (Values, diag.Diagnostics) {
	v, prior := r.State, r.State.state()
	prior.DeclaredKeys = remembered.Declared
	asDefault := remembered.stillShownAsDefault(prior, found)
	own, types := ownConfigs(found.Entity, found.Configs, asDefault...)
	diags := p.hideThrottle(ctx, r, own)

	next := configset.Refresh(prior, own, unmanaged)
	v.Config, v.Sensitive, v.SensitiveKeys = mapValue(next.Config), mapValue(next.Sensitive), setValue(next.SensitiveKeys)

	noted := private{Declared: remembered.Declared, Types: types, Added: remembered.Added, ShownAsDefault: asDefault}
	if remembered.Imported {
		p.Run.MarkImported(claimed(r.Entity), p.Type)
	} else {
		noted.noteLast(remembered.lastAfterRefresh(r.Entity, prior, next), next, unmanaged)
	}
	return v, append(diags, noted.write(ctx, r.Remember, next)...)
}

// stillShownAsDefault returns the keys of ShownAsDefault that have the value of the state.
func (p private) stillShownAsDefault(state configset.State, found kafkaapi.EntityConfigs) []string {
	if len(p.ShownAsDefault) == 0 {
		return nil
	}
	written := state.Values()
	maps.DeleteFunc(written, func(key, _ string) bool { return !slices.Contains(p.ShownAsDefault, key) })
	return shownAsDefault(found.Entity, found.Configs, written)
}

// private has the data that a plan needs in addition to the state, so that a plan without changes
// sends no request.
//
// The private state has only values that cannot be derived from the state, in most cases none. Terraform writes the
// whole state after each change, so with a thousand resources every byte is written a million times.
type private struct {
	// Declared are the names that the configuration declared when it was last applied; nil before
	// that, empty where it declared none. It is not stored if these are all names in state.
	Declared []string `json:"declared,omitzero"`
	// Unapplied: nothing has been declared yet.
	Unapplied bool `json:"unapplied,omitempty"`
	// Types are the value types of the configs in state. The likely ones of their values are not stored.
	Types map[string]configset.Type `json:"types,omitempty"`
	// Added are the keys that the platform set when it created the topic. They are unmanaged unless declared.
	Added []string `json:"added,omitempty"`
	// ShownAsDefault are the written keys that brokers report as inherited. They count as set while they have
	// the written value.
	ShownAsDefault []string `json:"shown_as_default,omitempty"`
	// Last has the values that the resource last wrote or imported, for the configs about records whose state has another
	// one. A nil value means none. See lastValues.
	Last map[string]*string `json:"last,omitempty"`
	// HandedOver: the resource is planned to be destroyed, and another one of the same plan owns
	// the entity.
	HandedOver bool `json:"handed_over,omitempty"`
	// Imported: the state comes from an import and has not been refreshed yet.
	Imported bool `json:"imported,omitempty"`
}

// privateKey is the name under which existing state has it.
const privateKey = "entityconfig"

// readPrivate returns the private state that belongs to a state.
func readPrivate(ctx context.Context, from shared.PrivateReader, state configset.State) (private, diag.Diagnostics) {
	p, diags := shared.ReadPrivate[private](ctx, from, privateKey)
	if p.Declared == nil && !p.Unapplied {
		p.Declared = append([]string{}, state.Keys()...)
	}
	types := map[string]configset.Type{}
	for key, text := range state.Values() {
		types[key] = configset.LikelyType(key, text)
	}
	maps.Copy(types, p.Types)
	p.Types = types
	return p, diags
}

// write stores the private state that belongs to a state.
func (p private) write(ctx context.Context, to shared.PrivateWriter, state configset.State) diag.Diagnostics {
	p.Unapplied = p.Declared == nil
	if slices.Equal(p.Declared, state.Keys()) {
		p.Declared = nil
	}
	types := p.Types
	p.Types = nil
	for key, text := range state.Values() {
		if t, known := types[key]; known && !configset.SameEquality(t, configset.LikelyType(key, text)) {
			if p.Types == nil {
				p.Types = map[string]configset.Type{}
			}
			p.Types[key] = t
		}
	}
	return shared.WritePrivate(ctx, to, privateKey, p)
}

// ImportState notes that the state to be refreshed comes from an import.
func ImportState(ctx context.Context, to shared.PrivateWriter) diag.Diagnostics {
	return private{Imported: true}.write(ctx, to, configset.State{})
}

// successor has the entity, the declared keys and the unmanaged_keys of a planned create. If the create is half of a
// replacement (-replace, a tainted resource, replace_triggered_by), Terraform hands the planned
// private state of that half to the destroy of the former resource.
type successor struct {
	Entity string `json:"entity"`
	// Keys are the declared names, nil while they are unknown.
	Keys []string `json:"keys"`
	// Unmanaged are the entries of the block's own unmanaged_keys.
	Unmanaged []string `json:"unmanaged,omitempty"`
	// Tainted: no plan had the state of the former resource. A destroy gets such a record only if that is tainted.
	Tainted bool `json:"tainted,omitempty"`
}

const successorKey = "successor"

// noteSuccessor tells the destroy of a replacement which keys the create declares, and which it leaves alone.
func noteSuccessor(ctx context.Context, r Request) diag.Diagnostics {
	if !r.Creates {
		return nil
	}

	next := successor{Tainted: !r.Replaces}
	if !isUnnamed(r.Entity) {
		next.Entity = r.Entity.String()
	}
	if !isUnnamed(r.Entity) && r.Config.namesKnown() {
		next.Keys = append([]string{}, r.Config.desired().Keys()...)
		next.Unmanaged = stringsOf(r.Config.UnmanagedKeys.Elements())
	}
	return shared.WritePrivate(ctx, r.Remember, successorKey, next)
}

// destroyChange returns the change of a destroy. In a replacement, it leaves out the configs that the create writes
// itself. Otherwise a topic would have inherited configs until the create, and Kafka might delete records.
//
// It also leaves out the configs that an update to the new block would keep, and returns their names. Terraform does
// not pass on the private state of a tainted resource, so all of its configs count as declared.
func (o *operation) destroyChange(next successor) (change configset.Change, kept []string) {
	change = configset.ForDestroy(o.prior, o.unmanaged)
	if next.Entity != o.Entity.String() {
		return change, nil
	}
	if next.Keys == nil {
		return configset.Change{}, nil
	}

	resets := without(change.Delete, next.Keys)
	kept = without(resets, configset.ForDestroy(o.prior, configset.Unmanaged{Patterns: next.Unmanaged}).Delete)
	change.Delete = without(resets, kept)
	return change, kept
}
