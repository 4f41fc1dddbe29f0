// SPDX-License-Identifier: MPL-2.0

package brokerconfig

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/configs"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

const keyIO = "num.io.threads"

func invalid(key, message string) *kafkaapi.Error {
	return &kafkaapi.Error{Operation: "AlterConfigs", Code: kerr.InvalidRequest.Code, CodeName: "INVALID_REQUEST", Key: key, Message: message}
}

// tooMany is the verdict of a broker that uses this number of threads.
func tooMany(current int, edits ...runstate.BrokerEdit) verdict {
	return verdict{edits: edits, err: invalid(keyIO, fmt.Sprintf(
		"Dynamic thread count update validation failed for num.io.threads=12, value should not be greater than double the current value %d", current))}
}

func numbered(all ...verdict) verdicts {
	for i := range all {
		all[i].id = int32(i + 1)
	}
	return all
}

// outcomeOf returns warnings and an error as one text.
func outcomeOf(warnings diag.Diagnostics, err error) string {
	var text strings.Builder
	for _, warning := range warnings {
		fmt.Fprintf(&text, "warning: %s\n", warning.Summary())
	}
	if rejected, ok := errors.AsType[*configs.RejectionError](err); ok {
		fmt.Fprintf(&text, "rejected: %s%s%s", rejected.Reason, rejected.Written, rejected.Advice)
	} else if err != nil {
		fmt.Fprintf(&text, "failed: %s", err)
	}
	return text.String()
}

// expectOutcome fails the test unless the outcome has the text, and has an error only if the text names one.
func expectOutcome(t *testing.T, name, got, want string) {
	t.Helper()
	hasError := func(text string) bool {
		return strings.Contains(text, "rejected: ") || strings.Contains(text, "failed: ")
	}
	if !strings.Contains(got, want) || hasError(got) != hasError(want) || want == "" && got != "" {
		t.Errorf("%s: %q, want %q", name, got, want)
	}
}

func TestVerdictsOnTheClusterDefault(t *testing.T) {
	var accepts verdict
	down := verdict{err: &kafkaapi.BrokerError{Broker: 2}}
	denied := verdict{err: &kafkaapi.Error{Code: kerr.ClusterAuthorizationFailed.Code, CodeName: "DENIED"}}
	changed := tooMany(4, runstate.BrokerEdit{Keys: []string{keyIO}})
	ignoring := tooMany(4)
	ignoring.ignoresStored = true
	const bySecond, undecided = "rejected: Rejected by broker 2: ", "warning: Broker 2 does not accept"

	for name, c := range map[string]struct {
		all         verdicts
		plan, write string
	}{
		"all accept":               {numbered(accepts, accepts), "", ""},
		"one rejects":              {numbered(accepts, tooMany(4)), bySecond, bySecond},
		"two reject":               {numbered(accepts, tooMany(4), tooMany(4)), "rejected: Rejected by broker 2, broker 3: ", "rejected: "},
		"all reject":               {numbered(tooMany(4), tooMany(4)), "rejected: INVALID_REQUEST", "rejected: INVALID_REQUEST"},
		"all reject and change":    {numbered(changed, changed), "rejected: ", "rejected: "},
		"the plan changes it":      {numbered(accepts, changed), undecided, bySecond},
		"it changes unknown keys":  {numbered(accepts, tooMany(4, runstate.BrokerEdit{AnyKey: true})), undecided, bySecond},
		"it changes another key":   {numbered(accepts, tooMany(4, runstate.BrokerEdit{Keys: []string{"io.threads"}})), bySecond, bySecond},
		"it changes another one":   {numbered(accepts, tooMany(4), changed), bySecond, "rejected: "},
		"one ignores":              {numbered(accepts, ignoring), "warning: Broker 2 will not use", "warning: Broker 2 will not use"},
		"one is down":              {numbered(accepts, down), "warning: Broker 2 did not validate", "warning: Broker 2 did not validate"},
		"one is down, one rejects": {numbered(tooMany(4), down), "rejected: Rejected by broker 1: ", "rejected: Rejected by broker 1: "},
		"none responds":            {numbered(down, down), "failed: ", "warning: Broker 2 did not validate"},
		"no validate_only":         {numbered(verdict{err: invalid("", "No validate_only")}), "rejected: INVALID_REQUEST", ""},
		"no permission":            {numbered(tooMany(4), denied), "failed: DENIED", ""},
	} {
		planned, _ := situation{set: keyIO + "=12", ofDefault: true}.plan()
		expectOutcome(t, name+", plan", outcomeOf(c.all.judgePlan(planned)), c.plan)

		_, warnings, err := c.all.judgeWrite(planned, nil)
		expectOutcome(t, name+", write", outcomeOf(warnings, err), c.write)
	}
}

func TestWriteAvoidsABrokerThatIgnoresItsConfigs(t *testing.T) {
	planned, _ := situation{set: keyIO + "=12", ofDefault: true}.plan()
	ignoring := tooMany(4)
	ignoring.ignoresStored = true

	if at, _, _ := numbered(ignoring, verdict{}).judgeWrite(planned, nil); at == nil || *at != 2 {
		t.Errorf("The write does not go to broker 2: %v", at)
	}
	if at, _, _ := numbered(verdict{}, verdict{}).judgeWrite(planned, nil); at != nil {
		t.Errorf("Only broker %d may get the write", *at)
	}
}

func TestRejectionNamesRangesAndEarlierWrites(t *testing.T) {
	planned, _ := situation{set: keyIO + "=12", ofDefault: true}.plan()
	for _, all := range []verdicts{numbered(tooMany(4), tooMany(2)), numbered(tooMany(4), tooMany(2), verdict{})} {
		_, _, err := all.judgeWrite(planned, []int32{2, 5})
		for _, want := range []string{"from 4 to any of 2 to 8.\n\nRejected by broker 2", "from 2 to any of 1 to 4", "configs of broker 2, broker 5"} {
			if got := outcomeOf(nil, err); !strings.Contains(got, want) {
				t.Errorf("It does not say %q: %s", want, got)
			}
		}
	}

	if got := (described{situation{}.broker()}).hint(planned.Entity, keyIO, tooMany(2).err.Error()); !strings.Contains(got, "from 2 ") {
		t.Errorf("The hint has the count of another broker: %s", got)
	}
}

func TestRejectionHidesThePresentValueOfASensitiveConfig(t *testing.T) {
	planned, _ := situation{set: keyIO + "=12", ofDefault: true}.plan()
	v := tooMany(5, runstate.BrokerEdit{Hidden: []string{keyIO}})
	v.broker = situation{stored: keyIO + "=5"}.broker()
	planned.Secrets = []string{"12"}

	if got := v.reason(planned); strings.ContainsAny(got, "0123456789") {
		t.Errorf("It shows a number: %s", got)
	}
}

func TestWhichRejectionsOfTheProbeAreAboutStoredConfigs(t *testing.T) {
	const key = configs.ProbePrefix + "x"
	ofPlatform := &kafkaapi.Error{CodeName: "POLICY_VIOLATION", Message: "Only log.retention.ms can be set"}

	for rejected, want := range map[*kafkaapi.Error]bool{
		invalid("", "Invalid value 2 for configuration log.local.retention.ms: Value must not be more than log.retention.ms"): true,
		invalid("", "Too many threads for configuration "+notReconfigurable):                                                  true,
		invalid(key, "Unknown config "+key+", try log.retention.ms"):                                                          false,
		invalid("", "Unknown config"): false,
		ofPlatform:                    false,
	} {
		if got := blamesOtherConfigs(rejected, situation{}.broker()); got != want {
			t.Errorf("%s: %t", rejected, got)
		}
	}
}

func TestBrokersThatAreDownAreFoundWithoutAList(t *testing.T) {
	listed := []kafkaapi.Broker{{ID: 1}, {ID: 4, Fenced: true}}
	topics := []kafkaapi.TopicDescription{{Partitions: []kafkaapi.PartitionDescription{{Replicas: []int32{3, 1}}, {Replicas: []int32{3}}}}}

	if down := downBrokers(listed, topics); !slices.Equal(down, []int32{3, 4}) {
		t.Errorf("The brokers %v count as down", down)
	}
}

func TestRejectedDestroySaysToDestroyTheBrokerFirst(t *testing.T) {
	own := tooMany(4)
	own.broker = situation{stored: keyIO + "=4"}.broker()

	for name, c := range map[string]struct {
		all     verdicts
		advises bool
	}{
		"one rejects":           {numbered(verdict{}, own), true},
		"the plan changes it":   {numbered(verdict{}, tooMany(4, runstate.BrokerEdit{Keys: []string{keyIO}})), true},
		"all reject":            {numbered(own, own), true},
		"none has an own value": {numbered(tooMany(4), tooMany(4)), false},
	} {
		planned, _ := situation{reset: keyIO, ofDefault: true}.plan()
		for _, planned.Destroys = range []bool{true, false} {
			warnings, err := c.all.judgePlan(planned)
			got := outcomeOf(nil, err) + fmt.Sprint(warnings)

			advises := strings.Contains(got, "destroy the broker's resource first")
			if advises != (c.advises && planned.Destroys) || planned.Destroys && strings.Contains(got, "depends_on") {
				t.Errorf("%s, destroys %t: %s", name, planned.Destroys, got)
			}
		}
	}
}

func TestEachRejectedTimeGetsItsHint(t *testing.T) {
	const want = `For log.roll.hours: Did you mean "log.roll.ms"? Convert the value to milliseconds: 1 hour is 3600000. ` +
		`For log.retention.minutes: Did you mean "log.retention.ms"? Convert the value to milliseconds: 1 minute is 60000. For no limit, -1 stays -1. `
	brokers := described{situation{static: "log.roll.ms=1 log.retention.ms=1"}.broker()}

	for _, notation := range []string{"[%s]", "Set(%s)", "HashSet(%s)"} {
		list := fmt.Sprintf(notation, "log.dirs, log.roll.hours, offsets.retention.minutes, log.retention.minutes")
		if got := brokers.hint(kafkaapi.ClusterDefault(), "log.dirs", "Cannot update these configs dynamically: "+list); got != want {
			t.Errorf("%s: %q", list, got)
		}
	}
}
