// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"fmt"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// ofOtherTools returns those of the keys that are unmanaged, and that the state has not recorded as declared.
func (o *operation) ofOtherTools(keys []string) []string {
	return slices.DeleteFunc(without(keys, o.prior.DeclaredKeys), func(key string) bool { return !o.unmanaged.Match(key) })
}

// warnUnmanaged names the unmanaged configs that the diff of an update removes, because that looks like a reset. The
// state has such configs after an import, which does not know unmanaged_keys. Terraform also shows the warning for -replace.
func (o *operation) warnUnmanaged(planned Values) {
	removed := without(o.prior.Keys(), slices.Concat(planned.state().Keys(), o.Config.desired().Keys()))
	if kept := o.ofOtherTools(removed); len(kept) > 0 {
		o.diags.AddWarning(fmt.Sprintf("Unmanaged configs of %s keep their values", o.Entity),
			fmt.Sprintf("The plan shows the removal of these unmanaged configs: %s. "+
				"An update removes them only from the state, so they keep their values in Kafka. "+
				"A plan that replaces the resource does not keep them, so apply the update first.", display.AllNames(kept)))
	}
}
