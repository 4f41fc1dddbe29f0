// SPDX-License-Identifier: MPL-2.0

package topic

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/assignment"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/configs"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// validate has the brokers check a new topic. replaced is empty unless the plan replaces the resource.
func (r *Resource) validate(ctx context.Context, t declaredTopic, replaced former) (diags diag.Diagnostics) {
	replaces := compared(replaced.Name) == compared(t.Name)
	declared, known := t.Configs.Declared()
	lacksFactor := t.lacks(ctx, t.Replicas.ReplicationFactor)

	planned, underItsName, err := r.askBrokers(ctx, t, replaces, 0)
	if lacksFactor && errors.Is(err, kafkaapi.ErrInvalidReplicas) { // too few brokers for the default
		planned, underItsName, err = r.askBrokers(ctx, t, replaces, 1)
	}
	if replaced.Name == "" && t.concernsUnknownCount(ctx, err) { // a replacement would delete a topic before it fails
		err = errUnknownCount
	}
	if diagnostics.IsNotValidated(err) {
		err = cmp.Or(r.run.Kafka.CheckLeaders(ctx, planned), err)
	}
	err = r.run.Kafka.BlameAwayBrokers(ctx, err)
	if waits := r.replicas.WarnOfAwayBrokers(t.Name, err); waits != nil {
		diags, err = waits, nil
	}

	var notValidated error
	if diagnostics.IsNotValidated(err) {
		notValidated, err = err, nil
	}
	if !underItsName && !replaces {
		err = cmp.Or(r.checkName(ctx, t.Name), err)
	}
	if errors.Is(err, kafkaapi.ErrTopicExists) && r.run.Command.ExpectsApply() {
		// The create fails next. With create_before_destroy, Terraform restores the former topic in state only after
		// a failed create. After an error here, it would stay deposed.
		diags.AddWarning(fmt.Sprintf("Topic %q already exists", t.Name), r.existsText(t.Name, former{}))
		return diags
	}
	if err != nil {
		return append(diags, r.rejection(ctx, t, replaced, rejectionSummary(t.Name, err), err, r.run.PlanValidation == runstate.ValidationWarn))
	}

	if notValidated != nil {
		if diags.Append(r.checkDescribed(ctx, t, planned, replaced.Name, notValidated)...); diags.HasError() {
			return diags
		}
	}

	diags.Append(t.checkCounts(planned.Partitions, int32(planned.ReplicationFactor))...)
	if known {
		diags.Append(configs.WarnDropped(t.Name, declared, planned.Configs)...)
	}

	replicas := max(int(planned.ReplicationFactor), int(t.Replicas.ReplicationFactor.ValueInt32()))
	if len(planned.Assignment) > 0 {
		replicas = len(planned.Assignment[0])
	} else if lacksFactor {
		replicas = t.Replicas.ReplicaCount(0)
	}

	change := t.Request().Config.NewTopic(t.Name)
	change.Effective, change.Replicas = planned.Configs, replicas
	if !r.mayHaveConstraint(change) {
		diags.Append(r.checkDefaultFactor(ctx, t, replicas)...)
	}
	return append(diags, r.run.CheckRisks(ctx, change)...)
}

// askBrokers returns the topic as brokers would create it, or as it is declared if they do not say. underItsName
// reports whether they have judged it under its own name. A factor other than 0 takes the place of the default.
func (r *Resource) askBrokers(ctx context.Context, t declaredTopic, replaces bool, factor int16) (_ kafkaapi.NewTopic, underItsName bool, _ error) {
	name := t.Name
	if replaces {
		name = standInName(name)
	}
	planned, err := r.replicas.NewTopic(ctx, name, t.Replicas)
	planned.ReplicationFactor = cmp.Or(planned.ReplicationFactor, factor)
	if declared, known := t.Configs.Declared(); known {
		planned.Configs = declared
	}

	if r.run.PlanValidation == runstate.ValidationOff {
		if diagnostics.IsNotValidated(err) {
			err = nil
		}
		return planned, false, err
	}

	noReplicas := err // the principal may not read the default counts that the placement needs
	if err == nil {
		planned, err = r.run.Kafka.ValidateTopic(ctx, planned)
	}
	planned.Name = t.Name
	denied := errors.Is(err, kafkaapi.ErrNotAuthorized)

	if replaces && concernsName(err, name) {
		err = errStandIn
	}
	if rejected, ok := errors.AsType[*kafkaapi.Error](err); ok {
		rejected.Message = strings.ReplaceAll(rejected.Message, name, t.Name)
	}
	if denied {
		planned, err = configs.ValidateNewTopic(ctx, r.run, planned, err)
		err = cmp.Or(err, noReplicas)
	}
	return planned, !replaces && !denied && !diagnostics.IsNotValidated(err), err
}

// rejectionSummary says that Kafka has rejected a topic only if it has.
func rejectionSummary(name string, err error) string {
	if _, collides := errors.AsType[collisionError](err); collides {
		return fmt.Sprintf("Kafka would reject the planned topic %q", name)
	}
	if away, ok := errors.AsType[*kafkaapi.BrokersAwayError](err); ok && !away.IsRejection() {
		return fmt.Sprintf("Kafka cannot start all partitions of the planned topic %q", name)
	}
	return diagnostics.ValidationSummary(fmt.Sprintf("the planned topic %q", name), err)
}

// standInName returns an unused name for the validation of a replacement, because Kafka rejects the name of a topic
// that exists. It begins with the real name, so that the same prefixed ACLs apply.
func standInName(name string) string {
	const maxLength = 249
	suffix := strings.ToLower(rand.Text()[:8])
	return name[:min(len(name), maxLength-len(suffix))] + suffix
}

var errStandIn = fmt.Errorf("%w, because a replacement is validated with a suffix on its name, "+
	"and the ACLs or a policy do not allow that name", kafkaapi.ErrNotValidated)

// namedCounts reports which counts the message of a policy names, apart from the name of the topic.
func namedCounts(message, topic string) (partitions, replicas bool) {
	message = strings.ToLower(strings.ReplaceAll(message, topic, ""))
	return strings.Contains(message, "partition"), strings.Contains(message, "replica")
}

// concernsName reports whether the name of a topic may be the cause of its rejection. A policy can have rules for
// names, so that is assumed unless its message names a config or a count.
func concernsName(err error, name string) bool {
	if rejected, ok := errors.AsType[*kafkaapi.Error](err); ok && errors.Is(err, kafkaapi.ErrPolicyViolation) {
		partitions, replicas := namedCounts(rejected.Message, name)
		return rejected.Key == "" && !partitions && !replicas
	}
	return errors.Is(err, kafkaapi.ErrTopicExists) || errors.Is(err, kafkaapi.ErrInvalidTopic) ||
		errors.Is(err, kafkaapi.ErrNotAuthorized)
}

// lacks reports whether an unknown value keeps a count out of the validation. Brokers then judge their default, which
// the topic may not get.
func (t declaredTopic) lacks(ctx context.Context, count types.Int32) bool {
	return count.IsUnknown() || count.ValueInt32() <= 0 && !t.Replicas.Assignment.IsNull() && !t.Replicas.IsKnown(ctx)
}

var errUnknownCount = fmt.Errorf("%w, because a policy checks a count that is not known until the apply", kafkaapi.ErrNotValidated)

// concernsUnknownCount reports whether the message of a policy names no config, but a count that the validation lacks.
func (t declaredTopic) concernsUnknownCount(ctx context.Context, err error) bool {
	rejected, ok := errors.AsType[*kafkaapi.Error](err)
	if !ok || !errors.Is(err, kafkaapi.ErrPolicyViolation) || rejected.Key != "" {
		return false
	}
	partitions, replicas := namedCounts(rejected.Message, t.Name)
	return partitions && t.lacks(ctx, t.Replicas.Partitions) || replicas && t.lacks(ctx, t.Replicas.ReplicationFactor)
}

// checkCounts returns an error for each declared count that the cluster replaces with its own. A count that is not
// positive is unknown.
func (t declaredTopic) checkCounts(partitions, replicationFactor int32) (diags diag.Diagnostics) {
	check := func(attribute string, declared, actual int32) {
		if declared > 0 && actual > 0 && declared != actual {
			diags.AddAttributeError(path.Root(attribute), fmt.Sprintf("The cluster overrides a count of topic %q", t.Name),
				fmt.Sprintf("%s is %d, but the cluster uses %d. Set %[1]s = %[3]d, or remove it.", attribute, declared, actual))
		}
	}

	check("partitions", t.Replicas.Partitions.ValueInt32(), partitions)
	check("replication_factor", t.Replicas.ReplicationFactor.ValueInt32(), replicationFactor)
	return diags
}

// rejection returns why a topic cannot be created, on the attribute that causes it. With asWarning, invalid configs
// are only a warning.
func (r *Resource) rejection(ctx context.Context, t declaredTopic, replaced former, summary string, err error, asWarning bool) diag.Diagnostic {
	detail := diagnostics.Explain(err, r.remedy(ctx, err))
	if _, isAway := errors.AsType[*kafkaapi.BrokersAwayError](err); isAway {
		detail = display.Capitalize(detail) // other errors may begin with the name of a config or an attribute
	}

	at, aboutReplicas := t.Replicas.PathOf(err)
	switch {
	case errors.Is(err, kafkaapi.ErrTopicExists):
		return diag.NewAttributeErrorDiagnostic(path.Root("name"), fmt.Sprintf("Topic %q already exists", t.Name), r.existsText(t.Name, replaced))
	case errors.Is(err, kafkaapi.ErrBeingDeleted):
		return diag.NewAttributeErrorDiagnostic(path.Root("name"), summary, diagnostics.Explain(err, "They finish when all brokers with its replicas are up. Start those that are down, and run it again."))
	case errors.Is(err, kafkaapi.ErrInvalidConfig):
		return r.configs.Rejection(ctx, t.Request(), summary, err, asWarning)
	case errors.Is(err, kafkaapi.ErrInvalidTopic):
		return diag.NewAttributeErrorDiagnostic(path.Root("name"), summary, detail)
	case errors.Is(err, kafkaapi.ErrNoDefaultCounts):
		return diag.NewErrorDiagnostic(fmt.Sprintf("Topic %q needs its counts", t.Name),
			diagnostics.Explain(err, "Set both partitions and replication_factor; nothing was written."))
	case assignment.IsTooManyPartitions(err):
		return diag.NewAttributeErrorDiagnostic(at, fmt.Sprintf("Too many new partitions for topic %q", t.Name),
			diagnostics.Explain(err, assignment.TooManyPartitionsRemedy(err)))
	case aboutReplicas:
		return diag.NewAttributeErrorDiagnostic(at, summary, detail)
	}
	return diag.NewErrorDiagnostic(summary, detail)
}

// remedy returns what to do about a topic that cannot be created. It is empty if the error says nothing about the
// configuration.
func (r *Resource) remedy(ctx context.Context, err error) string {
	if diagnostics.IsInconclusive(err) {
		return ""
	}

	rejected, isOfKafka := errors.AsType[*kafkaapi.Error](err)
	_, tooFew := errors.AsType[*placement.TooFewBrokersError](err)
	if tooFew || isOfKafka && rejected.CodeName == "INVALID_REPLICATION_FACTOR" {
		if _, complete, _ := r.run.Kafka.CachedBrokers(ctx); !complete {
			return brokerMayBeDown
		}
	}
	return "Correct the configuration; nothing was written."
}

// brokerMayBeDown is the remedy for too few brokers before Kafka 4.0.
const brokerMayBeDown = "The cluster does not list brokers that are down. If one is down or restarting, run it again when it is back. " +
	"If none is, declare fewer replicas; nothing was written."

const addMovedBlock = "add a moved block: then nothing changes on the cluster."

func (r *Resource) existsText(name string, replaced former) string {
	if r.run.Managed(claimOf(name)).WillBeDestroyed {
		return "Another resource of this configuration managed it until now. If you renamed the resource, " + addMovedBlock
	}
	if r.run.Managed(claimOf(name)).IsInState() {
		return "It is in the state already. " + ifDeclaredTwice +
			" If the resource is tainted and protected from deletion, run terraform untaint ADDRESS to keep the topic, " +
			"or add the name to deletable_topics in the provider block to delete it. " +
			"If a replacement with create_before_destroy failed, remove that setting, run terraform state rm ADDRESS, and import the topic. " +
			"If you renamed the resource, " + addMovedBlock
	}
	text := fmt.Sprintf("To manage it, add this block with the name of the resource, and plan again:\n\n"+
		"import {\n  to = kafka_topic.NAME\n  id = %q\n}\n\nIf another resource of this configuration managed it until now, %s %s",
		name, addMovedBlock, ifDeclaredTwice)
	if replaced.Name != "" && replaced.Name != name {
		text += fmt.Sprintf("\n\nThe state has topic %q for this resource, so Terraform ignores an import. "+
			"First run terraform state rm ADDRESS for only this instance, which keeps that topic in Kafka.", replaced.Name)
	}
	if r.run.Command.IsApplying() {
		text += "\n\nIf this apply replaces the topic with create_before_destroy, remove that from its resource and from those that refer to it, " +
			"because Kafka cannot have two topics with the same name. Then run terraform state rm ADDRESS for only this instance, import the topic, and replace it again." +
			"\n\nOtherwise a client may have created the topic by using it. Import it. If the next plan replaces it, first stop its producers and consumers."
	}
	return text
}
