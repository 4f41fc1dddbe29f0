// SPDX-License-Identifier: MPL-2.0

package credentials

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"time"

	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// FileTokens is a source that reads the token from a file for each login.
type FileTokens struct {
	File       *TokenFile
	Extensions map[string]string
}

// Token returns the token in the file.
func (f FileTokens) Token(context.Context) (kafkaapi.Token, error) {
	return kafkaapi.Token{Value: f.File.current(), Extensions: f.Extensions}, nil
}

// ClientCredentials has the settings of OAuth's client credentials grant (RFC 6749, section 4.4).
type ClientCredentials struct {
	TokenURL, ClientID, ClientSecret string
	Scopes                           []string
	// Assertion has a signed JWT that replaces ClientSecret (RFC 7523). It may be nil.
	Assertion *TokenFile
	// Parameters are added to each request for a token.
	Parameters map[string]string
	// Extensions are sent to the brokers with each token (KIP-342).
	Extensions map[string]string
	// TLS has the CA certificates to trust in addition to those of the operating system.
	TLS TLS
	// Lookup returns the environment variables that name a proxy.
	Lookup func(name string) (string, bool)
}

// Source returns a source that requests a token, and a new one after four fifths of its lifetime.
// Errors are *SettingError.
func (c ClientCredentials) Source() (kafkaapi.TokenSource, error) {
	roots, err := c.TLS.Roots()
	if err != nil {
		return nil, err
	}
	transport := &http.Transport{
		Proxy:           tokenProxy(c.Lookup),
		TLSClientConfig: &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12},
		// The next request is minutes away, so an open connection is of no use.
		DisableKeepAlives: true,
	}

	tokens := &clientCredentials{
		extensions: c.Extensions,
		assertion:  c.Assertion,
		client:     &http.Client{Transport: wholeSeconds{transport}, CheckRedirect: rejectRedirect},
		config: clientcredentials.Config{
			ClientID: c.ClientID, ClientSecret: c.ClientSecret, TokenURL: c.TokenURL, Scopes: c.Scopes, EndpointParams: url.Values{},
		},
	}
	tokens.renewer = newRenewer(expiring{"the token", "sasl.oauthbearer.token_url", "Check the token endpoint in {}."}, tokens.request)
	if c.Assertion != nil {
		tokens.config.AuthStyle = oauth2.AuthStyleInParams
		tokens.config.EndpointParams.Set("client_assertion_type", "urn:ietf:params:oauth:client-assertion-type:jwt-bearer")
	}
	for name, value := range c.Parameters {
		tokens.config.EndpointParams.Set(name, value)
	}
	return tokens, nil
}

// wholeSeconds removes the fraction from expires_in in responses. Google's local token server sends one,
// and package oauth2 rejects it.
type wholeSeconds struct{ next http.RoundTripper }

var fractionalLifetime = regexp.MustCompile(`("expires_in"\s*:\s*"?-?\d+)\.\d+`)

// maxTokenResponse is the number of bytes that package oauth2 reads.
const maxTokenResponse = 1 << 20

func (w wholeSeconds) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := w.next.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	body, err := io.ReadAll(io.LimitReader(response.Body, maxTokenResponse))
	_ = response.Body.Close()
	if err != nil {
		return nil, err
	}

	response.Body = io.NopCloser(bytes.NewReader(fractionalLifetime.ReplaceAll(body, []byte("$1"))))
	return response, nil
}

// rejectRedirect follows no redirect, because the client secret is only for the configured address.
func rejectRedirect(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }

type clientCredentials struct {
	config     clientcredentials.Config
	client     *http.Client
	extensions map[string]string
	assertion  *TokenFile
	renewer    *renewer[string]
}

// defaultTokenLifetime is when to renew a token at the latest if the response has no expires_in.
const defaultTokenLifetime = 5 * time.Minute

// Token returns the current token, or requests a new one.
func (c *clientCredentials) Token(ctx context.Context) (kafkaapi.Token, error) {
	token, err := c.renewer.get(ctx)
	return kafkaapi.Token{Value: token, Extensions: c.extensions}, err
}

// request asks the token endpoint for a token. The renewer makes one call at a time.
func (c *clientCredentials) request(ctx context.Context) (lease[string], error) {
	if c.assertion != nil {
		c.config.EndpointParams.Set("client_assertion", c.assertion.current())
	}

	token, err := c.config.Token(context.WithValue(ctx, oauth2.HTTPClient, c.client))
	if err != nil {
		return lease[string]{}, c.explain(ctx, err)
	}
	if held := c.renewer.held.Load(); held != nil && held.value == token.AccessToken && token.Expiry.IsZero() && hasPassed(held.expires) {
		return *held, nil // the endpoint repeats a token whose end is known
	}
	return tokenLease(token), nil
}

// tokenLease returns a lease that ends with expires_in or with the claim exp, whichever comes first.
func tokenLease(token *oauth2.Token) lease[string] {
	now, end, claim := wallClock(), token.Expiry, kafkaapi.TokenExpiry(token.AccessToken)
	// If only the claim of a new token has passed, the clock of this machine is ahead of the issuer's.
	if hasPassed(end) || claim.After(now) && (end.IsZero() || claim.Before(end)) {
		end = claim
	}
	if end.IsZero() {
		return lease[string]{value: token.AccessToken, renew: cmp.Or(token.Expiry, now.Add(defaultTokenLifetime)), mustRenew: true}
	}

	used := end.Sub(now) / 5 * 4
	if token.Expiry.IsZero() {
		used = min(used, defaultTokenLifetime) // the claim ends sooner than it seems if this clock is behind
	}
	return lease[string]{value: token.AccessToken, renew: now.Add(used), expires: end}
}

// explain returns the error for a failed request. It is a *kafkaapi.Fault if the token endpoint
// rejected the request, so that the provider does not repeat it.
func (c *clientCredentials) explain(ctx context.Context, err error) error {
	expiry := ""
	if end := kafkaapi.TokenExpiry(c.config.EndpointParams.Get("client_assertion")); hasPassed(end) {
		expiry = "; the client assertion " + expiredAt(end)
	}

	var failed *oauth2.RetrieveError
	if ctx.Err() != nil || !errors.As(err, &failed) || failed.Response == nil {
		return c.explainSilence(ctx, err, expiry)
	}
	reason := c.redact(describe(failed)) + expiry
	// The rejection of an expired assertion says nothing against the token that it was exchanged for in time.
	if isTemporary(failed) || expiry != "" && c.renewer.held.Load().isValid() {
		return fmt.Errorf("the token endpoint %s failed: %s", c.config.TokenURL, reason)
	}
	if hasOuterSpace(c.config.ClientSecret) {
		reason += " (the client_secret begins or ends with white space)"
	}
	return &kafkaapi.Fault{
		Kind: "authentication failed", Setting: c.rejectedSetting(failed), Err: kafkaapi.ErrAuthentication,
		Found: fmt.Sprintf("the token endpoint %s rejected the client %q: %s", c.config.TokenURL, c.config.ClientID, reason),
	}
}

// explainSilence returns the error for a request without a response. expiry is the end of it, or empty.
func (c *clientCredentials) explainSilence(ctx context.Context, err error, expiry string) error {
	err = cmp.Or(context.Cause(ctx), fmt.Errorf("the token endpoint %s: %w", c.config.TokenURL, redactedError{err, c.redact}))
	if expiry == "" || errors.Is(err, context.Canceled) {
		return err
	}

	// The transport would replace the text of any other error with its own words for a closed connection or a timeout.
	return &kafkaapi.Fault{
		Kind: "no access token", Found: err.Error() + expiry, Err: err,
		Setting: "sasl.oauthbearer.client_assertion_file", Fix: "Check the program that renews the file in {}.",
	}
}

// isTemporary reports whether a response is about the state of the endpoint, and not about the client.
func isTemporary(failed *oauth2.RetrieveError) bool {
	status := failed.Response.StatusCode
	return status == http.StatusRequestTimeout || status == http.StatusTooManyRequests || status >= http.StatusInternalServerError ||
		failed.ErrorCode == "temporarily_unavailable" || failed.ErrorCode == "server_error"
}

// describe returns the status, the target of a redirect and the error message of a response.
func describe(failed *oauth2.RetrieveError) string {
	reason := failed.Response.Status
	if target := failed.Response.Header.Get("Location"); target != "" {
		target, _, _ = strings.Cut(target, "?")
		reason += fmt.Sprintf(", a redirect to %s, which the provider does not follow, because the client secret would go there", target)
	}
	if message := strings.Join(strings.Fields(failed.ErrorCode+" "+failed.ErrorDescription), " "); message != "" {
		reason += ": " + message
	}
	return reason
}

// rejectedSetting returns the setting that a response is about (RFC 6749, section 5.2).
func (c *clientCredentials) rejectedSetting(failed *oauth2.RetrieveError) string {
	switch status := failed.Response.StatusCode; {
	case failed.ErrorCode == "invalid_scope":
		return "sasl.oauthbearer.scopes"
	case status < http.StatusBadRequest || status == http.StatusNotFound || status == http.StatusMethodNotAllowed:
		return "sasl.oauthbearer.token_url"
	case failed.ErrorCode != "invalid_client" && aboutAudience.MatchString(failed.ErrorCode+" "+failed.ErrorDescription):
		return "sasl.oauthbearer.token_parameters"
	case c.assertion != nil:
		return "sasl.oauthbearer.client_assertion_file"
	}
	return "sasl.oauthbearer.client_secret"
}

// aboutAudience matches errors about the parameters audience and resource (RFC 8707).
var aboutAudience = regexp.MustCompile(`(?i)audience|invalid_target`)

// redactedError is an error without secrets in its text.
type redactedError struct {
	err    error
	redact func(string) string
}

func (e redactedError) Error() string { return e.redact(e.err.Error()) }
func (e redactedError) Unwrap() error { return e.err }

// redact removes the client secret or the assertion from a text, in each form in which a request
// contains it. A server may return the request in its error message.
func (c *clientCredentials) redact(text string) string {
	id, secret := c.config.ClientID, cmp.Or(c.config.ClientSecret, c.config.EndpointParams.Get("client_assertion"))
	if secret == "" {
		return text
	}
	escaped := url.QueryEscape(secret)
	header := base64.StdEncoding.EncodeToString([]byte(url.QueryEscape(id) + ":" + escaped))
	// describe puts a message on one line, and a secret from a file often ends with a line break.
	oneLine := cmp.Or(strings.Join(strings.Fields(secret), " "), secret)
	return strings.NewReplacer(header, "(hidden)", secret, "(hidden)", escaped, "(hidden)", oneLine, "(hidden)").Replace(text)
}
