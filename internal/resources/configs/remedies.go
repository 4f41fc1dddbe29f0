// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// isMissing reports whether brokers do not know the topic. A missing permission is another error.
func isMissing(err error) bool { return errors.Is(err, kafkaapi.ErrUnknownTopic) }

// hidesBrokers is the text for a cluster that responds as if a broker were a missing topic, like Azure Event Hubs.
const hidesBrokers = "The cluster does not show the configs of brokers. Use the tools of your platform."

// IsRejection reports whether brokers rejected the change itself, as invalid or because of a policy.
func IsRejection(err error) bool {
	return errors.Is(err, kafkaapi.ErrInvalidConfig) || errors.Is(err, kafkaapi.ErrPolicyViolation)
}

// missing is the text for an entity that does not exist.
func missing(entity kafkaapi.Entity) string {
	switch entity.Type {
	case kafkaapi.EntityTopic:
		return diagnostics.TopicMissing(entity.Name)
	case kafkaapi.EntityBroker:
		return fmt.Sprintf("The cluster has no %s. Correct broker_id, or start the broker, and run this again.", entity)
	case kafkaapi.EntityGroup:
		return fmt.Sprintf("The %s has no configs. Check its id. If the id is correct, apply the resource without an import.", entity)
	default:
		return fmt.Sprintf("There is no %s. Check the name.", entity)
	}
}

// whyMissing is the text for an entity that a read with this error did not find.
func (p *Part) whyMissing(ctx context.Context, entity kafkaapi.Entity, err error) string {
	if controller, ok := errors.AsType[*kafkaapi.ControllerError](p.Run.Kafka.DetectController(ctx, err)); ok {
		return explain(controller, nil)
	}
	return missing(entity)
}

// explain returns the detail of a diagnostic: the reason and the remedy.
func explain(err error, secrets []string) string {
	notShown, _ := errors.AsType[*notShownError](err)

	remedy := ""
	switch {
	case errors.Is(err, kafkaapi.ErrUnsupported):
		remedy = "The cluster does not support this request, so the provider cannot manage these configs. Use the tools of your platform."
	case notShown != nil && notShown.hasReset:
		remedy = "Declare the value that you want for only this instance, and apply. Unlike a reset, that replaces a value that only " +
			"a broker has kept, such as that of a deleted topic. If the platform sets a config itself, add it to unmanaged_keys. Otherwise check the broker, and apply again."
	case notShown != nil:
		remedy = "If your platform ignores a config, remove it from the configuration. If the platform sets a config itself, " +
			"add it to unmanaged_keys. Otherwise check the broker, and apply again."
	case errors.Is(err, kafkaapi.ErrHiddenValues):
		remedy = "Declare these keys with their values in a sensitive map, or reset them on the cluster first; nothing was written."
	}
	return diagnostics.Explain(err, remedy, secrets...)
}

// ExplainDown returns the reason and the remedy for a broker that exists and does not answer.
func ExplainDown(broker kafkaapi.Entity, err error, secrets []string) string {
	return fmt.Sprintf("%s Start %s or wait until it is back, and then repeat the command.", diagnostics.Reason(err, secrets), broker)
}

// isStopped reports whether an error is about a broker that is registered and not live. Its id is right then.
func (p *Part) isStopped(ctx context.Context, err error) bool {
	failed, ok := errors.AsType[*kafkaapi.BrokerError](err)
	if !ok || !failed.NotLive() {
		return false
	}
	registered, _, err := p.Run.Kafka.RegisteredBrokers(ctx)
	return err == nil && slices.ContainsFunc(registered, func(b kafkaapi.Broker) bool { return b.ID == failed.Broker })
}

// pathOf returns the path of a declared key in the configuration. For a key that is not declared,
// such as one to be reset, it returns the path of the config map.
func (v Values) pathOf(key string) path.Path {
	d := v.desired()
	for name, declared := range map[string]map[string]string{attrConfig: d.Config, attrSensitive: d.Sensitive, attrWriteOnly: d.WriteOnly} {
		if _, ok := declared[key]; ok {
			return diagnostics.KeyPath(name, key, maps.Keys(declared))
		}
	}
	return path.Root(attrConfig)
}

// unitHint names the function for a value with a unit. The hint quotes the value, so a sensitive one gets none.
func (v Values) unitHint(key string) string {
	return diagnostics.UseFunction(key, v.desired().Config[key])
}

// fail reports why the operation cannot go on.
func (o *operation) fail(ctx context.Context, err error) {
	if errors.Is(err, errStopped) {
		return
	}

	summary := fmt.Sprintf("Cannot %s the configs of %s", o.doing, o.Entity)
	if o.planning {
		summary = fmt.Sprintf("Cannot plan the configs of %s", o.Entity)
	}
	_, isBroker := o.Entity.BrokerID()
	if isBroker {
		err = o.Run.Kafka.DetectController(ctx, err)
	}

	detail := explain(err, o.Config.secrets())
	if isBroker && o.isStopped(ctx, err) {
		detail = ExplainDown(o.Entity, err, o.Config.secrets())
	}
	switch {
	case IsRejection(err):
		o.diags.Append(o.rejection(ctx, summary, err, false))
		return
	case isMissing(err) && o.Entity.Type == kafkaapi.EntityBroker:
		detail = hidesBrokers
	case isMissing(err):
		detail = missing(o.Entity)
	case !o.planning && o.doing == destroying && !errors.Is(err, context.Canceled):
		detail += " To forget the resource without resetting anything, run terraform state rm ADDRESS for only this instance, and review the next plan."
	}
	o.diags.AddError(summary, detail)
}

// RejectionError is a rejection that the Rules have explained themselves. Its texts contain no secrets.
type RejectionError struct {
	// Rejected is the response of one broker.
	Rejected *kafkaapi.Error
	// Reason replaces the broker's message and the hint. It ends with white space.
	Reason string
	// Written says in a sentence what other resources have written before. Advice is a paragraph after the remedy.
	// Both may be empty.
	Written, Advice string
}

func (e *RejectionError) Error() string { return e.Reason }

// Unwrap returns Rejected.
func (e *RejectionError) Unwrap() error { return e.Rejected }

// rejection returns the broker's words, on the path of the key that they name.
func (o *operation) rejection(ctx context.Context, summary string, err error, asWarning bool) diag.Diagnostic {
	key, message := "", ""
	if rejected, ok := errors.AsType[*kafkaapi.Error](err); ok {
		key, message = rejected.Key, rejected.Message
	}

	explained, isExplained := errors.AsType[*RejectionError](err)
	outcome := "; nothing was written."
	switch {
	case isExplained && explained.Written != "":
		outcome = ". " + cmp.Or(o.Written, runstate.NothingWritten) + " " + explained.Written
	case o.Written != "":
		outcome = ". " + o.Written
	}
	remedy := o.correction(key) + outcome
	if strings.Contains(message, "Not a number") {
		remedy = o.Config.unitHint(key) + remedy
	}

	var detail string
	if isExplained {
		detail = strings.TrimSpace(explained.Reason + remedy + "\n\n" + explained.Advice)
	} else {
		if key != "" {
			remedy = o.Rules.Hint(ctx, o.Entity, key, message) + remedy
		}
		detail = diagnostics.Explain(err, remedy, o.Config.secrets()...)
	}
	detail += o.loggedSecrets(ctx, err)

	var problem diag.Diagnostic = diag.NewErrorDiagnostic(summary, detail)
	if asWarning {
		problem = diag.NewWarningDiagnostic(summary, detail)
	}
	if o.doing == destroying {
		return problem // there is no configuration
	}
	return diag.WithPath(o.Config.pathOf(key), problem)
}

// correction returns the remedy for a rejected change, without a full stop. key is the config that the broker
// names, or empty. Platforms lock configs, and users may never have declared the one that a change resets.
func (o *operation) correction(key string) string {
	const correct = "Correct the configuration"
	undeclared := without(o.resets, o.prior.DeclaredKeys)

	switch {
	case o.doing == destroying:
		return "To leave the configs as they are, run terraform state rm ADDRESS for only this instance, and review the next plan"
	case slices.Contains(undeclared, key):
		return fmt.Sprintf("The change resets a config that you did not declare. To leave it as it is, add %s to unmanaged_keys", diagnostics.QuoteHCL(key))
	case slices.Contains(o.resets, key):
		return fmt.Sprintf("The change resets %q. To keep the config, declare it again", key)
	case key == "" && len(undeclared) > 0:
		return fmt.Sprintf("The change resets undeclared configs: %s. If the cluster locks one, it belongs in unmanaged_keys. %s",
			display.AllNames(undeclared), correct)
	default:
		return correct
	}
}

// Rejection returns why brokers do not accept the configs of a new entity, on the key that they name.
func (p *Part) Rejection(ctx context.Context, r Request, summary string, err error, asWarning bool) diag.Diagnostic {
	return p.begin(ctx, r, creating, true).rejection(ctx, summary, err, asWarning)
}
