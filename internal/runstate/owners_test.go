// SPDX-License-Identifier: MPL-2.0

package runstate

import (
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

const orders, audit, payments = TopicKey("orders"), TopicKey("audit"), TopicKey("payments")

// An object has one owner, which may claim it several times.
func TestObjectHasOneOwner(t *testing.T) {
	var run Run
	topic := func(token string) Owner { return Owner{Type: "kafka_topic", Token: token} }
	for i, c := range []struct {
		what  Key
		owner Owner
		sole  bool
	}{{orders, topic("a"), true}, {audit, topic("b"), true}, {orders, topic("a"), true}, {orders, topic("b"), false}, {orders, topic("a"), false}, {audit, topic("b"), true}} {
		if diags := run.Claim(c.what, c.owner); diags.HasError() == c.sole {
			t.Errorf("Claim %d of %s: %v", i, c.what, diags)
		}
	}
	if diags := new(Run).Claim(orders, topic("b")); diags.HasError() {
		t.Errorf("A new plan or apply has the claims of an earlier one: %v", diags)
	}
}

// The error names both resource types, so that the reader finds both blocks.
func TestClaimNamesBothTypes(t *testing.T) {
	var run Run
	run.Claim(orders, Owner{Type: "kafka_topic", Token: "a"})
	diags := run.Claim(orders, Owner{Type: "kafka_topic_config", Token: "b"})
	if !diags.HasError() || !strings.Contains(diags[0].Detail(), "A kafka_topic_config and a kafka_topic declare "+orders.String()) {
		t.Errorf("%v", diags)
	}
}

// If many resources claim an object at the same time, exactly one gets no error.
func TestOneOfManyConcurrentClaimsSucceeds(t *testing.T) {
	var run Run
	var sole atomic.Int32
	var wg sync.WaitGroup
	for i := range 50 {
		wg.Go(func() {
			if !run.Claim(orders, Owner{Token: string(rune('A' + i))}).HasError() {
				sole.Add(1)
			}
		})
	}
	wg.Wait()
	if sole.Load() != 1 {
		t.Errorf("%d resources got no error", sole.Load())
	}
}

// A destroy does not change an object that another resource of the same plan or apply has claimed
// or written.
func TestClaimedWrittenAndDestroyedObjectsAreKnown(t *testing.T) {
	var run Run
	if run.Managed(orders).IsOwned() {
		t.Error("An object without a claim has an owner")
	}
	run.Claim(orders, Owner{Token: "a"})
	run.MarkWritten(audit)
	if !run.Managed(orders).IsOwned() || !run.Managed(audit).IsOwned() || run.Managed(AssignmentKey("orders")).IsOwned() || run.Managed(orders).IsWritten || !run.Managed(audit).IsWritten {
		t.Error("Claimed, written and other objects are not distinguished")
	}
	if run.PlanDestroy(audit) != HandedOver || run.PlanDestroy(orders) != HandedOver || run.PlanDestroy(payments) != Alone {
		t.Error("A planned destroy does not know the owner")
	}
	if run.Managed(audit).WillBeDestroyed || run.Managed(orders).WillBeDestroyed || !run.Managed(payments).WillBeDestroyed {
		t.Error("A planned destroy is not known")
	}
}

// Only one resource at a time writes an object. Writers of different objects do not wait for each
// other.
func TestWritersOfOneObjectWaitForEachOther(t *testing.T) {
	run := Run{Kafka: new(kafkaapi.Client)}
	unlock, err := run.Begin(t.Context(), orders)
	if err != nil {
		t.Fatal(err)
	}
	other, err := run.Begin(t.Context(), audit)
	if err != nil {
		t.Fatal(err)
	}
	other()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := run.Begin(ctx, orders); !errors.Is(err, context.Canceled) {
		t.Errorf("A cancelled wait for the lock returned %v", err)
	}
	unlock()

	var inside, most atomic.Int32
	var wg sync.WaitGroup
	for range 20 {
		wg.Go(func() {
			unlock, err := run.Begin(t.Context(), orders)
			if err != nil {
				t.Error(err)
				return
			}
			defer unlock()
			most.Store(max(most.Load(), inside.Add(1)))
			inside.Add(-1)
		})
	}
	wg.Wait()
	if most.Load() != 1 {
		t.Errorf("%d writers held the lock at once", most.Load())
	}
}

// Each type has its own object: kafka_topic and kafka_topic_config can have the configs of one topic in state.
func TestObjectIsInStateOnceForEachType(t *testing.T) {
	var run Run
	for i, c := range []struct {
		what     Key
		typeName string
		twice    bool
	}{
		{orders, "kafka_topic_config", false},
		{orders, "kafka_topic", false},
		{audit, "kafka_topic_config", false},
		{orders, "kafka_topic_config", true},
	} {
		refreshed, planned := run.CheckRefreshed(c.what, c.typeName), run.CheckPrior(t.Context(), c.what, c.typeName)
		if refreshed.HasError() != c.twice || !planned.Equal(refreshed) {
			t.Errorf("Resource %d with %s: the refresh says %v, the plan %v", i, c.what, refreshed, planned)
		}
	}
}

// With -refresh=false, only the first of the two plans of a replacement shows that the object is in state.
func TestPriorStateCountsWithoutARefresh(t *testing.T) {
	var run Run
	if diags := run.CheckPrior(t.Context(), orders, "kafka_topic"); diags.HasError() {
		t.Fatal(diags)
	}

	if planned, other := run.Managed(orders).IsInState(), run.Managed(audit).IsInState(); !planned || other {
		t.Errorf("In state: the planned object %t, another one %t", planned, other)
	}
}

// In terraform test, one Run serves several plans and applies. An apply must not delete an object that it has
// written. The next apply may.
func TestWrittenObjectIsOwnedUntilTheNextPlan(t *testing.T) {
	run := &Run{}
	run.Command.SawConfigure(t.Context(), new(Command), &tfprotov6.ConfigureProviderRequest{})
	const object = orders
	for range 2 {
		if diags := run.CheckRefreshed(object, "kafka_topic"); diags.HasError() {
			t.Error(diags)
		}
		if run.PlanDestroy(object) != Alone {
			t.Error("An earlier apply owns the object")
		}
		run.MarkWritten(object)
		if !run.Managed(object).IsOwned() {
			t.Error("The apply does not own the object that it has written")
		}
	}
}

func TestHandoverIsTheSameInBothOrders(t *testing.T) {
	for intent, want := range map[Intent]Handover{UpdatesAll: HandedOver, Creates: Renamed, UpdatesDifference: Conflict} {
		var run Run
		first, _ := run.Declare(orders, Owner{Token: "a"}, intent)
		if second := run.PlanDestroy(orders); first != Alone || second != want {
			t.Errorf("Intent %d before the destroy: got %d and %d, want %d last", intent, first, second, want)
		}

		first = run.PlanDestroy(audit)
		if second, _ := run.Declare(audit, Owner{Token: "b"}, intent); first != Alone || second != want {
			t.Errorf("Intent %d after the destroy: got %d and %d, want %d last", intent, first, second, want)
		}
	}
}

// In terraform test, the reset of an earlier apply must not let a later create pass.
func TestLaterPlanOfOneProcessForgetsAReset(t *testing.T) {
	for name, plan := range map[string]func(*Run){
		"a refresh":         func(run *Run) { run.CheckRefreshed(orders, "kafka_topic_config") },
		"a planned destroy": func(run *Run) { run.PlanDestroy(orders) },
	} {
		run := new(Run)
		run.Command.SawConfigure(t.Context(), new(Command), &tfprotov6.ConfigureProviderRequest{})
		run.MarkReset(orders)
		run.MarkReleased(orders)
		if m := run.Managed(orders); !m.IsReset || !m.IsReleased {
			t.Errorf("The apply before %s does not know its reset", name)
		}

		if plan(run); run.Managed(orders).IsReset || run.Managed(orders).IsReleased {
			t.Errorf("After %s, the reset of an earlier apply still counts", name)
		}
	}
}
