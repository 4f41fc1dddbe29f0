// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-log/tflog"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
)

// topicRules has the checks that only topics need.
type topicRules struct{ Defaults }

// TopicRules returns the rules for the configs of topics.
func TopicRules(run *shared.Run) Rules { return topicRules{Defaults{Run: run}} }

// Unmanaged returns the throttles of reassignments.
func (topicRules) Unmanaged(context.Context, kafkaapi.Entity) (configset.Unmanaged, error) {
	return configset.Unmanaged{Keys: kafkaapi.ThrottledReplicasKeys()}, nil
}

// Inspect warns of data that a change may delete, and of a min.insync.replicas above the replica count.
func (r topicRules) Inspect(ctx context.Context, planned Planned) diag.Diagnostics {
	diags := r.dataLoss(ctx, planned)
	if text, ok := planned.Change.Set[MinInSyncReplicas]; ok {
		diags.Append(r.tooFewReplicas(ctx, planned, text)...)
	}
	return diags
}

// tooFewReplicas warns if a partition has fewer replicas than min.insync.replicas.
func (r topicRules) tooFewReplicas(ctx context.Context, planned Planned, minimum string) diag.Diagnostics {
	wanted, isNumber := configset.Integer(minimum)
	if !isNumber || wanted <= 1 {
		return nil // brokers reject text that is not a number, and every partition has one replica
	}
	topic := planned.Entity.Name
	description := r.Run.Kafka.DescribeTopics(ctx, []string{topic})[0]
	if description.Err != nil {
		tflog.Debug(ctx, "replica count not known", map[string]any{"topic": topic, "error": description.Err.Error()})
		return nil
	}
	for _, partition := range description.Partitions {
		if replicas := max(len(partition.Replicas), planned.Replicas); int64(replicas) < wanted {
			return diag.Diagnostics{BelowMinInSync(topic, int(wanted), partition.Partition, replicas)}
		}
	}
	return nil
}

// dataLoss warns if the change lets Kafka delete records of the topic.
func (r topicRules) dataLoss(ctx context.Context, planned Planned) diag.Diagnostics {
	if !planned.ChangesRetention() {
		return nil
	}
	keys := append(RetentionKeys(), RemoteStorage, DeletesRemote)
	described := r.Run.Kafka.PrefetchedConfigs(ctx, planned.Entity, kafkaapi.DescribeConfigsOptions{Synonyms: true, Keys: keys})
	if errors.Is(described.Err, kafkaapi.ErrUnknownTopic) {
		return nil
	}
	if described.Err != nil {
		return WarnRetentionUnread(planned, described.Err)
	}
	change := retention(described.Configs, planned.Change)
	if change.Will[RetentionMs] == NotRead {
		change.Will[RetentionMs] = r.inheritedRetention(ctx, planned.Entity.Name)
	}
	return WarnDataLoss(planned, "", []Retention{change})
}

// retention returns the values before and after a change. The retention counts only if Kafka deletes
// records by age and size after it.
func retention(described []kafkaapi.Config, change configset.Change) Retention {
	r := Retention{Was: map[string]string{}, Will: map[string]string{}}
	for _, key := range RetentionKeys() {
		if c, ok := kafkaapi.FindConfig(described, key); ok && (key == CleanupPolicy || Deletes(r.Will[CleanupPolicy])) {
			r.Was[key], r.Will[key] = c.Value, After(c, change, kafkaapi.SourceDynamicTopic)
		}
	}
	remote, _ := kafkaapi.FindConfig(described, RemoteStorage)
	deletes, _ := kafkaapi.FindConfig(described, DeletesRemote)
	if configset.IsTrue(After(deletes, change, kafkaapi.SourceDynamicTopic)) {
		r.Was[remote.Name], r.Will[remote.Name] = remote.Value, After(remote, change, kafkaapi.SourceDynamicTopic)
	}
	return r
}

// inheritedRetention returns the retention.ms of topics that have none of their own, from a broker that leads
// the topic, or [NotRead]. Each broker is asked once: the plan that destroys a thousand topics sends
// three requests.
func (r topicRules) inheritedRetention(ctx context.Context, topic string) string {
	partitions := r.Run.Kafka.DescribeTopics(ctx, []string{topic})[0].Partitions
	i := slices.IndexFunc(partitions, func(p kafkaapi.PartitionDescription) bool { return p.Leader >= 0 })
	if i < 0 {
		return NotRead
	}
	leader := partitions[i].Leader
	value, err := shared.CallOnce(r.Run, fmt.Sprintf("retention at broker %d", leader), func() (string, error) {
		found := r.Run.Kafka.DescribeConfigs(ctx, []kafkaapi.Entity{kafkaapi.BrokerEntity(leader)}, kafkaapi.DescribeConfigsOptions{Keys: RetentionSettings})[0]
		value, _ := RetentionOf(found.Configs)
		return value, found.Err
	})
	if err != nil || value == "" {
		return NotRead
	}
	return value
}
