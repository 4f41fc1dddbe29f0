// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// kafka24 offers the requests by which the provider recognizes Kafka 2.4.
type kafka24 struct{}

func (kafka24) Imitate(e *testbed.Exchange) {
	testbed.OnResponse(e, func(versions *kmsg.ApiVersionsResponse) {
		versions.ApiKeys = slices.DeleteFunc(versions.ApiKeys, func(api kmsg.ApiVersionsResponseApiKey) bool {
			return slices.Contains([]kmsg.Key{kmsg.DescribeQuorum, kmsg.JoinGroup}, kmsg.Key(api.ApiKey))
		})
		versions.ApiKeys = append(versions.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: int16(kmsg.LeaderAndISR)})
	})
}

func TestUnknownDefaultForTopicsOnOldKafka(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	config := values{"broker_id": 1, "config": values{"log.segment.delete.delay.ms": acctest.Unknown}, "unmanaged_keys": []string{"*"}}
	h.Plan(h.Resource(typeName), config).Diagnostics.None(t)

	h.Requests.Imitate(kafka24{})
	h.Plan(h.Resource(typeName), config).Diagnostics.OneWarning(t).Expect(t, "KAFKA-9254", "log.segment.delete.delay.ms")
}
