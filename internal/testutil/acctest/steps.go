// SPDX-License-Identifier: MPL-2.0

package acctest

import "slices"

// Plan refreshes and plans one resource in a new walk, like terraform plan.
func (tf *Terraform) Plan(r *Resource, config Values) *Plan {
	tf.t.Helper()
	w, diags := tf.ConfigurePlan()
	if len(diags.Errors()) > 0 {
		return &Plan{Diagnostics: diags, resource: r, config: config}
	}
	diags.None(tf.t)

	if diags := w.Refresh(r); len(diags.Errors()) > 0 {
		return &Plan{Diagnostics: diags, resource: r, config: config}
	}
	return w.Plan(r, config)
}

// ApplyPlan applies a saved plan in a new walk.
func (tf *Terraform) ApplyPlan(p *Plan) Diagnostics {
	tf.t.Helper()
	return tf.ApplyWalk().Apply(p, nil)
}

// Apply plans and applies one resource in two walks and returns the warnings. It fails the test if
// there is an error.
func (tf *Terraform) Apply(r *Resource, config Values) Diagnostics {
	tf.t.Helper()
	p := tf.Plan(r, config)
	p.Diagnostics.NoErrors(tf.t)
	diags := tf.ApplyPlan(p)
	diags.NoErrors(tf.t)
	return append(p.Diagnostics, diags...)
}

// Destroy destroys one resource, like terraform destroy.
func (tf *Terraform) Destroy(r *Resource) Diagnostics {
	tf.t.Helper()
	p := tf.Plan(r, nil)
	p.Diagnostics.NoErrors(tf.t)
	if !r.Exists() {
		return p.Diagnostics
	}
	diags := tf.ApplyPlan(p)
	diags.NoErrors(tf.t)
	return append(p.Diagnostics, diags...)
}

// Empty fails the test unless a plan has no changes and no diagnostics.
func (tf *Terraform) Empty(r *Resource, config Values) {
	tf.t.Helper()
	p := tf.Plan(r, config)
	p.Diagnostics.None(tf.t)
	if p.Action != NoOp {
		tf.t.Fatalf("A plan that should be empty is a %s:\nbefore %v\nafter  %v", p.Action, p.Before, p.After)
	}
}

// ApplyTogether refreshes and plans resources in one walk and applies them in another, like one terraform
// apply. A nil configuration destroys the resource. The orders have the places of the resources.
func (tf *Terraform) ApplyTogether(all []*Resource, wanted []Values, planOrder, applyOrder []int) {
	tf.t.Helper()
	plans, planning, applying := make([]*Plan, len(all)), tf.Walk(), tf.ApplyWalk()
	for _, i := range planOrder {
		planning.Refresh(all[i]).NoErrors(tf.t)
		plans[i] = planning.Plan(all[i], wanted[i])
		if plans[i].Diagnostics.NoErrors(tf.t); plans[i].Action == Replace {
			tf.t.Fatal("Another object is planned as a replacement")
		}
	}
	for _, i := range applyOrder {
		applying.Apply(plans[i], nil).NoErrors(tf.t)
	}
}

// ExpectTwiceInState fails the test unless a plan of two resources is rejected because both have the same object
// in state: in both orders, with and without a refresh.
func (tf *Terraform) ExpectTwiceInState(both []*Resource, wanted []Values) {
	tf.t.Helper()
	for first, second := range []int{1, 0} {
		w := tf.Walk()
		w.Refresh(both[first]).None(tf.t)
		w.Refresh(both[second]).One(tf.t).Expect(tf.t, "twice", "terraform state rm")

		w = tf.Walk()
		w.Plan(both[first], wanted[first]).Diagnostics.NoErrors(tf.t)
		w.Plan(both[second], wanted[second]).Diagnostics.One(tf.t).Expect(tf.t, "twice", "terraform state rm")
	}
}

// Shift gives up objects in resources that other resources declare in the same apply. This happens if the
// first element of a count is removed, or if values are swapped. config returns the configuration of one of
// three objects before and after. expect checks whether the cluster has an object as declared after the apply.
func (h *Harness) Shift(typeName string, config func(object int, after bool) Values, expect func(object int, exists bool)) {
	h.t.Helper()
	for name, objects := range map[string][]int{"first one removed": {1, 2}, "two swapped": {1, 0, 2}, "all rotated": {1, 2, 0}} {
		for _, order := range [][]int{{0, 1, 2}, {2, 1, 0}, {1, 2, 0}} {
			h.t.Logf("%s, applied in the order %v", name, order)
			all, wanted := []*Resource{}, make([]Values, 3)
			for i := range 3 {
				all = append(all, h.Create(typeName, config(i, false)))
			}
			for i, object := range objects {
				wanted[i] = config(object, true)
			}
			h.ApplyTogether(all, wanted, []int{0, 1, 2}, order)
			for object := range 3 {
				expect(object, slices.Contains(objects, object))
			}
			for i := range objects {
				h.Empty(all[i], wanted[i])
				h.Destroy(all[i])
			}
			for object := range 3 {
				expect(object, false)
			}
		}
	}
}
