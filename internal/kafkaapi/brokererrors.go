// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

// Errors for errors.Is. An [Error] with Kafka's code and message matches them too.
var (
	// ErrUnknownTopic: the topic does not exist (UNKNOWN_TOPIC_OR_PARTITION, code 3). It never means
	// that a permission is missing.
	ErrUnknownTopic = errors.New("unknown topic")
	// ErrTopicExists: TOPIC_ALREADY_EXISTS (36).
	ErrTopicExists = errors.New("topic already exists")
	// ErrBeingDeleted: a ZooKeeper cluster has not finished deleting the former topic of this name.
	ErrBeingDeleted = errors.New("the brokers are still deleting the former topic of this name")
	// ErrInvalidConfig: the broker rejects the configs (INVALID_CONFIG 40, or INVALID_REQUEST 42 for a
	// change of configs).
	ErrInvalidConfig = errors.New("invalid config")
	// ErrPolicyViolation: an AlterConfigPolicy or CreateTopicPolicy of the cluster rejects the request
	// (POLICY_VIOLATION 44).
	ErrPolicyViolation = errors.New("policy violation")
	// ErrInvalidReplicas: INVALID_PARTITIONS, INVALID_REPLICATION_FACTOR, INVALID_REPLICA_ASSIGNMENT (37,
	// 38, 39).
	ErrInvalidReplicas = errors.New("invalid partitions or replicas")
	// ErrReplicaLists: INVALID_REQUEST (42) for new partitions. Clusters that assign replicas themselves return it for
	// replica lists.
	ErrReplicaLists = errors.New("replica lists are not accepted")
	// ErrReassignmentInProgress: REASSIGNMENT_IN_PROGRESS (60). ZooKeeper brokers do not add partitions
	// during a reassignment.
	ErrReassignmentInProgress = errors.New("reassignment in progress")
	// ErrNoReassignment: NO_REASSIGNMENT_IN_PROGRESS (85), for a cancel.
	ErrNoReassignment = errors.New("no reassignment in progress")
	// ErrPreferredLeaderNotAvailable: PREFERRED_LEADER_NOT_AVAILABLE (80).
	ErrPreferredLeaderNotAvailable = errors.New("preferred leader not available")
	// ErrNotAuthorized: TOPIC_, GROUP_ or CLUSTER_AUTHORIZATION_FAILED (29, 30, 31). Error.Permission
	// names the missing permission.
	ErrNotAuthorized = errors.New("not authorized")
	// ErrHiddenValues: see HiddenValuesError.
	ErrHiddenValues = errors.New("hidden values would be lost")
	// ErrDeletionDisabled: the cluster does not delete topics (TOPIC_DELETION_DISABLED, 73).
	ErrDeletionDisabled = errors.New("topic deletion is disabled")
	// ErrInvalidTopic: INVALID_TOPIC_EXCEPTION (17), also for a name that collides with that of another
	// topic.
	ErrInvalidTopic = errors.New("invalid topic")
	// ErrNoAuthorizer: the cluster does not check ACLs (SECURITY_DISABLED, 54).
	ErrNoAuthorizer = errors.New("no authorizer")
)

// These errors belong to the package transport, which describes them.
var (
	ErrUnsupported       = transport.ErrUnsupported
	ErrBrokerUnavailable = transport.ErrBrokerUnavailable
	ErrWrongCluster      = transport.ErrWrongCluster
	ErrConnect           = transport.ErrConnect
	ErrSettings          = transport.ErrSettings
	ErrAuthentication    = transport.ErrAuthentication
)

// Error is an error that a broker returned.
type Error struct {
	// Operation is the name of the client's method or of Kafka's request: "DescribeConfigs",
	// "AlterConfigs", "CreateTopics", "Metadata".
	Operation string
	Entity    Entity
	// Code is Kafka's error code. CodeName is its name, such as "INVALID_CONFIG".
	Code     int16
	CodeName string
	// Message is the broker's message, empty if there is none. It may contain values of configs, so
	// mask sensitive ones before you show it.
	Message string
	// Key is the config that the message is about, empty if it names none.
	Key string
	// Permission is the missing permission as Kafka's ACLs have it: `ALTER_CONFIGS on Topic "orders"`.
	Permission string

	// forwarded is set if only the active controller can process the request.
	forwarded bool
}

// Error returns the name of the code and the broker's message.
func (e *Error) Error() string {
	text := e.CodeName
	if message := strings.TrimSpace(e.Message); message != "" {
		text += ": " + display.OneLine(message)
	}
	if e.Permission != "" {
		text += " (missing permission: " + e.Permission + ")"
	}
	return text
}

// Names reports whether the broker's message names a config. A rule about two configs names both.
func (e *Error) Names(key string) bool { return keyNamed(e.Message, []string{key}) != "" }

// Is matches the errors above by code.
func (e *Error) Is(target error) bool {
	switch {
	case target == ErrUnknownTopic && e.Code == kerr.UnknownServerError.Code:
		// Until Kafka 2.7, ZooKeeper brokers had no code for this.
		return e.Entity.Type == EntityTopic && strings.Contains(e.Message, "does not exist")
	case target == ErrReplicaLists:
		return e.Code == kerr.InvalidRequest.Code && e.Operation == opCreatePartitions.name
	case target == ErrInvalidConfig && e.Code == kerr.InvalidRequest.Code:
		// Brokers return it for invalid broker configs, and before Kafka 3.3 for all configs (KAFKA-13609).
		return slices.Contains([]string{opAlterConfigs.name, opCreateTopics.name, opAlterQuotas.name}, e.Operation)
	}
	return target != nil && errorsByCode[e.Code] == target
}

// errorsByCode has the errors above that stand for a code.
var errorsByCode = map[int16]error{
	kerr.UnknownTopicOrPartition.Code:     ErrUnknownTopic,
	kerr.UnknownTopicID.Code:              ErrUnknownTopic,
	kerr.TopicAlreadyExists.Code:          ErrTopicExists,
	kerr.InvalidConfig.Code:               ErrInvalidConfig,
	kerr.InvalidPartitions.Code:           ErrInvalidReplicas,
	kerr.InvalidReplicationFactor.Code:    ErrInvalidReplicas,
	kerr.InvalidReplicaAssignment.Code:    ErrInvalidReplicas,
	kerr.ReassignmentInProgress.Code:      ErrReassignmentInProgress,
	kerr.NoReassignmentInProgress.Code:    ErrNoReassignment,
	kerr.PreferredLeaderNotAvailable.Code: ErrPreferredLeaderNotAvailable,
	kerr.PolicyViolation.Code:             ErrPolicyViolation,
	kerr.TopicAuthorizationFailed.Code:    ErrNotAuthorized,
	kerr.GroupAuthorizationFailed.Code:    ErrNotAuthorized,
	kerr.ClusterAuthorizationFailed.Code:  ErrNotAuthorized,
	kerr.UnsupportedVersion.Code:          ErrUnsupported,
	kerr.SecurityDisabled.Code:            ErrNoAuthorizer,
	kerr.TopicDeletionDisabled.Code:       ErrDeletionDisabled,
	kerr.InvalidTopicException.Code:       ErrInvalidTopic,
	kerr.BrokerNotAvailable.Code:          ErrBrokerUnavailable,
	kerr.BrokerIDNotRegistered.Code:       ErrBrokerUnavailable,
}

// newError returns the error for a code in a response. Keys are the configs that were sent for the
// entity.
func newError(op api, e Entity, code int16, message string, keys []string) *Error {
	if strings.Contains(message, "Request(processor=") {
		// Some controllers send a dump of the request, with the addresses of clients and brokers.
		message = ""
	}
	message = resourcePrefix.ReplaceAllString(message, "")

	return &Error{
		Operation: op.name, Entity: e, Code: code, CodeName: transport.CodeName(code), Message: message,
		Key: keyNamed(message, keys), Permission: op.missingPermission(code, e), forwarded: op.forwarded,
	}
}

// resourcePrefix matches the name of the object in Java's notation, with which brokers with ZooKeeper begin a rejection.
var resourcePrefix = regexp.MustCompile(`^Invalid config value for resource ConfigResource\(type=\w+, name='[^']*'\): `)

// errMissing: the response says nothing about an entity in the request.
var errMissing = errors.New("not in the response")

// outcome returns the error that a response has for an object, nil for a success. Keys are the configs
// that were sent for it.
func outcome[Code ~int16](op api, of fmt.Stringer, found bool, code Code, message *string, keys ...string) error {
	switch {
	case !found:
		return fmt.Errorf("%s of %s: %w", op, of, errMissing)
	case code == 0:
		return nil
	}
	e, _ := of.(Entity)
	return newError(op, e, int16(code), transport.TextOf(message), keys)
}

// isTemporary reports whether the same request may succeed a moment later.
func isTemporary(err error) bool {
	var rejected *Error
	return errors.As(err, &rejected) && rejected.Temporary()
}

// Temporary reports whether the same request may succeed a moment later. A write that ends with such
// an error may have been made: by the last try, or by an earlier one whose response was lost.
//
//   - NOT_CONTROLLER and BROKER_NOT_AVAILABLE: a ZooKeeper cluster is changing its controller.
//   - LEADER_NOT_AVAILABLE: the topic is being created.
//   - NOT_LEADER_OR_FOLLOWER: the controllers of KRaft are electing a new leader.
//   - REQUEST_TIMED_OUT and NETWORK_EXCEPTION: the broker got no response from the controller.
//   - THROTTLING_QUOTA_EXCEEDED: the controller limits changes (KIP-599).
func (e *Error) Temporary() bool {
	switch e.Code {
	case kerr.LeaderNotAvailable.Code, kerr.NotLeaderForPartition.Code, kerr.RequestTimedOut.Code, kerr.BrokerNotAvailable.Code,
		kerr.NetworkException.Code, kerr.NotController.Code, kerr.ThrottlingQuotaExceeded.Code:
		return true
	}
	return false
}

// HiddenValuesError means that the cluster does not support IncrementalAlterConfigs, and that a write
// would delete these configs of the entity, because their sensitive values are unknown. Nothing was
// written. It matches ErrHiddenValues.
type HiddenValuesError struct {
	Entity Entity
	Keys   []string
}

func (e *HiddenValuesError) Error() string {
	return fmt.Sprintf("the cluster does not support IncrementalAlterConfigs, and a complete set for %s would lose the hidden values of %s",
		e.Entity, display.AllNames(e.Keys))
}

// Is matches ErrHiddenValues.
func (e *HiddenValuesError) Is(target error) bool { return target == ErrHiddenValues }

// keyNamed returns the one of the keys that a broker's message is about, empty if it names none.
// Kafka's protocol has no field for it. A value in the message may contain the name of another key, so
// the key after the value has priority.
func keyNamed(message string, keys []string) string {
	for phrase, key := range unnamedKeys {
		if strings.Contains(message, phrase) && slices.Contains(keys, key) {
			return key
		}
	}
	// "Unknown topic config name: x": the name is the rest of the message, and any text.
	if _, name, _ := strings.Cut(message, ": "); strings.HasPrefix(message, "Unknown ") && slices.Contains(keys, name) {
		return name
	}
	_, afterValue, _ := strings.Cut(message, " for configuration ")
	return cmp.Or(firstKey(afterValue, keys), firstKey(message, keys))
}

// unnamedKeys are phrases that stand for a key without its name (LogCleaner, Kafka 1.1 to 4.4;
// ClientMetricsConfigs, Kafka 3.7 to 4.4).
var unnamedKeys = map[string]string{"Log cleaner threads ": "log.cleaner.threads", "Illegal client matching pattern": "match"}

var configName = regexp.MustCompile(`[\w.$-]+`)

// firstKey returns the key that comes first in the text.
func firstKey(text string, keys []string) string {
	for _, name := range configName.FindAllString(text, -1) {
		if name = strings.TrimRight(name, "."); slices.Contains(keys, name) {
			return name
		}
	}
	return ""
}
