// SPDX-License-Identifier: MPL-2.0

package runstate

import (
	"errors"
	"fmt"
	"strings"
	"sync"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// Run has the data that all resources of one plan or apply share. The provider makes one for each
// Configure, so a plan and its apply have different ones. The exceptions are in Command. Aliases of the
// provider are separate processes and know nothing of each other. The zero value has no cluster.
//
// It is the provider data that resources get in Configure. Before the provider is configured, as in terraform
// validate, they get none.
type Run struct {
	// Command has the guesses about the command that Terraform runs.
	Command Command

	// Kafka is nil while the cluster's address is unknown; Offline then says why, in one sentence.
	Kafka   *kafkaapi.Client
	Offline string

	// PlanValidation, UnmanagedKeys and DeletableTopics are the provider's attributes of these names.
	PlanValidation  PlanValidation
	UnmanagedKeys   configset.Globs
	DeletableTopics configset.Globs
	// IgnoredUnmanagedKeys are the entries of KAFKA_UNMANAGED_KEYS if the provider's attribute hides that variable.
	IgnoredUnmanagedKeys configset.Globs
	// Risks has the provider's fail_on_risks and accept_risks.
	Risks risk.Policy
	// SetsAcceptRisks and SetsDeletableTopics say that the provider block has the attribute. Even an empty or
	// unknown one hides its environment variable.
	SetsAcceptRisks, SetsDeletableTopics bool
	// ProtectedPrincipals is the provider's attribute of this name. It has an empty one if a part is unknown.
	ProtectedPrincipals []string

	// Reassignment is the provider's attribute of this name; its throttle may be unknown at plan.
	Reassignment    reassign.Settings
	ThrottleUnknown bool
	// Executor runs all reassignments. It is nil while Kafka is nil.
	Executor *reassign.Executor

	objects      registry     // see owners.go
	brokerWrites brokerWrites // see brokerconfigs.go
	onceKeys     sync.Map     // keys given to Once
}

// PlanValidation is the result of a plan that brokers reject.
type PlanValidation string

// The values of the provider's plan_validation.
const (
	ValidationError PlanValidation = "error"
	ValidationWarn  PlanValidation = "warn"
	// ValidationOff asks no broker to validate the plan. The provider still reads configs and warns
	// about the effects of the change.
	ValidationOff PlanValidation = "off"
)

// Connected returns an error while the address of the cluster is unknown.
func (r *Run) Connected() error {
	if r.Kafka == nil {
		return diagnostics.OfflineError(r.Offline)
	}
	return nil
}

// WarnUnencrypted returns a warning, once, if the provider sends passwords over a network without
// TLS.
func (r *Run) WarnUnencrypted() diag.Diagnostics {
	if r.Kafka == nil || !r.Kafka.IsExposed() || !r.Once("unencrypted passwords") {
		return nil
	}
	return diag.Diagnostics{diag.NewWarningDiagnostic("Passwords are sent without encryption",
		"The connection to Kafka does not use TLS, so the passwords and sensitive configs that the provider sends can be read on the network. "+
			"Connect to a listener with TLS, and set tls in the provider block.")}
}

// ValidatesPlan reports whether brokers are asked to validate the plan. Once an apply has begun,
// its second plans are not validated: the write follows at once and is checked in the same way, and a
// validation would wait until the controllers have stored earlier writes. Only one broker checks the write
// of the cluster default, so that has a validation of its own: see BeginBrokerWrite.
func (r *Run) ValidatesPlan() bool {
	return r.PlanValidation != ValidationOff && !r.Command.IsApplying()
}

// ValidatesPlanOf is ValidatesPlan for the configs of an entity. An apply validates the cluster default right before its
// write. An earlier verdict would lack the apply's writes to brokers.
func (r *Run) ValidatesPlanOf(entity kafkaapi.Entity) bool {
	return r.ValidatesPlan() && (entity != kafkaapi.ClusterDefault() || !r.Command.isCertainlyApply())
}

// Once reports whether this is the first call with this key in the plan or apply. It is for warnings
// that concern all resources.
func (r *Run) Once(key string) bool {
	_, known := r.onceKeys.LoadOrStore(key, true)
	return !known
}

// WarnInPlan returns a warning, except in the plans that Terraform repeats during an apply, where its advice is too late.
func (r *Run) WarnInPlan(summary, detail string) diag.Diagnostics {
	if r.Command.isCertainlyApply() {
		return nil
	}
	return diag.Diagnostics{diag.NewWarningDiagnostic(summary, detail)}
}

// WarnMissingTopic warns that the topic of a new resource does not exist, unless an earlier resource of the plan creates
// it. The summary has no name, so that Terraform folds many into one.
func (r *Run) WarnMissingTopic(name string) diag.Diagnostics {
	if r.Plan().Topics.Creates(name) {
		return nil
	}
	return r.WarnInPlan("Topic does not exist", fmt.Sprintf("The topic %q does not exist, so the apply fails unless something creates it first. "+
		"Check its name. If another resource creates the topic, this one needs a reference to it or a depends_on.", name))
}

// NotValidated returns the warning for an error of IsNotValidated. first is the object whose change the brokers did
// not check. A missing permission is WarnReadOnly, and another reason is given once for each kind of object.
func (r *Run) NotValidated(kind string, first fmt.Stringer, err error) diag.Diagnostics {
	if denied, ok := errors.AsType[*kafkaapi.Error](err); ok {
		return r.WarnReadOnly(first, denied.Permission, "")
	}
	if !r.Once("not validated: " + kind) {
		return nil
	}
	return diag.Diagnostics{NotValidatedWarning(first, display.Sentence(err.Error())+" An invalid change fails in the apply.")}
}

// WarnReadOnly returns the one warning of a plan about all changes that its principal may not validate. That is the
// normal state of a job that only plans, so it advises nothing. more has further sentences, or is empty.
func (r *Run) WarnReadOnly(first fmt.Stringer, permission, more string) diag.Diagnostics {
	if !r.Once("the principal may not validate") {
		return nil
	}
	return diag.Diagnostics{NotValidatedWarning(first, fmt.Sprintf("the principal lacks %s, which only the apply needs. "+
		"An invalid change of this or another resource may fail there. %s", permission, more))}
}

// NotValidatedWarning returns the warning that brokers did not check a change, and maybe later ones.
func NotValidatedWarning(first fmt.Stringer, reason string) diag.Diagnostic {
	detail := fmt.Sprintf("First seen at %s: %s", first, strings.TrimSpace(reason))
	return diag.NewWarningDiagnostic("Kafka did not validate this plan", detail)
}
