// SPDX-License-Identifier: MPL-2.0

package orders_test

import (
	"regexp"
	"slices"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// run is the plan and the apply of a scenario.
type run struct {
	*scenario
	t       *testing.T
	tf      *acctest.Terraform
	cluster *cluster

	// now has all accepted writes. without has none of the apply, but those outside Terraform.
	now, without world
	inProgress   []write
}

// write is accepted, and not yet shown by all brokers.
type write struct {
	entity acctest.Entity
	change values
	result <-chan acctest.Diagnostics
}

// newRun starts the cluster, and gives the resources their states.
func newRun(t *testing.T, s *scenario) *run {
	t.Logf("Topics: %+v\nConfigs: %v\nResources: %v", s.topics, s.start, s.resources)
	r := &run{scenario: s, t: t, cluster: startCluster(t, s), now: s.start, without: s.start}
	r.tf = acctest.New(t, acctest.Values{"bootstrap_servers": r.cluster.addresses[:1], "plan_validation": "off"})

	planning, applying := r.tf.Walk(), r.tf.ApplyWalk()
	for _, res := range s.resources {
		res.state = r.tf.Resource(res.typeName())
		if res.from != nil {
			applying.Apply(planning.Plan(res.state, res.block(res.from, false)), nil).NoErrors(t)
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

// begin ends some writes in progress, and applies a resource until the cluster accepts its write or it ends.
func (r *run) begin(walk *acctest.Walk, res *resource) (isWritten bool, errs acctest.Diagnostics) {
	r.finish(func(w write) bool { return w.entity == res.entity || r.oneIn(2) })
	r.t.Logf("The %s begins, with %d writes in progress", res, len(r.inProgress))

	result := make(chan acctest.Diagnostics, 1)
	go func() {
		defer close(result)
		result <- walk.Apply(res.plan, res.block(res.to, false))
	}()

	select {
	case diags := <-result:
		return false, diags.Errors()
	case change := <-r.cluster.accepted:
		r.t.Log("It writes", change)
		late := r.IntN(liveBrokers)
		r.cluster.show(res.entity, change, func(id int) bool { return id != late && res.entity != acctest.Broker(id) && r.oneIn(2) })
		r.now, r.inProgress = r.now.with(res.entity, change), append(r.inProgress, write{res.entity, change, result})
		return true, nil
	}
}

// finish lets all brokers show some writes, and waits for their resources.
func (r *run) finish(ends func(write) bool) {
	var others []write
	for _, w := range r.inProgress {
		if !ends(w) {
			others = append(others, w)
			continue
		}

		r.cluster.show(w.entity, w.change, allBrokers)
		if errs := (<-w.result).Errors(); len(errs) > 0 {
			r.t.Errorf("The write to %s has failed: %s", w.entity, errs)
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
