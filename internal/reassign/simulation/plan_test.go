// SPDX-License-Identifier: MPL-2.0

package simulation

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// simulatePlan plans and applies topics that copy to a broker with tight disks, on a cluster where nothing else happens.
// Terraform can plan and apply them in any order.
func simulatePlan(d dice) *cluster {
	c := newCluster(d, true)
	target := oneOf(d, c.brokers...)
	for _, v := range target.volumes() {
		v.resize(v.used() + 50*mib + d.Int64N(500*mib))
	}
	if d.oneIn(4) {
		target = c.addEqualDisks(d, 100*mib+d.Int64N(400*mib))
	}

	resources := c.newResources(d)
	for _, r := range resources {
		r.factor = 0
		for i, wanted := range r.wanted {
			if d.oneIn(2) && !slices.Contains(wanted, target.id) {
				r.wanted[i][0] = target.id
			}
		}
	}

	said := c.plan(resources)
	for range 3 {
		d.shuffle(resources)
		if again := c.plan(resources); again.HasError() != said.HasError() {
			c.violate("a plan has one verdict in every order", fmt.Sprint(said, again))
		}
	}
	if said.HasError() {
		c.counts["plans that fail for space"]++
		return c
	}

	a := &apply{settings: reassign.Settings{MaxMovesPerBroker: 1 + d.IntN(3)}, inTurn: d.oneIn(2)}
	succeeded := c.run(a, resources)
	if !strings.Contains(fmt.Sprint(said), "may not fit") {
		c.counts["plans that pass"]++
		c.checkEnd(resources, succeeded, true)
	}
	return c
}

// plan does for each resource what the package assignment does to check the disks.
func (c *cluster) plan(resources []*resource) (said diag.Diagnostics) {
	var brokers []int32
	for _, b := range c.brokers {
		brokers = append(brokers, b.id)
	}
	dirs, run := reassign.LogDirsOf(c.DescribeAllReplicas(context.Background(), brokers)), &runstate.Run{}

	for _, r := range resources {
		var transfers []reassign.Transfer
		for i, p := range c.topics[r.topic] {
			move := reassign.Move{Topic: r.topic, Partition: p.number, From: p.replicas, To: r.wanted[i]}
			transfers = append(transfers, reassign.Transfer{Move: move, Size: p.size, Leader: p.leader})
		}
		said.Append(run.CheckDisks(runstate.Copies{Name: r.topic, Preview: reassign.NewPreview(transfers, nil, dirs, nil)})...)
	}

	c.traceState("Plan: %v", said)
	return said
}
