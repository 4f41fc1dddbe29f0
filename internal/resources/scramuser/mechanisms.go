// SPDX-License-Identifier: MPL-2.0

package scramuser

import (
	"context"
	"fmt"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// checkOtherMechanism reports the create of a user's second credential outside Apache Kafka. Redpanda keeps one for each
// user, so the write replaces the first. former is the credential that a replacement gives up.
func (r *Resource) checkOtherMechanism(ctx context.Context, plan model, former kafkaapi.ScramCredential) diag.Diagnostics {
	planned := plan.credential()
	other := kafkaapi.ScramCredential{User: planned.User, Mechanism: kafkaapi.MechanismScramSHA256}
	if other == planned {
		other.Mechanism = kafkaapi.MechanismScramSHA512
	}
	if plan.id().IsUnknown() || !r.Run.ChecksRisks() || other == former || r.Run.Kafka.IsApacheKafka() {
		return nil
	}

	// checkTakeover has reported an error of this listing. In terraform test, the apply of a new user repeats its plans.
	if iterations, _ := r.Run.Kafka.ScramIterations(ctx, other); iterations == 0 || r.Run.Managed(other).IsWritten {
		return nil
	}

	name := risk.Overwrite
	if self := (risk.Self{Names: r.Run.Kafka.Identity(ctx).Names, Protected: r.Run.ProtectedPrincipals}); slices.Contains(self.Users(), other.User) {
		name = risk.Lockout
	}
	id := identity{Username: plan.Username, Mechanism: types.StringValue(string(other.Mechanism))}.id().ValueString()
	return r.Run.ReportInPlan(risk.Harm(name, "credential/"+other.User, fmt.Sprintf("Apply may replace the existing password of %q", id), fmt.Sprintf(
		"The cluster has %s, and this instance creates one for %s. The cluster is not known to be Apache Kafka, and Redpanda keeps "+
			"only one credential for each user. Clients with the present one could then no longer log in. "+
			"If another resource declares that credential, remove this instance. Otherwise, to keep the password, %s "+
			"Then declare scram_mechanism = %q for it, and import the credential. Its id is %s.",
		other, planned.Mechanism, declareNoPassword, other.Mechanism, diagnostics.QuoteHCL(id))))
}
