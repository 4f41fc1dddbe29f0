// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Client returns a Kafka client that is independent of the provider. It is closed after the test.
func (c *Cluster) Client(t testing.TB) *kgo.Client {
	t.Helper()
	client, err := kgo.NewClient(kgo.SeedBrokers(c.seeds()...), kgo.RequestTimeoutOverhead(visibleTimeout)) // brokers of a busy machine are slow
	if err != nil {
		t.Fatalf("Make a client: %v", err)
	}
	t.Cleanup(client.Close)
	return client
}

// seeds returns the addresses of the running brokers, or of all if none is known to run. In Docker, the port of a
// stopped broker can accept a connection and close it, and the client does not try another seed after that.
func (c *Cluster) seeds() (addresses []string) {
	for _, b := range c.Brokers() {
		if b.Pid != 0 {
			addresses = append(addresses, b.Address)
		}
	}
	if len(addresses) == 0 {
		return c.BootstrapServers()
	}
	return addresses
}

// Admin returns an admin client that is independent of the provider. It is closed after the test.
func (c *Cluster) Admin(t testing.TB) *kadm.Client {
	t.Helper()
	return kadm.NewClient(c.Client(t))
}
