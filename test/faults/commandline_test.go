// SPDX-License-Identifier: MPL-2.0

package faults

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// commandLine is the Terraform CLI with a workspace.
type commandLine struct {
	t        *testing.T
	w        *cli.Workspace
	recorder *testbed.Recorder
}

// write writes the configuration as JSON, which Terraform reads like HCL. imports are the names of
// topics by address.
func (c *commandLine) write(config []declaration, imports map[string]string, requestTimeout string) {
	c.t.Helper()
	resources := map[string]map[string]any{}
	for _, d := range config {
		typeName, name, _ := strings.Cut(d.address, ".")
		block := map[string]any{}
		maps.Copy(block, d.config)
		if d.needs != "" {
			block["depends_on"] = []string{d.needs}
		}
		if resources[typeName] == nil {
			resources[typeName] = map[string]any{}
		}
		resources[typeName][name] = block
	}
	blocks := []map[string]any{}
	for address, id := range imports {
		blocks = append(blocks, map[string]any{"to": address, "id": id})
	}
	text, err := json.MarshalIndent(map[string]any{
		"terraform": map[string]any{"required_providers": map[string]any{"kafka": map[string]any{"source": "kafka-layout/kafka"}}},
		"provider":  map[string]any{"kafka": map[string]any{"bootstrap_servers": c.recorder.BootstrapServers(), "request_timeout": requestTimeout}},
		"resource":  resources, "import": blocks,
	}, "", "  ")
	if err != nil {
		c.t.Fatal(err)
	}
	c.w.Write("main.tf.json", string(text))
}

// applyWithFaults runs terraform apply while the network has faults. Errors are expected.
func (c *commandLine) applyWithFaults(config []declaration, n *network) *cli.Result {
	c.write(config, nil, "5s")
	stop := c.recorder.Intercept(n.judge)
	defer stop()
	apply, done := c.w.Start("apply", "-auto-approve"), make(chan struct{})
	go func() {
		select {
		case <-n.killed:
			apply.KillProviders()
		case <-done:
		}
	}()
	defer close(done)
	result := apply.Wait()
	for _, bug := range []string{"inconsistent", "produced an invalid", "produced invalid", "panic", "canary-"} {
		if strings.Contains(result.Text(), bug) {
			c.t.Errorf("An apply with faults said %q: %s", bug, result.Text())
		}
	}
	return result
}

// converge applies without faults, with an import block for each topic that the plan offers to import.
func (c *commandLine) converge(config []declaration) (adopted int, err error) {
	c.write(config, nil, "30s")
	result := c.w.Run("apply", "-auto-approve")
	for c.forgetDuplicates(config, result.Text()) {
		result = c.w.Run("apply", "-auto-approve")
	}
	imports := map[string]string{}
	for _, d := range config {
		if name, _ := d.config["name"].(string); d.typeName() == "kafka_topic" && strings.Contains(result.Text(), fmt.Sprintf("Topic %q already exists", name)) {
			imports[d.address] = name
		}
	}
	if len(imports) > 0 {
		c.write(config, imports, "30s")
		result = c.w.Run("apply", "-auto-approve")
	}
	if result.Code != 0 {
		return len(imports), errors.New("the apply after the faults: " + errorsOf(result))
	}
	return len(imports), c.expectEmpty()
}

func (c *commandLine) expectEmpty() error {
	if result := c.w.Run("plan", "-detailed-exitcode"); result.Code != cli.NoChanges {
		return errors.New("the second plan is not empty: " + result.Text())
	}
	return nil
}

// errorsOf returns the output from the first error on.
func errorsOf(result *cli.Result) string {
	_, text, _ := strings.Cut(result.Text(), "Error: ")
	return text
}

// remaining returns the declarations whose resource is also in the next configuration. Terraform 1.11 plans
// the destroy of a removed block with the state before the refresh, so configs that were added outside
// Terraform stay.
func remaining(config, next []declaration) []declaration {
	return slices.DeleteFunc(slices.Clone(config), func(d declaration) bool {
		return !slices.ContainsFunc(next, func(n declaration) bool { return n.address == d.address })
	})
}

// The same runs as in process, with the Terraform CLI, its state file and a provider that gets SIGKILL.
func TestAccRandomRuns(t *testing.T) {
	testbed.Slow(t, "it is a random test")
	t.Parallel()
	first, runs := number(t, "FAULTS_SEED", 1), number(t, "FAULTS_CLI_RUNS", 1)
	total := &tally{counts: map[string]int{}}
	t.Cleanup(func() { t.Logf("%d runs with the CLI from seed %d:\n%s", runs, first, total) })
	for seed := first; seed < first+runs; seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			t.Parallel()
			c := own.Cluster(t)
			h := acctest.NewHarness(t, c)
			w := newWorld(uint64(seed), fmt.Sprintf("faults-%d-%d", seed, time.Now().UnixNano()), false)
			terraform := &commandLine{t: t, w: cli.New(t), recorder: testbed.Record(t, c)}
			terraform.w.AcceptRisks(takeovers)
			base := w.others(t, h)
			var config []declaration
			for round := range rounds {
				next := w.configuration()
				w.disturb(t, h, remaining(config, next))
				config = next
				survives := -1
				if w.chance(50) {
					survives = 20 + w.random.IntN(100)
				}
				n := newNetwork(rand.New(rand.NewPCG(uint64(seed), uint64(2+round))), 5+w.random.IntN(15), survives)
				failed := terraform.applyWithFaults(config, n)
				total.add(n.faults())
				adopted, err := 0, error(nil)
				if failed.Code != 0 || announcesWork(failed.Text()) {
					adopted, err = terraform.converge(config)
				} else {
					err = terraform.expectEmpty() // an apply without errors has done everything
				}
				total.add(map[string]int{"applies with faults": 1, "applies that failed": min(1, failed.Code), "resources declared": len(config), "topics imported after a lost create": adopted})
				if err != nil {
					t.Fatalf("Round %d: %v\nThe apply with faults said: %s", round, err, errorsOf(failed))
				}
				w.expect(t, h, base, config)
			}
		})
	}
}
