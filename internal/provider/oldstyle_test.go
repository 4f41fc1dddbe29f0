// SPDX-License-Identifier: MPL-2.0

package provider

import (
	"crypto/x509"
	"encoding/base64"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"
	"github.com/hashicorp/terraform-plugin-go/tfprotov6"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// optionsOf returns the options of the client without connecting. The attributes are the members of a
// JSON object, and the variables are NAME=value, separated by blanks.
func optionsOf(t *testing.T, members, variables string) (kafkaapi.Options, diag.Diagnostics) {
	t.Helper()
	blockType := schemaOf(t).Type()
	raw, err := tfprotov6.DynamicValue{JSON: []byte("{" + members + "}")}.Unmarshal(blockType.TerraformType(t.Context()))
	if err != nil {
		t.Fatal(err)
	}
	object, err := blockType.ValueFromTerraform(t.Context(), raw)
	if err != nil {
		t.Fatal(err)
	}

	set := map[string]string{"KAFKA_BOOTSTRAP_SERVERS": "127.0.0.1:1"}
	for variable := range strings.FieldsSeq(variables) {
		name, text, _ := strings.Cut(variable, "=")
		set[name] = text
	}
	_, client, diags := settingsOf(t.Context(), block{object: object.(types.Object), env: env(set)})
	return client, diags
}

func fileWith(t *testing.T, content string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestOldStyleRules(t *testing.T) {
	const (
		login    = `"sasl_username": "u", "sasl_password": "p"`
		nested   = `"sasl": {"mechanism": "scram-sha256", "username": "u", "password": "p"}`
		loginEnv = " KAFKA_SASL_USERNAME=e KAFKA_SASL_PASSWORD=p"
	)
	kerberos := fmt.Sprintf(`"sasl_mechanism": "gssapi", "sasl_gssapi_password": "p", "sasl_gssapi_kerberos_config_path": %q`,
		fileWith(t, "[libdefaults]\ndefault_realm = DEFAULT\n"))
	for _, c := range []struct{ members, variables, want string }{
		{``, "", "30s"},
		{``, "KAFKA_ENABLE_TLS=true", "30s TLS"},
		{``, "KAFKA_ENABLE_TLS=true KAFKA_SKIP_VERIFY=true", "30s TLS unverified"},
		{``, "KAFKA_ENABLE_TLS=false" + loginEnv, "30s PLAIN e"},
		{``, "KAFKA_ENABLE_TLS=true KAFKA_TLS_ENABLED=false", "30s"},
		{``, "KAFKA_ENABLE_TLS=false KAFKA_SASL_MECHANISM=OAUTHBEARER KAFKA_SASL_OAUTHBEARER_TOKEN=t", "30s OAUTHBEARER"},
		{`"tls": {}`, "KAFKA_ENABLE_TLS=false KAFKA_SASL_MECHANISM=plain" + loginEnv, "30s TLS PLAIN e"},
		{nested, "", "30s SCRAM-SHA-256 u"},
		{nested + `, "timeout": 10`, "", "10s TLS SCRAM-SHA-256 u"},
		{`"timeout": 10, "request_timeout": "5s"`, "", "5s TLS"},
		{`"timeout": 100000`, "KAFKA_TLS_ENABLED=false", "24h0m0s"},
		{`"kafka_version": "3.6.0"`, "KAFKA_REQUEST_TIMEOUT=1m KAFKA_TLS_INSECURE_SKIP_VERIFY=true", "1m0s TLS unverified"},
		{`"tls_enabled": true, "client_key_passphrase": "unused"`, "KAFKA_ENABLE_TLS=false KAFKA_TLS_ENABLED=false", "30s TLS"},
		{`"tls_enabled": false, "client_cert": "unused"`, "KAFKA_CA_CERT=unused", "30s"},
		{`"ca_cert": "", "sasl_username": "", "sasl_mechanism": ""`, "", "30s TLS"},
		{`"sasl_mechanism": "scram-sha512", "sasl_aws_region": "unused"`, "", "30s TLS"},
		{login, loginEnv, "30s TLS PLAIN u"},
		{login + `, "sasl_mechanism": "oauthbearer"`, "TOKEN_URL=http://127.0.0.1:1", "30s TLS OAUTHBEARER"},
		{kerberos + `, "sasl_gssapi_principal": "a/b@R", ` + login, "", "30s TLS GSSAPI a/b R"},
		{kerberos, "KAFKA_SASL_GSSAPI_PRINCIPAL=a", "30s TLS GSSAPI a DEFAULT"},
	} {
		client, diags := optionsOf(t, c.members, c.variables)
		got := client.RequestTimeout.String()
		if client.TLS != nil {
			got += map[bool]string{false: " TLS", true: " TLS unverified"}[client.TLS.InsecureSkipVerify]
		}
		if s := client.SASL; s != nil {
			got += " " + s.Name + " " + s.Username
			if s.Kerberos != nil {
				got += s.Kerberos.Username + " " + s.Kerberos.Realm
			}
		}
		if strings.TrimSpace(got) != c.want || len(diags) > 0 {
			t.Errorf("{%s} %s: %s, want %s; %v", c.members, c.variables, got, c.want, diags)
		}
	}
}

// Messages name the attributes that the block can have.
func TestOldStyleMessages(t *testing.T) {
	for _, c := range []struct{ members, variables, want string }{
		{``, "KAFKA_CLIENT_KEY=canary", "Warning.*KAFKA_CLIENT_KEY .*KAFKA_TLS_CLIENT_KEY.*KAFKA_ENABLE_TLS=true"},
		{`"tls": {}`, "KAFKA_CA_CERT=x KAFKA_CLIENT_CERT=x", "Warning.*KAFKA_CA_CERT .*KAFKA_CLIENT_CERT "},
		{`"sasl": {"mechanism": "PLAIN", "username": "u", "password": "canary"}`, "KAFKA_ENABLE_TLS=true", "Warning.*KAFKA_TLS_ENABLED"},
		{``, "KAFKA_ENABLE_TLS=maybe", "Error.*KAFKA_ENABLE_TLS"},
		{`"tls": {}, "sasl_password": "canary"`, "", "Error.*sasl_password.*sasl.password"},
		{`"sasl": {}, "tls_enabled": false`, "", "Error.*tls_enabled"},
		{`"sasl_password": "canary"`, "", "Error.*sasl_username is needed"},
		{`"ca_cert_file": "no/such"`, "", `Error.*ca_cert_file \(no/such\)`},
		{`"client_cert": "-----BEGIN PRIVATE KEY----- canary", "client_key": "swapped"`, "", "Error.*client_cert .*line breaks"},
		{`"timeout": 1`, "KAFKA_CLIENT_CERT=x", "Error.*Set client_key"},
		{`"timeout": 1`, "KAFKA_SASL_MECHANISM=md5", "Error.*KAFKA_SASL_MECHANISM"},
		{`"sasl_mechanism": "oauthbearer", "sasl_username": "u", "sasl_password": "canary"`, "", "Error.*sasl_token_url"},
	} {
		_, diags := optionsOf(t, c.members, c.variables)
		if len(diags) != 1 {
			t.Errorf("{%s} %s: %v", c.members, c.variables, diags)
			continue
		}
		got := fmt.Sprint(diags[0].Severity(), diags[0].Detail())
		if !regexp.MustCompile(c.want).MatchString(got) || strings.Contains(got, "canary") {
			t.Errorf("%s\nwant %s", got, c.want)
		}
	}
}

func TestOldStyleAddsToTheCAsOfTheSystem(t *testing.T) {
	const ca = "credentials/testdata/ec-certificate.pem"
	flat, _ := optionsOf(t, `"ca_cert": "`+ca+`"`, "")
	own, _ := optionsOf(t, `"tls_enabled": true`, "KAFKA_TLS_CA_CERTIFICATE="+ca)

	text, err := os.ReadFile(ca)
	if err != nil {
		t.Fatal(err)
	}
	system, err := x509.SystemCertPool()
	if err != nil {
		t.Fatal(err)
	}
	alone := x509.NewCertPool()
	system.AppendCertsFromPEM(text)
	alone.AppendCertsFromPEM(text)
	if !flat.TLS.RootCAs.Equal(system) || !own.TLS.RootCAs.Equal(alone) {
		t.Error("ca_cert does not add to the CAs of the system, or KAFKA_TLS_CA_CERTIFICATE does")
	}
}

// stubAWS returns the address of a server for roles and containers. The access keys that it returns
// repeat the request.
func stubAWS(t *testing.T) string {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		authorization := r.Header.Get("Authorization")
		if r.Method == http.MethodGet {
			fmt.Fprintf(w, `{"AccessKeyId": "container.%s", "SecretAccessKey": "canary"}`, authorization)
			return
		}
		fmt.Fprintf(w, `<AssumeRoleResponse><AssumeRoleResult><Credentials><AccessKeyId>%s.%s.%s.%s</AccessKeyId>`+
			`<SecretAccessKey>canary</SecretAccessKey><SessionToken>s</SessionToken><Expiration>2999-01-01T00:00:00Z</Expiration>`+
			`</Credentials></AssumeRoleResult></AssumeRoleResponse>`,
			signerOf(authorization), r.FormValue("RoleArn"), r.FormValue("ExternalId"), r.FormValue("RoleSessionName"))
	}))
	t.Cleanup(server.Close)

	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "AWS_") {
			t.Setenv(name, "")
		}
	}
	for name, text := range map[string]string{
		"EC2_METADATA_DISABLED": "true", "ENDPOINT_URL": server.URL, "CONFIG_FILE": os.DevNull, "SHARED_CREDENTIALS_FILE": os.DevNull,
		"REGION": "eu-west-1", "ACCESS_KEY_ID": "chain", "SECRET_ACCESS_KEY": "canary",
	} {
		t.Setenv("AWS_"+name, text)
	}
	return server.URL
}

func signerOf(signed string) string {
	return regexp.MustCompile(`Credential=([\w.-]+)`).FindStringSubmatch(signed)[1]
}

func TestAWSOptionsSelectTheIdentity(t *testing.T) {
	const (
		flat   = `"sasl_mechanism": "aws-iam"`
		keys   = flat + `, "sasl_aws_access_key": "key", "sasl_aws_secret_key": "canary", "sasl_aws_token": "s"`
		nested = `"tls": {}, "sasl": {"mechanism": "aws-iam", "aws_msk_iam": {"access_key": "key", "secret_key": "canary", `
	)
	container := fmt.Sprintf(`, "sasl_aws_container_credentials_full_uri": %q, "sasl_aws_container_authorization_token_file": %q`,
		stubAWS(t), fileWith(t, "pod\n"))
	profiles := "AWS_SHARED_CONFIG_FILES=" + fileWith(t, "[profile p]\naws_access_key_id = profile\naws_secret_access_key = canary\n")

	for _, c := range []struct {
		members, variables, want string
		session                  bool
	}{
		{flat + `, "sasl_aws_external_id": "unused"`, "AWS_SESSION_TOKEN=unused", "chain", false},
		{keys, "", "key", true},
		{keys + `, "sasl_aws_profile": "p"`, profiles, "profile", false},
		{keys + `, "sasl_aws_role_arn": "role", "sasl_aws_external_id": "id"`, "", "key.role.id.terraform-kafka-provider", true},
		{flat, "AWS_ROLE_ARN=role", "chain.role..terraform-kafka-provider", true},
		{flat + `, "sasl_aws_role_arn": ""`, "AWS_ROLE_ARN=role", "chain", false},
		{keys + container, "AWS_ROLE_ARN=role", "container.pod", false},
		{nested + `"session_token": "s"}}`, "AWS_ROLE_ARN=role", "key", true},
		{nested + `"role_arn": "role", "external_id": "id"}}`, "", "key.role.id.terraform-provider-kafka", true},
	} {
		client, diags := optionsOf(t, c.members, c.variables)
		if len(diags) > 0 {
			t.Fatalf("{%s}: %v", c.members, diags)
		}
		token, err := client.SASL.Tokens.Token(t.Context())
		if err != nil {
			t.Fatalf("{%s}: %v", c.members, err)
		}
		signed, _ := base64.RawURLEncoding.DecodeString(token.Value)
		if signerOf(string(signed)) != c.want || strings.Contains(string(signed), "Security-Token=s&") != c.session {
			t.Errorf("{%s} %s: %s, want %s", c.members, c.variables, signed, c.want)
		}
	}
}
