// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// groupIndex has the groups of the cluster, and why some may be missing.
type groupIndex struct {
	// all is sorted by name.
	all []*kafkaapi.ConsumerGroup
	// ofTopic has the groups that have an offset for a topic, or members that read it.
	ofTopic map[string][]*kafkaapi.ConsumerGroup
	notRead risk.Reason
	// readAt is the time at which the reading began.
	readAt time.Time
}

// Groups returns all groups of the cluster, sorted by name. They are read once in a plan. reason says why some may be
// missing and what to do, and is empty if none is.
func (f *Facts) Groups(ctx context.Context) (groups []*kafkaapi.ConsumerGroup, reason risk.Reason) {
	index := f.groups(ctx)
	return index.all, index.notRead
}

// GroupsOf is Groups for those that have an offset for a topic, or members that read it.
func (f *Facts) GroupsOf(ctx context.Context, topic string) (groups []*kafkaapi.ConsumerGroup, reason risk.Reason) {
	index := f.groups(ctx)
	return index.ofTopic[topic], index.notRead
}

func (f *Facts) groups(ctx context.Context) groupIndex {
	return f.groupIndex.Value(func() groupIndex {
		readAt := time.Now()
		groups, err := f.kafka.ConsumerGroups(ctx)

		index := indexGroups(groups)
		index.notRead, index.readAt = notRead(err), readAt
		if denied, ok := errors.AsType[*kafkaapi.Error](err); ok && denied.Permission != "" {
			index.notRead.Text = fmt.Sprintf("the principal lacks %s, so brokers may hide groups. "+
				`It needs both DESCRIBE on Cluster and DESCRIBE on Group "*".`, denied.Permission)
		}
		return index
	})
}

func indexGroups(groups []*kafkaapi.ConsumerGroup) groupIndex {
	slices.SortFunc(groups, func(a, b *kafkaapi.ConsumerGroup) int { return strings.Compare(a.Name, b.Name) })

	index := groupIndex{all: groups, ofTopic: map[string][]*kafkaapi.ConsumerGroup{}}
	for _, g := range groups {
		for topic := range g.Committed {
			index.ofTopic[topic] = append(index.ofTopic[topic], g)
		}
		for topic := range g.Reads {
			if g.Committed[topic] == nil {
				index.ofTopic[topic] = append(index.ofTopic[topic], g)
			}
		}
	}
	return index
}

// onlyStoresOffsets reports whether a group has never had members. The first one gives it a protocol type for good.
func onlyStoresOffsets(g *kafkaapi.ConsumerGroup) bool { return g.Members == 0 && g.ProtocolType == "" }
