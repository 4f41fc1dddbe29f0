// SPDX-License-Identifier: MPL-2.0

package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework-validators/boolvalidator"
	"github.com/hashicorp/terraform-plugin-framework-validators/datasourcevalidator"
	"github.com/hashicorp/terraform-plugin-framework-validators/int32validator"
	"github.com/hashicorp/terraform-plugin-framework-validators/stringvalidator"
	"github.com/hashicorp/terraform-plugin-framework/datasource"
	"github.com/hashicorp/terraform-plugin-framework/datasource/schema"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
)

var _ datasource.DataSourceWithConfigValidators = (*Configs)(nil)

// Configs is the data source kafka_configs, which also validates the configuration.
type Configs struct{ shared.DataSource[configsOf] }

type configsOf struct {
	Topic          types.String           `tfsdk:"topic"`
	BrokerID       types.Int32            `tfsdk:"broker_id"`
	ClusterDefault types.Bool             `tfsdk:"cluster_default"`
	Group          types.String           `tfsdk:"group"`
	ClientMetrics  types.String           `tfsdk:"client_metrics"`
	Entries        map[string]configEntry `tfsdk:"entries"`
}

type configEntry struct {
	Value         types.String `tfsdk:"value"`
	Source        string       `tfsdk:"source"`
	Type          string       `tfsdk:"type"`
	Sensitive     bool         `tfsdk:"sensitive"`
	ReadOnly      bool         `tfsdk:"read_only"`
	Documentation types.String `tfsdk:"documentation"`
	Synonyms      []synonym    `tfsdk:"synonyms"`
}

type synonym struct {
	Name   string       `tfsdk:"name"`
	Value  types.String `tfsdk:"value"`
	Source string       `tfsdk:"source"`
}

// NewConfigs returns an unconfigured kafka_configs.
func NewConfigs() datasource.DataSource {
	return &Configs{shared.DataSource[configsOf]{
		TypeName: "kafka_configs", Definition: configsSchema, Fetch: fetchConfigs,
		Name: func(m configsOf) string {
			_, entity := m.entity()
			return fmt.Sprintf("the configs of %s", entity)
		},
		Remedy: func(m configsOf, err error) (path.Path, string) {
			attribute, _ := m.entity()
			switch {
			case errors.Is(err, kafkaapi.ErrUnknownTopic):
				return path.Root(attribute), "Check the name. If this configuration creates the topic, set depends_on to its resource."
			case errors.Is(err, kafkaapi.ErrBrokerUnavailable) && !m.BrokerID.IsNull():
				return path.Root(attribute), "" // the error has a remedy of its own
			}
			return path.Empty(), ""
		},
	}}
}

// entity returns the entity whose configs are read, and the attribute that names it.
func (m configsOf) entity() (attribute string, entity kafkaapi.Entity) {
	switch {
	case !m.Topic.IsNull():
		return "topic", kafkaapi.Topic(m.Topic.ValueString())
	case !m.BrokerID.IsNull():
		return "broker_id", kafkaapi.BrokerEntity(m.BrokerID.ValueInt32())
	case !m.Group.IsNull():
		return "group", kafkaapi.Group(m.Group.ValueString())
	case !m.ClientMetrics.IsNull():
		return "client_metrics", kafkaapi.ClientMetrics(m.ClientMetrics.ValueString())
	default:
		return "cluster_default", kafkaapi.ClusterDefault()
	}
}

// ConfigValidators returns the rule that exactly one entity is set.
func (d *Configs) ConfigValidators(context.Context) []datasource.ConfigValidator {
	return []datasource.ConfigValidator{datasourcevalidator.ExactlyOneOf(
		path.MatchRoot("topic"), path.MatchRoot("broker_id"), path.MatchRoot("cluster_default"), path.MatchRoot("group"), path.MatchRoot("client_metrics"),
	)}
}

// configsSchema returns the entity and its configs.
func configsSchema() schema.Schema {
	notEmpty := []validator.String{stringvalidator.LengthAtLeast(1)}
	return schema.Schema{
		MarkdownDescription: "Reads all configs of a topic, a broker, a group or a client metrics subscription, including defaults. " +
			"Set exactly one of `topic`, `broker_id`, `cluster_default`, `group` and `client_metrics`.",
		Attributes: map[string]schema.Attribute{
			"topic":     schema.StringAttribute{Optional: true, Validators: []validator.String{shared.TopicName}, MarkdownDescription: "Name of a topic. If it does not exist, the plan fails."},
			"broker_id": schema.Int32Attribute{Optional: true, Validators: []validator.Int32{int32validator.AtLeast(0)}, MarkdownDescription: "ID of a live broker."},
			"cluster_default": schema.BoolAttribute{
				Optional: true, Validators: []validator.Bool{boolvalidator.Equals(true)},
				MarkdownDescription: "Whether to read the cluster default: the dynamic configs that all brokers use unless they have their own. Kafka returns only those " +
					"that are set. The only valid value is `true`.",
			},
			"group": schema.StringAttribute{
				Optional: true, Validators: notEmpty, MarkdownDescription: "ID of a consumer group, share group or streams group. Requires Kafka 4.0 or later.",
			},
			"client_metrics": schema.StringAttribute{
				Optional: true, Validators: notEmpty, MarkdownDescription: "Name of a client metrics subscription. Requires Kafka 3.7 or later in KRaft mode.",
			},
			"entries": schema.MapNestedAttribute{
				Computed: true, MarkdownDescription: "Configs, keyed by name.", NestedObject: schema.NestedAttributeObject{Attributes: entryAttributes()},
			},
		},
	}
}

func entryAttributes() map[string]schema.Attribute {
	return map[string]schema.Attribute{
		"value": schema.StringAttribute{Computed: true, MarkdownDescription: "Value in effect. It is null if the config has no value or is sensitive."},
		"source": schema.StringAttribute{
			Computed: true, MarkdownDescription: "Where the value comes from: `dynamic_topic`, `dynamic_broker`, `dynamic_default_broker` (the cluster default), `dynamic_client_metrics`, " +
				"`dynamic_group`, `static_broker` (`server.properties`) or `default`.",
		},
		"type": schema.StringAttribute{
			Computed: true, MarkdownDescription: "Type of the value: `boolean`, `string`, `int`, `short`, `long`, `double`, `list`, `class`, `password` or `unknown`. It is `unknown` before Kafka 2.6.",
		},
		"sensitive":     schema.BoolAttribute{Computed: true, MarkdownDescription: "Whether the value is secret. Brokers do not return such values."},
		"read_only":     schema.BoolAttribute{Computed: true, MarkdownDescription: readOnlyDescription},
		"documentation": schema.StringAttribute{Computed: true, MarkdownDescription: "Kafka's description of the config. It is null before Kafka 2.6."},
		"synonyms": schema.ListNestedAttribute{
			Computed: true, MarkdownDescription: "All values that are set for this config, including the default, in order of precedence. Kafka uses the first one.",
			NestedObject: schema.NestedAttributeObject{Attributes: map[string]schema.Attribute{
				"name":   schema.StringAttribute{Computed: true, MarkdownDescription: "Name of the config at this level. For example, `retention.ms` of a topic is `log.retention.ms` of a broker."},
				"value":  schema.StringAttribute{Computed: true, MarkdownDescription: "Value at this level. It is null if the config is sensitive."},
				"source": schema.StringAttribute{Computed: true, MarkdownDescription: "Where this value comes from, as in `source` of the config."},
			}},
		},
	}
}

func fetchConfigs(ctx context.Context, kafka *kafkaapi.Client, m configsOf) (configsOf, error) {
	_, entity := m.entity()
	opts := kafkaapi.DescribeConfigsOptions{Synonyms: true, Documentation: true}
	found := kafka.ConfirmMissing(ctx, kafka.PrefetchedConfigs(ctx, entity, opts), opts)
	m.Entries = make(map[string]configEntry, len(found.Configs))
	for _, c := range found.Configs {
		m.Entries[c.Name] = entryOf(entity, c)
	}
	return m, kafka.DetectController(ctx, found.Err)
}

func entryOf(e kafkaapi.Entity, c kafkaapi.Config) configEntry {
	entry := configEntry{
		Source: cmp.Or(sourceNames[c.Source], unnamed), Type: cmp.Or(typeNames[c.Type], unnamed), Sensitive: c.Sensitive, ReadOnly: c.ReadOnly,
		Documentation: shared.TextOrNull(c.Documentation), Synonyms: make([]synonym, 0, len(c.Synonyms)),
	}
	if !c.Sensitive && hasValue(e, c) {
		entry.Value = types.StringValue(c.Value)
	}
	for _, s := range c.Synonyms {
		one := synonym{Name: s.Name, Source: cmp.Or(sourceNames[s.Source], unnamed)}
		if !c.Sensitive {
			one.Value = types.StringValue(s.Value)
		}
		entry.Synonyms = append(entry.Synonyms, one)
	}
	return entry
}

// hasValue reports whether a config has a value, which may be an empty text. Only configs of brokers can
// have none. kafkaapi returns an empty text in both cases, but only a value that is empty also
// has a synonym with an empty text.
func hasValue(e kafkaapi.Entity, c kafkaapi.Config) bool {
	return c.Value != "" || e.Type != kafkaapi.EntityBroker || len(c.Synonyms) > 0 && c.Synonyms[0].Value == ""
}

// unnamed stands for a source or a type that a newer Kafka version has added.
const unnamed = "unknown"

// sourceNames are the names in org.apache.kafka.clients.admin.ConfigEntry.ConfigSource in lower case,
// without "_config" at the end.
var sourceNames = map[kafkaapi.Source]string{
	kafkaapi.SourceDynamicTopic: "dynamic_topic", kafkaapi.SourceDynamicBroker: "dynamic_broker",
	kafkaapi.SourceDynamicDefaultBroker: "dynamic_default_broker", kafkaapi.SourceStaticBroker: "static_broker", kafkaapi.SourceDefault: "default",
	kafkaapi.SourceDynamicBrokerLogger: "dynamic_broker_logger", kafkaapi.SourceClientMetrics: "dynamic_client_metrics", kafkaapi.SourceGroup: "dynamic_group",
}

// typeNames are the names in org.apache.kafka.clients.admin.ConfigEntry.ConfigType in lower case.
var typeNames = map[kafkaapi.ValueType]string{
	kafkaapi.TypeBoolean: "boolean", kafkaapi.TypeString: "string", kafkaapi.TypeInt: "int", kafkaapi.TypeShort: "short",
	kafkaapi.TypeLong: "long", kafkaapi.TypeDouble: "double", kafkaapi.TypeList: "list", kafkaapi.TypeClass: "class", kafkaapi.TypePassword: "password",
}

const readOnlyDescription = "Whether Kafka marks the config as read-only. The flag is wrong for some broker configs, so do not rely on it."
