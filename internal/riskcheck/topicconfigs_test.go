// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

const retentionBegins = "The retention begins to apply, and deletes even the newest record of a key."

func TestLossesOfATopic(t *testing.T) {
	t.Parallel()
	own := func(name, value, inherited string) kafkaapi.Config {
		return kafkaapi.Config{Name: name, Value: value, Source: kafkaapi.SourceDynamicTopic, Synonyms: []kafkaapi.Synonym{
			{Name: name, Value: value, Source: kafkaapi.SourceDynamicTopic}, {Name: name, Value: inherited, Source: kafkaapi.SourceDefault},
		}}
	}
	atDefault := func(name, value string) kafkaapi.Config { return kafkaapi.Config{Name: name, Value: value} }
	aloneWith := func(name, value string) kafkaapi.Config {
		return kafkaapi.Config{
			Name: name, Value: value, Source: kafkaapi.SourceDynamicTopic, Synonyms: []kafkaapi.Synonym{{Name: name, Value: value, Source: kafkaapi.SourceDynamicTopic}},
		}
	}
	const compaction = "Kafka deletes all but the newest record of each key and all records without a key, and rejects new records without a key."
	deletes := []kafkaapi.Config{atDefault("cleanup.policy", "delete"), own("retention.ms", "2000", "1000"), atDefault("retention.bytes", "-1")}
	compacts := []kafkaapi.Config{own("cleanup.policy", "compact", "delete"), own("retention.ms", "2000", "1000"), atDefault("retention.bytes", "-1")}
	tiered := []kafkaapi.Config{own("remote.storage.enable", "true", "false")}
	for name, test := range map[string]struct {
		before []kafkaapi.Config
		change configset.Change
		hidden []string
		want   []string
	}{
		"nothing changes":  {before: deletes},
		"retention falls":  {before: deletes, change: configset.Change{Set: map[string]string{"retention.ms": " 500 "}}, want: []string{"retention.ms: 2 seconds -> 500 milliseconds."}},
		"retention rises":  {before: deletes, change: configset.Change{Set: map[string]string{"retention.ms": "5000"}}},
		"limit removed":    {before: deletes, change: configset.Change{Set: map[string]string{"retention.ms": "-1"}}},
		"limit added":      {before: deletes, change: configset.Change{Set: map[string]string{"retention.bytes": "9"}}, want: []string{"retention.bytes: unlimited -> 9 B. Kafka deletes the oldest records of each partition that is larger."}},
		"a reset inherits": {before: deletes, change: configset.Change{Delete: []string{"retention.ms"}}, want: []string{"retention.ms: 2 seconds -> 1 second."}},
		"a reset inherits a value that could not be read": {
			before: []kafkaapi.Config{atDefault("cleanup.policy", "delete"), aloneWith("retention.ms", "2000")},
			change: configset.Change{Delete: []string{"retention.ms"}},
			want:   []string{"retention.ms: 2 seconds -> (not known yet)."},
		},
		"a compacted topic does not delete by retention": {before: compacts, change: configset.Change{Set: map[string]string{"retention.ms": "500"}}},
		"compaction ends": {
			before: compacts, change: configset.Change{Delete: []string{"cleanup.policy"}},
			want: []string{"cleanup.policy: compact -> delete. Compaction ends, and the retention deletes even the newest record of a key."},
		},
		"compaction replaces deletion": {
			before: deletes, change: configset.Change{Set: map[string]string{"cleanup.policy": "compact"}},
			want: []string{"cleanup.policy: delete -> compact. " + compaction},
		},
		"a reset inherits compaction": {
			before: []kafkaapi.Config{own("cleanup.policy", "delete", "compact")}, change: configset.Change{Delete: []string{"cleanup.policy"}},
			want: []string{"cleanup.policy: delete -> compact. " + compaction},
		},
		"a reset inherits a policy that could not be read": {
			before: []kafkaapi.Config{aloneWith("cleanup.policy", "delete")}, change: configset.Change{Delete: []string{"cleanup.policy"}},
			want: []string{"cleanup.policy: delete -> (not known yet). " + compaction},
		},
		"deletion joins compaction": {
			before: compacts, change: configset.Change{Set: map[string]string{"cleanup.policy": "compact , delete"}},
			want: []string{"cleanup.policy: compact -> compact , delete. " + retentionBegins},
		},
		"tiered storage ends": {
			before: append(tiered, atDefault("remote.log.delete.on.disable", "false")),
			change: configset.Change{Delete: []string{"remote.storage.enable"}, Set: map[string]string{"remote.log.delete.on.disable": "true"}},
			want:   []string{"remote.storage.enable: true -> false, remote.log.delete.on.disable: false -> true. Kafka deletes all records in tiered storage."},
		},
		"tiered storage ends, and its records stay": {
			before: append(tiered, atDefault("remote.log.delete.on.disable", "false")), change: configset.Change{Set: map[string]string{"remote.storage.enable": "false"}},
		},
		"tiered storage ends before Kafka 3.9": {
			before: []kafkaapi.Config{aloneWith("remote.storage.enable", "true")}, change: configset.Change{Delete: []string{"remote.storage.enable"}},
			want: []string{"remote.storage.enable: true -> false. Consumers lose the records that are only in tiered storage, so keep it enabled. " +
				"To stop only the copying, you need Kafka 3.9 or later with KRaft."},
		},
		"tiered storage ends with capitals": {
			before: append(tiered, atDefault("remote.log.delete.on.disable", "false")),
			change: configset.Change{Set: map[string]string{"remote.storage.enable": "False", "remote.log.delete.on.disable": "True"}},
			want:   []string{"remote.storage.enable: true -> False, remote.log.delete.on.disable: false -> True. Kafka deletes all records in tiered storage."},
		},
		"tiered storage stays with capitals": {
			before: append(tiered, atDefault("remote.log.delete.on.disable", "true")),
			change: configset.Change{Set: map[string]string{"remote.storage.enable": "TRUE"}},
		},
		"brokers trim control characters": {
			before: deletes,
			change: configset.Change{Set: map[string]string{"retention.ms": "500\x00"}},
			want:   []string{"retention.ms: 2 seconds -> 500 milliseconds."},
		},
		"tiered storage begins": {
			before: []kafkaapi.Config{atDefault("remote.storage.enable", "false"), own("remote.log.delete.on.disable", "true", "false")},
			change: configset.Change{Set: map[string]string{"remote.storage.enable": "true"}},
		},
		"brokers reject values that are not numbers": {before: deletes, change: configset.Change{Set: map[string]string{"retention.ms": "sixty"}}},
		"values of a sensitive config are not shown": {
			before: deletes, change: configset.Change{Set: map[string]string{"retention.ms": "500"}}, hidden: []string{"retention.ms"},
			want: []string{"retention.ms: (sensitive value) -> (sensitive value)."},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			edit := Configs{Entity: kafkaapi.Topic("orders"), Change: test.change, Hidden: test.hidden}.edit()
			layers := layersOf(kafkaapi.EntityConfigs{Entity: kafkaapi.Topic("orders"), Configs: test.before})
			inheritance := risk.Inheritance{Own: layers[risk.TopicLevel], Brokers: map[int32]risk.Layers{1: layers}, Planned: edit}
			if got := inheritance.Loss().Causes(); got != strings.Join(test.want, "\n") {
				t.Errorf("losses are %q, expected %q", got, test.want)
			}
		})
	}
}
