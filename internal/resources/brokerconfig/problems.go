// SPDX-License-Identifier: MPL-2.0

package brokerconfig

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/configs"
)

// Problems returns the thread counts, the keys and the choices that brokers reject.
func (r rules) Problems(ctx context.Context, planned configs.Planned) []configset.Problem {
	brokers, _ := r.describe(ctx, planned.Entity) // Inspect reports the error
	concerned := brokers.concernedBy(planned)
	mayBeOld := r.Run.Kafka.Abilities().HasZooKeeper // with KRaft, only Kafka 3.3 and later get this check

	problems := r.tooLargeSteps(planned, concerned)
	for _, key := range slices.Sorted(maps.Keys(planned.Change.Set)) {
		for _, reason := range []string{misplaced(planned, key, concerned), configset.WrongChoice(key, planned.Change.Set[key], mayBeOld)} {
			if reason != "" {
				problems = append(problems, configset.Problem{Key: key, Reason: reason, Certain: true})
			}
		}
	}
	return problems
}

// misplaced returns why all brokers reject a dynamic config in this place, or an empty text.
func misplaced(planned configs.Planned, key string, brokers []plannedBroker) string {
	if len(brokers) == 0 {
		return ""
	}

	listener, name := brokers[0].cutListener(key)
	for _, broker := range brokers {
		// A read-only key is static, which configset reports, or belongs to a plug-in.
		config, _ := kafkaapi.FindConfig(broker.Configs, key)
		if listener == "" && config.ReadOnly || !(plannedKey{key: key, planned: planned, broker: broker}).isRejected(listener, name) {
			return ""
		}
	}

	if listener == "" && isOfStore(name) {
		return fmt.Sprintf("Kafka takes %s only for one listener of one broker. Declare listener.name.<listener>.%[1]s with a broker_id", key)
	}
	return fmt.Sprintf("Kafka does not take %s in the cluster default. Declare it with a broker_id", key)
}
