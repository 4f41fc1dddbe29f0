// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// Unvalidated is a planned change that brokers did not validate.
type Unvalidated struct {
	// Kind names the changes that share one warning.
	Kind string
	// IsReplacement says that Terraform may drop the warning, so it must not use up the one for the whole plan.
	IsReplacement bool
	// Reason is the error of the validation, one of diagnostics.IsNotValidated.
	Reason error
	// Set has the configs that the change writes.
	Set map[string]string
	// Checked names the checks that the caller has made, and Found has their results.
	Checked []string
	Found   diag.Diagnostics
}

// CheckUnvalidatedTopic checks the configs of a new topic against the descriptions of brokers. Unless there is an error,
// it warns that brokers did not validate the topic.
func (p *Part) CheckUnvalidatedTopic(ctx context.Context, r Request, u Unvalidated) diag.Diagnostics {
	o := p.begin(ctx, r, creating, true)
	o.current = &kafkaapi.EntityConfigs{Entity: r.Entity, Err: kafkaapi.ErrUnknownTopic}
	o.checkUnvalidated(ctx, u)
	return o.diags
}

// checkDescribed checks the configs that a change sets against the descriptions of brokers. reason is the error of
// their validation.
func (o *operation) checkDescribed(ctx context.Context, set map[string]string, reason error) {
	o.checkUnvalidated(ctx, Unvalidated{Kind: fmt.Sprint(o.Entity.Type), Reason: reason, Set: set})
}

func (o *operation) checkUnvalidated(ctx context.Context, u Unvalidated) {
	o.diags.Append(u.Found...)

	if standIn, ok := errors.AsType[*standInError](u.Reason); ok && standIn.standIn == nil {
		o.warnNotValidated(u, "") // brokers have checked more than their descriptions show
		return
	}

	problems, checked := o.findProblems(ctx, u.Set)
	for _, problem := range problems {
		o.reportProblem(ctx, problem)
	}

	scope := "The provider could not check it either, so an invalid change fails in the apply. "
	if checked = append(checked, u.Checked...); len(checked) > 0 {
		scope = fmt.Sprintf("The provider checked only %s, so another invalid change fails in the apply. ", strings.Join(checked, " and "))
	} else if len(u.Set) == 0 {
		scope = "An invalid change fails in the apply. "
	}
	o.warnNotValidated(u, scope)
}

// findProblems returns the configs that contradict the descriptions of brokers, and the words for its checks.
func (o *operation) findProblems(ctx context.Context, set map[string]string) (problems []configset.Problem, checked []string) {
	if len(set) == 0 {
		return nil, nil
	}
	if o.Entity.Type == kafkaapi.EntityBroker {
		return o.findBrokerProblems(ctx, set)
	}

	definitions := definitionsOf(o.allConfigs(ctx))
	switch {
	case len(definitions) == 0:
		return nil, nil
	case definitions.HasTypes():
		return definitions.Check(set), []string{"the names and types of configs"}
	default:
		return definitions.Check(set), []string{"the names of configs"}
	}
}

// allConfigs returns a description of all configs that the entity can have, none if brokers give none.
func (o *operation) allConfigs(ctx context.Context) []kafkaapi.Config {
	if o.Entity.Type == kafkaapi.EntityClientMetrics {
		// Before Kafka 4.0, brokers describe only the configs that a subscription has. This one has none.
		unused := []kafkaapi.Entity{kafkaapi.ClientMetrics(kafkaapi.StandInTopic)}
		return o.Run.Kafka.DescribeConfigs(ctx, unused, kafkaapi.DescribeConfigsOptions{})[0].Configs
	}

	current := o.describe(ctx)
	if isMissing(current.Err) {
		return o.Run.Kafka.ExampleTopicConfigs(ctx, o.Entity.Name)
	}
	return current.Configs
}

// findBrokerProblems returns the problems that the broker has. Any broker may get the request for the cluster default,
// and brokers may run different versions, so all of them must have the problem.
func (o *operation) findBrokerProblems(ctx context.Context, set map[string]string) (problems []configset.Problem, checked []string) {
	brokers := []kafkaapi.Entity{o.Entity}
	if o.Entity == kafkaapi.ClusterDefault() {
		cluster, _ := o.Run.Kafka.Cluster(ctx)
		brokers = nil
		for _, id := range cluster.BrokerIDs() {
			brokers = append(brokers, kafkaapi.BrokerEntity(id))
		}
	}

	for _, broker := range o.Run.Kafka.DescribeConfigs(ctx, brokers, kafkaapi.DescribeConfigsOptions{}) {
		if broker.Err != nil {
			continue
		}

		// A broker also describes the unknown configs that it has stored, as read-only and without a type.
		definitions := definitionsOf(slices.DeleteFunc(slices.Clone(broker.Configs), func(c kafkaapi.Config) bool {
			return c.Sensitive && c.Type == kafkaapi.TypeUnknown
		}))
		found := definitions.CheckBroker(set)
		if checked != nil {
			found = slices.DeleteFunc(found, func(p configset.Problem) bool { return !slices.Contains(problems, p) })
		}

		problems, checked = found, []string{"the names of configs", "that they are dynamic"}
		if definitions.HasTypes() {
			checked[0] = "the names and types of configs"
		}
	}
	return problems, checked
}

func definitionsOf(described []kafkaapi.Config) configset.Definitions {
	definitions := make(configset.Definitions, len(described))
	for _, c := range described {
		definitions[c.Name] = configset.Definition{Type: configset.Type(c.Type), ReadOnly: c.ReadOnly}
	}
	return definitions
}

// reportProblem reports a problem on the path of its key. It is an error only if Kafka certainly rejects the config.
func (o *operation) reportProblem(ctx context.Context, problem configset.Problem) {
	at, reason := o.Config.pathOf(problem.Key), display.Sentence(configset.Scrub(problem.Reason, o.Config.secrets()))
	// The other hints of brokers are about values of the right type.
	if _, millis := configset.TimeUnit(problem.Key); millis > 0 || o.Entity.Type != kafkaapi.EntityBroker {
		reason += " " + o.Rules.Hint(ctx, o.Entity, problem.Key, "")
	}
	if problem.WrongType {
		reason = strings.TrimSpace(reason) + " " + o.Config.unitHint(problem.Key)
	}
	reason = strings.TrimSpace(reason)

	if !problem.Certain || !o.Run.Kafka.Abilities().RejectsLikeKafka {
		o.diags.AddAttributeWarning(at, fmt.Sprintf("Kafka may reject the planned configs of %s", o.Entity),
			reason+" Some clusters accept or ignore such a config. Check it with the documentation of yours.")
		return
	}

	summary := fmt.Sprintf("Kafka would reject the planned configs of %s", o.Entity)
	detail := reason + " Correct the configuration; nothing was written."
	if o.Run.PlanValidation == runstate.ValidationWarn {
		o.diags.AddAttributeWarning(at, summary, detail)
	} else {
		o.diags.AddAttributeError(at, summary, detail)
	}
}

// warnNotValidated says why brokers did not validate a change that has no error. A missing permission is one warning for
// the whole plan. Other reasons, and rejections of the stand-in, are given once for each kind of change. scope has the
// sentence about the provider's own checks.
func (o *operation) warnNotValidated(u Unvalidated, scope string) {
	if o.diags.HasError() {
		return
	}

	reason, aboutStandIn, isRejected := u.Reason, "", false
	if standIn, ok := errors.AsType[*standInError](reason); ok {
		reason, aboutStandIn = standIn.request, standIn.explain(o.Config.secrets())
		isRejected = standIn.standIn != nil && !errors.Is(standIn.standIn, kafkaapi.ErrNotAuthorized)
	}

	why := display.Sentence(reason.Error())
	denied, isDenied := errors.AsType[*kafkaapi.Error](reason)
	if isDenied {
		why = "the principal lacks " + denied.Permission + ", which only the apply needs."
	}

	switch {
	case isDenied && !isRejected && !u.IsReplacement:
		o.diags.Append(o.Run.WarnReadOnly(o.Entity, denied.Permission, aboutStandIn)...)
	case o.Run.Once("not validated: " + u.Kind + " " + aboutStandIn):
		o.diags.Append(runstate.NotValidatedWarning(o.Entity, why+" "+scope+aboutStandIn))
	}
}
