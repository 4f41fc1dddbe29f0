// SPDX-License-Identifier: MPL-2.0

package export

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/hashicorp/hcl/v2/hclwrite"
	"github.com/zclconf/go-cty/cty"
)

// blocks parses a file and returns its blocks. The file must have the format of terraform fmt.
func blocks(t *testing.T, f file) hclsyntax.Blocks {
	t.Helper()
	if formatted := hclwrite.Format(f.content); !bytes.Equal(formatted, f.content) {
		t.Errorf("%s is not formatted:\n%s", f.name, f.content)
	}
	parsed, diags := hclsyntax.ParseConfig(f.content, f.name, hcl.InitialPos)
	if diags.HasErrors() {
		t.Fatalf("%v:\n%s", diags, f.content)
	}
	return parsed.Body.(*hclsyntax.Body).Blocks
}

// Every text is written such that Terraform reads the same text.
func TestValuesAreEscaped(t *testing.T) {
	k := kinds()[0]
	for _, text := range []string{`${var.x} %{if true}`, `"quoted" \ back`, "two\nlines\t", "日本 ü", "", "$${x}", "null"} {
		r := resource{"id": cty.StringVal("id " + text), "name": cty.StringVal(text), "config": cty.ObjectVal(map[string]cty.Value{"a." + text: cty.StringVal(text)})}
		files := k.files([]resource{r})
		var body *hclsyntax.Body
		for attribute, want := range r {
			if attribute == "id" {
				body = blocks(t, files[1])[0].Body
			} else {
				body = blocks(t, files[0])[0].Body
			}
			got, diags := body.Attributes[attribute].Expr.Value(nil)
			if diags.HasErrors() || !got.RawEquals(want) {
				t.Errorf("%s is read as %#v, want %#v", attribute, got, want)
			}
		}
	}
}

func TestProviderBlockIsWrittenIfThereIsNone(t *testing.T) {
	for text, configured := range map[string]bool{
		"": false, "resource \"x\" \"y\" {}\n": false, "terraform {\n  backend \"s3\" {}\n}\n": false, "provider \"aws\" {}\n": false,
		"terraform {\n  required_providers {}\n}\n": true, "provider \"kafka\" {}\n": true,
		"# provider \"kafka\" {}\n": false,
	} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, "main.tf"), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := configuresProviders(dir); err != nil || (got == "main.tf") != configured {
			t.Errorf("configuresProviders = %q for %.80q", got, text)
		}
	}
	if n := len(blocks(t, providerBlock("id", []string{"a", "b"}))); n != 2 {
		t.Errorf("provider.tf has %d blocks", n)
	}
}

func TestProviderBlockIsFoundInEachKindOfFile(t *testing.T) {
	for _, c := range []struct {
		name, text string
		configures bool
	}{
		{"main.tofu", `provider "kafka" {}`, true},
		{"main.tf.json", `{"provider": {"kafka": {}}}`, true},
		{"main.tf.json", `{"provider": [{"kafka": [{"alias": "a"}]}]}`, true},
		{"main.tofu.json", `{"terraform": {"required_providers": {}}}`, true},
		{"main.tf.json", `{"provider": {"aws": {}}, "terraform": {"backend": {"s3": {}}}}`, false},
		{"main.tf.json", `[1]`, false},
		{"main.json", `{"provider": {"kafka": {}}}`, false},
	} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, c.name), []byte(c.text), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := configuresProviders(dir); err != nil || (got == c.name) != c.configures {
			t.Errorf("configuresProviders = %q, %v for %s with %.80s", got, err, c.name, c.text)
		}
	}
}
