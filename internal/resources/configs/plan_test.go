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

func TestUpdateWarnsOfAHiddenValueThatWasNeverDeclared(t *testing.T) {
	const password, drifted = "ssl.key.password", "num.io.threads"
	state := Values{Fields{Config: mapValue(map[string]*string{drifted: new("9")})}, SensitiveFields{SensitiveKeys: setValue([]string{password})}}
	unknownValue := types.MapValueMust(types.StringType, map[string]attr.Value{"other": types.StringUnknown()})

	for name, tt := range map[string]struct {
		applied string
		config  Values
		warns   bool
	}{
		"set by hand":            {warns: true},
		"an unknown secret":      {config: Values{SensitiveFields: SensitiveFields{Sensitive: unknownValue}}, warns: true},
		"applied before":         {applied: password},
		"unmanaged":              {config: Values{Fields: Fields{UnmanagedKeys: setValue([]string{"ssl.*"})}}},
		"unknown names":          {config: Values{Fields: Fields{Config: types.MapUnknown(types.StringType)}}},
		"ignored write-only map": {config: Values{Fields{Config: unknownValue}, SensitiveFields{Version: types.Int64Value(1)}}},
	} {
		stored := memory{}
		private{Declared: []string{tt.applied}}.write(t.Context(), stored, state.state())
		part := Part{Run: &runstate.Run{}, Rules: Defaults{}}

		_, got := part.PlanUpdate(t.Context(), Request{Entity: kafkaapi.BrokerEntity(1), Config: tt.config, State: state, Private: stored})
		got = slices.DeleteFunc(got, func(d diag.Diagnostic) bool {
			return strings.Contains(d.Summary(), "keep their values") || tt.applied != "" && strings.HasPrefix(d.Summary(), "Secrets of")
		})
		has := func(text string) bool { return strings.Contains(got[0].Detail(), text) }
		if warns := len(got) > 0; warns != tt.warns || warns && (!has(password) || !has("cannot be read back") || has(drifted)) {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func TestUpdateNamesTheUnmanagedConfigsThatItsDiffRemoves(t *testing.T) {
	const retention, flush, password = "log.retention.ms", "log.flush.interval.ms", "ssl.key.password"
	const threads = "num.io.threads"
	present := map[string]*string{retention: new("73019"), flush: new("73019"), threads: new("8")}
	state := Values{Fields{Config: mapValue(present)}, SensitiveFields{SensitiveKeys: setValue([]string{password})}}

	declare := func(config map[string]*string, unmanaged ...string) Values {
		return Values{Config: mapValue(config), UnmanagedKeys: setValue(unmanaged)}
	}
	same, more := map[string]*string{threads: new("8")}, map[string]*string{threads: new("9")}
	unknownPatterns := declare(more)
	unknownPatterns.UnmanagedKeys = types.SetUnknown(types.StringType)

	for name, tt := range map[string]struct {
		applied []string
		config  Values
		want    []string
	}{
		"all are unmanaged":    {config: declare(same, "*"), want: []string{flush, retention, password}},
		"others are reset":     {config: declare(same, retention), want: []string{retention}},
		"applied before":       {applied: []string{flush}, config: declare(more, "log.*"), want: []string{retention}},
		"declared now":         {config: declare(present, "log.*")},
		"the diff keeps them":  {config: declare(same, "log.*")},
		"none is unmanaged":    {config: declare(more)},
		"patterns are unknown": {config: unknownPatterns},
	} {
		stored := memory{}
		private{Declared: tt.applied}.write(t.Context(), stored, state.state())
		part := Part{Run: &runstate.Run{}, Rules: Defaults{}}

		_, got := part.PlanUpdate(t.Context(), Request{Entity: kafkaapi.BrokerEntity(1), Config: tt.config, State: state, Private: stored})
		var named []string
		for _, d := range got {
			if strings.Contains(d.Detail(), "73019") {
				t.Errorf("%s: a warning has a value, which the diff may hide: %s", name, d.Detail())
			}
			for _, key := range state.state().Keys() {
				if strings.Contains(d.Summary(), "keep their values") && strings.Contains(d.Detail(), key) {
					named = append(named, key)
				}
			}
		}
		if !slices.Equal(named, tt.want) {
			t.Errorf("%s: %v", name, got)
		}
	}
}
