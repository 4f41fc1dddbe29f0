// SPDX-License-Identifier: MPL-2.0

package topic

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
)

// former is the topic that a plan started from.
type former struct {
	Name string `json:"name"`
	// Protected: no plan may delete the topic, unless deletable_topics has it.
	Protected bool `json:"protected,omitempty"`
}

const formerKey = "former"

// Remember stores the former topic in private state. Terraform plans a replacement twice, and the second call
// has no state: private state of the first one is the only sign of -replace.
func (f former) Remember(ctx context.Context, to shared.PrivateWriter) diag.Diagnostics {
	return shared.WritePrivate(ctx, to, formerKey, f)
}

// isDeletable reports whether the provider's deletable_topics has the topic. Only its exact name makes an
// internal topic deletable.
func (r *Resource) isDeletable(name string) bool {
	if strings.HasPrefix(name, "__") {
		return slices.Contains(r.run.DeletableTopics, name)
	}
	return r.run.DeletableTopics.Match(name)
}

func (r *Resource) mayDelete(f former) bool { return !f.Protected || r.isDeletable(f.Name) }

// keepResource is the way to keep the topic of a resource that would be destroyed.
const keepResource = "If you renamed the resource, add a moved block. To keep the topic and forget the resource, " +
	"run terraform state rm ADDRESS. For a whole resource block, you can instead use a removed block with destroy = false."

// protect returns an error if the topic is protected from deletion.
func (r *Resource) protect(f former, at path.Path, cause, keep string) diag.Diagnostics {
	if r.mayDelete(f) {
		return nil
	}

	place := "deletable_topics in the provider block or to KAFKA_DELETABLE_TOPICS."
	if r.run.SetsDeletableTopics {
		place = "deletable_topics in the provider block. The block sets deletable_topics, so KAFKA_DELETABLE_TOPICS is ignored."
	}
	if !strings.HasPrefix(f.Name, "__") {
		place += ` A pattern such as "dev-*" can take the place of the name.`
	}

	return diag.Diagnostics{diagnostics.ErrorAt(at, fmt.Sprintf("Topic %q is protected from deletion", f.Name), fmt.Sprintf(
		"%s, which would delete the topic and all its records. %s To delete the topic, first apply deletion_protection = false "+
			"without this change. Then plan this change again. If you cannot set the attribute, add the name to %s",
		cause, keep, place))}
}

// reportDeletion reports the records that are lost and the applications that fail when apply deletes the topic. It
// does so for a protected one as well, so that one failed plan names all that stops the deletion.
func (r *Resource) reportDeletion(ctx context.Context, f former, reason string) diag.Diagnostics {
	return r.run.CheckRisks(ctx, riskcheck.TopicDeletion{
		Topic: f.Name, Reason: reason, IsProtected: f.Protected && r.mayDelete(f), IsBlocked: !r.mayDelete(f),
		IgnoresVariable: r.run.SetsDeletableTopics,
	})
}

// planDestroy allows the deletion of a topic.
func (r *Resource) planDestroy(ctx context.Context, f former) diag.Diagnostics {
	r.run.PlanDestroy(claimOf(f.Name))
	diags := r.protect(f, path.Empty(), "This plan destroys the resource", keepResource)
	if renamed := r.release(f.Name); renamed.HasError() {
		return append(diags, renamed...)
	}
	return append(diags, r.reportDeletion(ctx, f, "This plan destroys the resource.")...)
}

// planRename allows a replacement because of a new name.
func (r *Resource) planRename(ctx context.Context, f former, name types.String) diag.Diagnostics {
	diags := r.planReplacement(ctx, f, path.Root("name"), fmt.Sprintf("Kafka cannot rename a topic, so the new name %s replaces it", name),
		"To keep the topic, restore its name, and declare the new topic in a resource of its own.")
	return append(diags, r.release(f.Name)...)
}

// planFewerPartitions allows a replacement only if the configuration lowered the number. grewFrom is
// the number before partitions were added outside Terraform, 0 if none were.
func (r *Resource) planFewerPartitions(ctx context.Context, f former, now, wanted, grewFrom int32) diag.Diagnostics {
	at := path.Root("partitions")
	if grewFrom > 0 && wanted >= grewFrom {
		return diag.Diagnostics{diag.NewAttributeErrorDiagnostic(at, fmt.Sprintf("Topic %q has more partitions than declared", f.Name),
			fmt.Sprintf("The topic has %d partitions and the configuration declares %d. Partitions were added outside Terraform, and Kafka cannot remove them. Set partitions = %d. "+
				`To delete the topic with all its records and create it again, see the guide "Troubleshooting".`,
				now, wanted, now))}
	}
	return r.planReplacement(ctx, f, at, fmt.Sprintf("Kafka cannot remove partitions, so a change from %d to %d replaces the topic", now, wanted), fmt.Sprintf("To keep the topic, set partitions = %d.", now))
}

// planReplacement returns an error if the topic is protected, and reports the lost records.
func (r *Resource) planReplacement(ctx context.Context, f former, at path.Path, cause, keep string) diag.Diagnostics {
	diags := r.protect(f, at, cause, keep)
	for _, d := range r.reportDeletion(ctx, f, cause+": apply deletes it with all its records and creates an empty one.") {
		diags.Append(diag.WithPath(at, d))
	}
	return diags
}
