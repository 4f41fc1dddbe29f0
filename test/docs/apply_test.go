// SPDX-License-Identifier: MPL-2.0

package docs_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/hashicorp/hcl/v2/hclwrite"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// own is the cluster of this package, because examples change the configs of brokers. A number of threads
// can only be doubled, so the cluster has Kafka's default.
var own = testbed.PackageCluster{
	Options: testbed.Options{Authorizer: true, ServerProperties: map[string]string{"num.io.threads": "8"}},
}

func TestMain(m *testing.M) { own.Main(m) }

// TestAccBlocks_apply applies the blocks of all pages at once, and then imports their resources as the
// pages describe it. Pages about broker configs have an apply of their own, because they manage the same
// brokers.
func TestAccBlocks_apply(t *testing.T) {
	groups := map[string][]block{}
	for _, b := range blocks(t)[applied] {
		if typeName := "kafka_" + strings.TrimSuffix(filepath.Base(b.page), ".md"); !testbed.HasResource(typeName) {
			t.Logf("%s is left out: this Kafka has no %s", b, typeName)
			continue
		}

		group := "all"
		if strings.Contains(b.text, "kafka_broker_config") {
			group = b.page
		}
		groups[group] = append(groups[group], b)
	}
	for _, group := range slices.Sorted(maps.Keys(groups)) {
		t.Run(group, func(t *testing.T) {
			all := groups[group]
			w := cli.New(t)
			acctest.NewHarness(t, own.Cluster(t)).ResetBrokerConfigs()
			w.FailOnRisks()
			w.Write("provider.tf", cli.ProviderBlock(own.Cluster(t).BootstrapServers()))
			var imports []importBlock
			for _, b := range all {
				text, found := asModule(t, b)
				writeModule(t, w, b, text)
				for _, f := range found {
					imports = append(imports, importBlock{b, f})
				}
			}
			w.Run("get").Succeeds()
			w.Run("apply", "-auto-approve").Succeeds()
			w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges)
			checkImports(t, w, all, imports)
		})
	}
}

// TestAccBlocks_validate validates all provider blocks, and the blocks that cannot be applied.
func TestAccBlocks_validate(t *testing.T) {
	w := cli.New(t)
	w.Write("ca.pem", "example")
	all := blocks(t)
	checked := all[validated]
	for _, b := range all[applied] {
		if strings.Contains(b.text, "provider \"kafka\" {") {
			checked = append(checked, b)
		}
	}
	for _, b := range checked {
		// Terraform ignores a provider block that no resource uses.
		writeModule(t, w, b, string(parse(t, b).Bytes())+"\nresource \"kafka_topic\" \"validated\" {\n  name = \"example\"\n}\n")
	}
	w.Run("get").Succeeds()
	w.Run("validate").Succeeds()
}

// writeModule writes a block as a module, with a call of it.
func writeModule(t *testing.T, w *cli.Workspace, b block, text string) {
	t.Helper()
	if err := os.Mkdir(w.Path(b.id()), 0o700); err != nil {
		t.Fatal(err)
	}
	w.Write(filepath.Join(b.id(), "main.tf"), text)
	w.Write(b.id()+".tf", fmt.Sprintf("# %s\nmodule %q {\n  source = \"./%s\"\n}\n", b, b.id(), b.id()))
}

// importBlock is an import block and its place.
type importBlock struct {
	in    block
	block *hclwrite.Block
}

// address returns the address of the imported resource in the module that declares it, and the module's
// block. ok is false if the page does not declare the resource.
func (i importBlock) address(all []block) (address string, declaredIn block, ok bool) {
	to := valueOf(i.block.Body().GetAttribute("to"))
	resource := strings.FieldsFunc(to, func(r rune) bool { return r == '.' || r == '[' })
	declaration := fmt.Sprintf("resource %q %q {", resource[0], resource[1])
	at := slices.IndexFunc(all, func(b block) bool { return b.page == i.in.page && strings.Contains(b.text, declaration) })
	if at < 0 || i.block.Body().GetAttribute("for_each") != nil {
		return "", block{}, false
	}
	return "module." + all[at].id() + "." + to, all[at], true
}

var quoted = regexp.MustCompile(`"((?:[^"\\]|\\.)*)"`)

// checkImports removes the resources from the state and imports them.
func checkImports(t *testing.T, w *cli.Workspace, all []block, imports []importBlock) {
	t.Helper()
	state, err := os.ReadFile(w.Path("terraform.tfstate"))
	if err != nil {
		t.Fatal(err)
	}

	// The page about credentials says that the first password after an import needs its entry.
	w.AcceptRisks("overwrite:credential/resources-user_scram_credential-1.billing")
	for _, kind := range []string{"id", "identity"} {
		var blocks, addresses []string
		for _, i := range imports {
			address, b, ok := i.address(all)
			if value := i.block.Body().GetAttribute(kind); ok && value != nil {
				if kind == "id" && strings.HasPrefix(i.in.page, "docs/resources/") {
					checkCommand(t, i.in.page, valueOf(i.block.Body().GetAttribute("to")), valueOf(value))
				}
				id := quoted.ReplaceAllStringFunc(valueOf(value), func(name string) string { return renamed(string(state), b, name) })
				blocks = append(blocks, fmt.Sprintf("import {\n  to = %s\n  %s = %s\n}\n", address, kind, id))
				addresses = append(addresses, address)
			}
		}
		if len(blocks) == 0 {
			continue
		}
		if kind == "identity" && !knowsIdentity(t, w) {
			t.Logf("%d imports by identity need Terraform 1.12 or later", len(blocks))
			continue
		}
		w.Run(append([]string{"state", "rm"}, addresses...)...).Succeeds()
		w.Write("imports.tf", strings.Join(blocks, "\n"))
		w.Run("apply", "-auto-approve").Succeeds().Says(fmt.Sprintf("%d imported, 0 added", len(blocks)), "0 destroyed")
	}
}

// checkCommand fails the test unless a page shows the import also as a command.
func checkCommand(t *testing.T, page, address, id string) {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(root, page))
	if err != nil {
		t.Fatal(err)
	}
	command := "terraform import " + address + " " + strings.Trim(id, `"`)
	if !strings.Contains(strings.ReplaceAll(string(content), "'", ""), command) {
		t.Errorf("%s does not show %q", page, command)
	}
}

// renamed returns a quoted name as the state of a module has it, with the prefix of the module.
func renamed(state string, b block, name string) string {
	for _, found := range quoted.FindAllString(state, -1) {
		if strings.Contains(found, b.id()+".") && strings.ReplaceAll(found, b.id()+".", "") == name {
			return found
		}
	}
	return name
}

// knowsIdentity reports whether Terraform imports by identity.
func knowsIdentity(t *testing.T, w *cli.Workspace) bool {
	t.Helper()
	var told struct {
		Version string `json:"terraform_version"`
	}
	if err := json.Unmarshal([]byte(w.Run("version", "-json").Succeeds().Stdout), &told); err != nil {
		t.Fatal(err)
	}
	parts := strings.Split(told.Version, ".")
	minor, err := strconv.Atoi(parts[1])
	if err != nil {
		t.Fatal(err)
	}
	return parts[0] != "1" || minor >= 12
}
