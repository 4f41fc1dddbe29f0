// SPDX-License-Identifier: MPL-2.0

package runstate

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
)

// ChecksRisks reports whether CheckRisks reads the cluster, so that a resource can skip requests of its own. It does
// not in the plans that Terraform repeats during an apply: the user has approved the plan, and new records or the
// apply's own writes must not stop it halfway.
func (r *Run) ChecksRisks() bool { return r.Kafka != nil && !r.Command.isCertainlyApply() }

// CheckRisks runs all checks on a planned change, and returns their findings as warnings and errors.
func (r *Run) CheckRisks(ctx context.Context, change riskcheck.Change) diag.Diagnostics {
	if r.Command.isCertainlyApply() {
		return nil
	}
	return r.Report(riskcheck.Check(ctx, r.PlanFacts(), change)...)
}

// ReportInPlan is CheckRisks for the findings of a rule that needs only what the resource knows.
func (r *Run) ReportInPlan(findings ...risk.Finding) diag.Diagnostics {
	if r.Command.isCertainlyApply() {
		return nil
	}
	return r.Report(findings...)
}

// PlanFacts returns the facts of CheckRisks.
func (r *Run) PlanFacts() *riskcheck.Facts { return r.Plan().facts.Value(r.newFacts) }

func (r *Run) newFacts() *riskcheck.Facts { return riskcheck.NewFacts(r.Kafka, r.riskSettings()) }

func (r *Run) riskSettings() riskcheck.Settings {
	return riskcheck.Settings{
		Offline:     r.Offline,
		Protected:   r.ProtectedPrincipals,
		Policy:      r.Risks,
		IsDiscarded: func(request string) bool { return r.Command.isDiscarded(Owner{Token: request}) },
		IsOnePlan:   r.Command.isCertainlyOnePlan,
	}
}

// Report returns findings as warnings, or as errors if the policy says so.
func (r *Run) Report(findings ...risk.Finding) diag.Diagnostics {
	var diags diag.Diagnostics
	for _, f := range findings {
		switch {
		case f.IsNote():
			diags.AddWarning(f.Summary, f.Detail)
		case r.Risks.Fails(f) && !r.Command.isCertainlyApply():
			diags.Append(stop(f, r.howToAccept(f)))
		case !f.Quiet:
			diags.Append(r.warning(f))
		}
	}
	return diags
}

func (r *Run) warning(f risk.Finding) diag.Diagnostic {
	return diag.NewWarningDiagnostic(f.Summary, f.Detail+"\n\n"+r.acceptedLine(f)+"Risk: "+f.ID())
}

// riskError is the error with which a risk stops a change.
type riskError struct {
	diag.ErrorDiagnostic
	id string
}

// Equal lets diag.Diagnostics drop a repeated error.
func (e riskError) Equal(other diag.Diagnostic) bool { return diag.Diagnostic(e) == other }

func stop(f risk.Finding, remedy string) diag.Diagnostic {
	return riskError{diag.NewErrorDiagnostic(f.Summary, f.Detail+"\n\n"+remedy+"\n\nRisk: "+f.ID()), f.ID()}
}

// StopsFor reports whether there is an error with the ID of a finding, so that its entry also accepts that finding.
func StopsFor(diags diag.Diagnostics, f risk.Finding) bool {
	return slices.ContainsFunc(diags, func(d diag.Diagnostic) bool {
		stopped, _ := d.(riskError)
		return stopped.id == f.ID()
	})
}

// IsInvalid reports whether there is an error other than a risk. After a risk, a resource goes on with its checks, so
// that one failed plan names all risks.
func IsInvalid(diags diag.Diagnostics) bool {
	return slices.ContainsFunc(diags.Errors(), func(d diag.Diagnostic) bool {
		_, isRisk := d.(riskError)
		return !isRisk
	})
}

func (r *Run) howToAccept(f risk.Finding) string {
	place := "accept_risks or KAFKA_ACCEPT_RISKS."
	if r.SetsAcceptRisks {
		place = "accept_risks. The provider block sets that attribute, so KAFKA_ACCEPT_RISKS is ignored."
	}

	sentences := r.Risks.Lapsed(f)
	if !f.StopsByDefault() {
		sentences = append(sentences, fmt.Sprintf("The provider is configured to stop if it cannot check the risk %s.", f.Risk))
	}

	remedy := fmt.Sprintf(`To make the change anyway, add %s to %s The apply also needs the entry. An entry can be a pattern, such as "*:dev-*".`,
		diagnostics.QuoteHCL(r.Risks.Proposal(f)), place)
	return strings.Join(append(sentences, remedy), " ")
}

// acceptedLine returns the line by which pipelines tell an accepted risk from others, or "".
func (r *Run) acceptedLine(f risk.Finding) string {
	entry := r.Risks.AcceptedBy(f)
	if entry == "" {
		return ""
	}
	return "Accepted by accept_risks: " + entry + "\n"
}
