// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// Use is a sign of a running application: a group that reads a topic, or a topic with recent records.
type Use struct {
	// Topic is empty if the application shows none.
	Topic string
	// Group is empty for a producer, and TransactionalID is set for one with transactions.
	Group, TransactionalID string
	// Hosts has the addresses of the members of a group.
	Hosts []string
	// IsInternal says that the topic is a changelog or a repartition topic, which its group also writes.
	IsInternal bool
	// HasNoMembers says that the consumers of the group only commit offsets to it. That is always doubtful.
	HasNoMembers bool
	// IsIdempotent says that the producer needs IdempotentWrite on the cluster.
	IsIdempotent bool

	// Seen says in one sentence what shows the application.
	Seen string
	// IsDoubtful says that the sign is no proof.
	IsDoubtful bool
	// NotRead says why it is unknown whether there is such an application, with the remedy.
	NotRead Reason
	// TopicIsPrefix and GroupIsPrefix say that the name stands for all that begin with it, which brokers may hide.
	TopicIsPrefix, GroupIsPrefix bool
}

const idempotentWrite = "IdempotentWrite"

func (u Use) needs(d Dialect) []need {
	var needs []need
	add := func(kind, name, operation string) {
		switch {
		case name == "":
		case kind == "Topic" && u.TopicIsPrefix, kind == "Group" && u.GroupIsPrefix:
			needs = append(needs, need{scope{kind, prefixed, name}, operation})
		case name == wildcard && (kind == "Topic" || u.NotRead.IsSet()): // it stands for all
			needs = append(needs, need{scope{kind, literal, name}, operation})
		default:
			needs = append(needs, need{d.resource(kind, name), operation})
		}
	}

	if u.Group != "" {
		add("Topic", u.Topic, "Read")
		add("Group", u.Group, "Read")
	}
	if u.Group == "" || u.IsInternal {
		add("Topic", u.Topic, "Write")
	}
	add("TransactionalID", u.TransactionalID, "Write")
	if u.IsIdempotent {
		needs = append(needs, need{clusterScope, idempotentWrite})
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
		switch t.ResourceType {
		case "Topic":
			t.Reads, t.Writes = takes("Read"), takes("Write")
		case "Group":
			t.Reads = takes("Read")
		case "TransactionalID":
			t.Writes = takes("Write")
		case "Cluster":
			t.Writes = f.Dialect.NeedsIdempotentWrite && takes(idempotentWrite)
		}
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
// an outage only if all principals but administrators lose the access that they have now, and a note if some do.
func (f ACLFacts) Outages(t Threat, uses []Use, changes *ACLChanges) []Finding {
	var findings, notes []Finding
	reported := map[string]Finding{}

	hit, guessed := f.hitBy(t, slices.Concat(uses, changes.guessed), changes), changes.addGuesses(uses)
	for i, use := range slices.Concat(hit, guessed) {
		if reported[use.Topic].isFound() && !use.HasNoMembers {
			continue
		}
		switch finding, found := f.judgeUse(t.changed, use, changes); {
		case !found, finding.IsNote() && i >= len(hit):
		case finding.IsNote() && reported[use.Topic].IsNotChecked() && !use.HasNoMembers:
		case use.hidesIDs() && t.ResourceType != "TransactionalID": // the change of the ID's ACL has that note
		case finding.IsNote():
			notes = append(notes, finding)
		default:
			findings, reported[use.Topic] = append(findings, finding), finding
		}
	}

	if len(findings) > 0 { // no risk names a group without members
		notes = slices.DeleteFunc(notes, func(note Finding) bool { return note.Object == "" })
	}
	return append(OncePerID(findings), changes.firstNotes(t, notes)...)
}

// addGuesses records and returns the uses that come from the ACLs of a changed principal, because brokers show neither
// the topics of a transactional ID nor hidden groups. A change of another principal guesses other uses. So that the
// order does not matter, each guess is judged against the earlier changes and against the later ones.
func (c *ACLChanges) addGuesses(uses []Use) []Use {
	before := len(c.guessed)
	for _, use := range uses {
		if use.NotRead.IsSet() || use.TransactionalID != "" {
			c.guessed = append(c.guessed, use)
		}
	}
	return c.guessed[before:]
}

// hitBy returns the uses from which a threat takes a permission, with any value that the brokers' default may have.
func (f ACLFacts) hitBy(t Threat, uses []Use, changes *ACLChanges) []Use {
	var hit []Use
	for _, use := range uses {
		applies := func(n need) bool { return t.scope().covers(n.resource) }
		if changes.areLogins() && f.keepsLogin(use, changes) || !slices.ContainsFunc(use.needs(f.Dialect), applies) {
			continue
		}
		if f.Unprotected != Open && (access{f.Authorizer, changes, false}).isCause(t.changed, use) ||
			f.Unprotected != Closed && (access{f.Authorizer, changes, true}).isCause(t.changed, use) {
			hit = append(hit, use)
		}
	}
	return hit
}

// firstNotes keeps one note with each title and object that the plan does not have for the principal of a threat so far.
// A retired application can have hundreds of ACLs. Terraform drops the warnings of a replacement, so its notes do not count.
func (c *ACLChanges) firstNotes(t Threat, notes []Finding) []Finding {
	var first []Finding
	for _, note := range notes {
		kind := noteKind{t.Principal, note.Summary, note.Object}
		isEqual := func(other Finding) bool { return other.Summary == note.Summary && other.Object == note.Object }
		if c.noted[kind] || slices.ContainsFunc(first, isEqual) {
			continue
		}

		c.noted[kind] = t.changed.Permission != allow || !c.isReplaced(t.changed)
		note.Detail += fmt.Sprintf(" Check that no running client of %s needs this access, "+
			"or another one that the plan takes from it.", describePrincipal(t.Principal))
		first = append(first, note)
	}
	return first
}

func (f ACLFacts) judgeUse(changed ACL, use Use, changes *ACLChanges) (_ Finding, found bool) {
	got := access{f.Authorizer, changes, f.Unprotected == Open}.impactOf(use)

	// If brokers hide their default, only a loss with both values is certain.
	dependsOnDefault := false
	if f.Unprotected == MaybeOpen || f.Unprotected == Unreadable {
		ifOpen := access{f.Authorizer, changes, true}.impactOf(use)
		if dependsOnDefault = got.isTotal() != ifOpen.isTotal(); len(got.causes) == 0 || ifOpen.isTotal() {
			got = ifOpen
		}
	}

	if len(got.causes) == 0 {
		return Finding{}, false
	}

	// The known changes may prove the outage alone. Terraform could have planned them before the unknown ones.
	isUnknown := slices.ContainsFunc(got.causes, changes.isUnknown)
	if isUnknown && !changes.isUnknown(changed) {
		if finding, _ := f.judgeUse(changed, use, changes.withoutUnknown()); finding.isFound() {
			return finding, true
		}
	}

	question := fmt.Sprintf("whether a change of ACLs stops the clients of topic %q", use.Topic)
	if changes.areLogins() {
		question = fmt.Sprintf("whether a deleted credential stops the clients of topic %q", use.Topic)
	}
	object := use.Topic
	if object == wildcard { // in accept_risks, it would accept every outage
		object = "acl/all-topics"
	}

	// A message names only the first causes, and Terraform shows it at the resource of the changed ACL.
	if i := slices.Index(got.causes, changed); i > 0 {
		got.causes[0], got.causes[i] = changed, got.causes[0]
	}

	switch plan := describeCauses(got.causes, changes); {
	case !got.isTotal():
		return doubt(use, describeCauses([]ACL{changed}, changes), describeKeeper(got.keeper, changed)), true
	case use.IsDoubtful || use.Topic == "":
		return doubt(use, plan, got.describeLoss("has this access")), true
	case isUnknown:
		return NotChecked(Outage, object, question, Reason{Text: "some attributes of an ACL are not known until the apply. " + use.Seen}), true
	case use.NotRead.IsSet():
		return NotChecked(Outage, object, question, use.NotRead.With(plan)), true
	case dependsOnDefault && f.Unprotected == Unreadable:
		return NotChecked(Outage, object, question, f.Reason.With(use.Seen+" "+plan)), true
	case dependsOnDefault:
		return doubt(use, plan, "The result depends on allow.everyone.if.no.acl.found, whose value the brokers hide."), true
	case changes.areLogins():
		return lostLogin(use, plan, got), true
	default:
		return lostAccess(use, plan, got), true
	}
}

// describeLoss returns the sentences about an impact without a keeper. may completes "Every principal that".
func (i impact) describeLoss(may string) string {
	if len(i.administrators) == 0 {
		return fmt.Sprintf("Every principal that %s now loses that access, so the clients fail unless they are super users.", may)
	}

	var names []string
	for _, principal := range i.administrators {
		names = append(names, describePrincipal(principal))
	}
	return fmt.Sprintf("The clients fail unless they are super users or log in as %s. "+
		"That is unlikely, because that access comes only from an ACL on all topics or groups.", display.Names(names))
}

// describeKeeper says why a loss is no proof. A later change of the plan may hit the keeper, so it speaks of the present.
func describeKeeper(keeper string, changed ACL) string {
	switch keeper {
	case everyone:
		return "That hits only some users or hosts, and Kafka does not show which ones the clients have."
	case changed.Principal:
		return "That hits only some hosts, and Kafka does not show where a producer runs."
	default:
		return fmt.Sprintf("%q has this access now as well, and Kafka does not show which principal a client has.", keeper)
	}
}

func describePrincipal(principal string) string {
	if principal == everyone {
		return "any user"
	}
	return fmt.Sprintf("%q", principal)
}

// describeCauses returns one sentence that names the first changes.
func describeCauses(causes []ACL, changes *ACLChanges) string {
	const named = 3
	if changes.areLogins() {
		return describeLogins(causes)
	}

	var parts []string
	for _, acl := range causes[:min(len(causes), named)] {
		switch {
		case acl.Permission != allow:
			parts = append(parts, "adds an ACL that "+acl.widest().effect())
		case changes.isReplaced(acl):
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

// doubt returns a note to which Outages adds what to do. Each group without members is the object of its own note,
// because it never gets a risk.
func doubt(use Use, plan, reason string) Finding {
	summary := "Change of ACLs may stop a running application"
	if use.hidesIDs() { // Terraform shows only one of several notes with the same title
		summary += " with transactions"
	}

	note := Note(summary, use.sign()+" "+plan+" "+reason)
	if use.HasNoMembers {
		note.Summary, note.Object = "Change of ACLs may stop a group without members", use.Group
	}
	return note
}

// hidesIDs reports whether the use stands for transactional IDs that could not be read.
func (u Use) hidesIDs() bool { return u.TransactionalID != "" && u.NotRead.IsSet() && u.IsDoubtful }

// sign returns the sentence about what shows the application, or about why the provider could not look.
func (u Use) sign() string {
	return cmp.Or(u.Seen, fmt.Sprintf("The provider did not check whether topic %q is in use: %s", u.Topic, u.NotRead.Text))
}

func lostAccess(use Use, plan string, got impact) Finding {
	summary := fmt.Sprintf("Producers will lose access to topic %q", use.Topic)
	may := "may write to the topic"
	remedy := "Stop the producers first. If they have stopped, wait until their last record is an hour old, or accept the risk."
	if use.Group != "" {
		summary = fmt.Sprintf("Group %q will lose access to topic %q", use.Group, use.Topic)
		may, remedy = "may read the topic in this group", "Stop the application first."
	}
	switch {
	case use.IsInternal:
		may = "may read and write the topic in this group"
	case use.TransactionalID != "":
		may = "may write to the topic with this ID"
	}

	if slices.ContainsFunc(got.causes, func(acl ACL) bool { return acl.Permission == allow }) {
		remedy = renameAdvice + " If a new ACL replaces a deleted one, apply the new one first. " +
			"Do not accept the risk in these cases, because Terraform may delete before it creates.\n\n" +
			"If the access must end, the order matters. " + remedy
	} else {
		remedy += " If the clients must keep running, remove the Deny."
	}
	return Harm(Outage, use.Topic, summary, strings.Join([]string{use.Seen, plan, got.describeLoss(may), remedy}, " "))
}

// ReadWithoutMembers returns the use of a topic by a group that has never had members, or false if nothing shows one. The
// consumers of Flink choose their partitions themselves, and only commit offsets. Kafka does not show when
// they did, but a record is older than the commit that follows it.
func ReadWithoutMembers(group, topic string, committed map[int32]int64, writes Writes) (Use, bool) {
	use := Use{Topic: topic, Group: group, HasNoMembers: true, IsDoubtful: true}
	hasRead := func(p PartitionWrites) bool {
		return !p.FirstRecent.Time.IsZero() && committed[p.ID] > p.FirstRecent.Offset
	}

	if slices.ContainsFunc(writes.Partitions, hasRead) {
		use.Seen = fmt.Sprintf("Group %q has never had members, like one of Flink, and has read a record of "+
			"topic %q from the last hour.", group, topic)
		return use, true
	}

	use.Seen = fmt.Sprintf("The provider did not check whether group %q, which has no members, still reads topic %q: %s",
		group, topic, writes.NotRead.Text)
	return use, writes.NotRead.IsSet()
}

// MayJoin reports whether a principal may be the one that runs the group of a use.
func (f ACLFacts) MayJoin(principal string, use Use) bool {
	return f.mayNow(principal, use.Hosts, need{f.Dialect.resource("Group", use.Group), "Read"})
}

// mayNow reports whether a principal may have a permission at one of the hosts, or at some host if there are none.
func (f ACLFacts) mayNow(principal string, hosts []string, n need) bool {
	now := access{f.Authorizer, &ACLChanges{}, f.Unprotected != Closed}
	if len(hosts) == 0 {
		hosts = now.hosts([]need{n})
	}
	return slices.ContainsFunc(hosts, func(host string) bool { return now.may(client{principal, host}, n) })
}

// PossibleReads returns one use for each pair of a topic and a group that the threat may concern, as far as the ACLs of
// its principal name them. It stands in for groups that cannot be listed, and reason says why.
func (a Authorizer) PossibleReads(t Threat, reason Reason) []Use {
	principals := []string{t.Principal}
	if t.Principal == everyone {
		principals = append(principals, slices.Sorted(maps.Keys(a.byPrincipal))...)
	}

	var uses []Use
	seen := map[[2]scope]bool{}
	for _, principal := range principals {
		groups := a.readScopes(principal, "Group", t)
		for _, topic := range a.readScopes(principal, "Topic", t) {
			for _, group := range groups {
				if pair := [2]scope{topic, group}; !seen[pair] {
					seen[pair] = true
					uses = append(uses, Use{
						Topic: topic.name, TopicIsPrefix: topic.pattern == prefixed,
						Group: group.name, GroupIsPrefix: group.pattern == prefixed,
						NotRead: reason,
					})
				}
			}
		}
	}
	return uses
}

// readScopes returns the topics or groups that a principal may read, as far as the threat concerns them.
func (a Authorizer) readScopes(principal, kind string, t Threat) []scope {
	all := []scope{{kind, literal, wildcard}}
	for acl := range a.of(principal) {
		if acl.Permission == allow && acl.ResourceType == kind && acl.decides("Read") {
			all = append(all, acl.scope())
		}
	}

	if kind != t.ResourceType {
		return all
	}
	return append(slices.DeleteFunc(all, func(s scope) bool { return !t.scope().covers(s) }), t.scope())
}

const mayStopApplication = "Change of a credential may stop a running application"

// UsedCredential returns the note about a credential that is deleted or gets a new password, if its user has ACLs on
// topics in use. Kafka does not show who is logged in, so this is no risk. LoginThreats finds the cases that ACLs prove.
func UsedCredential(user, mechanism string, change CredentialChange, uses []Use) []Finding {
	if len(uses) == 0 {
		return nil
	}

	does, remedy := "writes a new password for", "Give them the new password right after the apply."
	if change == DeletesCredential {
		does, remedy = "deletes", "Check that no application uses it. "+renamedCredential
	}
	if change == RewritesPassword {
		does, remedy = "writes the declared password again for", "That holds only if the password was changed outside Terraform. Check that it was not."
	}

	use := uses[max(0, slices.IndexFunc(uses, func(u Use) bool { return !u.NotRead.IsSet() }))]
	seen := fmt.Sprintf("The user has ACLs on topic %q. %s", use.Topic, use.sign())
	if use.Topic == "" {
		seen = "The provider did not check whether the user has ACLs on a topic in use: " + use.NotRead.Text
	}
	if others := otherGroups(uses, use.Group); len(others) > 0 {
		seen += " The user may also run " + groupList(others) + "."
	}
	return []Finding{Note(mayStopApplication, fmt.Sprintf(
		"This plan %s the %s credential of %q. %s "+
			"Clients with the present password keep their connections, and fail at their next login. %s",
		does, mechanism, user, seen, remedy))}
}

// otherGroups returns the groups of the uses but one, sorted.
func otherGroups(uses []Use, named string) []string {
	var groups []string
	for _, use := range uses {
		if use.Group != "" && use.Group != named {
			groups = append(groups, use.Group)
		}
	}
	slices.Sort(groups)
	return slices.Compact(groups)
}
