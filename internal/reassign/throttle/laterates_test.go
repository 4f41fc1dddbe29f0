// SPDX-License-Identifier: MPL-2.0

package throttle

import (
	"context"
	"maps"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// lateRemovals is a cluster whose brokers go on showing the rates that were removed. Topics show each write at once,
// as they do with ZooKeeper.
type lateRemovals struct {
	mutex         sync.Mutex
	stored, shown map[configOf]string
	rateWrites    int
}

type configOf struct {
	entity kafkaapi.Entity
	key    string
}

func (*lateRemovals) Cluster(context.Context) (kafkaapi.Cluster, error) {
	return kafkaapi.Cluster{}, nil
}

func (*lateRemovals) AllReassignments(context.Context) (map[string]map[int32]kafkaapi.Reassignment, error) {
	return map[string]map[int32]kafkaapi.Reassignment{}, nil
}

func (k *lateRemovals) AlterConfigs(_ context.Context, alterations []kafkaapi.Alteration, _ bool) (results []kafkaapi.AlterResult) {
	k.mutex.Lock()
	defer k.mutex.Unlock()

	for _, a := range alterations {
		_, isBroker := a.Entity.BrokerID()
		if isBroker {
			k.rateWrites += len(a.Set)
		}
		for key, value := range a.Set {
			k.stored[configOf{a.Entity, key}], k.shown[configOf{a.Entity, key}] = value, value
		}
		for _, key := range a.Delete {
			delete(k.stored, configOf{a.Entity, key})
			if !isBroker {
				delete(k.shown, configOf{a.Entity, key})
			}
		}
		results = append(results, kafkaapi.AlterResult{Entity: a.Entity})
	}
	return results
}

func (k *lateRemovals) DescribeConfigs(
	_ context.Context, entities []kafkaapi.Entity, opts kafkaapi.DescribeConfigsOptions,
) (all []kafkaapi.EntityConfigs) {
	k.mutex.Lock()
	defer k.mutex.Unlock()

	for _, entity := range entities {
		own := kafkaapi.SourceDynamicTopic
		if _, isBroker := entity.BrokerID(); isBroker {
			own = kafkaapi.SourceDynamicBroker
		}

		described := kafkaapi.EntityConfigs{Entity: entity}
		for _, key := range opts.Keys {
			config := kafkaapi.Config{Name: key, Source: kafkaapi.SourceDefault}
			if value, isSet := k.shown[configOf{entity, key}]; isSet {
				config.Value, config.Stored, config.Source = value, value, own
			}
			described.Configs = append(described.Configs, config)
		}
		all = append(all, described)
	}
	return all
}

func TestNextMoveDoesNotRelyOnARemovedRate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := &lateRemovals{stored: map[configOf]string{}, shown: map[configOf]string{}}
		throttler := New(kafka, 1000)
		set := func() {
			failed, warnings := throttler.Set(t.Context(), []Move{{Topic: "orders", From: []int32{1}, To: []int32{2}}})
			if len(failed)+len(warnings) > 0 {
				t.Fatalf("Not throttled: %v, %v", failed, warnings)
			}
		}
		release := func() {
			if warnings := throttler.Release(t.Context(), nil); len(warnings)+len(kafka.stored) > 0 {
				t.Fatalf("Left: %v, %v", kafka.stored, warnings)
			}
		}

		set()
		throttled := maps.Clone(kafka.stored)
		release()

		set()
		if !maps.Equal(kafka.stored, throttled) {
			t.Errorf("The second move has %v, want %v", kafka.stored, throttled)
		}

		kafka.rateWrites = 0
		set()
		if kafka.rateWrites > 0 {
			t.Errorf("%d rates were written again", kafka.rateWrites)
		}
		release()
	})
}

// otherTool is a cluster in which another tool moves a partition, or whose reassignments cannot be read.
type otherTool struct {
	*lateRemovals
	err error
}

func (k otherTool) AllReassignments(context.Context) (map[string]map[int32]kafkaapi.Reassignment, error) {
	return map[string]map[int32]kafkaapi.Reassignment{"other": {0: {Replicas: []int32{2, 1}, Adding: []int32{2}}}}, k.err
}

func TestRatesThatStayHaveACommandForEachBroker(t *testing.T) {
	for _, err := range []error{nil, kafkaapi.ErrNotAuthorized} {
		synctest.Test(t, func(t *testing.T) {
			shown := map[configOf]string{{kafkaapi.Topic("other"), listKeys[leader]}: "*"}
			throttler := New(otherTool{&lateRemovals{stored: map[configOf]string{}, shown: shown}, err}, 1000)
			throttler.Set(t.Context(), []Move{{Topic: "orders", From: []int32{1}, To: []int32{2}}})

			said := strings.Join(throttler.Release(t.Context(), nil), "\n")
			if !strings.Contains(said, "--entity-name 1 ") || !strings.Contains(said, "--entity-name 2 ") {
				t.Errorf("With the error %v: %s", err, said)
			}
		})
	}
}
