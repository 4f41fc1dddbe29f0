// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

func TestRefreshMakesOnlyARaisedCutTheLastValue(t *testing.T) {
	for name, tt := range map[string]struct{ last, stored, found, want string }{
		"a raised cut":         {"30", "3", "14", "3"},
		"a cut that stays":     {"30", "3", "3", "30"},
		"a deeper cut":         {"30", "3", "1", "30"},
		"a cut of no limit":    {"-1", "3", "14", "3"},
		"a rescue, raised":     {"3", "14", "30", "3"},
		"a rescue, lowered":    {"3", "30", "14", "3"},
		"a rescue of its own":  {"3", "3", "14", "3"},
		"no limit as a rescue": {"3", "-1", "14", "3"},
	} {
		for key, entity := range map[string]kafkaapi.Entity{
			"retention.ms": orders, "log.retention.ms": kafkaapi.ClusterDefault(), "log.retention.bytes": kafkaapi.BrokerEntity(1),
		} {
			state := func(value string) configset.State { return configset.State{Config: map[string]*string{key: &value}} }
			remembered := private{Last: map[string]*string{key: &tt.last}}

			if got := *remembered.lastAfterRefresh(entity, state(tt.stored), state(tt.found))[key]; got != tt.want {
				t.Errorf("%s, %s: the last value is %s, want %s", name, key, got, tt.want)
			}
		}
	}
}
