// SPDX-License-Identifier: MPL-2.0

package brokerconfig

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/configs"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// verdict is the result of validating a change of the cluster default at one broker.
type verdict struct {
	id  int32
	err error
	// broker has its configs after a rejection. ignoresStored says that it ignores those that it stores already.
	broker        kafkaapi.EntityConfigs
	ignoresStored bool
	// edits are the changes of its own configs that the plan has shown so far.
	edits []runstate.BrokerEdit
	// loggedSecrets ends a warning about its rejection.
	loggedSecrets string
}

func (v verdict) accepts() bool { return v.err == nil }

func (v verdict) rejects() bool { return rejectionOf(v.err) != nil }

// isMissing reports whether the broker has not judged the change.
func (v verdict) isMissing() bool { return !v.accepts() && !v.rejects() }

// wouldBeginToIgnore reports whether the change would make the broker ignore the cluster default.
func (v verdict) wouldBeginToIgnore() bool { return v.rejects() && !v.ignoresStored }

// names reports whether the rejection names a config. Kafka names that of a listener without its prefix.
func (v verdict) names(key string) bool {
	_, general := configset.CutListener(key, nil)
	return v.rejects() && slices.ContainsFunc([]string{key, general}, rejectionOf(v.err).Names)
}

// blamesConfig reports whether the rejection names any config.
func (v verdict) blamesConfig() bool {
	rejected := rejectionOf(v.err)
	return rejected != nil && (rejected.Key != "" || blamesOtherConfigs(rejected, v.broker))
}

// blamesOwnValue reports whether the rejection names a config that is set on the broker itself.
func (v verdict) blamesOwnValue() bool {
	return slices.ContainsFunc(v.broker.Configs, func(c kafkaapi.Config) bool { return v.broker.Entity.Own(c) && v.names(c.Name) })
}

// mayChange reports whether the plan changes the broker's own value of a config that the rejection names.
func (v verdict) mayChange() bool {
	return slices.ContainsFunc(v.edits, func(edit runstate.BrokerEdit) bool {
		return edit.AnyKey || slices.ContainsFunc(edit.Keys, v.names)
	})
}

// hiddenValues returns the broker's present values of sensitive configs, which its message may quote.
func (v verdict) hiddenValues(planned configs.Planned) (values []string) {
	hidden := slices.Clone(planned.Hidden)
	for _, edit := range v.edits {
		hidden = append(hidden, edit.Hidden...)
	}

	for _, c := range v.broker.Configs {
		if !slices.Contains(hidden, c.Name) {
			continue
		}
		for _, stored := range c.Synonyms {
			if isDynamic(stored.Source) {
				values = append(values, stored.Value, c.Value)
			}
		}
	}
	return values
}

// reason returns the broker's message and the hint without secrets, and a blank after them.
func (v verdict) reason(planned configs.Planned) string {
	hidden := v.hiddenValues(planned)
	reason := diagnostics.Reason(v.err, slices.Concat(planned.Secrets, hidden)) + " "

	// The range of a thread count would reveal the present one.
	if rejected := rejectionOf(v.err); rejected != nil && configset.Scrub(rejected.Message, hidden) == rejected.Message {
		reason += described{v.broker}.hint(planned.Entity, rejected.Key, rejected.Message)
	}
	return reason
}

// verdicts has a verdict for each broker. Those of the live brokers come first.
type verdicts []verdict

func (all verdicts) where(matches func(verdict) bool) verdicts {
	return slices.DeleteFunc(slices.Clone(all), func(v verdict) bool { return !matches(v) })
}

// prevented returns the verdicts that show why the provider cannot have the change validated at all, such as a missing
// permission. A broker can reject a change before the controller finds that the principal may not make it.
func (all verdicts) prevented() verdicts {
	if slices.ContainsFunc(all, verdict.accepts) {
		return nil
	}
	return all.where(func(v verdict) bool { return v.isMissing() && !diagnostics.IsInconclusive(v.err) })
}

// judgePlan returns the warnings and the error of a plan.
func (all verdicts) judgePlan(planned configs.Planned) (diag.Diagnostics, error) {
	if prevented := all.prevented(); len(prevented) > 0 {
		return nil, prevented[0].err
	}
	if len(all.where(verdict.isMissing)) == len(all) {
		return nil, all[0].err
	}

	warnings := all.warnMissing(planned)
	if !slices.ContainsFunc(all, verdict.accepts) {
		return warnings, all.rejectedByAll(planned, nil)
	}

	var stopping verdicts
	for _, v := range all.where(verdict.rejects) {
		switch {
		case v.ignoresStored && v.isReportedByInspect(planned):
		case v.ignoresStored:
			warnings.Append(v.warnIgnoring(planned))
		case v.mayChange():
			warnings.Append(v.warnUndecided(planned))
		default:
			stopping = append(stopping, v)
		}
	}
	return warnings, stopping.rejectedBySome(planned, nil)
}

// judgeWrite returns the warnings and the error before the write, and the broker that must get it if any rejects
// the change. changed are the brokers whose configs the apply has written.
func (all verdicts) judgeWrite(planned configs.Planned, changed []int32) (at *int32, warnings diag.Diagnostics, err error) {
	warnings = all.warnMissing(planned)
	accepting, rejecting := all.where(verdict.accepts), all.where(verdict.rejects)

	switch {
	case len(all.prevented()) > 0:
		return nil, nil, nil // the write reports a missing permission, for example
	case len(rejecting) == 0:
		return nil, warnings, nil
	case len(accepting) == 0 && !slices.ContainsFunc(rejecting, verdict.blamesConfig):
		return &rejecting[0].id, warnings, nil // a platform may reject validate_only itself
	case len(accepting) == 0:
		return nil, warnings, all.rejectedByAll(planned, changed)
	}

	for _, v := range rejecting {
		if v.ignoresStored {
			warnings.Append(v.warnIgnoring(planned))
		}
	}
	return &accepting[0].id, warnings, all.where(verdict.wouldBeginToIgnore).rejectedBySome(planned, changed)
}

const ignoresAll = "A broker that rejects one config of the cluster default ignores all of them. "

// destroyBrokerFirst does not advise depends_on, because other changes need it in the opposite direction.
const destroyBrokerFirst = "If you destroy the configs of a broker too, destroy the broker's resource first: " +
	"remove each such resource and the references to it, keep the cluster default, and apply."

// rejectedByAll returns the error for a change that no broker accepts. depends_on does not get such a plan to pass.
func (all verdicts) rejectedByAll(planned configs.Planned, changed []int32) error {
	rejecting := all.where(verdict.rejects)
	err := &configs.RejectionError{Rejected: rejectionOf(rejecting[0].err), Reason: rejecting[0].reason(planned), Written: alreadyChanged(changed)}

	isOther := func(v verdict) bool { return v.reason(planned) != err.Reason }
	if len(changed) > 0 || slices.ContainsFunc(all, isOther) {
		err.Reason = rejecting.reasons(planned)
	}
	if planned.Destroys && slices.ContainsFunc(rejecting, verdict.blamesOwnValue) {
		err.Advice = destroyBrokerFirst
	}
	return err
}

// rejectedBySome returns the error for the rejections of these brokers if another one accepts the change. It is nil
// if there are none.
func (all verdicts) rejectedBySome(planned configs.Planned, changed []int32) error {
	if len(all) == 0 {
		return nil
	}

	how := "in an apply of its own, or list that resource in the depends_on of the cluster default."
	if planned.Destroys { // Terraform destroys a resource before it changes those that it depends on
		how = "in an apply of its own, which keeps the cluster default. " + destroyBrokerFirst
	}
	return &configs.RejectionError{
		Rejected: rejectionOf(all[0].err),
		Reason:   all.reasons(planned) + ignoresAll,
		Written:  alreadyChanged(changed),
		Advice: "To keep this change, change the broker first: declare suitable values in a kafka_broker_config with its broker_id. " +
			"Do that " + how,
	}
}

// reasons returns a paragraph for each different reason, with its brokers.
func (all verdicts) reasons(planned configs.Planned) string {
	var reasons []string
	brokers := map[string][]int32{}
	for _, v := range all {
		reason := strings.TrimSpace(v.reason(planned))
		if brokers[reason] == nil {
			reasons = append(reasons, reason)
		}
		brokers[reason] = append(brokers[reason], v.id)
	}

	var text strings.Builder
	for _, reason := range reasons {
		fmt.Fprintf(&text, "Rejected by %s: %s\n\n", brokerList(brokers[reason]), reason)
	}
	return text.String()
}

// alreadyChanged returns a sentence about the earlier writes of the apply, or "".
func alreadyChanged(ids []int32) string {
	if len(ids) == 0 {
		return ""
	}
	return fmt.Sprintf("Before this, Terraform has changed the configs of %s. These changes stay.", brokerList(ids))
}

func brokerList(ids []int32) string {
	names := make([]string, 0, len(ids))
	for _, id := range ids {
		names = append(names, kafkaapi.BrokerEntity(id).String())
	}
	return strings.Join(names, ", ")
}

// warnMissing warns about each broker that has not judged the change.
func (all verdicts) warnMissing(planned configs.Planned) (warnings diag.Diagnostics) {
	for _, v := range all.where(verdict.isMissing) {
		warnings.AddWarning(fmt.Sprintf("Broker %d did not validate the cluster default", v.id), v.reason(planned)+ignoresAll+
			fmt.Sprintf(`When broker %d is back after the apply, search its log for "could not be applied".`, v.id))
	}
	return warnings
}

// isReportedByInspect reports whether the plan has the warning of blockedByStored about the broker.
func (v verdict) isReportedByInspect(planned configs.Planned) bool {
	return !planned.Destroys && len(blockedByStored(planned, described{v.broker}.concernedBy(planned))) > 0
}

func (v verdict) warnIgnoring(planned configs.Planned) diag.Diagnostic {
	return diag.NewWarningDiagnostic(fmt.Sprintf("Broker %d will not use the cluster default", v.id), fmt.Sprintf(
		"The provider found that broker %d already ignores its stored configs. It also rejects them with this change: %s"+
			"Correct that config in the cluster default or on the broker, and apply.", v.id, v.reason(planned))+v.loggedSecrets)
}

func (v verdict) warnUndecided(planned configs.Planned) diag.Diagnostic {
	remedy := "To change the broker first, its resource must be in the depends_on of the cluster default."
	if planned.Destroys {
		remedy = "To be sure, change the broker first, in an apply of its own. " + destroyBrokerFirst
	}
	return diag.NewWarningDiagnostic(fmt.Sprintf("Broker %d does not accept the planned cluster default yet", v.id),
		verdicts{v}.reasons(planned)+"This plan also changes the broker's own configs. The apply asks the broker again, "+
			"and stops before it writes the cluster default if the broker still rejects it. "+remedy+v.loggedSecrets)
}
