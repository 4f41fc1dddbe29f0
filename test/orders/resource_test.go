// SPDX-License-Identifier: MPL-2.0

package orders_test

import (
	"fmt"
	"strconv"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// kind says what a resource changes.
type kind int

const (
	ofConfigs kind = iota
	ofReplicas
	// ofBoth is the update of a kafka_topic. It writes its configs, and then moves.
	ofBoth
	// ofBalance is the create of a kafka_cluster_balance. It chooses its moves itself.
	ofBalance
)

// resource goes from one configuration to another.
type resource struct {
	kind   kind
	entity acctest.Entity
	// from and to are the configs. Each is nil if there is no configuration.
	from, to values
	// imported has the configs with which the state began. They differ from from if an operator has changed them since.
	imported values
	// stored has the configs that a refresh has stored between those two.
	stored values
	// moves has the declared replicas of each partition of the topic, which may be the present ones.
	moves moves
	// goal is the configuration of a balance.
	goal acctest.Values
	// isManaged says that the state has the present replicas.
	isManaged bool
	// waits is wait_for_completion.
	waits bool
	// isUnnamed says that the plan does not know the entity.
	isUnnamed bool

	state *acctest.Resource
	plan  *acctest.Plan
}

func (r *resource) isCreate() bool { return r.from == nil && !r.isManaged }

func (r *resource) writesConfigs() bool { return r.kind == ofConfigs || r.kind == ofBoth }

func (r *resource) movesReplicas() bool { return r.kind != ofConfigs }

func (r *resource) String() string {
	switch {
	case r.kind == ofBalance:
		return fmt.Sprintf("balance with %v", r.goal)
	case r.kind == ofBoth:
		return fmt.Sprintf("update of %s from %v to %v and %v", r.entity, r.from, r.to, r.moves)
	case r.kind == ofReplicas && r.isManaged:
		return fmt.Sprintf("update of an assignment to %v", r.moves)
	case r.kind == ofReplicas:
		return fmt.Sprintf("create of an assignment with %v", r.moves)
	case r.from == nil:
		return fmt.Sprintf("create of %s with %v", r.entity, r.to)
	case r.to == nil:
		return fmt.Sprintf("destroy of %s with %v", r.entity, r.from)
	default:
		return fmt.Sprintf("update of %s from %v (imported: %v, stored: %v) to %v", r.entity, r.from, r.imported, r.stored, r.to)
	}
}

func (r *resource) typeName() string {
	switch {
	case r.kind == ofBalance:
		return "kafka_cluster_balance"
	case r.kind == ofReplicas:
		return "kafka_topic_assignment"
	case r.kind == ofBoth:
		return "kafka_topic"
	case isTopic(r.entity):
		return "kafka_topic_config"
	default:
		return "kafka_broker_config"
	}
}

// block returns the configuration with some values.
func (r *resource) block(declared values, isUnnamed bool) acctest.Values {
	if r.kind == ofBalance {
		return r.goal
	}
	if r.writesConfigs() && declared == nil {
		return nil
	}

	block := r.names(isUnnamed)
	if r.writesConfigs() {
		named := map[string]string{}
		for c, value := range declared {
			named[c.nameAt(r.entity)] = value
		}
		block["config"] = named
	}

	if r.moves != nil {
		lists := acctest.Values{}
		for id, replicas := range r.moves {
			lists[fmt.Sprint(id.number)] = replicas
		}
		block["assignment"], block["wait_for_completion"] = lists, r.waits
	}
	return block
}

// names returns the attribute that names the entity.
func (r *resource) names(isUnnamed bool) acctest.Values {
	switch id, _ := strconv.Atoi(r.entity.Name); {
	case r.kind == ofBoth:
		return acctest.Values{"name": r.entity.Name}
	case r.entity == acctest.ClusterDefault:
		return acctest.Values{"cluster_default": true}
	case isTopic(r.entity) && isUnnamed:
		return acctest.Values{"topic": acctest.Unknown}
	case isTopic(r.entity):
		return acctest.Values{"topic": r.entity.Name}
	case isUnnamed:
		return acctest.Values{"broker_id": acctest.Unknown}
	default:
		return acctest.Values{"broker_id": id}
	}
}
