// SPDX-License-Identifier: MPL-2.0

package acctest

import (
	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
	"github.com/hashicorp/terraform-plugin-go/tftypes"
)

// Invoke plans and invokes an action, each in a new walk, as terraform apply -invoke does. It returns
// the progress messages. After an error of the plan, the action is not invoked.
func (tf *Terraform) Invoke(typeName string, config Values) ([]string, Diagnostics) {
	tf.t.Helper()
	if planned := tf.Walk().PlanAction(typeName, config); len(planned.Errors()) > 0 {
		return nil, planned
	}
	return tf.ApplyWalk().Invoke(typeName, config)
}

// PlanAction validates and plans an action.
func (w *Walk) PlanAction(typeName string, config Values) Diagnostics {
	w.tf.t.Helper()
	server, schema := w.action(typeName)
	block := w.dynamic(encode(w.tf.t, schema, config))
	valid, err := server.ValidateActionConfig(w.tf.context(), &tfprotov6.ValidateActionConfigRequest{ActionType: typeName, Config: block})
	w.must(err)
	diags := diagnosticsOf(w.tf.t, valid.Diagnostics)
	if len(diags.Errors()) > 0 {
		return diags
	}
	planned, err := server.PlanAction(w.tf.context(), &tfprotov6.PlanActionRequest{ActionType: typeName, Config: block})
	w.must(err)
	return append(diags, diagnosticsOf(w.tf.t, planned.Diagnostics)...)
}

// Invoke plans an action again, like Terraform in an apply, and invokes it. It returns the progress
// messages.
func (w *Walk) Invoke(typeName string, config Values) (progress []string, diags Diagnostics) {
	w.tf.t.Helper()
	if diags = w.PlanAction(typeName, config); len(diags.Errors()) > 0 {
		return nil, diags
	}
	server, schema := w.action(typeName)
	progress, invoked := w.invoke(server, typeName, encode(w.tf.t, schema, config))
	return progress, append(diags, invoked...)
}

// InvokeWithoutBlock plans an action that has no config block, and invokes it in another walk. It leaves out the
// validation, because Terraform itself reports a missing attribute.
func (tf *Terraform) InvokeWithoutBlock(typeName string) (planned, invoked Diagnostics) {
	tf.t.Helper()
	planning, applying := tf.Walk(), tf.ApplyWalk()

	server, schema := planning.action(typeName)
	null := tftypes.NewValue(schema, nil)
	plan, err := server.PlanAction(tf.context(), &tfprotov6.PlanActionRequest{ActionType: typeName, Config: planning.dynamic(null)})
	planning.must(err)

	server, _ = applying.action(typeName)
	_, invoked = applying.invoke(server, typeName, null)
	return diagnosticsOf(tf.t, plan.Diagnostics), invoked
}

func (w *Walk) invoke(server tfprotov6.ActionServer, typeName string, config tftypes.Value) (progress []string, diags Diagnostics) {
	w.tf.t.Helper()
	stream, err := server.InvokeAction(w.tf.context(), &tfprotov6.InvokeActionRequest{ActionType: typeName, Config: w.dynamic(config)})
	w.must(err)
	completed := 0
	for event := range stream.Events {
		switch e := event.Type.(type) {
		case tfprotov6.ProgressInvokeActionEventType:
			progress = append(progress, e.Message)
		case tfprotov6.CompletedInvokeActionEventType:
			completed++
			diags = append(diags, diagnosticsOf(w.tf.t, e.Diagnostics)...)
		}
	}
	if completed != 1 {
		w.tf.t.Errorf("%s was completed %d times", typeName, completed)
	}
	return progress, diags
}

func (w *Walk) action(typeName string) (tfprotov6.ActionServer, tftypes.Type) {
	w.tf.t.Helper()
	schema, ok := w.schema.ActionSchemas[typeName]
	if !ok {
		w.tf.t.Fatalf("The provider has no action %q", typeName)
	}
	server, ok := w.server.(tfprotov6.ActionServer)
	if !ok {
		w.tf.t.Fatal("The provider's server has no actions")
	}
	return server, schema.Schema.ValueType()
}
