// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// Use is a sign of a running application: a group with members that read a topic, or a topic with recent records.
type Use struct {
	// Topic is empty if the application shows none.
	Topic string
	// Group is empty for a producer, and TransactionalID is set for one with transactions.
	Group, TransactionalID string
	// Hosts has the addresses of the members of a group.
	Hosts []string

	// Seen says in one sentence what shows the application.
	Seen string
	// IsDoubtful says that the sign is no proof.
	IsDoubtful bool
	// NotRead says why it is unknown whether there is such an application, with the remedy.
	NotRead string
}

func (u Use) needs() []need {
	operation := "Write"
	if u.Group != "" {
		operation = "Read"
	}

	var needs []need
	for _, s := range []scope{
		{"Topic", literal, u.Topic}, {"Group", literal, u.Group}, {"TransactionalID", literal, u.TransactionalID},
	} {
		if s.name != "" {
			needs = append(needs, need{s, operation})
		}
	}
	return needs
}

// Threat is a removed Allow or a new Deny that can stop consumers or producers.
type Threat struct {
	// ACL has the widest value for each field that the plan does not know.
	ACL
	Reads, Writes bool

	changed ACL
}

// Threats returns the parts of a change whose uses are needed. There are none for a new Allow, nor for a removed one
// that another ACL covers.
func (f ACLFacts) Threats(change ACLChange, changes *ACLChanges) []Threat {
	var threats []Threat
	add := func(changed ACL, takes func(operation string) bool) {
		t := Threat{ACL: changed.widest(), changed: changed}
		t.Reads = (t.ResourceType == "Topic" || t.ResourceType == "Group") && takes("Read")
		t.Writes = (t.ResourceType == "Topic" || t.ResourceType == "TransactionalID") && takes("Write")
		if t.Reads || t.Writes {
			threats = append(threats, t)
		}
	}

	if acl := change.Removed; acl.Permission == allow {
		add(acl, func(operation string) bool { return acl.decides(operation) && !f.isCovered(acl, operation, changes) })
	}
	if acl := change.Added; acl != (ACL{}) && !f.has(acl) {
		add(acl, acl.widest().blocks)
	}
	return threats
}

// Outages judges a threat against the uses of its resources. Kafka does not say which principal a client has. So it is
// an outage only if every principal that has the access now loses it, and a note if some do.
func (f ACLFacts) Outages(t Threat, uses []Use, changes *ACLChanges) []Finding {
	var findings, notes []Finding
	reported := map[string]bool{}

	for _, use := range uses {
		if reported[use.Topic] {
			continue
		}
		switch finding, found := f.judgeUse(t.changed, use, changes); {
		case !found:
		case finding.IsNote():
			notes = append(notes, finding)
		default:
			findings, reported[use.Topic] = append(findings, finding), true
		}
	}

	if len(findings) > 0 || len(notes) == 0 {
		return findings
	}
	if len(notes) > 1 {
		notes[0].Detail += fmt.Sprintf("\n\nNot shown: %s with the same doubt.", display.Count(len(notes)-1, "more case"))
	}
	return notes[:1]
}

func (f ACLFacts) judgeUse(changed ACL, use Use, changes *ACLChanges) (_ Finding, found bool) {
	got := access{f.Authorizer, changes, f.Unprotected == Open}.impactOf(changed, use)

	// If brokers hide their default, only a loss with both values is certain.
	dependsOnDefault := false
	if f.Unprotected == MaybeOpen || f.Unprotected == Unreadable {
		ifOpen := access{f.Authorizer, changes, true}.impactOf(changed, use)
		if dependsOnDefault = got.isTotal() != ifOpen.isTotal(); len(got.causes) == 0 || ifOpen.isTotal() {
			got = ifOpen
		}
	}

	isUnknown := slices.ContainsFunc(got.causes, func(acl ACL) bool {
		successor := changes.Leaving[acl]
		return !acl.isKnown() || successor != (ACL{}) && !successor.isKnown()
	})
	question := fmt.Sprintf("whether a change of ACLs stops the clients of topic %q", use.Topic)
	object := use.Topic
	if object == wildcard { // in accept_risks, it would accept every outage
		object = "acl/all-topics"
	}

	switch plan := describeCauses(got.causes, changes); {
	case len(got.causes) == 0, !got.isTotal() && (use.NotRead != "" || isUnknown):
		return Finding{}, false
	case !got.isTotal():
		return doubt(use, plan, fmt.Sprintf("%s keeps this access, and Kafka does not show which principal a client has.",
			describePrincipal(got.keeper))), true
	case use.IsDoubtful || use.Topic == "":
		return doubt(use, plan, "No principal keeps this access."), true
	case isUnknown:
		return NotChecked(Outage, object, question, "some attributes of an ACL are not known until the apply. "+use.Seen), true
	case use.NotRead != "":
		return NotChecked(Outage, object, question, use.NotRead+"\n\n"+plan), true
	case dependsOnDefault && f.Unprotected == Unreadable:
		return NotChecked(Outage, object, question, f.Reason+"\n\n"+use.Seen+" "+plan), true
	case dependsOnDefault:
		return doubt(use, plan, "The result depends on allow.everyone.if.no.acl.found, whose value the brokers hide."), true
	default:
		return lostAccess(use, plan, got.causes), true
	}
}

func (i impact) isTotal() bool { return len(i.causes) > 0 && i.keeper == "" }

func describePrincipal(principal string) string {
	if principal == everyone {
		return "Some user"
	}
	return fmt.Sprintf("%q", principal)
}

// describeCauses returns one sentence that names the first changes.
func describeCauses(causes []ACL, changes *ACLChanges) string {
	const named = 3

	var parts []string
	for _, acl := range causes[:min(len(causes), named)] {
		switch {
		case acl.Permission != allow:
			parts = append(parts, "adds an ACL that "+acl.widest().effect())
		case !changes.givenUp[acl]:
			parts = append(parts, "deletes and re-creates the ACL that "+acl.effect())
		default:
			parts = append(parts, "deletes the ACL that "+acl.effect())
		}
	}
	if more := len(causes) - named; more > 0 {
		parts = append(parts, "changes "+display.Count(more, "more ACL"))
	}
	return "This plan " + strings.Join(parts, ", and ") + "."
}

func doubt(use Use, plan, reason string) Finding {
	return Note("Change of ACLs may stop a running application",
		fmt.Sprintf("%s %s %s Check that no running client depends on this access.", use.Seen, plan, reason))
}

func lostAccess(use Use, plan string, causes []ACL) Finding {
	summary := fmt.Sprintf("Producers will lose access to topic %q", use.Topic)
	lost := "write to the topic"
	remedy := "Stop the producers first. If they have stopped, wait until their last record is an hour old, or accept the risk."
	switch {
	case use.Group != "":
		summary = fmt.Sprintf("Group %q will lose access to topic %q", use.Group, use.Topic)
		lost, remedy = "read the topic in this group", "Stop the application first."
	case use.TransactionalID != "":
		lost = "write to the topic with this ID"
	}

	if slices.ContainsFunc(causes, func(acl ACL) bool { return acl.Permission == allow }) {
		remedy += "\n\nIf a new ACL replaces a deleted one, apply the new one first, because Terraform may delete before it creates. " +
			renameAdvice
	} else {
		remedy += " If the clients must keep running, remove the Deny."
	}
	return Harm(Outage, use.Topic, summary, fmt.Sprintf(
		"%s %s Every principal that may %s now loses that access, so the clients fail unless they are super users. %s",
		use.Seen, plan, lost, remedy))
}

// PossibleReads returns one use for each pair of a topic and a group that the threat may concern. It stands in for
// groups that cannot be listed. The name in a prefixed ACL stands for all that begin with it.
func (a Authorizer) PossibleReads(t Threat) []Use {
	otherType := "Group"
	if t.ResourceType == "Group" {
		otherType = "Topic"
	}

	var names []string
	for _, acl := range a.Allows(t.Principal, otherType, "Read") {
		names = append(names, acl.ResourceName)
	}
	slices.Sort(names)

	var uses []Use
	for _, name := range append(slices.Compact(names), wildcard) {
		use := Use{Topic: t.ResourceName, Group: name}
		if t.ResourceType == "Group" {
			use = Use{Topic: name, Group: t.ResourceName}
		}
		uses = append(uses, use)
	}
	return uses
}

// UsedCredential returns the note about a credential that is deleted or gets a new password, if its user has ACLs on
// topics in use. Kafka does not show who is logged in, so this is never a risk.
func UsedCredential(user, mechanism string, change CredentialChange, uses []Use) []Finding {
	if len(uses) == 0 {
		return nil
	}

	does, remedy := "deletes", "Check that no application uses it."
	if change != DeletesCredential {
		does, remedy = "writes a new password for", "Give them the new password right after the apply."
	}

	use := uses[max(0, slices.IndexFunc(uses, func(u Use) bool { return u.NotRead == "" }))]
	seen := cmp.Or(use.Seen, "The provider did not check whether the topic is in use: "+use.NotRead)
	return []Finding{Note("Change of a credential may stop a running application", fmt.Sprintf(
		"This plan %s the %s credential of %q, and the user has ACLs on topic %q. %s "+
			"Clients with the present password keep their connections, and fail at their next login. %s",
		does, mechanism, user, use.Topic, seen, remedy))}
}
