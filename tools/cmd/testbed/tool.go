// SPDX-License-Identifier: MPL-2.0

package main

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// toolClasses are the Java classes of Kafka's command-line tools, keyed by script name.
var toolClasses = map[string]string{
	"kafka-cluster.sh":             "org.apache.kafka.tools.ClusterTool",
	"kafka-configs.sh":             "org.apache.kafka.tools.ConfigCommand",
	"kafka-topics.sh":              "org.apache.kafka.tools.TopicCommand",
	"kafka-reassign-partitions.sh": "org.apache.kafka.tools.reassign.ReassignPartitionsCommand",
}

// tool runs one of Kafka's command-line tools in this terminal and returns its exit code. It uses
// the JAR files of the brokers.
func tool(ctx context.Context, script string, args []string) (int, error) {
	class, known := toolClasses[script]
	if !known {
		return exitUsage, fmt.Errorf("%q is not one of %s", script, strings.Join(slices.Sorted(maps.Keys(toolClasses)), ", "))
	}
	cmd, err := testbed.ToolCommand(ctx, class, args...)
	if err != nil {
		return exitFailed, err
	}
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	return exitCode(cmd.Run())
}

// jars prints the class path of the brokers.
func jars(ctx context.Context) (int, error) {
	path, err := testbed.ImageJars(ctx)
	if err != nil {
		return exitFailed, err
	}
	fmt.Println(path)
	return exitOK, nil
}
