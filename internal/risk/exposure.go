// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"slices"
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
	successor := changes.Leaving[removed]
	switch {
	case len(findings) == 0 && !unread.IsSet():
		return nil
	case f.Unprotected == Unreadable:
		return []Finding{NotChecked(Exposure, removed.scope().object(), question, f.Reason)}
	case successor != (ACL{}) && !successor.scope().isKnown():
		return []Finding{NotChecked(Exposure, removed.scope().object(), question, Reason{Text: "the resource of the new ACL is not known until the apply."})}
	case unread.IsSet():
		return append(findings, NotChecked(Exposure, removed.scope().object(), question, unread))
	default:
		return findings
	}
}

// exposure returns the risk for one resource. may completes "every user may then".
func (f ACLFacts) exposure(object, title, may string, removed ACL, changes *ACLChanges) Finding {
	detail := fmt.Sprintf("%s No other ACL applies to %s during the whole apply. With allow.everyone.if.no.acl.found=true, every user may then %s. "+
		"To keep it closed, create the new ACL in an earlier apply. If no application needs one, allow only Terraform's own principal. %s",
		describeCauses([]ACL{removed}, changes), title, may, renameAdvice)

	if f.Unprotected == Open {
		return Harm(Exposure, object, "Everyone will get access to "+title, detail)
	}
	return Harm(Exposure, object, "Everyone may get access to "+title,
		detail+"\n\nThe brokers hide the value of allow.everyone.if.no.acl.found. If it is false, the cluster is closed: accept \"exposure:*\".")
}
