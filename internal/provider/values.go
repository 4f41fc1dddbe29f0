// SPDX-License-Identifier: MPL-2.0

package provider

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/types"
)

// environment looks up an environment variable, like os.LookupEnv.
type environment func(name string) (string, bool)

// variableOf returns the environment variable of an attribute, such as KAFKA_SASL_USERNAME for
// sasl.username.
func variableOf(attribute string) string {
	return "KAFKA_" + strings.ToUpper(strings.ReplaceAll(attribute, ".", "_"))
}

// block is the provider block, or an attribute with nested attributes.
type block struct {
	// attribute is the path with dots. It is empty for the provider block.
	attribute string
	object    types.Object
	env       environment
	// old is set by translate.
	old translation
	// isCommand is set in the provider block if the user can set only environment variables.
	isCommand bool
}

// isTranslated reports whether the provider block is in the old style, and has been translated.
func (b block) isTranslated() bool { return b.old.values != nil }

// has reports whether an attribute is not null in the configuration. It may be empty or unknown.
func (b block) has(name string) bool {
	configured := b.object.Attributes()[name]
	return configured != nil && !configured.IsNull()
}

// isSet reports whether the configuration has the block. Its value may be unknown.
func (b block) isSet() bool { return !b.object.IsNull() }

// join returns the path of an attribute in the block.
func (b block) join(name string) string { return strings.TrimPrefix(b.attribute+"."+name, ".") }

// nested returns an attribute that has nested attributes.
func (b block) nested(name string) block {
	object, ok := b.object.Attributes()[name].(types.Object)
	switch {
	case b.object.IsUnknown():
		object = types.ObjectUnknown(nil)
	case !ok:
		object = types.ObjectNull(nil)
	}
	return block{attribute: b.join(name), object: object, env: b.env, old: b.old}
}

// value returns the value of an attribute, also of a nested one such as oauthbearer.token. The
// environment variable is read only if the configuration does not have the attribute.
func (b block) value(name string) value {
	if parent, rest, ok := strings.Cut(name, "."); ok {
		return b.nested(parent).value(rest)
	}
	attribute := b.join(name)
	if translated, ok := b.old.values[attribute]; ok {
		return translated
	}
	if b.object.IsUnknown() || b.has(name) {
		return b.configured(name)
	}
	return b.variable(attribute, variableOf(attribute))
}

// configured returns the value of an attribute in the configuration.
func (b block) configured(name string) value {
	v := value{attribute: b.join(name), unknown: b.object.IsUnknown()}
	if b.has(name) {
		v.texts, v.unknown = textsOf(b.object.Attributes()[name])
	}
	return v
}

// variable returns the value of an environment variable for an attribute, without white space around it.
func (b block) variable(attribute, name string) value {
	v := value{attribute: attribute}
	raw, _ := b.env(name)
	if text := strings.TrimSpace(raw); text != "" {
		v.variable, v.texts, v.trimmed = name, []string{text}, text != strings.Trim(raw, "\r\n")
	}
	return v
}

// firstSet returns the first of the values that is set.
func (b block) firstSet(names ...string) (_ value, ok bool) {
	for _, name := range names {
		if v := b.value(name); v.isSet() {
			return v, true
		}
	}
	return value{}, false
}

// unknown returns the paths of all attributes whose values are not known yet, in alphabetical order.
func (b block) unknown() []string {
	if b.object.IsUnknown() {
		return []string{b.attribute}
	}
	var paths []string
	attributes := b.object.Attributes()
	for _, name := range slices.Sorted(maps.Keys(attributes)) {
		if _, ok := attributes[name].(types.Object); ok {
			paths = append(paths, b.nested(name).unknown()...)
		} else if _, unknown := textsOf(attributes[name]); unknown {
			paths = append(paths, b.join(name))
		}
	}
	return paths
}

// textsOf returns a value as an environment variable would have it: one text, the elements of a list
// or a set, or key=value for each element of a map.
func textsOf(configured attr.Value) (texts []string, unknown bool) {
	if configured.IsUnknown() || configured.IsNull() {
		return nil, configured.IsUnknown()
	}
	switch v := configured.(type) {
	case types.String:
		return []string{v.ValueString()}, false
	case types.Bool:
		return []string{strconv.FormatBool(v.ValueBool())}, false
	case types.Int64:
		return []string{strconv.FormatInt(v.ValueInt64(), 10)}, false
	case types.Map:
		for key, element := range v.Elements() {
			text, isUnknown := textsOf(element)
			texts, unknown = append(texts, key+"="+strings.Join(text, "")), unknown || isUnknown
		}
	case interface{ Elements() []attr.Value }: // a list or a set
		for _, element := range v.Elements() {
			text, isUnknown := textsOf(element)
			texts, unknown = append(texts, text...), unknown || isUnknown
		}
	}
	return texts, unknown
}

// value is the value of one attribute and its origin.
type value struct {
	// attribute is the path with dots, such as sasl.username.
	attribute string
	// variable is the environment variable that the value comes from. It is empty if the
	// configuration has the attribute.
	variable string
	// texts has several elements only for a list, a set or a map in the configuration.
	texts []string
	// trimmed is set if the environment variable has blanks around the value.
	trimmed bool
	// unknown is set if Terraform does not know the value before the apply.
	unknown bool
}

// isSet reports whether there is a value that is known and not empty.
func (v value) isSet() bool { return v.text() != "" }

// maybeSet reports whether there is a value or an unknown one, which may turn out to be null.
func (v value) maybeSet() bool { return v.unknown || v.isSet() }

// isConfigured reports whether the configuration has the value, and not the environment.
func (v value) isConfigured() bool { return v.variable == "" && v.isSet() }

func (v value) text() string {
	if len(v.texts) == 0 {
		return ""
	}
	return v.texts[0]
}

// list returns the elements of a list. An environment variable separates them by commas or line breaks.
func (v value) list() []string {
	if v.variable == "" {
		return v.texts
	}
	return splitList(v.text())
}

// splitList is splitAt for a list with commas.
func splitList(text string) []string { return splitAt(',', text) }

// splitAt returns the texts between separators or line breaks that are not empty, without white space around them.
func splitAt(separator rune, text string) []string {
	var items []string
	for item := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == separator || r == '\n' || r == '\r' }) {
		if item = strings.TrimSpace(item); item != "" {
			items = append(items, item)
		}
	}
	return items
}

// pairs returns the elements of a map.
func (v value) pairs() (map[string]string, error) {
	texts := v.list()
	if len(texts) == 0 {
		return nil, nil
	}
	m := make(map[string]string, len(texts))
	for _, text := range texts {
		key, element, ok := strings.Cut(text, "=")
		if !ok || strings.TrimSpace(key) == "" {
			return nil, errors.New("its parts are not key=value, separated by commas")
		}
		m[strings.TrimSpace(key)] = strings.TrimSpace(element)
	}
	return m, nil
}

// parse returns the parsed value, or the default if the value is not set. An invalid value is an
// error at the attribute.
func parse[T any](v value, byDefault T, parser func(string) (T, error), diags *diag.Diagnostics) T {
	if !v.isSet() {
		return byDefault
	}
	parsed, err := parser(v.text())
	if err != nil {
		diags.Append(v.invalid(err))
	}
	return parsed
}

// name returns the environment variable that has the value, or else the attribute.
func (v value) name() string {
	return cmp.Or(v.variable, v.attribute)
}

// nameWithKind returns name for use in a sentence.
func (v value) nameWithKind() string {
	if v.variable != "" {
		return "the environment variable " + v.variable
	}
	return "the attribute " + v.attribute
}

// file returns the path in the value, in parentheses after a blank. It returns an empty text if the
// attribute has no path, or if the value may be a key or a password. A path is short and contains a
// character that base64 text does not contain.
func (v value) file() string {
	text := v.text()
	switch v.attribute[strings.LastIndexByte(v.attribute, '.')+1:] {
	case "keytab_path", "krb5_config_path", "sasl_gssapi_keytab_path", "sasl_gssapi_kerberos_config_path":
	case "ca_certificate", "client_certificate", "ca_cert", "ca_cert_file", "client_cert", "client_cert_file":
		if len(text) > 256 || strings.ContainsAny(text, "\n\r") || strings.Contains(text, "-----BEGIN ") {
			return ""
		}
	case "client_key", "client_key_file":
		if len(text) > 256 || !looksLikePath.MatchString(text) {
			return ""
		}
	default:
		return ""
	}
	if text == "" {
		return ""
	}
	return " (" + text + ")"
}

// trimNote explains why a password with a blank at its end does not work. It begins with a blank, and is
// empty for other values.
func (v value) trimNote() string {
	if !v.trimmed || !passwordAttribute.MatchString(v.attribute) {
		return ""
	}
	return " (the provider removed white space around its value: to keep that, set " + v.attribute + " in the provider block)"
}

var passwordAttribute = regexp.MustCompile(`(password|passphrase|secret)$`)

// looksLikePath matches paths that cannot be the base64 text of a key.
var looksLikePath = regexp.MustCompile(`^([a-zA-Z]:|~|\.{0,2}[/\\])?[^\s:]*\.[a-z0-9]{2,4}$`)

// path returns the path of the attribute for diagnostics.
func (v value) path() path.Path {
	names := strings.Split(v.attribute, ".")
	p := path.Root(names[0])
	for _, name := range names[1:] {
		p = p.AtName(name)
	}
	return p
}

// invalid returns the error for a value that cannot be used. The schema has validated only values in
// the configuration, not those in the environment.
func (v value) invalid(err error) diag.Diagnostic {
	return diag.NewAttributeErrorDiagnostic(v.path(), "Invalid "+v.attribute,
		fmt.Sprintf("The value of %s%s cannot be used: %v.", v.nameWithKind(), v.file()+v.trimNote(), err))
}
