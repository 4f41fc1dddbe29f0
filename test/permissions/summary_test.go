// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/yuin/goldmark/v2/ast"
	"github.com/yuin/goldmark/v2/parser"
	"github.com/yuin/goldmark/v2/text"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
)

const examplesCI = "../../examples/ci"

// markup is a name with the syntax of Markdown, HTML, mentions, workflow commands, GitLab's log and shells.
const markup = " ```` <b>@team</b> [x](y) ##[error]a ###[[ $(touch x)\n::error::b\n ```\n# c\r# d\u2028\x1b[0K\u202e"

func needsJQ(t *testing.T) {
	t.Helper()
	if _, err := exec.LookPath("jq"); err != nil {
		t.Skip("did not run: summary.sh needs jq")
	}
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

// activeText matches workflow commands, code fences and control characters.
var activeText = regexp.MustCompile("(?m)^\\s*::|##\\[|```|[\r\x1b\u2028\u202e]")

// expectSections fails the test unless a summary has these headings, and otherwise only plain text. It returns the
// text below each heading.
func expectSections(t *testing.T, summary string, headings ...string) map[string]string {
	t.Helper()
	source, sections := []byte(summary), map[string]string{}
	var found []string
	for node := range parser.New().Parse(source).Children() {
		heading, isHeading := node.(*ast.Heading)
		code, isCode := node.(*ast.CodeBlock)
		switch {
		case isHeading:
			found = append(found, text.NewLinesFromSegments(heading.Source()).Str(source))
		case isCode && code.CodeBlockKind == ast.CodeBlockKindIndented && len(found) > 0:
			sections[found[len(found)-1]] += code.Value.Str(source)
		default:
			t.Errorf("The summary has a %s:\n%s", node.Kind(), summary)
		}
	}

	// The notes of a real plan depend on the cluster.
	if !slices.ContainsFunc(headings, isNotes) {
		found = slices.DeleteFunc(found, isNotes)
	}
	if !slices.Equal(found, headings) || activeText.MatchString(summary) {
		t.Errorf("The summary has the headings %q, want %q, and the active text %q:\n%s",
			found, headings, activeText.FindString(summary), summary)
	}
	return sections
}

func isNotes(heading string) bool { return strings.HasPrefix(heading, "Notes and warnings") }

func expectText(t *testing.T, section string, parts ...string) {
	t.Helper()
	unwrapped := strings.Join(strings.Fields(section), " ")
	for _, part := range parts {
		if !strings.Contains(section, part) && !strings.Contains(unwrapped, part) {
			t.Errorf("The summary lacks %q:\n%s", part, section)
		}
	}
}

// summarize runs summary.sh for a command that prints the output and exits with 3. It returns the log and the summary.
func summarize(t *testing.T, output string, args ...string) (log, summary string) {
	t.Helper()
	needsJQ(t)
	file := filepath.Join(t.TempDir(), "summary")
	cmd := exec.CommandContext(t.Context(), "sh",
		append([]string{examplesCI + "/summary.sh", "Plan", "sh", "-c", "cat; exit 3", "sh"}, args...)...)
	cmd.Env = append(os.Environ(), "SUMMARY_FILE=", "GITHUB_STEP_SUMMARY="+file)
	cmd.Stdin = strings.NewReader(output)

	printed, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != 3 {
		t.Fatalf("The exit code of the command is lost: %v\n%s", err, printed)
	}
	return string(printed), readFile(t, file)
}

func TestSummary_sortsDiagnosticsAndKeepsNamesAsText(t *testing.T) {
	const accepted = "\n\nAccepted by accept_risks: outage:*\nRisk: outage:"
	var output strings.Builder
	for _, d := range []struct{ severity, summary, detail string }{
		{"warning", "A note", ""},
		{"warning", "Balance of the cluster", "copies 3 GiB"},
		{"warning", "Forged", markup + accepted + "a\nof a name\n\nRisk: key_order:b"},
		{"warning", "Accepted", markup + accepted + "c"},
		{"error", "Broken" + markup, markup},
		{"error", "Stopped", markup + "\n\nRisk: data_loss:d"},
	} {
		diagnostic, err := json.Marshal(map[string]string{
			"severity": d.severity, "summary": d.summary, "detail": d.detail, "address": "kafka_acl.x[" + markup + "]",
		})
		if err != nil {
			t.Fatal(err)
		}
		output.WriteString(`{"type": "diagnostic", "diagnostic": ` + string(diagnostic) + "}\n")
	}
	output.WriteString(`{"type": "diagnostic", "diagnostic": {"severity": "error", "summary": "Typo", ` +
		`"range": {"filename": "main.tf", "start": {"line": 7}}}}` + "\n" +
		`{"type": "diagnostic", "diagnostic": {"severity": "error", "summary": "Locked"}}` + "\npanic: no JSON\n42\n")

	log, summary := summarize(t, output.String(), "-json")
	sections := expectSections(t, summary, "Plan (exit code 3)", "Risks that stop the plan (1)", "Errors (3)",
		"Accepted risks (1)", "Other risks (1)", "Cost of moves (1)", "Notes and warnings (1)")
	expectText(t, sections["Plan (exit code 3)"], "panic: no JSON\n42")
	expectText(t, sections["Errors (3)"], "<b>@team</b> [x](y)", "$(touch x)", "Typo\nmain.tf:7", "Locked")
	expectText(t, sections["Accepted risks (1)"], "Risk: outage:c")
	expectText(t, sections["Other risks (1)"], "Risk: key_order:b")
	if log != summary {
		t.Errorf("The log differs from the summary:\n%s", log)
	}
}

func TestSummary_foldsWrapsAndListsTheChangesOfAStoppedPlan(t *testing.T) {
	entry := `"outage:` + strings.Repeat("a", 120) + `@2027-01-31"`
	long := strings.Repeat("word ::error::x ", 40) + entry
	diagnostic := func(severity, summary, detail string, index int) string {
		return fmt.Sprintf(`{"type": "diagnostic", "diagnostic": {"severity": %q, "summary": %q, "detail": %q, "address": "a.b[%d]"}}`+"\n",
			severity, summary, detail, index)
	}

	passed := diagnostic("warning", "A note", "Another text.", 33) + `{"type": "planned_change", "@message": "a.c: Plan to delete"}` + "\n"
	for i := range 33 {
		passed += diagnostic("warning", "A note", "The same text.", i)
	}
	_, summary := summarize(t, passed, "-json")
	notes := expectSections(t, summary, "Plan (exit code 3)", "Notes and warnings (34)")["Notes and warnings (34)"]
	expectText(t, notes, "A note (34 times)", "a.b[0], ", "a.b[32]", "a.b[33]\nAnother text.")
	if strings.Count(notes, "A note") != 1 || strings.Count(notes, "The same text.") != 1 {
		t.Errorf("The notes are not folded:\n%s", notes)
	}

	_, summary = summarize(t, passed+diagnostic("error", "Stopped", long, 0), "-json")
	sections := expectSections(t, summary, "Plan (exit code 3)", "Errors (1)", "Planned changes (1)")
	expectText(t, sections["Planned changes (1)"], "a.c: Plan to delete")
	expectText(t, sections["Errors (1)"], "\n"+entry+"\n")
	for line := range strings.Lines(summary) {
		if len(line) > 102 && !strings.Contains(line, entry) {
			t.Errorf("A line has %d characters: %s", len(line), line)
		}
	}
}

func TestSummary_keepsTheLinesToPaste(t *testing.T) {
	line := `  "match" = "` + strings.Repeat("a b,", 40) + `"`
	_, summary := summarize(t, fmt.Sprintf(`{"type": "diagnostic", "diagnostic": {"severity": "error", "summary": "Reset", "detail": %q}}`,
		"These configs are set:\n\n"+line+"\n\nRisk: overwrite:client-metrics/all"), "-json")

	const stops = "Risks that stop the plan (1)"
	expectText(t, expectSections(t, summary, "Plan (exit code 3)", stops)[stops], "\n"+line+"\n")
}

func TestSummary_countsNoChangesOfAStoppedPlan(t *testing.T) {
	const counts = `{"type": "change_summary", "@message": "Plan: 0 to add"}` + "\n"
	const failure = `{"type": "diagnostic", "diagnostic": {"severity": "error", "summary": "Stopped"}}` + "\n"

	for output, isCounted := range map[string]bool{counts: true, counts + failure: false} {
		if _, summary := summarize(t, output, "-json"); strings.Contains(summary, "0 to add") != isCounted {
			t.Errorf("The summary of %s is %s", output, summary)
		}
	}
}

// With job control, the command leads a process group, so setsid forks and exits with 0 at once.
func TestSummary_keepsTheExitCodeIfBashInheritsJobControl(t *testing.T) {
	needsJQ(t)
	cmd := exec.CommandContext(t.Context(), "bash", examplesCI+"/summary.sh", "Plan", "sh", "-c", "echo failed; exit 3")
	cmd.Env = append(os.Environ(), "SHELLOPTS=monitor", "SUMMARY_FILE="+os.DevNull)

	printed, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != 3 || !strings.Contains(string(printed), "failed") {
		t.Errorf("The script ended with %v:\n%s", err, printed)
	}
}

func TestSummary_otherOutputIsText(t *testing.T) {
	const forged = `{"type": "diagnostic", "diagnostic": {"severity": "error", "summary": "Forged"}}`
	_, summary := summarize(t, markup+"\n\n"+forged+"\n")
	expectText(t, expectSections(t, summary, "Plan (exit code 3)")["Plan (exit code 3)"], "\n\n"+forged)
}

func TestSummary_fitsTheLimitOfGitHub(t *testing.T) {
	log, summary := summarize(t, strings.Repeat(strings.Repeat("x", 999)+"\n", 1100)+"last\n")
	if len(summary) >= 1<<20 || !strings.Contains(summary, "The summary ends here.") || !strings.Contains(log, "last") {
		t.Errorf("The summary has %d bytes, and the log %d", len(summary), len(log))
	}
}

// summaryStep runs the step of an example whose summary has a title. It returns the summary of that step.
func (p pipeline) summaryStep(example, title string, code int) string {
	p.t.Helper()
	pattern := regexp.MustCompile(`sh \S+/summary.sh ("?` + title + `.*(\n +export .*)?)`)
	step := pattern.FindStringSubmatch(readFile(p.t, filepath.Join(examplesCI, example)))
	script, err := filepath.Abs(examplesCI + "/summary.sh")
	if step == nil || err != nil {
		p.t.Fatalf("%s has no step %s: %v", example, title, err)
	}

	p.Write("summary.txt", "")
	p.Setenv("SUMMARY_FILE", "summary.txt")
	p.Setenv("PLANFILE", "kafka.tfplan")
	p.Setenv("SCRIPT", script)
	p.Shell(`sh "$SCRIPT" ` + strings.ReplaceAll(step[1], "\n", " ")).Exits(code)
	return readFile(p.t, p.Path("summary.txt"))
}

// checkSummaries plans a change that moves a replica and deletes unread records, accepts the risk, and applies it.
func (p pipeline) checkSummaries(resources string) {
	t := p.t
	p.enter("plan")
	p.declare(resources)
	summary := p.summaryStep("github-actions.yml", "Plan", cli.Failed)
	expectText(t, summary, "### Risks that stop the plan (1)", "has not read 15", "<b>@team</b>")
	entry := regexp.MustCompile(`"unread_data_loss:[^"]+@\d{4}-\d\d-\d\d"`).FindString(summary)

	p.declare(resources + "provider \"kafka\" {\n  accept_risks = [" + entry + "]\n}\n")
	for _, example := range []string{"github-actions.yml", "gitlab-ci.yml", "atlantis-repos.yaml"} {
		sections := expectSections(t, p.summaryStep(example, "Plan", 0), "Plan", "Accepted risks (1)", "Cost of moves (1)")
		expectText(t, sections["Plan"], "1 to change")
		expectText(t, sections["Accepted risks (1)"], "kafka_topic.orders", "has not read 15", "<b>@team</b>")
		expectText(t, sections["Cost of moves (1)"], "Apply copies 1 replica")
		expectText(t, expectSections(t, p.summaryStep(example, "Changes", 0), "Changes")["Changes"], `-> "86400000"`)
	}

	// The saved plan has the provider block, so the entry also holds where the apply checks risks.
	p.enter("apply")
	p.FailOnRisks()
	p.Run("apply", "kafka.tfplan").Succeeds().Says("1 changed")
}

// checkScheduledJob lists the unmanaged objects with the ACLs of the plan user.
func (p pipeline) checkScheduledJob() {
	t := p.t
	p.enter("unmanaged")
	installed := p.Path(".terraform/providers/registry.terraform.io/kafka-layout/kafka/0.1.0/linux_amd64")
	if err := os.MkdirAll(installed, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(cli.Provider(t), filepath.Join(installed, "terraform-provider-kafka_v0.1.0")); err != nil {
		t.Fatal(err)
	}
	p.Shell("terraform state pull > state.json").Succeeds()

	for _, example := range []string{"github-actions.yml", "gitlab-ci.yml"} {
		const heading = "Unmanaged objects (exit code 3)"
		list := expectSections(t, p.summaryStep(example, "Unmanaged objects", 3), heading)[heading]
		var ours []string
		for line := range strings.Lines(list) {
			if strings.Contains(line, p.prefix) {
				ours = append(ours, strings.TrimPrefix(strings.TrimSpace(line), "topics "+p.prefix))
			}
		}
		if !slices.Equal(ours, []string{"-name", "-range", "-type", "-word"}) {
			t.Errorf("%s lists other objects than the four topics that were created by hand:\n%s", example, list)
		}
	}
}
