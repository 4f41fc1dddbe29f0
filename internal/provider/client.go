// SPDX-License-Identifier: MPL-2.0

package provider

import (
	"context"
	"errors"
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/provider"
	"github.com/hashicorp/terraform-plugin-framework/tfsdk"
	"github.com/hashicorp/terraform-plugin-go/tftypes"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// NewClient returns the client of an empty provider block, which the environment variables configure.
// It has not connected yet.
func NewClient(ctx context.Context, warn func(text string)) (*kafkaapi.Client, error) {
	p := newProvider("")
	p.isCommand = true
	var declared provider.SchemaResponse
	p.Schema(ctx, provider.SchemaRequest{}, &declared)

	object, _ := declared.Schema.Type().TerraformType(ctx).(tftypes.Object)
	nulls := map[string]tftypes.Value{}
	for name, attributeType := range object.AttributeTypes {
		nulls[name] = tftypes.NewValue(attributeType, nil)
	}
	empty := tfsdk.Config{Schema: declared.Schema, Raw: tftypes.NewValue(object, nulls)}

	var resp provider.ConfigureResponse
	p.Configure(ctx, provider.ConfigureRequest{Config: empty}, &resp)

	for _, d := range resp.Diagnostics.Warnings() {
		warn(d.Summary() + ". " + d.Detail())
	}
	var errs []error
	for _, d := range resp.Diagnostics.Errors() {
		errs = append(errs, fmt.Errorf("%s. %s", d.Summary(), d.Detail()))
	}
	return p.run.Kafka, errors.Join(errs...)
}
