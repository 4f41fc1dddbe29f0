// SPDX-License-Identifier: MPL-2.0

package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/terraformcli"
)

// commandTimeout is the time after which a command is killed and its test fails.
const commandTimeout = 3 * time.Minute

// Workspace is a directory with a configuration and its state. It is removed after the test.
type Workspace struct {
	t         testing.TB
	terraform string
	dir       string
	env       []string
}

// New returns an empty workspace that uses the provider binary of this test through dev_overrides.
// Do not run terraform init.
func New(t testing.TB) *Workspace {
	t.Helper()
	w := Bare(t)
	w.ConfigureCLI(terraformcli.DevOverrides(filepath.Dir(Provider(t))))
	// The keys for each start of the provider take a third of the CPU time of a small plan. The tests
	// of the installation and of the demo keep TLS.
	w.Setenv("TF_DISABLE_PLUGIN_TLS", "1")
	return w
}

// Bare returns an empty workspace without a provider, see [Workspace.ConfigureCLI].
func Bare(t testing.TB) *Workspace {
	t.Helper()
	if os.Getenv("TF_ACC") == "" {
		t.Skip("Acceptance tests skipped unless env 'TF_ACC' set")
	}
	command := os.Getenv("TF_ACC_TERRAFORM_PATH")
	if command == "" {
		command = "terraform"
	}
	path, err := exec.LookPath(command)
	if err != nil {
		t.Fatalf("There is no Terraform: %v. Install it, or set TF_ACC_TERRAFORM_PATH to the command.", err)
	}
	w := &Workspace{t: t, terraform: path, dir: t.TempDir()}
	// By default, a process with the race detector waits for one second before it exits, and each
	// command starts several providers.
	w.env = []string{
		"CHECKPOINT_DISABLE=1", "TF_CLI_ARGS=-no-color",
		"TF_CLI_ARGS_init=-input=false", "TF_CLI_ARGS_plan=-input=false", "TF_CLI_ARGS_apply=-input=false",
		fmt.Sprintf("GORACE=atexit_sleep_ms=0 log_path=%q", w.Path(raceLog)), // a comma in the name of a test would end the path
	}
	w.ConfigureCLI("")
	t.Cleanup(w.reportRaces)
	t.Cleanup(w.reportSecrets)
	return w
}

// ConfigureCLI writes the CLI configuration file.
func (w *Workspace) ConfigureCLI(text string) {
	w.t.Helper()
	w.Write("cli.tfrc", text)
	w.Setenv("TF_CLI_CONFIG_FILE", w.Path("cli.tfrc"))
}

// Setenv sets a variable for the commands that follow.
func (w *Workspace) Setenv(name, value string) { w.env = append(w.env, name+"="+value) }

// Path returns the path of a file in the workspace.
func (w *Workspace) Path(name string) string { return filepath.Join(w.dir, name) }

// Write writes a file in the workspace.
func (w *Workspace) Write(name, text string) {
	w.t.Helper()
	if err := os.WriteFile(w.Path(name), []byte(text), 0o600); err != nil {
		w.t.Fatal(err)
	}
}

// Remove removes a file from the workspace.
func (w *Workspace) Remove(name string) {
	w.t.Helper()
	if err := os.Remove(w.Path(name)); err != nil {
		w.t.Fatal(err)
	}
}

// TerraformVersion returns the version of Terraform, such as 1.11.4, or "" if the CLI is OpenTofu.
func (w *Workspace) TerraformVersion() string {
	w.t.Helper()
	if version, isTerraform := strings.CutPrefix(w.versionLine(), "Terraform v"); isTerraform {
		return version
	}
	return ""
}

func (w *Workspace) versionLine() string {
	w.t.Helper()
	line, _, _ := strings.Cut(w.Run("version").Succeeds().Stdout, "\n")
	return line
}

// NeedsTerraform skips the test if the CLI is older than Terraform 1.minor, or is OpenTofu. The
// feature is the reason.
func (w *Workspace) NeedsTerraform(minor int, feature string) {
	w.t.Helper()
	version := w.versionLine()
	var major, has int
	if n, _ := fmt.Sscanf(version, "Terraform v%d.%d", &major, &has); n < 2 || major == 1 && has < minor {
		w.t.Skipf("did not run on %s: the test of %s needs HashiCorp's Terraform 1.%d or later", version, feature, minor)
	}
}

// Run runs Terraform and returns the result. The caller checks the exit code.
func (w *Workspace) Run(args ...string) *Result {
	w.t.Helper()
	return w.Start(args...).Wait()
}

// Shell runs a step of a pipeline with sh. In the step, the command terraform is the CLI under test.
func (w *Workspace) Shell(step string) *Result {
	w.t.Helper()
	bin := w.t.TempDir()
	if err := os.Symlink(w.terraform, filepath.Join(bin, "terraform")); err != nil {
		w.t.Fatal(err)
	}
	return w.start(step, "sh", "-ec", `PATH="$0:$PATH"; `+step, bin).Wait()
}

// Process is a running Terraform command.
type Process struct {
	w              *Workspace
	name           string
	cmd            *exec.Cmd
	cancel         context.CancelFunc
	stdout, stderr bytes.Buffer
	started        time.Time
}

// Start starts Terraform. The caller must call [Process.Wait].
func (w *Workspace) Start(args ...string) *Process {
	w.t.Helper()
	return w.start("terraform "+strings.Join(args, " "), w.terraform, args...)
}

func (w *Workspace) start(name, program string, args ...string) *Process {
	w.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), commandTimeout)
	p := &Process{w: w, name: name, cancel: cancel, started: time.Now()}
	p.cmd = exec.CommandContext(ctx, program, args...)
	p.cmd.Dir = w.dir
	p.cmd.Env = append(terraformcli.CleanEnvironment(os.Environ()), w.env...)
	p.cmd.Stdout, p.cmd.Stderr = &p.stdout, &p.stderr
	ownGroup(p.cmd)
	if err := p.cmd.Start(); err != nil {
		cancel()
		w.t.Fatalf("%s: %v", p.name, err)
	}
	return p
}

// Interrupt sends an interrupt to Terraform and its providers, like Ctrl-C in a terminal.
func (p *Process) Interrupt() {
	p.w.t.Helper()
	if err := interruptGroup(p.cmd); err != nil {
		p.w.t.Fatalf("Interrupt %s: %v", p.name, err)
	}
}

// KillProviders kills the providers of the command, but not Terraform, which then reports the lost
// connection.
func (p *Process) KillProviders() {
	p.w.t.Helper()
	if err := killProviders(p.cmd); err != nil {
		p.w.t.Fatalf("Kill the providers of %s: %v", p.name, err)
	}
}

// Wait waits for the command and returns its result. After commandTimeout it kills the command and
// fails the test.
func (p *Process) Wait() *Result {
	p.w.t.Helper()
	defer p.cancel()
	err := p.cmd.Wait()
	r := &Result{t: p.w.t, command: p.name, Stdout: p.stdout.String(), Stderr: p.stderr.String(), Code: p.cmd.ProcessState.ExitCode()}
	var exit *exec.ExitError
	if err != nil && (!errors.As(err, &exit) || r.Code < 0) {
		r.fatalf("it did not end by itself: %v", err)
	}
	// terraform show prints sensitive values.
	if err := searchSecrets(r.Stdout + r.Stderr); err != nil && !strings.HasPrefix(p.name, "terraform show") {
		p.w.t.Errorf("%s: %v", p.name, err)
	}
	p.w.t.Logf("%s: exit code %d after %.1f s", p.name, r.Code, time.Since(p.started).Seconds())
	return r
}

const raceLog = "data-race"

// reportRaces fails the test if the race detector found a data race in the provider. Terraform
// hides the output of providers.
func (w *Workspace) reportRaces() {
	reports, err := filepath.Glob(w.Path(raceLog + ".*"))
	if err != nil {
		w.t.Error(err)
	}
	for _, report := range reports {
		text, err := os.ReadFile(report)
		w.t.Errorf("The provider has a data race: %s (%v)", text, err)
	}
}
