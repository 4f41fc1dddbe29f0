// SPDX-License-Identifier: MPL-2.0

package topic

import (
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/diag"
)

// Terraform plans a tainted resource like a new one: without its state, and without a call for the destroy. It
// does that before terraform destroy as well. The only sign is that the same plan has refreshed the topic. A resource
// that was renamed without a moved block looks the same, until the former one releases the topic. The two calls come
// in any order, and the second one fails. A second resource for the topic looks the same until the first is planned.

const ifDeclaredTwice = "If the topic is declared twice, remove the resource that is not in the state: then nothing is deleted."

// twiceOrTainted is the reason of a deletion that follows only from a create of a topic in state.
const twiceOrTainted = ifDeclaredTwice +
	" If the resource is tainted, this plan replaces it, unless you run terraform untaint ADDRESS."

// tainted returns the topic of a tainted resource that the create of this name may replace.
func (r *Resource) tainted(name string) (f former, ok bool) {
	topics := &r.run.Plan().Topics
	isProtected, isRefreshed := topics.Refreshed(name)

	f = former{Name: name, Protected: isProtected}
	return f, isRefreshed && r.mayDelete(f) && topics.TakeForTainted(name)
}

// mayBeTaintedAndProtected reports whether the create of this name may be that of a tainted resource whose topic is
// protected. It fails because the topic exists.
func (r *Resource) mayBeTaintedAndProtected(name string) bool {
	isProtected, isRefreshed := r.run.Plan().Topics.Refreshed(name)
	return isRefreshed && !r.mayDelete(former{Name: name, Protected: isProtected}) && !r.run.Managed(claimOf(name)).WillBeDestroyed
}

// release notes that the resource with the topic in state no longer declares it. It returns an error if a new
// resource does, which was taken for a tainted one.
func (r *Resource) release(name string) diag.Diagnostics {
	if r.run.Plan().Topics.Release(name) {
		return nil
	}
	return diag.Diagnostics{diag.NewErrorDiagnostic(fmt.Sprintf("Topic %q already exists", name),
		"This plan deletes it for one resource and creates it for another. If you renamed the resource, "+addMovedBlock)}
}
