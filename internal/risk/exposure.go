// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"slices"
	"strings"
)

// MayOpen reports whether the removal of an ACL may leave the cluster or a topic without any, at some time of the apply.
// Only then are the other facts about an Exposure needed.
func (a Authorizer) MayOpen(removed ACL, changes *ACLChanges) bool {
	isOfInterest := removed.ResourceType == "Topic" || removed.scope().covers(clusterScope)
	return isOfInterest && a.has(removed) && !a.staysProtected(removed.scope(), changes)
}

// Opened returns those of the topics that lose their last ACL with a removed one.
func (a Authorizer) Opened(removed ACL, topics []string, changes *ACLChanges) []string {
	return slices.DeleteFunc(slices.Clone(topics), func(topic string) bool {
		resource := a.Dialect.resource("Topic", topic)
		return !removed.scope().covers(resource) || a.staysProtected(resource, changes)
	})
}

// LastOnTopics returns one removed ACL for each topic or pattern that loses its last ACL with the given one. A pattern
// includes the earlier removals that it has covered so far, so that the order does not matter. Updates to an unknown
// resource do not count.
func (a Authorizer) LastOnTopics(removed ACL, changes *ACLChanges) []ACL {
	candidates := []ACL{removed}
	if removed.IsPattern() {
		candidates = matching(changes.Leaving, func(acl ACL) bool { return acl == removed || removed.scope().covers(acl.scope()) })
	}

	last := slices.DeleteFunc(candidates, func(acl ACL) bool {
		return acl.ResourceType != "Topic" || !a.MayOpen(acl, changes) || changes.hasUnknownSuccessor(acl)
	})
	return slices.CompactFunc(last, func(a, b ACL) bool { return a.scope() == b.scope() })
}

func (c *ACLChanges) hasUnknownSuccessor(acl ACL) bool {
	successor := c.Leaving[acl]
	return successor != ACL{} && !successor.scope().isKnown()
}

// staysProtected reports whether an ACL applies to a scope during the whole apply. A new ACL of another resource does
// not count, because Terraform may create it after the deletion.
func (a Authorizer) staysProtected(s scope, changes *ACLChanges) bool {
	return a.anyOn(s, func(acl ACL) bool {
		successor, leaves := changes.Leaving[acl]
		return !leaves || successor.scope().isKnown() && successor.scope().covers(s)
	})
}

// Exposures returns the risks of a removed ACL for which MayOpen holds. topics are those of Opened that have had records,
// and unread says why there may be more.
func (f ACLFacts) Exposures(removed ACL, topics []string, unread Reason, changes *ACLChanges) []Finding {
	var findings []Finding
	if removed.scope().covers(clusterScope) {
		findings = append(findings, f.exposure(clusterScope.object(), "the cluster", "change its configs and all ACLs", removed, changes))
	}
	for _, topic := range topics {
		findings = append(findings, f.exposure(topic, fmt.Sprintf("topic %q", topic), "read, write and delete it", removed, changes))
	}

	question := fmt.Sprintf("whether the removal of the last ACL on %s gives access to everyone", removed.scope())
	switch {
	case len(findings) == 0 && !unread.IsSet():
		return nil
	case f.Unprotected == Unreadable:
		return []Finding{NotChecked(Exposure, removed.scope().object(), question, f.Reason)}
	case changes.hasUnknownSuccessor(removed):
		return []Finding{NotChecked(Exposure, removed.scope().object(), question, Reason{Text: "the resource of the new ACL is not known until the apply."})}
	case unread.IsSet():
		return append(findings, NotChecked(Exposure, removed.scope().object(), question, unread))
	default:
		return findings
	}
}

// HiddenExposure returns the risk of an ACL of LastOnTopics whose name Kafka denies Terraform. That is the sign of a
// protected topic, and all that Terraform can see of it.
func (f ACLFacts) HiddenExposure(removed ACL, changes *ACLChanges) Finding {
	const ofPattern = "read, write and delete each such topic without an ACL of its own"
	name := removed.ResourceName

	object, title, may := name, fmt.Sprintf("topic %q", name), "read, write and delete it"
	switch {
	case removed.scope().isAll(): // in accept_risks, its name would accept every exposure
		object, title, may = "acl/all-topics", "all topics", ofPattern
	case removed.IsPattern():
		title, may = fmt.Sprintf("the topic prefix %q", name), ofPattern
	}

	return Harm(Exposure, object, "Everyone may get access to "+title,
		"Kafka denies Terraform this name, and so hides whether a topic has it. The plan therefore stops even if no such topic exists. "+
			f.describeExposure(title, may, removed, changes))
}

// exposure returns the risk for one resource that Terraform can see.
func (f ACLFacts) exposure(object, title, may string, removed ACL, changes *ACLChanges) Finding {
	summary := "Everyone may get access to "
	if f.Unprotected == Open {
		summary = "Everyone will get access to "
	}
	return Harm(Exposure, object, summary+title, f.describeExposure(title, may, removed, changes))
}

// describeExposure returns the cause, the harm and the remedies. may completes "every user may then".
func (f ACLFacts) describeExposure(title, may string, removed ACL, changes *ACLChanges) string {
	detail := fmt.Sprintf("%s No other ACL applies to %s during the whole apply. With allow.everyone.if.no.acl.found=true, every user may then %s. "+
		"To keep it closed, create the new ACL in an earlier apply. If no application needs one, allow only Terraform's own principal. %s\n\n"+
		"If you accept the risk and the apply ends before it creates a new ACL, the retry can need an entry for that first ACL (lockout:first-acl/…).",
		describeCauses([]ACL{removed}, changes), title, may, renameAdvice)

	switch f.Unprotected {
	case MaybeOpen:
		return detail + "\n\n" + strings.TrimSpace(hiddenDefault)
	case Unreadable:
		return detail + "\n\nThe provider did not check allow.everyone.if.no.acl.found: " + f.Reason.Text + ifClosed
	default:
		return detail
	}
}

// IneffectiveDeny returns the risk of a new Deny that can match nothing. why has the reasons with their remedies.
func IneffectiveDeny(acl ACL, why string) Finding {
	object, summary := "deny/"+acl.Principal, fmt.Sprintf("Deny for %q matches nothing", acl.Principal)
	if acl.Principal == "" {
		object, summary = "deny/unknown", "Deny for an unknown principal matches nothing"
	}
	return Harm(Exposure, object, summary, "Kafka would store this ACL, but it would take access from nobody. "+why)
}
