// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"slices"
	"strconv"
	"strings"
	"testing"
)

// planOf parses changes such as "-ACL", "+ACL", "ACL > ACL" and "!ACL", which is a replacement.
func planOf(facts ACLFacts, texts []string, judge func(ACLChange, *ACLChanges) []Finding) []Finding {
	changes := NewACLChanges()

	var findings []Finding
	for _, text := range texts {
		var change ACLChange
		switch before, after, isUpdate := strings.Cut(text, " > "); {
		case isUpdate:
			change = ACLChange{entry(before), entry(after)}
		case text[0] == '-':
			change.Removed = entry(text[1:])
		default:
			change.Added = entry(text[1:])
		}
		findings = append(findings, judge(changes.Record(change, text[0] == '!' && facts.has(change.Added)), changes)...)
	}
	return findings
}

// worstOf returns the risks among the findings, each once, or else "note".
func worstOf(findings []Finding) string {
	risks := slices.DeleteFunc(slices.Clone(findings), Finding.IsNote)
	if len(risks) > 0 {
		findings = risks
	}
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(strings.Fields(verdicts(findings))))), " ")
}

func TestChangesOfACLsAddUpInEveryOrder(t *testing.T) {
	const (
		topic, group, write = "Allow app Read Topic orders", "Allow app Read Group billing", "Allow app Write Topic orders"
		topic2, group2      = "Allow two Read Topic orders", "Allow two Read Group billing"
		transactions        = "Allow app Write TransactionalID shop-+"
		admin, adminGroups  = "Allow admin All Topic *", "Allow admin All Group *"
		outage              = "outage:orders"
	)
	type list = []string

	reader := Use{Topic: "orders", Group: "billing", Hosts: list{"10.0.0.5"}}
	twoHosts := Use{Topic: "orders", Group: "billing", Hosts: list{"10.0.0.5", "10.0.1.5"}}
	writer, transactional := Use{Topic: "orders"}, Use{Topic: "orders", TransactionalID: "shop-1"}
	streams := Use{Topic: "orders", Group: "billing", IsInternal: true}

	for name, c := range map[string]struct {
		acls, plan  list
		use         Use
		unprotected Unprotected
		want        string
	}{
		"Read on the topic":         {list{topic, group}, list{"-" + topic}, reader, Closed, outage},
		"Read on the group":         {list{topic, group}, list{"-" + group}, reader, Closed, outage},
		"Write":                     {list{write}, list{"-" + write}, writer, Closed, outage},
		"Write of a reader":         {list{topic, group, write}, list{"-" + write}, reader, Closed, ""},
		"All":                       {list{"Allow app All Topic *", group}, list{"-Allow app All Topic *"}, reader, Closed, outage},
		"Describe stays":            {list{topic, group}, list{topic + " > Allow app Describe Topic orders"}, reader, Closed, outage},
		"Describe is implied":       {list{topic, group, "Allow app Describe Topic orders"}, list{"-Allow app Describe Topic orders"}, reader, Closed, ""},
		"a prefix stays":            {list{topic, group, "Allow app Read Topic ord+"}, list{"-" + topic}, reader, Closed, ""},
		"the prefix goes as well":   {list{topic, group, "Allow app Read Topic ord+"}, list{"-" + topic, "-Allow app Read Topic ord+"}, reader, Closed, outage},
		"everyone stays":            {list{topic, group, "Allow * Read Topic orders"}, list{"-" + topic}, reader, Closed, ""},
		"everyone goes":             {list{group, "Allow * Read Topic orders"}, list{"-Allow * Read Topic orders"}, reader, Closed, outage},
		"everyone is narrowed":      {list{"Allow * Write Topic orders"}, list{"Allow * Write Topic orders > " + write}, writer, Closed, "note"},
		"one of two readers":        {list{topic, group, topic2, group2}, list{"-" + topic, "-" + group}, reader, Closed, "note"},
		"both readers":              {list{topic, group, topic2, group2}, list{"-" + topic, "-" + group2}, reader, Closed, outage},
		"the other lacks the group": {list{topic, group, topic2}, list{"-" + topic}, reader, Closed, outage},
		"not in the group":          {list{topic, group, topic2}, list{"-" + topic2}, reader, Closed, ""},
		"the other is denied":       {list{topic, group, topic2, group2, "Deny two All Group *"}, list{"-" + topic}, reader, Closed, outage},
		"only a super user reads":   {list{topic}, list{"-" + topic}, reader, Closed, ""},

		"an administrator":       {list{topic, group, admin, adminGroups}, list{"-" + topic}, reader, Closed, outage},
		"a mirror":               {list{write, "Allow mirror Write Topic *"}, list{"-" + write}, writer, Closed, outage},
		"Deny beside an admin":   {list{write, admin}, list{"+Deny app All Topic *"}, writer, Closed, outage},
		"the admin leaves":       {list{write, admin}, list{"-" + admin}, writer, Closed, "note"},
		"one of two admins":      {list{admin, "Allow app Write Topic *"}, list{"-Allow app Write Topic *"}, writer, Closed, outage},
		"an admin changes hosts": {list{admin}, list{admin + " > " + admin + " 10.0.0.9"}, writer, Closed, "note"},
		"its own wildcard stays": {list{write, admin, "Allow app Write Topic *"}, list{"-" + write}, writer, Closed, ""},
		"everyone's wildcard":    {list{write, admin, "Allow * Write Topic *"}, list{"-" + write}, writer, Closed, ""},
		"an admin with a prefix": {list{write, admin, "Allow admin Write Topic ord+"}, list{"-" + write}, writer, Closed, "note"},
		"a reader in any group":  {list{topic, group, topic2, "Allow two Read Group *"}, list{"-" + topic}, reader, Closed, "note"},
		"but not in a named one": {list{topic, group, topic2, "Allow two Read Group *"}, list{"-" + group}, reader, Closed, outage},
		"both are in any group":  {list{topic, "Allow app Read Group *", topic2, "Allow two Read Group *"}, list{"-Allow app Read Group *"}, reader, Closed, "note"},
		"Write of a changelog":   {list{topic, group, write}, list{"-" + write}, streams, Closed, outage},
		"Read of a changelog":    {list{topic, group, write}, list{"-" + topic}, streams, Closed, outage},
		"the prefix *":           {list{admin}, list{admin + " > " + admin + "+"}, writer, Closed, outage},
		"the prefix * stays":     {list{admin, admin + "+"}, list{"-" + admin}, writer, Closed, outage},
		"a host name":            {list{write}, list{write + " > " + write + " localhost"}, writer, Closed, outage},
		"a short IPv6 address":   {list{write}, list{write + " > " + write + " ::1"}, writer, Closed, outage},

		"Deny":               {list{topic, group}, list{"+Deny app Read Topic ord+"}, reader, Closed, outage},
		"Deny of Describe":   {list{topic, group}, list{"+Deny * Describe Group billing"}, reader, Closed, outage},
		"Deny of Write":      {list{topic, group}, list{"+Deny app Write Topic orders"}, reader, Closed, ""},
		"Deny of another":    {list{topic, group}, list{"+Deny two All Topic *"}, reader, Closed, ""},
		"Deny and removal":   {list{topic, group, topic2, group2}, list{"+Deny two Read Topic orders", "-" + group}, reader, Closed, outage},
		"Deny of one of all": {list{"Allow * Write Topic orders"}, list{"+Deny app Write Topic orders"}, writer, Closed, "note"},
		"Allow becomes Deny": {list{write}, list{write + " > Deny app Write Topic orders"}, writer, Closed, outage},
		"unknown Deny":       {list{write}, list{"+Deny app Write Topic ?"}, writer, Closed, outage + "?"},

		"widened in place":    {list{topic, group}, list{topic + " > Allow app All Topic ord+"}, reader, Closed, ""},
		"given to another":    {list{write}, list{write + " > Allow two Write Topic orders"}, writer, Closed, outage},
		"updated to unknown":  {list{write}, list{write + " > Allow app Write Topic ?+"}, writer, Closed, outage + "?"},
		"a new Allow":         {list{topic, group}, list{"-" + topic, "+Allow app Read Topic *"}, reader, Closed, outage},
		"another's successor": {list{topic, group, write}, list{"-" + topic, write + " > Allow app All Topic orders"}, reader, Closed, outage},
		"replaced":            {list{topic, group}, list{"!" + topic}, reader, Closed, outage},
		"renamed":             {list{topic, group}, list{"-" + topic, "+" + topic}, reader, Closed, outage},
		"renamed, in state":   {list{topic, group}, list{"-" + topic, "!" + topic}, reader, Closed, outage},
		"a list shifts":       {list{topic, topic2, group}, list{topic2 + " > " + topic, "-" + topic}, reader, Closed, outage},
		"widened, and kept":   {list{topic, group}, list{topic + " > Allow app All Topic ord+", "!" + topic}, reader, Closed, outage},

		"another host stays":   {list{topic, group, topic + " 10.0.0.9"}, list{"-" + topic}, reader, Closed, outage},
		"its range stays":      {list{topic, group, topic + " 10.0.0.0/24"}, list{"-" + topic}, reader, Closed, ""},
		"one member is out":    {list{topic, group}, list{topic + " > " + topic + " 10.0.0.0/24"}, twoHosts, Closed, outage},
		"Deny of another host": {list{topic, group}, list{"+Deny * All Topic * 10.0.0.9"}, reader, Closed, ""},
		"host of a writer":     {list{write}, list{write + " > " + write + " 10.0.0.9"}, writer, Closed, "note"},
		"a part of a range":    {list{write + " 10.0.0.0/8"}, list{"+Deny app All Topic * 10.0.0.0/24"}, writer, Closed, "note"},

		"prefix of IDs narrowed": {list{write, transactions}, list{transactions + " > Allow app Write TransactionalID shop-2+"}, transactional, Closed, outage},
		"an administrator's IDs": {
			list{"Allow admin All Topic *", "Allow admin All TransactionalID *", write, "Allow other Write TransactionalID shop-+"},
			list{"-Allow admin All TransactionalID *"}, transactional, Closed, "",
		},
		"the ID stays inside": {list{write, transactions}, list{transactions + " > Allow app Write TransactionalID shop-1+"}, transactional, Closed, ""},

		"open again":           {list{topic}, list{"-" + topic}, reader, Open, ""},
		"another ACL stays":    {list{topic, write}, list{"-" + topic}, reader, Open, outage},
		"open only at the end": {list{topic, write}, list{"-" + topic, "-" + write}, reader, Open, outage},
		"Deny closes it":       {nil, list{"+Deny two Read Topic orders"}, reader, Open, outage},
		"hidden default":       {list{topic, group}, list{"-" + topic}, reader, MaybeOpen, "note"},
		"with either default":  {list{topic, group, write}, list{"-" + topic}, reader, MaybeOpen, outage},
		"unreadable default":   {list{topic, group}, list{"-" + topic}, reader, Unreadable, outage + "?"},

		"records not read": {list{write}, list{"-" + write}, Use{Topic: "orders", NotRead: Reason{Text: "down"}}, Closed, outage + "?"},
		"no proof":         {list{write}, list{"-" + write}, Use{Topic: "orders", IsDoubtful: true}, Closed, "note"},
		"Connect's group":  {list{group}, list{"-" + group}, Use{Group: "billing"}, Closed, "note"},
	} {
		facts := clusterWith(terraform, c.acls...)
		facts.Unprotected = c.unprotected

		for _, order := range orders(c.plan) {
			if got := worstOf(outagesOf(facts, c.use, order...)); got != c.want {
				t.Errorf("%s, %q: %q, want %q", name, order, got, c.want)
			}
		}
	}
}

func TestGroupsThatCannotBeListed(t *testing.T) {
	const topic, group = "Allow app Read Topic orders", "Allow app Read Group bill+"

	for _, c := range []struct {
		other         []string
		removed, want string
	}{
		{nil, topic, "outage:orders?"},
		{nil, group, "outage:orders?"},
		{[]string{"Allow admin Read Topic *", "Allow admin Read Group *"}, topic, "outage:orders?"},
		{[]string{"Allow two Read Topic orders", "Allow two Read Group *"}, topic, "note"},
		{[]string{"Allow app Read Topic *"}, group, "outage:acl/all-topics? outage:orders?"},
	} {
		facts := clusterWith(terraform, append(c.other, topic, group)...)
		findings := planOf(facts, []string{"-" + c.removed}, func(change ACLChange, changes *ACLChanges) []Finding {
			threat := facts.Threats(change, changes)[0]
			return facts.Outages(threat, facts.PossibleReads(threat, Reason{Text: "denied"}), changes)
		})
		if got := worstOf(findings); got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

func TestUpdateThatTerraformTurnsIntoAReplacement(t *testing.T) {
	narrow, wide := entry("Allow app Write Topic orders"), entry("Allow app Write Topic *")
	facts, changes := clusterWith(terraform, "Allow app Write Topic orders"), NewACLChanges()

	if threats := facts.Threats(changes.Record(ACLChange{narrow, wide}, false), changes); len(threats) != 0 {
		t.Errorf("The update has the threats %v", threats)
	}
	if threats := facts.Threats(changes.Record(ACLChange{Added: wide}, false), changes); len(threats) != 1 {
		t.Errorf("The replacement has the threats %v", threats)
	}
}

func TestGapWhileACLsAreReplaced(t *testing.T) {
	const old = "Allow app Write Topic orders"

	for added, want := range map[string]string{
		"Allow app Write Topic ord+":     "note",
		"Allow * All Topic *":            "note",
		old:                              "", // a rename
		"Allow app Read Topic orders":    "",
		"Allow two Write Topic orders":   "",
		"Allow app Write Topic payments": "",
	} {
		facts := clusterWith(terraform, old)
		for _, order := range orders([]string{"-" + old, "+" + added}) {
			if got := verdicts(planOf(facts, order, facts.Gaps)); got != want {
				t.Errorf("%q: %q, want %q", order, got, want)
			}
		}
	}

	facts := clusterWith(terraform, old)
	if got := verdicts(planOf(facts, []string{old + " > Allow app Write Topic ord+"}, facts.Gaps)); got != "" {
		t.Errorf("An update in place: %q", got)
	}
}

func TestLockoutOfTheApplyUser(t *testing.T) {
	const (
		plans, applies = "Allow tf Describe Cluster kafka-cluster", "Allow apply All Cluster kafka-cluster"
		admin, topics  = "Allow admin Alter Cluster kafka-cluster", "Allow apply Create Topic *"
		last, named    = "lockout:last-acl/cluster/kafka-cluster", "lockout:user/apply"
	)
	type list = []string

	for name, c := range map[string]struct {
		acls, plan, protected list
		want                  string
	}{
		"the last":           {list{applies}, list{"-" + applies}, nil, last},
		"one of two":         {list{applies, admin}, list{"-" + applies}, nil, ""},
		"both":               {list{applies, admin}, list{"-" + applies, "-" + admin}, nil, last},
		"the other denied":   {list{applies, admin}, list{"-" + applies, "+Deny admin All Cluster kafka-cluster"}, nil, last},
		"a new one":          {list{applies}, list{"-" + applies, "+" + admin}, nil, last},
		"narrowed to Alter":  {list{applies}, list{applies + " > Allow apply Alter Cluster kafka-cluster"}, nil, ""},
		"only super users":   {nil, list{"+Deny admin All Cluster kafka-cluster"}, nil, ""},
		"named":              {list{applies, admin}, list{"-" + applies}, list{"User:apply"}, named},
		"named, on topics":   {list{topics}, list{"-" + topics}, list{"User:apply"}, named},
		"named and denied":   {list{topics}, list{"+Deny apply All Topic orders"}, list{"User:apply"}, named},
		"a named super user": {list{applies}, list{"-" + applies}, list{"User:root"}, "note"},
		"unknown names":      {list{applies}, list{"-" + applies}, list{""}, named + "?"},
		"Deny of Delete":     {list{topics}, list{"+Deny apply Delete Topic *", "+Deny tf Delete Topic *"}, list{"User:apply"}, "note"},
	} {
		self := terraform
		self.Protected = c.protected
		facts := clusterWith(self, append(c.acls, plans)...)

		for _, order := range orders(c.plan) {
			if got := worstOf(planOf(facts, order, facts.Lockouts)); got != c.want {
				t.Errorf("%s, %q: %q, want %q", name, order, got, c.want)
			}
		}
	}
}

// outagesOf plans changes that all concern one use.
func outagesOf(facts ACLFacts, use Use, changes ...string) []Finding {
	return planOf(facts, changes, func(change ACLChange, changes *ACLChanges) (found []Finding) {
		for _, threat := range facts.Threats(change, changes) {
			found = append(found, facts.Outages(threat, []Use{use}, changes)...)
		}
		return found
	})
}

func TestOlderBrokersReadACLsDifferently(t *testing.T) {
	const write, idempotent = "Allow app Write Topic orders 10.0.0.5", "Allow app IdempotentWrite Cluster kafka-cluster"
	const widened = write + " > Allow app Write Topic orders 10.0.0.0/24"
	mayBeIdempotent := Use{Topic: "orders", IsIdempotent: true, IsDoubtful: true}

	for _, c := range []struct {
		dialect      Dialect
		use          Use
		change, want string
	}{
		{Dialect{}, Use{Topic: "orders"}, widened, ""},
		{Dialect{IgnoresRanges: true}, Use{Topic: "orders"}, widened, "outage:orders"},
		{Dialect{IgnoresRanges: true}, Use{Topic: "orders"}, "+Deny app All Topic * 10.0.0.0/24", ""},
		{Dialect{}, mayBeIdempotent, "-" + idempotent, ""},
		{Dialect{NeedsIdempotentWrite: true}, mayBeIdempotent, "-" + idempotent, "note"},
		{Dialect{NeedsIdempotentWrite: true}, mayBeIdempotent, "+Deny app Describe Cluster kafka-cluster", ""},
	} {
		facts := clusterWith(terraform, write, idempotent)
		facts.Dialect = c.dialect
		if got := verdicts(outagesOf(facts, c.use, c.change)); got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

func TestHiddenResourcesOfAPrefix(t *testing.T) {
	const prefix = "Allow app Write Topic ord+"
	hidden := Use{Topic: "ord", TopicIsPrefix: true, NotRead: Reason{Text: "denied"}}
	found := outagesOf(clusterWith(terraform, prefix), hidden, prefix+" > Allow app Write Topic ord")
	if got := verdicts(found); got != "outage:ord?" {
		t.Errorf("The prefix becomes a whole name: %q", got)
	}
}

func TestRenameIsTheFirstRemedyForARemovedACL(t *testing.T) {
	const write = "Allow app Write Topic orders"
	detail := outagesOf(clusterWith(terraform, write), Use{Topic: "orders"}, "-"+write)[0].Detail

	rest := detail
	for _, remedy := range []string{"add a moved block", "apply the new one first", "Do not accept", "Stop the producers", "or accept the risk"} {
		var found bool
		if _, rest, found = strings.Cut(rest, remedy); !found {
			t.Fatalf("%q is missing or too early: %s", remedy, detail)
		}
	}
}

func TestMessagesNameAdministratorsAndPromiseNoAccess(t *testing.T) {
	writers := []string{"Allow a Write Topic orders", "Allow a Write Topic other", "Allow b Write Topic orders"}
	facts := clusterWith(terraform, append(writers, "Allow ui All Topic *", "Allow mirror Write Topic *")...)

	found := outagesOf(facts, Use{Topic: "orders"}, "+Deny a Write Topic ord+", "-"+writers[0], "-"+writers[2])
	if got := verdicts(found); got != "note outage:orders" {
		t.Fatalf("Want one note about a, and the outage: %v", found)
	}
	if note := found[0].Detail; !strings.Contains(note, `"User:b" has this access now`) || strings.Contains(note, "keeps") {
		t.Errorf("The note: %s", note)
	}
	harm := found[1].Detail
	if !strings.Contains(harm, `"User:mirror", "User:ui"`) || !strings.Contains(harm, `This plan deletes the ACL that allows "User:b"`) {
		t.Errorf("The outage: %s", harm)
	}
}

func TestHiddenTransactionalIDsHaveTheirOwnNoteInEveryOrder(t *testing.T) {
	const write, ids = "Allow app Write Topic orders", "Allow app Write TransactionalID shop"
	facts := clusterWith(terraform, write, ids, "Allow two Write Topic orders")
	uses := map[string]Use{
		"Topic":           {Topic: "orders", Seen: "It got a record."},
		"TransactionalID": {Topic: "orders", TransactionalID: "shop", Seen: "IDs are hidden.", NotRead: Reason{Text: "denied"}, IsDoubtful: true},
	}

	for _, plan := range [][]string{{"-" + write, "-" + ids}, {"-" + ids, "-" + write}} {
		found := planOf(facts, plan, func(change ACLChange, changes *ACLChanges) []Finding {
			threat := facts.Threats(change, changes)[0]
			return facts.Outages(threat, []Use{uses[threat.ResourceType]}, changes)
		})
		if verdicts(found) != "note note" || found[0].Summary == found[1].Summary || strings.Count(detailsOf(found), "IDs are hidden.") != 1 {
			t.Errorf("%q: %v", plan, found)
		}
	}
}

func TestKnownRemovalAfterAnUpdateToAnUnknownACL(t *testing.T) {
	const topic, prefix, group = "Allow app Read Topic orders", "Allow app Read Topic ord+", "Allow app Read Group billing"
	reader := Use{Topic: "orders", Group: "billing"}

	for _, c := range []struct {
		acls          []string
		removed, want string
	}{
		{[]string{topic, group}, group, "outage:orders"},
		{[]string{topic, prefix, group}, prefix, "outage:orders?"},
	} {
		findings := outagesOf(clusterWith(terraform, c.acls...), reader, topic+" > Allow app Read Topic ?", "-"+c.removed)
		if got := verdicts(findings[len(findings)-1:]); got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

func TestKnownChangesAreJudgedWithoutACopyOfAllChanges(t *testing.T) {
	allocations := func(removals int) float64 {
		changes := NewACLChanges()
		changes.Record(ACLChange{Added: entry("Deny app Write Topic ?")}, false)
		for i := range removals {
			changes.Record(ACLChange{Removed: entry("Allow app Write Topic orders-" + strconv.Itoa(i))}, false)
		}
		return testing.AllocsPerRun(10, func() { changes = changes.withoutUnknown() })
	}

	if few, many := allocations(3), allocations(3000); many > few {
		t.Errorf("%v allocations for 3 removals, and %v for 3,000", few, many)
	}
}
