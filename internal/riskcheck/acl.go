// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// ACL is the change of a resource from one ACL to another. Each may be the zero value.
type ACL struct {
	Before, After kafkaapi.ACL
	// IsInState says that some resource has After in its state.
	IsInState bool

	// recorded is the change as the apply will make it.
	recorded risk.ACLChange
}

// plannedACLs has the changes of ACLs that the resources of one plan have shown so far.
type plannedACLs struct {
	mu      sync.Mutex
	changes *risk.ACLChanges
}

// lock returns the changes. The caller reads no fact until it unlocks them, so that resources share their requests.
func (p *plannedACLs) lock() (changes *risk.ACLChanges, unlock func()) {
	p.mu.Lock()
	if p.changes == nil {
		p.changes = risk.NewACLChanges()
	}
	return p.changes, p.mu.Unlock
}

func (a *ACL) record(f *Facts) {
	changes, unlock := f.aclChanges.lock()
	defer unlock()
	a.recorded = changes.Record(risk.ACLChange{Removed: risk.ACL(a.Before), Added: risk.ACL(a.After)}, a.IsInState)
}

func aclLockouts(ctx context.Context, f *Facts, a *ACL) []risk.Finding {
	facts, reason, apply := f.ACLs(ctx)
	switch {
	case !apply:
		return nil
	case reason.IsSet():
		return risk.LockoutsNotRead(a.recorded, reason)
	case facts.DependsOnDefault(a.recorded.Removed, a.recorded.Added):
		facts = f.ACLsWithDefault(ctx)
	}
	if facts.NeedsUsers(a.recorded.Added) {
		facts.HasUsers, facts.UsersNotRead = f.hasUsers(ctx, facts, a.recorded.Added)
	}

	changes, unlock := f.aclChanges.lock()
	defer unlock()
	return facts.Lockouts(a.recorded, changes)
}

func aclGaps(ctx context.Context, f *Facts, a *ACL) []risk.Finding {
	facts, reason, apply := f.ACLs(ctx)
	if !apply || reason.IsSet() { // aclLockouts reports the reason
		return nil
	}

	changes, unlock := f.aclChanges.lock()
	defer unlock()
	return facts.Gaps(a.recorded, changes)
}

func aclOutages(ctx context.Context, f *Facts, a *ACL) []risk.Finding {
	facts, reason, apply := f.ACLs(ctx)
	switch {
	case !apply:
		return nil
	case reason.IsSet():
		return risk.OutagesNotRead(a.recorded, reason)
	}

	changes, unlock := f.aclChanges.lock()
	threats := facts.Threats(a.recorded, changes)
	unlock()
	if len(threats) == 0 {
		return nil
	}
	return a.fewer(f, f.outages(ctx, f.ACLsWithDefault(ctx), threats, &f.aclChanges))
}

// outages judges threats against the uses of their resources, and returns each risk once.
func (f *Facts) outages(ctx context.Context, facts risk.ACLFacts, threats []risk.Threat, planned *plannedACLs) []risk.Finding {
	var findings []risk.Finding
	for _, threat := range threats {
		uses := f.Uses(ctx, threat)

		changes, unlock := planned.lock()
		findings = append(findings, facts.Outages(threat, uses, changes)...)
		unlock()
	}
	return risk.OncePerID(findings)
}

// aclExposures reads the offsets only of topics that lose their last ACL, and none on a closed cluster.
func aclExposures(ctx context.Context, f *Facts, a *ACL) []risk.Finding {
	facts, reason, apply := f.ACLs(ctx)
	if !apply || reason.IsSet() { // aclLockouts reports the reason
		return nil
	}

	removed := a.recorded.Removed
	changes, unlock := f.aclChanges.lock()
	mayOpen := facts.MayOpen(removed, changes)
	unlock()
	if !mayOpen {
		return nil
	}
	if facts = f.ACLsWithDefault(ctx); facts.Unprotected == risk.Closed {
		return nil
	}

	var topics []string
	if removed.ResourceType == "Topic" {
		topics, reason = f.topicsOf(ctx, []risk.ACL{removed})
	}
	changes, unlock = f.aclChanges.lock()
	topics = facts.Opened(removed, topics, changes)
	last := facts.LastOnTopics(removed, changes)
	unlock()

	used, unread := f.withPastRecords(ctx, topics)
	hidden := f.withDeniedName(ctx, last)
	if len(hidden) > 0 && unread.IsDenied { // the risk takes the place of the note
		unread = risk.Reason{}
	}

	changes, unlock = f.aclChanges.lock()
	findings := facts.Exposures(removed, used, cmp.Or(reason, unread), changes)
	for _, acl := range hidden {
		findings = append(findings, facts.HiddenExposure(acl, changes))
	}
	unlock()
	return a.fewer(f, findings)
}

// withDeniedName returns those of the ACLs on topics whose name Kafka denies the principal. A prefix counts as a topic.
func (f *Facts) withDeniedName(ctx context.Context, acls []risk.ACL) []risk.ACL {
	nameOf := func(acl risk.ACL) string {
		if acl.ResourceName == "*" && acl.Covers(kafkaapi.UnprotectedTopic) {
			return kafkaapi.UnprotectedTopic
		}
		return acl.ResourceName
	}

	var names []string
	for _, acl := range acls {
		if name := nameOf(acl); kafkaapi.IsTopicName(name) {
			names = append(names, name)
		}
	}

	writes := f.Writes(ctx, slices.Compact(names))
	return slices.DeleteFunc(acls, func(acl risk.ACL) bool { return !writes[nameOf(acl)].NotRead.IsDenied })
}

// fewer returns the findings without those that an earlier change has reported, and shortens a long list.
func (a *ACL) fewer(f *Facts, findings []risk.Finding) []risk.Finding {
	if isOnePlan := f.settings.IsOnePlan; isOnePlan != nil && isOnePlan() {
		changes, unlock := f.aclChanges.lock()
		findings = changes.WithoutRepeated(a.recorded, findings)
		unlock()
	}
	return shorten(findings, f.settings.Policy)
}

// shorten returns the notes, and the first of the risks that fail the plan and of those that do not. An ACL on all
// topics can have thousands.
func shorten(findings []risk.Finding, policy risk.Policy) []risk.Finding {
	var failing, passing, notes []risk.Finding
	for _, finding := range findings {
		switch {
		case finding.IsNote():
			notes = append(notes, finding)
		case policy.Fails(finding):
			failing = append(failing, finding)
		default:
			passing = append(passing, finding)
		}
	}
	return slices.Concat(firstRisks(failing), firstRisks(passing), notes)
}

// firstRisks returns up to ten findings. The last has the IDs of all others, so that one edit of accept_risks is enough.
func firstRisks(findings []risk.Finding) []risk.Finding {
	const shown = 10
	if len(findings) <= shown {
		return findings
	}

	var ids strings.Builder
	for _, finding := range findings[shown:] {
		ids.WriteString("\nRisk: " + finding.ID())
	}
	findings[shown-1].Detail += fmt.Sprintf("\n\nThis change also has a risk for %s. To accept those, add their IDs as well:\n%s",
		display.Count(len(findings)-shown, "more topic"), &ids)
	return findings[:shown]
}
