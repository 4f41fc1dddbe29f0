// SPDX-License-Identifier: MPL-2.0

package transport

import (
	"context"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"
)

func TestAClusterHasLiveBrokers(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var info ClusterInfo
		live := 0
		for range rapid.IntRange(0, 5).Draw(t, "brokers") {
			fenced := rapid.Bool().Draw(t, "fenced")
			if !fenced {
				live++
			}
			info.add(rapid.Int32Range(-1, 5).Draw(t, "id"), rapid.String().Draw(t, "host"), rapid.Int32().Draw(t, "port"), rapid.Ptr(rapid.String(), true).Draw(t, "rack"), fenced)
		}
		if err := info.check(); (err == nil) != (live > 0) || len(info.Brokers) != live {
			t.Fatalf("%d live brokers and %v: %+v", live, err, info)
		}
	})
}

// If the bootstrap servers are down, a broker that was slow a moment ago may be the only one that responds.
func TestTheClusterIsDescribedByAvoidedBrokersLast(t *testing.T) {
	c := New(Options{BootstrapServers: []string{"kafka:9092", "kafka-1:9092"}})
	c.known.Fetch = func(context.Context) (ClusterInfo, error) {
		return ClusterInfo{Brokers: []Broker{{Address: "kafka-1:9092"}, {Address: "kafka-2:9092"}, {Address: "kafka-3:9092"}}}, nil
	}
	if _, err := c.Cluster(t.Context(), MaxClusterAge); err != nil {
		t.Fatal(err)
	}
	c.pool("kafka-1:9092").avoided.set(time.Hour)
	c.pool("kafka-2:9092").avoided.set(time.Hour)
	if got, want := c.addresses(), []string{"kafka-3:9092", "kafka:9092", "kafka-1:9092", "kafka-2:9092"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
