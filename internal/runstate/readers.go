// SPDX-License-Identifier: MPL-2.0

package runstate

import (
	"context"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
)

// The readers of ACLs in acls.go and uses.go need these facts.

// Self returns how brokers see Terraform.
func (r *Run) Self(ctx context.Context) risk.Self { return r.Facts().Self(ctx) }

// Groups returns all groups of the cluster, and why some may be missing.
func (r *Run) Groups(ctx context.Context) (groups []*kafkaapi.ConsumerGroup, reason string) {
	return r.Facts().Groups(ctx)
}

// Writes returns whether and when topics got recent records.
func (r *Run) Writes(ctx context.Context, topics ...string) map[string]risk.Writes {
	return r.Facts().Writes(ctx, topics...)
}

func notRead(err error) string { return riskcheck.NotRead(err) }
