// SPDX-License-Identifier: MPL-2.0

package provider_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed/certs"
)

// clearEnvironment unsets the variables that the provider, the AWS credential chain and Kerberos
// read.
func clearEnvironment(t *testing.T) {
	t.Helper()
	for _, variable := range os.Environ() {
		name, _, _ := strings.Cut(variable, "=")
		if strings.HasPrefix(name, "KAFKA_") || strings.HasPrefix(name, "AWS_") || strings.HasPrefix(name, "KRB5") || strings.HasSuffix(strings.ToUpper(name), "_PROXY") {
			t.Setenv(name, "")
		}
	}
	dir := t.TempDir()
	t.Setenv("AWS_CONFIG_FILE", filepath.Join(dir, "config"))
	t.Setenv("AWS_SHARED_CREDENTIALS_FILE", filepath.Join(dir, "credentials"))
	t.Setenv("AWS_EC2_METADATA_DISABLED", "true")
	t.Setenv("KRB5CCNAME", filepath.Join(dir, "no-cache"))
	t.Setenv("KRB5_CONFIG", "/dev/null")
}

// with returns a provider block with these attributes and a bootstrap server.
func with(attributes values) values {
	return attributes.With("bootstrap_servers", []string{"kafka:9092"})
}

func sasl(mechanism string, attributes values) values {
	return with(values{"sasl": attributes.With("mechanism", mechanism)})
}

// Contradicting and missing values are an error at the attribute. Package credentials tests all
// cases of files and keys.
func TestInvalidSecuritySettingIsAnErrorAtTheAttribute(t *testing.T) {
	authority, err := certs.NewAuthority("a")
	if err != nil {
		t.Fatal(err)
	}
	client, err := authority.Issue(certs.Request{Client: true, CommonName: "c"})
	if err != nil {
		t.Fatal(err)
	}
	certificate := string(client.CertificatePEM())
	for name, c := range map[string]struct {
		block  values
		env    map[string]string
		path   string
		detail string
	}{
		"no such CA":              {with(values{"tls": values{"ca_certificate": "/no/such/file"}}), nil, "tls.ca_certificate", "the attribute tls.ca_certificate (/no/such/file) cannot be used: it is neither PEM text nor a file"},
		"no such CA, by env":      {with(values{}), map[string]string{"KAFKA_TLS_ENABLED": "true", "KAFKA_TLS_CA_CERTIFICATE": "/no/such"}, "tls.ca_certificate", "the environment variable KAFKA_TLS_CA_CERTIFICATE (/no/such) cannot"},
		"empty CA":                {with(values{"tls": values{"ca_certificate": ""}}), nil, "tls.ca_certificate", "at least 1"},
		"certificate alone":       {with(values{"tls": values{"client_certificate": certificate}}), nil, "tls.client_certificate", "is set without tls.client_key"},
		"key alone":               {with(values{"tls": values{"client_key": "x"}}), nil, "tls.client_key", "is set without tls.client_certificate"},
		"passphrase alone":        {with(values{"tls": values{"client_key_passphrase": "x"}}), nil, "tls.client_key_passphrase", "is set without tls.client_key"},
		"certificate in env":      {with(values{"tls": values{}}), map[string]string{"KAFKA_TLS_CLIENT_CERTIFICATE": certificate}, "tls.client_key", "A client certificate is set without its private key"},
		"TLS on, maybe":           {with(values{}), map[string]string{"KAFKA_TLS_ENABLED": "maybe"}, "tls", "KAFKA_TLS_ENABLED"},
		"insecure, maybe":         {with(values{"tls": values{}}), map[string]string{"KAFKA_TLS_INSECURE_SKIP_VERIFY": "maybe"}, "tls.insecure_skip_verify", "neither true nor false"},
		"no mechanism":            {with(values{"sasl": values{"username": "u", "password": "p"}}), nil, "sasl.mechanism", "KAFKA_SASL_MECHANISM to one of PLAIN,"},
		"mechanism":               {sasl("DIGEST-MD5", nil), nil, "sasl.mechanism", "DIGEST-MD5"},
		"mechanism, env":          {with(values{}), map[string]string{"KAFKA_SASL_MECHANISM": "scram"}, "sasl.mechanism", "KAFKA_SASL_MECHANISM"},
		"no password":             {sasl("PLAIN", values{"username": "u"}), nil, "sasl.password", "KAFKA_SASL_PASSWORD"},
		"no user":                 {sasl("SCRAM-SHA-512", values{"password": "p"}), nil, "sasl.username", "KAFKA_SASL_USERNAME"},
		"mistyped mechanism":      {sasl("SCRAM", values{"username": "u", "password": "p"}), nil, "sasl.mechanism", "SCRAM-SHA-256"},
		"password with a token":   {sasl("OAUTHBEARER", values{"password": "p", "oauthbearer": values{"token": "t"}}), nil, "sasl.password", "cannot be used with the SASL mechanism OAUTHBEARER"},
		"token with PLAIN":        {sasl("PLAIN", values{"username": "u", "password": "p", "oauthbearer": values{"token": "t"}}), nil, "sasl.oauthbearer", "cannot be used with the SASL mechanism PLAIN"},
		"empty oauthbearer":       {sasl("OAUTHBEARER", values{"oauthbearer": values{}}), nil, "sasl.oauthbearer.token_url", "A token is needed"},
		"no oauthbearer":          {sasl("OAUTHBEARER", nil), nil, "sasl.oauthbearer.token_url", "A token is needed"},
		"no client id":            {sasl("OAUTHBEARER", values{"oauthbearer": values{"token_url": "https://login.example.com/t"}}), nil, "sasl.oauthbearer.client_id", "KAFKA_SASL_OAUTHBEARER_CLIENT_ID"},
		"no client secret":        {sasl("OAUTHBEARER", values{"oauthbearer": values{"token_url": "https://login.example.com/t", "client_id": "c"}}), nil, "sasl.oauthbearer.client_secret", "KAFKA_SASL_OAUTHBEARER_CLIENT_SECRET"},
		"token twice":             {sasl("OAUTHBEARER", values{"oauthbearer": values{"token_url": "https://login.example.com/t", "client_id": "c", "client_secret": "s"}}), map[string]string{"KAFKA_SASL_OAUTHBEARER_TOKEN": "t"}, "sasl.oauthbearer.token", "Remove one of them"},
		"secret with a token":     {sasl("OAUTHBEARER", values{"oauthbearer": values{"token": "t", "client_secret": "s"}}), nil, "sasl.oauthbearer.client_secret", "has no effect with sasl.oauthbearer.token"},
		"token URL":               {sasl("OAUTHBEARER", values{"oauthbearer": values{"token_url": "login.example.com", "client_id": "c"}}), nil, "sasl.oauthbearer.token_url", "not an http or https address"},
		"extensions":              {sasl("OAUTHBEARER", values{"oauthbearer": values{"token": "t"}}), map[string]string{"KAFKA_SASL_OAUTHBEARER_EXTENSIONS": "a=b,c"}, "sasl.oauthbearer.extensions", "key=value"},
		"extension's name":        {sasl("OAUTHBEARER", values{"oauthbearer": values{"token": "t", "extensions": map[string]string{"logical cluster": "x"}}}), nil, "sasl.oauthbearer.extensions", `the name "logical cluster" has characters other than letters`},
		"extension auth":          {sasl("OAUTHBEARER", values{"oauthbearer": values{"token": "t", "extensions": map[string]string{"auth": "x"}}}), nil, "sasl.oauthbearer.extensions", "reserved for the token"},
		"extension's value":       {sasl("OAUTHBEARER", values{"oauthbearer": values{"token": "t", "extensions": map[string]string{"a": ""}}}), nil, "sasl.oauthbearer.extensions", "the value of a is empty"},
		"token with a line break": {sasl("OAUTHBEARER", values{"oauthbearer": values{"token": "t\n"}}), nil, "sasl.oauthbearer.token", "a token has no white space"},
		"IAM without TLS":         {sasl("AWS_MSK_IAM", values{"aws_msk_iam": values{"region": "r"}}), nil, "sasl.mechanism", "needs TLS"},
		"IAM without a region":    {sasl("AWS_MSK_IAM", nil).With("tls", values{}), nil, "sasl.aws_msk_iam.region", "AWS_REGION"},
		"IAM, half a key":         {sasl("AWS_MSK_IAM", values{"aws_msk_iam": values{"access_key": "k"}}).With("tls", values{}), nil, "sasl.aws_msk_iam.secret_key", "is needed with"},
		"IAM, unknown profile":    {sasl("AWS_MSK_IAM", values{"aws_msk_iam": values{"region": "r", "profile": "p"}}).With("tls", values{}), nil, "sasl.aws_msk_iam.profile", "p"},
		"Kerberos, nothing":       {sasl("GSSAPI", nil), nil, "sasl.gssapi.keytab_path", "No keytab or password is set"},
		"Kerberos, no user":       {sasl("GSSAPI", values{"gssapi": values{"password": "p", "realm": "R"}}), nil, "sasl.gssapi.username", "KAFKA_SASL_GSSAPI_USERNAME"},
		"Kerberos, no realm":      {sasl("GSSAPI", values{"gssapi": values{"keytab_path": "/k", "username": "u"}}), nil, "sasl.gssapi.realm", "KAFKA_SASL_GSSAPI_REALM"},
		"Kerberos, both":          {sasl("GSSAPI", values{"gssapi": values{"keytab_path": "/k", "password": "p", "username": "u", "realm": "R"}}), nil, "sasl.gssapi.keytab_path", "Remove one of them"},
		"Kerberos, no keytab":     {sasl("GSSAPI", values{"gssapi": values{"keytab_path": "/no/such/table", "username": "u", "realm": "R"}}), nil, "sasl.gssapi.keytab_path", "no such file"},
		"Kerberos, no config":     {sasl("GSSAPI", values{"gssapi": values{"password": "p", "username": "u", "realm": "R"}}), map[string]string{"KRB5_CONFIG": "/no/such/conf"}, "sasl.gssapi.krb5_config_path", "no such file"},
		"proxy":                   {with(values{}), map[string]string{"ALL_PROXY": "ftp://u:canary@proxy"}, "", "is not socks5"},
	} {
		t.Run(name, func(t *testing.T) {
			clearEnvironment(t)
			for variable, value := range c.env {
				t.Setenv(variable, value)
			}
			_, diags := acctest.New(t, c.block).Configure()
			got := diags.One(t)
			if got.Path != c.path || !strings.Contains(got.Detail, c.detail) {
				t.Errorf("%s", got)
			}
		})
	}
}

// Each environment variable that has no effect because TLS or SASL is off causes a warning that
// names it.
func TestUnusedVariablesGetAWarning(t *testing.T) {
	for variable, path := range map[string]string{
		"KAFKA_TLS_CA_CERTIFICATE": "tls", "KAFKA_TLS_CLIENT_CERTIFICATE": "tls", "KAFKA_TLS_CLIENT_KEY": "tls", "KAFKA_TLS_CLIENT_KEY_PASSPHRASE": "tls",
		"KAFKA_TLS_SERVER_NAME": "tls", "KAFKA_TLS_INSECURE_SKIP_VERIFY": "tls", "KAFKA_SASL_PASSWORD": "sasl", "KAFKA_SASL_OAUTHBEARER_TOKEN": "sasl",
	} {
		t.Run(variable, func(t *testing.T) {
			clearEnvironment(t)
			value := "canary"
			if variable == "KAFKA_TLS_INSECURE_SKIP_VERIFY" {
				value = "true"
			}
			t.Setenv(variable, value)
			_, diags := acctest.New(t, with(nil)).Configure()
			if got := diags.OneWarning(t); got.Path != path || !strings.Contains(got.Detail, variable) || strings.Contains(got.Detail, "canary") {
				t.Errorf("%s", got)
			}
		})
	}
	t.Run("KAFKA_TLS_ENABLED=false", func(t *testing.T) {
		clearEnvironment(t)
		t.Setenv("KAFKA_TLS_CA_CERTIFICATE", "x")
		t.Setenv("KAFKA_TLS_ENABLED", "false")
		acctest.New(t, with(nil)).ApplyWalk()
	})
}

// A secret that is sent to another host without encryption causes a warning. On loopback addresses
// and with TLS it does not.
func TestUnencryptedSecretsGetAWarning(t *testing.T) {
	password, token := values{"username": "u", "password": "canary"}, values{"oauthbearer": values{"token": "canary"}}
	grant := func(url string) values {
		return values{"oauthbearer": values{"token_url": url, "client_id": "c", "client_secret": "canary"}}
	}
	for name, c := range map[string]struct {
		block   values
		servers []string
		// want is the summary, empty for no warning. The detail contains where.
		want, where string
	}{
		"password":              {sasl("PLAIN", password), []string{"localhost:1", "kafka:2"}, "The password is sent without encryption", "kafka:2"},
		"token":                 {sasl("OAUTHBEARER", token), []string{"192.0.2.1:1"}, "The access token is sent without encryption", "192.0.2.1:1"},
		"password, loopback":    {sasl("PLAIN", password), []string{"localhost:1", "127.0.0.2:2", "[::1]:3"}, "", ""},
		"token, loopback":       {sasl("OAUTHBEARER", token), []string{"127.0.0.1:1"}, "", ""},
		"password, TLS":         {sasl("PLAIN", password).With("tls", values{}), []string{"kafka:2"}, "", ""},
		"SCRAM":                 {sasl("SCRAM-SHA-512", password), []string{"kafka:2"}, "", ""},
		"client secret":         {sasl("OAUTHBEARER", grant("http://login/t")).With("tls", values{}), []string{"kafka:2"}, "The client secret is sent without encryption", "sasl.oauthbearer.token_url"},
		"secret, https":         {sasl("OAUTHBEARER", grant("https://login/t")).With("tls", values{}), []string{"kafka:2"}, "", ""},
		"secret, http loopback": {sasl("OAUTHBEARER", grant("http://127.0.0.1:8080/t")).With("tls", values{}), []string{"kafka:2"}, "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			clearEnvironment(t)
			_, diags := acctest.New(t, c.block.With("bootstrap_servers", c.servers)).Configure()
			if c.want == "" {
				diags.None(t)
				return
			}
			got := diags.OneWarning(t)
			if got.Summary != c.want || !strings.Contains(got.Detail, c.where) || strings.Contains(got.String(), "canary") {
				t.Errorf("%s", got)
			}
		})
	}
}

// The validation sees no environment variables, so a configuration without TLS reaches the connection.
func TestTokenOfAWSWithoutTLSGetsAWarning(t *testing.T) {
	clearEnvironment(t)
	t.Setenv("KAFKA_SASL_MECHANISM", "AWS_MSK_IAM")
	t.Setenv("KAFKA_SASL_AWS_MSK_IAM_REGION", "eu-central-1")
	_, diags := acctest.New(t, values{"bootstrap_servers": []string{"kafka:2"}}).Configure()
	diags.OneWarning(t).Expect(t, "The access token is sent without encryption", "kafka:2")
}

// A value that is not known yet causes no error, in any attribute.
func TestUnknownSecuritySettingsAreNoError(t *testing.T) {
	u := acctest.Unknown
	for name, block := range map[string]values{
		"tls":         with(values{"tls": u}),
		"flat":        with(values{"tls_enabled": u, "sasl_username": "u", "sasl_password": u}),
		"CA":          with(values{"tls": values{"ca_certificate": u}}),
		"certificate": with(values{"tls": values{"client_certificate": u, "client_key": u}}),
		"insecure":    with(values{"tls": values{"insecure_skip_verify": u}}),
		"sasl":        with(values{"sasl": u}),
		"mechanism":   with(values{"sasl": values{"mechanism": u, "username": "u", "oauthbearer": values{}}}),
		"password":    sasl("PLAIN", values{"username": "u", "password": u}),
		"oauthbearer": sasl("OAUTHBEARER", values{"oauthbearer": u}),
		"token":       sasl("OAUTHBEARER", values{"oauthbearer": values{"token": u}}),
		"scopes":      sasl("OAUTHBEARER", values{"oauthbearer": values{"token_url": u, "client_id": u, "client_secret": u, "scopes": u, "extensions": map[string]any{"a": u}}}),
		"IAM":         sasl("AWS_MSK_IAM", values{"aws_msk_iam": values{"region": u}}).With("tls", u),
		"Kerberos":    sasl("GSSAPI", values{"gssapi": values{"keytab_path": u, "username": u, "realm": u}}),
	} {
		t.Run(name, func(t *testing.T) {
			clearEnvironment(t)
			tf := acctest.New(t, block)
			tf.Plan(tf.Resource("kafka_topic_config"), values{"topic": "orders", "config": map[string]string{"flush.ms": "1"}}).Diagnostics.NoErrors(t)
		})
	}
}
