// SPDX-License-Identifier: MPL-2.0

package diagnostics

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

func TestNoResponseIsNoRejection(t *testing.T) {
	for err, want := range map[error]string{
		&kafkaapi.Error{CodeName: "POLICY_VIOLATION"}:               "Kafka rejected it",
		&kafkaapi.Error{Code: 7, CodeName: "REQUEST_TIMED_OUT"}:     "Cannot validate it",
		&kafkaapi.Error{Code: -1, CodeName: "UNKNOWN_SERVER_ERROR"}: "Cannot validate it",
		&kafkaapi.BrokerError{Broker: 1}:                            "Cannot validate it",
		kafkaapi.ErrConnect:                                         "Cannot validate it",
		context.Canceled:                                            "Cannot validate it",
	} {
		if got := ValidationSummary("it", fmt.Errorf("wrapped: %w", err)); got != want {
			t.Errorf("%v: got %q, want %q", err, got, want)
		}
	}
}

func TestRemedy(t *testing.T) {
	for _, c := range []struct {
		err  error
		want string
	}{
		{&kafkaapi.Error{CodeName: "TOPIC_AUTHORIZATION_FAILED", Permission: `ALTER_CONFIGS on Topic "a"`}, `Grant ALTER_CONFIGS on Topic "a" to the principal`},
		{&kafkaapi.Error{CodeName: "INVALID_CONFIG"}, ""},
		{fmt.Errorf("wrapped: %w", &kafkaapi.ConnectError{Err: kafkaapi.ErrWrongCluster}), "Nothing was read or written."},
		{&kafkaapi.ConnectError{}, "Correct bootstrap_servers."},
		{&kafkaapi.ConnectError{Err: kafkaapi.ErrAuthentication}, "does not retry rejected credentials"},
		{&kafkaapi.BrokerError{Broker: 9, Live: []int32{1}}, "correct its id"},
		{errors.New("else"), ""},
	} {
		if got := Remedy(c.err); !strings.Contains(got, c.want) || (c.want == "") != (got == "") {
			t.Errorf("%v: %q", c.err, got)
		}
	}
}

// To run it again does not help if the cluster is too old.
func TestExplainHasARemedyForEveryError(t *testing.T) {
	for _, c := range []struct {
		err          error
		remedy, want string
	}{
		{fmt.Errorf("log levels need Kafka 2.4 or later: %w", kafkaapi.ErrUnsupported), "", "Upgrade Kafka"},
		{fmt.Errorf("quotas: %w", kafkaapi.ErrUnsupported), "Use another cluster.", "Use another cluster."},
		{errors.New("else"), "", "Run it again."},
	} {
		if got := Explain(c.err, c.remedy); !strings.Contains(got, c.want) || c.want != "Run it again." && strings.Contains(got, "Run it again") {
			t.Errorf("%v: %q, want %q", c.err, got, c.want)
		}
	}
}

func TestTimeoutNamesTheMissingEvent(t *testing.T) {
	err := fmt.Errorf("waiting for broker 2 to answer: %w", context.DeadlineExceeded)
	want := "Timed out: waiting for broker 2 to answer. Increase the timeout"
	if got := Interruption(err); !strings.HasPrefix(got, want) {
		t.Errorf("%q", got)
	}
}

func TestInterruption(t *testing.T) {
	for err, want := range map[error]string{context.Canceled: "interrupted", context.DeadlineExceeded: "timeouts block", errors.New("else"): ""} {
		if got := Interruption(err); !strings.Contains(got, want) || (want == "") != (got == "") {
			t.Errorf("%v: %q", err, got)
		}
	}
}

// On Kafka 4.4, a broker with a new disk became the leader of another partition, whose last replica then deleted its records.
// The election that prevents this can lose records itself, so only the manual has its command.
func TestAdviceForALostDiskWarnsAndPointsToTheManual(t *testing.T) {
	const section = "If a disk is lost"

	for _, brokers := range [][]int32{{3}, {3, 2}} {
		text := NoHealthyReplica("orders-0", brokers)
		if !strings.Contains(text, "delete their records") || !strings.Contains(text, `the guide "`+section+`"`) || strings.Contains(text, ".sh") {
			t.Errorf("For the brokers %v: %s", brokers, text)
		}
	}

	guide, err := os.ReadFile("../../templates/guides/if-a-disk-is-lost.md")
	if err != nil || !strings.Contains(string(guide), "# "+section+"\n") {
		t.Errorf("The guide lacks the section %q: %v", section, err)
	}
}

func TestHintForATimeInAnotherUnit(t *testing.T) {
	topic := []string{"retention.ms", "segment.ms", "segment.jitter.ms"}
	broker := []string{"log.retention.ms", "log.retention.hours", "offsets.retention.minutes"}

	for _, c := range []struct {
		key        string
		known      []string
		name, unit string
	}{
		{"log.retention.hours", topic, "retention.ms", "1 hour is 3600000"},
		{"log.retention.minutes", topic, "retention.ms", "1 minute is 60000"},
		{"retention.seconds", topic, "retention.ms", "1 second is 1000"},
		{"retention.days", topic, "retention.ms", "1 day is 86400000"},
		{"log.roll.hours", topic, "segment.ms", "1 hour is 3600000"},
		{"log.roll.jitter.hours", topic, "segment.jitter.ms", "1 hour is 3600000"},
		{"retention.hours", broker, "log.retention.ms", "1 hour is 3600000"},
	} {
		if got := DidYouMean(c.key, c.known); !strings.Contains(got, `"`+c.name+`"`) || !strings.Contains(got, c.unit) {
			t.Errorf("%s: %q", c.key, got)
		}
	}
	if got := DidYouMean("offsets.retention.minutes", topic) + DidYouMean("log.retention.hours", broker); got != "" {
		t.Errorf("A name without a counterpart, or a known one, gets %q", got)
	}
}

// Kafka 3.6 reports -3600000 as no limit, and keeps 7 days. The other times have no value for no limit.
func TestHintKeepsAnUnlimitedRetention(t *testing.T) {
	for base, want := range map[string]bool{
		"retention":                    true,
		"log.retention":                true,
		"local.retention":              true,
		"log.local.retention":          true,
		"delete.retention":             false,
		"log.cleaner.delete.retention": false,
		"log.roll":                     false,
	} {
		for _, unit := range []string{".hours", ".minutes"} {
			got := UseMilliseconds(base+unit, []string{base + ".ms"})
			if got == "" || strings.HasSuffix(got, ". For no limit, -1 stays -1. ") != want {
				t.Errorf("%s: %q", base+unit, got)
			}
		}
	}
}

// With only one of the successors, the limit on old or on future timestamps would be lost.
func TestHintForTheConfigThatKafka4HasSplit(t *testing.T) {
	const removed = "message.timestamp.difference.max.ms"

	for _, level := range []string{"", "log."} {
		before, after := level+"message.timestamp.before.max.ms", level+"message.timestamp.after.max.ms"
		for _, key := range []string{removed, "log." + removed} {
			got := DidYouMean(key, []string{before, after})
			if !strings.Contains(got, `"`+before+`"`) || !strings.Contains(got, `"`+after+`"`) || strings.Contains(got, "Did you mean") {
				t.Errorf("%s: %q", key, got)
			}
		}
		if got := DidYouMean(level+removed, []string{level + removed, before, after}); got != "" {
			t.Errorf("Kafka 3 still knows the config, but it gets %q", got)
		}
	}
}

func TestConfigOfZooKeeperIsNoMisspellingOfAnotherOne(t *testing.T) {
	const zooKeeper, broker = "zookeeper.session.timeout.ms", "broker.session.timeout.ms"
	const removed = "Kafka 4.0 has removed the configs of ZooKeeper. "

	for name, c := range map[string]struct {
		key   string
		known []string
		want  string
	}{
		"Kafka 4":                   {zooKeeper, []string{broker}, removed},
		"Kafka 4 with an old file":  {zooKeeper, []string{broker, "zookeeper.connect"}, removed},
		"misspelled on Kafka 3":     {"zookeeper.session.timeout", []string{broker, zooKeeper}, `Did you mean "` + zooKeeper + `"? `},
		"another misspelled config": {"broker.session.timeout", []string{broker}, `Did you mean "` + broker + `"? `},
		"nothing is similar":        {"zookeeper.connect", []string{broker}, ""},
	} {
		if got := DidYouMean(c.key, c.known); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
