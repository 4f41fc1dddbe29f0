// SPDX-License-Identifier: MPL-2.0

package faults

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// outage is how long a broker is away. The controller removes it from the cluster after 9 s.
const outage = 12 * time.Second

// brokerFaults break something and repair it. They begin with the first write of an apply, or between
// plan and apply.
var brokerFaults = []struct {
	name        string
	beforeApply bool
	happen      func(ctx context.Context, c *testbed.Cluster) error
}{
	{"all brokers restart between plan and apply", true, func(ctx context.Context, c *testbed.Cluster) error {
		for _, broker := range c.Brokers() {
			if err := c.Restart(ctx, broker.ID); err != nil {
				return err
			}
		}
		return nil
	}},
	{"a broker shuts down", false, func(ctx context.Context, c *testbed.Cluster) error {
		return restartAfter(ctx, c, c.Stop, other)
	}},
	{"a broker is killed", false, func(ctx context.Context, c *testbed.Cluster) error {
		return restartAfter(ctx, c, c.Kill, other)
	}},
	{"the active controller is killed", false, func(ctx context.Context, c *testbed.Cluster) error {
		return restartAfter(ctx, c, c.Kill, active)
	}},
	{"a broker hangs", false, func(ctx context.Context, c *testbed.Cluster) error { return pause(ctx, c, other) }},
	{"the active controller hangs", false, func(ctx context.Context, c *testbed.Cluster) error { return pause(ctx, c, active) }},
	{"a broker closes all connections", false, func(_ context.Context, c *testbed.Cluster) error {
		return withNetwork(c, func(f *testbed.Faults, on bool) error { return f.Disconnect(2, on) })
	}},
	{"connections to a broker are half open", false, func(_ context.Context, c *testbed.Cluster) error {
		return withNetwork(c, func(f *testbed.Faults, on bool) error { return f.Silence(2, on) })
	}},
	{"the network is slow", false, func(_ context.Context, c *testbed.Cluster) error {
		return withNetwork(c, func(f *testbed.Faults, on bool) error {
			if !on {
				return errors.Join(f.Latency(0), f.Bandwidth(0))
			}
			return errors.Join(f.Latency(200*time.Millisecond), f.Bandwidth(50))
		})
	}},
}

// After a fault of the brokers, one more apply reaches the declared state and touches nothing else.
func TestBrokerFaults(t *testing.T) {
	if testing.Short() || number(t, "FAULTS_RUNS", 0) == 0 {
		t.Skip("did not run: it stops brokers for minutes; make test-faults runs it")
	}
	c := testbed.Own(t, testbed.Options{Authorizer: true, Proxied: true}) // each node is a broker and a controller
	for i, fault := range brokerFaults {
		t.Run(fault.name, func(t *testing.T) {
			seed := uint64(number(t, "FAULTS_SEED", 1) + i)
			h := throttledHarness(t, c)
			h.Provider["accept_risks"] = []string{takeovers}
			w := newWorld(seed, fmt.Sprintf("brokers-%d-%d", seed, time.Now().UnixNano()), true)
			base := w.others(t, h)
			terraform := newInProcess(t, h)
			var config []declaration
			for round := range 2 {
				w.disturb(t, h, config)
				config = w.configuration()
				if round == 1 {
					config = withoutBrokerConfigs(config)
				}
				happened := make(chan error, 1)
				n := newNetwork(rand.New(rand.NewPCG(seed, uint64(round))), 0, -1)
				begin := func() { happened <- fault.happen(t.Context(), c) }
				if fault.beforeApply {
					n.planned = begin
				} else {
					n.writing = begin
				}
				failed := terraform.applyWithFaults(config, n, false)
				if !slices.ContainsFunc(n.sent(), testbed.Request.IsWrite) {
					t.Fatalf("The apply wrote nothing: %v", failed.err())
				}
				if err := <-happened; err != nil {
					t.Fatal(err)
				}
				if err := c.WaitBrokers(t.Context()); err != nil {
					t.Fatal(err)
				}
				for _, broker := range c.Brokers() {
					c.WaitInSync(t, broker.ID) // a plan rightly rejects some changes until then
				}
				h.Client = c.Client(t) // connections from before the fault may hang
				t.Logf("Round %d: %d resources, errors during the fault: %d", round, len(config), len(failed))
				if _, err := terraform.converge(config); err != nil {
					t.Fatalf("Round %d: %v\nThe apply with the fault said: %v", round, err, failed.err())
				}
				w.expect(t, h, base, config)
				terraform.removeAnnouncedRates()
				expectNoThrottle(t, c)
			}
		})
	}
}

type choice func(context.Context, *testbed.Cluster) (int, error)

// active chooses the node of the active controller.
func active(ctx context.Context, c *testbed.Cluster) (int, error) { return c.ActiveController(ctx) }

// other chooses a node that is not the active controller.
func other(ctx context.Context, c *testbed.Cluster) (int, error) {
	controller, err := c.ActiveController(ctx)
	brokers := c.Brokers()
	return brokers[slices.IndexFunc(brokers, func(b testbed.Broker) bool { return b.ID != controller })].ID, err
}

// breakAndRepair breaks something and repairs it after the outage.
func breakAndRepair(breakIt, repair func() error) error {
	if err := breakIt(); err != nil {
		return err
	}
	time.Sleep(outage)
	return repair()
}

// restartAfter ends a node and starts it again after the outage.
func restartAfter(ctx context.Context, c *testbed.Cluster, end func(context.Context, int) error, choose choice) error {
	node, err := choose(ctx, c)
	if err != nil {
		return err
	}
	return breakAndRepair(func() error { return end(ctx, node) }, func() error { return c.Restart(ctx, node) })
}

// pause suspends the process of a node during the outage.
func pause(ctx context.Context, c *testbed.Cluster, choose choice) error {
	node, err := choose(ctx, c)
	if err != nil {
		return err
	}
	return breakAndRepair(func() error { return c.Pause(node) }, func() error { return c.Resume(node) })
}

// withNetwork sets a fault of the network in front of the brokers during the outage.
func withNetwork(c *testbed.Cluster, set func(f *testbed.Faults, on bool) error) error {
	f, err := c.Faults()
	if err != nil {
		return err
	}
	return breakAndRepair(func() error { return set(f, true) }, func() error { return set(f, false) })
}
