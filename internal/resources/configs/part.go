// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// Part plans and applies the configs of one type of entity.
type Part struct {
	Run   *runstate.Run
	Rules Rules
	// Type is the type name of the resource.
	Type string
	// Optional: a configuration without a config attribute leaves the configs as they are. If it is not set,
	// such a configuration resets them all.
	Optional bool
}

// manages reports whether the configuration wants the configs managed.
func (p *Part) manages(config Values) bool { return !p.Optional || !config.Config.IsNull() }

// Request is one plan, apply or refresh of the configs of one entity.
type Request struct {
	Entity kafkaapi.Entity
	// Creates: the configs of the entity are not in state.
	Creates bool
	// Replaces: the request is the second plan of a replacement. The first one had the state.
	Replaces bool
	// NewTopic: the resource has just created the topic with the declared configs. Any others are from the platform,
	// or from a deleted topic.
	NewTopic bool
	// Inherited are the keys that the response to the creation of a NewTopic showed as inherited.
	Inherited []string
	// RemovesThrottle: in a refresh, the resource shows the entries that a reassignment has added as reassignment_pending.
	RemovesThrottle bool
	// Config has the values of the configuration, the only ones with those of write-only attributes.
	Config Values
	// Plan has the planned values, in an apply.
	Plan Values
	// State has the prior values, if there are any.
	State Values
	// Refreshed has the values that the plan of a destroy has seen, if they may differ from State.
	Refreshed *Values
	// ReloadStores: an update also writes the declared configs of keystores and truststores, so that the
	// broker reads the files again.
	ReloadStores bool
	// Replicas is the planned replication factor if apply completes the copies before it raises
	// min.insync.replicas, otherwise 0.
	Replicas int
	// Written says in a sentence what the resource has written before in the same apply. It is empty if that is nothing.
	Written string
	// Precondition runs beside the first read of an update, and stops it with an error. It may be nil.
	Precondition func() diag.Diagnostics
	// Owner is the planned resource, in a plan.
	Owner runstate.Owner
	// Private and Remember are the private state of the request and of the response.
	Private  shared.PrivateReader
	Remember shared.PrivateWriter
}

// Rules has the differences between topics, brokers and other entities. Embed Defaults and write the
// methods that an entity needs. Their answers become errors and warnings, never planned values,
// because those would differ between the two plans of an apply.
type Rules interface {
	// Unmanaged returns the configs that other tools manage unless they are declared, and those that the
	// cluster sets itself and does not reset.
	Unmanaged(ctx context.Context, entity kafkaapi.Entity) (configset.Unmanaged, error)

	// Inspect returns errors about a planned change that brokers would accept, and warnings about
	// its effects.
	Inspect(ctx context.Context, planned Planned) diag.Diagnostics

	// Risks describes a write of an apply to the risk checks. It returns nothing if no check concerns it.
	Risks(ctx context.Context, planned Planned) []riskcheck.Change

	// Problems returns what brokers certainly reject in a planned change, besides wrong names and types.
	Problems(ctx context.Context, planned Planned) []configset.Problem

	// ValidatePlan has brokers validate a planned change without storing it, and warns if they cannot. The error
	// is *kafkaapi.HiddenValuesError if brokers want a complete set and not all of it is known.
	ValidatePlan(ctx context.Context, planned Planned) (diag.Diagnostics, error)

	// ValidateWrite returns an error if brokers would not use a change that Kafka may store nevertheless. at is
	// the broker that must get the write, or nil.
	ValidateWrite(ctx context.Context, planned Planned) (at *int32, warnings diag.Diagnostics, err error)

	// Hint completes a broker's message about a key, for example with the correct name or the accepted
	// values. It is empty, or ends with a blank.
	Hint(ctx context.Context, entity kafkaapi.Entity, key, message string) string

	// Describe reads the configs for a refresh, and warns about those that are not in effect. hidden are the
	// keys whose values must not be shown.
	Describe(ctx context.Context, entity kafkaapi.Entity, hidden []string) (kafkaapi.EntityConfigs, diag.Diagnostics)

	// BeforeWrite reads what it needs to find out later whether the change has taken effect.
	BeforeWrite(ctx context.Context, planned Planned) Confirmation
}

// Confirmation warns, after a write that all brokers report, if it has not taken effect.
type Confirmation func(ctx context.Context) diag.Diagnostics

// Defaults are the Rules of an entity without peculiarities.
type Defaults struct{ Run *runstate.Run }

// Unmanaged returns none.
func (Defaults) Unmanaged(context.Context, kafkaapi.Entity) (none configset.Unmanaged, _ error) {
	return none, nil
}

// Inspect finds nothing.
func (Defaults) Inspect(context.Context, Planned) diag.Diagnostics { return nil }

// Risks returns none.
func (Defaults) Risks(context.Context, Planned) []riskcheck.Change { return nil }

// Problems returns none.
func (Defaults) Problems(context.Context, Planned) []configset.Problem { return nil }

// ValidatePlan sends the request of the apply with validate_only.
func (d Defaults) ValidatePlan(ctx context.Context, planned Planned) (diag.Diagnostics, error) {
	return nil, d.Run.Kafka.AlterConfigs(ctx, []kafkaapi.Alteration{planned.Alteration()}, true)[0].Err
}

// ValidateWrite sends nothing, because Kafka validates the write itself.
func (Defaults) ValidateWrite(context.Context, Planned) (*int32, diag.Diagnostics, error) {
	return nil, nil, nil
}

// Hint suggests the correct name of a mistyped config. Brokers describe all possible configs of an entity,
// whether they are set or not.
func (d Defaults) Hint(ctx context.Context, entity kafkaapi.Entity, key, _ string) string {
	described := d.Run.Kafka.PrefetchedConfigs(ctx, entity, kafkaapi.DescribeConfigsOptions{})
	known := kafkaapi.ConfigNames(described.Configs)
	if isMissing(described.Err) {
		known = d.Run.Kafka.TopicConfigNames(ctx, entity.Name) // without names, there is no suggestion
	}

	hint := diagnostics.DidYouMean(key, known)
	if strings.ContainsFunc(key, func(r rune) bool { return r <= ' ' || r > '~' }) { // brokers do not quote the name
		hint = fmt.Sprintf("The name %+q contains white space or an unusual character. %s", key, hint)
	}
	return hint
}

// Describe returns no warnings: the values that brokers report are in effect.
func (d Defaults) Describe(ctx context.Context, entity kafkaapi.Entity, _ []string) (kafkaapi.EntityConfigs, diag.Diagnostics) {
	opts := kafkaapi.DescribeConfigsOptions{}
	return d.Run.Kafka.ConfirmMissing(ctx, d.Run.Kafka.PrefetchedConfigs(ctx, entity, opts), opts), nil
}

// BeforeWrite returns a confirmation that finds nothing.
func (Defaults) BeforeWrite(context.Context, Planned) Confirmation {
	return func(context.Context) diag.Diagnostics { return nil }
}

// Planned is a change that a plan is about to show.
type Planned struct {
	Entity kafkaapi.Entity
	Change configset.Change
	// Declared has all declared configs, also those that stay as they are.
	Declared configset.Desired
	// Plain are the keys of the change that come from the config attribute, sorted.
	Plain []string
	// Reported are the resets that the resource itself reports as the risk overwrite.
	Reported []string
	// Last has the values that the resource last wrote or imported for the keys of the change. See lastOf.
	Last map[string]*string
	// Secrets are the declared values that must not be shown.
	Secrets []string
	// Hidden are the keys whose values must not be shown, neither the old nor the new one: those
	// that a sensitive map declares, or declared when it was last applied.
	Hidden []string
	// LoggedSecrets returns the end of a warning about a broker's rejection: a paragraph about secrets in its log, or "".
	LoggedSecrets func(ctx context.Context, rejection error) string
	// Validation is the provider's plan_validation.
	Validation runstate.PlanValidation
	// Replicas is that of the Request.
	Replicas int
	// ReloadStores is that of the Request.
	ReloadStores bool
	// Destroys: the change is that of a destroy. IsTainted: that of a tainted resource.
	Destroys, IsTainted bool
	// Incomplete: a part of the configuration is not known until the apply, so only risks can be checked. Values
	// of the change may be risk.Unknown.
	Incomplete bool
	// Assumed, Written and Present are those of riskcheck.TopicConfigs, in an apply.
	Assumed configset.Change
	Written *riskcheck.Written
	Present *kafkaapi.EntityConfigs
}

// Alteration returns the request for the change. On a cluster without IncrementalAlterConfigs, it needs the
// values of all declared configs that brokers may hide.
func (p Planned) Alteration() kafkaapi.Alteration {
	return kafkaapi.Alteration{Entity: p.Entity, Set: p.Change.Set, Delete: p.Change.Delete, Keep: p.Declared.Values()}
}

// verb is the action of a plan or apply on the configs of an entity.
type verb string

const (
	creating   verb = "create"
	updating   verb = "update"
	destroying verb = "destroy"
)

// operation is a request that is being carried out. In a destroy, its Config has the values of the state.
type operation struct {
	*Part
	Request
	doing verb
	// planning: nothing is written.
	planning bool
	// isTainted: the destroy is that of a tainted resource, which no plan has judged.
	isTainted bool
	// remembered is the private state, prior the state.
	remembered private
	prior      configset.State
	unmanaged  configset.Unmanaged
	// ignoredSecrets are the keys of an ignored write-only map that stay as they are.
	ignoredSecrets []string
	// reported are the resets that overwritesOfUpdate reports as a risk.
	reported []string
	// resets are the keys that the validated or written change resets.
	resets []string
	// current has the configs of the entity once a plan has read them. In an update, it has at least those of the write.
	current *kafkaapi.EntityConfigs
	diags   diag.Diagnostics
}

// begin reads the private state and the unmanaged keys for an operation. An error is in diags.
func (p *Part) begin(ctx context.Context, r Request, doing verb, planning bool) *operation {
	if doing == destroying {
		r.Config = r.State
	}
	o := &operation{Part: p, Request: r, doing: doing, planning: planning}
	if doing == creating {
		o.remembered.Added = p.addedTo(r.Entity)
	} else {
		o.remembered, o.diags = readPrivate(ctx, r.Private, r.State.state())
		o.prior = r.State.state()
		o.prior.DeclaredKeys = o.remembered.Declared
	}
	var err error
	if o.unmanaged, err = p.unmanaged(ctx, r.Entity, o.Config, o.remembered); err != nil {
		o.fail(ctx, err)
	}
	if doing == creating { // A reset of a left-over would fail this apply. The next plan shows it.
		o.unmanaged.Keys = append(o.unmanaged.Keys, p.Run.Managed(claimed(r.Entity)).LeftOverKeys...)
	}
	return o
}

// unmanaged returns the keys of an entity that are neither shown nor changed unless they are
// declared.
func (p *Part) unmanaged(ctx context.Context, entity kafkaapi.Entity, v Values, remembered private) (configset.Unmanaged, error) {
	unmanaged, err := p.Rules.Unmanaged(ctx, entity)
	unmanaged.Keys = slices.Concat(unmanaged.Keys, remembered.Added)
	unmanaged.Patterns = p.patterns(v)
	return unmanaged, err
}

// patterns returns the unmanaged_keys of the provider and of a resource.
func (p *Part) patterns(v Values) configset.Globs {
	return slices.Concat(p.Run.UnmanagedKeys, stringsOf(v.UnmanagedKeys.Elements()))
}

// availability is the condition of an entity whose configs cannot be read.
type availability int

const (
	// unknown means that the error says nothing about the entity.
	unknown availability = iota
	// down means that the entity exists and does not answer. Its last known state stays.
	down
	// gone means that the entity does not exist any more.
	gone
)

// availability interprets the error of a failed read. A broker that is registered and not alive is
// down, one that is not registered is gone. Before Kafka 4.0 the cluster does not report which brokers
// are registered.
func (p *Part) availability(ctx context.Context, entity kafkaapi.Entity, err error) availability {
	id, isBroker := entity.BrokerID()
	switch {
	case isMissing(err):
		return gone
	case !isBroker || !errors.Is(err, kafkaapi.ErrBrokerUnavailable):
		return unknown
	}
	registered, complete, err := p.Run.Kafka.RegisteredBrokers(ctx)
	if err == nil && complete && !slices.ContainsFunc(registered, func(b kafkaapi.Broker) bool { return b.ID == id }) {
		return gone
	}
	return down
}

// claimed is the text under which resources claim the configs of an entity.
func claimed(entity kafkaapi.Entity) runstate.Key { return runstate.ConfigsKey(entity) }

// ownConfigs returns the configs that are set on the entity itself, not inherited, and the value types of
// all configs, both by name. The keys in asDefault count as set.
func ownConfigs(entity kafkaapi.Entity, configs []kafkaapi.Config, asDefault ...string) (own map[string]configset.Entry, types map[string]configset.Type) {
	own, types = map[string]configset.Entry{}, map[string]configset.Type{}
	for _, c := range configs {
		types[c.Name] = configset.Type(c.Type)
		if entity.Own(c) || slices.Contains(asDefault, c.Name) {
			own[c.Name] = configset.Entry{Name: c.Name, Value: c.Stored, Hidden: c.Sensitive, Type: configset.Type(c.Type)}
		}
	}
	return own, types
}
