// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const comesBack = "Removed configs can come back at a restart"

// Each way to remove the last config has the note, on the versions with the fault.
func TestNoteAboutTheLastConfig(t *testing.T) {
	h := newHarness(t)
	short := configs{"log.retention.ms": "86400000"}
	r := h.Create(typeName, ofBroker(1, short))
	h.Empty(r, ofBroker(1, short))

	expectNote := func(name string, p *acctest.Plan, want bool) {
		t.Helper()
		p.Diagnostics.NoErrors(t)
		if got := len(withoutReturning(p.Diagnostics)) < len(p.Diagnostics); got != want {
			t.Errorf("%s has the note: %t, want %t\n%s", name, got, want, p.Diagnostics)
		}
	}
	hasFault := testbed.Has(testbed.ConfigsOfSnapshot)
	expectNote("A destroy", h.Plan(r, nil), hasFault)
	expectNote("An update", h.Plan(r, ofBroker(1, configs{})), hasFault)
	expectNote("A create", h.Accepting("overwrite:broker/1").Plan(h.Resource(typeName), ofBroker(1, configs{})), hasFault)

	h.ChangeConfigs(acctest.Broker(1), acctest.Change{"leader.replication.throttled.rate": "1000000"})
	expectNote("A destroy that leaves a throttle", h.Plan(r, nil), false)
}

func withoutReturning(all acctest.Diagnostics) acctest.Diagnostics {
	return slices.DeleteFunc(slices.Clone(all), func(d acctest.Diagnostic) bool { return d.Summary == comesBack })
}

// A removed retention deletes records after a restart, unless the operator follows either advice of the note.
func TestRemovedRetentionComesBack(t *testing.T) {
	testbed.Needs(t, testbed.ConfigsOfSnapshot)
	properties := maps.Clone(own.Options.ServerProperties)
	properties["metadata.log.max.record.bytes.between.snapshots"] = strconv.Itoa(testbed.SnapshotBytes)
	h := newHarnessOn(t, testbed.Own(t, testbed.Options{Brokers: 1, ServerProperties: properties}))

	short, other := configs{"log.retention.ms": "60000"}, configs{"log.cleaner.threads": "2"}
	r := h.Create(typeName, ofBroker(1, short))
	h.Cluster.WriteSnapshot(t)

	t.Log("Keep one config")
	h.Apply(r, ofBroker(1, other)).None(t)
	h.expectAfterRestart(other, 0)

	t.Log("Ignore the note")
	h.SetUp(r, ofBroker(1, short))
	h.Destroy(r).Warning(t, comesBack).Expect(t, "broker 1", "log.retention.ms: 7 days -> 1 minute")
	h.expectAfterRestart(short, 20)

	t.Log("Wait for the snapshot")
	h.Accepting("overwrite:broker/1").Apply(h.Resource(typeName), ofBroker(1, configs{})).Expect(t, comesBack)
	h.Cluster.WriteSnapshot(t)
	h.expectAfterRestart(configs{}, 0)
}

// expectAfterRestart restarts broker 1. It checks its configs, and how many it deletes of 20 records that are an hour old.
func (h harness) expectAfterRestart(want configs, wantDeleted int64) {
	t := h.t
	t.Helper()
	inherits, expires := h.Cluster.UniqueTopic(t, 1, 1), testbed.UniqueName(t)
	h.Cluster.CreateTopic(t, expires, 1, 1, configs{"retention.ms": "1"})
	if err := h.Cluster.Restart(t.Context(), 1); err != nil {
		t.Fatal(err)
	}

	awaitDeleted := func(topic string, count int64) {
		h.WaitFor(fmt.Sprintf("%d deleted records of %s", count, topic), func(ctx context.Context) error {
			starts, err := h.Cluster.Admin(t).ListStartOffsets(ctx, topic)
			if start, found := starts.Lookup(topic, 0); err == nil && (!found || start.Offset != count) {
				err = fmt.Errorf("the start is %+v", start)
			}
			return err
		})
	}

	// The records come after the start, because this broker checks the retention before it has read all metadata.
	h.Cluster.ProduceAged(t, inherits, 0, 20, time.Hour)
	for check := range int64(3) { // the second check of the retention begins after the write, and ends before the third
		h.Cluster.ProduceAged(t, expires, 0, 1, time.Hour)
		awaitDeleted(expires, check+1)
	}
	awaitDeleted(inherits, wantDeleted)
	h.Cluster.DeleteTopic(t, inherits)                                      // its records would stop the next short retention
	acctest.NewHarness(t, h.Cluster).ExpectConfigs(acctest.Broker(1), want) // the restart has closed the connections of h
}
