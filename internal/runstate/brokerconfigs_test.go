// SPDX-License-Identifier: MPL-2.0

package runstate

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

func TestDefaultAndBrokersTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var writes brokerWrites
		begin := func(ofDefault bool) chan func() {
			admitted := make(chan func(), 1)
			go func() {
				if end, err := writes.begin(t.Context(), ofDefault); err == nil {
					admitted <- end
				}
			}()
			synctest.Wait()
			return admitted
		}
		expect := func(what string, admitted chan func(), want bool) {
			synctest.Wait()
			if got := len(admitted) > 0; got != want {
				t.Fatalf("%s is admitted: %t", what, got)
			}
		}

		first, ofDefault, second := begin(false), begin(true), begin(false)
		expect("A broker behind a waiting default", second, true)
		(<-first)()
		expect("The default beside a broker", ofDefault, false)
		(<-second)()
		expect("The default after the brokers", ofDefault, true)

		third := begin(false)
		expect("A broker beside the default", third, false)
		cancelled, cancel := context.WithCancel(t.Context())
		cancel()
		if _, err := writes.begin(cancelled, false); !errors.Is(err, context.Canceled) {
			t.Errorf("A cancelled write returned %v", err)
		}
		(<-ofDefault)()
		expect("A broker after the default", third, true)
	})
}

func TestEditsOfABroker(t *testing.T) {
	var run Run
	run.PlanBrokerEdit(t.Context(), BrokerEdit{Broker: kafkaapi.BrokerEntity(1), Keys: []string{"own"}})
	run.PlanBrokerEdit(t.Context(), BrokerEdit{Broker: kafkaapi.BrokerEntity(2), Keys: []string{"of another"}})
	run.PlanBrokerEdit(t.Context(), BrokerEdit{Keys: []string{"of an unknown one"}})

	ctx, discard := run.Command.BeginWrite(t.Context())
	run.PlanBrokerEdit(ctx, BrokerEdit{Broker: kafkaapi.BrokerEntity(1), Keys: []string{"discarded"}})
	discard()

	var keys []string
	for _, edit := range run.BrokerEdits(kafkaapi.BrokerEntity(1)) {
		keys = append(keys, edit.Keys...)
	}
	if !slices.Equal(keys, []string{"own", "of an unknown one"}) {
		t.Errorf("The edits have %q", keys)
	}
}
