// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"slices"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// withSummary returns the warnings that have a summary. The plan must have no error.
func withSummary(t *testing.T, plan *acctest.Plan, summary string) acctest.Diagnostics {
	t.Helper()
	plan.Diagnostics.NoErrors(t)
	return slices.DeleteFunc(plan.Diagnostics, func(d acctest.Diagnostic) bool { return d.Summary != summary })
}

// slip is a plan that may have a value which is seldom meant.
type slip struct {
	resource string
	present  configs
	imports  bool
	config   values
	// names is how the warning names the configs and the object, or empty if there is no warning.
	names string
}

// expect fails the test unless only the plan has the warning, and not its apply.
func (s slip) expect(t *testing.T, summary string, texts ...string) {
	t.Helper()
	tf := startFake(t, s.present).tf
	r := tf.Resource(s.resource)
	if s.imports {
		tf.Walk().Import(r, orders).None(t)
	}

	got := withSummary(t, tf.Plan(r, s.config), summary)
	if s.names == "" {
		got.None(t)
		return
	}
	expectFolded(t, got, summary, append(texts, s.names)...)
	withSummary(t, tf.ApplyWalk().Plan(r, s.config), summary).None(t)
}
