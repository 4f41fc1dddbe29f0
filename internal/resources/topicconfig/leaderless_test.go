// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const (
	minimumKey     = "min.insync.replicas"
	outageOfOrders = "Risk: outage:orders"
)

func minimum(n string) configs { return configs{minimumKey: n} }

// configWrite goes from one configuration of a resource to another. Without from, it is a create, and without to a destroy.
type configWrite struct {
	resource string
	// outside has the configs that the topic has at the start.
	outside  configs
	from, to values
}

// accepted returns the entries, and that for the reset of an undeclared minimum if the write is such a create.
func (w configWrite) accepted(entries ...string) []string {
	if w.outside[minimumKey] != "" && w.from == nil && w.to["config"] == nil {
		return append(entries, overwriteOfOrders)
	}
	return entries
}

// start returns the resource before the write, on a healthy cluster.
func (w configWrite) start(t *testing.T) (*fakeCluster, *acctest.Resource) {
	t.Helper()
	c := startFake(t, w.outside)
	r := c.tf.Resource(w.resource)
	if w.resource == wholeTopic {
		c.tf.Walk().Import(r, orders).NoErrors(t)
	}
	if w.from != nil {
		c.tf.Apply(r, w.from)
	}

	c.tf.Provider["accept_risks"] = w.accepted()
	c.writes.Store(0)
	return c, r
}

func writesOfTheMinimum() map[string]configWrite {
	two := declare(orders, configs{minimumKey: "2", "compression.type": "zstd"}).With("sensitive_config", configs{"flush.messages": "7654321"})
	writeOnly := func(of values, version int) values {
		return of.With("sensitive_config_wo", minimum("1")).With("sensitive_config_wo_version", version)
	}

	return map[string]configWrite{
		"lowered":             {resource: typeName, from: two, to: two.With("config", configs{minimumKey: "1", "compression.type": "zstd"})},
		"raised":              {resource: typeName, from: two, to: two.With("config", minimum("3"))},
		"reset":               {resource: typeName, from: two, to: two.With("config", nil)},
		"the inherited value": {resource: typeName, from: declare(orders, nil), to: declare(orders, minimum("1"))},
		"destroy":             {resource: typeName, from: two},
		"create":              {resource: typeName, outside: minimum("2"), to: declare(orders, minimum("1"))},
		"create that resets":  {resource: typeName, outside: minimum("2"), to: declare(orders, nil)},
		"written again":       {resource: typeName, from: writeOnly(declare(orders, nil), 1), to: writeOnly(declare(orders, nil), 2)},
		"kafka_topic":         {resource: wholeTopic, from: ofWholeTopic(minimum("2")), to: ofWholeTopic(minimum("1"))},
		"new default":         {resource: brokerConfig, outside: minimum("1"), to: ofDefault(minimum("2"))},
		"lower default":       {resource: brokerConfig, from: ofDefault(minimum("2")), to: ofDefault(minimum("1"))},
		"default again":       {resource: brokerConfig, from: writeOnly(ofDefault(nil), 1), to: writeOnly(ofDefault(nil), 2)},
	}
}

func TestMinimumWithoutALeaderStopsPlanAndApply(t *testing.T) {
	for name, w := range writesOfTheMinimum() {
		t.Run(name, func(t *testing.T) {
			c, r := w.start(t)
			saved := c.tf.Plan(r, w.to)
			saved.Diagnostics.NoErrors(t)
			before := r.Raw()

			c.isOffline.Store(true)
			c.tf.Plan(r.Copy(), w.to).Diagnostics.Stop(t, "outage:orders").Expect(t, "partition 0", "To make the change anyway")
			c.tf.ApplyPlan(saved).One(t).Expect(t, "partition 0", "Nothing was written", outageOfOrders)
			c.expectWrites(0)
			if after := r.Raw(); after != before {
				t.Errorf("The stop has changed the state from\n%s\nto\n%s", before, after)
			}

			c.isOffline.Store(false)
			c.tf.Apply(r, w.to)
			c.expectWrites(1)
		})
	}
}

func TestAcceptedMinimumWithoutALeaderIsAWarning(t *testing.T) {
	for name, w := range writesOfTheMinimum() {
		t.Run(name, func(t *testing.T) {
			c, r := w.start(t)
			c.tf.Provider["accept_risks"] = w.accepted("outage:orders")
			c.isOffline.Store(true)

			p := c.tf.Plan(r, w.to)
			p.Diagnostics.Warning(t, "Partitions of topic").Expect(t, outageOfOrders)
			c.tf.ApplyPlan(p).Warning(t, "Partitions of topic").Expect(t, outageOfOrders)
			c.expectWrites(1)
		})
	}
}

func TestEntriesThatAllowAMinimumWithoutALeader(t *testing.T) {
	for _, tt := range []struct {
		write, entry string
		writes       int32
	}{
		{"lowered", "outage:orders", 1},
		{"lowered", "outage:(unknown)", 0},
		{"create", "outage:orders", 1},
		{"create", "outage:(unknown)", 0},
		{"new default", "outage:orders", 1},
		{"new default", "outage:(unknown)", 0},
		{"new default", "outage:broker/default", 0},
	} {
		t.Run(tt.write+" with "+tt.entry, func(t *testing.T) {
			w := writesOfTheMinimum()[tt.write]
			c, r := w.start(t)
			c.tf.Provider["accept_risks"] = []string{tt.entry}
			saved := c.tf.Plan(r, w.to)

			c.isOffline.Store(true)
			c.tf.ApplyPlan(saved).Expect(t, outageOfOrders)
			c.expectWrites(tt.writes)
		})
	}
}

func TestUnansweredCheckOfLeadersLeavesTimeForTheWrite(t *testing.T) {
	t.Parallel()
	w := writesOfTheMinimum()["lowered"]
	c, r := w.start(t)
	saved := c.tf.Plan(r, w.to.With("timeouts", values{"update": "10s"}))

	c.isSilent.Store(true)
	got := c.tf.ApplyPlan(saved).OneWarning(t)
	got.Expect(t, "not checked", "without a leader", "The write goes ahead")
	if got.Contains("again") {
		t.Errorf("The write is done, and the warning is %s", got)
	}
	c.expectWrites(1)
}

func TestOtherWritesPassWithoutALeader(t *testing.T) {
	more := configs{minimumKey: "2", "compression.type": "zstd"}
	for name, w := range map[string]configWrite{
		"another config":             {resource: typeName, from: declare(orders, minimum("2")), to: declare(orders, more)},
		"create with an equal value": {resource: typeName, outside: minimum("2"), to: declare(orders, more)},
		"another default": {
			resource: brokerConfig, from: ofDefault(minimum("2")), to: ofDefault(configs{minimumKey: "2", "log.cleaner.threads": "2"}),
		},
	} {
		t.Run(name, func(t *testing.T) {
			c, r := w.start(t)
			c.isOffline.Store(true)
			c.tf.Apply(r, w.to).None(t)
			c.expectWrites(1)
		})
	}
}

func TestOnlyARenameWritesTheMinimumOfAReplacement(t *testing.T) {
	config := declare(orders, minimum("2"))
	c, r := configWrite{resource: typeName, from: config}.start(t)
	destroy, create := c.tf.Plan(r, nil), c.tf.Plan(c.tf.Resource(typeName), config.With("config", minimum("1")))
	c.isOffline.Store(true)

	replacement := c.tf.Walk().Replace(r.Copy(), config)
	replacement.Diagnostics.None(t)
	c.tf.ApplyPlan(replacement).None(t)
	c.expectWrites(0)

	rename := c.tf.Walk()
	rename.Plan(c.tf.Resource(typeName), config).Diagnostics.None(t)
	rename.Plan(r, nil).Diagnostics.One(t).Expect(t, outageOfOrders)

	// The outage begins between the two halves of a rename. A stop would leave the topic without its configs.
	apply := c.tf.ApplyWalk()
	c.isOffline.Store(false)
	apply.Apply(destroy, nil).None(t)
	c.isOffline.Store(true)
	apply.Apply(create, nil).OneWarning(t).Expect(t, outageOfOrders, "The apply does not stop for this")
	c.expectWrites(2)
}

func TestOnlyAStoppedMinimumLetsThePartitionGetItsLeader(t *testing.T) {
	testbed.Needs(t, testbed.EligibleLeaders)
	testbed.Slow(t, "stops a broker")
	t.Parallel()
	cluster := testbed.Own(t, testbed.Options{Brokers: 2, SeparateControllers: true})
	h := acctest.NewHarness(t, cluster)
	plan := func(replicas ...int32) (string, *acctest.Plan) {
		topic := cluster.AssignedTopic(t, replicas)
		return topic, h.Plan(h.Create(typeName, declare(topic, minimum("2"))), declare(topic, minimum("1")))
	}
	expectLeader := func(topic string, want int32) {
		cluster.EachBroker(t, "the leader of "+topic, func(ctx context.Context, broker *kgo.Broker) error {
			response, err := kmsg.NewPtrMetadataRequest().RequestWith(ctx, broker)
			matches := func(t kmsg.MetadataResponseTopic) bool { return *t.Topic == topic && t.Partitions[0].Leader == want }
			if err == nil && !slices.ContainsFunc(response.Topics, matches) {
				return fmt.Errorf("it is not %d", want)
			}
			return err
		})
	}

	stopped, toStop := plan(2)
	written, toWrite := plan(2)
	_, withLeader := plan(1, 2)
	if err := cluster.Stop(t.Context(), 2); err != nil {
		t.Fatal(err)
	}
	expectLeader(stopped, -1)
	expectLeader(written, -1)

	h.Provider["accept_risks"] = []string{"outage:" + written}
	h.ApplyPlan(toStop).One(t).Expect(t, "Risk: outage:"+stopped)
	h.ApplyPlan(toWrite).OneWarning(t).Expect(t, "Risk: outage:"+written)
	h.ApplyPlan(withLeader).None(t)

	// The controller elects all leaders in the step that lets the broker in again.
	if err := cluster.Restart(t.Context(), 2); err != nil {
		t.Fatal(err)
	}
	expectLeader(stopped, 2)
	expectLeader(written, -1)
}
