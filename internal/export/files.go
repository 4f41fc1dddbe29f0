// SPDX-License-Identifier: MPL-2.0

package export

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/hashicorp/hcl/v2/hclwrite"
	"github.com/zclconf/go-cty/cty"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/provider"
)

// file is a file to write.
type file struct {
	name    string
	content []byte
}

const importSuffix = "_import.tf"

// fileNames returns the names of the files of a kind: the resources, and their import blocks, which are not
// needed after the import.
func (k kind) fileNames() (configuration, imports string) {
	return k.name + ".tf", k.name + importSuffix
}

// files returns the files with the resources.
func (k kind) files(resources []resource) []file {
	labels := make([]string, 0, len(resources))
	for _, r := range resources {
		labels = append(labels, k.label(r))
	}
	configuration, imports := hclwrite.NewEmptyFile(), hclwrite.NewEmptyFile()
	if k.about != "" {
		comment(configuration.Body(), k.about)
		configuration.Body().AppendNewline()
	}
	comment(imports.Body(), "Delete this file when terraform apply has imported the resources.")
	for i, name := range resourceNames(labels) {
		r := resources[i]
		if i > 0 {
			configuration.Body().AppendNewline()
		}
		if hidden := r.hidden(); len(hidden) > 0 {
			comment(configuration.Body(), "Kafka does not return the value of "+display.AllNames(hidden)+
				", so it is missing here. Terraform does not change it, because it is in unmanaged_keys.")
		}
		body := configuration.Body().AppendNewBlock("resource", []string{k.typeName, name}).Body()
		written := k.written(r)
		for _, attribute := range k.attributes {
			value, ok := written[attribute]
			if !ok {
				continue
			}
			if attribute == "config" {
				body.AppendNewline()
			}
			body.SetAttributeRaw(attribute, literal(value))
		}
		imports.Body().AppendNewline()
		body = imports.Body().AppendNewBlock("import", nil).Body()
		body.SetAttributeTraversal("to", hcl.Traversal{hcl.TraverseRoot{Name: k.typeName}, hcl.TraverseAttr{Name: name}})
		body.SetAttributeValue("id", r["id"])
	}
	configurationName, importsName := k.fileNames()
	return []file{{configurationName, hclwrite.Format(configuration.Bytes())}, {importsName, hclwrite.Format(imports.Bytes())}}
}

// literal returns a value in HCL. It quotes two kinds of keys that hclwrite leaves bare: for, which would start
// a loop, and one that begins with a byte order mark.
func literal(value cty.Value) hclwrite.Tokens {
	tokens := hclwrite.TokensForValue(value)
	for _, token := range tokens {
		key := string(token.Bytes)
		if token.Type == hclsyntax.TokenIdent && (key == "for" || strings.HasPrefix(key, "\ufeff")) {
			token.Bytes = hclwrite.TokensForValue(cty.StringVal(key)).Bytes()
		}
	}
	return tokens
}

func comment(body *hclwrite.Body, text string) {
	body.AppendUnstructuredTokens(hclwrite.Tokens{{Type: hclsyntax.TokenComment, Bytes: []byte("# " + display.OneLine(text) + "\n")}})
}

const providerFile = "provider.tf"

// providerBlock returns the file that terraform init needs. The provider reads its other settings from the
// environment variables, like the export. Only secrets give it unmanaged_keys, because that attribute also hides the
// entries that a pipeline adds to its variable later. It then has the variable's present patterns too.
func providerBlock(clusterID string, secrets []string, patterns ...string) file {
	f := hclwrite.NewEmptyFile()
	required := f.Body().AppendNewBlock("terraform", nil).Body().AppendNewBlock("required_providers", nil).Body()
	required.SetAttributeValue("kafka", cty.ObjectVal(map[string]cty.Value{"source": cty.StringVal("kafka-layout/kafka")}))
	f.Body().AppendNewline()
	comment(f.Body(), "The other settings are in environment variables, such as KAFKA_BOOTSTRAP_SERVERS.")
	body := f.Body().AppendNewBlock("provider", []string{"kafka"}).Body()
	if clusterID != "" {
		body.SetAttributeValue("cluster_id", cty.StringVal(clusterID))
	}
	if len(secrets) > 0 {
		comment(body, "Terraform ignores these configs unless a resource declares them. This attribute hides KAFKA_UNMANAGED_KEYS.")
		body.SetAttributeValue("unmanaged_keys", textList(append(configset.ExactGlobs(secrets), patterns...)))
	}
	return file{providerFile, hclwrite.Format(f.Bytes())}
}

// configuresProviders returns the name of a file in a directory that has required_providers, which a module
// can have only once, or a provider block for Kafka. It is empty if there is none.
func configuresProviders(dir string) (string, error) {
	found, err := provider.FindBlocks(dir)
	name := cmp.Or(found.RequiredProviders, found.Provider)
	if name == "" && err != nil {
		return "", fmt.Errorf("cannot check whether the directory has a provider block: %w. "+
			"Put required_providers into a smaller file, or choose another directory with -dir", err)
	}
	return name, nil
}

// write writes a file as a whole or not at all.
func (f file) write(dir string) error {
	path := filepath.Join(dir, f.name)
	temporary := path + ".tmp"
	if err := os.WriteFile(temporary, f.content, 0o644); err != nil {
		return err
	}
	if err := os.Rename(temporary, path); err != nil {
		_ = os.Remove(temporary)
		return fmt.Errorf("%s was not written: %w", f.name, err)
	}
	return nil
}
