// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

const cleanupPolicy, retentionMs, retentionBytes = "log.cleanup.policy", "log.retention.ms", "log.retention.bytes"

type described = []kafkaapi.EntityConfigs

// layered is a config with its layers, the topmost first.
func layered(name string, layers ...kafkaapi.Synonym) kafkaapi.Config {
	c := kafkaapi.Config{Name: name, Source: kafkaapi.SourceDefault, Synonyms: layers}
	if len(layers) > 0 && layers[0].Name == name {
		c.Value, c.Source = layers[0].Value, layers[0].Source
	}
	return c
}

func layer(name, value string, source kafkaapi.Source) kafkaapi.Synonym {
	return kafkaapi.Synonym{Name: name, Value: value, Source: source}
}

func TestLossesOfBrokers(t *testing.T) {
	t.Parallel()
	const own, whole, static = kafkaapi.SourceDynamicBroker, kafkaapi.SourceDynamicDefaultBroker, kafkaapi.SourceDefault
	hours := layer("log.retention.hours", "168", static)
	others := []kafkaapi.Config{
		layered("log.cleanup.policy", layer("log.cleanup.policy", "compact", static)), layered("log.retention.bytes", layer("log.retention.bytes", "-1", static)),
		{Name: "log.retention.minutes"}, {Name: "log.retention.hours", Value: "168"},
	}
	broker := func(id int32, retention kafkaapi.Config) kafkaapi.EntityConfigs {
		return kafkaapi.EntityConfigs{Entity: kafkaapi.BrokerEntity(id), Configs: append([]kafkaapi.Config{retention}, others...)}
	}
	bare := broker(1, layered(retentionMs, hours))
	inherits := broker(2, layered(retentionMs, layer(retentionMs, "900000000", whole), hours))
	has := broker(3, layered(retentionMs, layer(retentionMs, "1036800000", own), layer(retentionMs, "900000000", whole), hours))
	alone := broker(4, layered(retentionMs, layer(retentionMs, "1036800000", own)))
	deleting := kafkaapi.EntityConfigs{Entity: kafkaapi.BrokerEntity(5), Configs: []kafkaapi.Config{layered(cleanupPolicy, layer(cleanupPolicy, "delete", static))}}
	const compaction = "Kafka deletes all but the newest record of each key and all records without a key, and rejects new records without a key."
	set := func(key, value string) configset.Change { return configset.Change{Set: map[string]string{key: value}} }
	reset := configset.Change{Delete: []string{retentionMs}}

	for name, test := range map[string]struct {
		entity  kafkaapi.Entity
		change  configset.Change
		brokers described
		hidden  []string
		want    []string
	}{
		"another key":                    {bare.Entity, set("log.segment.bytes", "1"), described{bare}, nil, nil},
		"below the hours of the default": {bare.Entity, set(retentionMs, " 1000 "), described{bare}, nil, []string{"log.retention.ms: 7 days -> 1 second (broker 1)."}},
		"raised":                         {bare.Entity, set(retentionMs, "604800001"), described{bare}, nil, nil},
		"the same in another unit":       {bare.Entity, set(retentionMs, "604800000"), described{bare}, nil, nil},
		"limit removed":                  {bare.Entity, set(retentionMs, "-1"), described{bare}, nil, nil},
		"size limit added":               {bare.Entity, set(retentionBytes, "9"), described{bare}, nil, []string{"log.retention.bytes: unlimited -> 9 B (broker 1). Kafka deletes the oldest records of each partition that is larger."}},
		"deletion joins compaction":      {bare.Entity, set(cleanupPolicy, "compact,delete"), described{bare}, nil, []string{"log.cleanup.policy: compact -> compact,delete (broker 1). " + retentionBegins}},
		"compaction joins deletion": {
			deleting.Entity, set(cleanupPolicy, "delete,compact"), described{deleting}, nil, []string{"log.cleanup.policy: delete -> delete,compact (broker 5). " + compaction},
		},
		"the default compacts": {
			kafkaapi.ClusterDefault(), set(cleanupPolicy, "compact"), described{bare, deleting}, nil,
			[]string{"log.cleanup.policy: delete -> compact (broker 5). " + compaction},
		},
		"on one broker":                           {has.Entity, set(retentionMs, "950400000"), described{bare, inherits, has}, nil, []string{"log.retention.ms: 12 days -> 11 days (broker 3)."}},
		"reset to the cluster default":            {has.Entity, reset, described{has}, nil, []string{"log.retention.ms: 12 days -> 10 days 10 hours (broker 3)."}},
		"reset to a value that could not be read": {alone.Entity, reset, described{alone}, nil, []string{"log.retention.ms: 12 days -> (not known yet) (broker 4)."}},
		"reset of a config that is not set":       {inherits.Entity, reset, described{inherits}, nil, nil},
		"hidden":                                  {bare.Entity, set(retentionMs, "1000"), described{bare}, []string{retentionMs}, []string{"log.retention.ms: (sensitive value) -> (sensitive value) (broker 1)."}},
		"not a number":                            {bare.Entity, set(retentionMs, "week"), described{bare}, nil, nil},
		"the default, where no broker has its own": {
			kafkaapi.ClusterDefault(), set(retentionMs, "1000"), described{bare, inherits, has}, nil,
			[]string{"log.retention.ms: 7 days -> 1 second (broker 1).", "log.retention.ms: 10 days 10 hours -> 1 second (broker 2)."},
		},
		"the default's difference once": {
			kafkaapi.ClusterDefault(), set(retentionBytes, "5"), described{bare, inherits, has}, nil,
			[]string{"log.retention.bytes: unlimited -> 5 B (broker 1, broker 2, broker 3). Kafka deletes the oldest records of each partition that is larger."},
		},
		"the default, overridden by every broker": {kafkaapi.ClusterDefault(), set(retentionMs, "1000"), described{has, alone}, nil, nil},
		"the default, reset":                      {kafkaapi.ClusterDefault(), reset, described{bare, inherits, has}, nil, []string{"log.retention.ms: 10 days 10 hours -> 7 days (broker 2)."}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			change := BrokerConfigs{Entity: test.entity, Change: test.change, Hidden: test.hidden}
			for _, broker := range test.brokers {
				change.Brokers = append(change.Brokers, Broker{EntityConfigs: broker})
			}
			change.record(newCluster().facts())

			got := change.inheritance.DefaultLoss().Causes()
			if got != strings.Join(test.want, "\n") {
				t.Errorf("losses are %q, expected %q", got, test.want)
			}
		})
	}
}
