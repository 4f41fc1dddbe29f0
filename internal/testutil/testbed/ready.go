// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// pollInterval is the pause between two requests to a starting broker.
const pollInterval = 100 * time.Millisecond

// waitReady waits until each broker lists all expected brokers and a controller. It returns an error
// if any server ends.
func waitReady(ctx context.Context, nodes []*node, want []int) error {
	for _, n := range nodes {
		if !n.isBroker {
			continue
		}
		if err := waitBroker(ctx, n, nodes, want); err != nil {
			return err
		}
	}
	return nil
}

func waitBroker(ctx context.Context, n *node, nodes []*node, want []int) error {
	address := fmt.Sprintf("%s:%d", loopback, n.port)
	client, err := kgo.NewClient(kgo.SeedBrokers(address), kgo.DialTimeout(time.Second), kgo.RequestRetries(0))
	if err != nil {
		return err
	}
	defer client.Close()
	seed := client.SeedBrokers()[0]
	var last error
	for {
		if last = knows(ctx, seed, n.env["CLUSTER_ID"], want); last == nil {
			return nil
		}
		if err := failedStart(nodes); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("broker %d at %s is not ready: %w (%w); its log is %s", n.id, address, ctx.Err(), last, n.logFile())
		case <-time.After(pollInterval):
		}
	}
}

// failedStart returns an error if one of the servers has ended, or will end because another process
// has its port.
func failedStart(nodes []*node) error {
	for _, n := range nodes {
		taken := portTaken(n.logFile())
		if taken || n.pid() == 0 {
			return &startError{id: n.id, log: n.logFile(), portTaken: taken}
		}
	}
	return nil
}

// knows returns an error if a broker does not know the complete cluster. Metadata lists only live,
// unfenced brokers. It also compares the cluster ID, because a different cluster with the same
// broker IDs may use the port. In ZooKeeper mode, cluster is empty and not compared.
func knows(ctx context.Context, broker *kgo.Broker, cluster string, want []int) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	request := kmsg.NewPtrMetadataRequest()
	request.Topics = []kmsg.MetadataRequestTopic{}
	metadata, err := metadataOf(ctx, broker, request)
	if err != nil {
		return err
	}
	if id := metadata.ClusterID; cluster != "" && (id == nil || *id != cluster) {
		return fmt.Errorf("a broker of another cluster answers there")
	}
	var got []int
	for _, b := range metadata.Brokers {
		got = append(got, int(b.NodeID))
	}
	slices.Sort(got)
	if !slices.Equal(got, want) {
		return fmt.Errorf("it knows brokers %v of %v", got, want)
	}
	if metadata.ControllerID < 0 {
		return fmt.Errorf("it knows no controller")
	}
	return nil
}

// metadataOf requests the metadata from one broker.
func metadataOf(ctx context.Context, broker *kgo.Broker, request *kmsg.MetadataRequest) (*kmsg.MetadataResponse, error) {
	response, err := broker.Request(ctx, request)
	if err != nil {
		return nil, err
	}
	metadata, ok := response.(*kmsg.MetadataResponse)
	if !ok {
		return nil, fmt.Errorf("it answered Metadata with %T", response)
	}
	return metadata, nil
}

// startError means that a server ended during its start.
type startError struct {
	id        int
	log       string
	portTaken bool
}

func (e *startError) Error() string {
	return fmt.Sprintf("node %d ended at its start. %s", e.id, errorsIn(e.log))
}

const addressInUse = "Address already in use"

func portTaken(log string) bool {
	content, err := os.ReadFile(log)
	return err == nil && strings.Contains(string(content), addressInUse)
}
