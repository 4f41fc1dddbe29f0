// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"slices"
)

// HasOwnAllow reports whether an Allow names a principal.
func (a Authorizer) HasOwnAllow(principal string) bool {
	return slices.ContainsFunc(a.byPrincipal[principal], func(acl ACL) bool { return acl.Permission == allow })
}

// OpenTopics returns those of the topics on which every user may do an operation, or possibly may.
func (f ACLFacts) OpenTopics(topics []string, operation string) []string {
	return slices.DeleteFunc(slices.Clone(topics), func(topic string) bool {
		return WrittenByBrokers(topic) || !f.mayNow(everyone, nil, need{f.Dialect.resource("Topic", topic), operation})
	})
}

// OpenUse is the sign of an application on a topic that every user may use. The zero value has none.
type OpenUse struct {
	// Seen has the sign in sentences, with the reason why every user may be that application.
	Seen      string
	IsCertain bool
}

// OpenUse returns the strongest sign among the uses of OpenTopics. A group counts only if every user may join it.
func (f ACLFacts) OpenUse(uses []Use) (found OpenUse) {
	for _, use := range uses {
		switch {
		case use.Group != "" && !f.MayJoin(everyone, use):
		case !use.IsDoubtful && !use.NotRead.IsSet():
			return OpenUse{Seen: use.Seen + " " + f.whyOpen(use), IsCertain: true}
		case found.Seen == "":
			found.Seen = use.sign() + " " + f.whyOpen(use)
		}
	}
	return found
}

func (f ACLFacts) whyOpen(use Use) string {
	isGranted := !slices.ContainsFunc(use.needs(f.Dialect), func(n need) bool { return !f.protects(n.resource) })
	switch {
	case isGranted:
		return "An Allow for User:* gives every user this access."
	case f.Unprotected == Open:
		return "The cluster is open, so every user has this access without an ACL."
	case f.Unprotected == MaybeOpen:
		return "The brokers hide the value of allow.everyone.if.no.acl.found. If it is true, every user has this access without an ACL."
	default:
		return "With allow.everyone.if.no.acl.found=true, every user has this access without an ACL. " +
			"The provider did not check that config: " + f.Reason.Text
	}
}

// LostOpenLogins judges a user without an Allow of its own that loses its last credential. deleted has all such users of
// the plan so far, and ends with that one. One alone gets a note, because each offboarding and rotation ends like this.
func LostOpenLogins(deleted []string, use OpenUse) []Finding {
	user := deleted[len(deleted)-1]
	switch {
	case use.Seen == "":
		return nil
	case len(deleted) == 1 || !use.IsCertain:
		return []Finding{Note(mayStopApplication, fmt.Sprintf(
			"This plan deletes every present credential of %q, which has no Allow of its own. %s "+
				"Clients of this user keep their connections, and fail at their next login. Check that no application uses it. %s",
			user, use.Seen, renamedCredential))}
	case len(deleted) == 2: // the first one had only the note
		return []Finding{lostOpenLogin(deleted[0], user, use), lostOpenLogin(user, deleted[0], use)}
	default:
		return []Finding{lostOpenLogin(user, deleted[0], use)}
	}
}

func lostOpenLogin(user, other string, use OpenUse) Finding {
	return Harm(Outage, "credential/"+user, fmt.Sprintf("User %q will lose its login", user), fmt.Sprintf(
		"This plan deletes every present credential of several users that have no Allow of their own, such as %q and %q. %s "+
			"Kafka does not show which user a client has. The clients of these users keep their connections, and fail at their next login.\n\n%s",
		user, other, use.Seen, keepLogin))
}
