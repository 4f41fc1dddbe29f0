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

// SnapshotBytes is the value of metadata.log.max.record.bytes.between.snapshots that [Cluster.WriteSnapshot] needs.
// A small test writes less metadata, so it gets no other snapshot.
const SnapshotBytes = 30_000

// WriteSnapshot returns when the running brokers have a new snapshot of the KRaft metadata. Kafka has no request
// for that, so it creates a topic with a config of [SnapshotBytes]. The brokers must have one log directory.
func (c *Cluster) WriteSnapshot(t testing.TB) {
	t.Helper()
	snapshots := func(b Broker) []string {
		found, _ := filepath.Glob(filepath.Join(dataDir(c.dir, b.ID), "__cluster_metadata-0", "*.checkpoint"))
		return found
	}
	before := map[int][]string{}
	for _, b := range c.RunningBrokers() {
		before[b.ID] = snapshots(b)
	}

	replica := strings.Repeat("0", SnapshotBytes) + ":0"
	c.CreateTopic(t, UniqueName(t), 1, 1, map[string]string{"leader.replication.throttled.replicas": replica})

	c.EachBroker(t, "a new snapshot", func(context.Context, *kgo.Broker) error {
		if slices.ContainsFunc(c.RunningBrokers(), func(b Broker) bool { return slices.Equal(snapshots(b), before[b.ID]) }) {
			return errors.New("a broker has only its former snapshots")
		}
		return nil
	})
}
