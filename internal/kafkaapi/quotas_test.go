// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"maps"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A migration from ZooKeeper can store a default under an empty name (KAFKA-16411).
func TestQuotasWithAnEmptyNameAreLeftOut(t *testing.T) {
	type part = kmsg.DescribeClientQuotasResponseEntryEntity
	named := func(entityType, name string) part { return part{Type: entityType, Name: &name} }
	entry := func(rate float64, parts ...part) kmsg.DescribeClientQuotasResponseEntry {
		values := []kmsg.DescribeClientQuotasResponseEntryValue{{Key: "producer_byte_rate", Value: rate}}
		return kmsg.DescribeClientQuotasResponseEntry{Entity: parts, Values: values}
	}

	c, fake := fakeClient(t, kfake.NumBrokers(1))
	fake.ControlKey(int16(kmsg.DescribeClientQuotas), func(request kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		return &kmsg.DescribeClientQuotasResponse{Version: request.GetVersion(), Entries: []kmsg.DescribeClientQuotasResponseEntry{
			entry(1, named("user", "billing")),
			entry(2, named("user", "billing"), part{Type: "client-id"}),
			entry(9, named("user", "billing"), named("client-id", "")),
			entry(9, named("user", ""), named("client-id", "web")),
			entry(9, part{Type: "user"}, named("client-id", "")),
			entry(9, named("user", "")),
			entry(9, named("ip", "")),
		}}, nil, true
	})

	want := map[QuotaEntity]Quotas{
		{User: "billing"}:                         {"producer_byte_rate": 1},
		{User: "billing", ClientID: QuotaDefault}: {"producer_byte_rate": 2},
	}
	if got, err := c.AllQuotas(t.Context()); err != nil || !maps.EqualFunc(got, want, maps.Equal) {
		t.Errorf("Got %v, %v, want %v", got, err, want)
	}
	if got, err := c.Quotas(t.Context(), QuotaEntity{ClientID: "web"}); err != nil || len(got) > 0 {
		t.Errorf("The client id has the quotas %v, %v", got, err)
	}
}
