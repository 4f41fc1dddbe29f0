// SPDX-License-Identifier: MPL-2.0

package quota

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"github.com/hashicorp/terraform-plugin-framework/datasource"
	"github.com/hashicorp/terraform-plugin-framework/datasource/schema"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
)

type selection struct {
	ID types.String `tfsdk:"id"`
	filter
	Quotas []selected `tfsdk:"quotas"`
}

type selected struct {
	ID         string       `tfsdk:"id"`
	EntityType types.String `tfsdk:"entity_type"`
	EntityName types.String `tfsdk:"entity_name"`
	Default    bool         `tfsdk:"default"`
	Config     types.Map    `tfsdk:"config"`
}

// NewDataSource returns the data source kafka_quotas. It has the attributes of armitageee/kafka.
func NewDataSource() datasource.DataSource {
	return &shared.DataSource[selection]{
		TypeName:   "kafka_quotas",
		Definition: dataSourceSchema,
		Name:       func(selection) string { return "the quotas" },
		Fetch:      fetchQuotas,
		Needs:      needs,
	}
}

func dataSourceSchema() schema.Schema {
	return schema.Schema{
		MarkdownDescription: "Reads the quotas of users, client ids and IP addresses, including the defaults. " +
			"It omits the quotas of a user with a client id. Requires Kafka 2.6 or later.",
		Attributes: map[string]schema.Attribute{
			"id": schema.StringAttribute{
				Computed:            true,
				MarkdownDescription: "Number of elements in `quotas`. It is a string.",
			},
			"entity_type": schema.StringAttribute{
				Optional:            true,
				Validators:          []validator.String{shared.OneOf(kafkaapi.QuotaEntityTypes()...)},
				MarkdownDescription: "`user`, `client-id` or `ip`. Default: all.",
			},
			"entity_name_prefix": schema.StringAttribute{
				Optional:            true,
				MarkdownDescription: "Beginning of the names. A prefix excludes the default quotas. Default: all.",
			},
			"quotas": schema.ListNestedAttribute{
				Computed:            true,
				NestedObject:        schema.NestedAttributeObject{Attributes: selectedAttributes()},
				MarkdownDescription: "Entities with their quotas, sorted by `id`.",
			},
		},
	}
}

func selectedAttributes() map[string]schema.Attribute {
	return map[string]schema.Attribute{
		"id": schema.StringAttribute{
			Computed:            true,
			MarkdownDescription: "Import id of `kafka_quota`, such as `alice|user`.",
		},
		"entity_type": schema.StringAttribute{
			Computed:            true,
			MarkdownDescription: "`user`, `client-id` or `ip`.",
		},
		"entity_name": schema.StringAttribute{
			Computed:            true,
			MarkdownDescription: "Name of the user, the client id or the IP address. It is empty for a default.",
		},
		"default": schema.BoolAttribute{
			Computed:            true,
			MarkdownDescription: "Whether the quotas apply to all entities of this type that have none of their own.",
		},
		"config": schema.MapAttribute{
			Computed:            true,
			ElementType:         types.NumberType,
			MarkdownDescription: "Quotas by name, such as `producer_byte_rate`.",
		},
	}
}

func fetchQuotas(ctx context.Context, kafka *kafkaapi.Client, s selection) (selection, error) {
	all, err := kafka.AllQuotas(ctx)
	if err != nil {
		return s, err
	}

	s.Quotas = []selected{}
	for entity, quotas := range all {
		if id := identityOf(entity); s.selects(id) {
			s.Quotas = append(s.Quotas, selected{
				ID:         idOf(id.EntityType, id.EntityName),
				EntityType: id.EntityType,
				EntityName: id.EntityName,
				Default:    id.EntityName.ValueString() == "",
				Config:     numberMap(quotas, types.MapNull(types.NumberType)),
			})
		}
	}

	slices.SortFunc(s.Quotas, func(a, b selected) int { return cmp.Compare(a.ID, b.ID) })
	s.ID = types.StringValue(strconv.Itoa(len(s.Quotas)))
	return s, nil
}
