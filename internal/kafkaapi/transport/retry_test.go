// SPDX-License-Identifier: MPL-2.0

package transport

import (
	"context"
	"io"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestRequestsAvoidBusyAndFailedBrokers(t *testing.T) {
	whichever, controller := Target{}, ToController
	tests := map[string]struct {
		target Target
		spread bool
		// busy and tried have the number of requests by broker.
		busy, tried map[int32]int
		penalised   []int32
		throttled   []int32
		kraft       bool
		want        int32
	}{
		"the one that answered last":                    {target: whichever, want: 2},
		"a read stays there also where it waits":        {target: whichever, busy: map[int32]int{2: MaxConnections}, want: 2},
		"a write too while nothing else is in progress": {target: whichever, spread: true, want: 2},
		"a write goes where less is in progress":        {target: whichever, spread: true, busy: map[int32]int{1: 2, 2: 1}, want: 3},
		"a failed broker comes after a busy one":        {target: whichever, spread: true, tried: map[int32]int{3: 1}, busy: map[int32]int{1: 8, 2: 7}, want: 2},
		"a silent broker comes after a busy one":        {target: whichever, spread: true, penalised: []int32{3}, busy: map[int32]int{1: 8, 2: 7}, want: 2},
		"a silent broker comes before one that failed":  {target: whichever, penalised: []int32{1, 2}, tried: map[int32]int{3: 1}, want: 2},
		"a throttled broker comes after a busy one":     {target: whichever, spread: true, throttled: []int32{3}, busy: map[int32]int{1: 8, 2: 7}, want: 2},
		"a silent broker comes after a throttled one":   {target: whichever, spread: true, throttled: []int32{3}, penalised: []int32{1, 2}, want: 3},
		"the controller, busy or not":                   {target: controller, spread: true, busy: map[int32]int{3: 5}, want: 3},
		"the controller, slow or not":                   {target: controller, penalised: []int32{3}, want: 3},
		"with KRaft, another broker than a slow one":    {target: controller, penalised: []int32{1, 3}, kraft: true, want: 2},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			c := New(Options{BootstrapServers: []string{"127.0.0.1:1"}})
			defer func() { _ = c.Close() }()
			c.preferred.Store(2)
			if tt.kraft {
				c.features.Store(&map[string]int16{"metadata.version": 20})
			}
			address := map[int32]string{1: "kafka-1:9092", 2: "kafka-2:9092", 3: "kafka-3:9092"}
			for id, n := range tt.busy {
				for range n {
					c.pool(address[id]).slots <- struct{}{}
				}
			}
			for _, id := range tt.penalised {
				c.pool(address[id]).avoided.set(time.Hour)
			}
			for _, id := range tt.throttled {
				c.pool(address[id]).throttled.set(time.Hour)
			}
			tries := c.newTries(Request[struct{}]{To: tt.target, Spread: tt.spread})
			tries.counts = map[int32]int{1: tt.tried[1], 2: tt.tried[2], 3: tt.tried[3]}
			cluster := Cluster{ControllerID: 3, Brokers: []Broker{{ID: 1, Address: address[1]}, {ID: 2, Address: address[2]}, {ID: 3, Address: address[3]}}}
			if got := tries.best(cluster); got.ID != tt.want {
				t.Errorf("broker %d, want %d", got.ID, tt.want)
			}
		})
	}
}

func TestFirstSilentBrokerIsRemembered(t *testing.T) {
	tries := New(Options{}).newTries(Request[struct{}]{To: ToController})
	for id, cause := range []error{io.EOF, errNoResponse, errNoResponse} {
		if err := tries.failed(t.Context(), Broker{ID: int32(id)}, true, cause); err != nil {
			t.Fatal(err)
		}
	}
	if got := tries.firstSilent; got == nil || got.Broker != 1 {
		t.Errorf("got %v, want the timeout of broker 1", got)
	}
}

func TestFailedAndThrottledBrokersAreAvoided(t *testing.T) {
	c := New(Options{})
	p := c.pool("kafka-1:9092")
	if p.avoided.isRunning() || p.throttled.isRunning() {
		t.Error("a new broker is avoided")
	}
	tries := c.newTries(Request[*sarama.MetadataResponse]{Message: MetadataMessage(nil)})
	b := Broker{ID: 1, Address: "kafka-1:9092"}
	if err := tries.failed(t.Context(), b, true, errNoResponse); err != nil || !p.avoided.isRunning() {
		t.Errorf("a broker that failed is not avoided: %v", err)
	}
	if tries.succeeded(b, 0); p.avoided.isRunning() {
		t.Error("a broker that answered still is")
	}
	throttled := &conn{address: b.Address}
	c.noteThrottle(throttled, kmsg.DescribeConfigs.Int16(), time.Hour)
	p.slots <- struct{}{}
	if err := c.release(throttled, nil); err != nil || p.throttled.left() < time.Minute {
		t.Errorf("a throttled broker can be asked at once: %v", err)
	}
	if !throttled.isStale() {
		t.Error("the next request gets a connection on which sarama waits for an hour")
	}
	for range MaxConnections {
		p.slots <- struct{}{}
	}
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := c.connection(canceled, b.Address); err == nil {
		t.Error("more connections than there should be")
	}
}
