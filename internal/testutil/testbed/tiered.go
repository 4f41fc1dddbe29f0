// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
)

// tieringTimeout is enough for a thousand partitions on a busy machine.
const tieringTimeout = 5 * time.Minute

// withTieredStorage adds the properties of Options.Tiered, unless ServerProperties has them. The threads and the queue
// for remote reads keep Kafka's defaults.
func (o Options) withTieredStorage(jar, dir string) Options {
	if !o.Tiered {
		return o
	}

	properties := map[string]string{
		"remote.log.storage.system.enable":      "true",
		"remote.log.storage.manager.class.name": "io.github.kafkalayout.testbed.DirectoryStorage",
		"remote.log.storage.manager.class.path": jar,
		"rsm.config.dir":                        filepath.Join(dir, "remote"),
		"rsm.config.latency.ms":                 "10",

		"remote.log.metadata.manager.listener.name":                "INTERNAL",
		"rlmm.config.remote.log.metadata.topic.num.partitions":     "1",
		"rlmm.config.remote.log.metadata.topic.replication.factor": strconv.Itoa(min(o.Brokers, composeNodes)),
		"rlmm.config.remote.log.metadata.topic.min.isr":            "1",

		"remote.log.manager.task.interval.ms": "1000",
		"log.retention.check.interval.ms":     "1000",
		"log.initial.task.delay.ms":           "1000",
	}
	maps.Copy(properties, o.ServerProperties)
	o.ServerProperties = properties
	return o
}

// WaitLocalStart waits until the records before an offset are only in tiered storage, on the leaders of all partitions
// of the topics.
func (c *Cluster) WaitLocalStart(t testing.TB, offset int64, topics ...string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), tieringTimeout)
	defer cancel()

	admin := c.Admin(t)
	err := poll(ctx, func() error {
		starts, err := admin.ListLocalLogStartOffsets(ctx, topics...)
		if err = errors.Join(err, starts.Error()); err != nil {
			return err
		}
		starts.Each(func(start kadm.ListedOffset) {
			if start.Offset < offset {
				err = fmt.Errorf("the local log of %s-%d begins at %d", start.Topic, start.Partition, start.Offset)
			}
		})
		return err
	})
	if err != nil {
		t.Fatalf("Wait for tiered storage: %v", err)
	}
}
