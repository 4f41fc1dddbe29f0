// SPDX-License-Identifier: MPL-2.0

package quota

import (
	"context"
	"maps"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// judge returns the findings for an entity that gets the declared quotas. It watches the traffic only if a user with
// a lower rate is the only writer of a topic that is in use.
func (r *Resource) judge(ctx context.Context, all allQuotas, e kafkaapi.QuotaEntity, declared kafkaapi.Quotas) []risk.Finding {
	change := effectOf(all, e, declared, r.Run.Facts().Self(ctx))

	var topics map[string][]string
	if change.Lowers(risk.ProducerRate) && e.User != "" && e.ClientID == "" {
		topics = limitedBy(all, e.User, r.soleWriters(ctx))
	}

	var traffic risk.Traffic
	writes := r.Run.Facts().Writes(ctx, slices.Concat(slices.Collect(maps.Values(topics))...)...)
	if slices.ContainsFunc(slices.Collect(maps.Values(writes)), risk.Writes.MaybeRecent) {
		traffic = r.Run.Facts().Traffic(ctx)
	}
	return append(change.Findings(), change.TrafficFindings(topics, traffic)...)
}

// soleWriters returns risk.SoleWriters of the cluster. Without ACLs to read, nothing is known about any user.
func (r *Resource) soleWriters(ctx context.Context) map[string][]string {
	return r.Run.Plan().SoleWriters.Value(func() map[string][]string {
		listed, err := r.Run.Kafka.AllACLs(ctx)
		if err != nil || len(listed) == 0 {
			return nil
		}

		acls := make([]risk.ACL, len(listed))
		for i, acl := range listed {
			acls[i] = risk.ACL(acl)
		}
		topics, _ := r.Run.Kafka.TopicNames(ctx) // fewer topics only show less traffic
		return risk.SoleWriters(acls, topics)
	})
}

// limitedBy returns those writers whose producers all share the rate of a user entity, which may be the default.
// A rate for a client ID can take its place, and the plan does not know the client IDs of producers.
func limitedBy(all allQuotas, user string, writers map[string][]string) map[string][]string {
	limited := map[string][]string{}
	if user == kafkaapi.QuotaDefault {
		maps.Copy(limited, writers)
	} else if topics, isWriter := writers[user]; isWriter {
		limited[user] = topics
	}
	if len(limited) == 0 {
		return nil
	}

	for e, quotas := range all {
		switch {
		case quotas[risk.ProducerRate] == 0, e == kafkaapi.QuotaEntity{User: user}:
		case e.User == kafkaapi.QuotaDefault && e.ClientID != "":
			return nil
		default:
			delete(limited, e.User)
		}
	}
	return limited
}
