// SPDX-License-Identifier: MPL-2.0

package provider

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/provider"
	"github.com/hashicorp/terraform-plugin-framework/provider/schema"
	"github.com/hashicorp/terraform-plugin-framework/types"
	"github.com/hashicorp/terraform-plugin-go/tftypes"
)

type attributes map[string]attr.Value

// blockOf returns a provider block that has only these attributes.
func blockOf(t *testing.T, set attributes, env environment) block {
	t.Helper()
	attributeTypes := schemaOf(t).Type().(attr.TypeWithAttributeTypes).AttributeTypes()
	all := map[string]attr.Value{}
	for name, attributeType := range attributeTypes {
		null, err := attributeType.ValueFromTerraform(t.Context(), tftypes.NewValue(attributeType.TerraformType(t.Context()), nil))
		if err != nil {
			t.Fatal(err)
		}
		all[name] = null
	}
	maps.Copy(all, set)
	return block{object: types.ObjectValueMust(attributeTypes, all), env: env}
}

// schemaOf returns the schema of the provider block.
func schemaOf(t *testing.T) schema.Schema {
	t.Helper()
	var resp provider.SchemaResponse
	(&kafkaProvider{}).Schema(t.Context(), provider.SchemaRequest{}, &resp)
	return resp.Schema
}

func listOf(items ...attr.Value) types.List { return types.ListValueMust(types.StringType, items) }

func env(variables map[string]string) environment {
	return func(name string) (string, bool) { value, ok := variables[name]; return value, ok }
}

var full = map[string]string{
	"KAFKA_BOOTSTRAP_SERVERS": " e1:1 , e2:2,,", "KAFKA_CLUSTER_ID": "env-cluster", "KAFKA_CLIENT_ID": " env-client ",
	"KAFKA_REQUEST_TIMEOUT": "1m30s", "KAFKA_PLAN_VALIDATION": "warn", "KAFKA_UNMANAGED_KEYS": "a.*, b",
}

// For each attribute the block wins over its environment variable.
func TestAttributesOverrideEnvironmentVariables(t *testing.T) {
	servers := listOf(types.StringValue("b:9092"))
	for name, c := range map[string]struct {
		set  attributes
		env  map[string]string
		want string
	}{
		"defaults": {attributes{attrBootstrapServers: servers}, nil,
			`[b:9092] "" terraform-provider-kafka 30s error []`},
		"environment": {nil, full, `[e1:1 e2:2] "env-cluster" env-client 1m30s warn [a.* b]`},
		"block over environment": {attributes{
			attrBootstrapServers: servers, attrClusterID: types.StringValue("c"), attrClientID: types.StringValue("me"),
			attrRequestTimeout: types.StringValue("5s"), attrPlanValidation: types.StringValue("off"),
			attrUnmanagedKeys: types.SetValueMust(types.StringType, []attr.Value{types.StringValue("k")}),
		}, full, `[b:9092] "c" me 5s off [k]`},
		"some of each": {attributes{attrRequestTimeout: types.StringValue("5s")}, full, `[e1:1 e2:2] "env-cluster" env-client 5s warn [a.* b]`},
		"an empty set is set": {attributes{attrUnmanagedKeys: types.SetValueMust(types.StringType, []attr.Value{})}, full,
			`[e1:1 e2:2] "env-cluster" env-client 1m30s warn []`},
		"empty variables are none": {attributes{attrBootstrapServers: servers},
			map[string]string{"KAFKA_CLIENT_ID": " ", "KAFKA_CLUSTER_ID": "", "KAFKA_REQUEST_TIMEOUT": "", "KAFKA_UNMANAGED_KEYS": ""},
			`[b:9092] "" terraform-provider-kafka 30s error []`},
	} {
		t.Run(name, func(t *testing.T) {
			run, client, diags := settingsOf(t.Context(), blockOf(t, c.set, env(c.env)))
			if diags.HasError() || run.Offline != "" {
				t.Fatalf("%v %q", diags, run.Offline)
			}
			got := fmt.Sprintf("%v %q %s %s %s %v", client.BootstrapServers, client.ClusterID, client.ClientID, client.RequestTimeout, run.PlanValidation, []string(run.UnmanagedKeys))
			if got != c.want {
				t.Errorf("%s\nwant %s", got, c.want)
			}
		})
	}
}

// If an attribute is set and not known yet, the provider does not connect. It does not read the
// environment variable, which may name another cluster.
func TestUnknownSettingPreventsAConnection(t *testing.T) {
	for attribute, unknown := range map[string]attr.Value{
		attrBootstrapServers: types.ListUnknown(types.StringType),
		attrClusterID:        types.StringUnknown(),
		attrClientID:         types.StringUnknown(),
		attrRequestTimeout:   types.StringUnknown(),
		attrPlanValidation:   types.StringUnknown(),
		attrUnmanagedKeys:    types.SetUnknown(types.StringType),
	} {
		read := []string{}
		run, _, diags := settingsOf(t.Context(), blockOf(t, attributes{attribute: unknown}, func(name string) (string, bool) {
			read = append(read, name)
			return full[name], true
		}))
		if diags.HasError() || !strings.Contains(run.Offline, "provider's "+attribute+" is not known yet") {
			t.Errorf("%s: %v %q", attribute, diags, run.Offline)
		}
		if variable := "KAFKA_" + strings.ToUpper(attribute); slices.Contains(read, variable) {
			t.Errorf("%s was read", variable)
		}
	}
	run, _, _ := settingsOf(t.Context(), blockOf(t, attributes{attrBootstrapServers: listOf(types.StringValue("a:1"), types.StringUnknown())}, env(full)))
	if run.Offline == "" {
		t.Error("A list with an unknown element counts as known")
	}
}

// A value in the environment is checked like one in the block. The error names the variable and is
// at the attribute.
func TestInvalidVariableIsAnErrorAtItsAttribute(t *testing.T) {
	for variable, values := range map[string][]string{
		"KAFKA_BOOTSTRAP_SERVERS": {"kafka", "kafka:", ":9092", "kafka:0", "kafka:65536", "kafka:9092,kafka", "http://kafka:9092", "::1:9092"},
		"KAFKA_REQUEST_TIMEOUT":   {"soon", "0s", "-1s", "30"},
		"KAFKA_PLAN_VALIDATION":   {"ERROR", "never"},
		"KAFKA_FAIL_ON_RISKS":     {"all", "outage,dataloss"},
		"KAFKA_ACCEPT_RISKS":      {"orders", "data_loss:", "loss:orders", "outage:a["},
		"KAFKA_DELETABLE_TOPICS":  {"a["},

		"KAFKA_PROTECTED_PRINCIPALS": {"apply", "User:a;b", "User:*", "user:a", "User:a, User:b"},
		"KAFKA_UNMANAGED_KEYS":       {"a[", "x,b[c"},
	} {
		for _, value := range values {
			variables := map[string]string{"KAFKA_BOOTSTRAP_SERVERS": "k:1"}
			variables[variable] = value
			_, _, diags := settingsOf(t.Context(), blockOf(t, nil, env(variables)))
			attribute := strings.ToLower(strings.TrimPrefix(variable, "KAFKA_"))
			if len(diags) != 1 || !strings.Contains(diags[0].Detail(), "the environment variable "+variable) || diags[0].Summary() != "Invalid "+attribute {
				t.Errorf("%s=%q: %v", variable, value, diags)
			}
		}
	}
}

func TestVariableOfAListTakesOneItemInEachLine(t *testing.T) {
	for _, end := range []string{"\n", "\r\n", " \r\n\r\n\t"} {
		lines := func(items ...string) string { return end + strings.Join(items, end) + end }
		b := blockOf(t, nil, env(map[string]string{
			"KAFKA_BOOTSTRAP_SERVERS":    lines("a:1,b:2,", "c:3"),
			"KAFKA_UNMANAGED_KEYS":       lines("a.*", "b"),
			"KAFKA_DELETABLE_TOPICS":     lines("dev-*", "orders"),
			"KAFKA_FAIL_ON_RISKS":        lines("outage", "lockout"),
			"KAFKA_ACCEPT_RISKS":         lines("outage:a@2027-01-31", "outage:b"),
			"KAFKA_PROTECTED_PRINCIPALS": lines("User:CN=apply,O=My Shop", "User:a;User:b"),

			"KAFKA_SASL_OAUTHBEARER_SCOPES":     lines("read", "write"),
			"KAFKA_SASL_OAUTHBEARER_EXTENSIONS": lines("a=1", "b=x y"),
		}))
		run, client, diags := settingsOf(t.Context(), blockOf(t, nil, func(name string) (string, bool) {
			if strings.HasPrefix(name, "KAFKA_SASL") { // they need a whole login
				return "", false
			}
			return b.env(name)
		}))
		extensions, err := b.value("sasl.oauthbearer.extensions").pairs()

		got := fmt.Sprintf("%q %q %q %q %q %q %q %q", client.BootstrapServers, run.UnmanagedKeys, run.DeletableTopics, run.Risks.FailOn,
			run.Risks.Accept, run.ProtectedPrincipals, b.value("sasl.oauthbearer.scopes").list(), extensions)
		const want = `["a:1" "b:2" "c:3"] ["a.*" "b"] ["dev-*" "orders"] ["outage" "lockout"] ["outage:a@2027-01-31" "outage:b"] ` +
			`["User:CN=apply,O=My Shop" "User:a" "User:b"] ["read" "write"] map["a":"1" "b":"x y"]`
		if got != want || len(diags) > 0 || err != nil {
			t.Errorf("Lines that end with %q give %v, %v and\n%s\nwant\n%s", end, diags, err, got, want)
		}
	}
}

func TestProtectedPrincipalsAreSeparatedBySemicolons(t *testing.T) {
	variables := map[string]string{"KAFKA_PROTECTED_PRINCIPALS": "User:CN=apply,O=Shop; User:admin;"}
	run, _, diags := settingsOf(t.Context(), blockOf(t, nil, env(variables)))

	if want := []string{"User:CN=apply,O=Shop", "User:admin"}; len(diags) > 0 || !slices.Equal(run.ProtectedPrincipals, want) {
		t.Errorf("%q, want %q: %v", run.ProtectedPrincipals, want, diags)
	}
}

func TestCheckAddress(t *testing.T) {
	for text, fine := range map[string]bool{
		"kafka-1:9092": true, "127.0.0.1:1": true, "[::1]:9092": true, "kafka:65535": true,
		"": false, " ": false, "kafka": false, "kafka:": false, ":9092": false, "kafka:x": false, "kafka:-1": false, "kafka:9092 ": false, " kafka:9092": false, "a b:9092": false,
	} {
		if err := checkAddress(text); (err == nil) != fine {
			t.Errorf("checkAddress(%q) = %v", text, err)
		}
	}
}

func TestParseDuration(t *testing.T) {
	for text, want := range map[string]time.Duration{"30s": 30 * time.Second, "1m30s": 90 * time.Second, "24h": 24 * time.Hour, "24h1ns": 0, "2562047h": 0, "0": 0, "": 0, "-3s": 0, "5": 0} {
		if got, err := parseDuration(text); got != want || (err == nil) != (want > 0) {
			t.Errorf("parseDuration(%q) = %s, %v", text, got, err)
		}
	}
}

func TestSchemaIsValid(t *testing.T) {
	if diags := schemaOf(t).ValidateImplementation(t.Context()); diags.HasError() {
		t.Errorf("%v", diags)
	}
}

// options returns the attributes that have a value, by their paths with dots.
func options(prefix string, attributes map[string]schema.Attribute) map[string]schema.Attribute {
	all := map[string]schema.Attribute{}
	for name, attribute := range attributes {
		if nested, ok := attribute.(schema.SingleNestedAttribute); ok {
			maps.Copy(all, options(prefix+name+".", nested.Attributes))
			continue
		}
		all[prefix+name] = attribute
	}
	return all
}

// Each attribute has an environment variable. The provider reads it, and the description names it.
func TestEveryAttributeHasItsVariable(t *testing.T) {
	read := map[string]bool{}
	recording := func(name string) (string, bool) { read[name] = true; return "", false }
	_, _, _ = settingsOf(t.Context(), blockOf(t, attributes{attrBootstrapServers: listOf(types.StringValue("k:1"))}, recording))
	for path, attribute := range options("", schemaOf(t).Attributes) {
		if slices.ContainsFunc(flatAttributes, func(f flatAttribute) bool { return f.name == path }) {
			continue // They have the variables of the old style.
		}
		variable := "KAFKA_" + strings.ToUpper(strings.ReplaceAll(path, ".", "_"))
		if !strings.Contains(attribute.GetMarkdownDescription(), "`"+variable+"`") && !strings.Contains(attribute.GetMarkdownDescription(), "`"+variable+"=") {
			t.Errorf("the description of %s does not name %s", path, variable)
		}
		if path != "bootstrap_servers" && !read[variable] {
			t.Errorf("%s is never read", variable)
		}
	}
}

// The secrets are sensitive, and no other attribute is.
func TestSecretsAreSensitive(t *testing.T) {
	var sensitive []string
	for path, attribute := range options("", schemaOf(t).Attributes) {
		if attribute.IsSensitive() {
			sensitive = append(sensitive, path)
		}
	}
	slices.Sort(sensitive)
	want := []string{
		"client_key", "client_key_file", "client_key_passphrase",
		"sasl.aws_msk_iam.access_key", "sasl.aws_msk_iam.secret_key", "sasl.aws_msk_iam.session_token",
		"sasl.gssapi.password", "sasl.oauthbearer.client_secret", "sasl.oauthbearer.token", "sasl.password",
		"sasl_aws_access_key", "sasl_aws_secret_key", "sasl_aws_token", "sasl_gssapi_password", "sasl_password",
		"tls.ca_passphrase", "tls.client_key", "tls.client_key_passphrase",
	}
	if !slices.Equal(sensitive, want) {
		t.Errorf("got %v, want %v", sensitive, want)
	}
}

// The environment variables of an unknown block are not read.
func TestVariablesOfUnknownBlocksAreNotRead(t *testing.T) {
	for _, attribute := range []string{attrTLS, attrSASL} {
		nested := schemaOf(t).Attributes[attribute].GetType().(attr.TypeWithAttributeTypes).AttributeTypes()
		run, _, diags := settingsOf(t.Context(), blockOf(t, attributes{attribute: types.ObjectUnknown(nested)}, func(name string) (string, bool) {
			if strings.HasPrefix(name, "KAFKA_"+strings.ToUpper(attribute)) {
				t.Errorf("%s was read", name)
			}
			return full[name], true
		}))
		if diags.HasError() || !strings.Contains(run.Offline, "provider's "+attribute+" is not known yet") {
			t.Errorf("%s: %v %q", attribute, diags, run.Offline)
		}
	}
}

func reassignmentBlock(throttle, moves types.Int64, stall types.String) types.Object {
	return types.ObjectValueMust(
		map[string]attr.Type{attrThrottle: types.Int64Type, attrMaxMovesPerBroker: types.Int64Type, attrStallTimeout: types.StringType},
		map[string]attr.Value{attrThrottle: throttle, attrMaxMovesPerBroker: moves, attrStallTimeout: stall})
}

// For each attribute of the reassignment block, the environment variable counts only if the
// attribute is not set. An unknown attribute is set.
func TestReassignmentAttributesOverrideVariables(t *testing.T) {
	none := reassignmentBlock(types.Int64Null(), types.Int64Null(), types.StringNull())
	environment := map[string]string{
		"KAFKA_REASSIGNMENT_THROTTLE_BYTES_PER_SECOND": "1000000", "KAFKA_REASSIGNMENT_MAX_MOVES_PER_BROKER": "2", "KAFKA_REASSIGNMENT_STALL_TIMEOUT": "3m",
	}
	for name, c := range map[string]struct {
		block types.Object
		env   map[string]string
		want  string
	}{
		"absent":      {types.ObjectNull(none.AttributeTypes(t.Context())), nil, "0 5 10m0s false"},
		"empty":       {none, nil, "0 5 10m0s false"},
		"environment": {none, environment, "1000000 2 3m0s false"},
		"some of each": {reassignmentBlock(types.Int64Value(70000), types.Int64Null(), types.StringValue("5s")), environment,
			"70000 2 5s false"},
		"unknown leaf":  {reassignmentBlock(types.Int64Unknown(), types.Int64Value(7), types.StringNull()), environment, "0 7 3m0s true"},
		"unknown block": {types.ObjectUnknown(none.AttributeTypes(t.Context())), environment, "0 5 10m0s true"},
	} {
		t.Run(name, func(t *testing.T) {
			var diags diag.Diagnostics
			s, unknown := reassignmentSettings(block{attribute: attrReassignment, object: c.block, env: env(c.env)}, &diags)
			if got := fmt.Sprint(s.ThrottleBytesPerSecond, s.MaxMovesPerBroker, s.StallTimeout, unknown); got != c.want || len(diags) > 0 {
				t.Errorf("%s, want %s; %v", got, c.want, diags)
			}
		})
	}
}

// A value in the environment is checked like one in the block.
func TestReassignmentEnvironmentIsChecked(t *testing.T) {
	check := func(variable, text string) (diags diag.Diagnostics) {
		_, _ = reassignmentSettings(block{attribute: attrReassignment, object: types.ObjectNull(nil), env: env(map[string]string{variable: text})}, &diags)
		return diags
	}
	for variable, text := range map[string]string{
		"KAFKA_REASSIGNMENT_THROTTLE_BYTES_PER_SECOND": "0", "KAFKA_REASSIGNMENT_MAX_MOVES_PER_BROKER": "-1", "KAFKA_REASSIGNMENT_STALL_TIMEOUT": "soon",
	} {
		if diags := check(variable, text); diags.ErrorsCount() != 1 || !strings.Contains(diags[0].Detail(), variable) || !strings.Contains(diags[0].Detail(), text) {
			t.Errorf("%s=%s: %v", variable, text, diags)
		}
	}
	if diags := check("KAFKA_REASSIGNMENT_THROTTLE_BYTES_PER_SECOND", "10"); diags.HasError() || diags.WarningsCount() != 1 {
		t.Errorf("A throttle of 10: %v", diags)
	}
}

// A throttle of 10 was meant in MB/s. The warning shows the unit, the rate in MB/s, and the time
// for a gigabyte.
func TestVeryLowThrottleGetsAWarning(t *testing.T) {
	for n, want := range map[int64]string{1: "0.000001 MB/s", 10: "10 is 0.00001 MB/s, at which a gigabyte takes about 27778 hours", 65535: "65535 is 0.065535 MB/s, at which a gigabyte takes about 4 hours", 65536: ""} {
		diags := throttleWarning(path.Root("x"), n)
		if want == "" {
			if len(diags) > 0 {
				t.Errorf("%d: %v", n, diags)
			}
		} else if len(diags) != 1 || !strings.Contains(diags[0].Detail(), want) || !strings.Contains(diags[0].Detail(), "bytes per second") {
			t.Errorf("%d: %v", n, diags)
		}
	}
}
