// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"slices"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

func TestLimit(t *testing.T) {
	t.Parallel()
	ascending := []string{NotRead, "0", " 5 ", "0010", "86400000", "-1"}
	if !slices.IsSortedFunc(ascending, func(a, b string) int {
		if limit(a) < limit(b) {
			return -1
		}
		return 1
	}) {
		t.Errorf("%q are not in ascending order", ascending)
	}
	for _, text := range []string{"-2", "", "ten", "${file:/f:k}"} {
		if limit(text) != limit("-1") {
			t.Errorf("%q is a limit", text)
		}
	}
}

func TestDeletes(t *testing.T) {
	t.Parallel()
	for policy, want := range map[string]bool{"delete": true, "compact": false, "compact,delete": true, "compact , delete": true, "": false, "deleted": false} {
		if got := Deletes(policy); got != want {
			t.Errorf("%q deletes: %t, want %t", policy, got, want)
		}
	}
}

func TestDifference(t *testing.T) {
	t.Parallel()
	lower := []Retention{{Was: map[string]string{"retention.ms": "2"}, Will: map[string]string{"retention.ms": "1"}}}
	if got := Losses(lower, []string{"other"}); !slices.Equal(got, []string{"retention.ms: 2 -> 1"}) {
		t.Error(got)
	}
	if got := Losses(lower, []string{"retention.ms"}); !slices.Equal(got, []string{"retention.ms: (sensitive value) -> (sensitive value)"}) {
		t.Error(got)
	}
}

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
				test.want = NotRead
			}
			config := kafkaapi.Config{Name: "retention.ms", Source: kafkaapi.SourceDynamicTopic, Synonyms: test.layers}
			if got := After(config, configset.Change{Delete: []string{"retention.ms"}}, kafkaapi.SourceDynamicTopic); got != test.want {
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
			if got, ok := RetentionOf(test.broker); got != test.want || ok != (test.want != "") {
				t.Errorf("retention is %q, %t, expected %q", got, ok, test.want)
			}
		})
	}
}
