// SPDX-License-Identifier: MPL-2.0

package faults

import (
	"context"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// network has faults between a provider and the brokers.
type network struct {
	mu     sync.Mutex
	random *rand.Rand
	// percent is the share of requests with a fault.
	percent int
	// survives is the number of requests after which the provider is killed, or -1. In front of the
	// brokers, a killed process is one that sends no further requests.
	survives int
	requests []testbed.Request // those that got through
	inFlight int               // writes that the brokers have not answered
	// planned is called between plan and apply, and writing with the first write.
	planned, writing func()
	dead             atomic.Bool   // set before killed is closed
	killed           chan struct{} // closed when the provider is killed
	counts           map[string]int
}

func newNetwork(random *rand.Rand, percent, survives int) *network {
	return &network{random: random, percent: percent, survives: survives, killed: make(chan struct{}), counts: map[string]int{}}
}

// judge returns the fault for a request, see [testbed.Recorder.Intercept].
func (n *network) judge(q testbed.Request) testbed.Verdict {
	verdict, delay := n.decide(q)
	if delay > 0 {
		ctx, cancel := context.WithTimeout(context.Background(), delay)
		defer cancel()
		<-ctx.Done()
	}
	return verdict
}

func (n *network) decide(q testbed.Request) (testbed.Verdict, time.Duration) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(n.requests) == n.survives {
		select {
		case <-n.killed:
		default:
			n.dead.Store(true)
			close(n.killed)
			n.counts["provider killed"]++
		}
		return testbed.CloseConnection(), 0
	}
	n.requests = append(n.requests, q)
	if n.random.IntN(100) >= n.percent {
		return n.forward(q), 0
	}
	code := []*kerr.Error{kerr.NotController, kerr.RequestTimedOut, kerr.UnknownServerError}[n.random.IntN(3)]
	rejected := rejection(q.Body, code.Code)
	switch fault := n.random.IntN(40); {
	case rejected != nil && fault < 20:
		n.counts["write answered with "+code.Message]++
		return testbed.Answer(rejected), 0
	case fault < 10:
		n.counts["connection closed before the request"]++
		return testbed.CloseConnection(), 0
	case fault < 29:
		n.counts["response lost"]++
		return testbed.LoseAnswer(), 0
	case fault < 30:
		n.counts["no response"]++
		return testbed.NoAnswer(), 0
	default:
		n.counts["delay"]++
		return n.forward(q), time.Duration(n.random.IntN(300)) * time.Millisecond
	}
}

// forward returns the verdict for a request without a fault.
func (n *network) forward(q testbed.Request) testbed.Verdict {
	if !q.IsWrite() {
		return testbed.Forward()
	}
	if n.writing != nil {
		go n.writing()
		n.writing = nil
	}
	n.inFlight++
	return testbed.EditAnswer(func(kmsg.Response) {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.inFlight--
	})
}

// settle waits until the brokers have answered the writes of a killed provider. On a busy machine this
// could otherwise happen after the next apply.
func (n *network) settle(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	_ = poll.Until(ctx, time.Millisecond, 50*time.Millisecond, func() (bool, error) {
		n.mu.Lock()
		defer n.mu.Unlock()
		return n.inFlight == 0, nil
	})
}

// faults returns the number of faults of each sort.
func (n *network) faults() map[string]int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return maps.Clone(n.counts)
}

// sent returns the requests that got through.
func (n *network) sent() []testbed.Request {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Clone(n.requests)
}

// names returns the names of requests. Writes have capital letters.
func names(requests []testbed.Request) string {
	var all []string
	for _, q := range requests {
		name := kmsg.NameForKey(q.Key)
		if q.IsWrite() {
			name = strings.ToUpper(name)
		}
		all = append(all, name)
	}
	return strings.Join(all, " ")
}

// rejection returns a response to a write that has this code for each object, or nil for other requests.
func rejection(request kmsg.Request, code int16) kmsg.Response {
	switch request.(type) {
	case *kmsg.CreateTopicsRequest, *kmsg.DeleteTopicsRequest, *kmsg.IncrementalAlterConfigsRequest, *kmsg.AlterClientQuotasRequest,
		*kmsg.CreateACLsRequest, *kmsg.DeleteACLsRequest:
		return testbed.Rejection(request, 1, code, "")
	}
	return nil
}
