// SPDX-License-Identifier: MPL-2.0

package runstate

import (
	"context"
	"fmt"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"
)

// Managed returns the present knowledge about an object.
func (r *Run) Managed(key Key) (now Managed) {
	r.change(key, func(m *Managed) { now = *m })
	return now
}

// change calls a function with the data of an object, without the plans that Terraform has discarded. If the Run
// serves several plans, only writes are remembered: plans that run in parallel may declare the same object.
func (r *Run) change(key Key, change func(m *Managed)) {
	r.objects.change(key, func(m *Managed) {
		m.owners = slices.DeleteFunc(m.owners, r.Command.isDiscarded)
		m.holders = slices.DeleteFunc(m.holders, r.Command.isDiscarded)

		change(m)

		if r.Command.spansPlans {
			*m = Managed{
				IsWritten: m.IsWritten, IsReset: m.IsReset, IsReleased: m.IsReleased,
				AddedKeys: m.AddedKeys, LeftOverKeys: m.LeftOverKeys, isRebalanced: m.isRebalanced, writing: m.writing,
			}
		}
	})
}

// forgetEarlierApply is called when a plan refreshes an object or plans to destroy it. If the Run serves several
// plans, an earlier apply has written the object, not this one.
func (r *Run) forgetEarlierApply(m *Managed) {
	if r.Command.spansPlans {
		m.IsWritten, m.IsReset, m.IsReleased = false, false, false
	}
}

// Owner is a planned resource.
type Owner struct {
	// Type is its type name, such as kafka_topic_config.
	Type string
	// Token tells it from other resources of the same type.
	Token string
}

// Claim records that a planned resource declares an object, and returns an error if another resource
// of the plan does too.
func (r *Run) Claim(key Key, owner Owner) diag.Diagnostics {
	_, diags := r.Declare(key, owner, UpdatesAll)
	return diags
}

// claim adds an owner, and returns an error if the object has another one.
func (m *Managed) claim(key Key, owner Owner) (diags diag.Diagnostics) {
	if !slices.Contains(m.owners, owner) {
		m.owners = append(m.owners, owner)
	}
	i := slices.IndexFunc(m.owners, func(other Owner) bool { return other != owner })
	if i < 0 {
		return nil
	}

	both := "Two resources of type " + owner.Type
	if other := m.owners[i].Type; other != owner.Type {
		both = fmt.Sprintf("A %s and a %s", owner.Type, other)
	}
	diags.AddError("Two resources own "+key.String(),
		fmt.Sprintf("%s declare %s, so each would undo the other's changes. %s", both, key, oneOwnerRemedy(key)))
	return diags
}

func oneOwnerRemedy(key Key) string {
	remedy := "Declare it only once. If the resource that you remove is in the state, run terraform state rm ADDRESS. " +
		"For a whole resource block, you can instead add a removed block that has destroy = false."
	if _, ok := key.(AssignmentKey); ok {
		remedy += " To balance topics that kafka_topic manages, use kafka_cluster_balance, or apply kafka_topic_assignment in a separate state."
	}
	return remedy
}

// CheckRefreshed records that a refreshed resource has an object in state. It returns an error if another
// resource of its type has the object as well. Terraform refreshes each resource once in a plan, so a second
// call is another resource.
//
// With count, each instance takes the object of the next one if the first element of a list is removed. After
// an apply with -target, or one that failed halfway, two instances then have the same object in state. The next
// apply would delete it for one of them although the other declares it: Terraform does not apply an instance
// without changes, so the provider does not know of it.
func (r *Run) CheckRefreshed(key Key, typeName string) (diags diag.Diagnostics) {
	r.change(key, func(m *Managed) {
		r.forgetEarlierApply(m)
		if slices.Contains(m.refreshed, typeName) && !r.Command.IsListing() {
			diags.Append(twiceInState(key, typeName))
		}
		m.refreshed = append(m.refreshed, typeName)
	})
	return diags
}

// CheckPrior is CheckRefreshed for the prior state of a planned resource, because a plan may skip the refresh.
func (r *Run) CheckPrior(ctx context.Context, key Key, typeName string) (diags diag.Diagnostics) {
	r.change(key, func(m *Managed) {
		if slices.ContainsFunc(m.holders, func(other Owner) bool { return other.Type == typeName }) {
			diags.Append(twiceInState(key, typeName))
		}
		m.holders = append(m.holders, Owner{Type: typeName, Token: PlanToken(ctx)})
	})
	return diags
}

func twiceInState(key Key, typeName string) diag.Diagnostic {
	return diag.NewErrorDiagnostic("State has "+key.String()+" twice", fmt.Sprintf(
		"Two resources of type %s have it in state, so a change of one could delete the object of the other. "+
			"Find both with terraform show, and run terraform state rm ADDRESS for the one that no longer declares it. "+
			"That changes nothing in Kafka. If both declare it, first remove one from the configuration.\n\n"+
			"If this is an import, remove the import instead. To rename a resource, use a moved block.", typeName))
}

// MarkWritten records that a resource has created or updated an object in this apply.
func (r *Run) MarkWritten(key Key) { r.change(key, func(m *Managed) { m.IsWritten = true }) }

// MarkDeleted records that a resource has deleted an object in this apply.
func (r *Run) MarkDeleted(key Key) { r.change(key, func(m *Managed) { m.isDeleted = true }) }

// HasDeleted reports whether this apply has deleted an object. It waits for a deletion in progress, because brokers
// show the object until that ends.
func (r *Run) HasDeleted(ctx context.Context, key Key) bool {
	end, err := r.Begin(ctx, key)
	if err != nil {
		return false
	}
	defer end()
	return r.Managed(key).isDeleted
}

// MarkReset sets Managed.IsReset.
func (r *Run) MarkReset(key Key) { r.change(key, func(m *Managed) { m.IsReset = true }) }

// MarkReleased sets Managed.IsReleased.
func (r *Run) MarkReleased(key Key) { r.change(key, func(m *Managed) { m.IsReleased = true }) }

// MarkImported adds a type to Managed.ImportedBy.
func (r *Run) MarkImported(key Key, typeName string) {
	r.change(key, func(m *Managed) { m.ImportedBy = append(m.ImportedBy, typeName) })
}

// MarkAdded sets Managed.AddedKeys and Managed.LeftOverKeys.
func (r *Run) MarkAdded(key ConfigsKey, added, leftOver []string) {
	r.change(key, func(m *Managed) { m.AddedKeys, m.LeftOverKeys = added, leftOver })
}

// Begin is called before a write to an object. It waits until no other resource of the run writes to it,
// and returns an error if the context ends first, or if the address of the cluster is unknown.
func (r *Run) Begin(ctx context.Context, key Key) (end func(), err error) {
	if err := r.Connected(); err != nil {
		return nil, err
	}
	writing := r.Managed(key).writing
	select {
	case writing <- struct{}{}:
		return func() { <-writing }, nil
	case <-ctx.Done():
		return nil, fmt.Errorf("waiting for another resource that writes to %s: %w", key, ctx.Err())
	}
}

// IsBeingWritten reports whether Begin would have to wait for another resource of the run.
func (r *Run) IsBeingWritten(key Key) bool { return len(r.Managed(key).writing) > 0 }
