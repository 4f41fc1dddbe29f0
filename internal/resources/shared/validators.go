// SPDX-License-Identifier: MPL-2.0

package shared

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// IsTopicPrefix reports whether the name of a topic can begin with a text.
func IsTopicPrefix(text string) bool { return kafkaapi.FitsTopicName(text) }

// checkTopicName returns an error unless Kafka accepts the name of a topic.
func checkTopicName(name string) error {
	if !kafkaapi.IsTopicName(name) {
		return fmt.Errorf("%q is not a valid topic name. Use 1 to 249 letters, digits, '.', '_' or '-'; \".\" and \"..\" are not allowed", name)
	}
	return nil
}

// Rule validates a string attribute. It returns nil for a valid value, and is not called for one that is
// null or unknown.
type Rule func(at path.Path, value string) diag.Diagnostic

// Description returns a general text. The diagnostics have the reason.
func (Rule) Description(context.Context) string { return "value must be valid in Kafka" }

// MarkdownDescription returns the same text.
func (r Rule) MarkdownDescription(ctx context.Context) string { return r.Description(ctx) }

// ValidateString applies the rule.
func (r Rule) ValidateString(_ context.Context, req validator.StringRequest, resp *validator.StringResponse) {
	if !req.ConfigValue.IsNull() && !req.ConfigValue.IsUnknown() {
		resp.Diagnostics.Append(r(req.Path, req.ConfigValue.ValueString()))
	}
}

// OneOf accepts only the given names. Its error suggests the name that was probably meant, because other
// tools write them as READ or TRANSACTIONAL_ID.
func OneOf(names ...string) Rule {
	plain := func(name string) string {
		return strings.ToLower(strings.NewReplacer("_", "", "-", "", " ", "").Replace(name))
	}
	return func(at path.Path, value string) diag.Diagnostic {
		if slices.Contains(names, value) {
			return nil
		}
		detail := fmt.Sprintf("Expected one of %s. Got %q.", strings.Join(names, ", "), value)
		if i := slices.IndexFunc(names, func(name string) bool { return plain(name) == plain(value) }); i >= 0 {
			detail += fmt.Sprintf(" Write %q.", names[i])
		}
		return diag.NewAttributeErrorDiagnostic(at, "Invalid value", detail)
	}
}

// TopicName validates an attribute that names a topic.
var TopicName Rule = func(at path.Path, name string) diag.Diagnostic {
	if err := checkTopicName(name); err != nil {
		return diag.NewAttributeErrorDiagnostic(at, "Invalid topic name", err.Error()+".")
	}
	return nil
}

// RegularExpression validates an attribute that selects names.
var RegularExpression Rule = func(at path.Path, text string) diag.Diagnostic {
	if _, err := regexp.Compile(text); err != nil {
		return diag.NewAttributeErrorDiagnostic(at, "Invalid regular expression",
			display.Sentence(err.Error())+" Use RE2 syntax, which has no lookaheads and no backreferences.")
	}
	return nil
}

// Glob validates an attribute that selects config keys.
var Glob Rule = func(at path.Path, pattern string) diag.Diagnostic {
	if err := configset.CheckGlob(pattern); err != nil {
		return diag.NewAttributeErrorDiagnostic(at, "Malformed pattern of config keys", "In "+at.String()+": "+err.Error()+".")
	}
	return nil
}

// UserName validates an attribute that names a user. It warns of a name that is written like the
// principal of an ACL.
var UserName Rule = func(at path.Path, user string) diag.Diagnostic {
	name, found := strings.CutPrefix(user, "User:")
	if !found {
		return nil
	}
	return diag.NewAttributeWarningDiagnostic(at, `User name begins with "User:"`,
		fmt.Sprintf("Only ACLs have this prefix. Here Kafka takes it as a part of the name, so the user %q is not meant. Remove the prefix.", name))
}

// TextOrNull returns null for an empty text.
func TextOrNull(text string) types.String {
	if text == "" {
		return types.StringNull()
	}
	return types.StringValue(text)
}

// Known reports whether values and all their elements are known.
func Known(ctx context.Context, values ...attr.Value) bool {
	return !slices.ContainsFunc(values, func(v attr.Value) bool {
		raw, err := v.ToTerraformValue(ctx)
		return err != nil || !raw.IsFullyKnown()
	})
}
