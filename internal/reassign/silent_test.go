// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

func respondAfter(ctx context.Context, delay time.Duration, response kafkaapi.BrokerLogDirs) kafkaapi.BrokerLogDirs {
	select {
	case <-time.After(delay):
		return response
	case <-ctx.Done():
		return kafkaapi.BrokerLogDirs{Broker: response.Broker, Err: ctx.Err()}
	}
}

// The copy takes five minutes, and the plan has seen the free space of broker 3.
func TestSlowBrokerGetsItsCopy(t *testing.T) {
	for _, delay := range []time.Duration{6 * time.Second, 29 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			start, kafka := time.Now(), &scripted{}
			kafka.reported.Store(int32(3), true)
			kafka.at = func(string, int) kafkaapi.TopicState {
				switch {
				case len(kafka.submitted) == 0:
					return rest(1, 2)
				case time.Since(start) < 5*time.Minute:
					return flight()
				}
				return rest(1, 3)
			}
			kafka.dirs = func(ctx context.Context, id int32) kafkaapi.BrokerLogDirs {
				size := map[int32]int64{1: mib, 2: mib, 3: time.Since(start).Milliseconds()}[id]
				return respondAfter(ctx, delay, kafkaapi.BrokerLogDirs{Broker: id, Dirs: []kafkaapi.LogDir{holding(size, 1<<40)}})
			}

			e := New(kafka, Settings{StallTimeout: 20 * time.Second})
			if o, err := e.Run(t.Context(), Job{Topic: "orders", Moves: swap()}); err != nil || len(o.Done) != 1 || len(o.DiskWarnings) > 0 {
				t.Errorf("With a delay of %s: %v, %+v", delay, err, o)
			}
			idle(t, e)
		})
	}
}

// Broker 2 is silent for a minute, and slow after that.
func TestSilentBrokerIsWaitedForOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start, kafka := time.Now(), &scripted{}
		kafka.dirs = func(ctx context.Context, id int32) kafkaapi.BrokerLogDirs {
			switch {
			case id == 1:
				return kafkaapi.BrokerLogDirs{Broker: id, Dirs: []kafkaapi.LogDir{holding(int64(time.Since(start)), -1)}}
			case time.Since(start) < time.Minute:
				return respondAfter(ctx, 30*time.Second, kafkaapi.BrokerLogDirs{Broker: id, Err: kafkaapi.ErrBrokerUnavailable})
			}
			return respondAfter(ctx, 20*time.Second, kafkaapi.BrokerLogDirs{Broker: id})
		}
		reader, brokers := newDirReader(t.Context(), kafka), map[int32]bool{1: true, 2: true}

		for range 3 {
			dirs := LogDirsOf(reader.read(t.Context(), brokers, nil))
			if readAt := time.Duration(dirs.sizes[replicaOn(1)]); readAt != 30*time.Second || dirs.silent[2] == nil {
				t.Errorf("Broker 1 was read after %s, and the silent ones are %v", readAt, dirs.silent)
			}
		}

		time.Sleep(time.Minute)
		if responses := reader.read(t.Context(), brokers, nil); slices.ContainsFunc(responses, isSilent) {
			t.Errorf("After its return: %+v", responses)
		}
	})
}
