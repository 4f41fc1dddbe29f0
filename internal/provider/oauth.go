// SPDX-License-Identifier: MPL-2.0

package provider

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/provider/credentials"
)

// missingToken returns the error for OAUTHBEARER without a source of tokens.
func missingToken(oauth block) diag.Diagnostic {
	return missing(oauth.value("token_url"), fmt.Sprintf("A token is needed: set %s, %s, or %s with the client credentials",
		oauth.nameOf("token"), oauth.nameOf("token_file"), oauth.nameOf("token_url")))
}

func (s saslBlock) checkOAuth(diags *diag.Diagnostics) {
	oauth := s.nested("oauthbearer")
	for _, pair := range [][2]string{
		{"token", "token_url"}, {"token", "token_file"}, {"token_file", "token_url"}, {"client_secret", "client_assertion_file"},
	} {
		if one, other := oauth.value(pair[0]), oauth.value(pair[1]); one.isSet() && other.isSet() {
			diags.AddAttributeError(one.path(), "Conflicting SASL settings",
				fmt.Sprintf("Both %s and %s are set. Remove one of them.", one.nameWithKind(), other.nameWithKind()))
			return
		}
	}

	tokenURL, clientID := oauth.value("token_url"), oauth.value("client_id")
	switch {
	case !oauth.isSet():
	case !oauth.value("token").maybeSet() && !oauth.value("token_file").maybeSet() && !tokenURL.maybeSet():
		diags.Append(missingToken(oauth))
	case tokenURL.maybeSet() && !clientID.maybeSet():
		diags.Append(missing(clientID, clientID.attribute+" is needed with token_url"))
	}

	token, hasToken := oauth.firstSet("token", "token_file")
	for _, name := range []string{"client_id", "client_secret", "client_assertion_file", "scopes", "token_parameters"} {
		if option := oauth.value(name); option.isConfigured() && hasToken {
			diags.AddAttributeError(option.path(), "Conflicting SASL settings",
				fmt.Sprintf("%s has no effect with %s. Remove it, or set token_url instead of the token.", option.attribute, token.name()))
		}
	}
}

// tokens returns the source of tokens for OAUTHBEARER.
func (s saslBlock) tokens(tls tlsBlock, diags *diag.Diagnostics) kafkaapi.TokenSource {
	oauth := s.nested("oauthbearer")
	extensions := checkedPairs(oauth.value("extensions"), checkExtensions, diags)

	switch token, file := oauth.value("token"), oauth.value("token_file"); {
	case token.isSet():
		if strings.ContainsFunc(token.text(), unicode.IsSpace) {
			diags.Append(token.invalid(errors.New("a token has no white space; use trimspace() to remove a trailing line break")))
		}
		return kafkaapi.Token{Value: token.text(), Extensions: extensions}
	case file.isSet():
		return credentials.FileTokens{File: parse(file, nil, credentials.OpenTokenFile, diags), Extensions: extensions}
	case !oauth.value("token_url").isSet():
		diags.Append(missingToken(oauth))
		return nil
	}

	grant := clientCredentials(oauth, diags)
	grant.Extensions, grant.TLS = extensions, tls.settings(diags)
	source, err := grant.Source()
	if err != nil {
		diags.Append(settingError(err, tls.block))
	}
	return source
}

// clientCredentials returns the settings of requests to the token endpoint.
func clientCredentials(oauth block, diags *diag.Diagnostics) credentials.ClientCredentials {
	tokenURL, id := oauth.value("token_url"), oauth.value("client_id")
	secret, assertion := oauth.value("client_secret"), oauth.value("client_assertion_file")
	if err := checkTokenURL(tokenURL.text()); err != nil {
		diags.Append(tokenURL.invalid(err))
	}
	if !id.isSet() {
		diags.Append(missing(id, id.attribute+" is needed with token_url"))
	}
	if !secret.isSet() && !assertion.isSet() {
		diags.Append(missing(secret, secret.attribute+" is needed with token_url"))
	}

	return credentials.ClientCredentials{
		TokenURL:     tokenURL.text(),
		ClientID:     id.text(),
		ClientSecret: secret.text(),
		Assertion:    parse(assertion, nil, credentials.OpenTokenFile, diags),
		Scopes:       oauth.value("scopes").list(),
		Parameters:   checkedPairs(oauth.value("token_parameters"), checkParameters, diags),
		Lookup:       oauth.env,
	}
}

// checkedPairs returns the elements of a map. An invalid map is an error at the attribute.
func checkedPairs(v value, check func(map[string]string) error, diags *diag.Diagnostics) map[string]string {
	pairs, err := v.pairs()
	if err == nil {
		err = check(pairs)
	}
	if err != nil {
		diags.Append(v.invalid(err))
	}
	return pairs
}

// checkParameters returns an error for a parameter of the token request that has an attribute of its own.
func checkParameters(parameters map[string]string) error {
	attributes := map[string]string{
		"client_id": "client_id", "client_secret": "client_secret", "client_assertion": "client_assertion_file", "scope": "scopes",
	}
	for _, name := range slices.Sorted(maps.Keys(parameters)) {
		if attribute, ok := attributes[name]; ok {
			return fmt.Errorf("the provider sends the parameter %s itself. Set sasl.oauthbearer.%s instead", name, attribute)
		}
	}
	return nil
}

// extensionName and extensionValue match the extensions that brokers accept (KIP-342).
var (
	extensionName  = regexp.MustCompile(`^[A-Za-z]+$`)
	extensionValue = regexp.MustCompile(`^[\x21-\x7E \t\r\n]+$`)
)

// checkExtensions returns an error for SASL extensions that brokers reject together with the token.
func checkExtensions(extensions map[string]string) error {
	for _, name := range slices.Sorted(maps.Keys(extensions)) {
		switch {
		case name == "auth":
			return errors.New("the name auth is reserved for the token")
		case !extensionName.MatchString(name):
			return fmt.Errorf("the name %q has characters other than letters", name)
		case !extensionValue.MatchString(extensions[name]):
			return fmt.Errorf("the value of %s is empty or has characters other than ASCII", name)
		}
	}
	return nil
}
