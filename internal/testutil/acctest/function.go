// SPDX-License-Identifier: MPL-2.0

package acctest

import (
	"fmt"
	"maps"
	"slices"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
	"github.com/hashicorp/terraform-plugin-go/tftypes"
)

// FunctionError is the error of a function. Parameter is the name of the parameter that it is about,
// or empty.
type FunctionError struct{ Parameter, Text string }

// Error returns the error as Terraform prints it.
func (e *FunctionError) Error() string {
	if e.Parameter == "" {
		return fmt.Sprintf("Call to function failed: %s.", e.Text)
	}
	return fmt.Sprintf("Invalid value for %q parameter: %s.", e.Parameter, e.Text)
}

// Call calls a function of the provider. The error is a *FunctionError. Like Terraform, it fails the
// test if a second call with the same arguments returns another result.
func (w *Walk) Call(name string, arguments ...any) (any, error) {
	t := w.tf.t
	t.Helper()
	f, ok := w.schema.Functions[name]
	if !ok || len(arguments) != len(f.Parameters) {
		t.Fatalf("The provider has no function %q with %d parameters, only %v", name, len(arguments), slices.Sorted(maps.Keys(w.schema.Functions)))
	}
	req := &tfprotov6.CallFunctionRequest{Name: name}
	for i, parameter := range f.Parameters {
		value := encode(t, parameter.Type, arguments[i])
		if value.IsNull() && !parameter.AllowNullValue {
			return nil, &FunctionError{parameter.Name, "argument must not be null"}
		}
		req.Arguments = append(req.Arguments, w.dynamic(value))
	}
	result, err := w.call(f, req)
	if again, _ := w.call(f, req); err == nil && !again.Equal(result) {
		t.Errorf("%s returned %s and then %s", name, result, again)
	}
	if err != nil {
		return nil, err
	}
	return decode(t, result), nil
}

func (w *Walk) call(f *tfprotov6.Function, req *tfprotov6.CallFunctionRequest) (tftypes.Value, error) {
	w.tf.t.Helper()
	resp, err := w.server.CallFunction(w.tf.context(), req)
	w.must(err)
	if resp.Error != nil {
		failed := &FunctionError{Text: resp.Error.Text}
		if position := resp.Error.FunctionArgument; position != nil {
			failed.Parameter = f.Parameters[*position].Name
		}
		return tftypes.Value{}, failed
	}
	result, err := resp.Result.Unmarshal(f.Return.Type)
	w.must(err)
	return result, nil
}
