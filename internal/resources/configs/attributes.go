// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"fmt"
	"maps"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework-validators/int64validator"
	"github.com/hashicorp/terraform-plugin-framework-validators/mapvalidator"
	"github.com/hashicorp/terraform-plugin-framework-validators/setvalidator"
	"github.com/hashicorp/terraform-plugin-framework-validators/stringvalidator"
	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

const (
	attrConfig        = "config"
	attrUnmanaged     = "unmanaged_keys"
	attrSensitive     = "sensitive_config"
	attrWriteOnly     = "sensitive_config_wo"
	attrVersion       = "sensitive_config_wo_version"
	attrSensitiveKeys = "sensitive_keys"
)

// Fields are the attributes of every resource that has configs. Models embed it.
type Fields struct {
	Config        types.Map `tfsdk:"config"`
	UnmanagedKeys types.Set `tfsdk:"unmanaged_keys"`
}

// SensitiveFields are the attributes of resources whose configs may be secrets. Models embed it in
// addition to Fields.
type SensitiveFields struct {
	Sensitive     types.Map   `tfsdk:"sensitive_config"`
	WriteOnly     types.Map   `tfsdk:"sensitive_config_wo"`
	Version       types.Int64 `tfsdk:"sensitive_config_wo_version"`
	SensitiveKeys types.Set   `tfsdk:"sensitive_keys"`
}

// Values are all attributes that a Part reads and writes. Those that a resource does not have are
// null.
type Values struct {
	Fields
	SensitiveFields
}

// validElements are the validators of the maps.
var validElements = []validator.Map{mapvalidator.KeysAre(stringvalidator.LengthAtLeast(1)), mapvalidator.ValueStringsAre(shared.Rule(checkLength))}

// Attributes returns the schema of Fields. noun names the entity in descriptions, such as "topic".
func Attributes(noun string) map[string]schema.Attribute {
	return map[string]schema.Attribute{
		attrConfig: schema.MapAttribute{
			ElementType: types.StringType,
			Optional:    true,
			Validators:  validElements,
			MarkdownDescription: "Configs to set on the " + noun + ", with the names and values that Kafka uses. Apply resets all other " +
				"configs that are set on the " + noun + ", except those in `unmanaged_keys`. Maximum length of a value: " +
				"32767 bytes.",
		}, attrUnmanaged: schema.SetAttribute{
			ElementType: types.StringType,
			Optional:    true,
			Validators:  []validator.Set{setvalidator.ValueStringsAre(shared.Glob)},
			MarkdownDescription: "Names or patterns of configs that other tools manage. The resource ignores these configs unless it " +
				"declares them. If you stop declaring a config, the apply resets it once, even if it is listed here. " +
				"The plan stops if that reset is a risk, for example if you add the entry in the same change. " +
				"`*` matches any text, `?` one character, `[a-z]` one character of a range. " +
				"With `[\"*\"]`, the resource manages only the configs that it declares. The " +
				"`unmanaged_keys` of the provider apply as well. If you remove a name, the reset of that config takes " +
				"two applies: the first only stores the shorter list. Default: none.",
		}}
}

// sensitiveAttributes returns the schema of SensitiveFields.
func sensitiveAttributes(noun string) map[string]schema.Attribute {
	return map[string]schema.Attribute{
		attrSensitive: schema.MapAttribute{
			ElementType: types.StringType,
			Optional:    true,
			Sensitive:   true,
			Validators:  validElements,
			MarkdownDescription: "Like `config`, for values that the output must not show. The state and a saved plan have them in clear text. " +
				"If the brokers hide a value, the provider cannot detect that it was changed outside Terraform. Declare each config in " +
				"only one of the maps.",
		}, attrWriteOnly: schema.MapAttribute{
			ElementType: types.StringType,
			Optional:    true,
			WriteOnly:   true,
			Validators:  append(slices.Clone(validElements), mapvalidator.AlsoRequires(path.MatchRoot(attrVersion))),
			MarkdownDescription: "Like `config`, for values that must not be in the state. To keep them out of a saved plan, take them from an " +
				"ephemeral variable or resource. The provider writes them when you change " +
				"`" + attrVersion + "`, when one of them is missing on the " + noun + ", or when you move a config here from " +
				"another map. Terraform cannot detect other changes of the values. A null value would reset the config, even with the same " +
				"version, so it stops the change as the risk `overwrite`.",
		}, attrVersion: schema.Int64Attribute{
			Optional:            true,
			Validators:          []validator.Int64{int64validator.AlsoRequires(path.MatchRoot(attrWriteOnly))},
			MarkdownDescription: "Version of the values in `" + attrWriteOnly + "`. Change it to write the values again. Required with `" + attrWriteOnly + "`.",
		}, attrSensitiveKeys: schema.SetAttribute{
			ElementType: types.StringType,
			Computed:    true,
			MarkdownDescription: "Names of the configs that are set on the " + noun + " and whose values the brokers hide or a sensitive map " +
				"declares. It changes if a secret is added or removed, in the configuration or outside Terraform. A null value counts as removed.",
		}}
}

// Validate returns an error for each key that two of the maps declare.
func (v Values) Validate() diag.Diagnostics {
	var diags diag.Diagnostics
	seen := map[string]string{}
	for _, m := range []struct {
		name string
		of   types.Map
	}{{attrConfig, v.Config}, {attrSensitive, v.Sensitive}, {attrWriteOnly, v.WriteOnly}} {
		for key, value := range m.of.Elements() {
			if value.IsNull() || value.IsUnknown() { // an unknown one can turn out to be null
				continue
			}
			if first, twice := seen[key]; twice {
				diags.AddAttributeError(diagnostics.KeyPath(m.name, key, maps.Keys(m.of.Elements())), fmt.Sprintf("Config %q is declared twice", key),
					fmt.Sprintf("It is in %s and in %s. Declare it in only one of them.", first, m.name))
				continue
			}
			seen[key] = m.name
		}
	}
	return diags
}

// maxValueBytes is the maximum length of a string in the protocol's older encodings. A broker
// closes the connection without an error if a string is longer.
const maxValueBytes = 32767

// checkLength rejects values that are too long for the protocol. It never quotes the value: it may be a
// secret.
func checkLength(at path.Path, value string) diag.Diagnostic {
	if len(value) <= maxValueBytes {
		return nil
	}
	return diag.NewAttributeErrorDiagnostic(at, "Config value is too long",
		fmt.Sprintf("The value has %d bytes; Kafka's protocol carries at most %d in one config. Shorten it, or keep the content in a file that the value names.", len(value), maxValueBytes))
}

// Declared returns the configs that a configuration sets. known is false while any of them is
// unknown.
func (f Fields) Declared() (declared map[string]string, known bool) {
	return Values{Fields: f}.desired().Config, elementsKnown(f.Config)
}

// MinInSyncReplicas is the number of replicas that a produce request with acks=all needs.
const MinInSyncReplicas = risk.MinInSync

// MinInSync returns the declared min.insync.replicas, 0 if there is none.
func (f Fields) MinInSync() int {
	declared, _ := f.Declared()
	n, _ := configset.Integer(declared[MinInSyncReplicas])
	return int(n)
}

// WithMinInSyncOf returns the fields with the min.insync.replicas of others, or without one if those have none.
func (f Fields) WithMinInSyncOf(others Fields) Fields {
	all := elements(f.Config)
	delete(all, MinInSyncReplicas)
	if value, ok := elements(others.Config)[MinInSyncReplicas]; ok {
		all[MinInSyncReplicas] = value
	}
	f.Config = mapValue(all)
	return f
}

// wholeKnown reports whether every declared name and value is known: half a set cannot be checked,
// as keys may depend on each other.
func (v Values) wholeKnown() bool {
	return elementsKnown(v.Config) && elementsKnown(v.Sensitive) && elementsKnown(v.WriteOnly) &&
		!v.Version.IsUnknown() && v.unmanagedKnown()
}

func (v Values) unmanagedKnown() bool {
	return !v.UnmanagedKeys.IsUnknown() && !slices.ContainsFunc(v.UnmanagedKeys.Elements(), attr.Value.IsUnknown)
}

// namesKnown reports whether every declared name is known, its value or not.
func (v Values) namesKnown() bool { return v.mapsKnown() && v.unmanagedKnown() }

func (v Values) mapsKnown() bool {
	return !v.Config.IsUnknown() && !v.Sensitive.IsUnknown() && !v.WriteOnly.IsUnknown()
}

// DeclaredKeys returns the names that all maps declare, and whether they are known.
func (v Values) DeclaredKeys() (keys []string, known bool) { return v.desired().Keys(), v.namesKnown() }

// desired are the declared configs; unknown elements count as empty, so only their names are of use.
func (v Values) desired() configset.Desired {
	return configset.Desired{
		Config:    configset.Declared(elements(v.Config)),
		Sensitive: configset.Declared(elements(v.Sensitive)),
		WriteOnly: configset.Declared(elements(v.WriteOnly)),
	}
}

// state returns the values of a state for configset. The caller adds the declared keys from private
// state.
func (v Values) state() configset.State {
	return configset.State{Config: elements(v.Config), Sensitive: elements(v.Sensitive), SensitiveKeys: stringsOf(v.SensitiveKeys.Elements())}
}

// secrets are the declared values that must not be shown.
func (v Values) secrets() []string { return v.desired().Secrets() }

// declaredSensitiveKeys are the names that the sensitive maps declare. They are unknown while any
// value is, because it may turn out to be null, and a null element declares nothing.
func (v Values) declaredSensitiveKeys() types.Set {
	if !elementsKnown(v.Sensitive) || !elementsKnown(v.WriteOnly) {
		return types.SetUnknown(types.StringType)
	}
	return setValue(v.sensitiveNames())
}

// sensitiveNames are the names that the sensitive maps declare.
func (v Values) sensitiveNames() []string {
	d := v.desired()
	return configset.Desired{Sensitive: d.Sensitive, WriteOnly: d.WriteOnly}.Keys()
}

// hiddenKeys names the keys whose values, old or new, must not be shown. Those of a write-only map
// are in no state, so state only knows their names.
func hiddenKeys(all ...Values) []string {
	var names []string
	for _, v := range all {
		names = append(names, v.sensitiveNames()...)
		names = append(names, stringsOf(v.SensitiveKeys.Elements())...)
	}
	return names
}

func elementsKnown(m types.Map) bool {
	return !m.IsUnknown() && !slices.ContainsFunc(slices.Collect(maps.Values(m.Elements())), attr.Value.IsUnknown)
}

func isNullElement(m types.Map, key string) bool {
	element, exists := m.Elements()[key]
	return exists && element.IsNull()
}

// elements gives a map's elements: nil for a null map, nil elements for null ones, empty text for
// unknown ones.
func elements(m types.Map) map[string]*string {
	if m.IsNull() {
		return nil
	}
	all := make(map[string]*string, len(m.Elements()))
	for key, value := range m.Elements() {
		all[key] = nil
		if text, ok := value.(types.String); ok && !text.IsNull() {
			s := text.ValueString()
			all[key] = &s
		}
	}
	return all
}

func stringsOf(elements []attr.Value) []string {
	var all []string
	for _, value := range elements {
		if text, ok := value.(types.String); ok && !text.IsNull() && !text.IsUnknown() {
			all = append(all, text.ValueString())
		}
	}
	return all
}

// mapValue is the inverse of elements.
func mapValue(m map[string]*string) types.Map {
	if m == nil {
		return types.MapNull(types.StringType)
	}
	all := make(map[string]attr.Value, len(m))
	for key, value := range m {
		all[key] = types.StringPointerValue(value)
	}
	return types.MapValueMust(types.StringType, all)
}

func setValue(items []string) types.Set {
	all := make([]attr.Value, 0, len(items))
	for _, item := range items {
		all = append(all, types.StringValue(item))
	}
	return types.SetValueMust(types.StringType, all)
}

// without returns the keys that are not excluded, nil if there are none.
func without(keys, excluded []string) []string {
	var rest []string
	for _, key := range keys {
		if !slices.Contains(excluded, key) {
			rest = append(rest, key)
		}
	}
	return rest
}
