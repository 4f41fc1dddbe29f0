// SPDX-License-Identifier: MPL-2.0

package provider

import (
	"context"

	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
	"github.com/hashicorp/terraform-plugin-go/tftypes"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/brokerconfig"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/topic"
)

// GetProviderSchema tells Terraform to call GenerateResourceConfig. The framework (1.19) implements it and
// does not say so.
func (s *server) GetProviderSchema(ctx context.Context, req *tfprotov6.GetProviderSchemaRequest) (*tfprotov6.GetProviderSchemaResponse, error) {
	resp, err := s.frameworkServer.GetProviderSchema(ctx, req)
	if err == nil && resp.ServerCapabilities != nil {
		resp.ServerCapabilities.GenerateResourceConfig = true
	}
	return resp, err
}

// corrections change the configuration that the framework generates from state, by resource type.
var corrections = map[string]struct {
	resource func() resource.Resource
	correct  func(config, state map[string]tftypes.Value) error
}{
	"kafka_broker_config": {brokerconfig.New, keepSecrets},
	"kafka_topic":         {topic.New, omitAssignment},
}

// keepSecrets adds the secrets of a broker to unmanaged_keys. Kafka hides them, so they are missing in the
// configuration, and apply would delete them.
func keepSecrets(config, state map[string]tftypes.Value) error {
	hidden, err := hiddenKeys(state)
	if err != nil || len(hidden) == 0 {
		return err
	}

	var patterns []tftypes.Value
	for _, pattern := range configset.ExactGlobs(hidden) {
		patterns = append(patterns, tftypes.NewValue(tftypes.String, pattern))
	}
	config["unmanaged_keys"] = tftypes.NewValue(state["unmanaged_keys"].Type(), patterns)
	return nil
}

// HiddenKeys returns the names of the configs in a state whose values Kafka does not return.
func HiddenKeys(state *tfprotov6.DynamicValue, ofType tftypes.Type) ([]string, error) {
	attributes, err := attributesOf(state, ofType)
	if err != nil {
		return nil, err
	}
	return hiddenKeys(attributes)
}

func hiddenKeys(state map[string]tftypes.Value) ([]string, error) {
	var elements []tftypes.Value
	if err := state["sensitive_keys"].As(&elements); err != nil {
		return nil, err
	}

	keys := make([]string, len(elements))
	for i, element := range elements {
		if err := element.As(&keys[i]); err != nil {
			return nil, err
		}
	}
	return keys, nil
}

// omitAssignment leaves the brokers open, so that the counts of the topic can be changed.
func omitAssignment(config, state map[string]tftypes.Value) error {
	config["assignment"] = tftypes.NewValue(state["assignment"].Type(), nil)
	return nil
}

// GenerateResourceConfig returns the configuration that Terraform writes for an imported resource.
func (s *server) GenerateResourceConfig(ctx context.Context, req *tfprotov6.GenerateResourceConfigRequest) (*tfprotov6.GenerateResourceConfigResponse, error) {
	resp, err := s.frameworkServer.GenerateResourceConfig(ctx, req)
	correction, needed := corrections[req.TypeName]
	if err != nil || resp.Config == nil || !needed {
		return resp, err
	}

	var described resource.SchemaResponse
	correction.resource().Schema(ctx, resource.SchemaRequest{}, &described)
	object := described.Schema.Type().TerraformType(ctx)
	state, err := attributesOf(req.State, object)
	if err != nil {
		return nil, err
	}
	config, err := attributesOf(resp.Config, object)
	if err != nil {
		return nil, err
	}

	if err := correction.correct(config, state); err != nil {
		return nil, err
	}
	generated, err := tfprotov6.NewDynamicValue(object, tftypes.NewValue(object, config))
	resp.Config = &generated
	return resp, err
}

func attributesOf(object *tfprotov6.DynamicValue, ofType tftypes.Type) (attributes map[string]tftypes.Value, err error) {
	value, err := object.Unmarshal(ofType)
	if err == nil {
		err = value.As(&attributes)
	}
	return attributes, err
}
