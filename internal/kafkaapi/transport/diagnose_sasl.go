// SPDX-License-Identifier: MPL-2.0

package transport

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"regexp"
	"strings"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
)

// finalRejection returns a *ConnectError if the credentials were rejected, and notes it, so that they are not
// sent again. Otherwise it returns err.
func (c *Client) finalRejection(cn *conn, err error) error {
	if !errors.Is(err, ErrAuthentication) {
		return err
	}
	found := (&Fault{Found: err.Error()}).fix(c.opts.SASL.credential())
	errors.As(err, &found)
	rejected := &ConnectError{Found: []string{cn.address + ": " + found.Found}, Err: ErrAuthentication, kind: "authentication failed", fix: c.remedy(found)}

	keep := keepRejection
	if cn.login.expiry() != "" && cn.login.HasTokenFile {
		keep, rejected.isRetried = keepExpiredToken, true
	}
	c.rejected.note(rejected, keep)
	return rejected
}

// rejected returns the [Fault] for rejected credentials.
func (s *SASL) rejected(format string, args ...any) *Fault {
	return fault("authentication failed", ErrAuthentication, format, args...).fix(s.credential())
}

// explainSASL explains why sarama could not log in.
func (c *Client) explainSASL(ctx context.Context, cn *conn, err error) error {
	l := cn.login
	message, isRejection := l.brokerMessage(err)
	switch isHandshake := cn.socket.key == kmsg.SASLHandshake; {
	case l.tokenErr != nil:
		return c.explainToken(l.tokenErr)
	case l.scramErr != nil:
		return l.rejected("the server's part of %s is wrong: %s", l.Mechanism, l.scramErr).fix(settingServers, "")
	case isRejection && isHandshake:
		return c.explainHandshake(ctx, cn.address, err)
	case isRejection:
		return l.explainRejection(message, tokenChallenge.Find(cn.socket.loginResponses))
	case l.Kerberos != nil && cn.socket.err == nil && !errors.Is(err, errNoResponse):
		return l.explainKerberos(err)
	}
	return c.explainLogin(l, err)
}

// tokenChallenge matches the JSON with which a broker rejects a token.
var tokenChallenge = regexp.MustCompile(`\{\s*"[^{}]*\}`)

// brokerMessage returns the text with which a broker has rejected a login, or else the name of its code.
func (l *login) brokerMessage(err error) (message string, ok bool) {
	if code, ok := errors.AsType[sarama.KError](err); ok {
		return CodeName(int16(code)), true
	}
	// Sarama wraps the text in an error that matches the code, but does not return it.
	for code := sarama.ErrUnknown; code <= math.MaxUint8; code++ {
		if errors.Is(err, code) {
			return oneLine(l.masked(cmp.Or(errors.Unwrap(err), err).Error())), true
		}
	}
	return "", false
}

// masked removes the password and the token from a broker's text. Kafka does not repeat them, but a plug-in can.
func (l *login) masked(text string) string {
	return configset.Scrub(text, []string{l.Password, l.token})
}

// explainRenewal explains why sarama could not renew a session. A rejected secret is final, as in a first
// login. But brokers also reject a valid token or ticket if it has another principal than the session.
func (c *Client) explainRenewal(ctx context.Context, cn *conn, err error) error {
	explained := c.explainSASL(ctx, cn, err)
	message, isRejection := cn.login.brokerMessage(err)
	switch {
	case isRejection && (cn.login.Tokens != nil || cn.login.Kerberos != nil):
		return fmt.Errorf("%w: %s%s", errNotRenewed, message, cn.login.expiry())
	case errors.Is(explained, ErrAuthentication) || ctx.Err() != nil:
		return c.finalRejection(cn, explained)
	}
	return fmt.Errorf("%w: %w", errNotRenewed, explained)
}

// explainHandshake explains why a listener does not accept the mechanism.
func (c *Client) explainHandshake(ctx context.Context, address string, err error) error {
	if errors.Is(err, sarama.ErrIllegalSASLState) {
		return fault("SASL not supported by the listener", err, "the listener does not support SASL authentication, but the provider uses it").fix("sasl", "Remove {}.")
	}
	supported := cmp.Or(strings.Join(c.probeSASL(ctx, address), ", "), "none")
	return fault("SASL mechanism not supported", err, "the listener does not support the SASL mechanism %s, only %s", c.opts.SASL.name(), supported).
		fix(settingMechanism, "Set {} to one that it supports.")
}

// explainLogin explains why there was no response during the authentication.
func (c *Client) explainLogin(l *login, err error) error {
	expiry := l.expiry()
	switch {
	case errors.Is(err, errNoResponse):
		return fault("timed out", err, "the authentication with %s took longer than %s%s", l.name(), c.opts.RequestTimeout, expiry).
			fix(settingTimeout, "Raise {} if the brokers are only slow.")
	case IsClosed(err):
		// Since version 1.0, Kafka sends an error if it rejects credentials.
		closed := fault("connection closed", nil, "the connection was closed during the authentication with %s%s", l.name(), expiry)
		if expiry != "" {
			return closed.fix(l.credential())
		}
		return closed.fix("", "If the error persists, check the credentials and the log of the broker.")
	}
	return err
}

// expiry returns the end of an error if the token of the login has expired, and is empty otherwise.
func (l *login) expiry() string {
	if l == nil {
		return ""
	}
	if end, now := TokenExpiry(l.token), time.Now(); !end.IsZero() && now.After(end) {
		return "; the token " + expiredAt(end, now)
	}
	return ""
}

func expiredAt(end, now time.Time) string {
	return fmt.Sprintf("expired at %s, while the clock of this machine says %s", clock(end), clock(now))
}

// explainToken explains why there is no token to send.
func (c *Client) explainToken(err error) error {
	if errors.Is(err, ErrAuthentication) {
		return err
	}
	reason := c.faultOf("the request for a token", err)
	found := fault("no access token", err, "could not get a token for %s: %s", c.opts.SASL.name(), reason.Found).fix("sasl.oauthbearer.token_url", "")
	if reason.Fix != "" && reason.Setting != settingServers { // the issuer of tokens is no broker
		found = found.fix(reason.Setting, reason.Fix)
	}
	return found
}

// explainRejection explains an error of the broker about the credentials.
func (l *login) explainRejection(message string, challenge []byte) error {
	s := l.SASL
	// Amazon MSK rejects connections with this error code when there are too many new ones, and when AWS
	// credentials expire soon. Neither means that the credentials are wrong.
	if strings.Contains(message, "Too many connects") || strings.Contains(message, "Session too short") {
		return fault("connection failed", nil, "the broker rejected the connection: %s", message).
			fix("", "Run Terraform again. If your AWS credentials expire soon, get new ones first.")
	}
	if s.Tokens == nil {
		return s.rejected("the broker rejected %s with %s: %s (%s)", s.who(), s.Mechanism, message, s.causes()+s.whiteSpace())
	}
	reason := fmt.Sprintf("the broker rejected the %s token: %s", s.name(), cmp.Or(l.masked(statusIn(challenge)), message))
	if about := describeToken(l.token); about != "" {
		reason += "; " + about
	}
	return s.rejected("%s", reason)
}

// kerberosError matches an error of a KDC in the library's message: its number, name and explanation.
var kerberosError = regexp.MustCompile(`KRB Error: \(\d+\) (.*)`)

// rootCause matches the text before the last error of the library: where it occurred, and its kind.
var rootCause = regexp.MustCompile(`^.*\[Root cause: \w+\] `)

// explainKerberos explains an error of the Kerberos library, which has no types for those of a KDC.
func (s *SASL) explainKerberos(err error) error {
	text := rootCause.ReplaceAllString(oneLine(err.Error()), "")
	reason := ""
	if strings.Contains(text, "client password/keytab incorrect") {
		reason = "the password or the keytab is not the user's"
	} else if found := kerberosError.FindStringSubmatch(text); found != nil {
		reason = found[1]
	}
	setting, fix := s.credential()
	switch {
	case strings.Contains(text, "KDC_ERR_C_PRINCIPAL_UNKNOWN"):
		setting, fix = "sasl.gssapi.username", ""
	case strings.Contains(text, "KDC_ERR_S_PRINCIPAL_UNKNOWN"):
		setting, fix = "sasl.gssapi.service_name", ""
	case reason == "" && strings.Contains(text, "KDC"):
		setting, fix = "sasl.gssapi.krb5_config_path", ""
	}
	if reason != "" {
		return s.rejected("Kerberos rejected %s: %s", s.who(), reason).fix(setting, fix)
	}
	return fault("Kerberos authentication failed", err, "the authentication with GSSAPI failed: %s", text).fix(setting, fix)
}

// name returns the mechanism as the provider's configuration names it.
func (s *SASL) name() string { return cmp.Or(s.Name, string(s.Mechanism)) }

// credential returns the setting with the rejected credential and the remedy; see [Fault].
func (s *SASL) credential() (setting, fix string) {
	switch k := s.Kerberos; {
	case k != nil && k.KeytabPath != "":
		return "sasl.gssapi.keytab_path", ""
	case k != nil && k.Password != "":
		return "sasl.gssapi.password", ""
	case k != nil:
		return "", "Run kinit to get a new ticket."
	case s.Tokens != nil:
		return s.TokenSetting, s.TokenFix
	}
	if strings.TrimSpace(s.Username) != s.Username {
		return "sasl.username", ""
	}
	return "sasl.password", ""
}

// who names the user that was rejected.
func (s *SASL) who() string {
	if k := s.Kerberos; k != nil {
		if k.Username == "" {
			return "the owner of the ticket cache"
		}
		return fmt.Sprintf("user %q of realm %q", k.Username, k.Realm)
	}
	return fmt.Sprintf("user %q", s.Username)
}

// causes returns the possible causes. The broker does not say whether the user exists.
func (s *SASL) causes() string {
	switch s.Mechanism {
	case MechanismScramSHA256, MechanismScramSHA512:
		return fmt.Sprintf("the password is wrong, or the user does not exist or has no credentials for %s", s.Mechanism)
	case MechanismGSSAPI:
		return "the ticket is for another service, or the clocks differ"
	}
	return "the password is wrong, or the user does not exist"
}

// whiteSpace mentions white space around a user name or password. It often comes from files or shells
// and is hard to see.
func (s *SASL) whiteSpace() string {
	for _, text := range []struct{ what, value string }{{"password", s.Password}, {"user", s.Username}} {
		if strings.TrimSpace(text.value) != text.value {
			return "; the " + text.what + " begins or ends with white space"
		}
	}
	return ""
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// statusIn returns the status and scope in the JSON with which a broker rejects a token (RFC 7628), such
// as {"status":"invalid_token"}.
func statusIn(challenge []byte) string {
	var rejection struct {
		Status string `json:"status"`
		Scope  string `json:"scope"`
	}
	if json.Unmarshal(challenge, &rejection) != nil || rejection.Scope == "" {
		return oneLine(rejection.Status)
	}
	return fmt.Sprintf("%s, scope %s", oneLine(rejection.Status), oneLine(rejection.Scope))
}

// claims are those of a JWT (RFC 7519) that name its user or may be why it was rejected. They are not verified.
type claims struct {
	Issuer    string          `json:"iss"`
	Audience  json.RawMessage `json:"aud"`
	Expires   float64         `json:"exp"`
	NotBefore float64         `json:"nbf"`
	IssuedAt  float64         `json:"iat"`

	Subject       string `json:"sub"`
	PreferredName string `json:"preferred_username"`
	ClientID      string `json:"client_id"`
}

// claimsOf returns the claims of a token, and whether it is a JWT.
func claimsOf(token string) (c claims, isJWT bool) {
	parts := strings.Split(token, ".")
	if len(parts) != 3 {
		return c, false
	}

	payload, err := base64.RawURLEncoding.DecodeString(parts[1])
	isJWT = err == nil && json.Unmarshal(payload, &c) == nil
	return c, isJWT
}

// TokenExpiry returns the claim exp of a JWT, and the zero time for a token without it.
func TokenExpiry(token string) time.Time {
	if c, isJWT := claimsOf(token); isJWT {
		return instant(c.Expires)
	}
	return time.Time{}
}

// describeToken returns the claims of a token, empty if it is not a JWT.
func describeToken(token string) string {
	c, isJWT := claimsOf(token)
	if !isJWT {
		return ""
	}
	text := fmt.Sprintf("it is of issuer %q for audience %s", c.Issuer, c.audience())
	now := time.Now()
	begins, ends := instant(max(c.NotBefore, c.IssuedAt)), instant(c.Expires)
	switch {
	case !begins.IsZero() && now.Before(begins):
		return fmt.Sprintf("%s, and valid from %s only, while the clock of this machine says %s", text, clock(begins), clock(now))
	case !ends.IsZero() && now.After(ends):
		return text + ", and " + expiredAt(ends, now)
	case !ends.IsZero():
		return fmt.Sprintf("%s, valid until %s", text, clock(ends))
	}
	return text
}

// audience returns one string or a list of them, in JSON.
func (c claims) audience() string {
	if len(c.Audience) == 0 {
		return "nobody"
	}
	return string(c.Audience)
}

// instant converts a claim, which has seconds since 1970.
func instant(seconds float64) time.Time {
	if seconds <= 0 {
		return time.Time{}
	}
	return time.Unix(int64(seconds), 0)
}
