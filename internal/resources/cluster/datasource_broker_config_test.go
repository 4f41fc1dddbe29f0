// SPDX-License-Identifier: MPL-2.0

package cluster_test

import (
	"reflect"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func TestBrokerConfigHasDefaultsOnRequest(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	read := func(config acctest.Values) map[any]map[string]any {
		byName := map[any]map[string]any{}
		for _, element := range h.Read("kafka_broker_config", config)["configs"].([]any) {
			entry := element.(map[string]any)
			byName[entry["name"]] = entry
		}
		return byName
	}

	set := read(acctest.Values{"broker_id": 2})
	want := map[string]any{"name": "node.id", "value": "2", "source": "static", "read_only": true, "sensitive": false}
	if !reflect.DeepEqual(set["node.id"], want) {
		t.Errorf("Got %v, want %v", set["node.id"], want)
	}

	const secret = "delegation.token.secret.key"
	all := read(acctest.Values{"broker_id": 2, "include_defaults": true})
	want = map[string]any{"name": secret, "value": "", "source": "default", "read_only": true, "sensitive": true}
	if set[secret] != nil || !reflect.DeepEqual(all[secret], want) {
		t.Errorf("Got %v without defaults and %v with them, want none and %v", set[secret], all[secret], want)
	}

	_, diags := h.Walk().Read("kafka_broker_config", acctest.Values{"broker_id": 99})
	diags.One(t).Expect(t, "Cannot read the configs of broker 99")
}
