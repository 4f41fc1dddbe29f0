// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/lazy"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// BrokerConfigs is a change of the configs of a broker, or of the cluster default.
type BrokerConfigs struct {
	Configs
	// Brokers has the named broker, or all live ones. Err says why the resource could not read them.
	Brokers []Broker
	Err     error
	// Ignored are the keys that the resource writes and leaves out of Change, because the controller ignores them.
	Ignored []string

	earlier earlierChanges
	// inheritance has the brokers and their edits, without a topic.
	inheritance risk.Inheritance
	moves       lazy.Cell[movedTopics]
}

// Broker has all configs of a broker, with their synonyms.
type Broker struct {
	kafkaapi.EntityConfigs
	// Running has the values that its network threads have, if new threads would read other ones.
	Running risk.Values
}

// HasBrokerRules reports whether any rule concerns a change of broker configs. New network threads read configs that
// the running ones ignore.
func HasBrokerRules(change configset.Change) bool {
	return Configs{Change: change}.concerns(risk.Names()...) || addsThreads(change)
}

func addsThreads(change configset.Change) bool {
	return slices.ContainsFunc(change.Keys(), func(key string) bool { return strings.HasSuffix(key, "num.network.threads") })
}

// BrokerChange returns the effective configs of a broker before and after a change of its own configs or of the
// cluster default.
func BrokerChange(entity kafkaapi.Entity, change configset.Change, broker kafkaapi.EntityConfigs) risk.ConfigChange {
	id, _ := broker.Entity.BrokerID()
	inheritance := risk.Inheritance{Brokers: map[int32]risk.Layers{id: layersOf(broker)}}
	return inheritance.BrokerChange(id, Configs{Entity: entity, Change: change}.edit())
}

// StaticValues returns the values that a broker has without its dynamic configs.
func StaticValues(broker kafkaapi.EntityConfigs) risk.Values {
	static := risk.Values{}
	for key, value := range layersOf(broker)[risk.StaticLevel] {
		static[risk.BrokerKey(key)] = value
	}
	return static
}

func (c *BrokerConfigs) record(f *Facts) {
	if c.Err != nil || !HasBrokerRules(c.Change) {
		return
	}

	c.earlier = f.planBrokerEdit(c.edit()).forWrite(c.Written)
	c.inheritance = c.inheritanceWith(f, c.earlier)
}

// inheritanceWith returns the values of the brokers, with this change and the earlier ones as edits.
func (c *BrokerConfigs) inheritanceWith(f *Facts, earlier earlierChanges) risk.Inheritance {
	all := risk.Inheritance{Dialect: f.ConfigDialect(), Brokers: map[int32]risk.Layers{}, Planned: c.edit(), Others: earlier.ofBrokers}
	for _, broker := range c.Brokers {
		id, _ := broker.Entity.BrokerID()
		all.Brokers[id] = layersOf(broker.EntityConfigs).After(c.assumed())
	}
	return all.Before(earlier.written.ofBrokers)
}

// object returns the name of the entity in accept_risks.
func (c *BrokerConfigs) object() string { return Object(c.Entity) }

// of returns the change as one topic inherits it.
func (c *BrokerConfigs) of(ctx context.Context, f *Facts, topic string, own risk.Values) risk.Inheritance {
	one := c.inheritance
	one.Topic, one.Own, one.Others = topic, own, slices.Concat(c.earlier.ofTopics[topic].edits, one.Others)
	one.Arrivals = arrivals(ctx, f, c, topic)
	return one.Before(c.earlier.written.ofTopics[topic])
}

// onItsBrokers leaves out the brokers that have no replica of the topic. All stay if its replicas are not known.
func onItsBrokers(topic risk.Inheritance, described kafkaapi.TopicDescription) risk.Inheritance {
	topic.Lists = replicasOf(described)
	if brokers, _ := brokersOf(described); len(brokers) > 0 {
		topic.Brokers = maps.Clone(topic.Brokers)
		maps.DeleteFunc(topic.Brokers, func(id int32, _ risk.Layers) bool { return !slices.Contains(brokers, id) })
	}
	return topic
}

// forEach judges the change as each topic inherits it.
func (c *BrokerConfigs) forEach(
	ctx context.Context, f *Facts, topics map[string]risk.Values, judge func(risk.Inheritance) []risk.Finding,
) []risk.Finding {
	return judgeEach(topics, func(name string, own risk.Values) []risk.Finding { return judge(c.of(ctx, f, name, own)) })
}

// topicsWith returns the topics that have an earlier edit which matches, sorted.
func (c *BrokerConfigs) topicsWith(matches func(risk.Edit) bool) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(c.earlier.ofTopics)), func(topic string) bool {
		return !slices.ContainsFunc(c.earlier.ofTopics[topic].edits, matches) && !c.earlier.hasWritten(topic, matches)
	})
}

func inheritedLoss(ctx context.Context, f *Facts, c *BrokerConfigs) []risk.Finding {
	switch {
	case !c.concerns(risk.DataLoss):
		return nil
	case c.Err != nil:
		return []risk.Finding{risk.LossNotChecked(c.object(), c.Entity.String(), c.explain(c.Err))}
	}

	loss := c.inheritance.DefaultLoss()
	if c.Written != nil && len(c.topicsWith(func(e risk.Edit) bool { return risk.Concerns(risk.DataLoss, e.Keys()) })) > 0 {
		loss = c.inheritance.Now().DefaultLoss() // these topics did not inherit the former values
	}
	if loss.Causes() == "" {
		return nil
	}

	topics, reason := f.AllTopicConfigs(ctx)
	findings := c.forEach(ctx, f, topics, func(topic risk.Inheritance) []risk.Finding { return judgeLoss(ctx, f, topic.Loss()) })
	if reason.IsSet() {
		findings = append(findings, risk.LossNotChecked(c.object(), c.Entity.String(), reason.With(loss.Causes())))
	}
	return risk.DefaultFindings(c.Entity.String(), loss, findings)
}

func inheritedLimits(ctx context.Context, f *Facts, c *BrokerConfigs) []risk.Finding {
	if c.Err != nil || !risk.ConcernsLimits(c.Change.Keys()) {
		return nil // brokerOutage reports the error
	}
	edited := c.topicsWith(func(e risk.Edit) bool { return risk.ConcernsLimits(e.Keys()) })
	if len(edited) == 0 && !c.inheritance.MayLowerLimits() {
		return nil
	}

	topics, reason := f.AllTopicConfigs(ctx)
	findings := c.forEach(ctx, f, topics, func(topic risk.Inheritance) []risk.Finding { return judgeLimits(ctx, f, topic.RecordLimits()) })
	if reason.IsSet() {
		findings = append(findings, risk.LimitsNotRead(c.object(), c.Entity.String(), reason))
	}
	return findings
}

// inheritedOutage judges the topics for which the change adds up with others. It cannot read a topic only if the
// check of that topic's own change cannot either.
func inheritedOutage(ctx context.Context, f *Facts, c *BrokerConfigs) []risk.Finding {
	edited := c.topicsWith(func(e risk.Edit) bool { return risk.MayStopTopic(e.Set, e.Reset) })
	if len(edited) == 0 {
		return nil
	}

	var findings []risk.Finding
	topics, _ := f.AllTopicConfigs(ctx)
	for _, name := range edited {
		if own, isRead := topics[name]; isRead {
			topic := onItsBrokers(c.of(ctx, f, name, own), f.AllPartitions(ctx)[name])
			findings = append(findings, topic.Outage(risk.Replication{})...)
		}
	}
	return findings
}

// inheritedMinimum judges a change of min.insync.replicas together with the other changes of the plan.
func inheritedMinimum(ctx context.Context, f *Facts, c *BrokerConfigs) []risk.Finding {
	changesMinimum := func(e risk.Edit) bool { return e.Changes(risk.MinInSync) }
	concernsAll := slices.ContainsFunc(c.inheritance.Others, changesMinimum)
	if !changesMinimum(c.inheritance.Planned) || !concernsAll && len(c.earlier.ofTopics) == 0 {
		return nil
	}

	topics, reason := f.AllTopicConfigs(ctx)
	partitions := f.AllPartitions(ctx)
	findings := c.forEach(ctx, f, topics, func(topic risk.Inheritance) []risk.Finding {
		replication := risk.Replication{Partitions: replicaCounts(partitions[topic.Topic]), Capped: f.kafka.CapsMinInSync()}
		return topic.Together(replication, c.earlier.ofTopics[topic.Topic].replicas)
	})

	if concernsAll && reason.IsSet() {
		const question = "whether the changes of min.insync.replicas stop producers together"
		findings = append(findings, risk.NotChecked(risk.Outage, c.object(), question, reason))
	}
	return findings
}

// brokerOutage judges whether the change stops clients or brokers, or locks Terraform out.
func brokerOutage(ctx context.Context, f *Facts, c *BrokerConfigs) []risk.Finding {
	if !HasBrokerRules(c.Change) {
		return nil
	}
	if c.Err != nil {
		return c.outageNotRead(c.Err)
	}
	live, err := f.LiveBrokers(ctx)
	if err != nil {
		return c.outageNotRead(err)
	}

	changes := map[int32]risk.ConfigChange{}
	for _, broker := range c.Brokers {
		id, _ := broker.Entity.BrokerID()
		changes[id] = c.inheritance.BrokerChange(id, c.inheritance.Planned)
		changes[id].SetRunning(broker.Running)
	}
	replication := c.raisedPartitions(ctx, f, changes)

	var alone []risk.ConfigChange
	var together []risk.Finding
	for _, broker := range live {
		if change, isConcerned := changes[broker.ID]; isConcerned {
			change.Replication, change.Self, change.Address = replication, f.Self(ctx), broker.Address
			alone = append(alone, change)
			together = append(together, c.inheritance.BrokerOutageTogether(broker.ID, change.Self, broker.Address)...)
		}
	}
	return append(risk.BrokerOutage(c.object(), c.Entity.String(), alone), together...)
}

// forgottenTopicConfigs needs no request. The versions of the requests show the age of the brokers.
func forgottenTopicConfigs(_ context.Context, f *Facts, c *BrokerConfigs) []risk.Finding {
	keys := risk.TopicDefaults(c.Change.Keys())
	may, certainly := f.kafka.ForgetsTopicConfigs()
	if len(keys) == 0 || !may {
		return nil
	}
	return []risk.Finding{risk.ForgottenTopicConfigs(c.object(), c.Entity.String(), keys, certainly)}
}

func (c *BrokerConfigs) outageNotRead(err error) []risk.Finding {
	var findings []risk.Finding
	for _, name := range []risk.Name{risk.Outage, risk.Lockout} {
		if c.concerns(name) {
			findings = append(findings, risk.ConfigsNotRead(name, c.object(), c.Entity.String(), c.explain(err)))
		}
	}
	return findings
}

// raisedPartitions returns the partitions that get a higher min.insync.replicas from the broker that leads them.
func (c *BrokerConfigs) raisedPartitions(ctx context.Context, f *Facts, changes map[int32]risk.ConfigChange) risk.Replication {
	if !slices.ContainsFunc(slices.Collect(maps.Values(changes)), risk.ConfigChange.RaisesMinInSync) {
		return risk.Replication{}
	}

	topics, reason := f.AllTopicConfigs(ctx)
	replication := risk.Replication{Capped: f.kafka.CapsMinInSync(), Unread: reason}
	keepsValue := func(p risk.ReplicaCount) bool { return !changes[p.Leader].RaisesMinInSync() }

	for _, name := range slices.Sorted(maps.Keys(topics)) {
		configs := c.of(ctx, f, name, topics[name])
		switch topic := f.AllPartitions(ctx)[name]; {
		case configs.Own[risk.MinInSync] != "", errors.Is(topic.Err, kafkaapi.ErrUnknownTopic):
		case f.settings.HasMoved != nil && f.settings.HasMoved(name) && f.acceptsOutage(name):
		case topic.Err != nil:
			replication.Unread = cmp.Or(replication.Unread, notRead(topic.Err))
		default:
			raised := risk.Replication{Partitions: slices.DeleteFunc(replicaCounts(topic), keepsValue), Capped: replication.Capped}
			replication.Partitions = append(replication.Partitions, configs.AtRisk(raised).Partitions...)
		}
	}
	return replication
}
