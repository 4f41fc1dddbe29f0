// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// MoveGenerator follows the advice to move a credential. A generator that stays behind makes a new password, which a
// secret store gets and Kafka does not.
const MoveGenerator = "Also move what generates the password."

// ShiftedCredentials is the remedy for a list under count whose instances have changed their users.
const ShiftedCredentials = "If a list has shifted under count, use for_each with moved blocks. " + MoveGenerator

const renamedCredential = "If you only renamed the resource, add a moved block. " + ShiftedCredentials

// keepLogin has the remedies for a deleted credential that clients still need.
const keepLogin = "If the user must stay, declare it again. A job that runs without its variables can cause this plan. " +
	renamedCredential + " To change the user or the mechanism, add a second resource, and move the clients to it first."

// LoginThreats records the loss of a user's last credential as the removal of all its Allows, and returns the threats
// for Outages. logins must have no changes of real ACLs, because the rules about those would count the Allows as deleted.
func (f ACLFacts) LoginThreats(principal string, logins *ACLChanges) []Threat {
	logins.withoutLogin[principal] = true

	var removals []ACLChange
	for _, acl := range slices.SortedFunc(slices.Values(f.byPrincipal[principal]), compareACLs) {
		if acl.Permission == allow {
			removals = append(removals, logins.Record(ACLChange{Removed: acl}, false))
		}
	}

	var threats []Threat
	for _, removal := range removals {
		threats = append(threats, f.Threats(removal, logins)...)
	}
	return threats
}

// useKey has all that decides on the needs and the hosts of a use. The uses of one group have the same hosts, or none.
type useKey struct {
	topic, group, transactionalID string
	flags                         [6]bool
}

func (u Use) key() useKey {
	return useKey{u.Topic, u.Group, u.TransactionalID, [...]bool{
		u.IsInternal, u.IsIdempotent, u.TopicIsPrefix, u.GroupIsPrefix, u.NotRead.IsSet(), len(u.Hosts) > 0,
	}}
}

// keeperSearch looks for a principal that keeps a use at each of its hosts, and that no further loss can make an administrator.
type keeperSearch struct {
	// found is empty while there is none, and candidates are the principals that the search has not tried.
	found      string
	candidates []string
	isKeeper   func(principal string) bool
}

// keepsLogin reports whether a use certainly keeps a user, so that the lost logins are no outage of it. Hundreds of users
// can share the topics of a prefix, so it tries each of them at most once for a use.
func (f ACLFacts) keepsLogin(use Use, logins *ACLChanges) bool {
	search := logins.keepers[use.key()]
	if search == nil {
		search = access{Authorizer: f.Authorizer, changes: logins}.newKeeperSearch(use)
		logins.keepers[use.key()] = search
	}

	for search.found == "" || logins.withoutLogin[search.found] {
		if len(search.candidates) == 0 {
			return false
		}
		next := search.candidates[0]
		if search.candidates = search.candidates[1:]; !logins.withoutLogin[next] && search.isKeeper(next) {
			search.found = next
		}
	}
	return !logins.withoutLogin[everyone] // a user named "*" takes Allows from the others
}

func (a access) newKeeperSearch(use Use) *keeperSearch {
	needs := use.needs(a.Dialect)
	hostSets := a.hostSets(use, needs)

	var possibleCauses []ACL // one for each scope
	for _, n := range needs {
		for acl := range a.on(n.resource) {
			if len(possibleCauses) == 0 || possibleCauses[len(possibleCauses)-1].scope() != acl.scope() {
				possibleCauses = append(possibleCauses, acl)
			}
		}
	}

	isNoAdministrator := func(c client) bool { return !a.isAdministrator(c, needs, possibleCauses) }
	return &keeperSearch{candidates: a.principals(needs), isKeeper: func(principal string) bool {
		return !slices.ContainsFunc(hostSets, func(hosts []string) bool {
			_, keeps := a.outcome(principal, hosts, needs)
			return !slices.ContainsFunc(keeps, isNoAdministrator)
		})
	}}
}

// LoginNotRead returns the finding about a deleted credential if the ACLs or the other credentials could not be listed.
// It is quiet, because UsedCredential has a note.
func LoginNotRead(user string, reason Reason) Finding {
	return NotChecked(Outage, "credential/"+user, fmt.Sprintf("whether running applications log in as %q", user), reason).Quietly()
}

// describeLogins is describeCauses for the Allows of users that lose their login.
func describeLogins(causes []ACL) string {
	var users []string
	for _, acl := range causes {
		users = append(users, describePrincipal(acl.Principal))
	}
	slices.Sort(users)
	return "This plan deletes every present credential of " + display.Names(slices.Compact(users)) + "."
}

func lostLogin(use Use, plan string, got impact) Finding {
	summary := fmt.Sprintf("Producers of topic %q will lose their login", use.Topic)
	stop := "stop the producers first, and wait until their last record is an hour old."
	if use.Group != "" {
		summary, stop = fmt.Sprintf("Group %q of topic %q will lose its login", use.Group, use.Topic), "stop the application first."
	}

	return Harm(Outage, use.Topic, summary, strings.Join([]string{use.Seen, plan, got.describeLoss("has this access")}, " ")+
		" Their open connections work until the next login.\n\n"+keepLogin+" If the login must end, "+stop)
}
