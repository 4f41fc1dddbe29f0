// SPDX-License-Identifier: MPL-2.0

package shared

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/list"
	"github.com/hashicorp/terraform-plugin-framework/list/schema"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// List is a list resource, with which terraform query finds objects that Terraform does not manage.
// It only finds them. The provider's server applies the limit, and reads each object as an import
// does, so a resource needs no code for that.
type List[Filter any] struct {
	TypeName string
	// Schema has the attributes of Filter.
	Schema schema.Schema
	// Find returns the objects that match the filter, in the order in which Terraform shows them.
	Find func(ctx context.Context, kafka *kafkaapi.Client, filter Filter) ([]Listed, error)
	// Needs is how to correct kafkaapi.ErrUnsupported: the versions of Kafka that can list the objects.
	Needs string

	run *runstate.Run
}

// Listed is an object that a list resource has found.
type Listed struct {
	// Name is the name that Terraform shows.
	Name string
	// Identity is the value for the identity schema of the resource.
	Identity any
}

// NewList returns a list resource without a filter.
func NewList(typeName, description, needs string, find func(ctx context.Context, kafka *kafkaapi.Client) ([]Listed, error)) list.ListResource {
	return &List[struct{}]{
		TypeName: typeName, Schema: schema.Schema{MarkdownDescription: description}, Needs: needs,
		Find: func(ctx context.Context, kafka *kafkaapi.Client, _ struct{}) ([]Listed, error) {
			return find(ctx, kafka)
		},
	}
}

// Metadata returns the type name, which is that of the resource.
func (l *List[Filter]) Metadata(_ context.Context, _ resource.MetadataRequest, resp *resource.MetadataResponse) {
	resp.TypeName = l.TypeName
}

// ListResourceConfigSchema returns the attributes of the filter.
func (l *List[Filter]) ListResourceConfigSchema(_ context.Context, _ list.ListResourceSchemaRequest, resp *list.ListResourceSchemaResponse) {
	resp.Schema = l.Schema
}

// Configure takes the provider's client.
func (l *List[Filter]) Configure(_ context.Context, req resource.ConfigureRequest, _ *resource.ConfigureResponse) {
	l.run, _ = req.ProviderData.(*runstate.Run)
}

// List finds the objects.
func (l *List[Filter]) List(ctx context.Context, req list.ListRequest, stream *list.ListResultsStream) {
	found, diags := l.find(ctx, req)
	if len(diags) > 0 {
		stream.Results = list.ListResultsStreamDiagnostics(diags)
		return
	}
	stream.Results = func(push func(list.ListResult) bool) {
		for _, object := range found {
			result := req.NewListResult(ctx)
			result.DisplayName = display.OneLine(display.EscapeControls(object.Name))
			result.Diagnostics.Append(result.Identity.Set(ctx, object.Identity)...)
			if !push(result) {
				return
			}
		}
	}
}

func (l *List[Filter]) find(ctx context.Context, req list.ListRequest) ([]Listed, diag.Diagnostics) {
	var filter Filter
	diags := req.Config.Get(ctx, &filter)
	if diags.HasError() {
		return nil, diags
	}
	summary := fmt.Sprintf("Cannot list %s resources", l.TypeName)
	if l.run.Kafka == nil {
		diags.AddError(summary, l.run.Offline)
		return nil, diags
	}
	l.run.Command.SawList()
	found, err := l.Find(ctx, l.run.Kafka, filter)
	switch {
	case errors.Is(err, kafkaapi.ErrNoAuthorizer), errors.Is(err, kafkaapi.ErrUnsupported):
		// The cluster cannot list such objects. An error would end a query that lists other types too.
		diags.AddWarning(summary, diagnostics.Explain(err, l.Needs))
	case err != nil:
		diags.AddError(summary, diagnostics.Explain(err, ""))
	}
	return found, diags
}

// Selects reports whether an attribute of a filter is absent or equal to the text.
func Selects(filter types.String, text string) bool {
	return filter.IsNull() || filter.ValueString() == text
}

// SelectsPrefix reports whether an attribute of a filter is absent or the beginning of the text.
func SelectsPrefix(filter types.String, text string) bool {
	return strings.HasPrefix(text, filter.ValueString())
}

// TopicFilter returns the function that selects topics by the attributes name_regex and include_internal.
func TopicFilter(regex types.String, internal types.Bool) (selects func(topic string) bool, err error) {
	expression, err := regexp.Compile(regex.ValueString())
	return func(topic string) bool {
		return expression.MatchString(topic) && (internal.ValueBool() || !strings.HasPrefix(topic, "__"))
	}, err
}

// topicFilter is the filter of all types that stand for a topic.
type topicFilter struct {
	Prefix   types.String `tfsdk:"name_prefix"`
	Regex    types.String `tfsdk:"name_regex"`
	Internal types.Bool   `tfsdk:"include_internal"`
}

// NewTopicList returns the list resource of a type that stands for a topic. attribute is the one with the
// topic's name in the identity.
func NewTopicList(typeName, description, attribute string) list.ListResource {
	return &List[topicFilter]{
		TypeName: typeName,
		Schema: schema.Schema{MarkdownDescription: description, Attributes: map[string]schema.Attribute{
			"name_prefix": schema.StringAttribute{Optional: true, MarkdownDescription: "Beginning of the names of the topics."},
			"name_regex": schema.StringAttribute{
				Optional: true, Validators: []validator.String{RegularExpression},
				MarkdownDescription: "Regular expression ([RE2](https://github.com/google/re2/wiki/Syntax)) that matches a part of the names, such as `^orders-`.",
			},
			"include_internal": schema.BoolAttribute{
				Optional: true, MarkdownDescription: "Whether to list internal topics such as `__consumer_offsets`, whose names begin with `__`. Default: `false`.",
			},
		}},
		Find: func(ctx context.Context, kafka *kafkaapi.Client, filter topicFilter) ([]Listed, error) {
			selects, err := TopicFilter(filter.Regex, filter.Internal)
			if err != nil {
				return nil, err
			}
			names, err := kafka.TopicNames(ctx)
			var found []Listed
			for _, name := range names {
				if selects(name) && SelectsPrefix(filter.Prefix, name) {
					found = append(found, Listed{Name: name, Identity: IdentityOf(attribute, name)})
				}
			}
			return found, err
		},
	}
}
