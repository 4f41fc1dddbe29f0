// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"context"
	"fmt"
)

// hasEntryPoint reports whether the version has the entry point for containers, which writes
// server.properties and formats the storage (KIP-975, Kafka 3.7).
func (o Options) hasEntryPoint() bool {
	major, minor, _ := parseVersion(o.Version)
	return major > 3 || major == 3 && minor >= 7
}

// propertiesOf returns the server properties that the entry point makes of an environment.
func propertiesOf(env map[string]string) map[string]string {
	properties := map[string]string{}
	for variable, value := range env {
		if name, ok := propertyName(variable); ok {
			properties[name] = value
		}
	}
	return properties
}

// formatStorage formats the directories of a KRaft node. ZooKeeper mode does not need that.
func (n *node) formatStorage(ctx context.Context, run *runtime) error {
	if n.properties["process.roles"] == "" {
		return nil
	}

	args := append(n.jvmFlags(run), run.generation.logFlag+n.logConfig(run), "-cp", n.classPath(run),
		"kafka.tools.StorageTool", "format", "--cluster-id="+n.env["CLUSTER_ID"], "--config", n.config())
	if output, err := n.java(ctx, run, nil, args).CombinedOutput(); err != nil {
		return fmt.Errorf("format node %d: %w\n%s", n.id, err, tail(string(output), 20))
	}
	return nil
}
