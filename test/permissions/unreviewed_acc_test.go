// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// column is a way in which a plan can miss a harmful change.
type column struct {
	name string
	// updates and destroys say what the plan does. Otherwise it creates.
	updates, destroys                            bool
	unknownName, unknownValue, unknownConnection bool
	// afterPlan: the change outside Terraform comes between the plan and its apply.
	afterPlan bool
	// byDefault: fail_on_risks is empty.
	byDefault bool
	noRefresh bool
}

var columns = []column{
	{name: "unknown name", unknownName: true},
	{name: "unknown value", unknownValue: true},
	{name: "unknown connection", unknownConnection: true},
	{name: "saved create", afterPlan: true},
	{name: "saved update", updates: true, afterPlan: true},
	{name: "saved destroy", destroys: true, afterPlan: true},
	{name: "no refresh", updates: true, noRefresh: true, byDefault: true},
}

// bodies returns the bodies of a resource before and after the change. Both are empty if the cell does not exist.
func (col column) bodies(c cell) (before, after string) {
	switch {
	case col.destroys && c.createsTopic:
		return "", ""
	case col.updates:
		return c.start, c.update
	case col.destroys:
		return c.start, ""
	case col.unknownValue && c.isHarmful:
		return c.start, c.unknownValue
	case col.unknownValue:
		return c.start, c.unknownHarmless
	default:
		return "", c.create
	}
}

// stopsPlan reports whether the plan has all that it needs to stop the change.
func (col column) stopsPlan(c cell) bool {
	return c.isHarmful && (col.unknownValue || col.noRefresh || col.unknownName && c.seesUnknownName)
}

// table has all cells of a column in one configuration.
type table struct {
	*cli.Workspace
	column
	t     *testing.T
	cells []cell
}

func newTable(t *testing.T, col column) table {
	tb := table{Workspace: cli.New(t), column: col, t: t}
	h := acctest.NewHarness(t, own.Cluster(t))
	h.ResetBrokerConfigs()

	var protected []string
	for _, r := range rows {
		for i, isHarmful := range []bool{true, false} {
			c := cell{row: r, Harness: h, t: t, isHarmful: isHarmful, name: testbed.UniqueName(t), broker: 3}
			if before, after := col.bodies(c); before+after == "" {
				continue
			}

			switch r.typeName {
			case brokerConfig: // no topic of another row inherits from brokers 1 and 2
				c.broker = 1 + i
				h.Cluster.CreateTopicOn(t, c.name, []int32{int32(c.broker)})
			case topicConfig, topicAssignment, "kafka_acl":
				h.Cluster.CreateTopicOn(t, c.name, []int32{int32(c.broker)})
			case "kafka_topic":
				t.Cleanup(func() { h.Cluster.DeleteTopic(t, c.name) })
			case "kafka_user_scram_credential":
				protected = append(protected, "User:"+c.name)
			}
			tb.cells = append(tb.cells, c)
		}
	}
	tb.Setenv("KAFKA_PROTECTED_PRINCIPALS", strings.Join(protected, ";"))
	return tb
}

// declare writes the configuration, with the change of those cells that match. The first apply with a change makes
// the unknown values known.
func (tb table) declare(changes func(cell) bool) {
	const later = "${terraform_data.later.output}"
	unknownIf := func(isUnknown bool, text string) string {
		if isUnknown {
			return later + text
		}
		return text
	}

	hcl := cli.ProviderBlock([]string{unknownIf(tb.unknownConnection, own.Cluster(tb.t).BootstrapServers()[0])})
	if slices.ContainsFunc(tb.cells, changes) {
		hcl += `resource "terraform_data" "later" { input = "" }` + "\n"
	}
	for _, c := range tb.cells {
		body, after := tb.bodies(c)
		if changes(c) {
			body = after
		}
		if body != "" {
			fill := strings.NewReplacer("LATER", later, "USER", c.name,
				"NAME", unknownIf(tb.unknownName, c.name), "BROKER", unknownIf(tb.unknownName, strconv.Itoa(c.broker)))
			hcl += fill.Replace(fmt.Sprintf("resource %q %q {\n%s\n%s\n}\n", c.typeName, c.label(), c.object, body))
		}
	}
	tb.Write("main.tf", hcl)
}

// accept accepts the risk of the cells that match. It always accepts the reset of the retention or the quota that
// expose has set, so that only its effect on records and clients counts.
func (tb table) accept(matches func(cell) bool) {
	var entries []string
	for _, c := range tb.cells {
		switch c.typeName {
		case topicConfig:
			entries = append(entries, "overwrite:"+c.name)
		case brokerConfig:
			entries = append(entries, fmt.Sprint("overwrite:broker/", c.broker))
		case "kafka_quota":
			entries = append(entries, "overwrite:quota/user="+c.name+"_client-id=app")
		}
		if matches(c) {
			entries = append(entries, "*"+c.risk+":*"+c.name+"*")
		}
	}
	tb.AcceptRisks(entries...)
}

func (tb table) expose() {
	for _, c := range tb.cells {
		c.expose(c)
	}
}

// expectRisks fails the test unless exactly the cells that match have a diagnostic with their risk and all texts.
// Terraform gives no address for a deleted block, so the ID of the risk identifies the cell.
func (tb table) expectRisks(diagnostics []cli.Diagnostic, matches func(cell) bool, texts ...string) {
	tb.t.Helper()
	for _, c := range tb.cells {
		id := regexp.MustCompile(`Risk: \w*` + c.risk + `:\S*` + regexp.QuoteMeta(c.name))
		i := slices.IndexFunc(diagnostics, func(d cli.Diagnostic) bool { return id.MatchString(d.Detail) })
		if found := i >= 0; found != matches(c) {
			tb.t.Errorf("%s has the risk %s: %v, want %v", c.address(), c.risk, found, matches(c))
		}
		for _, text := range texts {
			if i >= 0 && !strings.Contains(strings.ToLower(diagnostics[i].Detail), text) {
				tb.t.Errorf("The message of %s lacks %q: %s", c.address(), text, diagnostics[i].Detail)
			}
		}
	}
	if tb.t.Failed() {
		tb.t.Fatalf("%+v", diagnostics)
	}
}

// remedies returns the texts of each error with which an apply stops a change. If the CLI repeats the checks of the
// plan, they can stop a change before its write does, and the error is then that of a plan.
func (tb table) remedies() []string {
	if runstate.AnnouncesApply(tb.TerraformVersion()) {
		return []string{"to accept_risks", "plan again"}
	}
	return []string{"to accept_risks"}
}

func (tb table) expectWritten(matches func(cell) bool) {
	tb.t.Helper()
	for _, c := range tb.cells {
		if got := c.isWritten(c); got != matches(c) {
			tb.t.Errorf("%s was written: %v, want %v", c.address(), got, matches(c))
		}
	}
	for _, instance := range tb.State() {
		if instance.Status != "" {
			tb.t.Errorf("%s is %s", instance.Address, instance.Status)
		}
	}
}

// The plan or the apply stops each harmful change, and its harmless twin is applied in the same run.
func TestAccNoWriteEscapesTheChecks(t *testing.T) {
	for _, col := range columns {
		t.Run(col.name, func(t *testing.T) {
			tb := newTable(t, col)
			defer tb.cells[0].ResetBrokerConfigs()
			tb.run()
		})
	}
}

func (tb table) run() {
	all, none := func(cell) bool { return true }, func(cell) bool { return false }
	isHarmful := func(c cell) bool { return c.isHarmful }
	refresh := "-refresh=" + strconv.FormatBool(!tb.noRefresh)

	if tb.updates || tb.destroys || tb.unknownValue {
		tb.declare(none)
		tb.accept(func(c cell) bool { return c.typeName == "kafka_quota" }) // it starts from a very low rate
		tb.Run("apply", "-auto-approve").Succeeds()
	}
	if !tb.byDefault {
		tb.FailOnRisks()
	}
	tb.accept(none)
	if !tb.afterPlan {
		tb.expose()
	}

	tb.declare(all)
	plan := []string{"plan", "-out=plan", refresh}
	if slices.ContainsFunc(tb.cells, tb.stopsPlan) {
		tb.expectRisks(tb.Run("plan", "-json").Exits(cli.Failed).Diagnostics("error"), tb.stopsPlan)
		for _, c := range slices.DeleteFunc(slices.Clone(tb.cells), tb.stopsPlan) {
			plan = append(plan, "-target="+c.address())
		}
	}
	planned := tb.Run(append(plan, "-json")...).Succeeds()
	if tb.afterPlan {
		tb.expose()
	}

	stopsApply := func(c cell) bool { return c.isHarmful && !tb.stopsPlan(c) }
	tb.expectRisks(tb.Run("apply", "-json", "plan").Diagnostics("error"), stopsApply, tb.remedies()...)
	tb.expectWritten(func(c cell) bool { return !c.isHarmful })

	unlisted := slices.DeleteFunc(planned.Diagnostics("warning"), func(d cli.Diagnostic) bool { return !strings.Contains(d.Summary, "cannot list") })
	if warns := tb.unknownName || tb.unknownConnection; len(unlisted) > 1 || warns != (len(unlisted) == 1) {
		tb.t.Errorf("The plan has %d warnings about resets that it cannot list", len(unlisted))
	}

	tb.t.Log("A new plan shows the real change, and can be applied.")
	tb.accept(isHarmful)
	tb.expectRisks(tb.Run("apply", "-json", "-auto-approve", refresh).Succeeds().Diagnostics("warning"), isHarmful)
	tb.expectWritten(all)
}
