// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"math/rand/v2"
	"testing"
)

// keepsLogin only saves work, so it must never hide a loss that the full comparison finds.
func TestKeptLoginIsNeverATotalLoss(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	pick := func(values ...string) string { return values[random.IntN(len(values))] }
	principals := []string{"User:a", "User:b", "User:c", "User:d", everyone}
	uses := []Use{
		{Topic: "orders"}, {Topic: "orders", TransactionalID: "orders"}, {Topic: "orders", Group: "orders"},
		{Topic: "orders", Group: "orders", IsInternal: true}, {Topic: "orders", Group: "orders", Hosts: []string{"10.0.0.1", "10.0.0.2"}},
	}

	kept, lost := 0, 0
	for range 2000 {
		acls := make([]ACL, 14)
		for i := range acls {
			acls[i] = ACL{
				Principal: pick(principals...), Host: pick(wildcard, wildcard, "10.0.0.1"), Operation: pick("All", "All", "Read", "Write"),
				Permission: pick(allow, allow, allow, allow, allow, allow, allow, deny), ResourceType: pick("Topic", "Topic", "Group", "TransactionalID"),
				ResourceName: pick("orders", wildcard), Pattern: literal,
			}
		}

		facts, logins := ACLFacts{Authorizer: NewAuthorizer(acls, Self{})}, NewACLChanges()
		for _, i := range random.Perm(len(principals)) {
			facts.LoginThreats(principals[i], logins)
			for _, use := range uses {
				isKept, isLost := facts.keepsLogin(use, logins), access{Authorizer: facts.Authorizer, changes: logins}.impactOf(use).isTotal()
				switch {
				case isKept && isLost:
					t.Fatalf("%+v counts as kept without %v, and is lost. The ACLs are %v", use, logins.withoutLogin, acls)
				case isKept:
					kept++
				case isLost:
					lost++
				}
			}
		}
	}

	if kept == 0 || lost == 0 {
		t.Errorf("The plans keep %d uses and lose %d, so they show nothing", kept, lost)
	}
}
