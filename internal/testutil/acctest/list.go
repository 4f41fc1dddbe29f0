// SPDX-License-Identifier: MPL-2.0

package acctest

import (
	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
)

// Listed is an object that a list resource has found.
type Listed struct {
	Name     string
	Identity Values
	// Resource has the attributes of the resource, nil if they were not asked for.
	Resource Values
}

// List lists the objects of a type in a new walk, like terraform query. It fails the test if there is
// an error or a warning.
func (tf *Terraform) List(typeName string, filter Values, includeResource bool) []Listed {
	tf.t.Helper()
	found, diags := tf.Walk().List(typeName, filter, includeResource, 0)
	diags.None(tf.t)
	return found
}

// List validates a list block and lists the objects, at most limit unless it is 0. It stops at the
// first error, as core does.
func (w *Walk) List(typeName string, filter Values, includeResource bool, limit int64) ([]Listed, Diagnostics) {
	w.tf.t.Helper()
	schema, ok := w.schema.ListResourceSchemas[typeName]
	if !ok {
		w.tf.t.Fatalf("The provider has no list resource %q", typeName)
	}
	server, ok := w.server.(tfprotov6.ListResourceServer)
	if !ok {
		w.tf.t.Fatal("The provider's server has no list resources")
	}
	config := w.dynamic(encode(w.tf.t, schema.ValueType(), map[string]any(filter)))
	valid, err := server.ValidateListResourceConfig(w.tf.context(), &tfprotov6.ValidateListResourceConfigRequest{TypeName: typeName, Config: config})
	w.must(err)
	diags := diagnosticsOf(w.tf.t, valid.Diagnostics)
	if len(diags.Errors()) > 0 {
		return nil, diags
	}
	stream, err := server.ListResource(w.tf.context(), &tfprotov6.ListResourceRequest{TypeName: typeName, Config: config, IncludeResource: includeResource, Limit: limit})
	w.must(err)
	var found []Listed
	for result := range stream.Results {
		if diags = append(diags, diagnosticsOf(w.tf.t, result.Diagnostics)...); len(diags.Errors()) > 0 {
			break
		}
		if result.Identity == nil {
			continue // a warning
		}
		identity, err := result.Identity.IdentityData.Unmarshal(w.identityType(typeName))
		w.must(err)
		object := Listed{Name: result.DisplayName, Identity: valuesOf(w.tf.t, identity)}
		if includeResource {
			object.Resource = valuesOf(w.tf.t, w.value(typeName, result.Resource))
		}
		found = append(found, object)
	}
	return found, diags
}
