// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"cmp"
	"context"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// lostLogin judges the deletion of a user's last credential like the removal of its Allows. It takes the cluster for
// closed, because a client without a login cannot use an open topic either.
func lostLogin(ctx context.Context, f *Facts, c Credentials) []risk.Finding {
	user := c.Deleted.User
	if user == "" {
		return nil
	}

	facts, reason, apply := f.ACLs(ctx)
	if !apply {
		return nil
	}
	existing, err := f.Credentials(ctx)
	if reason = cmp.Or(reason, notRead(err)); reason.IsSet() {
		return []risk.Finding{risk.LoginNotRead(user, reason)}
	}

	stays := func(mechanism kafkaapi.Mechanism) bool {
		credential := kafkaapi.ScramCredential{User: user, Mechanism: mechanism}
		_, isDeleted := f.deletedCredentials.Load(credential)
		return existing[credential] > 0 && !isDeleted
	}
	if existing[c.Deleted] == 0 || stays(kafkaapi.MechanismScramSHA256) || stays(kafkaapi.MechanismScramSHA512) {
		return nil
	}

	facts.Unprotected = risk.Closed
	logins, unlock := f.lostLogins.lock()
	threats := facts.LoginThreats("User:"+user, logins)
	unlock()

	findings := f.outages(ctx, facts, threats, &f.lostLogins)
	return shorten(slices.DeleteFunc(findings, risk.Finding.IsNote), f.settings.Policy) // usedCredential has the note
}
