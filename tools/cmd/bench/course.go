// SPDX-License-Identifier: MPL-2.0

package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/terraformcli"
)

// course is one combination of subject, size, latency and parallelism.
type course struct {
	subject           subject
	size, parallelism int
	latency           time.Duration
	servers           []string
	// loginServers are the listeners for a subject that logs in.
	loginServers []string
	series       series
	dir          string
}

// figure has the medians of one command for each provider.
type figure struct {
	course  course
	command string
	// baseline is the build of -beside, or the floor. It is zero if the subject is compared with neither.
	ours, baseline sample
}

// step is one command of the course.
type step struct {
	name string
	args []string
	// unchanged makes changes in the plan an error.
	unchanged bool
	// shows is a text that the output must have.
	shows string
	// hides is a text that the output must not have.
	hides string
}

// Names of steps. All others need the creation.
const (
	creation      = "apply, all created"
	planUnchanged = "plan, unchanged"
	planChanged   = "plan, all changed"
	planLower     = "plan, lower retention"
	planOfApplier = "plan, apply user"
	planOfPlanner = "plan, plan user"
	applyChanged  = "apply, all changed"
	destruction   = "destroy"

	// planUnbalanced is the only step on a cluster that cannot move replicas, so it needs no creation.
	planUnbalanced = "plan, unbalanced"
)

// sixDaysLess is the edition that lowers the retention of seven days to one.
const sixDaysLess = "-518400000"

const configuration = `
terraform {
  required_providers {
    kafka = { source = "kafka-layout/kafka" }
  }
}
variable "edition" { type = number }
variable "size" { type = number }
variable "user" { default = "` + applyUser + `" }
provider "kafka" {
  bootstrap_servers = [%s]
  %s
}
%s
`

func (c course) allSteps() []step {
	common := []string{"-no-color", "-input=false", fmt.Sprintf("-parallelism=%d", c.parallelism), fmt.Sprintf("-var=size=%d", c.size)}
	apply := func(value string) []string {
		return slices.Concat([]string{"apply", "-auto-approve"}, common, []string{"-var=edition=" + value})
	}
	plan := func(value string) []string {
		return slices.Concat([]string{"plan"}, common, []string{"-var=edition=" + value})
	}
	allChange := fmt.Sprintf(" %d to change", c.size)
	return []step{
		{name: planUnbalanced, args: plan("0"), shows: " -> "},
		{name: creation, args: apply("0")},
		{name: planUnchanged, args: plan("0"), unchanged: true},
		{name: "apply, unchanged", args: apply("0"), unchanged: true},
		{name: planChanged, args: plan("1")},
		{name: planLower, args: plan(sixDaysLess), shows: `Group "` + groupPrefix},
		{name: planOfApplier, args: plan("1"), shows: allChange, hides: notValidated},
		{name: planOfPlanner, args: append(plan("1"), "-var=user="+planUser), shows: allChange, hides: notValidated},
		{name: planMoreACLs, args: plan(strconv.Itoa(c.changedACLs())), shows: fmt.Sprintf(" %d to add, 0 to change", c.changedACLs())},
		{name: planFewerACLs, args: plan(strconv.Itoa(-c.changedACLs())), shows: `Group "bench-`, hides: "not checked"},
		{name: applyChanged, args: apply("1")},
		{name: destruction, args: slices.Concat([]string{"destroy", "-auto-approve"}, common, []string{"-var=edition=1"})},
	}
}

// steps returns the steps to run. Without a seeded state, the resources must be created first.
func (c course) steps() []step {
	creates := !c.seeded() && !c.subject.simulated && c.subject.activeGroups == 0
	return slices.DeleteFunc(c.allSteps(), func(s step) bool { return !c.measures(s) && (s.name != creation || !creates) })
}

func (c course) measures(s step) bool {
	if (s.name == planUnbalanced) != c.subject.simulated {
		return false
	}
	if (s.name == planMoreACLs || s.name == planFewerACLs) != (c.subject.activeGroups > 0) {
		return false
	}
	if s.name == planLower && c.subject.groups == 0 || (s.name == planOfApplier || s.name == planOfPlanner) && !c.subject.logsIn {
		return false
	}
	return len(c.series.commands) == 0 || slices.Contains(c.series.commands, s.name)
}

// measure runs the steps with each provider in turn, so that both have the same conditions. They take turns at going
// first, because brokers get faster with use. baseline is empty if there is nothing to compare with.
func (c course) measure(ctx context.Context, ours, baseline string) ([]figure, error) {
	binaries, samples := []string{ours}, map[string][][]sample{}
	if baseline != "" {
		binaries = append(binaries, baseline)
	}

	for range c.series.runs {
		for _, binary := range binaries {
			taken, err := c.walk(ctx, binary)
			if err != nil {
				return nil, err
			}
			samples[binary] = append(samples[binary], taken)
		}
		slices.Reverse(binaries)
	}

	return c.figures(samples[ours], samples[baseline]), nil
}

func (c course) figures(ofOurs, ofBaseline [][]sample) (figures []figure) {
	for i, s := range c.steps() {
		if !c.measures(s) {
			continue
		}

		f := figure{course: c, command: s.name, ours: median(ofOurs, i)}
		if ofBaseline != nil {
			f.baseline = median(ofBaseline, i)
		}
		figures = append(figures, f)
	}
	return figures
}

// walk runs the steps of a course in a new workspace with one provider.
func (c course) walk(ctx context.Context, binary string) ([]sample, error) {
	workspace, err := c.workspace(binary)
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(workspace) }()

	if err := c.reset(ctx); err != nil {
		return nil, err
	}

	if c.seeded() {
		if err := c.seed(ctx, workspace); err != nil {
			return nil, err
		}
	}

	if c.subject.activeGroups > 0 {
		if err := c.seedACLs(workspace); err != nil {
			return nil, err
		}
	}

	if c.subject.balances {
		if err := c.prepareBalance(ctx, workspace); err != nil {
			return nil, err
		}
	}

	var results []sample
	for _, s := range c.steps() {
		one, err := terraform(ctx, workspace, s)
		if err != nil {
			return nil, fmt.Errorf("%s with %s: %w", s.name, filepath.Base(filepath.Dir(binary)), err)
		}
		results = append(results, one)
	}
	return results, c.cleanUp(ctx)
}

func (c course) reset(ctx context.Context) error {
	if c.subject.reset == nil {
		return nil
	}
	return c.withAdmin(func(admin *kadm.Client) error { return c.subject.reset(ctx, admin, c.size) })
}

func (c course) cleanUp(ctx context.Context) error {
	if c.subject.cleanUp == nil {
		return nil
	}
	return c.withAdmin(func(admin *kadm.Client) error { return c.subject.cleanUp(ctx, admin) })
}

func (c course) withAdmin(do func(*kadm.Client) error) error {
	client, err := connect(c.servers)
	if err != nil {
		return err
	}
	defer client.Close()
	return do(kadm.NewClient(client))
}

func (c course) workspace(binary string) (string, error) {
	dir, err := os.MkdirTemp(c.dir, "workspace-")
	if err != nil {
		return "", err
	}
	servers, login := c.servers, ""
	if c.subject.logsIn {
		servers, login = c.loginServers, loginAttribute
	}
	quoted := make([]string, 0, len(servers))
	for _, server := range servers {
		quoted = append(quoted, fmt.Sprintf("%q", server))
	}
	files := map[string]string{
		"main.tf":  fmt.Sprintf(configuration, strings.Join(quoted, ", "), login+c.subject.settings, c.subject.resources),
		"cli.tfrc": terraformcli.DevOverrides(filepath.Dir(binary)),
	}
	for name, content := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			return "", err
		}
	}
	return dir, nil
}

// median returns the sample with the median time. Of two in the middle, it takes the faster one.
func median(runs [][]sample, step int) sample {
	all := make([]sample, 0, len(runs))
	for _, run := range runs {
		all = append(all, run[step])
	}
	slices.SortFunc(all, func(a, b sample) int {
		switch {
		case a.Seconds < b.Seconds:
			return -1
		case a.Seconds > b.Seconds:
			return 1
		}
		return 0
	})
	return all[(len(all)-1)/2]
}
