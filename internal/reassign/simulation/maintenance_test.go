// SPDX-License-Identifier: MPL-2.0

package simulation

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

func TestMaintenanceGivesTheLeadersBack(t *testing.T) {
	runSeeds(t, simulateMaintenance, "restores", "restores that wait", "undisturbed maintenances", "new topics", "deleted topics",
		"interrupts")
}

// maintenance is a sequence of demotions on a cluster that was balanced before.
type maintenance struct {
	*operator
	// isDisturbed: topics have come or gone, or grown unevenly, so the first lists need not be even any more.
	isDisturbed bool
	topicsMade  int
}

func simulateMaintenance(t *testing.T, d dice) *cluster {
	m := &maintenance{operator: newOperator(t, d, emptyCluster(d))}
	m.speed = 64 * mib
	for id := range int32(3 + d.IntN(4)) {
		m.brokers = append(m.brokers, &broker{id: id, dirs: []*directory{{path: "/data/0", volume: newVolume(1 << 40)}}})
	}
	for range 3 + d.IntN(6) {
		m.createTopic()
	}
	m.finish()

	first, disturbs := m.lists(), d.oneIn(2)
	for range 1 + d.IntN(4) {
		m.goal.demoted = d.list(m.cluster, oneOf(d, 1, 1, 1, 2))
		m.step()
		m.restartDemoted()
		if disturbs {
			m.change(m.disturb)
			time.Sleep(10 * time.Second)
		}
	}

	m.goal.demoted = nil
	m.step()
	m.change(func() { m.restartBrokers(d) })
	time.Sleep(time.Minute)
	m.step()

	if !m.isDisturbed {
		m.counts["undisturbed maintenances"]++
		if last := m.lists(); !maps.EqualFunc(first, last, slices.Equal) {
			m.violate("a maintenance ends with the first lists", fmt.Sprintf("%v became %v", first, last))
		}
	}
	if m.hasNotes() {
		m.violate("the notes go with the last restore", m.resource.Private())
	}
	return m.cluster
}

// createTopic adds a topic on the live brokers. Some are empty, because the planner moves those for free.
func (m *maintenance) createTopic() {
	name, factor, isEmpty := fmt.Sprint("topic-", m.topicsMade), oneOf(m.dice, 1, 2, 3, 3, 3), m.oneIn(4)
	m.topicsMade++

	for number := range int32(3 + m.IntN(10)) {
		live, size := placement.Added(m.downBrokers(), m.list(m.cluster, len(m.brokers))), 20*mib+m.Int64N(20*mib)
		if isEmpty {
			size = 0
		}
		m.addPartition(name, number, live[:min(factor, len(live))], size)
	}
}

// restartDemoted stops a demoted broker and starts it again, or leaves it down for the next step. Meanwhile all logs grow alike.
func (m *maintenance) restartDemoted() {
	m.change(func() { m.setDown(m.brokers[m.goal.demoted[0]], true) })
	time.Sleep(10 * time.Second)

	if !m.oneIn(4) {
		m.change(func() { m.restartBrokers(m.dice) })
		time.Sleep(10 * time.Second)
		m.change(func() { m.growBy(func(p *partition) int64 { return p.size / 8 }) })
	}
	time.Sleep(10 * time.Second)
}

func (m *maintenance) growBy(bytes func(*partition) int64) {
	for _, p := range m.partitions {
		p.burst, p.burstEnd = bytes(p), m.now.Add(2*time.Second)
	}
}

func (m *maintenance) disturb() {
	m.isDisturbed = true
	switch name := oneOf(m.dice, m.partitions...).topic; {
	case m.oneIn(3):
		m.growBy(func(p *partition) int64 { return m.Int64N(1 + p.size/10) })
	case m.oneIn(2) && len(m.topics) > 1:
		m.partitions = slices.DeleteFunc(m.partitions, func(p *partition) bool { return p.topic == name })
		delete(m.topics, name)
		m.counts["deleted topics"]++
	case len(m.downBrokers()) < len(m.brokers):
		m.createTopic()
		m.counts["new topics"]++
	}
}

var shownLeaders = regexp.MustCompile(`The leader of (\d+) partition`)

// step applies the goal, perhaps after an attempt that is interrupted. applyPlan checks that the next plan is empty.
func (m *maintenance) step() {
	plan, r := m.plan()
	if hasChanges(plan) && m.oneIn(5) {
		m.applyPlan(plan, r, time.Duration(1+m.IntN(400))*time.Millisecond)
		time.Sleep(10 * time.Second)
		plan, r = m.plan()
	}
	if !hasChanges(plan) {
		return
	}

	shown, lists, leaders := plan.Diagnostics.String(), m.lists(), m.leaders()
	isMaintenance := len(m.goal.demoted) > 0 || m.hasNotes() // other applies may spread empty partitions
	needsCopies := strings.Contains(shown, "Apply copies") && m.needsCopies()
	m.applyPlan(plan, r, 0)
	if strings.Contains(shown, "restores leaders") {
		m.counts["restores"]++
	}
	if strings.Contains(shown, "cannot return yet") {
		m.counts["restores that wait"]++
	}

	if needsCopies {
		m.isDisturbed = true
		m.finish()
		return
	}
	if !maps.EqualFunc(lists, m.lists(), func(was, is []int32) bool { return len(placement.Added(was, is)) == 0 }) && isMaintenance {
		m.violate("a demotion or a restore moves no replica", shown)
	}

	announced := append(shownLeaders.FindStringSubmatch(shown), "", "0")[1]
	maps.DeleteFunc(leaders, func(p *partition, was int32) bool { return p.leader == was })
	if changed := fmt.Sprint(len(leaders)); changed != announced && (changed != "0" || announced != "") {
		m.violate("an apply changes the leaders of its plan", fmt.Sprintf("%s have changed after %s", changed, shown))
	}

	time.Sleep(5 * time.Second)
	if next, _ := m.plan(); next.Action != acctest.NoOp {
		m.violate("the plan after an apply is empty", next.Diagnostics.String())
	}
}

// needsCopies reports whether the topics and their sizes alone need a copy. It plans a first apply, which has no notes. With a
// demoted broker, that moves no empty partition just because leaders change.
func (m *maintenance) needsCopies() bool {
	plan := m.terraform.Plan(m.terraform.Resource("kafka_cluster_balance"), goal{demoted: []int32{0}}.values())
	return strings.Contains(plan.Diagnostics.String(), "Apply copies")
}

// hasNotes reports whether private state has the orders from before a demotion.
func (m *maintenance) hasNotes() bool {
	var keys map[string][]byte
	if err := json.Unmarshal([]byte(m.resource.Private()), &keys); err != nil {
		m.t.Fatal(err)
	}
	return strings.Contains(string(keys["balance"]), `"demotion"`)
}

func (c *cluster) lists() map[string][]int32 {
	defer c.look()()

	lists := map[string][]int32{}
	for _, p := range c.partitions {
		lists[fmt.Sprint(p.topic, "-", p.number)] = p.replicas
	}
	return lists
}

func (c *cluster) leaders() map[*partition]int32 {
	defer c.look()()

	leaders := map[*partition]int32{}
	for _, p := range c.partitions {
		leaders[p] = p.leader
	}
	return leaders
}
