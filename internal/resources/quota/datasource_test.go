// SPDX-License-Identifier: MPL-2.0

package quota_test

import (
	"reflect"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func TestDataSourceHasTheQuotasOfSingleEntities(t *testing.T) {
	h, name := acctest.NewHarness(t, testbed.Shared(t)), testbed.UniqueName(t)
	set := values{"request_percentage": 12.5}
	defer h.Destroy(h.Create(kafkaQuota, declare(values{"user": name}, set)))
	defer h.Destroy(h.Create(kafkaQuota, declare(values{"client_id": name}, set)))
	defer h.Destroy(h.Create(kafkaQuota, declare(values{"user": name, "client_id": name}, set)))
	of := func(entityType string) any {
		return map[string]any{
			"id":          name + "|" + entityType,
			"entity_type": entityType,
			"entity_name": name,
			"default":     false,
			"config":      map[string]any(set),
		}
	}

	for entityType, want := range map[any][]any{nil: {of("client-id"), of("user")}, "user": {of("user")}, "ip": {}} {
		got := h.Read("kafka_quotas", values{"entity_type": entityType, "entity_name_prefix": name})["quotas"]
		if !reflect.DeepEqual(got, want) {
			t.Errorf("Type %v has the quotas %v, want %v", entityType, got, want)
		}
	}
}
