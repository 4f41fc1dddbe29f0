// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// ProblemKind is a rule that an assignment can break.
type ProblemKind int

const (
	// NoPartitions means that the assignment is empty.
	NoPartitions ProblemKind = iota + 1
	// NoReplicas means that a partition has an empty list.
	NoReplicas
	// InvalidBroker means that a broker id is negative.
	InvalidBroker
	// DuplicateReplica means that a partition lists a broker more than once.
	DuplicateReplica
	// UnknownBroker means that the cluster has no broker with this id.
	UnknownBroker
	// FewerRacks means that the replicas of a partition are on fewer racks than they could be.
	FewerRacks
	// UnevenReplicationFactor means that partitions have different numbers of replicas.
	UnevenReplicationFactor
)

// WholeTopic is the partition of problems that concern the whole topic.
const WholeTopic = -1

// Problem is something wrong with an assignment.
type Problem struct {
	Kind ProblemKind
	// Partition may be [WholeTopic].
	Partition int
	// Summary names the problem in a few words, without a full stop. Detail explains it in full
	// sentences.
	Summary, Detail string
}

// String returns the summary and the detail.
func (p Problem) String() string { return p.Summary + ". " + p.Detail }

// Check returns all problems of an assignment, by partition, and then those of the whole topic. The
// racks of a partition are checked only if nothing else is wrong with it.
func Check(a Assignment, brokers []Broker) []Problem {
	if len(a) == 0 {
		return []Problem{{NoPartitions, WholeTopic, "The assignment is empty", "A topic has at least one partition."}}
	}
	racks := rackOf(brokers)
	allRacks := countRacks(idsOf(brokers), racks)
	var problems []Problem
	for p, replicas := range a {
		wrong := slices.Concat(CheckReplicas(p, replicas), unknownBrokers(p, replicas, racks))
		problems = append(problems, wrong...)
		if is, can := countRacks(replicas, racks), min(len(replicas), allRacks); len(wrong) == 0 && is < can {
			problems = append(problems, Problem{FewerRacks, p, fewerRacks,
				fmt.Sprintf("Partition %d is on %s, although %s can be on %d.", p, display.Count(is, "rack"), display.Count(len(replicas), "replica"), can)})
		}
	}
	return append(problems, unevenReplicas(a)...)
}

// CheckReplicas returns the problems of one partition that do not depend on the cluster.
func CheckReplicas(partition int, replicas []int32) []Problem {
	if len(replicas) == 0 {
		return []Problem{{NoReplicas, partition, fmt.Sprintf("Partition %d has no replicas", partition), "A partition has at least one replica."}}
	}
	var problems []Problem
	seen := map[int32]int{}
	for _, id := range replicas {
		seen[id]++
		switch {
		case seen[id] == 2:
			problems = append(problems, Problem{DuplicateReplica, partition, fmt.Sprintf("Broker %d is listed twice", id),
				fmt.Sprintf("Partition %d can have only one replica on each broker.", partition)})
		case seen[id] == 1 && id < 0:
			problems = append(problems, Problem{InvalidBroker, partition, fmt.Sprintf("Broker id %d is invalid", id),
				fmt.Sprintf("Partition %d lists it, but a broker id is a number from 0 up.", partition)})
		}
	}
	return problems
}

// CheckChange returns the problems that a change adds: replicas added on unknown brokers, partitions
// that get more replicas and yet fewer racks than now, and a new difference between the partitions'
// numbers of replicas. allowed are the brokers that may hold replicas, nil for all.
func CheckChange(before, after Assignment, brokers []Broker, allowed []int32) []Problem {
	racks := rackOf(brokers)
	candidates := slices.DeleteFunc(idsOf(brokers), func(id int32) bool { return !Target{Allowed: allowed}.allows(id) })
	allRacks := countRacks(candidates, racks)
	var problems []Problem
	uneven := false
	for p, replicas := range after {
		old := before.Replicas(p)
		added := Added(old, replicas)
		problems = append(problems, unknownBrokers(p, added, racks)...)
		was, will, can := countRacks(old, racks), countRacks(replicas, racks), min(len(replicas), allRacks)
		if len(added) > 0 && will < was && will < can {
			problems = append(problems, Problem{FewerRacks, p, fewerRacks,
				fmt.Sprintf("Partition %d is on %s now and would be on %d, although %s can be on %d. If a rack fails, more replicas are lost.",
					p, display.Count(was, "rack"), will, display.Count(len(replicas), "replica"), can)})
		}
		// A new partition may have as many replicas as any other has.
		likeOthers := len(old) == 0 && slices.ContainsFunc(before, func(other []int32) bool { return len(other) == len(replicas) })
		uneven = uneven || len(old) != len(replicas) && !likeOthers
	}
	if uneven {
		problems = append(problems, unevenReplicas(after)...)
	}
	return problems
}

const fewerRacks = "Replicas are on fewer racks than possible"

func unknownBrokers(partition int, replicas []int32, racks map[int32]string) []Problem {
	var problems []Problem
	for i, id := range replicas {
		if _, known := racks[id]; known || id < 0 || slices.Contains(replicas[:i], id) {
			continue
		}
		problems = append(problems, Problem{UnknownBroker, partition, fmt.Sprintf("Broker %d does not exist", id),
			fmt.Sprintf("Partition %d lists it, but the cluster's brokers are %s. Use one of these, or start the broker first.",
				partition, display.IDs(slices.Sorted(maps.Keys(racks))))})
	}
	return problems
}

// unevenReplicas returns a problem if partitions have different numbers of replicas.
func unevenReplicas(a Assignment) []Problem {
	partitions := map[int][]int{}
	for p, replicas := range a {
		if len(replicas) > 0 {
			partitions[len(replicas)] = append(partitions[len(replicas)], p)
		}
	}
	if len(partitions) < 2 {
		return nil
	}
	var groups []string
	for _, n := range slices.Sorted(maps.Keys(partitions)) {
		groups = append(groups, fmt.Sprintf("%s: partitions %s", display.Count(n, "replica"), display.IDs(partitions[n])))
	}
	return []Problem{{UnevenReplicationFactor, WholeTopic, "Partitions have different numbers of replicas", strings.Join(groups, "; ") + "."}}
}

// rackOf returns the rack of each broker.
func rackOf(brokers []Broker) map[int32]string {
	racks := make(map[int32]string, len(brokers))
	for _, b := range brokers {
		racks[b.ID] = b.Rack
	}
	return racks
}

// countRacks returns the number of racks of the replicas. All brokers without a rack count as one
// rack.
func countRacks(replicas []int32, racks map[int32]string) int {
	seen := map[string]bool{}
	for _, id := range replicas {
		seen[racks[id]] = true
	}
	return len(seen)
}

// WithoutRack returns the ids of the brokers that have no rack, ascending.
func WithoutRack(brokers []Broker) []int32 {
	var out []int32
	for _, b := range brokers {
		if b.Rack == "" {
			out = append(out, b.ID)
		}
	}
	slices.Sort(out)
	return out
}

// Cost is the work of changing one assignment into another.
type Cost struct {
	// Changes are the partitions whose replicas or their order change, new partitions included.
	Changes []PartitionChange
	// Replicas is the number of replicas to copy, and Bytes their size. New partitions are empty.
	Replicas int
	Bytes    int64
	// Leaders is the number of existing partitions whose preferred leader changes.
	Leaders int
	// Brokers are all brokers of both assignments, by id.
	Brokers []BrokerCost
}

// PartitionChange is the change of one partition. Before is nil if the partition is new.
type PartitionChange struct {
	Partition     int
	Before, After []int32
}

// BrokerCost is the part of one broker in a change.
type BrokerCost struct {
	ID int32
	// ReplicasIn is the number of replicas that are copied to the broker.
	ReplicasIn                    int
	ReplicasBefore, ReplicasAfter int
	// Leaders are counted as preferred leaders.
	LeadersBefore, LeadersAfter int
}

// CostOf returns the cost of changing one assignment into another. sizes are the bytes of one
// replica of each partition. A size that is negative or missing adds no bytes.
func CostOf(before, after Assignment, sizes []int64) Cost {
	var total Cost
	brokers := map[int32]*BrokerCost{}
	broker := func(id int32) *BrokerCost {
		if brokers[id] == nil {
			brokers[id] = &BrokerCost{ID: id}
		}
		return brokers[id]
	}
	for p := range max(len(before), len(after)) {
		was, will := before.Replicas(p), after.Replicas(p)
		for _, id := range was {
			broker(id).ReplicasBefore++
		}
		for _, id := range will {
			broker(id).ReplicasAfter++
		}
		if len(was) > 0 {
			broker(was[0]).LeadersBefore++
		}
		if len(will) > 0 {
			broker(will[0]).LeadersAfter++
		}
		if slices.Equal(was, will) {
			continue
		}
		total.Changes = append(total.Changes, PartitionChange{p, was, will})
		if len(was) == 0 || len(will) == 0 {
			continue
		}
		if was[0] != will[0] {
			total.Leaders++
		}
		added, size := Added(was, will), int64(0)
		if p < len(sizes) && sizes[p] >= 0 {
			size = sizes[p]
		}
		for _, id := range added {
			total.Replicas++
			total.Bytes += size
			broker(id).ReplicasIn++
		}
	}
	for _, id := range slices.Sorted(maps.Keys(brokers)) {
		total.Brokers = append(total.Brokers, *brokers[id])
	}
	return total
}

// Added returns the brokers that a list has and an earlier one has not, in the order of the list.
func Added[ID comparable](before, after []ID) []ID {
	return slices.DeleteFunc(slices.Clone(after), func(id ID) bool { return slices.Contains(before, id) })
}

// HasAny reports whether a list has one of the brokers.
func HasAny(list, brokers []int32) bool {
	return slices.ContainsFunc(list, func(id int32) bool { return slices.Contains(brokers, id) })
}

// SameSet reports whether two lists have the same brokers in any order.
func SameSet(a, b []int32) bool { return len(a) == len(b) && len(Added(a, b)) == 0 }
