// SPDX-License-Identifier: MPL-2.0

package runstate

import (
	"fmt"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
)

// Copies are the moves of a resource.
type Copies struct {
	// Name is that of the topic, or the type of the balance. Subject names it in the summary of an error.
	Name, Subject string
	// Alternative is the resource's own remedy for a full disk, such as "choose another broker".
	Alternative string
	Preview     reassign.Preview
}

// CheckDisks returns an error for each broker on which the gate would hold back the copies of a resource. In a plan, it
// also asks the gate about them together with those of the other resources.
//
// After the first move of an apply, a reading lacks the space that is about to become free. Then only the executor asks
// the gate, because it can wait.
func (r *Run) CheckDisks(c Copies) diag.Diagnostics {
	isApplying := r.Command.applying.Load()
	if isApplying && r.Executor.HasMoved() {
		return nil
	}
	if isApplying || len(c.Preview.Full) > 0 {
		return c.errors(c.Preview.Full)
	}

	together := r.Plan().copies.Add(c.Name, c.Preview)
	diags := c.errors(together.Full)
	for _, doubt := range slices.Concat(c.Preview.Guesses, together.Doubts) {
		if r.Once(fmt.Sprint("copies may not fit on broker ", doubt.Broker)) {
			diags.AddWarning(fmt.Sprintf("Copies may not fit on broker %d", doubt.Broker), doubt.DoubtText())
		}
	}
	for _, overfill := range together.Overfills {
		if r.Once(fmt.Sprint("copies fill broker ", overfill.Broker)) {
			diags.AddWarning(overfill.OverfillSummary(),
				fmt.Sprintf("%s They are those of %s. Free disk space, or choose another broker.",
					overfill.OverfillText(), display.Names(overfill.Resources)))
		}
	}
	return diags
}

func (c Copies) errors(shortages []*reassign.Shortage) (diags diag.Diagnostics) {
	for _, s := range shortages {
		diags.AddError(fmt.Sprintf("Broker %d has too little disk space: %s", s.Broker, c.Subject), fmt.Sprintf(
			"%s. Kafka takes a full directory offline with all its replicas. %s, or %s.",
			display.Capitalize(s.String()), s.Remedy(), c.Alternative))
	}
	return diags
}

// DiskWarnings returns those of an outcome of the executor.
func DiskWarnings(o reassign.Outcome) (diags diag.Diagnostics) {
	for _, warning := range o.DiskWarnings {
		diags.AddWarning(warning.Summary, warning.Detail)
	}
	return diags
}
