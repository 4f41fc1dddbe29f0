// SPDX-License-Identifier: MPL-2.0

package throttle

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// Unneeded are the throttles that no reassignment in progress needs.
type Unneeded struct {
	// Topics list throttled replicas of a partition that is not being reassigned.
	Topics []string `json:"topics"`
	// Brokers have a rate of their own, and take part in no reassignment.
	Brokers []int32 `json:"brokers"`
}

// FindUnneeded reads the throttles of topics and brokers. If it cannot read some of them, it returns the
// result for the others and the first error.
func FindUnneeded(
	ctx context.Context, kafka Kafka, topics []string, brokers []int32, moving map[string]map[int32]kafkaapi.Reassignment,
) (found Unneeded, err error) {
	found = Unneeded{Topics: []string{}, Brokers: []int32{}}

	all := readLists(ctx, kafka, topics, nil)
	for _, topic := range topics {
		switch l := all[topic]; {
		case errors.Is(l.err, errNoLists), errors.Is(l.err, kafkaapi.ErrUnknownTopic):
		case l.err != nil:
			err = cmp.Or(err, l.err)
		case l.hasUnneeded(moving[topic]):
			found.Topics = append(found.Topics, topic)
		}
	}

	idle := slices.Clone(brokers)
	for _, partitions := range moving {
		for _, r := range partitions {
			idle = slices.DeleteFunc(idle, func(id int32) bool { return slices.Contains(r.Replicas, id) })
		}
	}
	rates, errs := readRates(ctx, kafka, idle)
	for i, id := range idle {
		if rates[i][leader].set || rates[i][follower].set {
			found.Brokers = append(found.Brokers, id)
		}
	}
	return found, cmp.Or(err, cmp.Or(errs...))
}

// hasUnneeded reports whether an entry serves none of the reassignments of its topic.
func (l lists) hasUnneeded(moving map[int32]kafkaapi.Reassignment) bool {
	unneeded := l.where(func(r replica) bool {
		if r == every {
			return len(moving) == 0
		}
		_, isMoving := moving[r.partition]
		return !isMoving
	})
	return unneeded.size() > 0
}
