// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// ACLFacts are the facts for the rules about ACLs.
type ACLFacts struct {
	Authorizer
	// Unprotected is needed if Authorizer.DependsOnDefault says so. Reason says why it is Unreadable.
	Unprotected Unprotected
	Reason      Reason
	// Existing has the names of the resources by type, for the types that could be listed. It is needed unless
	// Unprotected is Closed.
	Existing map[string][]string
	// HasUsers says whether one of the resources that a new ACL closes is in use. UsersNotRead says why that is unknown.
	// They are needed if NeedsUsers says so.
	HasUsers     bool
	UsersNotRead Reason
	// Policy has the accepted risks.
	Policy Policy
	// InApply says that the facts are those right before a write.
	InApply bool
}

// usedOperations are the operations that the provider uses, by resource type.
var usedOperations = map[string][]string{
	"Cluster": {"Describe", "Alter", "DescribeConfigs", "AlterConfigs", "Create"},
	"Topic":   {"Describe", "Alter", "DescribeConfigs", "AlterConfigs", "Create", "Delete"},
	"Group":   {"Describe", "DescribeConfigs", "AlterConfigs"},
}

// usedByTerraform returns those of the ACL's operations that the provider uses.
func (a ACL) usedByTerraform() []string {
	return slices.DeleteFunc(slices.Clone(usedOperations[a.ResourceType]), func(operation string) bool { return !a.decides(operation) })
}

// DependsOnDefault reports whether the rules for a change need ACLFacts.Unprotected. Each ACL may be the zero value.
func (a Authorizer) DependsOnDefault(removed, added ACL) bool {
	concernsSelf := removed.Permission == allow && a.mayBeGuarded(removed) || added.Permission == deny && a.mayBeGuarded(added)
	return concernsSelf && !a.protects(clusterScope) || added != ACL{} && !a.protects(added.scope()) || removed.letsChangeACLs()
}

// guarded is a principal that the lockout rules protect.
type guarded struct {
	// principal is empty if it is unknown.
	principal string
	// isOwn says that it is Terraform's principal in this plan. The others are protected_principals.
	isOwn bool
}

// guardedBy returns the guarded principals that an ACL may apply to.
func (a Authorizer) guardedBy(acl ACL) []guarded {
	var all []guarded
	if !a.self.OutsideACLs {
		all = append(all, guarded{a.principal, true})
	}
	for _, principal := range a.self.Protected {
		if !slices.Contains(all, guarded{principal, true}) {
			all = append(all, guarded{principal, false})
		}
	}
	return slices.DeleteFunc(all, func(g guarded) bool { return g.principal != "" && !acl.isFor(g.principal) })
}

func (a Authorizer) mayBeGuarded(acl ACL) bool { return len(a.guardedBy(acl)) > 0 }

// Lockouts judges a change that Record has returned.
func (f ACLFacts) Lockouts(change ACLChange, changes *ACLChanges) []Finding {
	findings := append(f.Removal(change.Removed, changes.Leaving), f.LastAdmin(change, changes)...)
	if change.Added != (ACL{}) {
		findings = append(findings, f.Addition(change.Added)...)
	}
	return findings
}

// Removal judges the deletion of an ACL. leaving has all ACLs that the plan deletes so far, including this one,
// each with the ACL that its resource writes first, or the zero value.
//
// If several ACLs grant the same access, the last one that Terraform plans gets the finding. It has the same ID in
// every order. New ACLs of other resources do not count, because Terraform may create them after the deletion.
func (f ACLFacts) Removal(acl ACL, leaving map[ACL]ACL) []Finding {
	if acl.Permission != allow || !f.Dialect.hasClients(acl.Host) {
		return nil
	}

	var findings []Finding
	for _, g := range f.guardedBy(acl) {
		principal := cmp.Or(g.principal, acl.Principal)
		lost := slices.DeleteFunc(acl.usedByTerraform(), func(operation string) bool {
			return f.anyOn(acl.scope(), func(other ACL) bool {
				successor, leaves := leaving[other]
				return other.grants(principal, operation, acl) && (!leaves || successor.grants(principal, operation, acl))
			})
		})
		findings = append(findings, f.guardedLoss(g, acl, lost, "deletes the ACL that allows",
			"Manage Terraform's own ACLs in a configuration that connects as another user, "+
				"and run terraform state rm ADDRESS here for only this instance before you apply. "+
				"To destroy everything, give the other resources a depends_on for this ACL. "+
				renameAdvice)...)
	}
	return findings
}

// renameAdvice is a part of the message about a removed ACL, because another resource of the plan may declare the same one.
const renameAdvice = "If you only renamed a resource, add a moved block. If a list has shifted under count or under keys " +
	"with an index, use a for_each that is keyed by the grant (principal, operation and resource), " +
	"with a moved block for each ACL that stays."

// guardedLoss returns the finding for operations that an ACL takes from a principal that may be guarded.
func (f ACLFacts) guardedLoss(g guarded, acl ACL, lost []string, does, remedy string) []Finding {
	principal := cmp.Or(g.principal, acl.Principal)

	// A protected principal need not be able to list ACLs. One without any is a super user, or has nothing to lose.
	isProtectedUser := !g.isOwn && g.principal != "" && len(f.byPrincipal[principal]) > 0
	if len(lost) == 0 || !isProtectedUser && !f.mayListACLs(principal, f.Unprotected) {
		return nil
	}

	change := fmt.Sprintf("This plan %s %q %s on %s", does, acl.Principal, strings.Join(lost, ", "), acl.scope())
	if acl.Host != wildcard {
		change += fmt.Sprintf(" from %q", acl.Host)
	}

	object := "user/" + strings.TrimPrefix(principal, "User:")
	switch {
	case acl.Permission == deny && acl.Operation == "Delete":
		// Teams add this Deny on purpose, and Terraform can take it back.
		return []Finding{Note("ACL stops Terraform from deleting topics",
			change+". An apply of that principal fails if it deletes or replaces such a topic. "+
				"Remove the Deny before such a change.")}
	case g.principal == "" && g.isOwn:
		return []Finding{NotChecked(Lockout, object, "whether Terraform loses its own access",
			Reason{Text: "its login does not show its principal. " + change + "."})}
	case g.principal == "":
		return []Finding{NotChecked(Lockout, object, "whether a protected principal loses its access",
			Reason{Text: "protected_principals is not known until the apply. " + change + "."})}
	case g.isOwn:
		return []Finding{Harm(Lockout, object, fmt.Sprintf("Terraform will lose its own access to %q", acl.scope().object()),
			fmt.Sprintf("Terraform connects as %q. %s. Unless Terraform is a super user, "+
				"the rest of this apply and later plans can fail. %s", principal, change, remedy))}
	default:
		return []Finding{Harm(Lockout, object,
			fmt.Sprintf("Protected principal %q will lose access to %q", principal, acl.scope().object()),
			fmt.Sprintf("protected_principals names %q. %s. Unless it is a super user, its plans and applies can fail. %s",
				principal, change, remedy))}
	}
}

func (a ACL) letsChangeACLs() bool {
	return a.Permission == allow && a.decides("Alter") && a.scope().covers(clusterScope)
}

// LastAdmin judges a change after which no ACL lets anyone change ACLs. The plan may run as another user than the
// apply, so this protects the apply user unless protected_principals names it.
func (f ACLFacts) LastAdmin(change ACLChange, changes *ACLChanges) []Finding {
	deniesAlter := func(acl ACL) bool {
		return acl.Permission == deny && acl.decides("Alter") && acl.scope().covers(clusterScope)
	}
	addsDeny := deniesAlter(change.Added) && !f.has(change.Added)
	if !addsDeny && !change.Removed.letsChangeACLs() {
		return nil
	}

	present := slices.Collect(f.on(clusterScope))
	works := func(acl ACL, denies []ACL) bool {
		return acl.letsChangeACLs() && f.Dialect.hasClients(acl.Host) && !slices.ContainsFunc(denies, func(d ACL) bool {
			return deniesAlter(d) && d.isFor(acl.Principal) && f.Dialect.coversHost(d.Host, acl.Host)
		})
	}
	admins := slices.DeleteFunc(slices.Clone(present), func(acl ACL) bool { return !works(acl, present) })

	allDenies := slices.Concat(present, changes.denies)
	remains := func(acl ACL) bool {
		successor, leaves := changes.Leaving[acl]
		return works(acl, allDenies) && (!leaves || works(successor, allDenies))
	}
	opens := f.Unprotected == Open && len(present) == 1 && change.Added == ACL{}

	changed, isCause := change.Removed, slices.Contains(admins, change.Removed)
	if addsDeny && slices.ContainsFunc(admins, func(acl ACL) bool { return !works(acl, []ACL{change.Added}) }) {
		changed, isCause = change.Added, true
	}
	isOwn := slices.ContainsFunc(admins, f.mayBeGuarded) // then the rules above report the loss
	if !isCause || opens || isOwn || slices.ContainsFunc(admins, remains) {
		return nil
	}

	const summary = "Only super users will be able to change ACLs"
	effect := describeCauses([]ACL{changed}, changes) +
		" No other ACL that stays allows Alter on the cluster, so only a super user can undo this. "
	if len(f.self.Protected) > 0 {
		return []Finding{Note(summary, effect+"No principal in protected_principals has such an ACL, "+
			"so the provider assumes that a super user applies. If none does, correct the names there.")}
	}
	return []Finding{Harm(Lockout, "last-acl/"+clusterScope.object(), summary, effect+
		"To replace the ACL, apply the new one first. If a super user applies, name it in protected_principals.")}
}

// Addition judges a new ACL.
func (f ACLFacts) Addition(acl ACL) []Finding {
	if f.has(acl) {
		return nil
	}
	return append(f.denial(acl), f.firstACL(acl)...)
}

// denial judges a Deny, which wins over every Allow.
func (f ACLFacts) denial(acl ACL) []Finding {
	object := "deny/" + acl.scope().object()

	switch {
	case acl.Permission == allow, acl.Principal != "" && acl.Principal != everyone && !f.mayBeGuarded(acl):
		return nil
	case !acl.isKnown():
		return []Finding{NotChecked(Lockout, object, "whether a new ACL denies access to Terraform or to everyone",
			Reason{Text: "some of its attributes are not known until the apply."})}
	case !f.Dialect.hasClients(acl.Host):
		return nil
	case acl.Principal == everyone && acl.Host == wildcard:
		return []Finding{Harm(Lockout, object, fmt.Sprintf("ACL denies everyone access to %q", acl.scope().object()),
			fmt.Sprintf("A Deny for User:* wins over every Allow, so all but super users lose %s on %s. "+
				"To admit only some users, remove the Deny and keep their Allow.", acl.Operation, acl.scope()))}
	case acl.Principal == everyone && !matchesHost(acl.Host, f.self.Address):
		return nil // it blocks another machine
	}

	var findings []Finding
	for _, g := range f.guardedBy(acl) {
		findings = append(findings,
			f.guardedLoss(g, acl, acl.usedByTerraform(), "adds an ACL that denies", "A Deny wins over every Allow. Remove it.")...)
	}
	return findings
}

// firstACL judges an ACL on resources that have none. With allow.everyone.if.no.acl.found, it closes them to
// all other users and operations.
func (f ACLFacts) firstACL(acl ACL) []Finding {
	s, object := acl.scope(), "first-acl/"+acl.scope().object()
	question := fmt.Sprintf("whether the first ACL on %s locks out its users", s)

	effect := fmt.Sprintf("This is the first ACL on %s. With allow.everyone.if.no.acl.found=true, all but super users then need "+
		"an ACL for it. That includes Terraform itself and the brokers.", s)
	remedy := " Its present users lose their access unless they get ACLs at the same time."
	summary, doubtful := fmt.Sprintf("First ACL on %q locks out its users", s.object()), "First ACL on a resource may lock out its users"
	noSign := Reason{Text: "it cannot see all clients, and has found no sign of such users."}
	if s.covers(clusterScope) { // Terraform shows only one of several warnings with the same summary
		remedy, doubtful = firstClusterACLRemedy, "First ACL on the cluster may lock out its users"
	}

	switch {
	case !f.mayClose(acl):
		return nil
	case !s.isKnown():
		return []Finding{NotChecked(Lockout, object, "whether a new ACL is the first ACL on its resource",
			Reason{Text: "the resource is not known until the apply."})}
	case f.Unprotected == Unreadable:
		return []Finding{NotChecked(Lockout, object, question, f.Reason)}
	case f.isUnused(acl):
		return f.futureTopics(acl, object)
	case f.Unprotected == MaybeOpen && f.NeedsUsers(acl) && !f.HasUsers:
		return []Finding{NotChecked(Lockout, object, question, cmp.Or(f.UsersNotRead, noSign).With(effect+hiddenDefault))}
	case f.Unprotected == MaybeOpen:
		return []Finding{Harm(Lockout, object, doubtful, effect+remedy+hiddenDefault)}
	case f.NeedsUsers(acl) && !f.HasUsers && !f.UsersNotRead.IsSet():
		return []Finding{NotChecked(Lockout, object, question, noSign.With(effect))}
	default:
		return []Finding{Harm(Lockout, object, summary, effect+remedy)}
	}
}

// mayClose reports whether a new ACL may close resources that are open to everyone now.
func (f ACLFacts) mayClose(acl ACL) bool {
	admitsAll := acl.grants(everyone, "All", acl) && acl.Host == wildcard
	return f.Unprotected != Closed && !f.protects(acl.scope()) && !admitsAll
}

// NeedsUsers reports whether the rules for a new ACL need HasUsers. If brokers hide their default, the cluster may be
// closed, so a first ACL is a risk only where it can cut someone off. The cluster itself always has users.
//
// On an open cluster, transactional IDs need it, because Existing lacks them. So do topics in an apply, because another
// provider block may just have created them.
func (f ACLFacts) NeedsUsers(acl ACL) bool {
	s := acl.scope()
	mayBeUnused := acl.ResourceType == "TransactionalID" || acl.ResourceType == "Topic" && f.InApply
	decides := f.Unprotected == MaybeOpen || f.Unprotected == Open && mayBeUnused
	return decides && s.isKnown() && !s.covers(clusterScope) && f.mayClose(acl) && !f.isUnused(acl)
}

// ClosedBy returns those of the named resources for which a new ACL is the first one.
func (f ACLFacts) ClosedBy(acl ACL, names []string) (found []string) {
	for _, name := range names {
		if resource := f.Dialect.resource(acl.ResourceType, name); acl.scope().covers(resource) && !f.protects(resource) {
			found = append(found, name)
		}
	}
	return found
}

// firstClusterACLRemedy has an order, because any ACL on the cluster takes the right to create the next one.
const firstClusterACLRemedy = " The brokers must be super users, or this ACL stops them in any order. " +
	"With KRaft, check super.users on the controllers as well, and include the principal of the controller listener. " +
	"Unless a super user applies, first create the ACL that allows Alter on the cluster to the principal that applies, " +
	"and give all other ACLs a depends_on for it. Otherwise only a super user can change ACLs afterwards. " +
	seeOpenClusters

const seeOpenClusters = `See "Open clusters" in the guide "Required permissions".`

// hiddenDefault ends a message about a first or a last ACL if the cluster is MaybeOpen.
const hiddenDefault = " The brokers hide the value of allow.everyone.if.no.acl.found." + ifClosed

// ifClosed has the patterns for both first and last ACLs, so that a closed cluster stops only once.
const ifClosed = ` If it is false, the cluster is closed: accept "lockout:first-acl/*" and "exposure:*".`

// futureTopics returns the note for a first ACL on topics that do not exist yet. They have no users, but Terraform may be
// about to create one. object is that of the risk for an existing topic.
func (f ACLFacts) futureTopics(acl ACL, object string) []Finding {
	isOwn := acl.Principal != "" && acl.isFor(f.principal)
	isExempt := f.self.OutsideACLs || f.principal != "" && !f.mayListACLs(f.principal, f.Unprotected)
	isAccepted := f.Policy.AcceptedBy(Finding{Risk: Lockout, Object: object}) != ""
	if acl.ResourceType != "Topic" || isOwn || isExempt || isAccepted {
		return nil
	}

	detail := fmt.Sprintf("This is the first ACL on %s, so allow.everyone.if.no.acl.found=true no longer applies there. "+
		"Unless Terraform is a super user, it needs ACLs of its own for a topic that it manages, or each later plan fails. %s",
		acl.scope(), seeOpenClusters)
	if f.Unprotected == MaybeOpen {
		detail += hiddenDefault
	}
	return []Finding{Note("First ACL on a new topic may lock out Terraform", detail)}
}

// isUnused reports whether it is known that a new ACL closes no resource that exists.
func (f ACLFacts) isUnused(acl ACL) bool {
	names, isListed := f.Existing[acl.ResourceType]
	return isListed && len(f.ClosedBy(acl, names)) == 0
}

// LockoutsNotRead takes the place of Lockouts if the present ACLs could not be listed.
func LockoutsNotRead(change ACLChange, reason Reason) []Finding {
	object := "acl/" + cmp.Or(change.Added, change.Removed).scope().object()
	return []Finding{NotChecked(Lockout, object, "whether a change of ACLs locks out Terraform or other users", reason)}
}

// OutagesNotRead is the same for Outages. It is quiet, because the finding of LockoutsNotRead has the reason.
func OutagesNotRead(change ACLChange, reason Reason) []Finding {
	acl := cmp.Or(change.Added, change.Removed)
	if change.Removed.Permission != allow && change.Added.Permission != deny || acl.ResourceType == "Cluster" {
		return nil
	}

	object := "acl/" + acl.scope().object()
	return []Finding{NotChecked(Outage, object, "whether a change of ACLs stops applications", reason).Quietly()}
}
