// SPDX-License-Identifier: MPL-2.0

// Package placement assigns the replicas of a topic to brokers. The package is pure: its results
// depend on the arguments alone, not on the order of the brokers, and no argument is modified.
//
// # Files
//
//   - target.go: [Assignment], [Broker], [Target] (the requirements), and the errors.
//   - change.go: [Change], [Spread], [Rebalance] and [ReplaceBroker] compute an assignment.
//   - rebalancecluster.go: [RebalanceCluster], for all topics at once. steps.go runs the steps
//     below. partitions.go joins the topics and says which may change, loads.go counts
//     ([Loads]), gauge.go compares loads with their targets, level.go picks the pairs of brokers to
//     level, layout.go has the replicas that move, search.go finds one by its size, and room.go says
//     whether it fits.
//   - plan.go: [PlanCluster] adds each [Shortfall] (shortfall.go). explain.go finds
//     the reasons.
//   - demote.go: [Demote] takes the leaders from demoted brokers, whatever the sizes are.
//   - ledrates.go: [LeadersByRates] evens out the rates of the leaders in given lists, and
//     [LeaderShares] returns their aim.
//   - check.go: [Check], [CheckReplicas] and [CheckChange] return the problems of an assignment,
//     [CostOf] the copies that a change needs.
//   - health.go: [Copies.Judge] says whether a change costs a good copy, or cannot complete.
//   - cluster.go, keep.go, balancer.go, ties.go: the algorithm below Change, Spread and Rebalance.
//
// # How Change works
//
//  1. Keep (keep.go). Each partition keeps all replicas that may stay. The others become slots:
//     replicas on brokers that are not allowed, duplicates, replicas above the replication factor
//     and, with [RacksSpread], replicas that occupy the same rack while another rack has none. A
//     partition without slots is not changed. Of surplus replicas, the unhealthy ones go first, then those
//     that a reassignment is still adding.
//  2. Fill (balancer.go). Each slot goes to the rack with the fewest replicas of its partition, and
//     there to the broker with the fewest replicas of the topic.
//  3. Balance (balancer.go). If broker A has at least two more replicas than broker C, and slots
//     can move from A to C, directly or through other brokers (A to B, B to C), they do. The result
//     is the minimum of the sum of the squared loads: this is the cycle-cancelling algorithm for a
//     minimum-cost flow.
//  4. Break ties (ties.go). Many assignments are equally balanced. Change returns the first one in
//     the order of ranking (cluster.go), a hash of topic, partition and broker. The result
//     therefore does not depend on the steps before.
//
// A preferred leader that stays remains the preferred leader. For partitions that need a new one,
// steps 2 to 4 run once more and balance leaders instead of replicas. A fenced broker becomes the
// preferred leader only if there is no other. A new replica takes the place of the replaced one in
// the list, or the end.
//
// # Guarantees
//
//   - A broker has at most one replica of a partition. The replication factor and the allowed
//     brokers are as the target says and, with RacksSpread, the replicas are on min(replicas,
//     racks) racks. Otherwise the call returns an error.
//   - No assignment that satisfies the target needs fewer copies, given that a preferred leader
//     that may stay does stay. A partition that satisfies the target is returned as it is, and so
//     is the result of an earlier call.
//   - New replicas are on as many racks as the remaining replicas permit, and the replicas per rack
//     are as even as the sizes of the racks permit: four replicas on two racks are two and two.
//   - Among the assignments with the fewest copies, none is more even over the brokers. With
//     RacksSpread this is true for the given set of remaining replicas. A new assignment over racks
//     of equal size has at most one replica and one leader more on one broker than on another.
//     Racks come first: the only broker of a rack may have more replicas.
//   - A partly applied change has the same result. If some partitions have arrived, or if new
//     partitions exist with the first replicas of their target (or with all of them and the ones
//     that a larger replication factor adds), the same call returns the same assignment. This
//     requires the same target, brokers and racks included. It relies on each chain of moves being
//     possible. Two moves of one partition can exclude each other, and then the next best broker is
//     chosen; if that happened in only one of the two calls, the results would differ. The tests
//     have found no such assignment.
//   - Topics whose names differ in numbers (orders-1, orders-2) start at different brokers in turn,
//     so that many small topics are spread evenly. Other names start at random brokers: with n
//     topics per broker, expect the counts to vary by the square root of n.
//
// Rebalance returns an assignment that is equally even. It moves only the surplus of overloaded
// brokers if a direct move is possible, otherwise short chains. It does not search for the smallest
// number of moves.
//
// # How RebalanceCluster works
//
// [Rebalance] counts replicas, so it makes brokers even only for one topic with partitions of equal
// size. RebalanceCluster weighs them with their bytes. That is a bin-packing problem, for which it
// uses a greedy method. Each broker that accepts replicas has a share, by its capacity or equal to
// the others. The share applies to bytes, replicas and leaders, of the cluster and of each topic.
// A broker without the [Room] for its share has a smaller one, and the others divide the rest.
//
// The steps work on four types. A rebalancer has the facts that no step changes. A layout has the
// brokers of each partition, and a leadership the order of the lists. A gauge has one kind of load
// and its targets.
//
//  1. Replicas that cannot stay move, the largest first, each to a broker with room (repair.go).
//  2. If the bytes are outside the tolerance, replicas move from the fullest broker to the emptiest
//     (bytes.go). Moves that spread a topic come first, then moves of the size that also evens the
//     numbers of replicas, then exchanges of a large replica for a small one. If the tolerance needs
//     more, three rules fall in turn: that an exchange is cheap, that the numbers of replicas stay
//     even, and the limit of each topic. Small replicas then even out the counts (counts.go).
//  3. If no order of the lists gives leaders within the tolerance, small replicas move
//     (leadermoves.go). The bytes stay as even as they were.
//  4. If the result copies more than MaxBytes, only a part of it is taken (budget.go).
//  5. The order of the lists takes the leaders from demoted brokers, spreads those of each topic,
//     and evens their numbers and then their bytes (leaderorder.go, with the chains of leaders.go).
//     Without a copy of data or a demotion, a repair with the smallest partitions replaces that if it
//     is enough (leaderrepair.go). It exchanges no leaders for their bytes.
//  6. If the call has work by now, empty partitions even out the counts (counts.go, only with
//     NegligibleBytes).
//  7. If the call has work and knows rates, busy replicas move for a few more copies (ratemoves.go),
//     and busy partitions get other leaders (rateleaders.go). rates.go has the rates and runs both.
//     Each transfer is between two brokers, so with few busy partitions they can end far from the
//     best result. If a broker stays more than 2 % above its share, and 12 partitions have half of the
//     traffic, a search tries the combinations of those (busiest.go). The earlier steps then place the
//     other replicas (busyreplicas.go) or leaders (busyleaders.go) around them. That result counts
//     only if the busiest broker is less busy.
//
// Steps 2, 3 and 5 each repeat until they find no clearly better result, and none undoes an earlier
// one. Steps 2 and 3 do not depend on the order of the lists or on demotions. A second call therefore
// changes nothing, and a demotion copies nothing. Steps 6 and 7 end with another run of the earlier
// ones, so that a call without rates finds no work either.
//
// # Guarantees of RebalanceCluster
//
//   - A cluster whose bytes and leaders are within the tolerance copies only replicas that cannot stay.
//   - If no result is within the tolerance, replicas move only if that changes the load of a broker by
//     more than the tolerance. Small changes of the sizes therefore move nothing.
//   - Moves put at most its share of a topic's replicas on a broker, rounded up, plus one. The same
//     limit holds for leaders. Only racks, the tolerance and the brokers of the replicas come first.
//   - A list stays as it is if its topic is kept or if it is moving. A list with a cordoned broker
//     changes only to empty a broker, and then loses the cordoned one too.
//   - No broker gains more than Room.ToLimit, except by replicas that have to leave another broker.
//   - Room, NegligibleBytes, AvoidWithoutRack and rates move no replica in a cluster that has no
//     work without them. Rates raise the copied bytes by at most a fifth.
//   - Each change is [Safe], and its preferred leader is healthy.
//
// # Racks
//
// All brokers without a rack count as one rack. If no broker has a rack, there is one rack, which
// restricts nothing. A broker that only the current assignment names may be in any rack, so no replica
// moves because of it. With Options.AvoidWithoutRack, brokers without a rack get no new replicas.
//
// # Complexity
//
// With P partitions that have slots, R replicas each, and B brokers: counting the possible moves
// takes P·R·B steps and B² memory; breaking ties takes about B² steps for each slot. A
// partition without slots takes R steps.
package placement
