// SPDX-License-Identifier: MPL-2.0

package orders_test

import (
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
	now, without world
	inProgress   []write
}

// fate says what becomes of a write.
type fate struct {
	reply  reply
	isMade bool
}

var (
	accepted = fate{accept, true}
	fates    = []fate{accepted, accepted, {reject, false}, {disconnect, true}, {disconnect, false}}
)

// write has reached the cluster. It waits for its response, or is accepted and not yet shown by all brokers.
type write struct {
	receivedWrite
	entity acctest.Entity
	fate   fate
	result <-chan acctest.Diagnostics
}

// outcomes returns the values that the cluster can have when the writes in progress have ended.
func (r *run) outcomes() []world {
	all := []world{r.now}
	for _, w := range r.inProgress {
		for _, failed := range all {
			all = append(all, failed.with(w.entity, w.change))
		}
	}
	return all
}

// fated returns the values that the cluster will have when the writes in progress have ended.
func (r *run) fated() world {
	result := r.now
	for _, w := range r.inProgress {
		if w.fate.isMade {
			result = result.with(w.entity, w.change)
		}
	}
	return result
}

// newRun starts the cluster, and gives the resources their states.
func newRun(t *testing.T, s *scenario) *run {
	t.Logf("Topics: %+v\nConfigs: %v\nResources: %v", s.topics, s.start, s.resources)
	r := &run{scenario: s, t: t, cluster: startCluster(t, s), now: s.start, without: s.start}
	r.tf = acctest.New(t, acctest.Values{"bootstrap_servers": r.cluster.addresses[:1], "plan_validation": "off"})

	planning, applying := sync.OnceValue(r.tf.Walk), sync.OnceValue(r.tf.ApplyWalk)
	for _, res := range s.resources {
		res.state = r.tf.Resource(res.typeName())
		if res.from != nil {
			applying().Apply(planning().Plan(res.state, res.block(res.from, false)), nil).NoErrors(t)
		}
	}

	r.tf.Provider["fail_on_risks"] = []string{"data_loss", "outage", "lockout", "key_order"}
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

var proposal = regexp.MustCompile(`add "([^"]+)" to accept_risks`)

// approve makes a plan that passes with the entries that a first one has proposed. An entry would also cover a
// wrong stop, so most seeds leave out the resources with a risk instead.
func (r *run) approve() {
	errs := r.plan()
	if len(errs) == 0 {
		return
	}

	if !r.oneIn(3) {
		r.resources = slices.DeleteFunc(r.resources, func(res *resource) bool { return len(res.plan.Diagnostics.Errors()) > 0 })
		r.approve()
		return
	}

	var entries []string
	for _, found := range proposal.FindAllStringSubmatch(errs.String(), -1) {
		entries = append(entries, found[1])
	}
	entries = slices.Compact(slices.Sorted(slices.Values(entries)))

	r.t.Log("Accepted:", entries)
	r.tf.Provider["accept_risks"] = entries
	r.plan().NoErrors(r.t)
}

// makeRoom ends some writes in progress, and always that of the entity of a resource.
func (r *run) makeRoom(res *resource) {
	r.finish(func(w write) bool { return w.entity == res.entity || r.oneIn(2) })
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
		w := write{received, res.entity, pick(r.scenario, fates...), result}
		r.t.Logf("It writes %v, with the fate %+v", w.change, w.fate)
		r.inProgress = append(r.inProgress, w)

		if w.fate.isMade {
			late := r.IntN(liveBrokers)
			r.cluster.show(w.entity, w.change, func(id int) bool { return id != late && w.entity != acctest.Broker(id) && r.oneIn(2) })
		}
		if w.fate == accepted {
			w.reply <- accept
		}
		return true, nil
	}
}

// finish gives some writes their fate, and waits for their resources.
func (r *run) finish(ends func(write) bool) {
	var others []write
	for _, w := range r.inProgress {
		if !ends(w) {
			others = append(others, w)
			continue
		}

		if w.fate.isMade {
			r.cluster.show(w.entity, w.change, allBrokers)
			r.now = r.now.with(w.entity, w.change)
		}
		if w.fate != accepted {
			w.reply <- w.fate.reply
		}

		errs := (<-w.result).Errors()
		r.cluster.setLost(w.entity, false)
		switch isShown := maps.Equal(r.now[w.entity], r.now.with(w.entity, w.change)[w.entity]); {
		case w.fate.isMade && len(errs) > 0:
			r.t.Errorf("The write to %s has failed: %s", w.entity, errs)
		case !isShown && len(errs) == 0:
			r.t.Errorf("The write to %s was not made, and has no error", w.entity)
		}
	}
	r.inProgress = others
}

func allWrites(write) bool { return true }

// changeOutside changes some values of an entity as an operator does.
func (r *run) changeOutside(e acctest.Entity) {
	r.finish(allWrites)
	change := difference(r.now[e], r.changed(r.now[e]))
	r.t.Logf("An operator writes %v to %s", change, e)

	r.cluster.show(e, change, allBrokers)
	r.now, r.without = r.now.with(e, change), r.without.with(e, change)
}
