// SPDX-License-Identifier: MPL-2.0

package topicassignment_test

import (
	"context"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// The topic is deleted while apply waits.
func TestTopicDeletedDuringTheApplyIsAnError(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	topic := b.held(lists{{1, 2}})
	r := b.imported(topic)
	p := b.tf.Plan(r, explicit(topic, lists{{1, 3}}))
	b.rec.Reset()
	done := b.background(p)
	b.waits()
	b.cluster.DeleteTopic(t, topic)
	e := (<-done).One(t)
	mentions(t, e, topic, "was deleted during the reassignment", "UNKNOWN_TOPIC_OR_PARTITION")
	if strings.Contains(e.Detail, "continue") {
		t.Errorf("It says that reassignments continue: %s", e)
	}
	b.tf.Walk().Refresh(r).None(t)
	if r.Exists() {
		t.Error("State still has the resource")
	}
}

// The topic is deleted and re-created while apply waits. Apply does not touch the new one.
func TestTopicRecreatedDuringTheApplyIsNotTouched(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	topic := b.held(lists{{1, 2}})
	r := b.imported(topic)
	p := b.tf.Plan(r, explicit(topic, lists{{1, 3}}))
	b.rec.Reset()
	done := b.background(p)
	b.waits()
	ready, letPass := context.WithCancel(t.Context())
	defer letPass()
	stop := b.rec.Intercept(func(q testbed.Request) testbed.Verdict {
		if q.Key == int16(kmsg.Metadata) {
			<-ready.Done() // apply does not see the moment without the topic
		}
		return testbed.Forward()
	})
	b.cluster.DeleteTopic(t, topic)
	b.create(topic, lists{{1, 3}})
	stop()
	letPass()
	mentions(t, (<-done).One(t), topic, "was deleted and re-created")
}

// A topic that was deleted is removed from state. The next plan creates the resource, apply fails
// and names the topic, and so does an import.
func TestErrorNamesAnAbsentTopic(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	topic := b.topic(lists{{1}})
	r := b.imported(topic)
	b.tf.BeforeIdentity = true
	b.cluster.DeleteTopic(t, topic)
	p := b.tf.Plan(r, explicit(topic, lists{{2}}))
	planned(t, p, acctest.Create, lists{{2}})
	mentions(t, p.Diagnostics.OneWarning(t), topic, "does not exist")
	mentions(t, b.tf.ApplyPlan(p).One(t), topic, "does not exist", "or create it")
	computedPlan := b.tf.Plan(r, computed(topic, 2, 1))
	mentions(t, computedPlan.Diagnostics.OneWarning(t), topic, "does not exist")
	b.tf.BeforeIdentity = false
	mentions(t, b.tf.Walk().Import(b.tf.Resource(typeName), topic).One(t), topic, "does not exist")
	mentions(t, b.tf.Walk().Import(b.tf.Resource(typeName), "a/b").One(t), "a/b", "name of the topic")
	// The topic exists by the time of the apply.
	b.create(topic, lists{{1}})
	b.tf.ApplyPlan(p).NoErrors(t)
	b.has(topic, lists{{2}})
}

// Destroying sends nothing, and the topic keeps its replicas. Names are exact.
func TestDestroySendsNothing(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	name := testbed.UniqueName(t)
	b.create(name+".x", lists{{1, 2}})
	b.create(name+"_X", lists{{3, 4}})
	dotted, underscored := b.imported(name+".x"), b.imported(name+"_X")
	inState(t, dotted, lists{{1, 2}}, false)
	inState(t, underscored, lists{{3, 4}}, false)
	b.tf.Destroy(dotted).None(t)
	b.quiet()
	b.has(name+".x", lists{{1, 2}})
	w := b.tf.Walk()
	r := b.tf.Resource(typeName)
	w.ImportIdentity(r, values{"topic": name + ".x"}).NoErrors(t)
	if got := r.Identity(w)["topic"]; got != name+".x" {
		t.Errorf("The identity is %v", got)
	}
}
