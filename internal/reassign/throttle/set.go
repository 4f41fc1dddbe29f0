// SPDX-License-Identifier: MPL-2.0

package throttle

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
)

// errUnusable reports that the configured throttle cannot be set on a topic or broker, so the
// partitions that need it must not be moved.
func errUnusable(on kafkaapi.Entity, err error) error {
	advice := "apply again"
	if rejected, ok := errors.AsType[*kafkaapi.Error](err); ok {
		switch {
		case rejected.Permission != "":
			advice = "grant " + rejected.Permission
		case errors.Is(err, kafkaapi.ErrInvalidConfig) && slices.Contains(listKeys[:], rejected.Key): // the list is too long
			advice = "set wait_for_completion = true, so that fewer partitions are moved at the same time"
		}
	}
	return fmt.Errorf("throttle_bytes_per_second cannot be used here: on %s, %w. Partitions are not moved without their throttle. Either %s, or remove throttle_bytes_per_second from the provider block to move them without a limit",
		on, err, advice)
}

// isUnsupported returns whether the cluster has no replication throttle: it describes no such configs,
// or does not know them when they are written.
func isUnsupported(err error) bool {
	var rejected *kafkaapi.Error
	return errors.Is(err, errNoLists) || errors.Is(err, kafkaapi.ErrUnsupported) ||
		errors.As(err, &rejected) && rejected.Key != "" && strings.HasPrefix(rejected.Message, "Unknown ")
}

// setting is one call of Set.
type setting struct {
	*Throttler
	// moves are those that have not failed.
	moves []Move
	found map[string]foundLists
	// resumed are brokers of reassignments that a killed apply began under a throttle.
	resumed map[int32]bool
	// rated are the brokers that have got their rates, ascending. unchanged are those of them that
	// already had them.
	rated     []int32
	unchanged map[int32]bool
	failed    map[string]map[int32]error
	warnings  []string
}

// Set throttles reassignments: it sets entries first, then rates, and reads both back. That takes one
// request per hundred topics for the entries and one per broker for the rates. Call it before
// reassignments are submitted, and once for those that are in progress already.
//
// It adds to existing lists and never narrows a "*". A partition that cannot be throttled is
// returned with the reason and must not be submitted; the next Release removes the part that was
// already set. Brokers that do not respond are left out with a warning. If the cluster has no
// replication throttle, reassignments go on without it, with a warning.
func (t *Throttler) Set(ctx context.Context, moves []Move) (failed map[string]map[int32]error, warnings []string) {
	s := &setting{Throttler: t, resumed: map[int32]bool{}, unchanged: map[int32]bool{}}
	var names []string
	for _, m := range moves {
		if len(m.Adding()) > 0 && !m.IsForeign && (t.configured > 0 || m.InFlight) {
			s.moves, names = append(s.moves, m), append(names, m.Topic)
		}
	}
	if len(s.moves) == 0 {
		return nil, nil
	}
	for _, m := range s.moves {
		for _, id := range slices.Concat(m.From, m.To) {
			t.broker(id).unrated = false
		}
	}

	slices.Sort(names)
	s.found = readLists(ctx, t.kafka, slices.Compact(names), nil)
	s.adoptEntries()
	if t.configured > 0 {
		s.setEntries(ctx)
		s.setRates(ctx)
		s.confirm(ctx)
	}
	return s.failed, t.warnOnce(s.warnings)
}

// fail drops the reassignments that need the throttle of a topic or broker. If the cluster has no
// throttle at all, they go on without one instead: such platforms limit copies by other means. They
// also go on if a broker does not respond.
func (s *setting) fail(on kafkaapi.Entity, err error) {
	unsupported := isUnsupported(err)
	id, isBroker := on.BrokerID()
	switch {
	case isBroker && errors.Is(err, kafkaapi.ErrBrokerUnavailable):
		s.broker(id).unresponsive = time.Now()
		s.warnings = append(s.warnings, fmt.Sprintf("Broker %d does not respond, so its replication throttle is not set: %v. A broker that is down copies nothing. "+
			"If it comes back after the apply and before the reassignments have ended, it copies as fast as it can.", id, err))
		return
	case unsupported && !s.warnedUnsupported:
		s.warnedUnsupported = true
		s.warnings = append(s.warnings, fmt.Sprintf("Reassignments are not throttled, because this cluster does not support it: %v. "+
			"Limit the copy rate with the tools of your platform, and remove throttle_bytes_per_second from the provider block.", err))
	}
	s.moves = slices.DeleteFunc(s.moves, func(m Move) bool {
		if on != kafkaapi.Topic(m.Topic) && (!isBroker || !slices.Contains(entriesOf(m).brokers(), id)) {
			return false
		}
		if unsupported {
			return true
		}
		s.failed = kafkaapi.SetPartition(s.failed, m.Topic, m.Partition, errUnusable(on, err))
		return true
	})
}

// adoptEntries takes over existing entries of the partitions, whoever has set them: they have no use
// after the reassignment.
func (s *setting) adoptEntries() {
	var inFlight map[string]map[int32]bool
	for _, m := range s.moves {
		inFlight = kafkaapi.SetPartition(inFlight, m.Topic, m.Partition, m.InFlight)
	}
	for name, partitions := range inFlight {
		on := s.topic(name)
		existing := on.current(s.found[name].lists).where(func(r replica) bool { _, moves := partitions[r.partition]; return moves })
		on.addOwned(existing)
		for _, id := range existing.where(func(r replica) bool { return partitions[r.partition] && !on.noted }).without(on.written).brokers() {
			s.resumed[id] = true
		}
	}
}

// setEntries adds the missing entries to the lists.
func (s *setting) setEntries(ctx context.Context) {
	var alterations []kafkaapi.Alteration
	wanted := s.entries()
	for name, add := range wanted {
		if err := s.found[name].err; err != nil {
			s.fail(kafkaapi.Topic(name), err)
			continue
		}
		on := s.topic(name)
		on.addOwned(on.current(s.found[name].lists).missing(add))
		for _, id := range add.brokers() {
			on.brokers[id] = true // it gets rates even if a "*" covers its entries
		}
		alterations = append(alterations, on.change(name, s.found[name].lists, add, lists{}))
	}
	for _, result := range s.kafka.AlterConfigs(ctx, alterations, false) {
		if result.Err != nil {
			s.fail(result.Entity, result.Err)
			continue
		}
		on, add := s.topic(result.Entity.Name), wanted[result.Entity.Name]
		on.wrote(lists{}, add.without(add.without(on.owned))) // an entry that a "*" covers is not owned
	}
}

// entries returns the entries that the reassignments need, by topic.
func (s *setting) entries() map[string]lists {
	all := map[string]lists{}
	for _, m := range s.moves {
		of := all[m.Topic]
		for side, entries := range entriesOf(m) {
			of[side] = append(of[side], entries...)
		}
		all[m.Topic] = of
	}
	return all
}

// setRates sets both rates on the brokers that copy data, respond, and do not have them yet.
func (s *setting) setRates(ctx context.Context) {
	var ids []int32
	for _, entries := range s.entries() {
		ids = append(ids, entries.brokers()...)
	}
	slices.Sort(ids)
	ids = slices.DeleteFunc(slices.Compact(ids), func(id int32) bool { return s.broker(id).isUnresponsive() })
	var alterations []kafkaapi.Alteration
	found, errs := readRates(ctx, s.kafka, ids)
	s.leaveRatesOfOthers(ctx, s.resumed, ids, found, s.moves)
	for i, id := range ids {
		if errs[i] != nil { // the account of the rates from earlier reassignments stays
			s.fail(kafkaapi.BrokerEntity(id), errs[i])
			continue
		}
		current := s.broker(id).current(found[i])
		s.warnOfRates(id, current)
		var change [sides]int64
		for side, r := range current {
			owned := &s.broker(id).owned[side]
			change[side], *owned = r.decide(s.configured, *owned, s.resumed[id])
		}
		s.unchanged[id] = change == [sides]int64{}
		alterations = append(alterations, setRates(id, change))
	}
	for _, result := range s.kafka.AlterConfigs(ctx, alterations, false) {
		if result.Err != nil { // the rates stay in the account, because the write may have succeeded
			s.fail(result.Entity, result.Err)
		} else if id, is := result.Entity.BrokerID(); is {
			s.rated = append(s.rated, id)
			s.broker(id).removed = [sides]int64{}
		}
	}
}

// warnOfRates warns, once for each broker, of rates that belong to others, and of those that are
// taken for an earlier apply's.
func (s *setting) warnOfRates(id int32, found [sides]rate) {
	for side, r := range found {
		noted := s.broker(id).owned[side]
		switch set, owned := r.decide(s.configured, noted, s.resumed[id]); {
		case owned == 0:
			s.warnings = append(s.warnings, fmt.Sprintf("Broker %d already has a %s of %s. It is used instead of throttle_bytes_per_second, and stays.",
				id, rateKeys[side], Speed(r.value)))
			return
		case set != 0 && r.set && r.value != noted:
			s.warnings = append(s.warnings, resumedText(id, side, r.value, set))
			return
		}
	}
}

const (
	// Brokers show a write within milliseconds. Kafka 3.9 and 4.0 sometimes need half a second.
	firstPause = 2 * time.Millisecond
	lastPause  = 250 * time.Millisecond
	// setTimeout and removeTimeout are how long to wait for brokers to show a change.
	setTimeout    = 15 * time.Second
	removeTimeout = 5 * time.Second
)

// confirm waits until each broker shows the entries and its own rates. It includes the brokers whose
// reassignments have failed since: Release removes only the rates that a broker shows.
func (s *setting) confirm(ctx context.Context) {
	wanted, ids := s.entries(), s.rated
	errs := make([]error, len(ids))
	kafkaapi.EachBroker(ids, func(i int, id int32) {
		if errs[i] = awaitEntries(ctx, s.kafka, id, wanted); errs[i] == nil {
			errs[i] = awaitRates(ctx, s.kafka, id, s.brokers[id].owned, s.unchanged[id])
		}
	})
	for i, id := range ids {
		if errs[i] != nil {
			s.fail(kafkaapi.BrokerEntity(id), errs[i])
		}
	}
}

// awaitEntries waits until a broker shows the entries.
func awaitEntries(ctx context.Context, kafka Kafka, id int32, wanted map[string]lists) error {
	return await(ctx, fmt.Sprintf("broker %d to show the throttled replicas", id), func() (bool, error) {
		for name, found := range readLists(ctx, kafka, keysOf(wanted), &id) {
			switch {
			case errors.Is(found.err, kafkaapi.ErrUnknownTopic): // a new topic, or a deleted one, whose submission fails
				return false, nil
			case found.err != nil:
				return false, found.err
			case found.missing(wanted[name]).size() > 0:
				return false, nil
			}
		}
		return true, nil
	})
}

// awaitRates waits until a broker shows the rates, of which 0 means any. If they were unchanged and
// are gone now, another apply has just removed them because it took them for its own. Then they are
// set again, once.
func awaitRates(ctx context.Context, kafka Kafka, id int32, wanted [sides]int64, unchanged bool) error {
	if wanted == [sides]int64{} {
		return nil
	}
	return await(ctx, fmt.Sprintf("broker %d to show its throttle rates", id), func() (bool, error) {
		found, errs := readRates(ctx, kafka, []int32{id})
		missing := wanted
		for side, r := range found[0] {
			if r.mayBe(wanted[side]) {
				missing[side] = 0
			}
		}
		err := errs[0]
		if err == nil && unchanged && missing != [sides]int64{} {
			unchanged = false
			err = kafka.AlterConfigs(ctx, []kafkaapi.Alteration{setRates(id, missing)}, false)[0].Err
		}
		return missing == [sides]int64{}, err
	})
}

// await polls until done returns true or an error. After setTimeout or at the end of the context, the error says why
// it has waited. setTimeout ends no request of done, so a slow broker has its whole request timeout.
func await(ctx context.Context, what string, done func() (bool, error)) error {
	ctx, cancel := context.WithTimeout(ctx, setTimeout)
	defer cancel()

	err := poll.Until(ctx, firstPause, lastPause, done)
	if err != nil && ctx.Err() != nil {
		return fmt.Errorf("waiting for %s: %w", what, context.Cause(ctx))
	}
	return err
}
