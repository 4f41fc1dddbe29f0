// SPDX-License-Identifier: MPL-2.0

// Package functions has the functions of the provider, such as provider::kafka::rebalance. They
// compute replica assignments, convert units, and never connect to a cluster. The algorithms are in package
// placement; values.go converts between its types and those of Terraform.
package functions

import (
	"context"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/function"
)

// pureFunction is a function whose result depends on the arguments alone.
type pureFunction struct {
	name       string
	definition function.Definition
	run        func(arguments []attr.Value) (attr.Value, *function.FuncError)
}

// All returns the functions.
func All() []func() function.Function {
	var all []func() function.Function
	for _, f := range []pureFunction{
		spreadReplicas, rebalance, rebalanceCluster, brokerLoad, replaceBroker, checkAssignment, reassignmentJSONDecode, reassignmentJSONEncode,
		toMilliseconds, toBytes,
	} {
		all = append(all, func() function.Function { return f })
	}
	return all
}

// Metadata sets the name.
func (f pureFunction) Metadata(_ context.Context, _ function.MetadataRequest, resp *function.MetadataResponse) {
	resp.Name = f.name
}

// Definition returns the parameters and the type of the result.
func (f pureFunction) Definition(_ context.Context, _ function.DefinitionRequest, resp *function.DefinitionResponse) {
	resp.Definition = f.definition
}

// Run calls the function.
func (f pureFunction) Run(ctx context.Context, req function.RunRequest, resp *function.RunResponse) {
	count := len(f.definition.Parameters)
	if f.definition.VariadicParameter != nil {
		count++ // one tuple has all further arguments
	}

	arguments := make([]attr.Value, count)
	for i := range arguments {
		if resp.Error = req.Arguments.GetArgument(ctx, i, &arguments[i]); resp.Error != nil {
			return
		}
	}
	result, err := f.run(arguments)
	if err != nil {
		resp.Error = err
		return
	}
	resp.Error = resp.Result.Set(ctx, result)
}
