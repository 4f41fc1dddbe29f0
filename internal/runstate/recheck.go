// SPDX-License-Identifier: MPL-2.0

package runstate

import (
	"cmp"
	"context"
	"fmt"
	"slices"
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
	// Present shows the values that the write replaces, and may be empty.
	Present string
	// Effect says in a sentence what the resource has written before. Default: nothing.
	Effect string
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
	// Untracked replaces a value that the state does not have. A new plan would not change that, so it stops only for
	// fail_on_risks.
	Untracked
	// ComputedMoves are those of a balance, which its apply chooses.
	ComputedMoves
	// Minimum writes min.insync.replicas. A partition may have lost its leader since the plan.
	Minimum
)

// isAlwaysJudged reports whether the risks of such a write are warnings if they do not stop it.
func (k WriteKind) isAlwaysJudged() bool { return k == Drift || k == Untracked || k == Minimum }

// RechecksCreates reports whether RecheckRisks judges a takeover, so that a resource can skip requests of its own.
func (r *Run) RechecksCreates() bool { return r.Kafka != nil && len(r.Risks.FailOn) > 0 }

// RecheckRisks is the check right before a write. After an error, the resource must not make it.
func (r *Run) RecheckRisks(ctx context.Context, w Write) (diags diag.Diagnostics) {
	if !w.Kind.isAlwaysJudged() && !r.RechecksCreates() {
		return nil
	}

	facts := r.ApplyFacts().Start
	if w.Kind != AccessTakeover {
		facts = r.ApplyFacts().Recent()
	}
	for _, change := range w.Changes {
		for _, f := range riskcheck.Check(ctx, facts, change) {
			diags.Append(r.verdict(w, f, riskcheck.UnnamedObjects(change, f)))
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

// verdict returns the error or the warning for a finding about a write, or nil. unnamed are the objects that the
// finding has in a plan with unknown values.
func (r *Run) verdict(w Write, f risk.Finding, unnamed []string) diag.Diagnostic {
	switch stops := w.Kind.stops(r.Risks, f, unnamed); {
	case f.IsSkipped(), stops && f.IsDenied:
		return diag.NewWarningDiagnostic(notCheckedSummary, f.Detail)
	case stops:
		if w.Present != "" {
			f.Detail += "\n\n" + w.Present
		}
		return stop(f, r.stopsWrite(w, f))
	case f.IsNote(), f.Quiet:
		return nil
	case w.Kind.isAlwaysJudged(), r.Risks.Fails(f): // the second is accepted only for an unknown name
		return r.warning(f)
	default:
		return nil
	}
}

func (k WriteKind) stops(policy risk.Policy, f risk.Finding, unnamed []string) bool {
	switch k {
	case Drift:
		policy.FailOn = append(slices.Clone(policy.FailOn), risk.DataLoss)
		return policy.Fails(f)
	case Untracked, ComputedMoves:
		return policy.Fails(f)
	default:
		isAccepted := func(object string) bool { return policy.AcceptedBy(risk.Finding{Risk: f.Risk, Object: object}) != "" }
		return policy.Fails(f) && !slices.ContainsFunc(unnamed, isAccepted)
	}
}

func (r *Run) stopsWrite(w Write, f risk.Finding) string {
	remedy := " " + cmp.Or(w.Effect, NothingWritten) + " Plan again to review the real change."
	switch w.Kind {
	case Drift:
		return "They were changed outside Terraform since the last refresh." + remedy
	case ComputedMoves:
		return "fail_on_risks stops the moves that this apply has computed. " + cmp.Or(w.Effect, NothingWritten) +
			" Plan again. If that plan does not show the risk, add the topic to keep, or the broker to cordoned."
	default:
		return "fail_on_risks stops this write, because the plan may not have shown its effect." + remedy + " " + r.howToAccept(f)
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
		settings.HasCreated = r.HasCreated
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
