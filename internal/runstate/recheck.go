// SPDX-License-Identifier: MPL-2.0

package runstate

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
)

// Write is a write of an apply whose effect its plan may not have shown.
type Write struct {
	Kind    WriteKind
	Changes []riskcheck.Change
	// Findings are those of rules that need only what the resource knows.
	Findings []risk.Finding
	// Present shows the values that the write replaces, and may be empty.
	Present string
	// Effect says in a sentence what the resource has written before. Default: nothing.
	Effect string
	// MustGoOn turns a stop into a warning, because the object would be worse off without the write.
	MustGoOn bool
}

// NothingWritten is the sentence for a resource that stops before its first write. The apply of others goes on.
const NothingWritten = "Nothing was written for this resource."

// WriteKind says why a plan may have missed the effect of a write.
type WriteKind int

const (
	// Takeover changes an object that has no state to compare with. The plan may not have known its name or its cluster.
	Takeover WriteKind = iota
	// AccessTakeover is a Takeover by an ACL or a quota. It is judged with riskcheck.ApplyFacts.Start.
	AccessTakeover
	// Drift replaces a value that is neither that of the state nor the planned one.
	Drift
	// Untracked replaces a value that the state does not have. A new plan would not change that.
	Untracked
	// ComputedMoves are those of a balance, which its apply chooses.
	ComputedMoves
	// Minimum writes min.insync.replicas. A partition may have lost its leader since the plan.
	Minimum
	// Tainted is the destroy of a tainted resource, which Terraform does not ask the provider to plan.
	Tainted
)

// showsAccepted reports whether the accepted risks of such a write are warnings, because no plan has shown them.
func (k WriteKind) showsAccepted() bool {
	return k == Drift || k == Untracked || k == Minimum || k == Tainted
}

// RecheckRisks is the check right before a write. After an error, the resource must not make it.
func (r *Run) RecheckRisks(ctx context.Context, w Write) (diags diag.Diagnostics) {
	for _, f := range w.Findings {
		diags.Append(r.verdict(w, f))
	}

	facts := r.ApplyFacts().Start
	if w.Kind != AccessTakeover {
		facts = r.ApplyFacts().Recent()
	}
	for _, change := range w.Changes {
		for _, f := range riskcheck.Check(ctx, facts, change) {
			diags.Append(r.verdict(w, f))
		}
	}
	return diags
}

// RecheckMoves is RecheckRisks for a change of replicas. moves may be nil. They are judged only if the changes of the
// write have them, and unless the write stops, the checks of later writes count them as made.
func (r *Run) RecheckMoves(ctx context.Context, w Write, moves *riskcheck.Moves) (diags diag.Diagnostics) {
	if moves == nil {
		return r.RecheckRisks(ctx, w)
	}

	err := r.ApplyFacts().BeginMoves(ctx, moves, func() bool {
		diags = r.RecheckRisks(ctx, w)
		return !diags.HasError()
	})
	if err != nil {
		diags.AddError("Cannot check the planned moves", display.Capitalize(diagnostics.Explain(err, ""))+" "+cmp.Or(w.Effect, NothingWritten))
	}
	return diags
}

// verdict returns the error or the warning for a finding about a write, or nil.
func (r *Run) verdict(w Write, f risk.Finding) diag.Diagnostic {
	fails := r.Risks.Fails(f)
	if fails && !f.IsDenied && w.Present != "" {
		f.Detail += "\n\n" + w.Present
	}

	switch {
	case f.IsSkipped(), fails && f.IsDenied:
		return diag.NewWarningDiagnostic(notCheckedSummary, f.Detail)
	case fails && w.MustGoOn:
		f.Detail += "\n\nThe apply does not stop for this, because it has destroyed a resource of the object already."
		return r.warning(f)
	case fails:
		return stop(f, w.whyStopped()+" "+r.howToAccept(f))
	case f.IsNote(), f.Quiet, r.Risks.AcceptedBy(f) != "" && !w.Kind.showsAccepted():
		return nil
	default:
		return r.warning(f)
	}
}

// whyStopped says why the apply has judged the write, what it has written, and what to do.
func (w Write) whyStopped() string {
	const review = " Plan again to review the real change."

	effect := cmp.Or(w.Effect, NothingWritten)
	switch w.Kind {
	case Drift:
		return "They were changed outside Terraform since the last refresh. " + effect + review
	case Tainted:
		return "The resource is tainted, so its replacement resets these configs, and no plan can check that. " + effect +
			" To keep them, run terraform state rm ADDRESS for only this instance, and review the next plan."
	case ComputedMoves:
		return "The provider stops the moves that this apply has computed. " + effect +
			" Plan again. If that plan does not show the risk, add the topic to keep, or the broker to cordoned."
	default:
		return "The provider stops this write, because the plan may not have shown its effect. " + effect + review
	}
}

// PresentValues returns Write.Present for the lines with the values of an object.
func PresentValues(key Key, lines []string) string {
	return fmt.Sprintf("The apply would replace these present values in %s:\n\n%s", key, strings.Join(lines, "\n"))
}

// Replaced returns the warning after a Drift, with a line for each value that it has replaced.
func Replaced(key Key, lines []string) diag.Diagnostics {
	return diag.Diagnostics{diag.NewWarningDiagnostic("Apply replaced changes to "+key.String(),
		"These values were changed outside Terraform since the last refresh. Apply replaced them:\n\n"+
			strings.Join(lines, "\n")+"\n\nTo restore a value, declare it.")}
}

// NotCompared returns the warning after a write whose principal may not read the values that it has replaced.
func NotCompared(key Key, denied error) diag.Diagnostics {
	return diag.Diagnostics{diag.NewWarningDiagnostic(notCheckedSummary,
		fmt.Sprintf("The provider did not check whether %s had changed since the plan: %s", key, diagnostics.Explain(denied, "")))}
}

const notCheckedSummary = "Risk of a write was not checked"

// ApplyFacts returns the facts of RecheckRisks.
func (r *Run) ApplyFacts() *riskcheck.ApplyFacts {
	return r.Plan().applyFacts.Value(func() *riskcheck.ApplyFacts {
		settings := r.riskSettings()
		settings.IsApply, settings.HasCreated = true, r.HasCreated
		settings.HasMoved = func(topic string) bool {
			replicas := r.Managed(AssignmentKey(topic))
			return replicas.IsWritten || replicas.isRebalanced
		}
		return &riskcheck.ApplyFacts{Start: riskcheck.NewFacts(r.Kafka, settings)}
	})
}

// HasCreated reports whether this apply has created a topic. It waits for a create in progress, because brokers show
// the topic before that ends.
func (r *Run) HasCreated(ctx context.Context, topic string) bool {
	end, err := r.Begin(ctx, TopicKey(topic))
	if err != nil {
		return false
	}
	defer end()
	return r.Managed(TopicKey(topic)).IsWritten
}
