// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"fmt"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

const keptSummary = "Unmanaged configs of %s keep their values"

// ofOtherTools returns those of the keys that are unmanaged, and that the state has not recorded as declared.
func (o *operation) ofOtherTools(keys []string) []string {
	return slices.DeleteFunc(without(keys, o.prior.DeclaredKeys), func(key string) bool { return !o.unmanaged.Match(key) })
}

// warnUnmanaged names the unmanaged configs that the diff of an update removes, because that looks like a reset. The
// state has such configs after an import, which does not know unmanaged_keys. Terraform also shows the warning for -replace.
func (o *operation) warnUnmanaged(planned Values) {
	removed := without(o.prior.Keys(), slices.Concat(planned.state().Keys(), o.Config.desired().Keys()))
	kept := o.ofOtherTools(removed)
	if len(kept) == 0 {
		return
	}

	var exception string
	if o.Entity.Type == kafkaapi.EntityTopic {
		exception = ", unless the plan replaces the topic itself"
	}
	o.diags.AddWarning(fmt.Sprintf(keptSummary, o.Entity), fmt.Sprintf("The plan shows the removal of these unmanaged configs: %s. "+
		"The apply removes them only from the state, so they keep their values in Kafka%s.", display.AllNames(kept), exception))
}

// warnKeptByReplacement names the configs that the destroy of a replacement leaves, although the diff has removed them.
// The plan cannot always name them, because the provider does not learn of -replace while Terraform shows its warnings.
func (o *operation) warnKeptByReplacement(kept []string) {
	if len(kept) > 0 {
		o.diags.AddWarning(fmt.Sprintf(keptSummary, o.Entity), fmt.Sprintf("The replacement of the resource does not reset these "+
			"configs, because its unmanaged_keys matches them: %s. It removes them only from the state.", display.AllNames(kept)))
	}
}
