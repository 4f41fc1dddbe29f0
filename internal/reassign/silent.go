// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// probePause lies between two requests to a silent broker.
const probePause = time.Second

// dirReader reads log directories for the loop. Only the client's request timeout decides that a broker is silent, as
// in a plan. Such a broker would delay each round by that time, so it is asked in the background until it responds.
type dirReader struct {
	kafka Kafka
	// lifetime ends the requests in the background.
	lifetime context.Context

	mu sync.Mutex
	// silent has the last response of each broker that is asked in the background.
	silent map[int32]kafkaapi.BrokerLogDirs
}

func newDirReader(lifetime context.Context, kafka Kafka) *dirReader {
	return &dirReader{kafka: kafka, lifetime: lifetime, silent: map[int32]kafkaapi.BrokerLogDirs{}}
}

// read returns a response for each broker, in any order. If it has waited for one in vain, it asks the others again,
// because their responses are old by then.
func (r *dirReader) read(ctx context.Context, brokers map[int32]bool, of kafkaapi.TopicPartitions) []kafkaapi.BrokerLogDirs {
	ids, failed := r.split(brokers)
	for {
		start := time.Now()
		responses := r.kafka.DescribeLogDirs(ctx, ids, of)
		if ctx.Err() != nil || time.Since(start) <= maxReadAge || !slices.ContainsFunc(responses, isSilent) {
			return append(failed, responses...)
		}

		ids = nil
		for _, response := range responses {
			if isSilent(response) {
				failed = append(failed, response)
				r.watch(response, of)
			} else {
				ids = append(ids, response.Broker)
			}
		}
	}
}

// split returns the brokers to ask, and the last responses of the silent ones.
func (r *dirReader) split(brokers map[int32]bool) (ids []int32, failed []kafkaapi.BrokerLogDirs) {
	r.mu.Lock()
	defer r.mu.Unlock()

	for _, id := range slices.Sorted(maps.Keys(brokers)) {
		if response, is := r.silent[id]; is {
			failed = append(failed, response)
		} else {
			ids = append(ids, id)
		}
	}
	return ids, failed
}

// watch begins to ask a silent broker in the background. It repeats the request that has failed, because a smaller one may
// succeed.
func (r *dirReader) watch(response kafkaapi.BrokerLogDirs, of kafkaapi.TopicPartitions) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if _, isWatched := r.silent[response.Broker]; isWatched {
		return
	}
	r.silent[response.Broker] = response
	go func() {
		for !r.probe(response.Broker, of) {
			select {
			case <-time.After(probePause):
			case <-r.lifetime.Done():
				return
			}
		}
	}()
}

// probe reports whether a silent broker responds again.
func (r *dirReader) probe(id int32, of kafkaapi.TopicPartitions) bool {
	response := r.kafka.DescribeLogDirs(r.lifetime, []int32{id}, of)[0]

	r.mu.Lock()
	defer r.mu.Unlock()
	if isSilent(response) {
		r.silent[id] = response
		return false
	}
	delete(r.silent, id)
	return true
}
