// SPDX-License-Identifier: MPL-2.0

//go:build unix

package docs_test

import (
	"bufio"
	"context"
	"os"
	"os/exec"
	"syscall"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
)

// pluginCookie tells a provider that Terraform has started it. It is the same for all providers.
const pluginCookie = "TF_PLUGIN_MAGIC_COOKIE=d602bf8f470bc67ca7faa0386276bbdd4330efaf76d1a219cb4d6991ca9872b2"

// Some CI systems send SIGTERM to every process of a job. The provider must stay for the writes that have begun, and
// must still end if Terraform never stops it.
func TestAccProviderOutlivesSIGTERM(t *testing.T) {
	t.Parallel()
	cli.Bare(t) // skips the test before the provider is built
	provider := cli.Provider(t)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()

	// The provider leaves its socket behind. A relative path is short enough for one.
	cmd := exec.CommandContext(ctx, provider)
	cmd.Dir, cmd.Env = t.TempDir(), append(os.Environ(), pluginCookie, "PLUGIN_UNIX_SOCKET_DIR=.")
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	if _, err := bufio.NewReader(stdout).ReadString('\n'); err != nil {
		t.Fatalf("The provider did not print its address: %v", err)
	}

	sent := time.Now()
	if err := cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	err = cmd.Wait()

	// A slow machine cannot break a lower bound.
	if lived := time.Since(sent); lived < 10*time.Second || cmd.ProcessState.ExitCode() != 1 {
		t.Errorf("The provider ended %s after SIGTERM, with %v", lived, err)
	}
}
