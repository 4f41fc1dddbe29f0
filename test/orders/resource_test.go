// SPDX-License-Identifier: MPL-2.0

package orders_test

import (
	"fmt"
	"strconv"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// resource goes from one configuration to another. Each is nil if there is none.
type resource struct {
	entity   acctest.Entity
	from, to values
	// isUnnamed says that the plan does not know the entity.
	isUnnamed bool

	state *acctest.Resource
	plan  *acctest.Plan
}

func (r *resource) String() string {
	switch {
	case r.from == nil:
		return fmt.Sprintf("create of %s with %v", r.entity, r.to)
	case r.to == nil:
		return fmt.Sprintf("destroy of %s with %v", r.entity, r.from)
	default:
		return fmt.Sprintf("update of %s from %v to %v", r.entity, r.from, r.to)
	}
}

func (r *resource) typeName() string {
	if isTopic(r.entity) {
		return "kafka_topic_config"
	}
	return "kafka_broker_config"
}

// block returns the configuration with some values.
func (r *resource) block(declared values, isUnnamed bool) acctest.Values {
	if declared == nil {
		return nil
	}

	named := map[string]string{}
	for c, value := range declared {
		named[c.nameAt(r.entity)] = value
	}
	block := acctest.Values{"config": named}

	switch id, _ := strconv.Atoi(r.entity.Name); {
	case r.entity == acctest.ClusterDefault:
		return block.With("cluster_default", true)
	case isTopic(r.entity) && isUnnamed:
		return block.With("topic", acctest.Unknown)
	case isTopic(r.entity):
		return block.With("topic", r.entity.Name)
	case isUnnamed:
		return block.With("broker_id", acctest.Unknown)
	default:
		return block.With("broker_id", id)
	}
}
