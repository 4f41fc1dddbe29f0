// SPDX-License-Identifier: MPL-2.0

package provider_test

import (
	"context"
	"fmt"
	"os"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// openFiles returns the number of open files and connections of this process.
func openFiles(t *testing.T) int {
	t.Helper()
	files, err := os.ReadDir("/dev/fd")
	if err != nil {
		t.Fatal(err)
	}
	return len(files)
}

// A provider that runs with -debug serves many commands. Each of them closes the connections of the one
// before, and the last one leaves neither a goroutine nor an open file. The test is not parallel, because
// it counts those of the process.
func TestNothingIsLeftOfFormerCommands(t *testing.T) {
	cluster := testbed.Shared(t)
	topic := cluster.UniqueTopic(t, 1, 1)
	tf := acctest.New(t, acctest.Values{"bootstrap_servers": cluster.BootstrapServers()})
	offline := acctest.New(t, acctest.Values{"bootstrap_servers": acctest.Unknown})
	before, files := goleak.IgnoreCurrent(), openFiles(t)
	for range 5 {
		walk := tf.Start()
		for i := range 10 {
			walk.Configure(tf).None(t)
			r := tf.Resource("kafka_topic_config")
			plan := walk.Plan(r, acctest.Values{"topic": topic, "config": map[string]string{"retention.ms": fmt.Sprint(86400000 + i)}})
			plan.Diagnostics.NoErrors(t)
			walk.Configure(tf).None(t)
			walk.Apply(plan, nil).NoErrors(t)
			walk.Refresh(r).None(t)
			_, diags := walk.Read("kafka_brokers", nil)
			diags.None(t)
		}
		walk.Configure(offline).None(t)
	}
	goleak.VerifyNone(t, before, goleak.IgnoreTopFunction("github.com/rcrowley/go-metrics.(*meterArbiter).tick"))
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	if err := poll.Until(ctx, time.Millisecond, 50*time.Millisecond, func() (bool, error) { return openFiles(t) <= files, nil }); err != nil {
		t.Errorf("%d files are open, %d were before", openFiles(t), files)
	}
}
