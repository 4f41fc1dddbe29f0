// SPDX-License-Identifier: MPL-2.0

package acctest

import "github.com/hashicorp/terraform-plugin-go/tfprotov6"

// Read reads a data source in a new walk. It fails the test if there is an error or a warning.
func (tf *Terraform) Read(typeName string, config Values) Values {
	tf.t.Helper()
	found, diags := tf.Walk().Read(typeName, config)
	diags.None(tf.t)
	return found
}

// Read validates and reads a data source.
func (w *Walk) Read(typeName string, config Values) (Values, Diagnostics) {
	w.tf.t.Helper()
	schema, ok := w.schema.DataSourceSchemas[typeName]
	if !ok {
		w.tf.t.Fatalf("The provider has no data source %q", typeName)
	}
	block := w.dynamic(encode(w.tf.t, schema.ValueType(), config))
	valid, err := w.server.ValidateDataResourceConfig(w.tf.context(), &tfprotov6.ValidateDataResourceConfigRequest{TypeName: typeName, Config: block})
	w.must(err)
	diags := diagnosticsOf(w.tf.t, valid.Diagnostics)
	if len(diags.Errors()) > 0 {
		return nil, diags
	}
	resp, err := w.server.ReadDataSource(w.tf.context(), &tfprotov6.ReadDataSourceRequest{TypeName: typeName, Config: block})
	w.must(err)
	if diags = append(diags, diagnosticsOf(w.tf.t, resp.Diagnostics)...); len(diags.Errors()) > 0 {
		return nil, diags
	}
	state, err := resp.State.Unmarshal(schema.ValueType())
	w.must(err)
	if !state.IsFullyKnown() {
		w.tf.t.Errorf("A data source has unknown values: %s", state)
	}
	return valuesOf(w.tf.t, state), diags
}
