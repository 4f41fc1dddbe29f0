// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"fmt"
	"maps"
)

// DefaultVersion is the default Kafka version.
const DefaultVersion = "4.4.0"

// Options are the options of a cluster. The zero value has three nodes with [DefaultVersion], each
// a broker and controller, in three racks.
type Options struct {
	// Version is the Kafka version, for example "4.0.0". Without it, the clusters of tests have the [Selected] Kafka.
	Version string
	// Mode is KRaft by default. Kafka before 4.0 also supports ZooKeeper, with one ZooKeeper server
	// as node 100.
	Mode Mode
	// Brokers is the number of brokers. Default: 3. Brokers 1, 4, 7 are in rack-a, brokers 2, 5, 8
	// in rack-b, and so on.
	Brokers int
	// Racks are the racks of brokers 1, 2, 3 and so on. Use [NoRack] for none. Missing and empty
	// ones have the default.
	Racks []string
	// SeparateControllers adds a controller, node 100, that is not a broker.
	SeparateControllers bool
	// LogDirs is the number of log directories of each broker. Default: 1. With more, KRaft brokers
	// have a separate directory for the metadata, and need Kafka 3.7 or later (KIP-858).
	LogDirs int
	// Snapshots makes the nodes write a snapshot of the KRaft metadata every 10 s, and thus start from
	// one. Kafka's default of one hour is longer than any test.
	Snapshots bool
	// ServerProperties are set on every node, keyed by name. They override those of compose.yaml.
	ServerProperties map[string]string
	// ControllerProperties override ServerProperties on the node of SeparateControllers.
	ControllerProperties map[string]string
	// Policy enables the AlterConfigPolicy in files/policy.
	Policy bool
	// Tiered enables tiered storage, with the plug-in in files/storage. Brokers then copy and delete
	// segments within seconds. See [Cluster.WaitLocalStart].
	Tiered bool
	// Proxied adds a network proxy (toxiproxy) in front of the client listener of each broker. The
	// brokers advertise the proxy.
	Proxied bool
	// Listeners are additional listeners of every broker.
	Listeners []Listener
	// Authorizer enables Kafka's authorizer for the mode. Users of Listeners need [Cluster.Grant].
	// Clients of the plaintext listeners have all permissions.
	Authorizer bool
	// KeepsScram adds a credential of each SCRAM mechanism that no test removes. If the last one of a mechanism
	// is removed while another is created, brokers can lose the new one.
	KeepsScram bool
	// Ports are the local client ports of brokers 1, 2, 3 and so on. A missing or zero port means
	// any free port.
	Ports []int
}

// withoutPeriodicWork turns off the tasks of Kafka that disturb tests, unless
// ServerProperties has their settings.
func (o Options) withoutPeriodicWork() Options {
	// Every five minutes, Kafka would elect preferred leaders in the middle of some test.
	properties := map[string]string{"auto.leader.rebalance.enable": "false"}

	// It would also delete the old records that tests write, and so change a verdict between two plans.
	if !o.Tiered {
		properties["log.retention.check.interval.ms"] = "86400000"
	}

	// Replicating empty metadata records takes nearly all CPU time of an idle cluster. Before Kafka
	// 4.1, brokers need them to see a change soon (KIP-1166).
	if o.Version == DefaultVersion {
		properties["metadata.max.idle.interval.ms"] = "0"
	}

	maps.Copy(properties, o.ServerProperties)
	o.ServerProperties = properties
	return o
}

func (o Options) withDefaults() (Options, error) {
	if o.Version == "" {
		o.Version = DefaultVersion
	}
	if o.Mode == "" {
		o.Mode = KRaft
	}
	if o.Brokers == 0 {
		o.Brokers = composeNodes
	}
	if o.Brokers < 0 {
		return o, fmt.Errorf("a cluster of %d brokers cannot be started", o.Brokers)
	}
	if len(o.Ports) > o.Brokers {
		return o, fmt.Errorf("%d client ports for %d brokers", len(o.Ports), o.Brokers)
	}
	if len(o.Racks) > o.Brokers {
		return o, fmt.Errorf("%d racks for %d brokers", len(o.Racks), o.Brokers)
	}
	if err := o.checkListeners(); err != nil {
		return o, err
	}
	if err := o.checkVersion(); err != nil {
		return o, err
	}
	return o, o.checkLogDirs()
}
