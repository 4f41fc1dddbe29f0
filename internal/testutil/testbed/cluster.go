// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
)

const (
	// startTimeout is the maximum time for a start. Three brokers need 6 to 8 s on two idle cores.
	startTimeout = 3 * time.Minute
	// startAttempts is the number of attempts if another process takes one of the chosen ports.
	startAttempts = 3
)

// runtime has the programs and files that run the servers of a cluster.
type runtime struct {
	java       string // empty in Docker
	image      string // empty on the JVM
	classPath  string
	generation generation
	policyJar  string // empty without a policy
	storageJar string // empty without tiered storage
	// jvmFlags are additional flags for all JVMs, serverFlags for those of the servers only.
	jvmFlags, serverFlags []string
	watchdog              *watchdog
	pod                   *pod // nil on the JVM
}

// Cluster is a running Kafka cluster. Its methods are safe for concurrent use.
type Cluster struct {
	options Options
	id      string
	dir     string
	run     *runtime
	release func() // releases the lock of dir

	mu    sync.Mutex
	nodes []*node
	// published has the ports of a cluster in Docker, keyed by node ID, including spare brokers.
	published map[int]nodePorts

	// marking lets one test at a time use the config of WaitConfigsApplied.
	marking sync.Mutex

	// faults is nil unless Options.Proxied is set.
	faults *Faults
	// attached has the brokers of a cluster that another process runs. run is nil then.
	attached []Broker
}

// Broker is one broker of a cluster. Address is host:port of its client listener. Pid is 0 if it
// does not run, and -1 if another process started it.
type Broker struct {
	ID      int
	Address string
	Rack    string
	Pid     int
}

// Start starts a cluster and returns when every broker knows all the others. It needs Java and
// Maven, and otherwise returns an error of one line with the software to install. The servers stop
// with [Cluster.Close], or when this process ends.
func Start(ctx context.Context, o Options) (*Cluster, error) {
	o, err := o.withDefaults()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	java, err := findJava(ctx)
	if err != nil {
		return nil, err
	}
	path, err := classPath(ctx, o.Version)
	if err != nil {
		return nil, err
	}
	run := runtime{java: java, classPath: path, generation: generationOf(o.Version)}
	if o.Version == DefaultVersion {
		// Without the archive, the servers only start more slowly.
		if archive, err := classArchive(ctx, run); err == nil {
			run.jvmFlags = []string{"-XX:SharedArchiveFile=" + archive}
		}
	}
	return startWith(ctx, o, run)
}

// startWith starts a cluster with the Java or the image of run.
func startWith(ctx context.Context, o Options, run runtime) (c *Cluster, err error) {
	if o.Policy {
		if run.policyJar, err = pluginJar(ctx, policyPlugin); err != nil {
			return nil, err
		}
	}
	if o.Tiered {
		if run.storageJar, err = pluginJar(ctx, storagePlugin); err != nil {
			return nil, err
		}
	}

	attempts := startAttempts
	if len(o.Ports) > 0 {
		attempts = 1 // the ports of the caller would be taken again
	}
	err = retryTaken(attempts, func() error {
		c, err = startOnce(ctx, o, run)
		return err
	})
	return c, err
}

// retryTaken repeats a start if another process has taken one of the chosen ports.
func retryTaken(attempts int, start func() error) error {
	for attempt := 1; ; attempt++ {
		err := start()
		var failed *startError
		if !errors.As(err, &failed) || !failed.portTaken || attempt == attempts {
			return err
		}
	}
}

func startOnce(ctx context.Context, o Options, run runtime) (*Cluster, error) {
	dir, release, err := newClusterDir()
	if err != nil {
		return nil, err
	}
	if run.watchdog, err = startWatchdog(); err != nil {
		return nil, err
	}
	c := &Cluster{options: o.withTieredStorage(run.storageJar, dir), id: newClusterID(), dir: dir, run: &run, release: release}
	if err := c.start(ctx); err != nil {
		_, endErr := c.closeKeepingLogs()
		return nil, errors.Join(fmt.Errorf("start Kafka %s: %w", o.Version, err), endErr)
	}
	return c, nil
}

func (c *Cluster) start(ctx context.Context) error {
	ports, err := c.openPorts(ctx)
	if err != nil {
		return err
	}
	if c.options.Proxied {
		c.faults = newFaults()
		for id := 1; id <= c.options.Brokers; id++ {
			p := ports[id]
			if p.advertised, err = c.faults.add(id, p.client); err != nil {
				return err
			}
			if p.advertisedListeners, err = c.faults.addForListeners(id, c.options.Listeners, p.listeners); err != nil {
				return err
			}
			ports[id] = p
		}
	}
	if c.nodes, err = makeNodes(ctx, c.options, c.id, c.dir, c.run.policyJar, ports); err != nil {
		return err
	}
	if err := c.startNodes(ctx); err != nil {
		return err
	}
	if err := waitReady(ctx, c.nodes, c.brokerIDs()); err != nil {
		return err
	}
	if err := c.addKeptScramUser(ctx); err != nil {
		return err
	}
	if err := c.addScramUsers(ctx); err != nil || c.options.Mode != ZooKeeper {
		return err
	}
	c.id, err = reportedID(ctx, c.Brokers()[0].Address)
	return err
}

// startNodes starts all servers. With ZooKeeper, the first broker becomes the controller. That is always broker 1, so
// that a test which cuts off a broker has the same result in each run.
func (c *Cluster) startNodes(ctx context.Context) error {
	if c.options.Mode != ZooKeeper {
		return c.startTogether(ctx, c.nodes)
	}

	var first, rest []*node
	for _, n := range c.nodes {
		if n.isBroker && n.id != 1 {
			rest = append(rest, n)
		} else {
			first = append(first, n)
		}
	}
	if err := c.startTogether(ctx, first); err != nil {
		return err
	}
	if err := waitReady(ctx, first, []int{1}); err != nil {
		return err
	}
	return c.startTogether(ctx, rest)
}

func (c *Cluster) startTogether(ctx context.Context, nodes []*node) error {
	group, groupCtx := errgroup.WithContext(ctx)
	for _, n := range nodes {
		group.Go(func() error {
			if err := n.prepare(groupCtx, c.run); err != nil {
				return err
			}
			return n.start(c.run)
		})
	}
	return group.Wait()
}

// openPorts chooses the ports of the nodes. In Docker, it starts the pod that publishes them.
func (c *Cluster) openPorts(ctx context.Context) (_ map[int]nodePorts, err error) {
	if c.run.image == "" {
		return choosePorts(c.options)
	}

	withSpares := c.options
	withSpares.Brokers += spareBrokers
	if c.published, err = choosePorts(withSpares); err != nil {
		return nil, err
	}
	c.run.pod, err = startPod(ctx, c.run, c.dir, c.published)
	return c.published, err
}

// choosePorts returns free ports for each node, keyed by node ID.
func choosePorts(o Options) (map[int]nodePorts, error) {
	ids := []int{controllerID}
	for id := 1; id <= max(o.Brokers, composeNodes); id++ {
		ids = append(ids, id)
	}
	ports := make(map[int]nodePorts, len(ids))
	for _, id := range ids {
		var fixed int
		if id <= len(o.Ports) {
			fixed = o.Ports[id-1]
		}
		chosen, err := chooseNodePorts(fixed, len(o.Listeners))
		if err != nil {
			return nil, err
		}
		ports[id] = chosen
	}
	return ports, nil
}

func chooseNodePorts(client, listeners int) (nodePorts, error) {
	p := nodePorts{listeners: make([]int, listeners)}
	all := []*int{&p.internal, &p.client, &p.controller}
	for i := range p.listeners {
		all = append(all, &p.listeners[i])
	}
	for _, port := range all {
		var err error
		if *port, err = freePort(); err != nil {
			return p, err
		}
	}
	if client != 0 {
		p.client = client
	}
	p.advertised = p.client
	return p, nil
}

// newClusterID returns a cluster ID in the format of Kafka: 16 random bytes in URL-safe base64.
func newClusterID() string {
	var id [16]byte
	_, _ = rand.Read(id[:])
	// Kafka's format tool would read a leading dash as an option.
	id[0] &= 0x7f
	return base64.RawURLEncoding.EncodeToString(id[:])
}

// ClusterID returns the ID that the brokers report.
func (c *Cluster) ClusterID() string { return c.id }

// BootstrapServers returns the client addresses (host:port) of all brokers.
func (c *Cluster) BootstrapServers() []string {
	var servers []string
	for _, b := range c.Brokers() {
		servers = append(servers, b.Address)
	}
	return servers
}

// Brokers returns all brokers, including stopped ones, sorted by ID.
func (c *Cluster) Brokers() []Broker {
	c.mu.Lock()
	defer c.mu.Unlock()
	brokers := slices.Clone(c.attached)
	for _, n := range c.nodes {
		if n.isBroker {
			brokers = append(brokers, Broker{ID: n.id, Address: fmt.Sprintf("%s:%d", loopback, n.advertised), Rack: n.rack, Pid: n.pid()})
		}
	}
	return brokers
}

// RunningBrokers is [Cluster.Brokers] without the stopped ones.
func (c *Cluster) RunningBrokers() []Broker {
	return slices.DeleteFunc(c.Brokers(), func(b Broker) bool { return b.Pid == 0 })
}

func (c *Cluster) brokerIDs() []int {
	var ids []int
	for _, n := range c.nodes {
		if n.isBroker {
			ids = append(ids, n.id)
		}
	}
	slices.Sort(ids)
	return ids
}

// LogDir returns the directory of the server log of a node.
func (c *Cluster) LogDir(id int) string { return filepath.Join(nodeDir(c.dir, id), "logs") }

// isAttached reports whether another process owns the cluster.
func (c *Cluster) isAttached() bool { return c.run == nil }

// Close stops all servers and deletes the files of the cluster. It does nothing if another process
// started the cluster.
func (c *Cluster) Close() error {
	if c.isAttached() {
		return nil
	}
	if err := c.end(); err != nil {
		return err
	}
	return os.RemoveAll(c.dir)
}

// closeKeepingLogs closes the cluster and returns the directory of its logs, which are kept for one
// day.
func (c *Cluster) closeKeepingLogs() (dir string, err error) {
	if c.isAttached() {
		return c.dir, nil
	}
	err = c.end()
	removeData(c.dir)
	return c.dir, err
}

// end kills all servers and waits until they have ended.
func (c *Cluster) end() error {
	defer c.release()
	if c.run.pod != nil {
		c.run.pod.close()
		// Each docker command ends by itself when its container is removed.
		defer c.run.watchdog.close()
	} else {
		c.run.watchdog.close()
	}
	if c.faults != nil {
		c.faults.close()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, n := range c.nodes {
		n.waitEnded()
	}
	return nil
}
