// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"slices"
)

// selection is a topic with the partitions that a reader asks for, or with none for all. The other partitions can then
// neither fail nor delay the reading.
type selection struct {
	topic string
	only  []int32
}

// selections selects the same partitions of each topic.
func selections(topics []string, only []int32) []selection {
	return convert(topics, func(topic string) selection { return selection{topic, only} })
}

// describeSelected returns the topics with their selected partitions, in the same order.
func (c *Client) describeSelected(ctx context.Context, selected []selection) []TopicDescription {
	topics := c.DescribeTopics(ctx, convert(selected, func(s selection) string { return s.topic }))
	for i, s := range selected {
		if len(s.only) > 0 {
			isOther := func(p PartitionDescription) bool { return !slices.Contains(s.only, p.Partition) }
			topics[i].Partitions = slices.DeleteFunc(slices.Clone(topics[i].Partitions), isOther)
		}
	}
	return topics
}
