// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// SASL mechanisms of a listener.
const (
	Plain       = "PLAIN"
	ScramSHA256 = "SCRAM-SHA-256"
	ScramSHA512 = "SCRAM-SHA-512"
	OAuthBearer = "OAUTHBEARER"
	GSSAPI      = "GSSAPI"
)

// SASL is the authentication of a listener with SASL_PLAINTEXT or SASL_SSL. One listener can have
// all mechanisms. Brokers and controllers connect to each other without authentication. Example:
//
//	users := map[string]string{"alice": "alice-secret"}
//	c := testbed.Own(t, testbed.Options{Listeners: []testbed.Listener{{
//		Name: "SASL", Protocol: "SASL_PLAINTEXT",
//		SASL: &testbed.SASL{Mechanisms: []string{testbed.Plain, testbed.ScramSHA512}, Users: users},
//	}}})
//	servers, err := c.ListenerServers("SASL")
type SASL struct {
	// Mechanisms are the mechanisms of the listener.
	Mechanisms []string
	// Users are the passwords for PLAIN and SCRAM, keyed by user name. SCRAM credentials belong to
	// the cluster, so a user must have the same password on all listeners with SCRAM. Use printable
	// ASCII without " and \.
	Users map[string]string
	// Tokens are the requirements for tokens of OAUTHBEARER.
	Tokens Tokens
	// Kerberos is the service for GSSAPI, see [KDC.Kerberos].
	Kerberos Kerberos
}

// Tokens are the requirements for a token: signing keys, issuer and audience (RFC 7519). The claim
// "sub" is the user name. Package oauth has a server that issues such tokens.
type Tokens struct {
	JWKS     string // URL of the keys (RFC 7517), which brokers read when they start
	Issuer   string
	Audience string
}

// Kerberos is the login of a listener with GSSAPI: the paths of krb5.conf and a keytab, and the
// service name.
type Kerberos struct{ Config, Keytab, Service string }

// properties returns the listener properties without their prefix.
func (s *SASL) properties() map[string]string {
	properties := map[string]string{"sasl.enabled.mechanisms": strings.Join(s.Mechanisms, ",")}
	for _, mechanism := range s.Mechanisms {
		prefix := strings.ToLower(mechanism) + "."
		switch mechanism {
		case Plain:
			properties[prefix+"sasl.jaas.config"] = "org.apache.kafka.common.security.plain.PlainLoginModule required" + jaasUsers(s.Users) + ";"
		case ScramSHA256, ScramSHA512:
			properties[prefix+"sasl.jaas.config"] = "org.apache.kafka.common.security.scram.ScramLoginModule required;"
		case OAuthBearer:
			properties[prefix+"sasl.jaas.config"] = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;"
			properties[prefix+"sasl.server.callback.handler.class"] = "org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler"
			properties["sasl.oauthbearer.jwks.endpoint.url"] = s.Tokens.JWKS
			properties["sasl.oauthbearer.expected.issuer"] = s.Tokens.Issuer
			properties["sasl.oauthbearer.expected.audience"] = s.Tokens.Audience
		case GSSAPI:
			properties[prefix+"sasl.jaas.config"] = fmt.Sprintf(`com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true keyTab="%s" principal="%s";`,
				s.Kerberos.Keytab, ServicePrincipal(s.Kerberos.Service))
			properties["sasl.kerberos.service.name"] = s.Kerberos.Service
		}
	}
	return properties
}

// jaasUsers returns the PLAIN users as options of the login module.
func jaasUsers(users map[string]string) string {
	var options strings.Builder
	for _, name := range slices.Sorted(maps.Keys(users)) {
		fmt.Fprintf(&options, ` user_%s="%s"`, name, users[name])
	}
	return options.String()
}

// addSystemProperties adds the JVM system properties of the mechanisms: the allowed URLs of keys,
// which Kafka 4.0 requires, and the path of krb5.conf.
func addSystemProperties(n *node, o Options) {
	var urls []string
	config := ""
	for _, l := range o.Listeners {
		if l.SASL == nil {
			continue
		}
		if l.SASL.Tokens.JWKS != "" && !slices.Contains(urls, l.SASL.Tokens.JWKS) {
			urls = append(urls, l.SASL.Tokens.JWKS)
		}
		if l.SASL.Kerberos.Config != "" {
			config = l.SASL.Kerberos.Config
		}
	}
	if len(urls) > 0 {
		n.env["KAFKA_JVM_PERFORMANCE_OPTS"] += " -Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=" + strings.Join(urls, ",")
	}
	if config != "" {
		n.env["KAFKA_JVM_PERFORMANCE_OPTS"] += " -Djava.security.krb5.conf=" + config
	}
}

// scramUsers returns the SCRAM users of all listeners with their mechanisms.
func (o Options) scramUsers() (users map[string]string, mechanisms []string) {
	users = map[string]string{}
	for _, l := range o.Listeners {
		if l.SASL == nil {
			continue
		}
		for _, mechanism := range l.SASL.Mechanisms {
			if mechanism != ScramSHA256 && mechanism != ScramSHA512 {
				continue
			}
			maps.Copy(users, l.SASL.Users)
			if !slices.Contains(mechanisms, mechanism) {
				mechanisms = append(mechanisms, mechanism)
			}
		}
	}
	return users, mechanisms
}

func (l Listener) checkSASL() error {
	isSASL := strings.HasPrefix(l.Protocol, "SASL_")
	switch {
	case isSASL && (l.SASL == nil || len(l.SASL.Mechanisms) == 0):
		return fmt.Errorf("listener %s with protocol %s offers no mechanism", l.Name, l.Protocol)
	case !isSASL && l.SASL != nil:
		return fmt.Errorf("listener %s has SASL, and its protocol is %q", l.Name, l.Protocol)
	case !isSASL:
		return nil
	}
	for name, password := range l.SASL.Users {
		// Kafka's container entry point changes other characters when it writes server.properties.
		if strings.ContainsFunc(password, func(r rune) bool { return r < ' ' || r > '~' || r == '"' || r == '\\' }) {
			return fmt.Errorf("listener %s: user %s cannot have the password that is given, only printable ASCII without \" and \\", l.Name, name)
		}
	}
	for _, mechanism := range l.SASL.Mechanisms {
		if !slices.Contains([]string{Plain, ScramSHA256, ScramSHA512, OAuthBearer, GSSAPI}, mechanism) {
			return fmt.Errorf("listener %s cannot offer %q", l.Name, mechanism)
		}
		if mechanism == OAuthBearer && l.SASL.Tokens.JWKS == "" {
			return fmt.Errorf("listener %s offers %s, and no URL of keys says which tokens it takes", l.Name, mechanism)
		}
		if mechanism == GSSAPI && (l.host() != kerberosHost || l.SASL.Kerberos.Config == "" || l.SASL.Kerberos.Keytab == "" || l.SASL.Kerberos.Service == "") {
			return fmt.Errorf("listener %s offers %s without host %s, a service and its keytab", l.Name, mechanism, kerberosHost)
		}
	}
	return nil
}
