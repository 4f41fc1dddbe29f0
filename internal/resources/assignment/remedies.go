// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/path"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
)

// explain returns the detail of a diagnostic: the reason, in the broker's words if there are any,
// and the remedy.
func explain(err error) string {
	if stopped, ok := errors.AsType[*stoppedError](err); ok {
		return explainStopped(stopped, err)
	}
	return display.Capitalize(diagnostics.Explain(err, remedy(err)))
}

// IsTooManyPartitions reports whether an error is about the provider's or KRaft's limit of partitions.
func IsTooManyPartitions(err error) bool {
	return errors.Is(err, placement.ErrAboveMaximum) || errors.Is(err, kafkaapi.ErrTooManyPartitions)
}

// TooManyPartitionsRemedy returns the remedy for an error of IsTooManyPartitions.
func TooManyPartitionsRemedy(err error) string {
	if errors.Is(err, placement.ErrAboveMaximum) {
		return "Declare fewer partitions."
	}
	return "Declare fewer partitions, or add them in several applies."
}

// remedy returns advice about an error that only this package understands.
func remedy(err error) string {
	var rejected reassign.RejectedError
	var held reassign.HeldError
	var tooFew *placement.TooFewBrokersError
	switch {
	case errors.Is(err, kafkaapi.ErrUnsupported):
		return "This cluster does not support the request, so the replicas of its topics cannot be managed. Configs can."
	case errors.As(err, &tooFew):
		return "Declare fewer replicas, or allow more brokers."
	case IsTooManyPartitions(err):
		return TooManyPartitionsRemedy(err)
	case errors.Is(err, kafkaapi.ErrReplicaLists):
		return "If the cluster assigns replicas itself, change only partitions, and declare neither assignment nor placement."
	case errors.Is(err, kafkaapi.ErrInvalidReplicas) && strings.Contains(err.Error(), "are cordoned"):
		return "Choose another broker, or remove cordoned.log.dirs from this one."
	case errors.Is(err, kafkaapi.ErrInvalidReplicas) && strings.Contains(err.Error(), "Unknown broker(s)"):
		return "With ZooKeeper, unlike KRaft, Kafka adds partitions only on running brokers. " + startOrAvoid
	case errors.Is(err, kafkaapi.ErrInvalidReplicas), errors.Is(err, kafkaapi.ErrUnknownTopic), errors.Is(err, reassign.ErrMoved):
		return "Another apply or tool may have changed the topic at the same time. Plan again."
	case errors.Is(err, kafkaapi.ErrReassignmentInProgress):
		return "Apply again when the reassignment has ended."
	case errors.As(err, &rejected), errors.As(err, &held):
		return "Apply again when this is corrected."
	}
	return ""
}

// withSkipAdvice adds the name of its check to each obstacle, unless skipping that could fill a disk.
func withSkipAdvice(rejected reassign.RejectedError) reassign.RejectedError {
	advised := maps.Clone(rejected)
	for p, err := range rejected {
		if obstacle, ok := errors.AsType[*reassign.ObstacleError](err); ok && obstacle.Check != reassign.CheckDiskSpace {
			advised[p] = fmt.Errorf("%w, or add %s to skip_checks", err, obstacle.Check)
		}
	}
	return advised
}

// tooFewRemedy advises to wait if the brokers that are down would be enough.
func tooFewRemedy(err *placement.TooFewBrokersError, d declaration, down []int32) string {
	const otherwise = "Declare fewer replicas, or allow more brokers."
	if d.brokers != nil {
		down = slices.DeleteFunc(down, func(id int32) bool { return !slices.Contains(d.brokers, id) })
	}
	if len(down) == 0 {
		return otherwise
	}

	text := fmt.Sprintf("Brokers %s are down, so Kafka cannot copy replicas to them. ", display.IDs(down))
	if len(union(err.Brokers, down)) < err.Wanted {
		return text + otherwise
	}
	return text + "Wait until they are back, and plan again."
}

// stoppedError: apply ended before its work was done. Kafka completes the requests that it has
// accepted.
type stoppedError struct {
	cause error
	// state has sentences about the partitions.
	state string
}

func (e *stoppedError) Error() string { return e.state }
func (e *stoppedError) Unwrap() error { return e.cause }

// unfinished adds the state of the cluster to the error of a wait whose context ended. It returns
// other errors and nil as they are.
func unfinished(err error, state string) error {
	if err == nil || diagnostics.Interruption(err) == "" {
		return err
	}
	return &stoppedError{cause: err, state: display.Sentence(display.Capitalize(state))}
}

// withHeld adds the elections that the provider has held back to the error of the others, which may be nil.
func withHeld(err error, held reassign.HeldError) error {
	switch {
	case len(held) == 0:
		return err
	case diagnostics.Interruption(err) != "":
		return unfinished(err, held.Error()+" Then apply again.")
	}
	return errors.Join(err, held)
}

// explainStopped returns why an apply stopped, the state of the partitions, and which ones Kafka
// rejected.
func explainStopped(stopped *stoppedError, whole error) string {
	cause := display.Sentence(display.Capitalize(stopped.cause.Error()))
	if _, ok := errors.AsType[*reassign.GoneError](stopped.cause); ok {
		return cause + " Its reassignments ended with it. Plan again."
	}

	text := reassign.StopText(stopped.cause)
	if text == "" {
		text = explain(stopped.cause)
	}
	text += " " + stopped.state
	if rejected, ok := errors.AsType[reassign.RejectedError](whole); ok {
		text += " " + display.Sentence(rejected.Error()) + " " + cmp.Or(diagnostics.Remedy(rejected), remedy(rejected))
	}
	return text
}

// describe returns the state of each partition after the executor gave up.
func describe(o reassign.Outcome) string {
	var sentences []string
	add := func(format string, args ...any) { sentences = append(sentences, fmt.Sprintf(format, args...)+".") }
	if len(o.InFlight) > 0 {
		throttled := ""
		if o.Throttle != nil {
			throttled = ", throttled"
		}
		add("Partitions %s are still being moved and continue in Kafka%s; the next apply waits for them", display.IDs(o.InFlight), throttled)
	}
	for _, p := range slices.Sorted(maps.Keys(o.Kept)) {
		add("The reassignment of partition %d could not be cancelled: %s", p, o.Kept[p])
	}
	if len(o.Restored) > 0 {
		add("The reassignments of partitions %s were cancelled; they have their previous replicas again", display.IDs(o.Restored))
	}
	if len(o.Done) > 0 {
		add("Partitions %s are done", display.IDs(o.Done))
	}
	if len(o.Waiting) > 0 {
		add("Partitions %s were not started; the next apply moves them", display.IDs(o.Waiting))
	}
	if len(sentences) == 0 {
		return "Nothing was started."
	}
	return strings.Join(sentences, " ")
}

// PathOf returns the attribute that causes a broker's error about the partitions or the replicas of a
// new topic. ok is false for other errors.
func (f Fields) PathOf(err error) (at path.Path, ok bool) {
	var rejected *kafkaapi.Error
	var tooFew *placement.TooFewBrokersError
	var away *kafkaapi.BrokersAwayError
	switch {
	case errors.As(err, &tooFew):
		return path.Root(attrReplicationFactor), true
	case errors.As(err, &away) && !f.Assignment.IsNull():
		return path.Root(attrAssignment), true
	case !errors.Is(err, kafkaapi.ErrInvalidReplicas) && !IsTooManyPartitions(err):
		return path.Empty(), false
	case !f.Assignment.IsNull():
		return path.Root(attrAssignment), true
	case errors.As(err, &rejected) && rejected.CodeName == "INVALID_REPLICATION_FACTOR":
		return path.Root(attrReplicationFactor), true
	}
	return path.Root(attrPartitions), true
}
