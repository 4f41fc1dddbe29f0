// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// ACLChange is the planned change of one resource. Each ACL may be the zero value. If both are set, the apply creates
// the added one before it deletes the removed one.
type ACLChange struct{ Removed, Added ACL }

// ACLChanges has the changes of ACLs that a plan has so far. Terraform applies them in any order, so the rules count
// all removals and Denies, and no Allow that another resource adds. That includes the very same ACL: a provider never
// learns that a plan is complete, so it cannot tell a rename from a removal.
type ACLChanges struct {
	// Leaving has the ACLs that resources delete, each with the ACL that its resource writes first, or the zero value.
	Leaving map[ACL]ACL

	// givenUp has the ACLs that a resource no longer declares, each with the one that it declares instead.
	givenUp map[ACL]ACL
	// declared has the ACLs that a resource begins to declare, and created those of resources without a prior state.
	declared, created map[ACL]bool
	// skipsUnknown says that successor leaves out the removals that are not known. See withoutUnknown.
	skipsUnknown bool
	// denies has the new Denies.
	denies []ACL
	// withoutLogin has the principals of deleted credentials, and keepers the searches of keepsLogin.
	withoutLogin map[string]bool
	keepers      map[useKey]*keeperSearch

	// guessed has the results of addGuesses.
	guessed []Use
	// noted has the notes that the plan has.
	noted map[noteKind]bool
	// reported has the outages that it has, without their details.
	reported map[Finding]bool
}

type noteKind struct{ principal, summary, object string }

// NewACLChanges returns a plan without changes.
func NewACLChanges() *ACLChanges {
	return &ACLChanges{
		Leaving: map[ACL]ACL{}, givenUp: map[ACL]ACL{},
		declared: map[ACL]bool{}, created: map[ACL]bool{},
		withoutLogin: map[string]bool{}, keepers: map[useKey]*keeperSearch{},
		noted: map[noteKind]bool{}, reported: map[Finding]bool{},
	}
}

// Record adds the change of a resource, and returns it as the apply will make it. isInState says that some resource
// has the added ACL in its state.
func (c *ACLChanges) Record(change ACLChange, isInState bool) ACLChange {
	removed, added := change.Removed, change.Added
	wasDeclared := c.declared[added]
	if added != (ACL{}) && !wasDeclared {
		c.declared[added] = true
		if added.Permission != allow {
			c.denies = append(c.denies, added)
		}
	}

	switch {
	case removed != (ACL{}):
		c.Leaving[removed], c.givenUp[removed] = added, added
		if c.created[removed] { // as in recordCreate, which would find the same if it came later
			c.Leaving[removed] = ACL{}
		}
	case wasDeclared && added.isKnown(): // Terraform has planned an update, and now replaces the resource
		for former, successor := range c.Leaving {
			if successor == added {
				c.Leaving[former], change.Removed = ACL{}, former
			}
		}
	default:
		return c.recordCreate(added, isInState)
	}
	return change
}

// recordCreate returns the change of a resource without a prior state. Terraform plans a replacement in the same way,
// but deletes the ACL first. So an ACL that is in the state counts as deleted, and nothing takes its place in time.
func (c *ACLChanges) recordCreate(acl ACL, isInState bool) ACLChange {
	c.created[acl] = true

	successor, leaves := c.Leaving[acl]
	if !leaves && !isInState || leaves && successor == (ACL{}) {
		return ACLChange{Added: acl}
	}

	c.Leaving[acl] = ACL{}
	return ACLChange{Removed: acl}
}

// isReplaced reports whether an ACL that leaves is one that Terraform deletes and re-creates.
func (c *ACLChanges) isReplaced(acl ACL) bool {
	_, isGivenUp := c.givenUp[acl]
	return !isGivenUp
}

// areLogins reports whether the removals stand for deleted credentials: see LoginThreats.
func (c *ACLChanges) areLogins() bool { return len(c.withoutLogin) > 0 }

// isUnknown reports whether a changed ACL, or the one that takes its place, is not known until the apply.
func (c *ACLChanges) isUnknown(acl ACL) bool {
	successor := c.Leaving[acl]
	return !acl.isKnown() || successor != ACL{} && !successor.isKnown()
}

// withoutUnknown returns a view for judgeUse that has only the removals and Denies that are known. It shares Leaving,
// because a plan can have thousands of removals, and needs a view for each.
func (c *ACLChanges) withoutUnknown() *ACLChanges {
	known := *c
	known.skipsUnknown, known.denies = true, slices.DeleteFunc(slices.Clone(c.denies), c.isUnknown)
	return &known
}

// successor returns the entry of an ACL in Leaving.
func (c *ACLChanges) successor(acl ACL) (successor ACL, leaves bool) {
	if c.skipsUnknown && c.isUnknown(acl) {
		return ACL{}, false
	}
	successor, leaves = c.Leaving[acl]
	return successor, leaves
}

// WithoutRepeated leaves out the risks that an earlier change has reported with the same ID and title. A retired application
// loses several ACLs, and has one outage. Terraform drops the warnings of a replacement, so its risks do not count.
func (c *ACLChanges) WithoutRepeated(change ACLChange, findings []Finding) []Finding {
	var first []Finding
	for _, finding := range findings {
		kind := Harm(finding.Risk, finding.Object, finding.Summary, "")
		if finding.IsNote() || !c.reported[kind] {
			first = append(first, finding)
			c.reported[kind] = change.Removed == ACL{} || !c.isReplaced(change.Removed)
		}
	}
	return first
}

// keeps reports whether an ACL stays, or is updated to one that matches.
func (c *ACLChanges) keeps(acl ACL, matches func(successor ACL) bool) bool {
	successor, leaves := c.successor(acl)
	return !leaves || successor.isKnown() && matches(successor)
}

// isCovered reports whether an Allow that stays grants an operation wherever the ACL does.
func (f ACLFacts) isCovered(acl ACL, operation string, changes *ACLChanges) bool {
	grants := func(other ACL) bool { return other.grants(acl.Principal, operation, acl) }
	return f.anyOn(acl.scope(), func(other ACL) bool { return grants(other) && changes.keeps(other, grants) })
}

// Gaps returns a note if a deleted Allow is replaced only by one that another resource adds. The later of the two
// changes gets it.
func (f ACLFacts) Gaps(change ACLChange, changes *ACLChanges) []Finding {
	replaces := func(added, removed ACL) bool {
		operation := removed.Operation
		if operation == "All" {
			operation = added.Operation
		}
		return added.Permission == allow && removed.Permission == allow && added.isFor(removed.Principal) &&
			added.decides(operation) && (added.scope().covers(removed.scope()) || removed.scope().covers(added.scope())) &&
			added != changes.Leaving[removed] && !f.has(added) && !f.isCovered(removed, operation, changes)
	}

	var findings []Finding
	if change.Removed != (ACL{}) {
		if found := matching(changes.declared, func(a ACL) bool { return replaces(a, change.Removed) }); len(found) > 0 {
			findings = append(findings, gap(found[0], change.Removed))
		}
	}
	if change.Added != (ACL{}) {
		if found := matching(changes.Leaving, func(r ACL) bool { return replaces(change.Added, r) }); len(found) > 0 {
			findings = append(findings, gap(change.Added, found...))
		}
	}
	return findings
}

// matching returns the keys that match, in a stable order.
func matching[V ACL | bool](acls map[ACL]V, matches func(ACL) bool) []ACL {
	var found []ACL
	for acl := range acls {
		if matches(acl) {
			found = append(found, acl)
		}
	}
	slices.SortFunc(found, compareACLs)
	return found
}

func compareACLs(a, b ACL) int {
	return cmp.Or(
		cmp.Compare(a.ResourceType, b.ResourceType), cmp.Compare(a.ResourceName, b.ResourceName), cmp.Compare(a.Pattern, b.Pattern),
		cmp.Compare(a.Principal, b.Principal), cmp.Compare(a.Operation, b.Operation), cmp.Compare(a.Host, b.Host),
		cmp.Compare(a.Permission, b.Permission),
	)
}

func gap(added ACL, removed ...ACL) Finding {
	others := ""
	if len(removed) > 1 {
		others = fmt.Sprintf(", and %s like it", display.Count(len(removed)-1, "more ACL"))
	}
	return Note("Access has a gap while ACLs are replaced", fmt.Sprintf(
		"This plan deletes the ACL that %s%s. Another resource adds the ACL that %s. Terraform may delete before it creates, "+
			"and clients fail in between. Apply the new ACL first, and remove the old one in a second apply.",
		removed[0].effect(), others, added.effect()))
}
