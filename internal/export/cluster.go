// SPDX-License-Identifier: MPL-2.0

package export

import (
	"context"
	"encoding/json"
	"errors"
	"strconv"
	"strings"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
	"github.com/hashicorp/terraform-plugin-go/tftypes"
	"github.com/zclconf/go-cty/cty"
	"github.com/zclconf/go-cty/cty/msgpack"

	"github.com/kafka-layout/terraform-provider-kafka/internal/provider"
)

// cluster is a cluster that the provider's server in this process is connected to.
type cluster struct {
	server     listServer
	schemas    *tfprotov6.GetProviderSchemaResponse
	identities map[string]*tfprotov6.ResourceIdentitySchema
	// warn gets the warnings of the provider.
	warn func(text string)
}

type listServer interface {
	tfprotov6.ProviderServer
	tfprotov6.ListResourceServer
	CheckListsAllTopics(ctx context.Context) error
	UnlistedMinimum(ctx context.Context) (string, error)
	UnmanagedKeys() []string
}

// connect starts the provider. The environment variables configure it, as with an empty provider block.
func connect(ctx context.Context, version string, warn func(text string)) (*cluster, error) {
	server, ok := provider.NewCommandServer(version).(listServer)
	if !ok {
		return nil, errors.New("the provider has no list resources")
	}
	schemas, err := server.GetProviderSchema(ctx, &tfprotov6.GetProviderSchemaRequest{})
	if err != nil {
		return nil, err
	}
	identities, err := server.GetResourceIdentitySchemas(ctx, &tfprotov6.GetResourceIdentitySchemasRequest{})
	if err != nil {
		return nil, err
	}

	c := &cluster{server: server, schemas: schemas, identities: identities.IdentitySchemas, warn: warn}
	config, err := encode(schemas.Provider, nil)
	if err != nil {
		return nil, err
	}
	// With capabilities of a plan, a wrong password is an error here.
	resp, err := server.ConfigureProvider(ctx, &tfprotov6.ConfigureProviderRequest{Config: config, ClientCapabilities: &tfprotov6.ConfigureProviderClientCapabilities{}})
	if err != nil {
		return nil, err
	}
	return c, c.report(resp.Diagnostics)
}

// id returns the id of the cluster. It is empty if the cluster has none.
func (c *cluster) id(ctx context.Context) (string, error) {
	const dataSource = "kafka_cluster"
	config, err := encode(c.schemas.DataSourceSchemas[dataSource], nil)
	if err != nil {
		return "", err
	}
	resp, err := c.server.ReadDataSource(ctx, &tfprotov6.ReadDataSourceRequest{TypeName: dataSource, Config: config})
	if err == nil {
		err = c.report(resp.Diagnostics)
	}
	if err != nil {
		return "", err
	}
	found, err := decode(resp.State)
	return found.text("cluster_id"), err
}

// listed is a resource of a list.
type listed struct {
	resource
	// names has the attributes of the identity exactly as Kafka has them. The texts of the resource are normalized.
	names    map[string]string
	identity identity
	// hiddenKeys are the names of [resource.hidden] exactly as Kafka has them.
	hiddenKeys []string
}

// unreadable is an object that exists, and that the provider has left out of a list.
type unreadable struct {
	// name is the name that terraform query shows.
	name    string
	warning string
}

// list returns all resources of a type that match the filter, in the order of their names, and the objects
// that it could not read. The attribute "id" of each resource is its import id.
func (c *cluster) list(
	ctx context.Context, typeName string, filter map[string]tftypes.Value,
) (all []listed, missing []unreadable, err error) {
	config, err := encode(c.schemas.ListResourceSchemas[typeName], filter)
	if err != nil {
		return nil, nil, err
	}
	stream, err := c.server.ListResource(ctx, &tfprotov6.ListResourceRequest{TypeName: typeName, Config: config, IncludeResource: true})
	if err != nil {
		return nil, nil, err
	}

	for result := range stream.Results {
		leftOut, others := splitUnreadable(result.Diagnostics)
		missing = append(missing, leftOut...)
		if err := c.report(others); err != nil {
			return nil, nil, err
		}
		if result.Identity == nil {
			continue // only a warning
		}

		object, err := c.decodeListed(typeName, result)
		if err != nil {
			return nil, nil, err
		}
		all = append(all, object)
	}
	return all, missing, nil
}

// splitUnreadable separates the warnings about objects that are missing from a list.
func splitUnreadable(diags []*tfprotov6.Diagnostic) (missing []unreadable, others []*tfprotov6.Diagnostic) {
	for _, d := range diags {
		quoted, isLeftOut := strings.CutSuffix(d.Summary, provider.LeftOutSuffix)
		if !isLeftOut {
			others = append(others, d)
			continue
		}
		name, _ := strconv.Unquote(quoted) // The provider has quoted it.
		missing = append(missing, unreadable{name: name, warning: d.Summary + ": " + d.Detail})
	}
	return missing, others
}

// decodeListed returns the resource and the identity of a result.
func (c *cluster) decodeListed(typeName string, result tfprotov6.ListResourceResult) (object listed, err error) {
	if object.resource, err = decode(result.Resource); err != nil {
		return listed{}, err
	}
	if object.names, err = c.decodeIdentity(typeName, result.Identity.IdentityData); err != nil {
		return listed{}, err
	}
	if len(object.hidden()) > 0 {
		if object.hiddenKeys, err = provider.HiddenKeys(result.Resource, c.schemas.ResourceSchemas[typeName].ValueType()); err != nil {
			return listed{}, err
		}
	}
	for _, name := range object.names {
		if _, ok := object.resource["id"]; !ok {
			object.resource["id"] = cty.StringVal(name) // these types have a single attribute in the identity
		}
	}

	text, err := json.Marshal(object.names)
	if err == nil {
		err = json.Unmarshal(text, &object.identity)
	}
	return object, err
}

// decodeIdentity returns the attributes of an identity. Those that are null are empty.
func (c *cluster) decodeIdentity(typeName string, data *tfprotov6.DynamicValue) (map[string]string, error) {
	value, err := data.Unmarshal(c.identities[typeName].ValueType())
	if err != nil {
		return nil, err
	}
	var attributes map[string]tftypes.Value
	if err := value.As(&attributes); err != nil {
		return nil, err
	}

	names := map[string]string{}
	for attribute, value := range attributes {
		var name string
		if err := value.As(&name); err != nil {
			return nil, err
		}
		names[attribute] = name
	}
	return names, nil
}

// report returns the first error, and passes warnings on.
func (c *cluster) report(diags []*tfprotov6.Diagnostic) error {
	for _, d := range diags {
		if d.Severity == tfprotov6.DiagnosticSeverityError {
			break
		}
		c.warn(d.Summary + ": " + d.Detail)
	}
	return firstError(diags)
}

func firstError(diags []*tfprotov6.Diagnostic) error {
	for _, d := range diags {
		if d.Severity == tfprotov6.DiagnosticSeverityError {
			return errors.New(d.Summary + ": " + d.Detail)
		}
	}
	return nil
}

// encode returns a block in which the other attributes are null.
func encode(schema *tfprotov6.Schema, attributes map[string]tftypes.Value) (*tfprotov6.DynamicValue, error) {
	all := map[string]tftypes.Value{}
	for _, a := range schema.Block.Attributes {
		all[a.Name] = tftypes.NewValue(a.ValueType(), nil)
		if value, ok := attributes[a.Name]; ok {
			all[a.Name] = value
		}
	}
	value, err := tfprotov6.NewDynamicValue(schema.ValueType(), tftypes.NewValue(schema.ValueType(), all))
	return &value, err
}

// resource has the attributes of a resource.
type resource map[string]cty.Value

// text returns an attribute as text, empty if it is null.
func (r resource) text(name string) string {
	if value, ok := r[name]; ok && !value.IsNull() {
		return value.AsString()
	}
	return ""
}

// hidden returns the names of configs whose values Kafka does not return.
func (r resource) hidden() []string {
	var names []string
	if keys, ok := r["sensitive_keys"]; ok && !keys.IsNull() {
		for _, name := range keys.AsValueSlice() {
			names = append(names, name.AsString())
		}
	}
	return names
}

func textList(texts []string) cty.Value {
	values := make([]cty.Value, 0, len(texts))
	for _, text := range texts {
		values = append(values, cty.StringVal(text))
	}
	return cty.TupleVal(values)
}

// decode returns the attributes of a block. The types of null values and of maps are not those of the
// schema, which makes no difference in HCL.
func decode(block *tfprotov6.DynamicValue) (resource, error) {
	implied, err := msgpack.ImpliedType(block.MsgPack)
	if err != nil {
		return nil, err
	}
	value, err := msgpack.Unmarshal(block.MsgPack, implied)
	if err != nil {
		return nil, err
	}
	return value.AsValueMap(), nil
}
