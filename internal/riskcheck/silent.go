// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"fmt"
	"math"
	"sync"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// quickFailure is the time within which a broker that is down fails a request. It can be asked again at no cost.
const quickFailure = time.Second

// askLeadersAgainAfter returns how long the checks do without the offsets of a broker that has let them time out. A plan
// never asks it again, because a stopped plan has to run once more anyway. An apply can outlast the fault.
func askLeadersAgainAfter(settings Settings) time.Duration {
	if settings.IsApply {
		return maxFactAge
	}
	return math.MaxInt64
}

// silenceRemedy replaces the advice to wait longer, which would delay each further try during an incident.
func silenceRemedy(broker int32) string {
	return fmt.Sprintf("Check broker %d. If it hangs and the change is urgent, shorten request_timeout, so that the next try waits less. "+
		"A longer timeout helps only if the broker is slow.", broker)
}

// layersUnlessSilent is sharedLayers for the check of moves, which can do without a broker. In an apply, it does not ask
// one again that has kept it waiting, or each move would wait for the same timeout.
func (f *Facts) layersUnlessSilent(ctx context.Context, topic kafkaapi.Entity, id int32) brokerLayers {
	if f.apply == nil {
		return f.sharedLayers(ctx, topic, id)
	}
	if failed, isSilent := f.apply.silent.get(id); isSilent {
		return failed
	}

	start := time.Now()
	found := f.sharedLayers(ctx, topic, id)
	if found.IsDown && time.Since(start) >= quickFailure {
		f.apply.silent.add(id, found)
	}
	return found
}

// AskSilentBrokers makes the next check of moves ask the brokers again that have not answered.
func (a *ApplyFacts) AskSilentBrokers() {
	a.silent.mu.Lock()
	defer a.silent.mu.Unlock()
	a.silent.byID = nil
}

// silentBrokers has the failed reading of each broker that has not answered. The zero value is empty.
type silentBrokers struct {
	mu   sync.Mutex
	byID map[int32]brokerLayers
}

func (s *silentBrokers) get(id int32) (failed brokerLayers, isSilent bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	failed, isSilent = s.byID[id]
	return failed, isSilent
}

func (s *silentBrokers) add(id int32, failed brokerLayers) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.byID == nil {
		s.byID = map[int32]brokerLayers{}
	}
	s.byID[id] = failed
}
