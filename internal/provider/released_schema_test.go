// SPDX-License-Identifier: MPL-2.0

package provider_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"testing"

	tfjson "github.com/hashicorp/terraform-json"
	"github.com/zclconf/go-cty/cty"

	"github.com/kafka-layout/terraform-provider-kafka/internal/provider"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/schemajson"
)

// Nothing of the released schema disappears, changes its type or becomes required.
func TestReleasedSchemaStays(t *testing.T) {
	var current bytes.Buffer
	if err := schemajson.Write(t.Context(), &current, "kafka", provider.NewServer("test")()); err != nil {
		t.Fatal(err)
	}

	for _, change := range breakingChanges(releasedSchema(t), parseSchema(t, current.Bytes())) {
		t.Errorf("Since the last release: %s", change)
	}
}

func TestBreakingChangesAreFound(t *testing.T) {
	type schema = *tfjson.ProviderSchema
	topic := func(s schema) map[string]*tfjson.SchemaAttribute {
		return s.ResourceSchemas["kafka_topic"].Block.Attributes
	}

	for want, change := range map[string]func(schema){
		"action kafka_elect_leaders is missing": func(s schema) { s.ActionSchemas = nil },
		"data kafka_topics is missing":          func(s schema) { delete(s.DataSourceSchemas, "kafka_topics") },
		"list kafka_acl is missing":             func(s schema) { delete(s.ListResourceSchemas, "kafka_acl") },
		"provider.tls.client_key is missing": func(s schema) {
			delete(s.ConfigSchema.Block.Attributes["tls"].AttributeNestedType.Attributes, "client_key")
		},
		"resource kafka_acl.timeouts is missing":               func(s schema) { s.ResourceSchemas["kafka_acl"].Block.NestedBlocks = nil },
		"resource kafka_acl has a lower version":               func(s schema) { s.ResourceSchemas["kafka_acl"].Version = 0 },
		"resource kafka_topic.partitions has another type":     func(s schema) { topic(s)["partitions"].AttributeType = cty.String },
		"resource kafka_topic.partitions has become required":  func(s schema) { topic(s)["partitions"].Required = true },
		"resource kafka_topic.partitions can no longer be set": func(s schema) { topic(s)["partitions"].Optional = false },
		"resource kafka_topic.owner is new and required":       func(s schema) { topic(s)["owner"] = topic(s)["name"] },
		"identity kafka_topic.name is missing":                 func(s schema) { s.ResourceIdentitySchemas["kafka_topic"].Attributes = nil },
		"function rebalance.result has another type":           func(s schema) { s.Functions["rebalance"].ReturnType = cty.Bool },
		"function rebalance.argument 1 is missing":             func(s schema) { s.Functions["rebalance"].Parameters = nil },
	} {
		changed := releasedSchema(t)
		change(changed)
		if got := breakingChanges(releasedSchema(t), changed); !slices.Contains(got, want) {
			t.Errorf("The changes are %q, want %q", got, want)
		}
	}
}

// releasedSchema returns testdata/schema.json as the last release had it. That release has passed the same test, so
// its schema includes those of all earlier ones.
func releasedSchema(t *testing.T) *tfjson.ProviderSchema {
	t.Helper()
	releases := releasesWith(t, "schema.json")
	if len(releases) > 1 {
		t.Fatalf("The releases %q have a schema.json, want only the last one", releases)
	}
	return parseSchema(t, []byte(releasedFile(t, releases[0], "schema.json")))
}

func parseSchema(t *testing.T, text []byte) *tfjson.ProviderSchema {
	t.Helper()
	var all tfjson.ProviderSchemas
	if err := json.Unmarshal(text, &all); err != nil {
		t.Fatal(err)
	}
	return all.Schemas["kafka"]
}

// breakingChanges returns the changes that can break a configuration or a state.
func breakingChanges(released, current *tfjson.ProviderSchema) []string {
	return compareElements("", elementsOf(released), elementsOf(current))
}

// element is a part of a schema, such as a resource, a block, an attribute or an argument.
type element struct {
	typeName           string
	version            uint64
	required, optional bool
	children           elements
}

type elements map[string]element

func compareElements(prefix string, released, current elements) []string {
	var changes []string
	for _, name := range slices.Sorted(maps.Keys(released)) {
		was, path := released[name], prefix+name
		switch now, exists := current[name]; {
		case !exists:
			changes = append(changes, path+" is missing")
		case now.typeName != was.typeName:
			changes = append(changes, path+" has another type")
		case now.version < was.version:
			changes = append(changes, path+" has a lower version")
		case now.required && !was.required:
			changes = append(changes, path+" has become required")
		case (was.required || was.optional) && !now.required && !now.optional:
			changes = append(changes, path+" can no longer be set")
		default:
			changes = append(changes, compareElements(path+".", was.children, now.children)...)
		}
	}

	for _, name := range slices.Sorted(maps.Keys(current)) {
		if _, existed := released[name]; !existed && current[name].required {
			changes = append(changes, prefix+name+" is new and required")
		}
	}
	return changes
}

func elementsOf(s *tfjson.ProviderSchema) elements {
	all := elements{"provider": {children: blockElements(s.ConfigSchema.Block)}}
	for kind, schemas := range map[string]map[string]*tfjson.Schema{
		"resource": s.ResourceSchemas, "data": s.DataSourceSchemas, "list": s.ListResourceSchemas,
	} {
		for name, schema := range schemas {
			all[kind+" "+name] = element{version: schema.Version, children: blockElements(schema.Block)}
		}
	}

	for name, action := range s.ActionSchemas {
		all["action "+name] = element{children: blockElements(action.Block)}
	}

	for name, identity := range s.ResourceIdentitySchemas {
		children := elements{}
		for attribute, a := range identity.Attributes {
			children[attribute] = typeElement(a.IdentityType, a.RequiredForImport, a.OptionalForImport)
		}
		all["identity "+name] = element{version: identity.Version, children: children}
	}

	for name, function := range s.Functions {
		children := elements{"result": typeElement(function.ReturnType, false, false)}
		for i, p := range function.Parameters {
			children[fmt.Sprint("argument ", i+1)] = typeElement(p.Type, true, false)
		}
		if p := function.VariadicParameter; p != nil {
			children["further arguments"] = typeElement(p.Type, false, true)
		}
		all["function "+name] = element{children: children}
	}
	return all
}

func blockElements(block *tfjson.SchemaBlock) elements {
	all := attributeElements(block.Attributes)
	for name, b := range block.NestedBlocks {
		all[name] = element{
			typeName: "block " + string(b.NestingMode),
			required: b.MinItems > 0,
			optional: b.MinItems == 0,
			children: blockElements(b.Block),
		}
	}
	return all
}

func attributeElements(attributes map[string]*tfjson.SchemaAttribute) elements {
	all := elements{}
	for name, a := range attributes {
		if a.AttributeNestedType == nil {
			all[name] = typeElement(a.AttributeType, a.Required, a.Optional)
			continue
		}
		all[name] = element{
			typeName: string(a.AttributeNestedType.NestingMode),
			required: a.Required,
			optional: a.Optional,
			children: attributeElements(a.AttributeNestedType.Attributes),
		}
	}
	return all
}

func typeElement(of cty.Type, required, optional bool) element {
	return element{typeName: of.GoString(), required: required, optional: optional}
}
