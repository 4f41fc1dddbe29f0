// SPDX-License-Identifier: MPL-2.0

package export

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
)

// pieces have a meaning in HCL, in a comment, in a pattern or in a terminal.
var pieces = []string{
	"a", "B", "7", ".", "-", "_", " ", "\t", "\n", "\r", "\r\n", "\x00", "\x1b[2J", "\u0085", "\u2028", "\u202e", "\ufeff",
	`"`, `\`, `\n`, "$", "%", "{", "}", "${", "%{", "$${", "%%{", "~}", "#", "//", "/*", "*/", "<<E\n", "=", ",", ":", "|",
	"*", "?", "[", "]", "[a-z]", "^", "/", "for", "in", "if", "null", "true", "ü", "日本", "😀", "e\u0301",
	"\noutput \"x\" { value = 1 }\n#",
}

func randomText(random *rand.Rand) string {
	var text strings.Builder
	for range 1 + random.IntN(1+random.IntN(6)) {
		text.WriteString(pieces[random.IntN(len(pieces))])
	}
	return text.String()
}

// randomResource has a random text in each attribute that the kind writes or reads.
func randomResource(random *rand.Rand, k kind) resource {
	text := func() cty.Value { return cty.StringVal(randomText(random)) }

	r := resource{"id": text(), "sensitive_keys": cty.TupleVal([]cty.Value{text(), text()})}
	for _, name := range k.attributes {
		r[name] = text()
	}
	if _, ok := r["config"]; ok {
		r["config"] = cty.ObjectVal(map[string]cty.Value{randomText(random): text(), randomText(random): text()})
	}
	return r
}

// expectAttributes fails the test unless a block has exactly these attributes, and no blocks.
func expectAttributes(t *testing.T, block *hclsyntax.Block, want resource) {
	t.Helper()

	got := resource{}
	for name, attribute := range block.Body.Attributes {
		value, diags := attribute.Expr.Value(nil)
		if diags.HasErrors() {
			t.Fatalf("%s is not a literal: %v", name, diags)
		}
		got[name] = value
	}
	if len(block.Body.Blocks) > 0 || !maps.EqualFunc(got, want, cty.Value.RawEquals) {
		t.Fatalf("The block has %#v, want %#v", got, want)
	}
}

func TestAnyTextGivesExactlyTheExpectedBlocks(t *testing.T) {
	for seed := range uint64(100) {
		random := rand.New(rand.NewPCG(seed, 0))
		for _, k := range kinds() {
			resources := []resource{randomResource(random, k), randomResource(random, k)}

			files := k.files(resources)
			declared, imports := blocks(t, files[0]), blocks(t, files[1])
			if len(declared) != len(resources) || len(imports) != len(resources) {
				t.Fatalf("Seed %d gives other blocks:\n%s\n%s", seed, files[0].content, files[1].content)
			}

			for i, r := range resources {
				expectAttributes(t, declared[i], k.written(r))
				delete(imports[i].Body.Attributes, "to")
				expectAttributes(t, imports[i], resource{"id": r["id"]})
			}
		}
	}
}

// hclwrite leaves some keys bare, and the first key of an object can begin another kind of expression.
func TestAnyTextCanBeTheFirstKey(t *testing.T) {
	k := kinds()[0]
	for _, key := range append(slices.Clone(pieces), "\ufeffa") {
		config := cty.ObjectVal(map[string]cty.Value{key: cty.StringVal("1")})
		files := k.files([]resource{{"id": cty.StringVal("a"), "config": config}})
		expectAttributes(t, blocks(t, files[0])[0], resource{"config": config})
	}
}

func TestUnmanagedKeysMatchExactlyTheHiddenConfigs(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 0))
	names := slices.Clone(pieces)
	for range 200 {
		names = append(names, randomText(random))
	}

	for _, name := range names {
		provider := blocks(t, providerBlock(name, []string{name}))
		if len(provider) != 2 {
			t.Fatalf("With %q, %s has %d blocks", name, providerFile, len(provider))
		}
		keys, _ := provider[1].Body.Attributes["unmanaged_keys"].Expr.Value(nil)
		pattern := keys.AsValueSlice()[0].AsString()

		if err := configset.CheckGlob(pattern); err != nil {
			t.Errorf("The pattern of %q is invalid: %v", name, err)
		}
		for _, other := range names {
			if matches := (configset.Globs{pattern}).Match(other); matches != (other == name) {
				t.Fatalf("The pattern %q of %q matches %q: %t", pattern, name, other, matches)
			}
		}
	}
}
