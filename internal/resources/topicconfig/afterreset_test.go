// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
)

// Only a create goes on despite a risk, and only if a destroy of its apply has really reset configs.

func TestRejectedDestroyDoesNotLetACreatePass(t *testing.T) {
	declared := declare(orders, configs{"segment.ms": twoDays})
	c, former := configWrite{resource: typeName, from: declared}.start(t)
	planning := c.tf.Walk()
	destroy, create := planning.Plan(former, nil), planning.Plan(c.tf.Resource(typeName), declared)
	c.setOutside(configs{"flush.ms": twoDays})

	applying := c.tf.ApplyWalk()
	c.refusal.Store(kerr.PolicyViolation)
	applying.Apply(destroy, nil).One(t).Expect(t, "Cannot destroy")
	c.refusal.Store(nil)

	applying.Apply(create, nil).Stop(t, overwriteOfOrders)
	c.expectWrites(1)
}

func TestUpdateStopsAlthoughADestroyHasResetConfigs(t *testing.T) {
	c, former := configWrite{resource: typeName, from: declare(orders, configs{"segment.ms": twoDays})}.start(t)
	c.produce()
	topic := c.tf.Resource(wholeTopic)
	c.tf.Walk().Import(topic, orders).None(t)
	destroy, update := c.tf.Plan(former, nil), c.tf.Accepting("data_loss:orders").Plan(topic, ofWholeTopic(retention("3600000")))

	applying := c.tf.ApplyWalk()
	applying.Apply(destroy, nil).NoErrors(t)
	c.setOutside(retention("-1"))

	applying.Apply(update, nil).Stop(t, "data_loss:orders")
	c.expectWrites(0)
}
