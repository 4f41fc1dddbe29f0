// SPDX-License-Identifier: MPL-2.0

package runstate

import (
	"context"
	"sync"

	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// PlannedACLs is shared by all ACLs of a plan, so that a thousand of them need the requests of one.
type PlannedACLs struct {
	// Authorizer has the ACLs of the cluster, and Err says why they could not be listed.
	Authorizer risk.Authorizer
	Err        error

	// The mutex guards the fields below.
	sync.Mutex
	Facts       risk.ACLFacts
	ReadDefault sync.Once
	Changes     *risk.ACLChanges
}

// ACLs lists the ACLs once in a plan. It shares its request with the refresh.
func (r *Run) ACLs(ctx context.Context) *PlannedACLs {
	return r.Plan().acls.Value(func() *PlannedACLs {
		listed, err := r.Kafka.AllACLs(ctx)
		if err != nil {
			return &PlannedACLs{Err: err}
		}

		acls := make([]risk.ACL, 0, len(listed))
		for _, acl := range listed {
			acls = append(acls, risk.ACL(acl))
		}

		authorizer := risk.NewAuthorizer(acls, r.Self(ctx))
		authorizer.Dialect = risk.Dialect(r.Kafka.ACLDialect())
		return &PlannedACLs{Authorizer: authorizer, Facts: risk.ACLFacts{Authorizer: authorizer}, Changes: risk.NewACLChanges()}
	})
}
