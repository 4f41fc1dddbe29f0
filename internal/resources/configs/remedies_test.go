// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

var orders = kafkaapi.Topic("orders")

func mapOf(elements map[string]attr.Value) types.Map {
	return types.MapValueMust(types.StringType, elements)
}

// Every error says how to solve the problem, and none shows a secret.
func TestErrorsHaveASolutionAndNoSecret(t *testing.T) {
	refusal := func(code int16, name, message, permission string) error {
		return &kafkaapi.Error{Operation: "AlterConfigs", Entity: orders, Code: code, CodeName: name, Message: message, Permission: permission}
	}
	for name, c := range map[string]struct {
		err  error
		want []string
	}{
		"rejected":       {refusal(40, "INVALID_CONFIG", "Invalid value s3cr3t for configuration x", ""), []string{"INVALID_CONFIG: Invalid value (sensitive value) for", "nothing was written"}},
		"policy":         {refusal(44, "POLICY_VIOLATION", "s3cr3t is not allowed", ""), []string{"POLICY_VIOLATION: (sensitive value) is not allowed", "Correct the configuration"}},
		"not authorized": {refusal(29, "TOPIC_AUTHORIZATION_FAILED", "", `ALTER_CONFIGS on Topic "orders"`), []string{`Grant ALTER_CONFIGS on Topic "orders"`}},
		"unsupported":    {fmt.Errorf("IncrementalAlterConfigs: %w", kafkaapi.ErrUnsupported), []string{"does not support"}},
		"hidden":         {&kafkaapi.HiddenValuesError{Entity: orders, Keys: []string{"a"}}, []string{"hidden values of a", "sensitive map"}},
		"wrong cluster":  {&kafkaapi.ConnectError{Err: kafkaapi.ErrWrongCluster, Found: []string{"cluster y"}}, []string{"cluster y", "Nothing was read or written."}},
		"no connection":  {&kafkaapi.ConnectError{Found: []string{"k:1: refused"}}, []string{"k:1: refused", "bootstrap_servers"}},
		"broker":         {&kafkaapi.BrokerError{Broker: 2, Live: []int32{1}}, []string{"broker 2", "correct its id"}},
		"interrupted":    {fmt.Errorf("sending: %w", context.Canceled), []string{"interrupted", "Run it again"}},
		"out of time":    {context.DeadlineExceeded, []string{"Timed out. Increase the timeout"}},
		"out of time at a broker": {fmt.Errorf("waiting for broker 2 to answer s3cr3t: %w", context.DeadlineExceeded),
			[]string{"Timed out: waiting for broker 2 to answer (sensitive value). Increase the timeout"}},
		"another code": {refusal(41, "NOT_CONTROLLER", "", ""), []string{"NOT_CONTROLLER. Run it again"}},
		"control characters": {refusal(44, "POLICY_VIOLATION", "\x1b[31mNo!\r\nNever: s3cr3t. \n", ""),
			[]string{"POLICY_VIOLATION:  [31mNo!  Never: (sensitive value). Correct"}},
		"anything else": {errors.New("s3cr3t went wrong"), []string{"(sensitive value) went wrong. Run it again"}},
	} {
		t.Run(name, func(t *testing.T) {
			secret := Values{Sensitive: mapOf(map[string]attr.Value{"x": types.StringValue("s3cr3t")})}
			o := operation{Part: &Part{Rules: Defaults{}}, Entity: orders, Config: secret, doing: updating}
			o.fail(t.Context(), c.err)
			got := o.diags[0].Detail()
			if strings.Contains(got, "s3cr3t") {
				t.Errorf("The secret is in %q", got)
			}
			for _, want := range c.want {
				if !strings.Contains(got, want) {
					t.Errorf("%q is not in %q", want, got)
				}
			}
		})
	}
}

// The error about a write without effect has only values that may be shown.
func TestErrorAboutAWriteWithoutEffectHidesSecrets(t *testing.T) {
	v := Values{Sensitive: mapOf(map[string]attr.Value{"b": types.StringValue("x"), "n": types.StringNull()})}
	prior := Values{SensitiveKeys: setValue([]string{"c"})}
	hidden := hiddenKeys(v, prior)
	if got := fmt.Sprint(hidden); got != "[b c]" {
		t.Errorf("The hidden keys are %s", got)
	}
	own := map[string]configset.Entry{"b": {Name: "b", Value: "s3cr3t 1"}, "c": {Name: "c", Value: "s3cr3t 2"}}
	got := configset.Verify(configset.Change{Set: map[string]string{"a": "1", "b": "s3cr3t 3"}, Delete: []string{"c"}}, own, hidden)
	want := []string{`a is not set although "1" was written`, "b is not as it was written", "c is not as it was written"}
	if !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

// A diagnostic has the path of the config in the map that declares it. If no map declares the
// config, it has the path of the plain map.
func TestDiagnosticIsAtTheDeclaredConfig(t *testing.T) {
	v := Values{
		Config:    mapOf(map[string]attr.Value{"a": types.StringValue("1"), "n": types.StringNull()}),
		Sensitive: mapOf(map[string]attr.Value{"b": types.StringValue("2")}), WriteOnly: mapOf(map[string]attr.Value{"c": types.StringValue("3")}),
	}
	for key, want := range map[string]string{"a": `config["a"]`, "b": `sensitive_config["b"]`, "c": `sensitive_config_wo["c"]`, "n": "config", "other": "config", "": "config"} {
		if got := v.pathOf(key).String(); got != want {
			t.Errorf("%q is at %s, want %s", key, got, want)
		}
	}
}

// Only a whole configuration is validated: wholeKnown is false if any value is unknown. namesKnown
// is true even if values are unknown.
func TestUnknownValuesAndNamesAreDetected(t *testing.T) {
	base := func(config types.Map) Values { return Values{Config: config} }
	unknownPattern := Values{UnmanagedKeys: types.SetValueMust(types.StringType, []attr.Value{types.StringUnknown()})}
	unknownVersion := Values{Version: types.Int64Unknown()}
	for name, c := range map[string]struct {
		v            Values
		whole, names bool
	}{
		"null":            {base(types.MapNull(types.StringType)), true, true},
		"known":           {base(mapOf(map[string]attr.Value{"a": types.StringValue("1"), "n": types.StringNull()})), true, true},
		"element":         {base(mapOf(map[string]attr.Value{"a": types.StringUnknown()})), false, true},
		"map":             {base(types.MapUnknown(types.StringType)), false, false},
		"unknown pattern": {unknownPattern, false, false},
		"unknown version": {unknownVersion, false, true},
	} {
		if c.v.wholeKnown() != c.whole || c.v.namesKnown() != c.names {
			t.Errorf("%s: whole %v, names %v", name, c.v.wholeKnown(), c.v.namesKnown())
		}
	}
}

// A function is named only if it takes the value and returns the unit of the config.
func TestValueWithAUnitNamesItsFunction(t *testing.T) {
	const notANumber = "Not a number of type LONG"

	for _, c := range []struct {
		key, value, reason, want string
		isSensitive              bool
	}{
		{"retention.ms", "7d", notANumber, `milliseconds("7d")`, false},
		{"log.roll.ms", "1h30m", notANumber, `milliseconds("1h30m")`, false},
		{"retention.bytes", "10GB", notANumber, `bytes("10GB")`, false},
		{"leader.replication.throttled.rate", "1.5 MiB", notANumber, `bytes("1.5 MiB")`, false},
		{"retention.ms", "10MB", notANumber, "", false},
		{"retention.ms", "1M", notANumber, "", false},
		{"retention.ms", "sixty", notANumber, "", false},
		{"retention.bytes", "7d", notANumber, "", false},
		{"retention.bytes", "10Gb", notANumber, "", false},
		{"log.retention.hours", "7d", notANumber, "", false},
		{"flush.messages", "1m", notANumber, "", false},
		{"request.timeout.ms", "30s", "Cannot update these configs dynamically", "", false},
		{"retention.ms", "7d", notANumber, "", true},
	} {
		declared := mapOf(map[string]attr.Value{c.key: types.StringValue(c.value)})
		config := Values{Config: declared}
		if c.isSensitive {
			config = Values{Sensitive: declared}
		}
		o := operation{Part: &Part{Rules: noHints{}}, Entity: orders, Config: config, doing: updating}
		rejected := &kafkaapi.Error{Code: 40, CodeName: "INVALID_CONFIG", Key: c.key, Message: c.reason}

		got := o.rejection(t.Context(), "Rejected", rejected, false).Detail()
		if _, call, _ := strings.Cut(got, "provider::kafka::"); !strings.HasPrefix(call, c.want) || (call == "") != (c.want == "") {
			t.Errorf("%s = %q: %s", c.key, c.value, got)
		}
	}
}

// noHints are rules that ask no broker for a hint.
type noHints struct{ Defaults }

func (noHints) Hint(context.Context, kafkaapi.Entity, string, string) string { return "" }

// An apply of on_destroy resets undeclared configs, and terraform destroy ignores a removed block.
func TestFailedDestroyOffersOnlyAWayThatWritesNothing(t *testing.T) {
	for _, err := range []error{errors.New("connection lost"), &kafkaapi.Error{Code: 40, CodeName: "INVALID_CONFIG"}} {
		o := operation{Part: &Part{Rules: noHints{}}, Entity: orders, doing: destroying}
		o.fail(t.Context(), err)

		got := o.diags[0].Detail()
		if !strings.Contains(got, "terraform state rm ADDRESS for only this instance, and review the next plan") ||
			strings.Contains(got, "on_destroy") || strings.Contains(got, "removed") {
			t.Errorf("%v: %s", err, got)
		}
	}
}
