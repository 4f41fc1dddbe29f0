// SPDX-License-Identifier: MPL-2.0

package story

import (
	"context"
	"errors"
	"fmt"
	"net"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// brokers are the Kafka brokers of the demo.
type brokers struct {
	description string
	servers     []string // host:port of each broker
	// stop stops the brokers and returns an error if one still runs.
	stop func() error
}

// startBrokers starts three brokers on the JVM of this machine, or in Docker with TESTBED=docker.
func startBrokers(ctx context.Context) (*brokers, error) {
	start, how := testbed.Start, "on the JVM of this machine"
	if testbed.UsesDocker() {
		start, how = testbed.StartDocker, "in containers"
	}
	cluster, err := start(ctx, testbed.Options{})
	if err != nil {
		return nil, err
	}
	started := cluster.Brokers()
	b := &brokers{
		description: fmt.Sprintf("Apache Kafka %s, cluster %s, %s", testbed.DefaultVersion, cluster.ClusterID(), how),
		servers:     cluster.BootstrapServers(),
	}
	b.stop = func() error {
		err := cluster.Close()
		for _, broker := range started {
			if stillListens(broker.Address) {
				err = errors.Join(err, fmt.Errorf("broker %d at %s still runs", broker.ID, broker.Address))
			}
		}
		return err
	}
	return b, nil
}

// stillListens reports whether a process accepts connections at the address.
func stillListens(address string) bool {
	connection, err := net.Dial("tcp", address)
	if err != nil {
		return false
	}
	_ = connection.Close()
	return true
}
