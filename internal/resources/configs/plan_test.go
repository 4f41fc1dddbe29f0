// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/attr"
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
		has := func(text string) bool { return strings.Contains(got[0].Detail(), text) }
		if warns := len(got) > 0; warns != tt.warns || warns && (!has(password) || !has("cannot be read back") || has(drifted)) {
			t.Errorf("%s: %v", name, got)
		}
	}
}
