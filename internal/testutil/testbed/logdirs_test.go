// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

// One cluster like production serves several tests, because each fault can be repaired.
func TestProductionCluster(t *testing.T) {
	for _, version := range []string{DefaultVersion, "3.7.2"} {
		t.Run(version, func(t *testing.T) {
			o := ProductionOptions
			o.Version, o.Brokers = version, 2
			c := Own(t, o)
			topic := c.UniqueTopic(t, 2, 2)
			c.Produce(t, topic, 2, 1)

			t.Run("failed directory", func(t *testing.T) { checkFailedLogDir(t, c, topic) })
			t.Run("out of sync", func(t *testing.T) { checkHeldOutOfSync(t, c, topic) })

			// A fast machine gets here before the first snapshot is due.
			c.EachBroker(t, "a snapshot", func(context.Context, *kgo.Broker) error {
				if snapshots, _ := filepath.Glob(filepath.Join(dataDir(c.dir, 1), "metadata", "*", "*.checkpoint")); len(snapshots) == 0 {
					return errors.New("broker 1 has no snapshot in its metadata directory")
				}
				return nil
			})
		})
	}
}

func checkFailedLogDir(t *testing.T, c *Cluster, topic string) {
	other := c.LogDirOf(t, 2, topic, 1)
	failed := c.FailLogDir(t, 2, topic, 0)
	if failed == other {
		t.Fatalf("both partitions are in %s", failed)
	}
	c.WaitOutOfSync(t, 2, topic, 0)
	checkInSync(t, c, topic, 1, 1, 2)

	c.Repair(t, 2)
	checkInSync(t, c, topic, 0, 1, 2)
	if got := c.LogDirOf(t, 2, topic, 0); got != failed {
		t.Errorf("after the repair, the replica is in %s, want %s", got, failed)
	}
}

func checkHeldOutOfSync(t *testing.T, c *Cluster, topic string) {
	c.HoldOutOfSync(t, 2)
	c.LogDirOf(t, 2, topic, 0) // the replica is online

	// A broker that could fetch would be in sync by the time that it serves a new topic.
	c.Produce(t, c.UniqueTopic(t, 2, 1), 2, 1)
	c.Produce(t, topic, 2, 1)
	checkInSync(t, c, topic, 0, 1)
	checkInSync(t, c, topic, 1, 1)

	c.Repair(t, 2)
	checkInSync(t, c, topic, 0, 1, 2)
}

func checkInSync(t *testing.T, c *Cluster, topic string, partition int32, want ...int32) {
	t.Helper()
	topics, err := c.Admin(t).ListTopics(t.Context(), topic)
	if err != nil {
		t.Fatal(err)
	}
	if got := slices.Sorted(slices.Values(topics[topic].Partitions[partition].ISR)); !slices.Equal(got, want) {
		t.Errorf("partition %d has %v in sync, want %v", partition, got, want)
	}
}

func TestLogDirsThatCannotStart(t *testing.T) {
	for want, o := range map[string]Options{
		"-1 log directories": {LogDirs: -1},
		"need Kafka 3.7":     {LogDirs: 2, Version: "3.6.2"},
	} {
		if _, err := o.withDefaults(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: got %v, want an error with %q", o, err, want)
		}
	}
}
