// SPDX-License-Identifier: MPL-2.0

package acctest

import (
	"context"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
	"github.com/hashicorp/terraform-plugin-go/tftypes"

	"github.com/kafka-layout/terraform-provider-kafka/internal/provider"
)

// Terraform has one configuration of the provider.
type Terraform struct {
	// Provider has the attributes of the provider block. A test may change them between walks.
	Provider Values
	// Context is the context of every call. The default is the context of the test. Cancel it to
	// interrupt the provider.
	Context context.Context //nolint:containedctx // it simulates the stop signal of Terraform
	// BeforeIdentity simulates Terraform before 1.12, which never sends a stored identity.
	BeforeIdentity bool
	// NewServer starts another provider than the real one, for a simulated cluster.
	NewServer func() Server

	t testing.TB
}

// Server is one process of a provider.
type Server interface {
	tfprotov6.ProviderServer
	// CloseIdle is called at the end of the test.
	CloseIdle()
}

// New returns a Terraform with a provider block.
func New(t testing.TB, attributes Values) *Terraform { return &Terraform{Provider: attributes, t: t} }

// For returns the same Terraform for another test, such as a subtest.
func (tf *Terraform) For(t testing.TB) *Terraform {
	other := *tf
	other.Provider = maps.Clone(tf.Provider)
	other.t = t
	return &other
}

// Accepting returns the same Terraform with these entries as its accept_risks.
func (tf *Terraform) Accepting(entries ...string) *Terraform {
	other := tf.For(tf.t)
	other.Provider["accept_risks"] = entries
	return other
}

func (tf *Terraform) context() context.Context {
	if tf.Context != nil {
		return tf.Context
	}
	return tf.t.Context()
}

// Walk is one process of the provider. Everything that the provider keeps in memory ends with it.
type Walk struct {
	tf     *Terraform
	server tfprotov6.ProviderServer
	schema *tfprotov6.GetProviderSchemaResponse
}

// Start starts a provider without configuring it, as terraform validate does.
func (tf *Terraform) Start() *Walk {
	tf.t.Helper()
	server := tf.newServer()
	tf.t.Cleanup(server.CloseIdle)

	w := &Walk{tf: tf, server: server}
	schema, err := w.server.GetProviderSchema(tf.context(), &tfprotov6.GetProviderSchemaRequest{})
	w.must(err)
	w.schema = schema
	diagnosticsOf(tf.t, schema.Diagnostics).None(tf.t)
	return w
}

func (tf *Terraform) newServer() Server {
	if tf.NewServer != nil {
		return tf.NewServer()
	}
	return provider.NewServer("test")().(Server) //nolint:forcetypeassert // every test would fail
}

// ConfigurePlan starts a provider, validates its block and configures it as in a plan. The provider connects.
func (tf *Terraform) ConfigurePlan() (*Walk, Diagnostics) {
	tf.t.Helper()
	w := tf.Start()
	return w, w.configure(tf, &tfprotov6.ConfigureProviderClientCapabilities{DeferralAllowed: false})
}

// Configure starts a provider, validates its block and configures it as in an apply. The provider does not
// connect yet.
func (tf *Terraform) Configure() (*Walk, Diagnostics) {
	tf.t.Helper()
	w := tf.Start()
	return w, w.Configure(tf)
}

// Configure validates a provider block and configures the provider as in an apply. A provider that runs with
// -debug is configured again by each command.
func (w *Walk) Configure(tf *Terraform) Diagnostics {
	tf.t.Helper()
	return w.configure(tf, &tfprotov6.ConfigureProviderClientCapabilities{DeferralAllowed: true})
}

func (w *Walk) configure(tf *Terraform, capabilities *tfprotov6.ConfigureProviderClientCapabilities) Diagnostics {
	tf.t.Helper()
	config := w.dynamic(encode(tf.t, w.schema.Provider.ValueType(), tf.Provider))
	valid, err := w.server.ValidateProviderConfig(tf.context(), &tfprotov6.ValidateProviderConfigRequest{Config: config})
	w.must(err)
	if diags := diagnosticsOf(tf.t, valid.Diagnostics); len(diags.Errors()) > 0 {
		return diags
	}
	resp, err := w.server.ConfigureProvider(tf.context(), &tfprotov6.ConfigureProviderRequest{TerraformVersion: "1.11.4", Config: config, ClientCapabilities: capabilities})
	w.must(err)
	return append(diagnosticsOf(tf.t, valid.Diagnostics), diagnosticsOf(tf.t, resp.Diagnostics)...)
}

// Walk calls [Terraform.ConfigurePlan] and fails the test if there is an error. A test that applies with this
// walk does so like OpenTofu, which configures the provider in the same way for both.
func (tf *Terraform) Walk() *Walk {
	tf.t.Helper()
	w, diags := tf.ConfigurePlan()
	diags.None(tf.t)
	return w
}

// ApplyWalk calls [Terraform.Configure] and fails the test if there is an error.
func (tf *Terraform) ApplyWalk() *Walk {
	tf.t.Helper()
	w, diags := tf.Configure()
	diags.None(tf.t)
	return w
}

func (w *Walk) must(err error) {
	w.tf.t.Helper()
	if err != nil {
		w.tf.t.Fatalf("The provider's server failed: %v", err)
	}
}

func (w *Walk) dynamic(value tftypes.Value) *tfprotov6.DynamicValue {
	w.tf.t.Helper()
	d, err := tfprotov6.NewDynamicValue(value.Type(), value)
	w.must(err)
	return &d
}

func (w *Walk) value(typeName string, d *tfprotov6.DynamicValue) tftypes.Value {
	w.tf.t.Helper()
	typ := w.block(typeName).ValueType()
	if d == nil {
		return tftypes.NewValue(typ, nil)
	}
	v, err := d.Unmarshal(typ)
	w.must(err)
	return v
}

func (w *Walk) block(typeName string) *tfprotov6.SchemaBlock {
	w.tf.t.Helper()
	schema, ok := w.schema.ResourceSchemas[typeName]
	if !ok {
		w.tf.t.Fatalf("The provider has no resource %q, only %s", typeName, strings.Join(slices.Sorted(maps.Keys(w.schema.ResourceSchemas)), ", "))
	}
	return schema.Block
}

func (w *Walk) config(typeName string, values Values) tftypes.Value {
	w.tf.t.Helper()
	return encode(w.tf.t, w.block(typeName).ValueType(), values)
}

// Validate validates one resource block, like terraform validate.
func (w *Walk) Validate(typeName string, values Values) Diagnostics {
	w.tf.t.Helper()
	resp, err := w.server.ValidateResourceConfig(w.tf.context(), &tfprotov6.ValidateResourceConfigRequest{
		TypeName: typeName, Config: w.dynamic(w.config(typeName, values)),
		ClientCapabilities: &tfprotov6.ValidateResourceConfigClientCapabilities{WriteOnlyAttributesAllowed: true},
	})
	w.must(err)
	return diagnosticsOf(w.tf.t, resp.Diagnostics)
}
