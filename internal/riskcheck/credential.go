// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"fmt"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// Credentials is the change of one kafka_user_scram_credential. A resource that gets another user has several parts.
type Credentials struct {
	// Own is the credential with which Terraform logs in, and Other one that the resource has in its state.
	Own, Other Credential
	// Overwritten is another one that may exist in Kafka, and that the resource begins to declare.
	Overwritten Credential
	// Deleted is the credential that the resource gives up, whoever logs in with it. It is the zero value if the
	// new name is unknown or Kafka has it, as in a shifted list.
	Deleted kafkaapi.ScramCredential
	// MustGoOn says that the loss of Deleted gets only a note.
	MustGoOn bool
}

func (c Credentials) record(f *Facts) { c.logins(f).credentials.Store(c.Deleted, true) }

// Credential is the change of one credential. The zero value has none.
type Credential struct {
	User, Mechanism string
	Change          risk.CredentialChange
	// Err says why it is unknown whether Kafka has the credential.
	Err error
}

// HasCredential reports whether Kafka has a SCRAM credential. It shares its request with the refresh, and ignores the
// errors of other users.
func (f *Facts) HasCredential(ctx context.Context, credential kafkaapi.ScramCredential) (bool, error) {
	lookup, err := f.credentials.Get(func() (kafkaapi.ScramLookup, error) { return f.kafka.ScramSnapshot(ctx) })
	if err != nil {
		return false, err
	}
	iterations, err := lookup(credential)
	return iterations > 0, err
}

func (c Credential) principal() string { return "User:" + c.User }

func (c Credential) unlisted() risk.Finding {
	return risk.UnlistedCredential(c.User, c.Mechanism, notRead(c.Err))
}

func ownCredential(_ context.Context, _ *Facts, c Credentials) []risk.Finding {
	return risk.OwnCredential(c.Own.User, c.Own.Mechanism, c.Own.Change)
}

func protectedCredential(_ context.Context, f *Facts, c Credentials) []risk.Finding {
	return append(c.Other.lockout(f.settings.Protected), c.Overwritten.lockout(f.settings.Protected)...)
}

func (c Credential) lockout(protected []string) []risk.Finding {
	switch {
	case c.Change == risk.KeepsPassword, c.Change == risk.RewritesPassword:
		return nil
	case slices.Contains(protected, c.principal()) && c.Err != nil:
		return []risk.Finding{c.unlisted()}
	case slices.Contains(protected, c.principal()):
		return risk.ProtectedCredential(c.User, c.Mechanism, c.Change)
	case slices.Contains(protected, ""):
		return []risk.Finding{risk.NotChecked(risk.Lockout, "credential/"+c.User,
			fmt.Sprintf("whether %q is protected", c.principal()), risk.Reason{Text: "protected_principals is not known until the apply."})}
	default:
		return nil
	}
}

func usedCredential(ctx context.Context, f *Facts, c Credentials) []risk.Finding {
	return append(c.Other.used(ctx, f), c.Overwritten.used(ctx, f)...)
}

// used returns the finding about the applications of a user, unless the change is reported as a lockout.
func (c Credential) used(ctx context.Context, f *Facts) []risk.Finding {
	if c.Change == risk.KeepsPassword || len(c.lockout(f.settings.Protected)) > 0 {
		return nil
	}

	uses := f.TopicsInUse(ctx, c.principal())
	if c.Err != nil && len(uses) > 0 {
		return []risk.Finding{c.unlisted()}
	}
	return risk.UsedCredential(c.User, c.Mechanism, c.Change, uses)
}
