// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// withSummary returns the diagnostics whose summary begins with a text. The plan must have no other error.
func withSummary(t *testing.T, plan *acctest.Plan, summary string) acctest.Diagnostics {
	t.Helper()
	matches := func(d acctest.Diagnostic) bool { return strings.HasPrefix(d.Summary, summary) }
	slices.DeleteFunc(slices.Clone(plan.Diagnostics), matches).NoErrors(t)
	return slices.DeleteFunc(plan.Diagnostics, func(d acctest.Diagnostic) bool { return !matches(d) })
}

// ofUnknownName is the risk of a retention or a policy for a topic or a broker that the plan does not know.
const ofUnknownName = "unread_data_loss:(unknown)"

// slip is a plan that may have a value which is seldom meant.
type slip struct {
	resource string
	present  configs
	imports  bool
	config   values
	// names is how the message names the configs and the object, or empty if there is none.
	names string
}

func (s slip) start(t *testing.T) (*acctest.Terraform, *acctest.Resource) {
	t.Helper()
	tf := startFake(t, s.present).tf.Accepting(ofUnknownName)
	r := tf.Resource(s.resource)
	if s.imports {
		tf.Walk().Import(r, orders).None(t)
	}
	return tf, r
}

// expect fails the test unless only the plan has the warning, and not its apply.
func (s slip) expect(t *testing.T, summary string, texts ...string) {
	t.Helper()
	tf, r := s.start(t)

	got := withSummary(t, tf.Plan(r, s.config), summary)
	if s.names == "" {
		got.None(t)
		return
	}
	expectFolded(t, got, summary, append(texts, s.names)...)
	withSummary(t, tf.ApplyWalk().Plan(r, s.config), summary).None(t)
}

// expectLoss is expect for a slip that stops the plan unless it is accepted. No entry can name an unknown object, so
// that has only the warning.
func (s slip) expectLoss(t *testing.T, summary string, texts ...string) {
	t.Helper()
	object, isKnown := cmp.Or[any](s.config["topic"], s.config["name"], s.config["broker_id"], "broker/default").(string)
	if s.names == "" {
		s.expect(t, summary)
		return
	}
	if !isKnown {
		s.expect(t, summary+" for this resource", texts...)
		return
	}

	tf, r := s.start(t)
	id, texts := "unread_data_loss:"+object, append(texts, s.names)
	withSummary(t, tf.Plan(r, s.config), summary).Stop(t, id).Expect(t, texts...)
	withSummary(t, tf.Accepting(id).Plan(r, s.config), summary).OneWarning(t).Expect(t, append(texts, "Accepted by accept_risks: "+id)...)
	withSummary(t, tf.ApplyWalk().Plan(r, s.config), summary).None(t)
}
