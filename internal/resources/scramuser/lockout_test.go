// SPDX-License-Identifier: MPL-2.0

package scramuser

import (
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

func TestOtherIterationsWriteThePassword(t *testing.T) {
	secret := types.StringValue("secret")

	for name, c := range map[string]struct {
		config      model
		stored      types.String
		isRewritten bool
		want        risk.CredentialChange
	}{
		"write-only":        {config: model{PasswordWO: secret}, want: risk.OtherPassword},
		"as in the state":   {config: model{Password: secret}, stored: secret, want: risk.RewritesPassword},
		"written by others": {config: model{Password: secret}, stored: secret, isRewritten: true, want: risk.OtherPassword},
		"after an import":   {config: model{Password: secret}, want: risk.OtherPassword},
		"no password":       {want: risk.KeepsPassword},
	} {
		state := model{Iterations: types.Int64Value(8192), Password: c.stored}
		plan := model{Iterations: types.Int64Value(4096), Password: c.config.Password}
		if got := formerChange(c.config, plan, state, c.isRewritten).Change; got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}
