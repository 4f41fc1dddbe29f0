// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"maps"
	"slices"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

func TestValueAfterAReset(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		layers []kafkaapi.Synonym
		want   string
		ok     bool
	}{
		"none":         {},
		"only its own": {layers: []kafkaapi.Synonym{{Name: "retention.ms", Value: "1", Source: kafkaapi.SourceDynamicTopic}}},
		"the first below its own": {
			layers: []kafkaapi.Synonym{
				{Name: "retention.ms", Value: "1", Source: kafkaapi.SourceDynamicTopic},
				{Name: "log.retention.ms", Value: "2", Source: kafkaapi.SourceDynamicDefaultBroker},
				{Name: "log.retention.ms", Value: "3", Source: kafkaapi.SourceStaticBroker},
			},
			want: "2", ok: true,
		},
		"hours":    {layers: []kafkaapi.Synonym{{Name: "log.retention.hours", Value: "168", Source: kafkaapi.SourceStaticBroker}}, want: "604800000", ok: true},
		"minutes":  {layers: []kafkaapi.Synonym{{Name: "log.retention.minutes", Value: "5", Source: kafkaapi.SourceStaticBroker}}, want: "300000", ok: true},
		"no limit": {layers: []kafkaapi.Synonym{{Name: "log.retention.hours", Value: "-1", Source: kafkaapi.SourceStaticBroker}}, want: "-1", ok: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if !test.ok {
				test.want = risk.Unknown
			}
			config := kafkaapi.Config{Name: "retention.ms", Source: kafkaapi.SourceDynamicTopic, Synonyms: test.layers}
			layers := layersOf(kafkaapi.EntityConfigs{Entity: kafkaapi.Topic("orders"), Configs: []kafkaapi.Config{config}})
			topic := risk.Inheritance{
				Own:     layers[risk.TopicLevel],
				Brokers: map[int32]risk.Layers{1: layers},
				Planned: risk.Edit{Reset: []string{config.Name}},
			}
			if got := topic.TopicChanges()[0].Will[config.Name]; got != test.want {
				t.Errorf("after a reset it is %q, expected %q", got, test.want)
			}
		})
	}
}

func TestRetentionOf(t *testing.T) {
	t.Parallel()
	broker := func(ms, minutes, hours string) []kafkaapi.Config {
		return []kafkaapi.Config{
			{Name: "log.retention.hours", Value: hours}, {Name: "log.retention.minutes", Value: minutes}, {Name: "log.retention.ms", Value: ms},
		}
	}
	for name, test := range map[string]struct {
		broker []kafkaapi.Config
		want   string
	}{
		"milliseconds win":   {broker: broker("1", "2", "3"), want: "1"},
		"minutes come next":  {broker: broker("", "2", "3"), want: "120000"},
		"hours are the last": {broker: broker("", "", "168"), want: "604800000"},
		"nothing read":       {},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if got := valuesOf(test.broker)["log.retention.ms"]; got != test.want {
				t.Errorf("retention is %q, expected %q", got, test.want)
			}
		})
	}
}

func TestBrokerGetsOnlyTheValuesThatItDoesNotReport(t *testing.T) {
	reported := risk.Layers{risk.StaticLevel: values("retention.ms=1")}
	base := risk.Layers{values("segment.ms=2"), values("retention.ms=3"), values("segment.ms=4"), values("segment.ms=5")}

	got, want := completed(reported, base), risk.Layers{nil, nil, values("segment.ms=4"), values("retention.ms=1 segment.ms=5")}
	if !slices.EqualFunc(got[:], want[:], maps.Equal) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestOnlyAControllerReadsItsOwnUncleanElection(t *testing.T) {
	const key = "unclean.leader.election.enable"
	for roles, counts := range map[string]bool{"broker": false, "broker,controller": true, "": true} {
		layers := layersOf(kafkaapi.EntityConfigs{Entity: kafkaapi.BrokerEntity(1), Configs: []kafkaapi.Config{
			{Name: "process.roles", Value: roles}, {Name: key, Value: "true", Source: kafkaapi.SourceDynamicBroker},
		}})
		if layers.Has(key) != counts {
			t.Errorf("With the roles %q, the layers are %v", roles, layers)
		}
	}
}
