// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/path"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// The checks that skip_checks can name.
const (
	checkOfflineBroker = string(reassign.CheckOfflineBroker)
	checkCordoned      = "cordoned_broker"
	checkUneven        = "uneven_replication_factor"
	checkMinInSync     = "min_insync_replicas"
	checkRackSpread    = "rack_spread"
	checkDiskSpace     = string(reassign.CheckDiskSpace)
	checkForeign       = "foreign_reassignment"
	checkInternal      = "internal_topic"
	checkUnhealthy     = string(reassign.CheckUnhealthyReplica)
)

var checkNames = []string{
	checkOfflineBroker, checkCordoned, checkUneven, checkMinInSync, checkRackSpread, checkDiskSpace, checkForeign, checkInternal,
	checkUnhealthy,
}

// comparison is a topic as it is and as it is planned, with the data that the checks need.
type comparison struct {
	snapshot
	wanted placement.Assignment
	// state has the replicas in state, nil on create.
	state placement.Assignment
	// held has the replicas from which apply moves each partition, see heldBefore.
	held   placement.Assignment
	health kafkaapi.Health
	// minInSync is the topic's min.insync.replicas, 0 if it is unknown; minInSyncErr names the
	// permission that is missing to read it.
	minInSync    int
	minInSyncErr error
	// presentMinInSync is higher than minInSync if this apply has raised the value.
	presentMinInSync int
	// sizes are the bytes of one replica of each partition, -1 if unknown.
	sizes []int64
	// copied has the bytes that each replica has now.
	copied  map[kafkaapi.Replica]int64
	logDirs reassign.LogDirs
	preview reassign.Preview
	// cordoned are the brokers that accept no replicas.
	cordoned []int32
}

// compare reads the data that the checks need, and reports the problems of a change. If no replica is
// copied or deleted, that is little data. ok is false if there are errors.
func (p *operation) compare(ctx context.Context, s snapshot, wanted, before placement.Assignment) (c comparison, ok bool) {
	s.ofEarlierCreate = p.findEarlierCreate(ctx, s, wanted)
	c = comparison{snapshot: s, wanted: wanted, state: before, held: s.heldBefore(wanted, before), minInSync: p.MinInSync}
	if c.minInSync == 0 && len(c.fewerReplicas(math.MaxInt)) > 0 {
		var err error
		if c.minInSync, err = p.readMinInSync(); errors.Is(err, kafkaapi.ErrNotAuthorized) {
			c.minInSyncErr = err
		} else if err != nil {
			p.diags.AddError(fmt.Sprintf("Cannot check the planned replicas of topic %q", p.Topic), explain(err))
			return c, false
		}
		c.presentMinInSync, c.minInSync = c.minInSync, p.run.ApplyFacts().ReviewedMinimum(ctx, p.Topic, c.minInSync)
	}

	dirs := p.readLogDirs(ctx, c)
	c.logDirs, c.health = reassign.LogDirsOf(dirs), kafkaapi.NewHealth(s.brokers, dirs)
	c.sizes, c.copied = c.logDirs.Sizes(s.Name, len(s.target)), kafkaapi.SizesOf(dirs)
	c.preview = c.newPreview(p.skips(checkDiskSpace))
	if len(c.changed()) > 0 {
		c.cordoned = p.kafka.CordonedBrokers(ctx)
		p.findProblems(c)
	}
	return c, !p.diags.HasError()
}

// findProblems rejects a change that would harm the topic or that the cluster cannot make.
func (p *operation) findProblems(c comparison) {
	problems := placement.CheckChange(c.target, c.wanted, placementBrokers(c.brokers), p.declared.brokers)
	for _, problem := range problems {
		if problem.Kind == placement.UnknownBroker && c.registered {
			p.reject("", problem.Partition, problem.Summary, problem.Detail)
		}
	}
	if p.diags.HasError() {
		p.diags = firstErrors(p.diags)
		return // the other checks need brokers that exist
	}
	if c.reassigns() && (c.cannotReassign() || !p.kafka.Abilities().Reassigns) {
		p.rejectMoves("It does not support AlterPartitionReassignments, which Kafka has since version 2.4.")
	}
	p.rejectInternal(c.snapshot)
	if others := c.movedByOthers(c.wanted, c.state); len(others) > 0 {
		p.reject(checkForeign, placement.WholeTopic, "Another reassignment is in progress",
			p.movers()+" is moving these partitions to other brokers than planned:\n\n  partition "+strings.Join(c.reassignmentTexts(others), "\n  partition ")+
				"\n\nWait until it has finished, and plan again. To cancel it, see the page of the action kafka_cancel_reassignment.")
	}
	p.rejectOfflineBrokers(c)
	p.rejectUnhealthyReplicas(c)
	p.rejectCordonedBrokers(c)
	for _, problem := range problems {
		switch {
		case problem.Kind == placement.UnevenReplicationFactor:
			p.reject(checkUneven, problem.Partition, problem.Summary, problem.Detail)
		case problem.Kind == placement.FewerRacks && p.declared.racks != placement.RacksIgnore:
			p.reject(checkRackSpread, problem.Partition, problem.Summary, problem.Detail)
		}
	}
	for _, partition := range c.fewerReplicas(c.minInSync) {
		p.reject(checkMinInSync, partition, "Fewer replicas than min.insync.replicas",
			fmt.Sprintf("Partition %d gets %s, but min.insync.replicas is %d. Before Kafka 3.7, producers with acks=all then fail. Since Kafka 3.7, they fail only while a new replica is copied. Lower min.insync.replicas first. "+
				"If your change removes that config, apply the removal first, without the change of replicas.",
				partition, display.Count(len(c.wanted[partition]), "replica"), c.minInSync))
	}
	p.diags = firstErrors(p.diags)
	p.checkDisks(c)
}

func (p *operation) rejectInternal(s snapshot) {
	if s.Internal {
		p.reject(checkInternal, placement.WholeTopic, "This is an internal Kafka topic",
			"Adding partitions breaks how Kafka finds the data in it, and moving its replicas disturbs every client of the cluster.")
	}
}

// rejectCordonedBrokers rejects new replica lists with a cordoned broker (KIP-1066). Kafka 4.4 rejects them even
// if the broker has the replica already.
func (p *operation) rejectCordonedBrokers(c comparison) {
	remedy := "Set placement.brokers to the other brokers"
	if p.declared.assignment != nil {
		remedy = "Choose another broker"
	}

	changed := c.changed()
	for _, id := range c.cordoned {
		i := slices.IndexFunc(changed, func(partition int) bool { return slices.Contains(c.wanted[partition], id) })
		if i < 0 {
			continue
		}
		p.reject(checkCordoned, changed[i], fmt.Sprintf("Broker %d is cordoned", id),
			fmt.Sprintf("Partition %d gets the replicas %s. Kafka rejects a new replica list with a cordoned broker. "+
				"%s, or remove cordoned.log.dirs from broker %d.", changed[i], display.IDs(c.wanted[changed[i]]), remedy, id))
	}
}

func (p *operation) rejectOfflineBrokers(c comparison) {
	reported := map[int32]bool{}
	for _, partition := range c.changed() {
		if c.startsWithoutCopy(partition) {
			continue
		}
		for _, id := range placement.Added(c.held.Replicas(partition), c.wanted.Replicas(partition)) {
			b, known := findBroker(c.brokers, id)
			if (known && !b.Fenced) || reported[id] {
				continue
			}
			reported[id] = true
			p.reject(checkOfflineBroker, partition, fmt.Sprintf("Broker %d is down", id),
				fmt.Sprintf("Partition %d gets a replica on broker %d. Kafka cannot copy the data until the broker is back. Start it, or choose another broker.", partition, id))
		}
	}
}

// skips reports whether skip_checks names a check.
func (p *operation) skips(check string) bool { return slices.Contains(p.declared.skipChecks, check) }

// reject reports a problem of a change, on the partition's replicas if the configuration lists them. It
// reports nothing if skip_checks has the name of the check. The name is empty for a problem that cannot be
// skipped.
func (p *operation) reject(check string, partition int, problem, detail string) {
	if p.skips(check) {
		return
	}
	if check != "" {
		detail += fmt.Sprintf(" To proceed anyway, add %q to skip_checks.", check)
	}
	summary := fmt.Sprintf("%s: topic %q", problem, p.Topic)
	switch {
	case p.declared.assignment == nil:
		p.diags.AddError(summary, detail)
	case partition == placement.WholeTopic:
		p.diags.AddAttributeError(path.Root(attrAssignment), summary, detail)
	default:
		p.diags.AddAttributeError(listPath(partition), summary, detail)
	}
}

// involved returns the present and the new brokers of the partitions that gain or lose a replica.
func (c comparison) involved() []int32 {
	var brokers []int32
	for p, replicas := range c.replicas {
		all := union(replicas, c.wanted.Replicas(p))
		if c.isMoving(int32(p)) || len(all) > min(len(replicas), len(c.wanted.Replicas(p))) {
			brokers = append(brokers, all...)
		}
	}
	return union(brokers, nil)
}

func (p *operation) readMinInSync() (int, error) {
	config, err := p.configs.minInSync()
	n, _ := strconv.Atoi(config.Value)
	return n, err
}

func describeMinInSync(ctx context.Context, kafka Kafka, topic string) (kafkaapi.Config, error) {
	options := kafkaapi.DescribeConfigsOptions{Keys: []string{risk.MinInSync}}
	response := kafka.DescribeConfigs(ctx, []kafkaapi.Entity{kafkaapi.Topic(topic)}, options)[0]
	config, _ := kafkaapi.FindConfig(response.Configs, risk.MinInSync)
	return config, response.Err
}

// warnOfMinInSync reports if producers with acks=all fail while replicas are copied, or with one replica less.
func (p *operation) warnOfMinInSync(ctx context.Context, c comparison) {
	if !p.skips(checkMinInSync) && p.run.ChecksRisks() {
		p.diags.Append(p.run.CheckRisks(ctx, p.minInSyncChange(ctx, c))...)
	}
}

// minInSyncChange describes the change to the check of min.insync.replicas.
func (p *operation) minInSyncChange(ctx context.Context, c comparison) riskcheck.Change {
	change, err := &riskcheck.Replicas{ReplicaChange: p.replicaChange(c), PlannedMinimum: int64(c.minInSync)}, c.minInSyncErr
	change.Request = runstate.PlanToken(ctx)
	if err == nil && change.MovesReplicas() {
		change.Minimum, err = p.configs.minInSync()
	}
	if err != nil {
		change.NotRead = riskcheck.ReasonOf(err, fmt.Sprintf("%s To skip this check, add %q to skip_checks.", explain(err), checkMinInSync))
	}

	if shrunk := c.fewerReplicas(c.minInSync + 1); len(shrunk) > 0 && shrunk[0] < len(c.target) {
		change.Fewer = []risk.ReplicaCount{{Topic: p.Topic, Partition: int32(shrunk[0]), Replicas: int64(len(c.wanted[shrunk[0]]))}}
	}
	return change
}

// replicaChange returns the partitions that a higher min.insync.replicas would stop first.
func (p *operation) replicaChange(c comparison) risk.ReplicaChange {
	change := risk.ReplicaChange{
		Topic:    p.Topic,
		Brokers:  union(slices.Concat(c.held...), slices.Concat(c.wanted...)),
		Declared: int64(p.MinInSync),
		Waits:    p.Planned.WaitForCompletion.ValueBool(),
	}
	keepLowest := func(lowest *[]risk.ReplicaCount, partition, replicas, inSync int) {
		if len(*lowest) == 0 || int64(inSync) < (*lowest)[0].InSync {
			*lowest = []risk.ReplicaCount{{Topic: p.Topic, Partition: int32(partition), Replicas: int64(replicas), InSync: int64(inSync)}}
		}
	}

	for partition, wanted := range c.wanted {
		held := c.held.Replicas(partition)
		if len(held) > 0 && len(placement.Added(held, wanted)) > 0 {
			keepLowest(&change.Copied, partition, len(held), len(held))
		}

		switch live := len(c.alive(wanted)); {
		case p.MinInSync > 0: // the other checks have the value that the topic will have
		case len(wanted) < len(held):
			keepLowest(&change.Shrunk, partition, len(wanted), len(wanted))
		case len(held) == 0 && live < len(wanted):
			keepLowest(&change.Added, partition, len(wanted), live)
		}
	}
	return change
}

// changed returns the partitions, ascending, that are added or get other replicas.
func (c comparison) changed() []int {
	var all []int
	for p, replicas := range c.wanted {
		if !slices.Equal(c.target.Replicas(p), replicas) {
			all = append(all, p)
		}
	}
	return all
}

// reassigns reports whether partitions that exist get other replicas.
func (c comparison) reassigns() bool {
	return slices.ContainsFunc(c.changed(), func(p int) bool { return p < len(c.target) })
}

// fewerReplicas returns the changed partitions, ascending, that get fewer replicas than limit and
// than now.
func (c comparison) fewerReplicas(limit int) []int {
	return slices.DeleteFunc(c.changed(), func(p int) bool {
		n, before := len(c.wanted[p]), len(c.target.Replicas(p))
		return n >= limit || before > 0 && n >= before
	})
}

// reassignmentTexts describes running reassignments: "3: adding [4], removing [1]".
func (s snapshot) reassignmentTexts(partitions []int32) []string {
	texts := make([]string, 0, len(partitions))
	for _, p := range partitions {
		texts = append(texts, fmt.Sprintf("%d: adding %s, removing %s", p, display.IDs(s.Moving[p].Adding), display.IDs(s.Moving[p].Removing)))
	}
	return texts
}

// warnOfMissingRacks warns if only some brokers have a rack, because placement treats the others as one more rack.
func (p *operation) warnOfMissingRacks(c comparison) {
	if p.declared.assignment != nil || p.declared.racks == placement.RacksIgnore {
		return
	}
	var without []int32
	var racks []string
	for _, b := range c.brokers {
		switch {
		case p.declared.brokers != nil && !slices.Contains(p.declared.brokers, b.ID): // it gets no replicas
		case b.Rack == "":
			without = append(without, b.ID)
		case !slices.Contains(racks, b.Rack):
			racks = append(racks, b.Rack)
		}
	}
	if len(without) == 0 || len(racks) == 0 {
		return
	}
	p.diags.AddWarning(fmt.Sprintf("Some brokers for topic %q have no rack", p.Topic),
		fmt.Sprintf("Brokers %s have no broker.rack. The racks of the others are %s. "+
			"The provider treats brokers without a rack as one rack. If that is intended, set racks = \"ignore\" in placement.",
			display.IDs(without), display.AllNames(racks)))
}

// outdated returns a sentence that says why a plan must not be applied, or an empty text: the topic
// has other replicas than the plan was made from, or a broker that gets replicas was removed, is
// down or has another rack.
func outdated(s snapshot, before, planned placement.Assignment, private Private, skipChecks []string) string {
	if reason := changedTopic(s, len(before), private); reason != "" {
		return reason
	}
	for p := range before {
		if !s.isMoving(int32(p)) && !slices.Equal(s.target[p], before[p]) && !slices.Equal(s.target[p], planned.Replicas(p)) {
			return fmt.Sprintf("Partition %d has the replicas %s, and the plan was made from %s.", p, display.IDs(s.target[p]), display.IDs(before[p]))
		}
	}
	known := private.brokers()
	for p := range planned {
		for _, id := range placement.Added(s.target.Replicas(p), planned.Replicas(p)) {
			if reason := changedBroker(s, known, id, slices.Contains(skipChecks, checkOfflineBroker)); reason != "" {
				return fmt.Sprintf("Partition %d gets a replica on broker %d, %s.", p, id, reason)
			}
		}
	}
	return ""
}

// changedTopic returns a sentence if the topic was re-created or has another number of partitions.
func changedTopic(s snapshot, partitions int, private Private) string {
	if private.TopicID != "" && s.ID != "" && private.TopicID != s.ID {
		return fmt.Sprintf("Topic %q was deleted and re-created, or the provider is connected to another cluster: its id was %s and is %s.",
			s.Name, private.TopicID, s.ID)
	}
	if len(s.target) != partitions {
		return fmt.Sprintf("Topic %q has %s, and the plan was made from %d.", s.Name, display.Count(len(s.target), "partition"), partitions)
	}
	return ""
}

// changedBroker returns how a broker has changed since the last refresh, or an empty text if
// replicas can still be placed on it.
func changedBroker(s snapshot, known []kafkaapi.Broker, id int32, mayBeOffline bool) string {
	was, wasThere := findBroker(known, id)
	is, isThere := findBroker(s.brokers, id)
	switch {
	case !wasThere:
		return "" // the checks of the plan have judged it
	case !isThere && !s.registered && mayBeOffline:
		return "" // an old cluster lists only the brokers that are alive
	case !isThere && !s.registered:
		return "which is down or was removed from the cluster"
	case !isThere:
		return "which was removed from the cluster"
	case is.Fenced && !was.Fenced && !mayBeOffline:
		return "which is down"
	case is.Rack != was.Rack:
		return fmt.Sprintf("which was in rack %q and is in %q", was.Rack, is.Rack)
	}
	return ""
}

// isOutdated reports an error if the topic or its brokers have changed since the plan was made.
func (p *operation) isOutdated(s snapshot, before, wanted placement.Assignment) bool {
	return p.rejectOutdated(outdated(s, before, wanted, p.Private, p.declared.skipChecks))
}

// rejectOutdated reports an error and returns true, unless the reason is empty.
func (p *operation) rejectOutdated(reason string) bool {
	if reason != "" {
		p.diags.AddError(fmt.Sprintf("Topic %q or its brokers have changed", p.Topic), reason+" "+p.effect()+" Plan again.")
	}
	return reason != ""
}
