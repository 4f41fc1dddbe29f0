// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// usersOf returns the groups whose members use a topic now. Kafka does not show the outputs and the global tables of a
// Streams application.
func usersOf(ctx context.Context, f *Facts, topic string) risk.Users {
	groups, reason := f.Groups(ctx)
	users, owner := risk.Users{NotRead: reason}, applicationOf(groups, topic)

	for _, group := range groups {
		_, reads := group.Reads[topic]
		switch {
		case group.Members == 0:
		case streamsUses(group, topic):
			users.Streams = append(users.Streams, group.Name)
		case group == owner && mayHideTopics(group):
			users.StreamsByName = append(users.StreamsByName, group.Name)
		case reads && group.ProtocolType == "consumer" && !group.Streams:
			users.Consumers = append(users.Consumers, group.Name)
		}
	}
	return users
}

// stateIn returns the application that is known to keep its state in a topic.
func stateIn(ctx context.Context, f *Facts, topic string) risk.State {
	if !strings.HasSuffix(topic, "-changelog") {
		return risk.StateByName(topic)
	}

	for _, use := range f.reads(ctx) {
		if use.IsInternal && use.Topic == topic {
			return risk.State{Of: fmt.Sprintf("the running Kafka Streams application %q", use.Group)}
		}
	}
	_, reason := f.Groups(ctx)
	return risk.State{NotRead: reason}
}

// streamsUses reports whether brokers show a group as a Streams application that uses a topic.
func streamsUses(g *kafkaapi.ConsumerGroup, topic string) bool {
	_, reads := g.Reads[topic]

	switch {
	case g.ReadsUnknown:
		// During a rebalance, a classic group shows neither its assignor nor its topics. Names and offsets remain.
		isStreams := g.Streams
		for committed := range g.Committed {
			isStreams = isStreams || isStreamsTopic(g.Name, committed)
		}
		return isStreams && (reads || g.Committed[topic] != nil)
	case g.ProtocolType == "streams":
		return reads || slices.Contains(g.StreamsTopics, topic)
	default:
		return g.Streams && reads
	}
}

// mayHideTopics reports whether a group may be a Streams application whose changelogs brokers do not show.
func mayHideTopics(g *kafkaapi.ConsumerGroup) bool {
	return g.ReadsUnknown || g.Streams && g.ProtocolType != "streams"
}

// applicationOf returns the group that a topic is named after like an internal topic of Kafka Streams, or nil. Of the
// groups shop and shop-v1, shop-v1-counts-changelog belongs to the second, even if that has stopped.
func applicationOf(groups []*kafkaapi.ConsumerGroup, topic string) *kafkaapi.ConsumerGroup {
	var longest *kafkaapi.ConsumerGroup
	for _, group := range groups {
		mayBeStreams := group.Members == 0 || group.Streams || group.ReadsUnknown
		if mayBeStreams && isStreamsTopic(group.Name, topic) && (longest == nil || len(group.Name) > len(longest.Name)) {
			longest = group
		}
	}
	return longest
}

// connectGroups returns the groups of the Kafka Connect clusters, and why some may be missing.
func connectGroups(ctx context.Context, f *Facts) (names []string, reason risk.Reason) {
	groups, reason := f.Groups(ctx)
	for _, group := range groups {
		if group.ProtocolType == "connect" {
			names = append(names, group.Name)
		}
	}
	return names, reason
}

// isStreamsTopic reports whether a topic has a name that Kafka Streams gives to the internal topics of an application.
func isStreamsTopic(application, topic string) bool {
	return strings.HasPrefix(topic, application+"-") && looksInternal(topic[len(application)+1:])
}
