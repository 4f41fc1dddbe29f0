// SPDX-License-Identifier: MPL-2.0

package topic

import (
	"context"
	"errors"
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
)

// needsNameKey is true in the private state of a planned replacement whose new topic needs the name of the former one.
// Terraform tells a destroy in no other way that a create follows.
const needsNameKey = "needs_name"

// mayNeedName reports whether a new topic may collide with the one that it replaces. An unknown name is empty.
func mayNeedName(replaced, name string) bool {
	return replaced != "" && (name == "" || compared(name) == compared(replaced))
}

// warnOfLateDeletion warns if the replacement of a topic could not begin now. Other errors are left to the checks of
// the deletion, which read the same topic.
func (r *Resource) warnOfLateDeletion(ctx context.Context, name string) (diags diag.Diagnostics) {
	if r.run.Kafka == nil || r.run.Command.IsApplying() {
		return nil
	}

	if late, ok := errors.AsType[kafkaapi.LateDeletionError](r.run.Kafka.CheckPromptDeletion(ctx, name)); ok {
		diags.AddWarning(fmt.Sprintf("Replacement of topic %q has to wait", name), diagnostics.Explain(late,
			"The apply waits for that within timeouts.delete, and otherwise fails before it deletes the topic."))
	}
	return diags
}

// awaitReplaceable waits until the create of a replacement can follow its destroy. Clients would otherwise have no topic
// for as long as the obstacle lasts. Other destroys do not wait.
func (r *Resource) awaitReplaceable(ctx context.Context, name string, planned shared.PrivateReader) diag.Diagnostics {
	needsName, diags := shared.ReadPrivate[bool](ctx, planned, needsNameKey)
	if !needsName || r.run.Kafka == nil {
		return diags
	}

	err := r.run.Kafka.AwaitPromptDeletion(ctx, name)
	if err == nil {
		return diags
	}

	remedy := ""
	if _, isLate := errors.AsType[kafkaapi.LateDeletionError](err); isLate {
		remedy = "That lasted until the timeout. Start or repair that broker, or move the replicas off it, and replace the topic then."
	}
	diags.AddError(fmt.Sprintf("Cannot replace topic %q", name), diagnostics.Explain(err, remedy)+" Nothing was deleted.")
	return diags
}
