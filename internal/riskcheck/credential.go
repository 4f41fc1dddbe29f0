// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"fmt"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// Credentials is the change of one kafka_user_scram_credential. A resource that gets another user has both parts.
type Credentials struct {
	alone
	// Own is the credential with which Terraform logs in, and Other one that the resource has in its state.
	Own, Other Credential
}

// Credential is the change of one credential. The zero value has none.
type Credential struct {
	User, Mechanism string
	Change          risk.CredentialChange
}

func (c Credential) principal() string { return "User:" + c.User }

func ownCredential(_ context.Context, _ *Facts, c Credentials) []risk.Finding {
	return risk.OwnCredential(c.Own.User, c.Own.Mechanism, c.Own.Change)
}

func protectedCredential(_ context.Context, f *Facts, c Credentials) []risk.Finding {
	switch other := c.Other; {
	case other.Change == risk.KeepsPassword:
		return nil
	case slices.Contains(f.settings.Protected, other.principal()):
		return risk.ProtectedCredential(other.User, other.Mechanism, other.Change)
	case slices.Contains(f.settings.Protected, ""):
		return []risk.Finding{risk.NotChecked(risk.Lockout, "credential/"+other.User,
			fmt.Sprintf("whether %q is protected", other.principal()), "protected_principals is not known until the apply.")}
	default:
		return nil
	}
}

func usedCredential(ctx context.Context, f *Facts, c Credentials) []risk.Finding {
	other := c.Other
	isReported := len(protectedCredential(ctx, f, c)) > 0
	if other.Change == risk.KeepsPassword || isReported {
		return nil
	}
	return risk.UsedCredential(other.User, other.Mechanism, other.Change, f.TopicsInUse(ctx, other.principal()))
}
