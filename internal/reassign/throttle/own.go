// SPDX-License-Identifier: MPL-2.0

package throttle

import (
	"context"

	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// FindOwn returns those of some reassignments that have exactly the throttle that Set would give them: their
// entries, and the configured or the noted rate on each of their brokers that responds. Kafka does not record who
// started a reassignment, so this is the only sign of an apply that stored no state. Without a throttle there is none.
func FindOwn(ctx context.Context, kafka Kafka, moves []Move, bytesPerSecond int64, noted Rates) (own []Move) {
	if bytesPerSecond == 0 && len(noted) == 0 || len(moves) == 0 {
		return nil
	}

	topics := map[string]bool{}
	for _, m := range moves {
		topics[m.Topic] = true
	}
	found := readLists(ctx, kafka, keysOf(topics), nil)

	var ids []int32
	for _, l := range found {
		ids = append(ids, placement.Added(ids, l.brokers())...)
	}
	same, other := compareRates(ctx, kafka, ids, bytesPerSecond, noted)

	for _, m := range moves {
		entries := entriesOf(m)
		brokers := entries.brokers()
		if found[m.Topic].explicit().missing(entries).size() == 0 && placement.HasAny(brokers, same) && !placement.HasAny(brokers, other) {
			own = append(own, m)
		}
	}
	return own
}

// compareRates divides the brokers that respond into those with the configured or the noted rates, and the others.
func compareRates(ctx context.Context, kafka Kafka, ids []int32, configured int64, noted Rates) (same, other []int32) {
	rates, errs := readRates(ctx, kafka, ids)
	for i, id := range ids {
		switch r := rates[i]; {
		case errs[i] != nil:
		case r[leader].isLeft(configured, noted[id][leader]) && r[follower].isLeft(configured, noted[id][follower]):
			same = append(same, id)
		default:
			other = append(other, id)
		}
	}
	return same, other
}
