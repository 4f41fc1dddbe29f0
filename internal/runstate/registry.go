// SPDX-License-Identifier: MPL-2.0

package runstate

import (
	"fmt"
	"sync"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// Key identifies an object that resources manage. Keys are compared with ==, and String names the object in
// messages. Resources of different types that manage the same object use the same key.
type Key fmt.Stringer

// TopicKey identifies a topic by its name.
type TopicKey string

func (k TopicKey) String() string { return fmt.Sprintf("the topic %q", string(k)) }

// AssignmentKey identifies the replica assignment of a topic by the topic's name.
type AssignmentKey string

func (k AssignmentKey) String() string {
	return fmt.Sprintf("the replica assignment of topic %q", string(k))
}

// ConfigsKey identifies the configs of an entity.
type ConfigsKey kafkaapi.Entity

func (k ConfigsKey) String() string { return "the configs of " + kafkaapi.Entity(k).String() }

// Managed is the knowledge of a plan or apply about an object that resources manage.
type Managed struct {
	// WillBeDestroyed: a resource that has the object is planned to be destroyed.
	WillBeDestroyed bool
	// IsWritten: a resource has created or updated the object in this apply. For replicas, it has begun to.
	IsWritten bool
	// IsReset: the destroy of a resource has reset configs of the object in this apply.
	IsReset bool
	// IsReleased: this apply has destroyed a resource of the object, whether or not that has changed the object.
	IsReleased bool
	// ImportedBy are the types of the resources that have imported the object in this plan.
	ImportedBy []string
	// AddedKeys are the configs that the platform has set on a topic that this process has created.
	AddedKeys []string
	// LeftOverKeys are the configs that a deleted topic of its name has left on such a topic.
	LeftOverKeys []string

	// owners are the planned resources that declare it.
	owners []Owner
	// intent is that of the owner.
	intent Intent
	// holders are the planned resources that have it in state.
	holders []Owner
	// isDeleted: a resource has deleted it in this apply.
	isDeleted bool
	// refreshed are the types of the refreshed resources that have it in state.
	refreshed []string
	// balances, withBrokers and gains are the claims of BalanceKey.
	balances    []balanceClaim
	withBrokers []brokersClaim
	gains       []gainsClaim
	// isRebalanced: kafka_cluster_balance has moved the replicas of an AssignmentKey.
	isRebalanced bool
	// writing is full while a resource writes to it.
	writing chan struct{}
}

// IsOwned reports whether a resource of this plan or apply declares the object. The destroy of another
// resource must then leave it as it is.
func (m Managed) IsOwned() bool { return m.IsWritten || len(m.owners) > 0 }

// IsInState reports whether a resource that was refreshed or planned has the object in its state.
func (m Managed) IsInState() bool { return len(m.refreshed) > 0 || len(m.holders) > 0 }

// registry has the objects of a plan or apply. The zero value is empty.
type registry struct {
	mu      sync.Mutex
	objects map[Key]*Managed
}

// change calls a function with the data of an object. Concurrent calls wait for each other.
func (r *registry) change(key Key, change func(m *Managed)) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if r.objects == nil {
		r.objects = map[Key]*Managed{}
	}
	if r.objects[key] == nil {
		r.objects[key] = &Managed{writing: make(chan struct{}, 1)}
	}

	change(r.objects[key])
}
