// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// Of a hundred topics, the user cannot see one and cannot change another. These two fail, and the
// others still share requests.
func TestTopicConfigsRefusedAmongMany(t *testing.T) {
	const many, hidden, readable = 100, 41, 67
	h := newHarness(t)
	topics := h.Cluster.UniqueTopics(t, many)
	var grants []string
	for i, topic := range topics {
		switch i {
		case hidden:
		case readable:
			grants = append(grants, onTopic("DESCRIBE_CONFIGS", topic))
		default:
			grants = append(grants, onTopic("ALTER_CONFIGS", topic))
		}
	}
	h.grant(grants...)
	resources, plans := make([]*acctest.Resource, many), make([]*acctest.Plan, many)
	w := h.Walk()
	each(topics, func(i int) {
		resources[i] = h.Resource(topicConfig)
		plans[i] = w.Plan(resources[i], ofTopic(topics[i], configs{"flush.ms": "1000"}))
	})
	for i, p := range plans {
		switch i {
		case hidden:
			p.Diagnostics.One(t).Expect(t, topics[i], onTopic("DESCRIBE_CONFIGS", topics[i]))
		case readable:
			p.Diagnostics.OneWarning(t).Expect(t, "did not validate this plan", onTopic("ALTER_CONFIGS", topics[i]))
		default:
			p.Diagnostics.None(t)
		}
	}
	said := make([]acctest.Diagnostics, many)
	h.Requests.Reset()
	w = h.Walk()
	each(topics, func(i int) {
		if i != hidden {
			said[i] = w.Apply(plans[i], nil)
		}
	})
	for i := range said {
		if i == readable {
			said[i].One(t).Expect(t, topics[i], "missing permission: "+onTopic("ALTER_CONFIGS", topics[i]))
			continue
		}
		said[i].None(t)
	}
	if n := len(h.Requests.Writes()); n > 30 {
		t.Errorf("%d writes for %d topics: the missing permission prevents shared requests", n, many)
	}
	// Both are applied with all permissions, and the hidden one stays hidden.
	for _, i := range []int{hidden, readable} {
		resources[i] = h.applied(topicConfig, ofTopic(topics[i], configs{"flush.ms": "1000"}))
	}
	h.Requests.Reset()
	w = h.Walk()
	each(topics, func(i int) { said[i] = w.Refresh(resources[i]) })
	onlyHidden(t, resources, said, hidden, onTopic("DESCRIBE_CONFIGS", topics[hidden]))
	if n := h.Requests.Count(int16(kmsg.DescribeConfigs)); n > 30 {
		t.Errorf("%d DescribeConfigs for %d topics: the missing permission prevents shared requests", n, many)
	}
}

// One of many assignments is of a topic that the user cannot see.
func TestAssignmentsRefusedAmongMany(t *testing.T) {
	const many, hidden = 30, 11
	h := newHarness(t)
	topics := h.Cluster.UniqueTopics(t, many)
	grants := []string{"DESCRIBE on Cluster"}
	resources := make([]*acctest.Resource, many)
	admin := h.admin.Walk()
	for i, topic := range topics {
		resources[i] = h.Resource(topicAssignment)
		if i != hidden {
			grants = append(grants, onTopic("DESCRIBE", topic))
		}
	}
	each(topics, func(i int) { admin.Import(resources[i], topics[i]).NoErrors(t) })
	h.grant(grants...)
	said := make([]acctest.Diagnostics, many)
	w := h.Walk()
	each(topics, func(i int) { said[i] = w.Refresh(resources[i]) })
	onlyHidden(t, resources, said, hidden, onTopic("DESCRIBE", topics[hidden]))
}

// onlyHidden fails the test unless exactly one refresh failed and named the ACL, and all resources
// are still in the state.
func onlyHidden(t *testing.T, resources []*acctest.Resource, said []acctest.Diagnostics, hidden int, acl string) {
	t.Helper()
	for i := range said {
		if i == hidden {
			said[i].One(t).Expect(t, "missing permission: "+acl)
		} else {
			said[i].None(t)
		}
		if !resources[i].Exists() {
			t.Errorf("Resource %d was dropped from state", i)
		}
	}
}

// each calls do for all topics at the same time, like Terraform does for resources.
func each(topics []string, do func(i int)) {
	var all sync.WaitGroup
	for i := range topics {
		all.Go(func() { do(i) })
	}
	all.Wait()
}
