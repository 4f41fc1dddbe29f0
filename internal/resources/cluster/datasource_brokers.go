// SPDX-License-Identifier: MPL-2.0

package cluster

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/hashicorp/terraform-plugin-framework/datasource"
	"github.com/hashicorp/terraform-plugin-framework/datasource/schema"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
)

type brokers struct {
	Brokers []brokerWithDirs `tfsdk:"brokers"`
}

type brokerWithDirs struct {
	broker
	Fenced   types.Bool  `tfsdk:"fenced"`
	Cordoned types.Bool  `tfsdk:"cordoned"`
	Replicas types.Int64 `tfsdk:"replica_count"`
	Leaders  types.Int64 `tfsdk:"leader_count"`
	LogDirs  []logDir    `tfsdk:"log_dirs"`
}

type logDir struct {
	Path        types.String `tfsdk:"path"`
	TotalBytes  types.Int64  `tfsdk:"total_bytes"`
	UsableBytes types.Int64  `tfsdk:"usable_bytes"`
	SizeBytes   types.Int64  `tfsdk:"size_bytes"`
	Cordoned    types.Bool   `tfsdk:"cordoned"`
	Error       types.String `tfsdk:"error"`
}

// NewBrokers returns the data source kafka_brokers.
func NewBrokers() datasource.DataSource {
	return &shared.DataSource[brokers]{TypeName: "kafka_brokers", Definition: brokersSchema, Name: func(brokers) string { return "the brokers" }, Fetch: fetchBrokers}
}

// brokersSchema returns the attributes of brokers and their log directories.
func brokersSchema() schema.Schema {
	all := brokerAttributes()
	all["fenced"] = schema.BoolAttribute{
		Computed: true, MarkdownDescription: "Whether the broker is registered but down. Before Kafka 4.0, brokers that are down are missing from the list instead.",
	}
	all["cordoned"] = schema.BoolAttribute{
		Computed: true,
		MarkdownDescription: "Whether all online log directories are cordoned, so that the broker gets no new replicas. " +
			"It is `false` before Kafka 4.3 and if the broker is down.",
	}
	all["replica_count"] = schema.Int64Attribute{
		Computed: true,
		MarkdownDescription: "Number of replicas on the broker, including those of internal topics and of topics that the principal " +
			"may not describe. If the broker or one of its log directories is down, it is null without `DESCRIBE` on all topics.",
	}
	all["leader_count"] = schema.Int64Attribute{
		Computed:            true,
		MarkdownDescription: "Number of partitions that the broker leads, among the topics that the principal may describe.",
	}
	all["log_dirs"] = schema.ListNestedAttribute{
		Computed: true, MarkdownDescription: "Log directories of the broker, sorted by path. The list is empty if the broker is down.",
		NestedObject: schema.NestedAttributeObject{Attributes: map[string]schema.Attribute{
			"path":         schema.StringAttribute{Computed: true, MarkdownDescription: "Path of the directory on the broker."},
			"total_bytes":  schema.Int64Attribute{Computed: true, MarkdownDescription: "Size of the volume in bytes. It is null before Kafka 3.3 and if the directory is offline."},
			"usable_bytes": schema.Int64Attribute{Computed: true, MarkdownDescription: "Free space of the volume in bytes. It is null before Kafka 3.3 and if the directory is offline."},
			"size_bytes":   schema.Int64Attribute{Computed: true, MarkdownDescription: "Size of all replicas in the directory in bytes. It is null if the directory is offline."},
			"error":        schema.StringAttribute{Computed: true, MarkdownDescription: "Why the directory is offline. It is null if the directory is online."},
			"cordoned": schema.BoolAttribute{
				Computed:            true,
				MarkdownDescription: "Whether the directory is in `cordoned.log.dirs`, so that it gets no new replicas.",
			},
		}},
	}
	return schema.Schema{
		MarkdownDescription: "Reads all brokers with their log directories and disk space.",
		Attributes: map[string]schema.Attribute{
			"brokers": schema.ListNestedAttribute{Computed: true, MarkdownDescription: "Brokers, sorted by their ID.", NestedObject: schema.NestedAttributeObject{Attributes: all}},
		},
	}
}

func fetchBrokers(ctx context.Context, kafka *kafkaapi.Client, m brokers) (brokers, error) {
	all, _, err := kafka.CachedBrokers(ctx)
	if err != nil {
		return m, err
	}

	s := overview.Snapshot{Brokers: all}
	if s.Topics, err = kafka.AllTopics(ctx); err != nil {
		return m, err
	}

	s.LogDirs = kafka.DescribeAllReplicas(ctx, s.LiveBrokers())
	dirs := map[int32]kafkaapi.BrokerLogDirs{}
	for _, response := range s.LogDirs {
		// A broker may have stopped since it was listed.
		if response.Err != nil && !errors.Is(response.Err, kafkaapi.ErrBrokerUnavailable) {
			return m, response.Err
		}
		dirs[response.Broker] = response
	}

	loads := s.Loads()
	describesAll := sync.OnceValue(func() bool { return kafka.CheckDescribesAllTopics(ctx, s.UnlistedTopics()) == nil })
	for _, b := range all {
		replicas := types.Int64Null()
		if areOnline(dirs[b.ID].Dirs) || describesAll() {
			replicas = types.Int64Value(int64(loads[b.ID].Replicas))
		}

		m.Brokers = append(m.Brokers, brokerWithDirs{
			broker:   brokerOf(b),
			Fenced:   types.BoolValue(b.Fenced),
			Cordoned: types.BoolValue(dirs[b.ID].IsCordoned()),
			Replicas: replicas,
			Leaders:  types.Int64Value(int64(loads[b.ID].Leaders)),
			LogDirs:  logDirsOf(dirs[b.ID].Dirs),
		})
	}
	return m, nil
}

// areOnline reports whether the directories show all replicas of their broker.
func areOnline(dirs []kafkaapi.LogDir) bool {
	return len(dirs) > 0 && !slices.ContainsFunc(dirs, func(d kafkaapi.LogDir) bool { return d.Err != nil })
}

func logDirsOf(all []kafkaapi.LogDir) []logDir {
	dirs := make([]logDir, 0, len(all))
	for _, d := range all {
		dir := logDir{Path: types.StringValue(d.Path), Cordoned: types.BoolValue(d.Cordoned)}
		if d.TotalBytes >= 0 {
			dir.TotalBytes, dir.UsableBytes = types.Int64Value(d.TotalBytes), types.Int64Value(d.UsableBytes)
		}
		if d.Err != nil {
			dir.Error = types.StringValue(d.Err.Error())
		} else {
			dir.SizeBytes = types.Int64Value(d.Size())
		}
		dirs = append(dirs, dir)
	}
	slices.SortFunc(dirs, func(a, b logDir) int { return cmp.Compare(a.Path.ValueString(), b.Path.ValueString()) })
	return dirs
}
