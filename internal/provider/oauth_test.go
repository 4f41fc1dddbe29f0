// SPDX-License-Identifier: MPL-2.0

package provider

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// tokensOf returns the source of tokens for the members of sasl.oauthbearer.
func tokensOf(t *testing.T, format string, args ...any) kafkaapi.TokenSource {
	t.Helper()
	client, diags := optionsOf(t, `"sasl": {"mechanism": "OAUTHBEARER", "oauthbearer": {`+fmt.Sprintf(format, args...)+`}}`, "")
	if len(diags) > 0 {
		t.Fatal(diags)
	}
	return client.SASL.Tokens
}

// tokenEndpoint returns the address of a server that gives the same answer to each request. {} in the
// answer stands for the parameters of the request.
func tokenEndpoint(t *testing.T, status int, answer string) string {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_ = r.ParseForm()
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(status)
		fmt.Fprint(w, strings.ReplaceAll(answer, "{}", r.Form.Encode()))
	}))
	t.Cleanup(server.Close)
	return server.URL
}

func TestOAuthLifetimeMayHaveAFraction(t *testing.T) {
	endpoint := tokenEndpoint(t, http.StatusOK, `{"access_token": "t", "expires_in": 3598.27}`)
	token, err := tokensOf(t, `"token_url": %q, "client_id": "c", "client_secret": "canary"`, endpoint).Token(t.Context())
	if err != nil || token.Value != "t" {
		t.Errorf("%v, %v", token, err)
	}
}

// Brokers allow for clocks that differ, and the clock of this machine may be wrong.
func TestOAuthTokensOfTheUserAreSentAfterTheirEnd(t *testing.T) {
	expired := "e30." + base64.RawURLEncoding.EncodeToString([]byte(`{"exp": 1}`)) + ".canary"
	for attribute, value := range map[string]string{"token": expired, "token_file": fileWith(t, expired)} {
		if token, err := tokensOf(t, `%q: %q`, attribute, value).Token(t.Context()); err != nil || token.Value != expired {
			t.Errorf("%s: %v, %v", attribute, token, err)
		}
	}
}

func TestOnlyATokenFileIsRenewedByAnotherProgram(t *testing.T) {
	file := fileWith(t, "t")
	for members, want := range map[string]bool{
		`"token": "t"`:                        false,
		fmt.Sprintf(`"token_file": %q`, file): true,
		fmt.Sprintf(`"token_url": "https://tokens.test", "client_id": "c", "client_assertion_file": %q`, file): false,
	} {
		client, diags := optionsOf(t, `"sasl": {"mechanism": "OAUTHBEARER", "oauthbearer": {`+members+`}}`, "")
		if len(diags) > 0 || client.SASL.HasTokenFile != want {
			t.Errorf("%s: want %t, %v", members, want, diags)
		}
	}
}

// The provider cannot know when an opaque token or temporary keys of AWS expire.
func TestAdviceForARejectedTokenNamesExpiry(t *testing.T) {
	stubAWS(t)
	const oauth = `"mechanism": "OAUTHBEARER", "oauthbearer": `
	for _, members := range []string{
		oauth + `{"token": "t"}`,
		oauth + fmt.Sprintf(`{"token_file": %q}`, fileWith(t, "t")),
		oauth + `{"token_url": "https://tokens.test", "client_id": "c", "client_secret": "canary"}`,
		`"mechanism": "AWS_MSK_IAM"`,
	} {
		client, diags := optionsOf(t, `"tls": {}, "sasl": {`+members+`}`, "")
		if len(diags) > 0 || !strings.Contains(client.SASL.TokenFix, "expired") {
			t.Errorf("%s: %q, %v", members, client.SASL.TokenFix, diags)
		}
	}
}

func TestOAuthFilesAreReadAgain(t *testing.T) {
	file := fileWith(t, "first")
	expired := tokenEndpoint(t, http.StatusOK, `{"access_token": "{}", "expires_in": -1}`)
	sources := map[string]kafkaapi.TokenSource{
		"{}": tokensOf(t, `"token_file": %q`, file),
		"audience=kafka&client_assertion={}&client_assertion_type=urn%3Aietf%3Aparams%3Aoauth%3Aclient-assertion-type%3Ajwt-bearer" +
			"&client_id=c&grant_type=client_credentials": tokensOf(t,
			`"token_url": %q, "client_id": "c", "client_assertion_file": %q, "token_parameters": {"audience": "kafka"}`, expired, file),
	}
	for _, step := range []struct{ content, want string }{{"first", "first"}, {"second\n", "second"}, {"", "second"}} {
		if err := os.WriteFile(file, []byte(step.content), 0o600); err != nil {
			t.Fatal(err)
		}
		for form, source := range sources {
			want := strings.ReplaceAll(form, "{}", step.want)
			if token, err := source.Token(t.Context()); err != nil || token.Value != want {
				t.Errorf("%s, want %s; %v", token.Value, want, err)
			}
		}
	}
}

func TestOAuthRejectionNamesTheSettingWithoutSecrets(t *testing.T) {
	for setting, answer := range map[string]string{
		"token_parameters":      `{"error": "access_denied", "error_description": "No audience parameter was provided"}`,
		"client_assertion_file": `{"error": "invalid_client", "error_description": "Wrong audience in {}"}`,
	} {
		_, err := tokensOf(t, `"token_url": %q, "client_id": "c", "client_assertion_file": %q`,
			tokenEndpoint(t, http.StatusForbidden, answer), fileWith(t, "canary+assertion")).Token(t.Context())
		fault, ok := errors.AsType[*kafkaapi.Fault](err)
		if !ok || fault.Setting != "sasl.oauthbearer."+setting || strings.Contains(err.Error(), "canary") {
			t.Errorf("%s: %#v", setting, err)
		}
	}
}

func TestOAuthOptionsThatCannotWorkAreErrors(t *testing.T) {
	const grant = `"token_url": "http://127.0.0.1:1", "client_id": "c", "client_secret": "canary", `
	for members, want := range map[string]string{
		`"token_file": "canary-token"`:                                      "token_file cannot be used: the file cannot be read",
		fmt.Sprintf(`"token_file": %q`, fileWith(t, `{"token": "canary"}`)): "white space",
		`"token_file": "f", "token": "canary"`:                              "Remove one of them",
		`"token_file": "f", "token_parameters": {"a": "b"}`:                 "has no effect with sasl.oauthbearer.token_file",
		grant + `"client_assertion_file": "f"`:                              "Remove one of them",
		grant + `"token_parameters": {"client_secret": "canary"}`:           "Set sasl.oauthbearer.client_secret",
	} {
		_, diags := optionsOf(t, `"sasl": {"mechanism": "OAUTHBEARER", "oauthbearer": {`+members+`}}`, "")
		if len(diags) != 1 || !strings.Contains(diags[0].Detail(), want) || strings.Contains(diags[0].Detail(), "canary") {
			t.Errorf("%s: %v", members, diags)
		}
	}
}
