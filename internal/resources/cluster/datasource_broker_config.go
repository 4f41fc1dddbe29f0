// SPDX-License-Identifier: MPL-2.0

package cluster

import (
	"cmp"
	"context"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework-validators/int32validator"
	"github.com/hashicorp/terraform-plugin-framework/datasource"
	"github.com/hashicorp/terraform-plugin-framework/datasource/schema"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
)

type brokerConfig struct {
	ID              types.String        `tfsdk:"id"`
	BrokerID        int32               `tfsdk:"broker_id"`
	IncludeDefaults types.Bool          `tfsdk:"include_defaults"`
	Configs         []brokerConfigEntry `tfsdk:"configs"`
}

type brokerConfigEntry struct {
	Name      string `tfsdk:"name"`
	Value     string `tfsdk:"value"`
	Source    string `tfsdk:"source"`
	ReadOnly  bool   `tfsdk:"read_only"`
	Sensitive bool   `tfsdk:"sensitive"`
}

// NewBrokerConfig returns the data source kafka_broker_config. It has the attributes of armitageee/kafka.
func NewBrokerConfig() datasource.DataSource {
	return &shared.DataSource[brokerConfig]{
		TypeName:   "kafka_broker_config",
		Definition: brokerConfigSchema,
		Name:       func(m brokerConfig) string { return "the configs of " + kafkaapi.BrokerEntity(m.BrokerID).String() },
		Fetch:      fetchBrokerConfig,
	}
}

func brokerConfigSchema() schema.Schema {
	return schema.Schema{
		MarkdownDescription: "Reads the configs that are in effect on a broker, with the source of each value.",
		Attributes: map[string]schema.Attribute{
			"id": schema.StringAttribute{
				Computed:            true,
				MarkdownDescription: "ID of the broker. It is a string.",
			},
			"broker_id": schema.Int32Attribute{
				Required:            true,
				Validators:          []validator.Int32{int32validator.AtLeast(0)},
				MarkdownDescription: "ID of a live broker.",
			},
			"include_defaults": schema.BoolAttribute{
				Optional:            true,
				MarkdownDescription: "Whether to include configs that are not set anywhere. Default: `false`.",
			},
			"configs": schema.ListNestedAttribute{
				Computed:            true,
				NestedObject:        schema.NestedAttributeObject{Attributes: brokerConfigAttributes()},
				MarkdownDescription: "Configs, sorted by name.",
			},
		},
	}
}

func brokerConfigAttributes() map[string]schema.Attribute {
	return map[string]schema.Attribute{
		"name": schema.StringAttribute{
			Computed:            true,
			MarkdownDescription: "Name of the config.",
		},
		"value": schema.StringAttribute{
			Computed:            true,
			MarkdownDescription: "Value in effect. It is empty if the config has no value or is sensitive.",
		},
		"source": schema.StringAttribute{
			Computed: true,
			MarkdownDescription: "Where the value comes from: `dynamic_broker`, `dynamic_default` (the cluster default), " +
				"`static` (`server.properties`) or `default`.",
		},
		"read_only": schema.BoolAttribute{
			Computed:            true,
			MarkdownDescription: readOnlyDescription,
		},
		"sensitive": schema.BoolAttribute{
			Computed:            true,
			MarkdownDescription: "Whether the value is secret. Brokers do not return such values.",
		},
	}
}

// brokerSourceNames are the names of armitageee/kafka, which are shorter than those of Kafka.
var brokerSourceNames = map[kafkaapi.Source]string{
	kafkaapi.SourceDynamicBroker:        "dynamic_broker",
	kafkaapi.SourceDynamicDefaultBroker: "dynamic_default",
	kafkaapi.SourceStaticBroker:         "static",
	kafkaapi.SourceDefault:              "default",
}

func fetchBrokerConfig(ctx context.Context, kafka *kafkaapi.Client, m brokerConfig) (brokerConfig, error) {
	entity := kafkaapi.BrokerEntity(m.BrokerID)
	found := kafka.PrefetchedConfigs(ctx, entity, kafkaapi.DescribeConfigsOptions{})

	m.ID, m.Configs = types.StringValue(entity.Name), []brokerConfigEntry{}
	for _, c := range found.Configs {
		if c.Source != kafkaapi.SourceDefault || m.IncludeDefaults.ValueBool() {
			m.Configs = append(m.Configs, brokerConfigEntry{
				Name:      c.Name,
				Value:     entryOf(entity, c).Value.ValueString(),
				Source:    cmp.Or(brokerSourceNames[c.Source], unnamed),
				ReadOnly:  c.ReadOnly,
				Sensitive: c.Sensitive,
			})
		}
	}

	slices.SortFunc(m.Configs, func(a, b brokerConfigEntry) int { return cmp.Compare(a.Name, b.Name) })
	return m, kafka.DetectController(ctx, found.Err)
}
