// SPDX-License-Identifier: MPL-2.0

package actions_test

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const (
	setLogLevel = "kafka_set_log_level"
	// logger exists on every broker and writes only with the level DEBUG.
	logger = "kafka.request.logger"
)

// expectLevels fails the test unless the brokers 1 to 3 have these levels.
func (h harness) expectLevels(want ...string) {
	h.t.Helper()
	for i, level := range want {
		request := kmsg.NewPtrDescribeConfigsRequest()
		resource := kmsg.NewDescribeConfigsRequestResource()
		resource.ResourceType, resource.ResourceName, resource.ConfigNames = kmsg.ConfigResourceTypeBrokerLogger, string(rune('1'+i)), []string{logger}
		request.Resources = append(request.Resources, resource)
		response, err := request.RequestWith(h.t.Context(), h.Client.Broker(i+1))
		if err != nil {
			h.t.Fatal(err)
		}
		if got := response.Resources[0].Configs; len(got) != 1 || *got[0].Value != level {
			h.t.Errorf("Broker %d has %+v, want %s", i+1, got, level)
		}
	}
}

func TestSetLogLevel(t *testing.T) {
	h := newHarness(t, testbed.Shared(t))
	h.expectLevels("INFO", "INFO", "INFO")
	defer h.Invoke(setLogLevel, values{"levels": values{logger: nil}})

	messages, diags := h.Invoke(setLogLevel, values{"broker_ids": []any{1, 2}, "levels": values{logger: "WARN"}})
	diags.None(t)
	expectMessage(t, messages, "Set 1 log level on 2 of 2 brokers: 1, 2")
	h.expectLevels("WARN", "WARN", "INFO")

	_, diags = h.Invoke(setLogLevel, values{"levels": values{logger: "ERROR"}})
	diags.None(t)
	h.expectLevels("ERROR", "ERROR", "ERROR")

	_, diags = h.Invoke(setLogLevel, values{"levels": values{logger: nil}})
	diags.None(t)
	h.expectLevels("INFO", "INFO", "INFO")
}

// The plan reports invalid levels on their attribute, in the words of the brokers.
func TestInvalidLogLevels(t *testing.T) {
	h := newHarness(t, testbed.Shared(t))
	for name, test := range map[string]struct {
		config values
		path   string
		texts  []string
	}{
		"level":       {values{"levels": values{logger: "warn"}}, `levels["kafka.request.logger"]`, []string{"TRACE", "FATAL"}},
		"no level":    {values{"levels": values{}}, "levels", []string{"at least 1"}},
		"logger":      {values{"levels": values{"kafka.request.loger": "WARN"}}, `levels["kafka.request.loger"]`, []string{"brokers [1, 2, 3]", "does not exist", `Did you mean "kafka.request.logger"?`}},
		"root logger": {values{"levels": values{"root": nil}}, `levels["root"]`, []string{"root logger is not allowed"}},
		"broker":      {values{"broker_ids": []any{1, 9}, "levels": values{logger: "WARN"}}, "broker_ids", []string{"broker 9 is not among the live brokers", "1, 2, 3"}},
		"negative id": {values{"broker_ids": []any{-1}, "levels": values{logger: "WARN"}}, "broker_ids[", []string{"at least 0"}},
	} {
		t.Run(name, func(t *testing.T) {
			d := h.For(t).Walk().PlanAction(setLogLevel, test.config).One(t)
			d.Expect(t, test.texts...)
			if !strings.HasPrefix(d.Path, test.path) {
				t.Errorf("The error is on %q, want %q", d.Path, test.path)
			}
		})
	}
	if n := len(h.Requests.Writes()); n != 0 {
		t.Errorf("A plan sent %d writes:\n%s", n, h.Requests)
	}
}

// With plan_validation, users choose whether brokers validate the plan.
func TestLogLevelsWithoutValidation(t *testing.T) {
	h := newHarness(t, testbed.Shared(t))
	config := values{"levels": values{"kafka.absent": "WARN"}}
	h.Provider["plan_validation"] = "warn"
	h.Walk().PlanAction(setLogLevel, config).OneWarning(t).Expect(t, "kafka.absent does not exist")
	h.Provider["plan_validation"] = "off"
	h.Requests.Reset()
	h.Walk().PlanAction(setLogLevel, config).None(t)
	h.ExpectNoWrites()
	_, diags := h.Invoke(setLogLevel, config)
	diags.One(t).Expect(t, "kafka.absent does not exist")
	h.Walk().PlanAction(setLogLevel, values{"levels": acctest.Unknown}).None(t)
}
