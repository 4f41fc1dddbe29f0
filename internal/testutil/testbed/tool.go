// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
)

// RunTool runs one of Kafka's command-line tools and returns
// its standard output. An error contains the complete output. Example:
//
//	c.RunTool(ctx, "org.apache.kafka.tools.ConfigCommand", "--bootstrap-server", c.BootstrapServers()[0], "--describe", "--topic", "t")
func (c *Cluster) RunTool(ctx context.Context, class string, args ...string) (string, error) {
	cmd, err := ToolCommand(ctx, class, args...)
	if err != nil {
		return "", err
	}
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Run(); err != nil {
		return stdout.String(), fmt.Errorf("%s %s: %w\n%s", class, strings.Join(args, " "), err, strings.TrimSpace(stdout.String()+stderr.String()))
	}
	return stdout.String(), nil
}

// ToolCommand returns a command that runs a class of [DefaultVersion] on the local JVM. Its tools also work with
// older brokers.
func ToolCommand(ctx context.Context, class string, args ...string) (*exec.Cmd, error) {
	java, err := findJava(ctx)
	if err != nil {
		return nil, err
	}
	path, err := classPath(ctx, DefaultVersion)
	if err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(ctx, java, append([]string{"-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", path, class}, args...)...)
	cmd.Env = []string{"PATH=" + os.Getenv("PATH")}
	return cmd, nil
}
