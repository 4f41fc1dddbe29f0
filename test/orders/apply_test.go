// SPDX-License-Identifier: MPL-2.0

package orders_test

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"sync"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// run is the plan and the apply of a scenario.
type run struct {
	*scenario
	t       *testing.T
	tf      *acctest.Terraform
	cluster *cluster

	// now has the writes that have ended. without has none of the apply, but those outside Terraform.
	now, without state
	inProgress   []write
	// begun has all moves that have reached the cluster, whatever has become of them.
	begun moves
	// isReset has the entities whose destroy has reset configs.
	isReset           map[acctest.Entity]bool
	acceptsOverwrites bool
}

// fate says what becomes of a write.
type fate struct {
	reply  reply
	isMade bool
}

var (
	accepted     = fate{accept, true}
	fates        = []fate{accepted, accepted, {reject, false}, {disconnect, true}, {disconnect, false}}
	fatesOfMoves = fates[:3]
)

// write has reached the cluster. It waits for its response, or has configs that are accepted and not yet shown by all
// brokers.
type write struct {
	receivedWrite
	of     *resource
	fate   fate
	result <-chan acctest.Diagnostics
}

// after returns the state with a write.
func (s state) after(w write) state {
	return state{s.configs.with(w.of.entity, w.change), s.topics.with(w.moves)}
}

// outcomes returns the states that the apply has to expect when the writes in progress have ended. A move counts from
// its beginning, because Kafka may make a part of one that fails.
func (r *run) outcomes() []state {
	all := []state{r.now, {r.now.configs, r.now.topics.with(r.begun)}}
	for _, w := range r.inProgress {
		for _, failed := range all {
			all = append(all, failed.after(w))
		}
	}
	return all
}

// fated returns the state that the cluster will have when the writes in progress have ended.
func (r *run) fated() state {
	result := r.now
	for _, w := range r.inProgress {
		if w.fate.isMade {
			result = result.after(w)
		}
	}
	return result
}

// newRun starts the cluster, and gives the resources their states.
func newRun(t *testing.T, s *scenario) *run {
	t.Logf("Topics: %+v\nConfigs: %v\nResources: %v", s.topics, s.start, s.resources)
	r := &run{scenario: s, t: t, cluster: startCluster(t, s), now: s.initial(), without: s.initial(), begun: moves{}}
	r.isReset = map[acctest.Entity]bool{}
	r.tf = acctest.New(t, acctest.Values{"bootstrap_servers": r.cluster.addresses[:1], "plan_validation": "off"})

	planning := sync.OnceValue(r.tf.Walk)
	for _, res := range s.resources {
		res.state = r.tf.Resource(res.typeName())
		if !res.isCreate() {
			r.cluster.show(res.entity, difference(res.from, res.imported), allBrokers)
			r.tf.Walk().Import(res.state, cmp.Or(res.entity.Name, "default")).NoErrors(t)
			r.cluster.show(res.entity, difference(res.imported, res.stored), allBrokers)
			r.tf.Walk().Refresh(res.state).NoErrors(t)
			r.cluster.show(res.entity, difference(res.stored, res.from), allBrokers)
			planning().Refresh(res.state).NoErrors(t)
		}
	}
	return r
}

// plan plans all resources in a random order, and returns their errors.
func (r *run) plan() (errs acctest.Diagnostics) {
	walk := r.tf.Walk()
	for _, res := range shuffled(r.scenario, r.resources) {
		res.plan = walk.Plan(res.state, res.block(res.to, res.isUnnamed))
		errs = append(errs, res.plan.Diagnostics.Errors()...)
	}
	return errs
}

// planWithoutReview makes a plan that passes with any risk. Its apply accepts none.
func (r *run) planWithoutReview() {
	r.tf.Provider["accept_risks"] = []string{"*:*"}
	r.plan().NoErrors(r.t)
	delete(r.tf.Provider, "accept_risks")
}

// acceptOverwrites lets only a harm stop the apply. Most creates that do one would otherwise stop for their resets alone,
// so a test would not notice that the harm was missed.
func (r *run) acceptOverwrites() {
	r.tf.Provider["accept_risks"], r.acceptsOverwrites = []string{"overwrite:*"}, true
}

var proposal = regexp.MustCompile(`add "([^"@]+)[^"]*" to accept_risks`)

// riskIDs returns the entries that errors propose for accept_risks, sorted and without their dates.
func riskIDs(errs acctest.Diagnostics) (ids []string) {
	for _, found := range proposal.FindAllStringSubmatch(errs.String(), -1) {
		ids = append(ids, found[1])
	}
	return slices.Compact(slices.Sorted(slices.Values(ids)))
}

// approve makes a plan that passes with the entries that a first one has proposed, and returns them. An entry would also
// cover a wrong stop, so most seeds leave out the resources with a risk instead.
func (r *run) approve() []string {
	errs := r.plan()
	if len(errs) == 0 {
		return nil
	}

	if !r.oneIn(3) {
		r.resources = slices.DeleteFunc(r.resources, func(res *resource) bool { return len(res.plan.Diagnostics.Errors()) > 0 })
		return r.approve()
	}

	entries := riskIDs(errs)
	r.t.Log("Accepted:", entries)
	r.tf.Provider["accept_risks"] = entries
	r.plan().NoErrors(r.t)
	return entries
}

// makeRoom ends some writes in progress, and always those that a resource would wait for: a write of the same configs,
// and a move, because the provider sends one at a time.
func (r *run) makeRoom(res *resource) {
	r.finish(func(w write) bool {
		if w.moves != nil {
			return res.movesReplicas() || r.oneIn(2)
		}
		return res.writesConfigs() && w.of.entity == res.entity || r.oneIn(2)
	})
}

// begin applies a resource until the cluster gets its write or it ends.
func (r *run) begin(walk *acctest.Walk, res *resource) (isWritten bool, errs acctest.Diagnostics) {
	r.t.Logf("The %s begins, with %d writes in progress", res, len(r.inProgress))

	result := make(chan acctest.Diagnostics, 1)
	go func() {
		defer close(result)
		result <- walk.Apply(res.plan, res.block(res.to, false))
	}()

	select {
	case diags := <-result:
		return false, diags.Errors()
	case received := <-r.cluster.received:
		r.admit(write{receivedWrite: received, of: res, result: result})
		return true, nil
	}
}

// admit chooses the fate of a write, which is then in progress.
func (r *run) admit(w write) {
	if w.moves != nil {
		w.fate = pick(r.scenario, fatesOfMoves...)
		r.t.Logf("It moves %v, with the fate %+v", w.moves, w.fate)
		r.inProgress = append(r.inProgress, w)
		maps.Copy(r.begun, w.moves)
		return
	}

	w.fate = pick(r.scenario, fates...)
	r.t.Logf("It writes %v, with the fate %+v", w.change, w.fate)
	r.inProgress = append(r.inProgress, w)

	if e := w.of.entity; w.fate.isMade {
		late := r.IntN(liveBrokers)
		r.cluster.show(e, w.change, func(id int) bool { return id != late && e != acctest.Broker(id) && r.oneIn(2) })
	}
	if w.fate == accepted {
		w.reply <- accept
	}

	// The move that follows must not arrive as the write of the next resource.
	if w.of.movesReplicas() {
		r.finish(func(other write) bool { return other.of == w.of })
	}
}

// finish ends some writes in progress.
func (r *run) finish(ends func(write) bool) {
	var others []write
	for _, w := range r.inProgress {
		if ends(w) {
			r.end(w)
		} else {
			others = append(others, w)
		}
	}
	r.inProgress = others
}

// end gives a write its fate, and waits for its resource.
func (r *run) end(w write) {
	e := w.of.entity
	if w.fate.isMade {
		r.complete(w)
	}
	if w.fate != accepted || w.moves != nil {
		w.reply <- w.fate.reply
	}

	errs := r.await(w)
	if w.moves == nil {
		r.cluster.setLost(e, false)
	}

	// A lost reset counts as made if an operator has made the same one, because the provider cannot tell them apart.
	if isDestroy := w.of.writesConfigs() && w.of.to == nil; isDestroy && len(errs) == 0 {
		r.isReset[e] = true
	}

	switch isShown := w.moves == nil && maps.Equal(r.now.configs[e], r.now.after(w).configs[e]); {
	case w.fate.isMade && len(errs) > 0:
		r.t.Errorf("The %s has failed: %s", w.of, errs)
	case !w.fate.isMade && !isShown && len(errs) == 0:
		r.t.Errorf("The %s was not made, and has no error", w.of)
	}
}

// complete makes all brokers show a write.
func (r *run) complete(w write) {
	r.now = r.now.after(w)
	r.cluster.show(w.of.entity, w.change, allBrokers)
	r.cluster.showReplicas(r.now.topics)
}

// await returns the errors of the resource of a write, and accepts the moves that it makes until then.
func (r *run) await(w write) acctest.Diagnostics {
	for {
		select {
		case diags := <-w.result:
			return diags.Errors()
		case w.receivedWrite = <-r.cluster.received:
			r.t.Logf("The %s moves %v", w.of, w.moves)
			maps.Copy(r.begun, w.moves)
			r.complete(w)
			w.reply <- accept
		}
	}
}

func allWrites(write) bool { return true }

// changeOutside changes some values of an entity as an operator does.
func (r *run) changeOutside(e acctest.Entity) {
	r.finish(allWrites)
	change := difference(r.now.configs[e], r.changed(r.now.configs[e]))
	r.t.Logf("An operator writes %v to %s", change, e)

	r.cluster.show(e, change, allBrokers)
	r.now.configs, r.without.configs = r.now.configs.with(e, change), r.without.configs.with(e, change)
}
