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

func TestUpdateNamesTheResetsThatUnmanagedKeysMatches(t *testing.T) {
	const plain, secret, writeOnly, imported, value = "a.plain", "b.secret", "c.write-only", "d.imported", "73019"
	declared, star := []string{plain, secret, writeOnly}, []string{"*"}

	listing := func(patterns ...string) Fields { return Fields{UnmanagedKeys: setValue(patterns)} }
	withConfig := func(config types.Map) Fields { return Fields{Config: config, UnmanagedKeys: setValue(star)} }
	unknownValue := types.MapValueMust(types.StringType, map[string]attr.Value{plain: types.StringUnknown()})
	partlyKnown := types.SetValueMust(types.StringType, []attr.Value{types.StringValue(plain), types.StringUnknown()})

	for name, tt := range map[string]struct {
		ofProvider, ofState []string
		config              Fields
		version             types.Int64
		// stops has the resets for which the update adds the entry, and warns those with an older one.
		stops, warns []string
	}{
		"names":                  {config: listing(plain, secret, writeOnly, imported), stops: declared},
		"an older pattern":       {ofState: []string{"b.*"}, config: listing("b.*"), warns: []string{secret}},
		"the provider's entry":   {ofProvider: []string{writeOnly}, warns: []string{writeOnly}},
		"a new star":             {config: listing("*"), stops: declared},
		"a second star":          {ofProvider: star, config: listing("*"), stops: declared},
		"a name beside a star":   {ofState: star, config: listing("*", plain), stops: []string{plain}},
		"a new and an older one": {ofState: []string{secret}, config: listing(plain, secret), stops: []string{plain}, warns: []string{secret}},
		"an unknown entry":       {config: Fields{UnmanagedKeys: partlyKnown}, stops: []string{plain}},
		"one is still declared":  {config: withConfig(unknownValue), stops: []string{secret, writeOnly}},
		"ignored write-only map": {config: withConfig(unknownValue), version: types.Int64Value(1), stops: []string{secret}},
		"an older star":          {ofState: star, config: listing("*")},
		"the provider's star":    {ofProvider: star},
		"a removed entry":        {ofState: []string{plain}},
		"never declared":         {config: listing(imported)},
		"an unknown map":         {config: withConfig(types.MapUnknown(types.StringType))},
	} {
		state := Values{
			Fields{Config: mapValue(map[string]*string{plain: new(value), imported: new(value)}), UnmanagedKeys: setValue(tt.ofState)},
			SensitiveFields{Sensitive: mapValue(map[string]*string{secret: new(value)}), SensitiveKeys: setValue([]string{secret, writeOnly})},
		}
		stored := memory{}
		private{Declared: declared}.write(t.Context(), stored, state.state())
		part := Part{Run: &runstate.Run{UnmanagedKeys: tt.ofProvider}, Rules: Defaults{}}
		config := Values{tt.config, SensitiveFields{Version: tt.version}}

		_, got := part.PlanUpdate(t.Context(), Request{Entity: kafkaapi.BrokerEntity(1), Config: config, State: state, Private: stored})
		expect := func(diags diag.Diagnostics, want []string) {
			var detail string
			for _, d := range diags {
				if d.Summary() == "Configs of broker 1 will be reset despite unmanaged_keys" {
					detail = d.Detail()
				}
			}

			named := slices.DeleteFunc(state.state().Keys(), func(key string) bool { return !strings.Contains(detail, key) })
			if !slices.Equal(named, want) || strings.Contains(detail, value) {
				t.Errorf("%s: %v", name, got)
			}
			for _, text := range []string{"cannot be read back", `"Hand a config over to another tool"`} {
				if strings.Contains(detail, text) != (len(want) > 0) {
					t.Errorf("%s: %q in %q", name, text, detail)
				}
			}
		}
		expect(got.Errors(), tt.stops)
		expect(got.Warnings(), tt.warns)
	}
}
