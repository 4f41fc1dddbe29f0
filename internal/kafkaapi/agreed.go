// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
)

// agreementTimeout is how long a broker that lags may need to show the same values as the others.
const agreementTimeout = 10 * time.Second

// AgreedConfigs returns the configs of an entity when all live brokers show the same ones as set on it. first is the
// response of one broker, which may lag.
func (c *Client) AgreedConfigs(ctx context.Context, first EntityConfigs, opts DescribeConfigsOptions) EntityConfigs {
	if _, isBroker := first.Entity.BrokerID(); isBroker {
		return first // only the broker itself describes them
	}

	read := func(ctx context.Context, broker int32) (EntityConfigs, error) {
		at := opts
		at.At = &broker
		found := c.DescribeConfigs(ctx, []Entity{first.Entity}, at)[0]
		return found, found.Err
	}
	return c.awaitAgreement(ctx, first, read, EntityConfigs.HasSameOwn)
}

// HasSameOwn reports whether two responses have the same configs that are set on the entity itself.
func (e EntityConfigs) HasSameOwn(other EntityConfigs) bool {
	return maps.Equal(e.OwnValues(), other.OwnValues())
}

// OwnValues returns the configs that are set on the entity itself.
func (e EntityConfigs) OwnValues() map[string]string {
	own := map[string]string{}
	for _, c := range e.Configs {
		if e.Entity.Own(c) {
			own[c.Name] = c.Value
		}
	}
	return own
}

// AgreedQuotas is AgreedConfigs for the quotas of an entity.
func (c *Client) AgreedQuotas(ctx context.Context, e QuotaEntity, first Quotas) Quotas {
	read := func(ctx context.Context, broker int32) (Quotas, error) {
		listed, err := c.describeQuotas(ctx, transport.ToBroker(broker), &e)
		return listed[e], err
	}
	return c.awaitAgreement(ctx, first, read, maps.Equal[Quotas, Quotas])
}

// awaitAgreement reads a value at all live brokers until those that answer agree. Kafka does not say which value is the
// newest, so after agreementTimeout the most common one counts.
func (c *Client) awaitAgreement[Value any](
	ctx context.Context, first Value, read func(context.Context, int32) (Value, error), equal func(a, b Value) bool,
) Value {
	ctx, cancel := context.WithTimeout(ctx, agreementTimeout)
	defer cancel()

	cluster, err := c.Cluster(ctx)
	if err != nil {
		return first
	}

	agreed, latest := first, make([]*Value, len(cluster.Brokers))
	_ = poll.Until(ctx, 20*time.Millisecond, 500*time.Millisecond, func() (isUnanimous bool, _ error) {
		EachBroker(cluster.BrokerIDs(), func(i int, id int32) {
			if value, err := read(ctx, id); err == nil {
				latest[i] = &value
			}
		})
		agreed, isUnanimous = mostCommon(first, latest, equal)
		return isUnanimous, nil
	})
	return agreed
}

// mostCommon returns the value of most answers, and first if no other has more. A missing answer is nil.
func mostCommon[Value any](first Value, answers []*Value, equal func(a, b Value) bool) (_ Value, isUnanimous bool) {
	answers = slices.DeleteFunc(slices.Clone(answers), func(answer *Value) bool { return answer == nil })
	votes := func(value Value) (n int) {
		for _, answer := range answers {
			if equal(value, *answer) {
				n++
			}
		}
		return n
	}

	best, most := first, votes(first)
	for _, answer := range answers {
		if most == len(answers) {
			break
		}
		if n := votes(*answer); n > most {
			best, most = *answer, n
		}
	}
	return best, most == len(answers)
}
