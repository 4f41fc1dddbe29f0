// SPDX-License-Identifier: MPL-2.0

package provider

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"

	"github.com/kafka-layout/terraform-provider-kafka/internal/provider/credentials"
)

// This file translates the provider block and the environment variables of Mongey/kafka and
// armitageee/kafka, the old style, to the settings of this provider.

// flatAttribute is an attribute of the old style.
type flatAttribute struct {
	name      string
	valueType flatType
	// setting is the path of the attribute that it stands for, empty if there is none.
	setting string
	// variables are its old environment variables, separated by commas.
	variables string
}

var flatAttributes = []flatAttribute{
	{"tls_enabled", flatBool, "tls.enabled", "KAFKA_ENABLE_TLS"},
	{"ca_cert", flatText, "tls.ca_certificate", "KAFKA_CA_CERT"},
	{"ca_cert_file", flatText, "tls.ca_certificate", ""},
	{"client_cert", flatText, "tls.client_certificate", "KAFKA_CLIENT_CERT"},
	{"client_cert_file", flatText, "tls.client_certificate", ""},
	{"client_key", flatSecret, "tls.client_key", "KAFKA_CLIENT_KEY"},
	{"client_key_file", flatSecret, "tls.client_key", ""},
	{"client_key_passphrase", flatSecret, "tls.client_key_passphrase", "KAFKA_CLIENT_KEY_PASSPHRASE"},
	{"skip_tls_verify", flatBool, "tls.insecure_skip_verify", "KAFKA_SKIP_VERIFY"},

	{"sasl_mechanism", flatText, "sasl.mechanism", "KAFKA_SASL_MECHANISM"},
	{"sasl_username", flatText, "sasl.username", "KAFKA_SASL_USERNAME"},
	{"sasl_password", flatSecret, "sasl.password", "KAFKA_SASL_PASSWORD"},
	{"sasl_token_url", flatText, "sasl.oauthbearer.token_url", "KAFKA_SASL_TOKEN_URL,TOKEN_URL"},
	{"sasl_oauth_scopes", flatList, "sasl.oauthbearer.scopes", "KAFKA_SASL_OAUTH_SCOPES"},

	{"sasl_aws_region", flatText, "sasl.aws_msk_iam.region", "KAFKA_SASL_IAM_AWS_REGION"},
	{"sasl_aws_profile", flatText, "sasl.aws_msk_iam.profile", "AWS_PROFILE"},
	{"sasl_aws_role_arn", flatText, "sasl.aws_msk_iam.role_arn", "AWS_ROLE_ARN"},
	{"sasl_aws_external_id", flatText, "sasl.aws_msk_iam.external_id", ""},
	{"sasl_aws_access_key", flatSecret, "sasl.aws_msk_iam.access_key", "AWS_ACCESS_KEY_ID"},
	{"sasl_aws_secret_key", flatSecret, "sasl.aws_msk_iam.secret_key", "AWS_SECRET_ACCESS_KEY"},
	{"sasl_aws_token", flatSecret, "sasl.aws_msk_iam.session_token", "AWS_SESSION_TOKEN"},
	{"sasl_aws_container_credentials_full_uri", flatText, "", "AWS_CONTAINER_CREDENTIALS_FULL_URI"},
	{"sasl_aws_container_authorization_token_file", flatText, "", "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"},
	{"sasl_aws_shared_config_files", flatList, "", "AWS_SHARED_CONFIG_FILES"},
	{"sasl_aws_creds_debug", flatBool, "", ""},

	{"sasl_gssapi_service_name", flatText, "sasl.gssapi.service_name", "KAFKA_SASL_GSSAPI_SERVICE_NAME"},
	{"sasl_gssapi_username", flatText, "sasl.gssapi.username", "KAFKA_SASL_GSSAPI_USERNAME"},
	{"sasl_gssapi_realm", flatText, "sasl.gssapi.realm", "KAFKA_SASL_GSSAPI_REALM"},
	{"sasl_gssapi_password", flatSecret, "sasl.gssapi.password", "KAFKA_SASL_GSSAPI_PASSWORD"},
	{"sasl_gssapi_keytab_path", flatText, "sasl.gssapi.keytab_path", "KAFKA_SASL_GSSAPI_KEYTAB_PATH"},
	{"sasl_gssapi_kerberos_config_path", flatText, "sasl.gssapi.krb5_config_path", "KAFKA_SASL_GSSAPI_KRB5_CONF"},
	{"sasl_gssapi_principal", flatText, "", "KAFKA_SASL_GSSAPI_PRINCIPAL"},
	{"sasl_gssapi_ccache_path", flatText, "", "KAFKA_SASL_GSSAPI_CCACHE_PATH"},
	{"sasl_gssapi_disable_pafxfast", flatBool, "", ""},

	{"timeout", flatNumber, "request_timeout", ""},
	{"kafka_version", flatText, "", ""},
	{"adopt_existing_topics", flatBool, "", ""},
}

// oldMechanisms are the old words for the SASL mechanisms. Both styles accept them.
var oldMechanisms = map[string]string{
	"plain":        plain,
	"scram-sha256": scramSHA256,
	"scram-sha512": scramSHA512,
	"oauthbearer":  oauthBearer,
	"aws-iam":      mechanismMSK,
	"gssapi":       gssapi,
}

const oldTLSVariable = "KAFKA_ENABLE_TLS"

// translation is the result for a block in the old style. The zero value changes nothing.
type translation struct {
	// values replace the values of settings, by their paths. They keep their flat names for messages.
	values map[string]value

	// The other fields have no attribute in the nested form.
	keepSystemCAs bool
	aws           credentials.MSKIAM
	ticketCache   string
}

func (f flatAttribute) isOfTLS() bool  { return strings.HasPrefix(f.setting, "tls.") }
func (f flatAttribute) isOfSASL() bool { return strings.HasPrefix(f.name, "sasl_") }

// isOldStyle reports whether the old rules apply to the provider block. An empty text selects them, so
// that an empty input variable never turns TLS off.
func isOldStyle(b block) bool {
	if slices.ContainsFunc(flatAttributes, func(f flatAttribute) bool { return b.has(f.name) }) {
		return true
	}
	return acceptsOldTLSVariable(b) && b.variable(attrTLS, oldTLSVariable).isSet()
}

// acceptsOldTLSVariable reports whether KAFKA_ENABLE_TLS can select the old style.
func acceptsOldTLSVariable(b block) bool {
	return !b.has(attrTLS) && !b.has(attrSASL) && !b.variable(attrTLS, variableOf("tls.enabled")).isSet()
}

// checkOneStyle reports flat attributes of TLS and SASL next to tls or sasl.
func checkOneStyle(b block, diags *diag.Diagnostics) {
	for _, name := range []string{attrTLS, attrSASL} {
		if nested := b.nested(name); !nested.isSet() || nested.object.IsUnknown() {
			continue
		}

		for _, f := range flatAttributes {
			if !f.isOfTLS() && !f.isOfSASL() || !b.configured(f.name).isSet() {
				continue
			}
			remedy := "Replace it with " + f.setting + "."
			if f.setting == "" || f.setting == "tls.enabled" {
				remedy = "Use either tls and sasl, or only flat attributes."
			}
			diags.AddAttributeError(path.Root(f.name), "Flat and nested attributes are mixed",
				fmt.Sprintf("The flat attribute %s cannot be used together with %s. %s", f.name, name, remedy))
		}
		return
	}
}

// warnOldVariables names the old variables of TLS that a block in the nested form does not read. To read
// them could change the principal.
func warnOldVariables(b block, diags *diag.Diagnostics) {
	var renames []string
	for _, f := range flatAttributes {
		if !f.isOfTLS() || f.variables == "" {
			continue
		}
		old := b.variable(f.name, f.variables)
		isTrue, _ := parseBool(old.text())
		isReplaced := b.value(f.setting).isSet() || f.variables == oldTLSVariable && b.has(attrTLS)
		if old.isSet() && !isReplaced && (isTrue || f.valueType != flatBool) {
			renames = append(renames, old.variable+" to "+variableOf(f.setting))
		}
	}
	if len(renames) == 0 {
		return
	}

	remedy := "Rename " + strings.Join(renames, ", ")
	if acceptsOldTLSVariable(b) {
		remedy += " and set tls = {}. To keep the names, set " + oldTLSVariable + "=true instead"
	}
	diags.AddAttributeWarning(path.Root(attrTLS), "Environment variables of Mongey/kafka have no effect",
		"The provider does not read them, because the provider block has no flat attribute such as tls_enabled. "+remedy+".")
}

// translate returns the provider block with the old style in place of the nested attributes. All values
// are known.
func translate(b block, diags *diag.Diagnostics) block {
	if !isOldStyle(b) {
		warnOldVariables(b, diags)
		return b
	}
	checkOneStyle(b, diags)

	values := map[string]value{}
	for _, f := range flatAttributes {
		v, key := f.read(b), cmp.Or(f.setting, f.name)
		if f.isOfSASL() && b.has(attrSASL) || f.isOfTLS() && b.has(attrTLS) && !v.isSet() {
			continue
		}
		// The second name of a setting, such as ca_cert_file, only wins over the environment.
		if first, ok := values[key]; !ok || v.isConfigured() && !first.isConfigured() {
			values[key] = v
		}
	}
	b.old.values = values

	t := translator{b}
	t.timeout()
	t.tls()
	if !b.has(attrSASL) {
		t.sasl(diags)
	}
	return t.block
}

// read returns the first that is set: the nested attribute, the flat one, the variable of the nested
// attribute, an old variable.
func (f flatAttribute) read(b block) value {
	flat, own := b.configured(f.name), value{}
	if f.setting != "" {
		own = b.value(f.setting)
	}

	switch {
	case own.isConfigured():
		return own
	case flat.isSet():
		return flat
	case own.isSet():
		own.attribute = f.name
		return own
	case b.has(f.name) && strings.HasPrefix(f.variables, "AWS_"):
		return flat // With sasl_aws_role_arn = "", a pod does not assume the role that it has already.
	}
	for _, name := range splitList(f.variables) {
		if old := b.variable(f.name, name); old.isSet() {
			return old
		}
	}
	return flat
}

// translator applies the old rules to the values of a provider block.
type translator struct{ block }

// set replaces the text of a value and keeps its origin.
func (t *translator) set(setting, text string) {
	v := t.value(setting)
	v.texts = []string{text}
	t.old.values[setting] = v
}

func (t *translator) setDefault(setting, text string) {
	t.set(setting, cmp.Or(t.value(setting).text(), text))
}

// isOld reports whether a setting has its value from a flat attribute or an old variable.
func (t *translator) isOld(setting string) bool {
	v := t.value(setting)
	return v.isSet() && v.attribute != setting && v.variable != variableOf(setting)
}

// ignore removes the old values of settings.
func (t *translator) ignore(settings ...string) {
	for _, setting := range settings {
		if t.isOld(setting) {
			t.set(setting, "")
		}
	}
}

// timeout converts seconds. A number below 1 counts as not set.
func (t *translator) timeout() {
	seconds, err := parsePositive(t.value(attrRequestTimeout).text())
	if err != nil || !t.isOld(attrRequestTimeout) {
		delete(t.old.values, attrRequestTimeout)
		return
	}
	t.set(attrRequestTimeout, fmt.Sprintf("%ds", min(seconds, int64(maxDuration/time.Second))))
}

func (t *translator) tls() {
	t.setDefault("tls.enabled", "true")
	t.old.keepSystemCAs = t.isOld("tls.ca_certificate")

	if isOn, _ := parseBool(t.value("tls.enabled").text()); !isOn && !t.has(attrTLS) {
		t.ignore("tls.ca_certificate", "tls.client_certificate", "tls.client_key")
	}
	if !t.value("tls.client_key").isSet() {
		t.ignore("tls.client_key_passphrase")
	}
}

// sasl turns SASL on or off. Options of other mechanisms are no error in the old style.
func (t *translator) sasl(diags *diag.Diagnostics) {
	t.setDefault("sasl.mechanism", plain)
	sasl := saslBlock{t.nested(attrSASL)}

	isOn := true
	switch sasl.mechanism().text() {
	case plain, scramSHA256, scramSHA512:
		if _, isOn = sasl.firstSet("username", "password"); isOn {
			return
		}
	case oauthBearer:
		for from, to := range map[string]string{"username": "sasl.oauthbearer.client_id", "password": "sasl.oauthbearer.client_secret"} {
			if v := sasl.value(from); v.isConfigured() || !t.value(to).isSet() {
				t.old.values[to] = v
			}
		}
		_, isOn = sasl.nested("oauthbearer").firstSet("client_id", "client_secret", "token", "token_file")
	case mechanismMSK:
		t.aws(diags)
	case gssapi:
		t.kerberos()
	}

	t.ignore("sasl.username", "sasl.password")
	if !isOn {
		t.set("sasl.mechanism", "")
	}
}

// aws selects the same identity as the old providers: a container, else a role, else a profile, else keys.
func (t *translator) aws(diags *diag.Diagnostics) {
	const (
		prefix                        = "sasl.aws_msk_iam."
		role, profile                 = prefix + "role_arn", prefix + "profile"
		accessKey, secretKey, session = prefix + "access_key", prefix + "secret_key", prefix + "session_token"
	)
	t.old.aws.SessionName = "terraform-kafka-provider" // Policies can name it.

	uri, token := t.value("sasl_aws_container_credentials_full_uri"), t.value("sasl_aws_container_authorization_token_file")
	if uri.isSet() && token.isSet() {
		t.old.aws.ContainerURI = uri.text()
		t.old.aws.ContainerToken = parse(token, nil, credentials.OpenTokenFile, diags)
		t.ignore(role, profile, accessKey)
	}

	if !t.value(role).isSet() {
		t.ignore(prefix + "external_id")
	} else if !t.value(profile).isConfigured() {
		t.ignore(profile) // The default chain reads AWS_PROFILE, after the keys in the environment.
	}

	if t.value(profile).isSet() {
		for _, file := range t.value("sasl_aws_shared_config_files").list() {
			t.old.aws.ConfigFiles = append(t.old.aws.ConfigFiles, credentials.ExpandHome(file))
		}
	}
	if t.value(profile).isSet() || !t.isOld(accessKey) || !t.value(secretKey).isSet() {
		t.ignore(accessKey, secretKey, session)
	}
}

func (t *translator) kerberos() {
	t.old.ticketCache = t.value("sasl_gssapi_ccache_path").text()
	if t.value("sasl.gssapi.keytab_path").isSet() {
		t.set("sasl.gssapi.password", "")
	}

	user, realm := t.value("sasl_gssapi_principal").text(), ""
	if at := strings.LastIndexByte(user, '@'); at > 0 {
		user, realm = user[:at], user[at+1:]
	} else {
		realm = credentials.DefaultRealm(saslBlock{t.nested(attrSASL)}.kerberosConfigPath())
	}
	t.setDefault("sasl.gssapi.username", user)
	t.setDefault("sasl.gssapi.realm", realm)
}
