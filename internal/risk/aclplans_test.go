// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// randomPlan has few names, so that its ACLs overlap.
type randomPlan struct {
	facts ACLFacts
	// acls and changes are in the notation of planOf.
	acls, changes []string
}

func pick[T any](random *rand.Rand, values ...T) T { return values[random.IntN(len(values))] }

func randomACL(random *rand.Rand, permission string) string {
	resource := pick(random,
		"Read Topic "+pick(random, "orders", "ord+", "*", "*+"), "Write Topic "+pick(random, "orders", "ord+", "*"),
		"All Topic "+pick(random, "orders", "orders+", "*"), "Read Group "+pick(random, "billing", "bill+", "*"),
		"All Group "+pick(random, "*", "*+", "*x", "billing"), "Write TransactionalID "+pick(random, "shop-1", "*"),
		pick(random, "Alter", "All")+" Cluster kafka-cluster")
	host := pick(random, "*", "*", "*", "*", "*", "*", "10.0.0.5", "10.0.0.0/24", "localhost")
	return strings.Join([]string{permission, pick(random, "a", "a", "a", "b", "b", "tf", "*"), resource, host}, " ")
}

func newRandomPlan(seed uint64) randomPlan {
	random := rand.New(rand.NewPCG(seed, 0))

	var p randomPlan
	for range 3 + random.IntN(7) {
		p.acls = append(p.acls, randomACL(random, pick(random, allow, allow, allow, allow, allow, allow, allow, deny)))
	}
	p.acls = slices.Compact(slices.Sorted(slices.Values(p.acls)))
	random.Shuffle(len(p.acls), func(i, j int) { p.acls[i], p.acls[j] = p.acls[j], p.acls[i] })

	declared := map[string]bool{}
	for i, acl := range p.acls[:min(len(p.acls), 1+random.IntN(3))] {
		other := pick(random, randomACL(random, allow), randomACL(random, deny), p.acls[max(i-1, 0)])
		if declared[other] || slices.Contains(p.acls[i:], other) { // only one resource declares an ACL
			p.changes = append(p.changes, "-"+acl)
			continue
		}
		declared[other] = true
		p.changes = append(p.changes, pick(random,
			[]string{"-" + acl}, []string{acl + " > " + other}, []string{"-" + acl, pick(random, "+", "!") + other})...)
	}

	p.facts = clusterWith(terraform, p.acls...)
	p.facts.Unprotected = pick(random, Closed, Closed, Closed, Open, MaybeOpen, Unreadable)
	p.facts.Dialect = Dialect{IgnoresRanges: pick(random, true, false), WildcardSkipsAsterisks: pick(random, true, false)}
	return p
}

func (p randomPlan) String() string {
	return fmt.Sprintf("ACLs %q, default %d, %+v", p.acls, p.facts.Unprotected, p.facts.Dialect)
}

// usesOf returns the uses of a threat as the readers do.
func (p randomPlan) usesOf(t Threat, hidesGroups bool) (uses []Use) {
	switch {
	case t.Reads && hidesGroups:
		uses = p.facts.PossibleReads(t, Reason{Text: "denied"})
	case t.Reads:
		uses = []Use{{Topic: "orders", Group: "billing", Hosts: []string{"10.0.0.5"}}, {Topic: "orders", Group: "*x"}}
	}

	switch {
	case t.Writes && t.ResourceType == "Topic" && t.Covers("orders"):
		uses = append(uses, Use{Topic: "orders"})
	case t.Writes && t.ResourceType == "TransactionalID":
		for _, acl := range p.facts.Allows(t.Principal, "Topic", "Write") {
			if acl.Covers("orders") {
				uses = append(uses, Use{Topic: "orders", TransactionalID: "shop-1"})
			}
		}
		uses = append(uses, Use{TransactionalID: "shop-1"})
	}
	return uses
}

func (p randomPlan) findings(order []string, hidesGroups bool) []Finding {
	return planOf(p.facts, order, func(change ACLChange, changes *ACLChanges) []Finding {
		found := p.facts.Lockouts(change, changes)
		for _, threat := range p.facts.Threats(change, changes) {
			found = append(found, p.facts.Outages(threat, p.usesOf(threat, hidesGroups), changes)...)
		}
		return found
	})
}

func TestRandomChangesOfACLsHaveTheSameRisksInEveryOrder(t *testing.T) {
	risky := 0
	for seed := range uint64(8000) {
		p := newRandomPlan(seed)
		if len(p.changes) > 4 {
			continue
		}

		byRisks := map[string][]string{}
		for _, order := range orders(p.changes) {
			var ids []string
			for _, f := range slices.DeleteFunc(p.findings(order, seed%4 == 0), Finding.IsNote) {
				ids = append(ids, f.ID())
			}
			byRisks[strings.Join(slices.Compact(slices.Sorted(slices.Values(ids))), " ")] = order
		}

		if len(byRisks) > 1 {
			t.Errorf("Seed %d, %v: %q", seed, p, byRisks)
		}
		if byRisks[""] == nil {
			risky++
		}
	}
	if risky < 500 {
		t.Errorf("Only %d plans have a risk", risky)
	}
}

func TestRandomChangesOfACLsFindTheSameOutagesBesideUnreadFacts(t *testing.T) {
	unknown := []string{"", "+Deny a All Topic ?", "+? b Read Group billing", "+Deny * ? Topic orders"}
	for seed := range uint64(4000) {
		p := newRandomPlan(seed)
		if change := unknown[seed%4]; change != "" {
			p.changes = append(p.changes, change)
		}
		if len(p.changes) > 3 {
			continue
		}

		byVerdict := map[bool][]string{}
		for _, order := range orders(p.changes) {
			verdict := strings.Fields(verdicts(p.findings(order, seed%8 < 5)))
			byVerdict[slices.Contains(verdict, "outage:orders")] = order
		}
		if len(byVerdict) > 1 {
			t.Errorf("Seed %d, %v: %q stops, and %q does not", seed, p, byVerdict[true], byVerdict[false])
		}
	}
}

func TestUnknownACLHidesNoOutageThatOthersProve(t *testing.T) {
	const topic, group, other = "Allow app Read Topic orders", "Allow app Read Group billing", "Allow two Read Topic orders"
	const unknownDeny, toUnknownGroup = "+Deny app All Topic ?", group + " > Allow app Read Group ?"

	for name, c := range map[string]struct {
		acls, plan []string
		isFound    bool
	}{
		"a removal and an unknown Deny":   {[]string{topic, group}, []string{"-" + topic, unknownDeny}, true},
		"a removal and an unknown update": {[]string{topic, group}, []string{"-" + topic, toUnknownGroup}, true},
		"a Deny and an unknown update":    {[]string{topic, group}, []string{"+Deny app Read Topic ord+", toUnknownGroup}, true},
		"only unknown changes":            {[]string{topic, group}, []string{unknownDeny, toUnknownGroup}, false},
		"the unknown change decides": {
			[]string{topic, group, other, "Allow two Read Group billing"}, []string{"-" + other, toUnknownGroup}, false,
		},
	} {
		for _, order := range orders(c.plan) {
			got := strings.Fields(verdicts(outagesOf(clusterWith(terraform, c.acls...), Use{Topic: "orders", Group: "billing"}, order...)))
			if slices.Contains(got, "outage:orders") != c.isFound || !slices.Contains(got, "outage:orders?") {
				t.Errorf("%s: %q has the verdicts %q", name, order, got)
			}
		}
	}
}

// The rules compare ACLs with each other, and Permits compares them with one client like a broker.
func TestNoClientLosesAccessWithoutAMessage(t *testing.T) {
	losses := 0
	for seed := range uint64(8000) {
		p := newRandomPlan(seed)
		if p.facts.Unprotected != Closed {
			continue
		}

		acls := slices.Clone(p.acls)
		for _, change := range p.changes {
			removed, added, isUpdate := strings.Cut(change, " > ")
			switch {
			case change[0] == '-':
				removed = change[1:]
			case !isUpdate:
				removed, added = "", change[1:]
			}
			acls = append(slices.DeleteFunc(acls, func(acl string) bool { return acl == removed }), added)
		}
		after := clusterWith(terraform, acls...)
		after.Dialect = p.facts.Dialect

		for _, user := range []string{"User:a", "User:b", "User:other"} {
			writes := Request{user, "10.0.0.5", "Write", "Topic", "orders"}
			if !p.facts.Permits(writes) || after.Permits(writes) {
				continue
			}
			if losses++; len(outagesOf(p.facts, Use{Topic: "orders"}, p.changes...)) == 0 {
				t.Errorf("Seed %d, %v: %s cannot write after %q", seed, p, user, p.changes)
			}
		}
	}
	if losses < 300 {
		t.Errorf("Only %d clients lose their access", losses)
	}
}
