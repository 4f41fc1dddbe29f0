// SPDX-License-Identifier: MPL-2.0

package throttle

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/terraform-plugin-log/tflog"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// Release removes the throttle that no reassignment needs any more: the rates of a broker when its last
// one has ended, then the entries of each partition that has ended. Kafka counts the replication of a listed replica
// against the rate even if it is in sync, so these entries would starve the other copies.
//
// needed are the reassignments of all jobs that have their throttle, and waiting those that get it later. No rate stays
// for the latter, because no entry would lead the next apply to it if this one is killed.
//
// If there is nothing to remove it sends nothing, so it can be called often. Warnings name the rest, with
// commands to remove it.
func (t *Throttler) Release(ctx context.Context, needed []Move, waiting ...Move) (warnings []string) {
	brokers, topics := t.unneeded(needed)
	if len(brokers) > 0 {
		var err error
		if warnings, err = t.releaseRates(ctx, brokers, needed, waiting); err != nil {
			left := Rates{}
			for _, id := range brokers {
				t.brokers[id].stuck, left[id] = true, t.brokers[id].owned
			}
			// The entries stay with the rates: the next plan shows them, and apply tries to remove
			// both again.
			return t.warnOnce([]string{fmt.Sprintf("The replication throttle of brokers %s was not removed, because it is unknown whether reassignments of other tools need it: %v. "+
				"The next plan shows it as reassignment_pending, and apply tries again. To remove the rates of each broker yourself when no reassignment needs them:\n\n  %s",
				display.IDs(brokers), err, strings.Join(left.RemoveCommands(), "\n  "))})
		}
	}
	if len(topics) > 0 {
		warnings = append(warnings, t.releaseEntries(ctx, topics)...)
	}
	return t.warnOnce(warnings)
}

// HasStale reports whether the last Release has failed to remove entries.
func (t *Throttler) HasStale() bool {
	for _, on := range t.topics {
		if on.stale.size() > 0 {
			return true
		}
	}
	return false
}

// unneeded returns the brokers whose rates, and the topics whose entries, can be removed,
// ascending. It marks these entries as stale.
func (t *Throttler) unneeded(needed []Move) (brokers []int32, topics []string) {
	var partitions map[string]map[int32]bool
	busy := map[int32]bool{}
	for _, m := range needed {
		entries := entriesOf(m)
		if entries.size() == 0 {
			continue
		}
		partitions = kafkaapi.SetPartition(partitions, m.Topic, m.Partition, true)
		for _, id := range entries.brokers() {
			busy[id] = t.configured > 0 // if the throttle was removed from the configuration, the rates of earlier applies go at once
		}
	}
	for _, id := range keysOf(t.brokers) {
		b := t.brokers[id]
		later := b.stuck && b.isUnresponsive() && len(needed) > 0 // there will be another call
		if b.owned != [sides]int64{} && !busy[id] && !later {
			brokers = append(brokers, id)
		}
	}
	for _, name := range keysOf(t.topics) {
		on := t.topics[name]
		on.stale = on.owned.where(func(r replica) bool { return !partitions[name][r.partition] })
		if on.idle = partitions[name] == nil; on.stale.size() > 0 {
			topics = append(topics, name)
		}
	}
	return brokers, topics
}

// releaseEntries removes the stale entries from the lists as they are now. For idle topics, it waits until no live
// broker shows them any more, so that a plan right afterwards does not see them.
func (t *Throttler) releaseEntries(ctx context.Context, names []string) (warnings []string) {
	errs := map[string]error{}
	var alterations []kafkaapi.Alteration
	for name, found := range readLists(ctx, t.kafka, names, nil) {
		errs[name] = found.err
		if a := t.topics[name].change(name, found.lists, lists{}, t.topics[name].stale); found.err == nil && len(a.Set)+len(a.Delete) > 0 {
			alterations = append(alterations, a)
		}
	}
	removed := map[string]lists{}
	for _, result := range t.kafka.AlterConfigs(ctx, alterations, false) {
		if errs[result.Entity.Name] = result.Err; result.Err == nil && t.topics[result.Entity.Name].idle {
			removed[result.Entity.Name] = t.topics[result.Entity.Name].stale
		}
	}
	for _, name := range names {
		switch on, err := t.topics[name], errs[name]; {
		case err == nil, errors.Is(err, kafkaapi.ErrUnknownTopic):
			on.wrote(on.stale, lists{})
		case !on.idle: // the command would end the throttle of the other partitions
			tflog.Warn(ctx, "ended reassignments are still throttled", map[string]any{"topic": name, "error": err.Error()})
		default:
			warnings = append(warnings, fmt.Sprintf("The throttled replicas of topic %q could not be removed: %v. The next plan shows them as reassignment_pending, and apply tries again. To remove them yourself when no reassignment needs them:\n\n  %s",
				name, err, removeConfigs("topics", name, listKeys[:])))
		}
	}
	if len(removed) > 0 {
		t.awaitEntriesRemoved(ctx, removed)
	}
	return warnings
}

// awaitEntriesRemoved only logs if it takes too long.
func (t *Throttler) awaitEntriesRemoved(ctx context.Context, removed map[string]lists) {
	ctx, cancel := context.WithTimeout(ctx, removeTimeout)
	defer cancel()
	cluster, err := t.kafka.Cluster(ctx)
	ids := cluster.BrokerIDs()
	errs := make([]error, len(ids))
	kafkaapi.EachBroker(ids, func(i int, id int32) {
		errs[i] = await(ctx, fmt.Sprintf("broker %d to remove throttled replicas", id), func() (bool, error) {
			for name, found := range readLists(ctx, t.kafka, keysOf(removed), &id) {
				if found.without(removed[name]).size() < found.size() {
					return false, nil
				}
			}
			return true, nil
		})
	})
	if err = errors.Join(err, errors.Join(errs...)); err != nil {
		tflog.Info(ctx, "brokers still show throttled replicas that were removed", map[string]any{"error": err.Error()})
	}
}

// releaseRates removes the rates of brokers unless reassignments of others need them.
func (t *Throttler) releaseRates(ctx context.Context, ids []int32, needed, waiting []Move) (warnings []string, err error) {
	if deadline, ok := ctx.Deadline(); ok { // half of the time is for the entries
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Until(deadline)/2)
		defer cancel()
	}
	others, err := t.neededByOthers(ctx, needed)
	if err != nil {
		return nil, err
	}
	var stay []int32
	var commands []string
	for _, id := range ids {
		isAwaited := func(m Move) bool { return slices.Contains(entriesOf(m).brokers(), id) }
		if others[id] != "" && !slices.ContainsFunc(waiting, isAwaited) {
			stay, commands = append(stay, id), append(commands, removeRates(id, rateKeys[:]))
			delete(t.brokers, id)
		}
	}
	if len(stay) > 0 {
		warnings = append(warnings, fmt.Sprintf("The replication throttle rates of brokers %s stay, because reassignments of other tools need them, for example of topic %q. "+
			"Another apply with the same throttle_bytes_per_second removes them when its reassignments have ended. If they are still there then, remove them from each broker yourself:\n\n  %s",
			display.IDs(stay), others[stay[0]], strings.Join(commands, "\n  ")))
	}
	ids = placement.Added(keysOf(others), ids)
	removed, texts := make([][sides]int64, len(ids)), make([][]string, len(ids))
	kafkaapi.EachBroker(ids, func(i int, id int32) { removed[i], texts[i] = releaseRatesOf(ctx, t.kafka, id, t.brokers[id]) })
	t.restoreRates(ctx, ids, removed, needed)
	return append(warnings, slices.Concat(texts...)...), nil
}

// restoreRates sets rates again if another apply that relies on them has begun to move replicas
// while they were removed: it may have read them just before.
func (t *Throttler) restoreRates(ctx context.Context, ids []int32, removed [][sides]int64, needed []Move) {
	if !slices.ContainsFunc(removed, func(r [sides]int64) bool { return r != [sides]int64{} }) {
		return
	}
	others, err := t.neededByOthers(ctx, needed)
	var alterations []kafkaapi.Alteration
	for i, id := range ids {
		if others[id] != "" {
			alterations = append(alterations, setRates(id, removed[i]))
		}
	}
	for _, result := range t.kafka.AlterConfigs(ctx, alterations, false) {
		err = errors.Join(err, result.Err)
	}
	if err != nil {
		tflog.Warn(ctx, "another apply may need throttle rates that were removed", map[string]any{"error": err.Error()})
	}
}

// releaseRatesOf removes a broker's rates and returns them. A rate that has changed since it was set
// belongs to others and stays.
func releaseRatesOf(ctx context.Context, kafka Kafka, id int32, b *broker) (removed [sides]int64, warnings []string) {
	found, errs := readRates(ctx, kafka, []int32{id})
	a := kafkaapi.Alteration{Entity: kafkaapi.BrokerEntity(id)}
	for side, r := range found[0] {
		switch value := b.owned[side]; {
		case value == 0 || !r.set:
		case r.value >= 0 && r.value != value:
			warnings = append(warnings, fmt.Sprintf("The %s of broker %d is %s, but this apply had set %s. It stays, because another tool or apply has changed it. To remove it when no reassignment needs it:\n\n  %s",
				rateKeys[side], id, Speed(r.value), Speed(value), removeRates(id, rateKeys[side:side+1])))
		default:
			a.Delete = append(a.Delete, rateKeys[side])
			removed[side] = value
		}
	}
	err := errs[0]
	if err == nil && len(a.Delete) > 0 {
		err = kafka.AlterConfigs(ctx, []kafkaapi.Alteration{a}, false)[0].Err
	}
	if err != nil {
		b.stuck, b.unresponsive = true, time.Now()
		return [sides]int64{}, []string{fmt.Sprintf("The replication throttle rates of broker %d could not be removed: %v. Without throttled replicas they have no effect. "+
			"The next apply that moves replicas of this broker removes them. To remove them yourself when no reassignment needs them:\n\n  %s", id, err, removeRates(id, keysWith(b.owned)))}
	}
	b.owned, b.stuck = [sides]int64{}, false
	if len(a.Delete) > 0 && !awaitRatesRemoved(ctx, kafka, id, removed) {
		b.removed = removed
	}
	return removed, warnings
}

// awaitRatesRemoved reports whether the broker has shown the removal in time.
func awaitRatesRemoved(ctx context.Context, kafka Kafka, id int32, removed [sides]int64) bool {
	ctx, cancel := context.WithTimeout(ctx, removeTimeout)
	defer cancel()
	err := await(ctx, fmt.Sprintf("broker %d to remove its throttle rates", id), func() (bool, error) {
		found, errs := readRates(ctx, kafka, []int32{id})
		return !slices.ContainsFunc([]int{leader, follower}, func(side int) bool { return removed[side] != 0 && found[0][side].set }), errs[0]
	})
	if err != nil {
		tflog.Info(ctx, "broker still shows throttle rates that were removed", map[string]any{"broker": id, "error": err.Error()})
	}
	return err == nil
}

// neededByOthers returns the brokers whose rates reassignments of other tools need at the moment,
// each with the name of one such topic. own are the reassignments of this apply.
func (t *Throttler) neededByOthers(ctx context.Context, own []Move) (map[int32]string, error) {
	reassignments, err := t.kafka.AllReassignments(ctx)
	if err != nil && !errors.Is(err, kafkaapi.ErrUnsupported) {
		return nil, fmt.Errorf("the reassignments of other tools: %w", err)
	}
	for _, m := range own {
		if !m.IsForeign {
			delete(reassignments[m.Topic], m.Partition)
		}
	}
	return throttledBrokers(readLists(ctx, t.kafka, keysOf(reassignments), nil), reassignments), nil
}

// throttledBrokers returns the brokers on which a reassigned partition is throttled, each with its
// topic. If the lists are not known in detail, every broker of the reassignment counts.
func throttledBrokers(found map[string]foundLists, reassignments map[string]map[int32]kafkaapi.Reassignment) map[int32]string {
	needed := map[int32]string{}
	for _, name := range keysOf(reassignments) {
		l := found[name]
		// With ZooKeeper, the controller lists the reassignments of a deleted topic until all its replicas are gone.
		if errors.Is(l.err, kafkaapi.ErrUnknownTopic) {
			continue
		}
		for partition, reassignment := range reassignments[name] {
			// An entry can remain of a cancelled reassignment to another broker.
			ids := l.where(func(r replica) bool {
				return r.partition == partition && slices.Contains(reassignment.Replicas, r.broker)
			}).brokers()
			if l.hasEvery() || l.err != nil && !errors.Is(l.err, errNoLists) {
				ids = reassignment.Replicas
			}
			for _, id := range ids {
				if needed[id] == "" {
					needed[id] = name
				}
			}
		}
	}
	return needed
}

// removeConfigs returns the command that removes configs. Messages indent it, so that Terraform does not wrap it.
func removeConfigs(entityType, name string, keys []string) string {
	return fmt.Sprintf("kafka-configs.sh --bootstrap-server HOST:PORT --alter --entity-type %s --entity-name %s --delete-config %s", entityType, name, strings.Join(keys, ","))
}

func removeRates(id int32, keys []string) string {
	return removeConfigs("brokers", fmt.Sprint(id), keys)
}

// RemoveCommands returns the commands that remove the rates, one for each broker.
func (r Rates) RemoveCommands() (commands []string) {
	for _, id := range keysOf(r) {
		if keys := keysWith(r[id]); len(keys) > 0 {
			commands = append(commands, removeRates(id, keys))
		}
	}
	return commands
}

// keysWith returns the keys of the sides that have a rate.
func keysWith(rates [sides]int64) []string {
	var keys []string
	for side, value := range rates {
		if value != 0 {
			keys = append(keys, rateKeys[side])
		}
	}
	return keys
}
