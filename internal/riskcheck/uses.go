// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// Uses returns the signs of running applications on the resources of an ACL that the plan changes. Groups and records
// that cannot be read give a use with NotRead. Transactional IDs and the writes of Streams applications give a doubtful
// one instead, so that a plan passes without the ACLs for them.
func (f *Facts) Uses(ctx context.Context, t risk.Threat) []risk.Use {
	switch {
	case t.ResourceType == "TransactionalID":
		return f.transactionalWriters(ctx, t)
	case t.ResourceType == "Cluster":
		return f.idempotentWriters(ctx, t)
	case !t.Writes:
		return f.readers(ctx, t)
	case t.Reads:
		return append(f.readers(ctx, t), f.writers(ctx, t.ACL)...)
	default:
		return append(f.streamsWriters(ctx, t), f.writers(ctx, t.ACL)...)
	}
}

// TopicsInUse returns the signs of running applications on the topics for which a principal has an Allow of its own.
// They name only groups that it may join.
func (f *Facts) TopicsInUse(ctx context.Context, principal string) []risk.Use {
	facts, reason, _ := f.ACLs(ctx)
	if reason.IsSet() {
		return []risk.Use{{NotRead: reason}}
	}

	acls := slices.DeleteFunc(facts.Allows(principal, "Topic", "Describe"),
		func(acl risk.ACL) bool { return acl.Principal != principal })
	if len(acls) == 0 {
		return nil
	}

	hasACL := func(use risk.Use) bool {
		return use.Topic != "" && slices.ContainsFunc(acls, func(acl risk.ACL) bool { return acl.Covers(use.Topic) })
	}

	var uses, ofOthers []risk.Use
	for _, use := range append(f.readsWithoutMembers(ctx, hasACL), f.reads(ctx)...) {
		switch {
		case !hasACL(use):
		case f.ACLsWithDefault(ctx).MayJoin(principal, use):
			uses = append(uses, use)
		case !use.IsDoubtful:
			ofOthers = append(ofOthers, risk.Use{Topic: use.Topic, Seen: fmt.Sprintf("Another application uses topic %q now.", use.Topic)})
		}
	}
	if len(uses) > 0 {
		return uses
	}

	uses = append(f.writers(ctx, acls...), ofOthers...)
	if _, reason := f.Groups(ctx); reason.IsSet() {
		uses = append(uses, risk.Use{Topic: acls[0].ResourceName, NotRead: reason})
	}
	return uses
}

// readers returns the groups that a threat to a topic or to a group concerns.
func (f *Facts) readers(ctx context.Context, t risk.Threat) []risk.Use {
	var uses []risk.Use
	for _, use := range f.reads(ctx) {
		switch {
		case t.ResourceType == "Group":
			if t.Covers(use.Group) {
				uses = append(uses, use)
			}
		case use.IsDoubtful: // the group may read any topic
			use.Topic = t.ResourceName
			uses = append(uses, use)
		case use.Topic != "" && t.Covers(use.Topic):
			uses = append(uses, use)
		}
	}

	uses = append(uses, f.readsWithoutMembers(ctx, func(use risk.Use) bool {
		return t.ResourceType == "Group" && t.Covers(use.Group) || t.ResourceType == "Topic" && t.Covers(use.Topic)
	})...)
	if _, reason := f.Groups(ctx); reason.IsSet() {
		uses = append(uses, f.listedACLs(ctx).authorizer.PossibleReads(t, reason)...)
	}
	return uses
}

// reads returns a use for each topic of each group with members.
func (f *Facts) reads(ctx context.Context) []risk.Use {
	return f.groupUses.Value(func() []risk.Use {
		groups, reason := f.Groups(ctx)

		var uses []risk.Use
		for _, group := range groups {
			uses = append(uses, readsOf(group)...)
			if isHidden := group.Members < 0 && reason.IsSet(); !isHidden {
				uses = append(uses, f.internalTopics(ctx, group)...)
			}
		}
		return uses
	})
}

// readsWithoutMembers returns the uses of groups that have never had members. It reads the latest records only for the
// pairs of a group and a topic that are of interest.
func (f *Facts) readsWithoutMembers(ctx context.Context, isOfInterest func(risk.Use) bool) []risk.Use {
	type offsets struct {
		group *kafkaapi.ConsumerGroup
		topic string
	}

	var candidates []offsets
	topics := map[string]bool{}
	groups, _ := f.Groups(ctx)
	for _, group := range groups {
		for _, topic := range slices.Sorted(maps.Keys(group.Committed)) {
			if onlyStoresOffsets(group) && isOfInterest(risk.Use{Group: group.Name, Topic: topic}) {
				candidates, topics[topic] = append(candidates, offsets{group, topic}), true
			}
		}
	}

	var uses []risk.Use
	writes := f.Writes(ctx, slices.Sorted(maps.Keys(topics)))
	for _, c := range candidates {
		if use, isSeen := risk.ReadWithoutMembers(c.group.Name, c.topic, c.group.Committed[c.topic], writes[c.topic]); isSeen {
			uses = append(uses, use)
		}
	}
	return uses
}

// internalTopics returns a use for each changelog and repartition topic of a running Streams application. Its group
// does not show a changelog among the topics that it reads, and that may be quiet for hours.
func (f *Facts) internalTopics(ctx context.Context, group *kafkaapi.ConsumerGroup) []risk.Use {
	topics := group.StreamsTopics
	if group.Members != 0 && mayHideTopics(group) {
		groups, _ := f.Groups(ctx)
		for _, topic := range f.topicNames(ctx).names {
			if isStreamsTopic(group.Name, topic) && applicationOf(groups, topic) == group {
				topics = append(slices.Clip(topics), topic)
			}
		}
	}

	var uses []risk.Use
	for _, topic := range topics {
		uses = append(uses, risk.Use{
			Topic: topic, Group: group.Name, Hosts: group.Hosts, IsInternal: true,
			Seen: fmt.Sprintf("The Kafka Streams application %q is running, and %q is one of its internal topics.", group.Name, topic),
		})
	}
	return uses
}

// streamsWriters returns the Streams applications that write internal topics of a threat.
func (f *Facts) streamsWriters(ctx context.Context, t risk.Threat) []risk.Use {
	topics, _ := f.topicsOf(ctx, []risk.ACL{t.ACL})
	topics = slices.DeleteFunc(topics, func(topic string) bool { return !looksInternal(topic) })
	if len(topics) == 0 {
		return nil
	}

	var uses []risk.Use
	for _, use := range f.reads(ctx) {
		if use.IsInternal && t.Covers(use.Topic) {
			uses = append(uses, use)
		}
	}

	if _, reason := f.Groups(ctx); reason.IsSet() {
		uses = append(uses, risk.Use{Topic: topics[0], IsDoubtful: true,
			Seen: fmt.Sprintf("The provider did not check whether a Kafka Streams application writes topic %q: %s", topics[0], reason.Text)})
	}
	return uses
}

// looksInternal reports whether Kafka Streams gives such names to its topics. Those of foreign-key joins end in "-topic".
func looksInternal(topic string) bool {
	return slices.ContainsFunc([]string{"-changelog", "-repartition", "-subscription-registration-topic", "-subscription-response-topic"},
		func(suffix string) bool { return strings.HasSuffix(topic, suffix) })
}

// idempotentWriters returns the topics in use that the principal of a threat may write. Brokers that need
// IdempotentWrite do not show whether a producer is idempotent.
func (f *Facts) idempotentWriters(ctx context.Context, t risk.Threat) []risk.Use {
	uses := f.writers(ctx, f.listedACLs(ctx).authorizer.Allows(t.Principal, "Topic", "Write")...)
	for i := range uses {
		uses[i].IsIdempotent, uses[i].IsDoubtful = true, true
		if uses[i].Seen != "" {
			uses[i].Seen += " If its producer is idempotent, it needs IdempotentWrite on these brokers."
		}
	}
	return uses
}

func readsOf(group *kafkaapi.ConsumerGroup) []risk.Use {
	if group.Members == 0 {
		return nil
	}

	has := fmt.Sprintf("Group %q has members", group.Name)
	if group.Members > 0 {
		has = fmt.Sprintf("Group %q has %s", group.Name, display.Count(group.Members, "member"))
	}

	var uses []risk.Use
	add := func(topic, seen string) {
		uses = append(uses, risk.Use{Topic: topic, Group: group.Name, Hosts: group.Hosts, Seen: seen})
	}

	for _, topic := range slices.Sorted(maps.Keys(group.Reads)) {
		add(topic, fmt.Sprintf("%s and reads topic %q.", has, topic))
	}
	if group.ReadsUnknown { // its offsets stand in, so that a rebalance does not let a plan pass
		for _, topic := range slices.Sorted(maps.Keys(group.Committed)) {
			add(topic, fmt.Sprintf("%s and offsets for topic %q.", has, topic))
		}
	}

	if len(uses) == 0 {
		add("", has+", and brokers show no topic of it.")
		uses[0].IsDoubtful = group.ReadsUnknown
	}
	return uses
}

// writers returns the topics of ACLs that got recent records, or may have.
func (f *Facts) writers(ctx context.Context, acls ...risk.ACL) []risk.Use {
	topics, reason := f.topicsOf(ctx, acls)
	writes := f.Writes(ctx, topics)

	var uses []risk.Use
	for _, topic := range topics {
		switch w := writes[topic]; {
		case w.Recent():
			uses = append(uses, risk.Use{Topic: topic, Seen: fmt.Sprintf("Topic %q got a record %s.", topic, w.LastWrite())})
		case w.NotRead.IsSet() && topic == kafkaapi.UnprotectedTopic:
			uses = append(uses, risk.Use{Topic: "*",
				NotRead: risk.Reason{Text: `the principal may not describe all topics. It needs DESCRIBE on Topic "*".`, IsDenied: true}})
		case w.NotRead.IsSet():
			isPrefix := slices.ContainsFunc(acls, func(acl risk.ACL) bool { return acl.IsPattern() && acl.ResourceName == topic })
			uses = append(uses, risk.Use{Topic: topic, TopicIsPrefix: isPrefix, NotRead: w.NotRead})
		case w.MaybeRecent():
			uses = append(uses, risk.Use{Topic: topic, IsDoubtful: true,
				Seen: fmt.Sprintf("Topic %q has timestamps in the future, which hide the time of its last record.", topic)})
		}
	}

	if reason.IsSet() {
		uses = append(uses, risk.Use{Topic: acls[0].ResourceName, NotRead: reason})
	}
	return uses
}

// topicsOf returns the topics that ACLs apply to. Brokers list only topics that the principal may describe. So a
// prefix counts as a topic itself, and reading it fails if such topics are hidden.
func (f *Facts) topicsOf(ctx context.Context, acls []risk.ACL) (topics []string, reason risk.Reason) {
	for _, acl := range acls {
		switch {
		case acl.IsPattern() && acl.ResourceName == "*":
			topics = append(topics, kafkaapi.UnprotectedTopic)
		case kafkaapi.IsTopicName(acl.ResourceName):
			topics = append(topics, acl.ResourceName)
		}
		if !acl.IsPattern() {
			continue
		}

		all := f.topicNames(ctx)
		reason = all.notRead
		for _, name := range all.names {
			if acl.Covers(name) && !risk.WrittenByBrokers(name) {
				topics = append(topics, name)
			}
		}
	}

	slices.Sort(topics)
	return slices.Compact(topics), reason
}

type topicNames struct {
	names   []string
	notRead risk.Reason
}

func (f *Facts) topicNames(ctx context.Context) topicNames {
	return f.allTopicNames.Value(func() topicNames {
		names, err := f.kafka.TopicNames(ctx)
		return topicNames{f.withoutCreated(ctx, names), notRead(err)}
	})
}

// transactionalWriters returns the transactional IDs in use that a threat concerns. Kafka shows the topics of an ID only
// during a transaction. So that every plan says the same, an ID gets the active topics that its principal may write.
// That guess can be wrong, so each ID is also judged alone, which gives at most a note.
func (f *Facts) transactionalWriters(ctx context.Context, t risk.Threat) []risk.Use {
	active, reason := f.transactions(ctx, t.ACL)
	if len(active) == 0 && !reason.IsSet() {
		return nil
	}

	authorizer := f.listedACLs(ctx).authorizer
	topics := f.writers(ctx, authorizer.Allows(t.Principal, "Topic", "Write")...)
	if len(active) == 0 && len(topics) == 0 && f.ACLsWithDefault(ctx).Unprotected == risk.Closed {
		return nil // the IDs are hidden, but the principal may write no active topic
	}
	topics = append(topics, risk.Use{}) // the ID alone

	var uses []risk.Use
	for _, id := range active {
		seen := fmt.Sprintf("Transactional ID %q had a transaction in the last hour.", id)
		for _, use := range topics {
			use.TransactionalID, use.Seen = id, strings.TrimSpace(seen+" "+use.Seen)
			uses = append(uses, use)
		}
	}

	if !reason.IsSet() {
		return uses
	}

	// The records of a topic do not show whether they came with one of these IDs, so this is only a doubt.
	notChecked := "The provider did not check which transactional IDs are in use: " + reason.Text
	for _, use := range topics {
		use.TransactionalID, use.NotRead, use.IsDoubtful = t.ResourceName, reason, true
		use.Seen = strings.TrimSpace(use.Seen + " " + notChecked)
		uses = append(uses, use)
	}
	for _, acl := range authorizer.Allows(t.Principal, "TransactionalID", "Write") {
		if t.Covers(acl.ResourceName) { // a Deny can be wider than the Allow of a producer
			uses = append(uses, risk.Use{TransactionalID: acl.ResourceName, NotRead: reason, IsDoubtful: true, Seen: notChecked})
		}
	}
	return uses
}

type transactionalIDs struct {
	byCoordinator map[int32][]string
	err           error
}

func (f *Facts) listedTransactions(ctx context.Context) transactionalIDs {
	return f.transactionalIDs.Value(func() transactionalIDs {
		ids, err := f.kafka.TransactionalIDs(ctx)
		return transactionalIDs{ids, err}
	})
}

// transactions returns the transactional IDs of an ACL that had a transaction in the last hour, and why some may be missing.
func (f *Facts) transactions(ctx context.Context, acl risk.ACL) (active []string, reason risk.Reason) {
	listed := f.listedTransactions(ctx)

	err := listed.err
	for coordinator, ids := range listed.byCoordinator {
		covered := slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return !acl.Covers(id) })
		found, describeErr := f.kafka.LastTransactions(ctx, coordinator, covered)
		err = cmp.Or(err, describeErr)

		for _, t := range found {
			if t.IsOpen || time.Since(t.Began) <= risk.RecentWindow {
				active = append(active, t.ID)
			}
		}
	}
	slices.Sort(active)
	if err != nil {
		return active, notRead(err)
	}

	may, err := f.kafka.MayDescribeTransactionalID(ctx, acl.ResourceName)
	if err == nil && !may {
		return active, risk.Reason{Text: `brokers hide transactional IDs from the principal. It needs DESCRIBE on TransactionalID "*".`, IsDenied: true}
	}
	return active, notRead(err)
}
