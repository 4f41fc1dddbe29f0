// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"math"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// TieredLimitKeys returns the configs that HasTieredLimit reads.
func TieredLimitKeys() []string { return []string{remoteStorage, retentionBytes} }

// HasTieredLimit reports whether the topic is tiered and has a retention.bytes at one of its brokers when the moves of a
// request begin. Only the edits of that request count, because others may be planned or written later.
func (c Inheritance) HasTieredLimit(request string) bool {
	own := slices.DeleteFunc(slices.Clone(c.Others), func(e Edit) bool { return e.Request != request })

	return slices.ContainsFunc(c.brokerIDs(), func(id int32) bool {
		change := c.view(id, own, TieredLimitKeys(), false)
		mayStayTiered := change.isTiered() && change.will(remoteStorage) == Unknown
		return (configset.IsTrue(change.will(remoteStorage)) || mayStayTiered) && limitOf(change.will(retentionBytes)) < math.MaxInt64
	})
}

// TieredMoves returns the note about topics with a tiered limit in which a new replica leads at once, or nothing without
// such topics. It is no risk, because the loss depends on a race.
func TieredMoves(topics []string) []Finding {
	if len(topics) == 0 {
		return nil
	}
	return []Finding{Note("A move can delete the oldest records of "+display.TopicList(topics),
		"Tiered storage and retention.bytes are set for: "+display.AllNames(topics)+". "+
			"A new replica can become the leader right after its copy. It can then overestimate the size of its partition, "+
			"and delete the oldest records (KAFKA-20732). It is safe after a minute as a follower. "+
			`Before you apply, follow the guide "Tiered storage".`)}
}
