// SPDX-License-Identifier: MPL-2.0

//go:build unix

package docs_test

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
)

// cancellation is a signal to the shell of a step, or to its whole process group.
type cancellation struct {
	signal  syscall.Signal
	toGroup bool
}

var cancellations = map[string]cancellation{
	"SIGINT to the shell":  {signal: syscall.SIGINT},
	"SIGTERM to the shell": {signal: syscall.SIGTERM},
	"SIGINT to the group":  {signal: syscall.SIGINT, toGroup: true},
	"SIGTERM to the group": {signal: syscall.SIGTERM, toGroup: true},
}

func (c cancellation) send(t *testing.T, shell int) {
	t.Helper()
	if c.toGroup {
		shell = -shell
	}
	if err := syscall.Kill(shell, c.signal); err != nil {
		t.Errorf("Send the signal: %v", err)
	}
}

// prepareSignals skips the test without the programs of summary.sh, and lets shells trap SIGINT.
func prepareSignals(t *testing.T) {
	t.Helper()
	for _, program := range []string{"jq", "setsid"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skip("did not run: the test needs " + program)
		}
	}

	// Tests that run in the background ignore SIGINT, and a shell inherits that unless its parent has a handler.
	if signal.Ignored(os.Interrupt) {
		signal.Notify(make(chan os.Signal, 1), os.Interrupt)
	}
}

// awaitText reports whether a file gets a text within a minute.
func awaitText(t *testing.T, file, text string) bool {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()

	err := poll.Until(ctx, 10*time.Millisecond, 100*time.Millisecond, func() (bool, error) {
		content, err := os.ReadFile(file)
		return err == nil && strings.Contains(string(content), text), nil
	})
	if err != nil {
		t.Errorf("%s lacks %q: %v", filepath.Base(file), text, err)
	}
	return err == nil
}

// cancelStep runs the step of the GitHub workflow that has a command, and cancels it when the file "busy" says so.
func cancelStep(t *testing.T, w *cli.Workspace, command string, c cancellation) *cli.Result {
	t.Helper()
	steps := regexp.MustCompile(`(?m)^ +- run: (?:\|\n((?: {10}.+\n)+)|(.+))`)
	for _, step := range steps.FindAllStringSubmatch(pageText(t, "examples/ci/github-actions.yml"), -1) {
		if strings.Contains(step[0], command) {
			w.Write("step.sh", strings.ReplaceAll(step[1]+step[2], "ci/summary.sh", "summary.sh")+"\n")
		}
	}
	w.Write("summary.sh", pageText(t, "examples/ci/summary.sh"))
	w.Setenv("SUMMARY_FILE", "summary.txt")

	lock := w.Path(".terraform.tfstate.lock.info")
	var cancelling sync.WaitGroup
	defer cancelling.Wait()
	cancelling.Go(func() {
		if !awaitText(t, w.Path("busy"), "busy") || !awaitText(t, lock, "Operation") {
			return
		}
		text, _ := os.ReadFile(w.Path("shell.pid")) // without the file, the number is invalid
		shell, err := strconv.Atoi(strings.TrimSpace(string(text)))
		if err != nil {
			t.Error(err)
			return
		}
		c.send(t, shell)
	})

	// GitHub's manual has this command for a step that names no shell.
	result := w.Shell("echo $$ > shell.pid; exec bash -e step.sh")
	if _, err := os.Stat(lock); err == nil {
		t.Error("The state is still locked.")
	}
	return result.Exits(cli.Failed).SaysNot("Two interrupts", "operation canceled")
}

// silentBroker returns an address that never responds. It writes the file "busy" when the provider connects.
func silentBroker(t *testing.T, w *cli.Workspace) string {
	t.Helper()
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })

	go func() {
		if conn, err := listener.Accept(); err == nil {
			context.AfterFunc(t.Context(), func() { _ = conn.Close() })
			_ = os.WriteFile(w.Path("busy"), []byte("busy"), 0o600) // cancelStep reports a missing file
		}
	}()
	return listener.Addr().String()
}

func TestAccCancelledPlanUnlocksTheState(t *testing.T) {
	prepareSignals(t)
	for name, c := range cancellations {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := cli.New(t)
			w.Write("main.tf", cli.ProviderBlock([]string{silentBroker(t, w)})+`data "kafka_brokers" "all" {}`)

			cancelStep(t, w, "terraform plan", c).Says("## Plan (exit code 1)", "execution halted")
		})
	}
}

// The provisioner of slowApply ignores a signal to the group, so that only Terraform can end it.
const slowApply = `
resource "terraform_data" "done" {}

resource "terraform_data" "slow" {
  input = terraform_data.done.id
  provisioner "local-exec" { command = "trap '' INT TERM; echo busy > busy; exec sleep 30" }
}
`

func TestAccCancelledApplySavesTheState(t *testing.T) {
	prepareSignals(t)
	for name, c := range cancellations {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := cli.Bare(t)
			w.Write("main.tf", slowApply)
			w.Run("plan", "-out=kafka.tfplan").Succeeds()

			cancelStep(t, w, "terraform apply", c).Says("Stopping operation")
			if _, ok := w.Instance("terraform_data.done"); !ok {
				t.Error("The state lacks the resource that was created.")
			}
		})
	}
}

// countsSignals is a command that notes each signal in the file "log", and ends when the file "end" exists.
const countsSignals = `
n=0
trap 'n=$((n + 1)); echo "signal $n" >> log' INT TERM
echo started >> log
until [ -e end ] || [ ! -e log ]; do sleep 0.05; done
echo "ended after $n signals"
exit 7
`

// Terraform ends too soon after the first signal to show what happens to a further one.
func TestSummaryPassesEachSignalOnOnce(t *testing.T) {
	prepareSignals(t)
	for _, shell := range []string{"sh", "bash"} {
		for name, c := range cancellations {
			t.Run(fmt.Sprintf("%s, %s", shell, name), func(t *testing.T) {
				t.Parallel()
				dir := t.TempDir()
				var output strings.Builder
				cmd := exec.CommandContext(t.Context(), shell, "-c", pageText(t, "examples/ci/summary.sh"),
					"summary.sh", "Plan", "sh", "-c", countsSignals)
				cmd.Dir, cmd.Stdout, cmd.Env = dir, &output, append(os.Environ(), "SUMMARY_FILE=summary.txt")
				cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
				if err := cmd.Start(); err != nil {
					t.Fatal(err)
				}

				log := filepath.Join(dir, "log")
				ok := awaitText(t, log, "started")
				for n := 1; ok && n <= 2; n++ {
					c.send(t, cmd.Process.Pid)
					ok = awaitText(t, log, fmt.Sprintf("signal %d", n))
				}
				if err := os.WriteFile(filepath.Join(dir, "end"), nil, 0o600); err != nil {
					t.Fatal(err)
				}

				err := cmd.Wait()
				if cmd.ProcessState.ExitCode() != 7 || !strings.Contains(output.String(), "ended after 2 signals") {
					t.Errorf("The script ended with %v:\n%s", err, &output)
				}
			})
		}
	}
}
