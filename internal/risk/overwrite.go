// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// CannotReadBack is the sentence for the reset of a value that brokers hide.
const CannotReadBack = "A hidden value cannot be read back, so you can restore it only from your own copy."

// DestroyPlansFirst is for the stop of an update that a job gets which only destroys a stack.
const DestroyPlansFirst = " A destroy first plans the configuration. Only if this error stops a destroy, run terraform destroy -refresh=false."

// Configured is a topic, a broker, the cluster default, a group or a subscription. Its methods return the risks of
// losing values that the user has not given up.
type Configured struct {
	// Object is its name in accept_risks, and Title that in a sentence.
	Object, Title string
}

// UndeclaredReset returns the risk of resetting configs that the resource has never declared. lines has one for each
// config, and more has further sentences or is empty.
func (c Configured) UndeclaredReset(lines []string, more string) Finding {
	return Harm(Overwrite, c.Object, fmt.Sprintf("Undeclared configs of %s will be reset", c.Title),
		"These configs are set and not declared, so apply resets them to their inherited values:\n\n"+strings.Join(lines, "\n")+
			"\n\nTo keep them, declare them for only this instance, or name them in unmanaged_keys."+more)
}

// ResetDespiteEntry returns the risk of resetting configs although unmanaged_keys matches them.
func (c Configured) ResetDespiteEntry(keys []string) Finding {
	return Harm(Overwrite, c.Object, fmt.Sprintf("Configs of %s will be reset despite unmanaged_keys", c.Title),
		fmt.Sprintf("These configs were declared before, so the apply resets them although unmanaged_keys matches them: %s. "+
			"A hidden value, such as a password, cannot be read back. To keep them, "+
			`follow "Hand a config over to another tool" in the guide "How configs are managed" before you apply.`, display.AllNames(keys)))
}

// ResetSecrets returns the risk of resetting sensitive configs. remedy says in full sentences how to keep them.
func (c Configured) ResetSecrets(keys []string, remedy string) Finding {
	return Harm(Overwrite, c.Object, fmt.Sprintf("Secrets of %s will be reset", c.Title),
		fmt.Sprintf("The apply resets these sensitive configs: %s. %s %s", display.AllNames(keys), CannotReadBack, remedy))
}

// NullSecrets is ResetSecrets for elements that are null.
func (c Configured) NullSecrets(keys []string) Finding {
	return c.ResetSecrets(keys, "Their values are null, which an unset variable can cause. To keep them, set their values in both "+
		"the plan and the apply. To give up a secret, remove its line."+DestroyPlansFirst)
}

// EmptySecrets returns the risk of writing an empty text to sensitive configs.
func (c Configured) EmptySecrets(keys []string) Finding {
	return Harm(Overwrite, c.Object, fmt.Sprintf("Secrets of %s will be empty", c.Title),
		fmt.Sprintf(`The apply writes "" to these sensitive configs: %s. An unset variable of a CI job can cause that. `+
			"If you do not intend it, set their values in both the plan and the apply. "+
			"To correct a write-only value after the apply, also change sensitive_config_wo_version.%s", display.AllNames(keys), DestroyPlansFirst))
}

// UndeclaredQuotas returns the risk of a resource that takes over an entity and removes some of its quotas. title
// names all quotas of the entity, and lines has one for each removed quota.
func UndeclaredQuotas(entity, title string, lines []string) Finding {
	return Harm(Overwrite, "quota/"+entity, "Apply removes some of "+title,
		"The resource takes over all quotas of this entity, and removes those that it does not declare. "+
			"To keep them, add these lines to config, for only this instance:\n\n"+strings.Join(lines, "\n"))
}
