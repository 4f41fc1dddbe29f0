// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

const slipOfOrders = "unread_data_loss:orders"

func TestApplyStopsASlipThatItsPlanHasNotKnown(t *testing.T) {
	unknown, days := values{"retention.ms": acctest.Unknown}, retention("7")
	topic := func(name, config any) values { return values{"name": name, "config": config} }

	for name, tt := range map[string]struct {
		resource               string
		from, planned, applied values
		id                     string
	}{
		"the value of a create":    {typeName, nil, declare(orders, unknown), declare(orders, days), slipOfOrders},
		"the value of an update":   {typeName, declare(orders, configs{}), declare(orders, unknown), declare(orders, retention("0")), slipOfOrders},
		"the topic of a create":    {typeName, nil, values{"topic": acctest.Unknown, "config": days}, declare(orders, days), slipOfOrders},
		"the name of a new topic":  {wholeTopic, nil, topic(acctest.Unknown, days), topic("new", days), "unread_data_loss:new"},
		"the value of a new topic": {wholeTopic, nil, topic("new", unknown), topic("new", days), "unread_data_loss:new"},
		"the update of a topic":    {wholeTopic, topic("new", configs{}), topic("new", unknown), topic("new", days), "unread_data_loss:new"},
	} {
		t.Run(name, func(t *testing.T) {
			c := startFake(t, nil)
			r := c.tf.Resource(tt.resource)
			if tt.from != nil {
				c.tf.Apply(r, tt.from)
			}
			plan := c.tf.Accepting(ofUnknownName).Plan(r, tt.planned)
			plan.Diagnostics.NoErrors(t)

			c.tf.ApplyWalk().Apply(plan, tt.applied).Stop(t, tt.id).Expect(t, "Retention ", "Nothing was written")
			c.expectWrites(0)

			c.tf.Accepting(tt.id).ApplyWalk().Apply(plan, tt.applied).Warning(t, "Retention ").Expect(t, "Accepted by accept_risks: "+tt.id)
			c.tf.Empty(r, tt.applied)
		})
	}
}

func TestApplyStopsASlipOnATopicThatItHasCreated(t *testing.T) {
	c := startFake(t, nil)
	planning, applying := c.tf.Walk(), c.tf.ApplyWalk()
	topic := planning.Plan(c.tf.Resource(wholeTopic), values{"name": "new"})
	config := planning.Plan(c.tf.Resource(typeName), declare("new", values{"retention.ms": acctest.Unknown}))

	applying.Apply(topic, nil).None(t)
	applying.Apply(config, declare("new", retention("7"))).Stop(t, "unread_data_loss:new")
	c.expectWrites(0)
}

func TestApplyPassesASlipThatIsStoredAlready(t *testing.T) {
	for name, from := range map[string]values{"a create": nil, "an update": declare(orders, retention(twoDays))} {
		t.Run(name, func(t *testing.T) {
			c, r := configWrite{resource: typeName, from: from}.start(t)
			plan := c.tf.Plan(r, declare(orders, values{"retention.ms": acctest.Unknown}))
			c.setOutside(retention("7"))
			c.tf.ApplyWalk().Apply(plan, declare(orders, retention("7"))).NoErrors(t)
		})
	}
}

func TestRepairOfAPurgeRestoresAnOddRetention(t *testing.T) {
	odd := declare(orders, retention("31536000"))
	c, r := configWrite{resource: typeName, outside: retention("31536000"), from: odd}.start(t)

	c.setOutside(retention("60000"))
	c.tf.Walk().Refresh(r).None(t)
	c.setOutside(retention("1000"))
	c.tf.Plan(r, declare(orders, retention("604800"))).Diagnostics.Stop(t, slipOfOrders)
	c.tf.Apply(r, odd).None(t)
	c.expectWrites(1)

	// An operator may have corrected the unit.
	c.setOutside(retention("31536000000"))
	c.tf.Plan(r, odd).Diagnostics.Stop(t, slipOfOrders)
}

// A stop would leave the topic without its configs, or the cluster without the topic.
func TestCreateAfterADestroyOnlyWarnsOfASlip(t *testing.T) {
	topic := values{"name": "new", "deletion_protection": false}
	for name, tt := range map[string]struct {
		resource string
		block    values
	}{
		"configs that the destroy resets": {typeName, declare(orders, configs{"segment.ms": twoDays})},
		"nothing to reset":                {typeName, declare(orders, configs{})},
		"configs that stay":               {typeName, declare(orders, configs{}).With("on_destroy", "keep")},
		"a topic":                         {wholeTopic, topic},
	} {
		t.Run(name, func(t *testing.T) {
			tf := startFake(t, nil).tf.Accepting(overwriteOfOrders)
			r, slip := tf.Resource(tt.resource), tt.block.With("config", retention("7"))
			tf.Apply(r, tt.block)
			plan := tf.Walk().Replace(r, tt.block.With("config", values{"retention.ms": acctest.Unknown}))

			said := tf.ApplyWalk().Apply(plan, slip)
			said.NoErrors(t)
			said.Warning(t, wrongUnit).Expect(t, "The apply does not stop for this")
			tf.Empty(r, slip)
		})
	}
}

// A stop of an update leaves the topic with the configs that it has.
func TestUpdateAfterADestroyStopsForASlip(t *testing.T) {
	c, r := configWrite{resource: typeName, from: declare(orders, retention(twoDays))}.start(t)
	former := r.Copy()
	destroy := c.tf.Plan(former, nil)
	update := c.tf.Plan(r, declare(orders, values{"retention.ms": acctest.Unknown}))

	applying := c.tf.ApplyWalk()
	applying.Apply(destroy, nil).NoErrors(t)
	c.expectWrites(1)

	applying.Apply(update, declare(orders, retention("7"))).Stop(t, slipOfOrders).Expect(t, wrongUnit)
	c.expectWrites(1)
}

// The topic still has its configs, so a stop leaves nothing bare.
func TestCreateAfterAFailedDestroyStopsForASlip(t *testing.T) {
	c, former := configWrite{resource: typeName, from: declare(orders, configs{"segment.ms": twoDays})}.start(t)
	block := func(ms any) values { return declare(orders, values{"segment.ms": twoDays, "retention.ms": ms}) }
	destroy := c.tf.Plan(former, nil)
	create := c.tf.Plan(c.tf.Resource(typeName), block(acctest.Unknown))

	applying := c.tf.ApplyWalk()
	c.refusal.Store(kerr.PolicyViolation)
	applying.Apply(destroy, nil).One(t).Expect(t, "Cannot destroy")
	c.refusal.Store(nil)
	c.writes.Store(0)

	applying.Apply(create, block("7")).Stop(t, slipOfOrders).Expect(t, wrongUnit)
	c.expectWrites(0)
}
