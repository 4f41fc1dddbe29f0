// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// Shortfall is a goal that a [ClusterPlan] misses.
type Shortfall struct {
	Kind ShortfallKind
	// Brokers are the ids of the brokers that miss the goal, ascending.
	Brokers []int32
	// Reasons has at least one entry, in the order of the constants.
	Reasons []Reason
}

// ShortfallKind is a goal of [PlanCluster].
type ShortfallKind int

const (
	// NotEmptied means that brokers that are not listed keep replicas.
	NotEmptied ShortfallKind = iota + 1
	// NotDemoted means that demoted brokers stay the preferred leaders of partitions that have
	// another healthy replica.
	NotDemoted
	// AlmostFull means that replicas fill more than FillLimit of the capacity of brokers.
	AlmostFull
	// UnevenBytes means that the bytes of brokers are outside the tolerance.
	UnevenBytes
	// UnevenLeaders means that the numbers of preferred leaders of brokers are outside the tolerance.
	UnevenLeaders
	// TooFewRacks means that partitions stay on fewer racks than they could be on. The brokers are
	// those of the missing racks, which have no room.
	TooFewRacks
)

// Reason is a cause of a [Shortfall].
type Reason int

const (
	// ByBudget means that the copies are limited by MaxBytes. The next plan continues.
	ByBudget Reason = iota + 1
	// ByOversize means that a partition, or another step that cannot be split, is larger than MaxBytes.
	ByOversize
	// ByKeep means that topics have Keep.
	ByKeep
	// ByCordon means that lists have a cordoned broker.
	ByCordon
	// ByMoving means that partitions have a reassignment in progress.
	ByMoving
	// ByHealth means that partitions have unhealthy replicas.
	ByHealth
	// ByUnknownSize means that the size of partitions is unknown.
	ByUnknownSize
	// ByRacks means that partitions have to stay spread over the racks.
	ByRacks
	// ByReplicationFactor means that the brokers with room already have a replica of the partitions.
	ByReplicationFactor
	// ByLargePartitions means that partitions are too large or too few for the tolerance.
	ByLargePartitions
	// ByDemotion means that the other replicas of partitions are on demoted brokers.
	ByDemotion
	// ByTotalSize means that the brokers have too little capacity, even if they are filled evenly.
	ByTotalSize
	// ByTolerance means that a broker is almost full although its bytes are within the tolerance.
	ByTolerance
	// ByRoom means that the brokers that should get replicas have no [Room] for them.
	ByRoom
	// ByMissingRack means that brokers without a rack get no replicas and keep theirs.
	ByMissingRack
	// ByUnknownCapacity means that moves help only with some of the capacities that the brokers may have.
	ByUnknownCapacity
)

var shortfallTexts = map[ShortfallKind]string{
	NotEmptied:    "Replicas remain on %s.",
	NotDemoted:    "Preferred leaders remain on demoted %s.",
	AlmostFull:    "Replicas fill more than " + strconv.Itoa(FillLimit) + " %% of the capacity of %s.",
	UnevenBytes:   "The bytes of %s are outside the tolerance.",
	UnevenLeaders: "The preferred leaders of %s are outside the tolerance.",
	TooFewRacks:   "Partitions stay on too few racks, because they get no replica on %s.",
}

var reasonTexts = map[Reason]string{
	ByBudget:            "max_bytes limits the copies of one apply. Apply again to continue.",
	ByOversize:          "The next move needs more than max_bytes. Raise max_bytes.",
	ByKeep:              "Topics that match keep do not change. Take them out of keep.",
	ByCordon:            "Partitions with a replica on a cordoned broker do not change. Remove the cordon, or empty that broker.",
	ByMoving:            "Partitions that are being reassigned keep their target. Apply again when they have arrived.",
	ByHealth:            "Partitions have replicas that are offline or out of sync. Apply again when they are in sync.",
	ByUnknownSize:       "Partitions of unknown size do not move. Start their brokers, or grant DESCRIBE on the cluster.",
	ByRacks:             "Partitions stay spread over the racks. Give each rack the same capacity, or raise tolerance.",
	ByReplicationFactor: "The brokers with room already have a replica of the partitions. Add a broker, or raise tolerance.",
	ByTolerance:         "The bytes are within the tolerance, so no replica moves. Lower tolerance.",
	ByLargePartitions:   "The partitions are too large or too few for a more even result. Raise tolerance.",
	ByDemotion:          "No replica moves because a broker is demoted. Take the broker out of demoted when it is back.",
	ByTotalSize:         "The brokers are too small for their replicas. Add disks or brokers, or delete data.",
	ByRoom:              "More replicas would fill a volume above " + strconv.Itoa(FillLimit) + " %. Add disks or brokers, or delete data.",
	ByMissingRack:       "A broker without a rack gets no replicas and keeps its own, while others have racks. Set its broker.rack.",
	ByUnknownCapacity:   "Empty log directories of equal size may be one disk or several, so the shares are uncertain. Set capacity.",
}

// String returns the reason and the thing to do, in full sentences with the names of the options.
func (r Reason) String() string { return reasonTexts[r] }

// String returns the missed goal and its reasons in full sentences.
func (s Shortfall) String() string {
	brokers := "brokers " + display.IDs(s.Brokers)
	if len(s.Brokers) == 1 {
		brokers = fmt.Sprint("broker ", s.Brokers[0])
	}

	sentences := []string{fmt.Sprintf(shortfallTexts[s.Kind], brokers)}
	for _, reason := range s.Reasons {
		sentences = append(sentences, reason.String())
	}
	return strings.Join(sentences, " ")
}

// MissingCapacityError means that Options.Capacity has some of the brokers that accept replicas,
// but no positive size for others.
type MissingCapacityError struct {
	// Brokers are the ids of the others, ascending.
	Brokers []int32
}

func (e *MissingCapacityError) Error() string {
	return fmt.Sprintf("capacity has no size for the brokers %s; add them, or remove capacity", display.IDs(e.Brokers))
}
