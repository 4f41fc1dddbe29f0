// SPDX-License-Identifier: MPL-2.0

package provider

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/provider/credentials"
)

// tlsBlock is the tls attribute.
type tlsBlock struct{ block }

// enabled returns the value of KAFKA_TLS_ENABLED, which has no effect if the configuration has the
// tls attribute.
func (t tlsBlock) enabled() value {
	if t.isSet() {
		return value{attribute: attrTLS}
	}
	v := t.value("enabled")
	v.attribute = attrTLS // there is no attribute "enabled" to report an error at
	return v
}

// isOn reports whether TLS is enabled. It warns about environment variables that have no effect
// because TLS is off.
func (t tlsBlock) isOn(diags *diag.Diagnostics) bool {
	if t.isSet() {
		return true
	}
	enabled := t.enabled()
	if unused, ok := t.firstSet(optionNames(tlsAttribute())...); ok && !enabled.isSet() {
		diags.AddAttributeWarning(path.Root(attrTLS), "TLS is off",
			fmt.Sprintf("The environment variable %s has no effect on connections to brokers, because TLS is off: they are not encrypted. "+
				"Add tls = {} to the provider block to turn TLS on, or set KAFKA_TLS_ENABLED=false to turn off this warning.", unused.variable))
	}
	return parse(enabled, false, parseBool, diags)
}

// check reports attributes that need another one. It ignores values in the environment, because
// terraform validate may run with other variables than the plan.
func (t tlsBlock) check(diags *diag.Diagnostics) {
	for _, pair := range [][2]string{{"client_certificate", "client_key"}, {"client_key", "client_certificate"}, {"client_key_passphrase", "client_key"}} {
		if option, needed := t.value(pair[0]), t.value(pair[1]); option.isConfigured() && !needed.maybeSet() {
			diags.AddAttributeError(option.path(), "Incomplete TLS settings",
				fmt.Sprintf("%s is set without %s. Set both, or neither. A keystore is the value of both the certificate and the key.", option.attribute, needed.attribute))
		}
	}
}

// settings returns the values as package credentials needs them.
func (t tlsBlock) settings(diags *diag.Diagnostics) credentials.TLS {
	return credentials.TLS{
		CACertificate:       t.value("ca_certificate").text(),
		CAPassphrase:        t.value("ca_passphrase").text(),
		KeepSystemCAs:       t.old.keepSystemCAs,
		ClientCertificate:   t.value("client_certificate").text(),
		ClientKey:           t.value("client_key").text(),
		ClientKeyPassphrase: t.value("client_key_passphrase").text(),
		ServerName:          t.value("server_name").text(),
		InsecureSkipVerify:  parse(t.value("insecure_skip_verify"), false, parseBool, diags),
	}
}

const (
	plain       = string(kafkaapi.MechanismPlain)
	scramSHA256 = string(kafkaapi.MechanismScramSHA256)
	scramSHA512 = string(kafkaapi.MechanismScramSHA512)
	oauthBearer = string(kafkaapi.MechanismOAuthBearer)
	gssapi      = string(kafkaapi.MechanismGSSAPI)
	// mechanismMSK is OAUTHBEARER for the brokers, with tokens that the provider signs.
	mechanismMSK = "AWS_MSK_IAM"
)

var mechanisms = []string{plain, scramSHA256, scramSHA512, oauthBearer, mechanismMSK, gssapi}

// saslBlock is the sasl attribute.
type saslBlock struct{ block }

// mechanism returns the mechanism, with its name in place of an old word.
func (s saslBlock) mechanism() value {
	v := s.value("mechanism")
	if name, ok := oldMechanisms[v.text()]; ok {
		v.texts = []string{name}
	}
	return v
}

// isOn reports whether the provider authenticates. It returns an error or a warning if values are
// set that have no effect.
func (s saslBlock) isOn(diags *diag.Diagnostics) bool {
	mechanism := s.mechanism()
	switch {
	case mechanism.isSet():
		if err := checkMechanism(mechanism.text()); err != nil {
			diags.Append(mechanism.invalid(err))
		}
	case s.isSet():
		diags.AddAttributeError(mechanism.path(), "Incomplete SASL settings",
			"No SASL mechanism is set. Set sasl.mechanism or the environment variable KAFKA_SASL_MECHANISM to one of "+strings.Join(mechanisms, ", ")+
				". To turn SASL off, set sasl = null.")
	case !s.isTranslated():
		if unused, ok := s.firstSet(optionNames(saslAttribute())...); ok {
			diags.AddAttributeWarning(path.Root(attrSASL), "SASL is off",
				fmt.Sprintf("The environment variable %s has no effect, because no SASL mechanism is set: connections do not authenticate. "+
					"Set KAFKA_SASL_MECHANISM, or unset the variable.", unused.variable))
		}
	}
	return mechanism.isSet()
}

// check reports attributes of another mechanism, attributes that exclude each other, and missing
// ones. A missing secret is reported later, because terraform validate may run without it.
func (s saslBlock) check(diags *diag.Diagnostics) {
	mechanism := s.mechanism()
	if mechanism.unknown || !slices.Contains(mechanisms, mechanism.text()) {
		return // an invalid mechanism is an error of its own
	}
	s.checkUnused(mechanism.text(), diags)
	switch mechanism.text() {
	case oauthBearer:
		s.checkOAuth(diags)
	case gssapi:
		s.checkKerberos(diags)
	}
}

// checkUnused reports attributes that the mechanism does not use.
func (s saslBlock) checkUnused(mechanism string, diags *diag.Diagnostics) {
	unused := func(attribute string) {
		diags.AddAttributeError(value{attribute: attribute}.path(), "Conflicting SASL settings",
			fmt.Sprintf("%s cannot be used with the SASL mechanism %s. Remove it, or change sasl.mechanism.", attribute, mechanism))
	}
	for _, name := range []string{"username", "password"} {
		if option := s.value(name); option.isConfigured() && !slices.Contains([]string{plain, scramSHA256, scramSHA512}, mechanism) {
			unused(option.attribute)
		}
	}
	for name, user := range map[string]string{"oauthbearer": oauthBearer, "aws_msk_iam": mechanismMSK, "gssapi": gssapi} {
		if b := s.nested(name); b.isSet() && !b.object.IsUnknown() && user != mechanism {
			unused(b.attribute)
		}
	}
}

func (s saslBlock) checkKerberos(diags *diag.Diagnostics) {
	keytab, password := s.value("gssapi.keytab_path"), s.value("gssapi.password")
	if keytab.isSet() && password.isSet() {
		diags.AddAttributeError(keytab.path(), "Conflicting SASL settings",
			fmt.Sprintf("Both a keytab (%s) and a password (%s) are set. Remove one of them.", keytab.nameWithKind(), password.nameWithKind()))
	}
	if !keytab.maybeSet() && !password.maybeSet() {
		return
	}
	for _, name := range []string{"gssapi.username", "gssapi.realm"} {
		if option := s.value(name); !option.maybeSet() {
			diags.Append(missing(option, option.attribute+" is needed with a keytab or a password"))
		}
	}
}

// missing returns the error for an attribute that is set neither in the configuration nor in the
// environment.
func missing(option value, reason string) diag.Diagnostic {
	return diag.NewAttributeErrorDiagnostic(option.path(), "Incomplete SASL settings",
		fmt.Sprintf("%s. Its environment variable is %s.", reason, variableOf(option.attribute)))
}

// settings returns the credentials for the client. The mechanism is valid.
func (s saslBlock) settings(ctx context.Context, tls tlsBlock, diags *diag.Diagnostics) *kafkaapi.SASL {
	mechanism := s.mechanism().text()
	sasl := &kafkaapi.SASL{Mechanism: kafkaapi.Mechanism(mechanism), Name: mechanism}
	switch mechanism {
	case oauthBearer:
		sasl.Tokens = s.tokens(tls, diags)
		_, sasl.HasTokenFile = sasl.Tokens.(credentials.FileTokens)
		if token, ok := s.firstSet("oauthbearer.token", "oauthbearer.token_file"); ok {
			sasl.TokenSetting, sasl.TokenFix = token.attribute, "Check that the token in {} is for this cluster and has not expired."
		} else {
			sasl.TokenSetting, sasl.TokenFix = s.join("oauthbearer.token_url"), "Check that the brokers accept tokens from {}, and that the token has not expired."
		}
	case mechanismMSK:
		sasl.Mechanism, sasl.Tokens = kafkaapi.MechanismOAuthBearer, s.awsTokens(ctx, diags)
		sasl.OutsideACLs = true
		sasl.TokenFix = "Allow the IAM identity kafka-cluster:Connect on this cluster, and check that the AWS region is that of the cluster. " +
			"If the AWS credentials are temporary, they may have expired."
	case gssapi:
		sasl.Kerberos = s.kerberos(diags)
	default:
		for _, name := range []string{"username", "password"} {
			if option := s.value(name); !option.isSet() {
				diags.Append(missing(option, fmt.Sprintf("%s is needed with the mechanism %s", option.attribute, mechanism)))
			}
		}
		sasl.Username, sasl.Password = s.value("username").text(), s.value("password").text()
	}
	return sasl
}

// awsTokens returns the source of tokens for AWS_MSK_IAM.
func (s saslBlock) awsTokens(ctx context.Context, diags *diag.Diagnostics) kafkaapi.TokenSource {
	msk := s.nested("aws_msk_iam")
	for _, pair := range [][2]string{
		{"access_key", "secret_key"}, {"secret_key", "access_key"}, {"session_token", "access_key"}, {"external_id", "role_arn"},
	} {
		if option, needed := msk.value(pair[0]), msk.value(pair[1]); option.isSet() && !needed.isSet() {
			diags.Append(missing(value{attribute: msk.join(pair[1])}, needed.attribute+" is needed with "+option.name()))
			return nil
		}
	}

	iam := s.old.aws
	iam.Region = msk.value("region").text()
	iam.Profile = msk.value("profile").text()
	iam.AccessKey = msk.value("access_key").text()
	iam.SecretKey = msk.value("secret_key").text()
	iam.SessionToken = msk.value("session_token").text()
	iam.RoleARN = msk.value("role_arn").text()
	iam.ExternalID = msk.value("external_id").text()

	tokens, err := iam.Source(ctx)
	if err != nil {
		diags.Append(settingError(err, msk))
	}
	return tokens
}

func (s saslBlock) kerberosConfigPath() string {
	standard, _ := s.env("KRB5_CONFIG")
	return credentials.ExpandHome(cmp.Or(s.value("gssapi.krb5_config_path").text(), standard, "/etc/krb5.conf"))
}

// kerberos returns the settings for GSSAPI, with the defaults of the Kerberos tools.
func (s saslBlock) kerberos(diags *diag.Diagnostics) *kafkaapi.Kerberos {
	options := s.nested("gssapi")
	k := &kafkaapi.Kerberos{
		ServiceName: cmp.Or(options.value("service_name").text(), "kafka"),
		Realm:       options.value("realm").text(),
		Username:    options.value("username").text(),
		Password:    options.value("password").text(),
		KeytabPath:  credentials.ExpandHome(options.value("keytab_path").text()),
		ConfigPath:  s.kerberosConfigPath(),
	}
	if k.KeytabPath == "" && k.Password == "" {
		standard, _ := s.env("KRB5CCNAME")
		cache := cmp.Or(s.old.ticketCache, standard, "/tmp/krb5cc_"+strconv.Itoa(os.Getuid()))
		k.CachePath = credentials.ExpandHome(strings.TrimPrefix(cache, "FILE:"))
	}
	if err := credentials.CheckKerberos(k); err != nil {
		diags.Append(settingError(err, options))
	}
	return k
}

// warnUnencrypted warns about secrets that other hosts on the network path can read. SCRAM and
// GSSAPI do not send the password. A loopback address is safe, also as the start of a tunnel.
func (s saslBlock) warnUnencrypted(isTLS bool, tlsSwitch string, servers []string) (diags diag.Diagnostics) {
	mechanism := s.mechanism()
	secret := map[string]string{plain: "password", oauthBearer: "access token", mechanismMSK: "access token"}[mechanism.text()]
	remote := slices.IndexFunc(servers, kafkaapi.IsRemote)
	if secret != "" && !isTLS && remote >= 0 {
		diags.AddAttributeWarning(mechanism.path(), fmt.Sprintf("The %s is sent without encryption", secret),
			fmt.Sprintf("The SASL mechanism is %s and TLS is off, so other hosts on the network path to %s can read the %s. "+
				"Set %s, and use the port of a TLS listener.", mechanism.text(), servers[remote], secret, tlsSwitch))
	}
	tokenURL := s.value("oauthbearer.token_url")
	endpoint, err := url.Parse(tokenURL.text())
	if err == nil && mechanism.text() == oauthBearer && endpoint.Scheme == "http" && kafkaapi.IsRemote(net.JoinHostPort(endpoint.Hostname(), "443")) {
		diags.AddAttributeWarning(tokenURL.path(), "The client secret is sent without encryption",
			fmt.Sprintf("The token endpoint in %s uses http, so other hosts on the network path to %s can read the client secret and the token. "+
				"Use an https address.", tokenURL.name(), endpoint.Host))
	}
	return diags
}
