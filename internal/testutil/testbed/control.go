// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"syscall"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// errAttached is returned when a test tries to stop brokers of another process.
var errAttached = errors.New("the shared cluster's brokers serve other tests too: a test that stops, pauses or adds brokers needs a cluster of its own (testbed.Own)")

// Stop shuts down a broker, which first transfers its leaderships, and waits until its process has
// ended.
func (c *Cluster) Stop(ctx context.Context, id int) error { return c.endNode(ctx, id, syscall.SIGTERM) }

// TakeDown is [Cluster.Stop] for a test, and returns when no other broker lists the stopped one.
func (c *Cluster) TakeDown(t testing.TB, id int) {
	t.Helper()
	if err := c.Stop(t.Context(), id); err != nil {
		t.Fatalf("Stop broker %d: %v", id, err)
	}
	if err := c.WaitBrokers(t.Context()); err != nil {
		t.Fatalf("Wait until broker %d is no longer listed: %v", id, err)
	}
}

// Kill kills a broker. The other brokers list it until its session ends after 9 s, see
// [Cluster.WaitBrokers].
func (c *Cluster) Kill(ctx context.Context, id int) error { return c.endNode(ctx, id, syscall.SIGKILL) }

func (c *Cluster) endNode(ctx context.Context, id int, sig syscall.Signal) error {
	n, err := c.node(id)
	if err != nil {
		return err
	}
	if err := n.end(sig); err != nil {
		return err
	}
	return n.wait(ctx)
}

// Restart restarts a broker with the same ports and data, and returns when every running broker
// knows it.
func (c *Cluster) Restart(ctx context.Context, id int) error { return c.restart(ctx, id) }

// restart is [Cluster.Restart] with arguments for Kafka, which hold until the next restart.
func (c *Cluster) restart(ctx context.Context, id int, arguments ...string) error {
	n, err := c.node(id)
	if err != nil {
		return err
	}
	if n.pid() != 0 {
		if err := c.Stop(ctx, id); err != nil {
			return err
		}
	}
	if err := n.start(c.run, arguments...); err != nil {
		return err
	}
	return c.WaitBrokers(ctx)
}

// AddProperty adds a line to the server.properties of a broker, which reads it at its next start.
func (c *Cluster) AddProperty(id int, key, value string) error {
	n, err := c.node(id)
	if err != nil {
		return err
	}
	content, err := os.ReadFile(n.config())
	if err != nil {
		return err
	}
	return os.WriteFile(n.config(), fmt.Appendf(content, "\n%s=%s\n", key, value), 0o600)
}

// Launch starts a stopped broker and does not wait for it, because the caller expects that it may not start.
func (c *Cluster) Launch(id int) error {
	n, err := c.node(id)
	if err != nil {
		return err
	}
	return n.start(c.run)
}

// Upgrade restarts all brokers, one after the other, with another version of Kafka and the same data.
func (c *Cluster) Upgrade(ctx context.Context, version string) (err error) {
	if c.run.pod != nil {
		c.run.image = imageOf(version)
	} else if c.run.classPath, err = classPath(ctx, version); err != nil {
		return err
	}
	for _, id := range c.brokerIDs() {
		if err := c.Restart(ctx, id); err != nil {
			return err
		}
	}
	return nil
}

// Pause suspends the process of a broker. The system still accepts connections, but the broker does
// not respond.
func (c *Cluster) Pause(id int) error { return c.setPaused(id, true) }

// Resume resumes the process after [Cluster.Pause].
func (c *Cluster) Resume(id int) error { return c.setPaused(id, false) }

func (c *Cluster) setPaused(id int, paused bool) error {
	n, err := c.node(id)
	if err != nil {
		return err
	}
	sig := syscall.SIGCONT
	if paused {
		sig = syscall.SIGSTOP
	}
	if err := n.signal(sig); err != nil {
		return err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.paused = paused
	return nil
}

// AddBroker starts another broker, which is not a controller, and returns its ID when every running
// broker knows it. The default of rack is Options.Racks or the next one of the usual order. Use
// [NoRack] for a broker without a rack.
func (c *Cluster) AddBroker(ctx context.Context, rack string) (int, error) {
	if c.run == nil {
		return 0, errAttached
	}
	var n *node
	err := retryTaken(startAttempts, func() (err error) {
		if n, err = c.addNode(rack); err != nil {
			return err
		}
		if err = n.prepare(ctx, c.run); err == nil {
			err = n.start(c.run)
		}
		if err == nil {
			err = c.WaitBrokers(ctx)
		}
		if err != nil {
			c.removeNode(n)
			return fmt.Errorf("add broker %d: %w", n.id, err)
		}
		return nil
	})
	if err != nil {
		return 0, err
	}
	return n.id, nil
}

// addNode creates the next node, based on the last one.
func (c *Cluster) addNode(rack string) (*node, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	last := c.nodes[len(c.nodes)-1]
	id := last.id + 1
	ports, err := c.portsOfAdded(id)
	if err != nil {
		return nil, err
	}
	if rack == "" {
		rack = c.options.rackOf(id)
	}
	if c.faults != nil {
		if ports.advertised, err = c.faults.add(id, ports.client); err != nil {
			return nil, err
		}
	}
	n := brokerNode(c.options, last.env, id, rack, false, last.env["KAFKA_CONTROLLER_QUORUM_VOTERS"], c.dir, ports)
	c.nodes = append(c.nodes, n)
	return n, nil
}

// portsOfAdded returns the ports for a broker that is added to the running cluster.
func (c *Cluster) portsOfAdded(id int) (nodePorts, error) {
	if c.run.pod == nil {
		return chooseNodePorts(0, len(c.options.Listeners))
	}

	ports, found := c.published[id]
	if !found {
		return ports, fmt.Errorf("no ports are published for broker %d: raise spareBrokers", id)
	}
	return ports, nil
}

// removeNode removes a broker that did not start.
func (c *Cluster) removeNode(n *node) {
	_ = n.signal(syscall.SIGKILL) // it may not run
	n.waitEnded()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.nodes = slices.DeleteFunc(c.nodes, func(other *node) bool { return other == n })
	if c.faults != nil {
		c.faults.remove(n.id)
	}
}

// WaitBrokers waits until every responding broker lists exactly the responding brokers and a
// controller.
func (c *Cluster) WaitBrokers(ctx context.Context) error {
	if c.run == nil {
		return errAttached
	}
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	c.mu.Lock()
	var live []*node
	var want []int
	for _, n := range c.nodes {
		if n.isBroker && n.serves() {
			live = append(live, n)
			want = append(want, n.id)
		}
	}
	c.mu.Unlock()
	slices.Sort(want)
	return waitReady(ctx, live, want)
}

// ActiveController returns the node that leads the metadata quorum of KRaft, or the controller with ZooKeeper.
func (c *Cluster) ActiveController(ctx context.Context) (int, error) {
	client, err := c.NewClient()
	if err != nil {
		return 0, err
	}
	defer client.Close()

	if c.options.Mode == ZooKeeper {
		metadata, err := kadm.NewClient(client).BrokerMetadata(ctx)
		return int(metadata.Controller), err
	}

	request := kmsg.NewPtrDescribeQuorumRequest()
	request.Topics = []kmsg.DescribeQuorumRequestTopic{{Topic: "__cluster_metadata", Partitions: []kmsg.DescribeQuorumRequestTopicPartition{{Partition: 0}}}}
	response, err := request.RequestWith(ctx, client)
	if err != nil {
		return 0, err
	}
	if len(response.Topics) == 0 || len(response.Topics[0].Partitions) == 0 {
		return 0, errors.New("the brokers name no active controller")
	}
	return int(response.Topics[0].Partitions[0].LeaderID), nil
}

// node returns a broker or the separate controller. It returns an error if another process runs the
// cluster.
func (c *Cluster) node(id int) (*node, error) {
	if c.run == nil {
		return nil, errAttached
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, n := range c.nodes {
		if n.id == id {
			return n, nil
		}
	}
	return nil, fmt.Errorf("the cluster has no node %d", id)
}
