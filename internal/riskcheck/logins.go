// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// deletedLogins has the deletions of credentials that the resources of one plan have shown so far.
type deletedLogins struct {
	// credentials has a kafkaapi.ScramCredential for each.
	credentials sync.Map
	// allows has the Allows of the users that keep no credential.
	allows plannedACLs

	mu sync.Mutex
	// withoutAllow has the other users that keep none.
	withoutAllow []string
}

func (c Credentials) logins(f *Facts) *deletedLogins {
	if c.MustGoOn {
		return &f.notedLogins
	}
	return &f.deletedLogins
}

// addWithoutAllow records a user, and returns all up to that one. The resources of both its mechanisms may add it.
func (d *deletedLogins) addWithoutAllow(user string) []string {
	d.mu.Lock()
	defer d.mu.Unlock()

	if !slices.Contains(d.withoutAllow, user) {
		d.withoutAllow = append(d.withoutAllow, user)
	}
	return d.withoutAllow[:slices.Index(d.withoutAllow, user)+1]
}

// lostLogin reports the deletion of a user's last credential. One that must go on gets one note instead of its risks.
func lostLogin(ctx context.Context, f *Facts, c Credentials) []risk.Finding {
	findings := c.judgeDeletion(ctx, f)
	if !c.MustGoOn {
		return shorten(findings, f.settings.Policy)
	}

	findings = slices.DeleteFunc(findings, risk.Finding.IsNotChecked)
	if len(findings) == 0 {
		return nil
	}
	return []risk.Finding{findings[len(findings)-1].WithoutRisk()}
}

// judgeDeletion judges a user with Allows like their removal. It takes the cluster for closed then, because a client without
// a login cannot use an open topic either.
func (c Credentials) judgeDeletion(ctx context.Context, f *Facts) []risk.Finding {
	user, deleted := c.Deleted.User, c.logins(f)
	if user == "" {
		return nil
	}

	facts, reason, _ := f.ACLs(ctx)
	exists, err := f.HasCredential(ctx, c.Deleted)
	if reason = cmp.Or(reason, notRead(err)); reason.IsSet() {
		return []risk.Finding{risk.LoginNotRead(user, reason)}
	}

	stays := func(mechanism kafkaapi.Mechanism) bool {
		credential := kafkaapi.ScramCredential{User: user, Mechanism: mechanism}
		_, isDeleted := deleted.credentials.Load(credential)
		has, _ := f.HasCredential(ctx, credential) // all mechanisms of a user have the same error
		return has && !isDeleted
	}
	if !exists || stays(kafkaapi.MechanismScramSHA256) || stays(kafkaapi.MechanismScramSHA512) {
		return nil
	}

	if !facts.HasOwnAllow("User:" + user) {
		if slices.Contains(f.Self(ctx).Users(), user) { // the checks for a lockout judge these
			return nil
		}
		return risk.LostOpenLogins(deleted.addWithoutAllow(user), f.OpenUse(ctx))
	}

	facts.Unprotected = risk.Closed
	logins, unlock := deleted.allows.lock()
	threats := facts.LoginThreats("User:"+user, logins)
	unlock()

	return slices.DeleteFunc(f.outages(ctx, facts, threats, &deleted.allows), risk.Finding.IsNote) // usedCredential has the note
}

// OpenUse returns the sign of an application on a topic that every user may use. It reads groups and offsets only for
// such topics. Call it unless ACLs has a reason.
func (f *Facts) OpenUse(ctx context.Context) risk.OpenUse {
	return f.openUse.Value(func() risk.OpenUse {
		facts := risk.ACLFacts{Unprotected: risk.Open}
		if _, _, apply := f.ACLs(ctx); apply {
			facts = f.aclsWithUnprotected(ctx)
		}
		topics := f.topicNames(ctx)
		if topics.notRead.IsSet() {
			return risk.OpenUse{Seen: "The provider did not check whether a topic is in use that every user may use: " + topics.notRead.Text}
		}

		var written []risk.ACL
		for _, topic := range facts.OpenTopics(topics.names, "Write") {
			written = append(written, risk.ACL{ResourceName: topic})
		}
		uses := f.writers(ctx, written...)

		if read := facts.OpenTopics(topics.names, "Read"); len(read) > 0 && !facts.OpenUse(uses).IsCertain {
			for _, use := range f.reads(ctx) {
				if slices.Contains(read, use.Topic) {
					uses = append(uses, use)
				}
			}
			if _, reason := f.Groups(ctx); reason.IsSet() {
				uses = append(uses, risk.Use{Topic: read[0], NotRead: reason})
			}
		}
		return facts.OpenUse(uses)
	})
}
