// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// TieredLimitKeys returns the configs that HasTieredLimit reads.
func TieredLimitKeys() []string { return []string{remoteStorage, retentionBytes} }

// IsTiered reports whether the topic has tiered storage now.
func (c Inheritance) IsTiered() bool { return configset.IsTrue(c.Own[remoteStorage]) }

// MayInheritTieredLimit reports whether the topic is tiered and leaves its retention.bytes to the brokers.
func (c Inheritance) MayInheritTieredLimit() bool {
	_, isOwn := c.Own[retentionBytes]
	return c.IsTiered() && !isOwn
}

// HasTieredLimit reports whether the topic is tiered and has a retention.bytes at one of its brokers after the other edits.
func (c Inheritance) HasTieredLimit() bool {
	return slices.ContainsFunc(c.brokerIDs(), func(id int32) bool {
		change := c.view(id, c.Others, TieredLimitKeys(), false)
		mayStayTiered := change.isTiered() && change.will(remoteStorage) == Unknown
		return (configset.IsTrue(change.will(remoteStorage)) || mayStayTiered) && limitOf(change.will(retentionBytes)) < math.MaxInt64
	})
}

// TieredMove judges a topic with a tiered limit in which the new replicas of some moves lead at once. records are those of their partitions.
func TieredMove(topic string, records Records, moves []Move) []Finding {
	harm := "Tiered storage and retention.bytes are set, and a new replica can become the leader right after its copy. " +
		"It can then overestimate the size of its partition, and delete the oldest records (KAFKA-20732). "
	if moves[0].OfBalance {
		harm += fmt.Sprintf("The balance cannot keep a present replica first during the copy of %s. ", causesOf(moves)) +
			"If you can, remove such a cause: end the demotion, wait until the replica is in sync, " +
			"or remove cordoned.log.dirs in an apply of its own with -target. " +
			`Otherwise add the topic to keep, and move it as the guide "Tiered storage" says.`
	} else {
		harm += `To avoid that, keep a present replica first in each list, and change the order in a later apply. The guide "Tiered storage" has the steps.`
	}

	switch {
	case records.NotRead.IsSet():
		return []Finding{NotChecked(DataLoss, topic, fmt.Sprintf("whether a move deletes records of topic %q", topic), records.NotRead.With(harm))}
	case records.Count() > 0:
		return []Finding{Harm(DataLoss, topic, fmt.Sprintf("A move can delete the oldest records of topic %q", topic), harm)}
	default:
		return nil
	}
}

// causesOf names the partitions of some moves, with the causes of their single step.
func causesOf(moves []Move) string {
	partitions := map[string][]int32{}
	for _, move := range moves {
		partitions[move.WhyOneStep] = append(partitions[move.WhyOneStep], move.Partition)
	}

	var texts []string
	for _, cause := range slices.Sorted(maps.Keys(partitions)) {
		texts = append(texts, fmt.Sprintf("partitions %s (%s)", display.SomeIDs(partitions[cause]), cause))
	}
	return display.Names(texts)
}
