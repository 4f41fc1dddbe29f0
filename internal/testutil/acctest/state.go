// SPDX-License-Identifier: MPL-2.0

package acctest

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
	"github.com/hashicorp/terraform-plugin-go/tftypes"
)

// Resource is one resource in the state.
type Resource struct {
	Type string

	t        testing.TB
	state    tftypes.Value
	private  []byte
	identity *tfprotov6.ResourceIdentityData
}

// Resource returns a resource that is not in the state yet.
func (tf *Terraform) Resource(typeName string) *Resource { return &Resource{Type: typeName, t: tf.t} }

// Exists reports whether the resource is in the state.
func (r *Resource) Exists() bool { return r.state.Type() != nil && !r.state.IsNull() }

// State returns the attributes, or nil if the resource is not in the state.
func (r *Resource) State() Values {
	if !r.Exists() {
		return nil
	}
	return valuesOf(r.t, r.state)
}

// Private returns the private state of the resource, or an empty string.
func (r *Resource) Private() string { return string(r.private) }

// Raw returns the complete state as text, to search it for secrets.
func (r *Resource) Raw() string { return r.state.String() + string(r.private) }

// Copy returns a copy of the state, like a copied state file.
func (r *Resource) Copy() *Resource {
	other := *r
	other.private = slices.Clone(r.private)
	return &other
}

// Identity returns the identity of the resource, keyed by name.
func (r *Resource) Identity(w *Walk) map[string]any {
	r.t.Helper()
	if r.identity == nil || r.identity.IdentityData == nil {
		return nil
	}
	value, err := r.identity.IdentityData.Unmarshal(w.identityType(r.Type))
	w.must(err)
	m, _ := decode(r.t, value).(map[string]any)
	return m
}

func (w *Walk) identityType(typeName string) tftypes.Type {
	w.tf.t.Helper()
	resp, err := w.server.GetResourceIdentitySchemas(w.tf.context(), &tfprotov6.GetResourceIdentitySchemasRequest{})
	w.must(err)
	diagnosticsOf(w.tf.t, resp.Diagnostics).None(w.tf.t)
	schema, ok := resp.IdentitySchemas[typeName]
	if !ok {
		w.tf.t.Fatalf("The resource %s has no identity", typeName)
	}
	return schema.ValueType()
}

func valuesOf(t testing.TB, value tftypes.Value) Values {
	t.Helper()
	m, _ := decode(t, value).(map[string]any)
	return m
}

// prior returns the state as one value, or null if there is none.
func (w *Walk) prior(r *Resource) tftypes.Value {
	w.tf.t.Helper()
	if !r.Exists() {
		return tftypes.NewValue(w.block(r.Type).ValueType(), nil)
	}
	return r.state
}

func (w *Walk) priorIdentity(r *Resource) *tfprotov6.ResourceIdentityData {
	if w.tf.BeforeIdentity {
		return nil
	}
	return r.identity
}

// Refresh reads the resource and removes it from the state if it was deleted. After an error, the
// state is unchanged.
func (w *Walk) Refresh(r *Resource) Diagnostics {
	w.tf.t.Helper()
	if !r.Exists() {
		return nil
	}
	resp, err := w.server.ReadResource(w.tf.context(), &tfprotov6.ReadResourceRequest{
		TypeName: r.Type, CurrentState: w.dynamic(r.state), Private: r.private, CurrentIdentity: w.priorIdentity(r),
	})
	w.must(err)
	diags := diagnosticsOf(w.tf.t, resp.Diagnostics)
	if len(diags.Errors()) > 0 {
		return diags
	}
	r.state, r.private, r.identity = w.value(r.Type, resp.NewState), resp.Private, resp.NewIdentity
	if !r.state.IsFullyKnown() {
		w.tf.t.Errorf("Provider produced invalid object: a refreshed state has unknown values: %s", r.state)
	}
	w.checkWriteOnly(r.Type, "a refreshed state", r.state)
	w.checkSecrets(r)
	return diags
}

// Upgrade returns a resource with the state that a state file of this schema version has, as JSON.
func (tf *Terraform) Upgrade(typeName string, version int, state string) *Resource {
	tf.t.Helper()
	w, r := tf.Walk(), tf.Resource(typeName)
	resp, err := w.server.UpgradeResourceState(tf.context(), &tfprotov6.UpgradeResourceStateRequest{
		TypeName: typeName, Version: int64(version), RawState: &tfprotov6.RawState{JSON: []byte(state)},
	})
	w.must(err)
	diagnosticsOf(tf.t, resp.Diagnostics).NoErrors(tf.t)
	r.state = w.value(typeName, resp.UpgradedState)
	return r
}

// Open returns the resource of this type from the text of a state file, with its private state.
func (tf *Terraform) Open(typeName, stateFile string) *Resource {
	tf.t.Helper()
	var file struct {
		Resources []struct {
			Type      string
			Instances []struct {
				Version    int `json:"schema_version"`
				Attributes json.RawMessage
				Private    []byte
			}
		}
	}
	if err := json.Unmarshal([]byte(stateFile), &file); err != nil {
		tf.t.Fatal(err)
	}

	for _, resource := range file.Resources {
		if resource.Type == typeName {
			stored := resource.Instances[0]
			r := tf.Upgrade(typeName, stored.Version, string(stored.Attributes))
			r.private = stored.Private
			return r
		}
	}
	tf.t.Fatalf("The state file has no %s", typeName)
	return nil
}

// SavedDestroy returns the destroy of a saved plan with this private state, such as the first half of a replacement.
func (r *Resource) SavedDestroy(private string) *Plan {
	return &Plan{Action: Delete, Before: r.State(), resource: r, before: r.state, private: []byte(private)}
}

// Import imports by ID and refreshes, like core does.
func (w *Walk) Import(r *Resource, id string) Diagnostics {
	w.tf.t.Helper()
	return w.imported(r, &tfprotov6.ImportResourceStateRequest{TypeName: r.Type, ID: id})
}

// ImportIdentity imports by identity (Terraform 1.12).
func (w *Walk) ImportIdentity(r *Resource, identity Values) Diagnostics {
	w.tf.t.Helper()
	data := w.dynamic(encode(w.tf.t, w.identityType(r.Type), identity))
	return w.imported(r, &tfprotov6.ImportResourceStateRequest{TypeName: r.Type, Identity: &tfprotov6.ResourceIdentityData{IdentityData: data}})
}

func (w *Walk) imported(r *Resource, req *tfprotov6.ImportResourceStateRequest) Diagnostics {
	w.tf.t.Helper()
	resp, err := w.server.ImportResourceState(w.tf.context(), req)
	w.must(err)
	diags := diagnosticsOf(w.tf.t, resp.Diagnostics)
	if len(diags.Errors()) > 0 {
		return diags
	}
	if len(resp.ImportedResources) != 1 {
		w.tf.t.Fatalf("%d resources came from an import", len(resp.ImportedResources))
	}
	one := resp.ImportedResources[0]
	found := &Resource{Type: r.Type, t: r.t, state: w.value(r.Type, one.State), private: one.Private, identity: one.Identity}
	diags = append(diags, w.Refresh(found)...)
	switch {
	case len(diags.Errors()) > 0:
		return diags
	case !found.Exists():
		w.tf.t.Errorf("Cannot import non-existent remote object: the provider should say it itself")
	}
	*r = *found
	return diags
}
