// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

const (
	warnedKey = "a.password"

	secretIsReset       = "Secrets of broker 1 will be reset"
	secretIsEmpty       = "Secrets of broker 1 will be empty"
	secretIsOverwritten = "Configs of broker 1 will be overwritten"
	secretIsUndeclared  = "Undeclared configs of broker 1 will be reset"
	secretIsListed      = "Configs of broker 1 will be reset despite unmanaged_keys"

	// stopFor comes before the summary of an error.
	stopFor = "overwrite:broker/1: "
)

func mapWithSecret(value types.String) types.Map {
	return types.MapValueMust(types.StringType, map[string]attr.Value{warnedKey: value})
}

func inSensitiveMap(value types.String) SensitiveFields {
	return SensitiveFields{Sensitive: mapWithSecret(value)}
}

func inWriteOnlyMap(value types.String, version int64) SensitiveFields {
	return SensitiveFields{WriteOnly: mapWithSecret(value), Version: types.Int64Value(version)}
}

// requestWithSecret returns a request whose state has the secret. It is from an import if nothing was applied.
func requestWithSecret(t *testing.T, applied SensitiveFields) Request {
	t.Helper()
	config := Values{SensitiveFields: applied}
	state := plannedValues(config)
	state.SensitiveKeys = setValue([]string{warnedKey})

	stored := memory{}
	private{Declared: config.sensitiveNames()}.write(t.Context(), stored, state.state())
	return Request{Entity: kafkaapi.BrokerEntity(1), State: state, Private: stored, Remember: stored}
}

// expectSecretIn fails the test unless exactly these messages name the secret, none shows its value, and there is no
// other error.
func expectSecretIn(t *testing.T, got diag.Diagnostics, summaries []string) {
	t.Helper()
	var naming []string
	for _, d := range got {
		if _, id, _ := strings.Cut(d.Detail(), "\nRisk: "); d.Severity() == diag.SeverityError {
			naming = append(naming, id+": "+d.Summary())
		} else if strings.Contains(d.Detail(), warnedKey) {
			naming = append(naming, d.Summary())
		}
		if d.Severity() == diag.SeverityError && !strings.Contains(d.Detail(), warnedKey) {
			t.Errorf("An error does not name the secret: %s", d.Detail())
		}
		if strings.Contains(d.Detail(), "canary") {
			t.Errorf("A message shows the secret: %s", d.Detail())
		}
	}
	if !slices.Equal(naming, summaries) {
		t.Errorf("Want %q, got %v", summaries, got)
	}
}

func TestMessagesOfAnUpdateAboutASecret(t *testing.T) {
	former, next := types.StringValue("canary-former"), types.StringValue("canary-next")
	null, unknown, empty := types.StringNull(), types.StringUnknown(), types.StringValue("")
	stored, writeOnly := inSensitiveMap(former), inWriteOnlyMap(former, 1)
	ignored := SensitiveFields{Version: types.Int64Value(1)}
	unknownMap := types.MapUnknown(types.StringType)
	unknownList := Fields{UnmanagedKeys: types.SetUnknown(types.StringType)}
	otherUnknown := Fields{Config: types.MapValueMust(types.StringType, map[string]attr.Value{"other": unknown})}
	reset, emptied, overwritten := []string{secretIsReset}, []string{stopFor + secretIsEmpty}, []string{secretIsOverwritten}
	lost := []string{stopFor + secretIsReset}

	for name, tt := range map[string]struct {
		applied, config SensitiveFields
		plain           Fields
		want            []string
	}{
		"null":                     {applied: stored, config: inSensitiveMap(null), want: lost},
		"null, the same version":   {applied: writeOnly, config: inWriteOnlyMap(null, 1), want: lost},
		"an empty map":             {applied: stored, config: SensitiveFields{Sensitive: mapValue(map[string]*string{})}, want: reset},
		"removed":                  {applied: writeOnly, want: reset},
		"removed, another unknown": {applied: writeOnly, plain: otherUnknown, want: reset},
		"removed, unknown list":    {applied: stored, plain: unknownList, want: reset},
		"removed and listed":       {applied: stored, plain: Fields{UnmanagedKeys: setValue([]string{"a.*"})}, want: []string{stopFor + secretIsListed}},
		"rotated":                  {applied: writeOnly, config: inWriteOnlyMap(next, 2)},
		"rotated to unknown":       {applied: writeOnly, config: inWriteOnlyMap(unknown, 2)},
		"an unknown map":           {applied: stored, config: SensitiveFields{Sensitive: unknownMap}},
		"moved":                    {applied: stored, config: writeOnly},
		"moved back":               {applied: writeOnly, config: stored},
		"ignored":                  {applied: writeOnly, config: ignored},
		"ignored, another unknown": {applied: writeOnly, config: ignored, plain: otherUnknown},

		"empty":                   {applied: stored, config: inSensitiveMap(empty), want: emptied},
		"empty, a new version":    {applied: writeOnly, config: inWriteOnlyMap(empty, 2), want: emptied},
		"empty, an unknown map":   {applied: stored, config: inSensitiveMap(empty), plain: Fields{Config: unknownMap}, want: emptied},
		"empty, the same version": {applied: writeOnly, config: inWriteOnlyMap(empty, 1)},
		"empty as before":         {applied: inSensitiveMap(empty), config: inSensitiveMap(empty)},
		"empty in config":         {applied: stored, plain: Fields{Config: mapWithSecret(empty)}},

		"imported and declared":   {config: stored, want: overwritten},
		"imported and unknown":    {config: inWriteOnlyMap(unknown, 1), want: overwritten},
		"imported and empty":      {config: inSensitiveMap(empty), want: []string{stopFor + secretIsEmpty, secretIsOverwritten}},
		"imported and undeclared": {want: []string{stopFor + secretIsUndeclared}},
		"imported, unknown list":  {plain: unknownList},
		"imported and ignored":    {config: ignored},
	} {
		t.Run(name, func(t *testing.T) {
			request := requestWithSecret(t, tt.applied)
			request.Config = Values{tt.plain, tt.config}
			part := Part{Run: &runstate.Run{}, Rules: Defaults{}}

			_, got := part.PlanUpdate(t.Context(), request)
			expectSecretIn(t, got, tt.want)
		})
	}
}

func TestWarningsOfADestroyAboutASecret(t *testing.T) {
	stored := inSensitiveMap(types.StringValue("canary-former"))

	for name, tt := range map[string]struct {
		applied         SensitiveFields
		unmanaged, want []string
	}{
		"declared":            {applied: stored, want: []string{secretIsReset}},
		"declared and listed": {applied: stored, unmanaged: []string{"*"}, want: []string{secretIsReset}},
		"imported":            {want: []string{secretIsReset}},
		"imported and listed": {unmanaged: []string{"*"}},
	} {
		t.Run(name, func(t *testing.T) {
			part := Part{Run: &runstate.Run{UnmanagedKeys: tt.unmanaged}, Rules: Defaults{}}
			expectSecretIn(t, part.PlanDestroy(t.Context(), requestWithSecret(t, tt.applied)), tt.want)
		})
	}
}

func TestMessagesOfACreateWithoutConnectionAboutASecret(t *testing.T) {
	for value, want := range map[types.String][]string{
		types.StringValue(""):            {stopFor + secretIsEmpty},
		types.StringValue("canary-next"): nil,
		types.StringUnknown():            nil,
		types.StringNull():               nil,
	} {
		part := Part{Run: &runstate.Run{}, Rules: Defaults{}}
		config := Values{SensitiveFields: inWriteOnlyMap(value, 1)}

		_, got := part.PlanCreate(t.Context(), Request{Entity: kafkaapi.BrokerEntity(1), Config: config})
		expectSecretIn(t, got, want)
	}
}
