// SPDX-License-Identifier: MPL-2.0

package acl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// checkRisks reports the risks of a change from one ACL to another. Each may be the zero value.
func checkRisks(ctx context.Context, run *runstate.Run, before, after kafkaapi.ACL) diag.Diagnostics {
	if before == after || !run.ChecksRisks() {
		return nil
	}

	change := risk.ACLChange{Removed: risk.ACL(before), Added: risk.ACL(after)}
	acls := run.ACLs(ctx)
	switch {
	case errors.Is(acls.Err, kafkaapi.ErrNoAuthorizer), errors.Is(acls.Err, kafkaapi.ErrUnsupported):
		return nil // ACLs decide nothing here
	case acls.Err != nil:
		return run.Report(risk.ACLsNotRead(change, diagnostics.Explain(acls.Err, ""))...)
	}

	c := &check{run: run, acls: acls}
	c.record(change, after != kafkaapi.ACL{} && run.Managed(key(after)).IsInState())
	c.readFacts(ctx)

	acls.Lock()
	defer acls.Unlock()
	return run.Report(slices.Concat(acls.Facts.Lockouts(c.change, acls.Changes), acls.Facts.Gaps(c.change, acls.Changes), c.shorten(c.outages()))...)
}

// check is the check of one resource.
type check struct {
	run  *runstate.Run
	acls *runstate.PlannedACLs

	change risk.ACLChange

	// uses has the uses of each threat.
	threats []risk.Threat
	uses    [][]risk.Use
}

// record tells the other resources about the change.
func (c *check) record(change risk.ACLChange, isInState bool) {
	c.acls.Lock()
	defer c.acls.Unlock()

	c.change = c.acls.Changes.Record(change, isInState)
	c.threats = c.acls.Facts.Threats(c.change, c.acls.Changes)
}

// readFacts reads the uses without the lock, so that resources share their requests.
func (c *check) readFacts(ctx context.Context) {
	needsDefault := c.acls.Authorizer.DependsOnDefault(c.change.Removed, c.change.Added)
	for _, threat := range c.threats {
		uses := c.run.Uses(ctx, threat)
		c.uses, needsDefault = append(c.uses, uses), needsDefault || len(uses) > 0
	}
	if !needsDefault {
		return
	}

	c.acls.Lock()
	defer c.acls.Unlock()
	c.acls.ReadDefault.Do(func() { c.acls.Facts = withDefault(ctx, c.run, c.acls.Authorizer) })
}

// outages needs the lock of the ACLs.
func (c *check) outages() []risk.Finding {
	var findings []risk.Finding
	for i, threat := range c.threats {
		findings = append(findings, c.acls.Facts.Outages(threat, c.uses[i], c.acls.Changes)...)
	}
	return findings
}

// shownOutages is the number of findings that one resource reports. An ACL on all topics can have thousands.
const shownOutages = 10

// shorten returns the first findings. Those that fail the plan come first, so that accepted ones do not hide them.
func (c *check) shorten(findings []risk.Finding) []risk.Finding {
	rank := func(f risk.Finding) int {
		if c.fails(f) {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(findings, func(a, b risk.Finding) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a.Object, b.Object))
	})
	findings = slices.CompactFunc(findings, func(a, b risk.Finding) bool { return !a.IsNote() && a.ID() == b.ID() })

	if len(findings) <= shownOutages {
		return findings
	}

	// One edit of accept_risks must be enough, so the others keep their IDs.
	rest, last := findings[shownOutages:], &findings[shownOutages-1]
	last.Detail += fmt.Sprintf("\n\nThis change has a risk for %s:\n", display.Count(len(rest), "more topic"))
	for _, f := range rest {
		last.Detail += "\nRisk: " + f.ID()
	}
	return findings[:shownOutages]
}

func (c *check) fails(f risk.Finding) bool { return !f.IsNote() && c.run.Risks.Fails(f) }
