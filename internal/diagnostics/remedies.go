// SPDX-License-Identifier: MPL-2.0

package diagnostics

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
)

// OfflineError is the reason why the provider has no Kafka client.
type OfflineError string

func (e OfflineError) Error() string { return string(e) }

// Reason returns an error as one sentence that may be shown. Brokers quote values, so the secrets
// are removed from their text.
func Reason(err error, secrets []string) string {
	return display.Sentence(configset.Scrub(err.Error(), secrets))
}

// Explain returns the detail of a diagnostic: the reason, in the broker's words if there are any, and
// the remedy. The given remedy may be empty. It is not used if the error has one of its own, such as
// the permission to grant. Secrets are removed from the text.
func Explain(err error, remedy string, secrets ...string) string {
	if ended := Interruption(err); ended != "" {
		return configset.Scrub(ended, secrets)
	}
	if offline, ok := errors.AsType[OfflineError](err); ok {
		return offline.Error()
	}
	switch own := Remedy(err); {
	case own != "":
		remedy = own
	case remedy == "" && errors.Is(err, kafkaapi.ErrUnsupported):
		remedy = "Upgrade Kafka, or use the tools of your platform."
	case remedy == "":
		remedy = "Run it again. If the error persists, check the logs of the brokers."
	}
	return Reason(err, secrets) + " " + remedy
}

// ExplainElections returns sentences about the error of some elections and about those that the provider has held back.
// It is empty if there are neither.
func ExplainElections(held reassign.HeldError, err error) string {
	switch {
	case err != nil:
		return strings.TrimSpace(Explain(err, "") + " " + held.Error())
	case len(held) > 0:
		return held.Error() + " Then apply again."
	}
	return ""
}

// ErrorAt returns an error at an attribute, or one without an attribute if the path is empty.
func ErrorAt(at path.Path, summary, detail string) diag.Diagnostic {
	if len(at.Steps()) == 0 {
		return diag.NewErrorDiagnostic(summary, detail)
	}
	return diag.NewAttributeErrorDiagnostic(at, summary, detail)
}

// TopicMissing returns the detail of an error about a topic that does not exist.
func TopicMissing(topic string) string {
	return fmt.Sprintf("The topic %q does not exist. Check its name, or create it and run this again.", topic)
}

// NoHealthyReplica returns the remedy for a partition whose replicas on these brokers are all unhealthy.
func NoHealthyReplica(partition string, brokers []int32) string {
	// An empty broker can become the leader of any partition that has none, and the other replicas then follow it.
	const ifLost = " Do not start a broker with an empty disk yet, because replicas on other brokers can then delete their records. " +
		`Before you replace a disk, follow the guide "If a disk is lost".`

	if len(brokers) != 1 {
		return fmt.Sprintf("Only brokers %s have the records of partition %s, so bring back those that have failed, with their data.",
			display.IDs(brokers), partition) + ifLost
	}
	return fmt.Sprintf("Only broker %d has the records of partition %s, so bring it back with its data.", brokers[0], partition) + ifLost
}

// remedied is an error that knows its remedy.
type remedied interface {
	error
	Remedy() string
}

// Remedy returns a sentence about correcting an error, empty if only the resource can know it.
func Remedy(err error) string {
	if known, ok := errors.AsType[remedied](err); ok {
		return known.Remedy()
	}

	var rejected *kafkaapi.Error
	switch {
	case errors.As(err, &rejected) && rejected.Permission != "":
		return fmt.Sprintf("Grant %s to the principal that this provider connects as, or connect as another one.", rejected.Permission)
	case errors.Is(err, kafkaapi.ErrNoAuthorizer):
		return "The cluster does not check ACLs. Set authorizer.class.name on its brokers and controllers."
	}
	return kafkaapi.Remedy(err)
}

// IsNotValidated reports whether the error of a validation says nothing about the change: the cluster cannot
// validate it, or the principal may not make it. CI jobs often plan with a principal that may only read.
func IsNotValidated(err error) bool {
	return errors.Is(err, kafkaapi.ErrNotValidated) || errors.Is(err, kafkaapi.ErrNotAuthorized)
}

// IsInconclusive reports whether an error does not show how Kafka judges a change: there was no response, or the
// broker or its controller could not complete the request. A write may still have taken effect.
func IsInconclusive(err error) bool {
	if answer, ok := errors.AsType[*kafkaapi.Error](err); ok && (answer.Temporary() || answer.CodeName == "UNKNOWN_SERVER_ERROR") {
		return true
	}
	return errors.Is(err, kafkaapi.ErrBrokerUnavailable) || errors.Is(err, kafkaapi.ErrConnect) || Interruption(err) != ""
}

// ValidationSummary returns the summary of a failed validation.
func ValidationSummary(object string, err error) string {
	if IsInconclusive(err) {
		return "Cannot validate " + object
	}
	return "Kafka rejected " + object
}

// Interruption returns the text for a call that was interrupted or timed out, empty for other errors.
func Interruption(err error) string {
	switch {
	case errors.Is(err, context.Canceled):
		return "The operation was interrupted. Run it again. Changes that Kafka has accepted are kept."
	case errors.Is(err, context.DeadlineExceeded):
		doing := ""
		if text, ok := strings.CutSuffix(err.Error(), ": "+context.DeadlineExceeded.Error()); ok {
			doing = ": " + strings.TrimSuffix(display.Sentence(text), ".")
		}
		return "Timed out" + doing + ". Increase the timeout in the timeouts block, or check why the brokers are slow, and run it again."
	}
	return ""
}

// KeyPath returns the path of a key in a map attribute, for a diagnostic. If any key is a number,
// it returns the path of the map: Terraform panics ("not a string") when it looks for a string
// among keys that are written as numbers, such as { 1 = "x" }.
func KeyPath(attribute, key string, keys iter.Seq[string]) path.Path {
	for other := range keys {
		if _, err := strconv.ParseFloat(other, 64); err == nil {
			return path.Root(attribute)
		}
	}
	return path.Root(attribute).AtMapKey(key)
}

// DidYouMean returns a sentence with the known name that is most similar to the key, and a blank after
// it. It is empty if the key itself is known, or if no name is similar.
func DidYouMean(key string, known []string) string {
	if slices.Contains(known, key) {
		return ""
	}
	if hint := UseMilliseconds(key, known); hint != "" {
		return hint
	}
	if before, after, ok := configset.Successors(key, known); ok {
		return fmt.Sprintf("Kafka 4.0 has split this config in two. For the same limits, set both %q and %q to its value. ", before, after)
	}
	if nearest, ok := configset.Nearest(key, known); ok {
		if strings.HasPrefix(key, "zookeeper.") && !strings.Contains(nearest, "zookeeper.") {
			return "Kafka 4.0 has removed the configs of ZooKeeper. "
		}
		return fmt.Sprintf("Did you mean %q? ", nearest)
	}
	return ""
}

// UseMilliseconds returns the sentences for a key such as log.retention.hours, and a blank after them. They name the known
// config in milliseconds. It is empty for other keys.
func UseMilliseconds(key string, known []string) string {
	other, ok := configset.InMilliseconds(key, known)
	if !ok {
		return ""
	}
	unit, millis := configset.TimeUnit(key)
	hint := fmt.Sprintf("Did you mean %q? Convert the value to milliseconds: 1 %s is %d. ", other, unit, millis)
	if name := strings.TrimPrefix(other, "log."); name == "retention.ms" || name == "local.retention.ms" {
		hint += "For no limit, -1 stays -1. " // Kafka 3.6 reports -3600000 as no limit, and does not apply it
	}
	return hint
}

// UseFunction returns the sentences for a number with a unit, such as "7d", and a blank after them. They quote the value.
// It is empty unless a function of the provider converts the value for this key.
func UseFunction(key, value string) string {
	function, ok := configset.UnitFunction(key, value)
	if !ok {
		return ""
	}
	return fmt.Sprintf("Kafka accepts no units. Write the number of %s, or provider::kafka::%[1]s(%q) with Terraform 1.8 or later. ", function, value)
}
