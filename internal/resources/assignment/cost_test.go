// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
)

func TestLongMoveNamesTheStatusCommand(t *testing.T) {
	for _, tt := range []struct {
		bytes, rate int64
		want        bool
	}{{1 << 20, 0, false}, {1 << 20, 1 << 20, false}, {1 << 20, 1 << 10, true}, {1 << 30, 0, true}} {
		if got := progressHint(tt.bytes, tt.rate); strings.Contains(got, "status -watch") != tt.want {
			t.Errorf("%d bytes at %d: %q", tt.bytes, tt.rate, got)
		}
	}
}

func TestCopyOfEmptyPartitionsHasNoEstimate(t *testing.T) {
	got := throttleText(reassign.Preview{Replicas: 1, Flows: map[int32]reassign.Flow{1: {}, 2: {}}}, 10_000_000, nil)

	if want := "The throttle is 9.5 MiB per second (10 MB/s) for each broker."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// The slowest broker in one direction determines the estimated time, at the rate that applies to
// it. The text also has the rate in MB/s, because a value of ten bytes is often meant as ten
// megabytes.
func TestEstimateDependsOnTheSlowestBroker(t *testing.T) {
	const mega = 1_000_000
	cost := reassign.Preview{Flows: map[int32]reassign.Flow{1: {Out: 500 * mega}, 2: {In: 300 * mega}, 3: {In: 200 * mega, Out: 40 * mega}}}
	for _, tt := range []struct {
		name       string
		configured int64
		limits     map[int32]throttle.Limits
		want       []string
		not        string
	}{
		{"slowest broker", 10 * mega, nil, []string{"9.5 MiB per second (10 MB/s)", "at least 50s."}, "already has"},
		{
			"rate of an operator", 10 * mega, map[int32]throttle.Limits{1: {In: 10 * mega, Out: 10 * mega}, 2: {In: 2 * mega, Out: 10 * mega, Others: true}},
			[]string{"(2000000 bytes per second) on broker 2, this takes at least 2m30s.", "Broker 2 already has a rate, which applies instead: in 2.0 MB/s (2000000 bytes per second)"}, "Broker 1",
		},
		{"bytes instead of megabytes", 10, nil, []string{"10 B per second (0.00001 MB/s)", "at least 13888h53m20s."}, ""},
		{"years", 1, map[int32]throttle.Limits{1: {Out: 1}}, []string{"at least 138888h53m20s."}, ""},
	} {
		got := throttleText(cost, tt.configured, tt.limits)
		for _, want := range tt.want {
			if !strings.Contains(got, want) {
				t.Errorf("%s: it does not say %q: %s", tt.name, want, got)
			}
		}
		if tt.not != "" && strings.Contains(got, tt.not) {
			t.Errorf("%s: it says %q: %s", tt.name, tt.not, got)
		}
	}
	for _, tt := range []struct {
		bytes, rate int64
		want        time.Duration
	}{{0, 5, 0}, {5, 0, 0}, {-1, 5, 0}, {1, 1000, time.Second}, {2500, 1000, 3 * time.Second}, {math.MaxInt64, 1, 100 * 365 * 24 * time.Hour}} {
		if got := reassign.CopyTime(tt.bytes, tt.rate); got != tt.want {
			t.Errorf("%d bytes at %d take %s, want %s", tt.bytes, tt.rate, got, tt.want)
		}
	}
}

func TestBrokersHaveBytesOnlyIfTheChangeCopies(t *testing.T) {
	for name, tt := range map[string]struct {
		wanted placement.Assignment
		flows  map[int32]reassign.Flow
		want   string
	}{
		"another leader":  {wanted: placement.Assignment{{2, 1}}, want: "  broker 1: replicas 1 -> 1, leaders 1 -> 0"},
		"more partitions": {wanted: placement.Assignment{{1, 2}, {1, 2}}, want: "  broker 1: replicas 1 -> 2, leaders 1 -> 2"},
		"a copy between others": {
			wanted: placement.Assignment{{2, 3}}, flows: map[int32]reassign.Flow{2: {Out: 5}, 3: {In: 5}},
			want: "  broker 1: 0 B in, 0 B out; replicas 1 -> 0, leaders 1 -> 0",
		},
	} {
		cost := placement.CostOf(placement.Assignment{{1, 2}}, tt.wanted, nil)
		if got := brokerLines(cost, tt.flows); got[0] != tt.want {
			t.Errorf("%s: %q, want %q first", name, got, tt.want)
		}
	}
}
