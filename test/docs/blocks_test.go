// SPDX-License-Identifier: MPL-2.0

package docs_test

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const root = "../.."

// block is a Terraform block of a page. Both languages of Markdown have the same syntax.
type block struct {
	page   string
	number int
	text   string
}

func (b block) String() string { return fmt.Sprintf("%s, block %d", b.page, b.number) }

// id is the name of the module, and begins the names of all objects in Kafka.
func (b block) id() string {
	name := strings.NewReplacer("docs/", "", "/", "-", ".md", "").Replace(b.page)
	return fmt.Sprintf("%s-%d", name, b.number)
}

// test is how a block is tested.
type test int

const (
	// applied is the default: the block is applied to real brokers.
	applied test = iota
	// validated is for a block that names clusters or files that do not exist.
	validated
	// elsewhere is for a block that another test runs, or that is no configuration.
	elsewhere
)

// exceptions are the blocks that are not applied. Each is found by a part of its text. A block with a
// provider block needs no exception: its provider block is validated, and the rest is applied.
var exceptions = []struct {
	text   string
	test   test
	reason string
}{
	{"provider_installation {", elsewhere, "is for the configuration file of the CLI"},
	{`source = "../modules/access"`, elsewhere, "TestAccAccessModules applies it"},
	{`source = "../modules/balance"`, elsewhere, "TestAccBalanceModule applies it"},
	{"provider::kafka::", elsewhere, "TestAccFunctions_examples or TestAccBalanceModule applies it"},
	{"alias             = \"us\"", validated, "needs two clusters"},
	{"action \"kafka_", elsewhere, "needs Terraform 1.14, and the tests of the actions run it"},
	{"list \"kafka_", elsewhere, "needs Terraform 1.14, and TestAccQuery runs a list block"},
	{`"kafka_broker_config" "retired"`, elsewhere, "TestAccRetireABroker applies it"},
	{`resource "kafka_cluster_balance"`, validated, "moves all topics, and TestAccClusterBalance_story applies such blocks"},
	{"depends_on = [kafka_cluster_balance.this]", elsewhere, "TestAccRetireABroker applies it"},
	{`"kafka_broker_config" "broker_1"`, elsewhere, "TestAccGuide_readme or TestAccGuide_getStarted applies it"},
	{"ssl.keystore", validated, "needs a keystore on the broker"},
	{`"remote.storage.enable"`, validated, "needs brokers with tiered storage"},
}

var fence = regexp.MustCompile("(?ms)^ *```(?:terraform|hcl)\n(.*?)^ *```$")

// blocks returns the blocks of all pages with their tests.
func blocks(t *testing.T) map[test][]block {
	t.Helper()
	pages := []string{filepath.Join(root, "README.md")}
	for _, pattern := range []string{"docs/*.md", "docs/*/*.md"} {
		found, err := filepath.Glob(filepath.Join(root, pattern))
		if err != nil {
			t.Fatal(err)
		}
		pages = append(pages, found...)
	}
	all, used := map[test][]block{}, make([]bool, len(exceptions))
	for _, page := range pages {
		content, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for i, found := range fence.FindAllStringSubmatch(string(content), -1) {
			b, kind := block{strings.TrimPrefix(filepath.ToSlash(page), root+"/"), i + 1, found[1]}, applied
			for j, e := range exceptions {
				if strings.Contains(b.text, e.text) {
					kind, used[j] = e.test, true
					t.Logf("%s %s", b, e.reason)
				}
			}
			all[kind] = append(all[kind], b)
		}
	}
	for i, e := range exceptions {
		if !used[i] {
			t.Errorf("no block contains %q: remove the exception", e.text)
		}
	}
	return all
}

// unlisted matches the examples that no page prints. TestAccDemo, TestAccPlatformExample,
// TestAccAccessModules and TestAccBalanceModule apply them.
var unlisted = regexp.MustCompile(`examples/(demo|platform|modules/(access|topic|connect-worker|balance))/`)

// Every other example is on a page, because these tests find it there.
func TestExamplesAreOnPages(t *testing.T) {
	var pages strings.Builder
	for _, all := range blocks(t) {
		for _, b := range all {
			pages.WriteString(b.text)
		}
	}
	err := filepath.WalkDir(filepath.Join(root, "examples"), func(path string, entry fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".tf" || unlisted.MatchString(path) {
			return err
		}
		text, err := os.ReadFile(path)
		if err == nil && !strings.Contains(pages.String(), strings.TrimSpace(string(text))) {
			t.Errorf("no page shows %s", path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// The README and the first page of the documentation have a link to every guide.
func TestAllGuidesAreListed(t *testing.T) {
	guides, err := filepath.Glob(filepath.Join(root, "templates/guides/*"))
	if err != nil || len(guides) < 20 {
		t.Fatalf("%d guides: %v", len(guides), err)
	}
	for page, link := range map[string]string{
		"README.md":               "](docs/guides/%s.md)",
		"templates/index.md.tmpl": "]({{$docs}}/guides/%s.md)",
	} {
		text, err := os.ReadFile(filepath.Join(root, page))
		if err != nil {
			t.Fatal(err)
		}
		for _, guide := range guides {
			name, _, _ := strings.Cut(filepath.Base(guide), ".")
			if !strings.Contains(string(text), fmt.Sprintf(link, name)) {
				t.Errorf("%s has no link to %s", page, guide)
			}
		}
	}
}

// The Registry groups its sidebar by subcategory, so a misspelled one would add a group.
func TestPagesHaveASubcategory(t *testing.T) {
	subcategory := regexp.MustCompile(
		`(?m)^subcategory: "(Get started|Topics and configs|Replicas and brokers|Access|Production|Reference)"$`)
	pages, err := filepath.Glob(filepath.Join(root, "docs/*/*.md"))
	if err != nil || len(pages) == 0 {
		t.Fatalf("%d pages: %v", len(pages), err)
	}

	for _, page := range pages {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		if !subcategory.Match(text) {
			t.Errorf("%s has no line that matches %s", page, subcategory)
		}
	}
}
