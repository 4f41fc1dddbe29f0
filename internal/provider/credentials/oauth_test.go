// SPDX-License-Identifier: MPL-2.0

package credentials

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/oauth2"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed/certs"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed/oauth"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed/proxies"
)

const secret = "canary-client-secret"

// tokenServer starts an authorization server whose certificate is also valid for tokens.test, a
// name that only the proxy of a test resolves.
func tokenServer(t *testing.T) (*oauth.Server, *certs.Authority) {
	t.Helper()
	authority, err := certs.NewAuthority("of tokens")
	if err != nil {
		t.Fatal(err)
	}
	identity, err := authority.Issue(certs.Request{Names: []string{"127.0.0.1", "tokens.test"}})
	if err != nil {
		t.Fatal(err)
	}
	certificate := identity.TLS()
	server, err := oauth.Start(oauth.Options{Clients: map[string]string{"terraform": secret}, TLS: &certificate})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Close)
	return server, authority
}

func source(t *testing.T, c ClientCredentials) kafkaapi.TokenSource {
	t.Helper()
	if c.Lookup == nil {
		c.Lookup = from(nil)
	}
	s, err := c.Source()
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestTokenIsReusedAndRenewed(t *testing.T) {
	server, authority := tokenServer(t)
	server.SetLifetime(5 * time.Second)
	c := ClientCredentials{TokenURL: server.TokenURL(), ClientID: "terraform", ClientSecret: secret, Scopes: []string{"a", "b"}, Extensions: map[string]string{"logicalCluster": "lkc-1"}}
	s := source(t, c)
	first, err := s.Token(t.Context())
	if err != nil || first.Value == "" || first.Extensions["logicalCluster"] != "lkc-1" {
		t.Fatalf("got %+v, %v", first, err)
	}
	if again, err := s.Token(t.Context()); err != nil || again.Value != first.Value {
		t.Errorf("a token that is good was not kept: %v", err)
	}
	// The source renews the token before it expires.
	deadline := time.Now().Add(10 * time.Second)
	for {
		next, err := s.Token(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if next.Value != first.Value {
			break
		}
		if time.Now().After(deadline) {
			t.Fatal("the token was not renewed")
		}
		time.Sleep(50 * time.Millisecond)
	}
	if got := server.Requests(); len(got) != 2 || got[0].Scope != "a b" || !got[1].Granted {
		t.Errorf("the server was asked %+v", got)
	}
	c.TokenURL, c.TLS = server.SecureTokenURL(), TLS{CACertificate: string(authority.PEM())}
	if _, err := source(t, c).Token(t.Context()); err != nil {
		t.Errorf("https with tls.ca_certificate: %v", err)
	}
	c.TLS = TLS{}
	if _, err := source(t, c).Token(t.Context()); err == nil || !strings.Contains(err.Error(), "certificate signed by unknown authority") {
		t.Errorf("https without it: %v", err)
	}
}

// The error has the server's reason without the secret. A rejected client is not tried again, an
// overloaded server is.
func TestTokenErrorHasTheReasonAndNoSecret(t *testing.T) {
	server, _ := tokenServer(t)
	c := ClientCredentials{TokenURL: server.TokenURL(), ClientID: "terraform", ClientSecret: "canary-wrong"}
	for name, tt := range map[string]struct {
		refusal *oauth.Refusal
		want    string
		final   bool
	}{
		"wrong secret": {nil, `rejected the client "terraform": 401 Unauthorized: invalid_client Client authentication failed.`, true},
		"scope":        {&oauth.Refusal{Error: "invalid_scope", Description: "no such scope"}, `rejected the client "terraform": 400 Bad Request: invalid_scope no such scope`, true},
		"indiscreet":   {&oauth.Refusal{Error: "invalid_client", Description: "canary-wrong is wrong"}, `rejected the client "terraform": 400 Bad Request: invalid_client (hidden) is wrong`, true},
		"overloaded":   {&oauth.Refusal{Status: http.StatusServiceUnavailable, Error: "temporarily_unavailable"}, "failed: 503 Service Unavailable: temporarily_unavailable", false},
	} {
		t.Run(name, func(t *testing.T) {
			server.Refuse(tt.refusal)
			_, err := source(t, c).Token(t.Context())
			if want := "the token endpoint " + server.TokenURL() + " " + tt.want; err == nil || err.Error() != want || errors.Is(err, kafkaapi.ErrAuthentication) != tt.final {
				t.Errorf("got  %v\nwant %s", err, want)
			}
		})
	}
	server.Refuse(nil)
	c.ClientSecret = secret + "\n"
	if _, err := source(t, c).Token(t.Context()); err == nil || !strings.HasSuffix(err.Error(), "(the client_secret begins or ends with white space)") || strings.Contains(err.Error(), "canary") {
		t.Errorf("a secret with white space: %v", err)
	}
	c.TokenURL = "http://127.0.0.1:1/token"
	if _, err := source(t, c).Token(t.Context()); err == nil || !strings.Contains(err.Error(), "connection refused") || strings.Contains(err.Error(), "canary") {
		t.Errorf("no server: %v", err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := source(t, c).Token(ctx); !errors.Is(err, context.Canceled) {
		t.Errorf("interrupted: %v", err)
	}
}

// The provider follows no redirect, because it would send the secret to another address. The error
// shows the target without its query.
func TestRedirectsAreNotFollowed(t *testing.T) {
	elsewhere := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("the other address got a request") }))
	t.Cleanup(elsewhere.Close)
	for _, status := range []int{http.StatusFound, http.StatusTemporaryRedirect, http.StatusPermanentRedirect} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			http.Redirect(w, r, elsewhere.URL+"/login?state=canary", status)
		}))
		t.Cleanup(server.Close)
		_, err := source(t, ClientCredentials{TokenURL: server.URL, ClientID: "terraform", ClientSecret: secret}).Token(t.Context())
		want := fmt.Sprintf(`the token endpoint %s rejected the client "terraform": %d %s, a redirect to %s/login, `+
			"which the provider does not follow, because the client secret would go there", server.URL, status, http.StatusText(status), elsewhere.URL)
		if err == nil || err.Error() != want || !errors.Is(err, kafkaapi.ErrAuthentication) {
			t.Errorf("got  %v\nwant %s", err, want)
		}
	}
}

// A server may return the request in its error message. The secret is removed in each form: as it
// is, escaped, and in the header of HTTP Basic.
func TestSecretsInResponsesAreHidden(t *testing.T) {
	asked := 0
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked++
		body, _ := io.ReadAll(r.Body)
		_, password, _ := r.BasicAuth()
		got := fmt.Sprintf("%s %s %s", r.Header.Get("Authorization"), body, password)
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(http.StatusBadRequest)
		_ = json.NewEncoder(w).Encode(map[string]string{"error": "invalid_client", "error_description": got})
	}))
	t.Cleanup(server.Close)
	const odd = "canary/ä+ &="
	c, ok := source(t, ClientCredentials{TokenURL: server.URL, ClientID: "terra form", ClientSecret: odd}).(*clientCredentials)
	if !ok {
		t.Fatal("the source has another type")
	}
	for _, style := range []oauth2.AuthStyle{oauth2.AuthStyleInHeader, oauth2.AuthStyleInParams} {
		c.config.AuthStyle = style
		_, err := c.Token(t.Context())
		if err == nil || !strings.Contains(err.Error(), "(hidden)") {
			t.Fatalf("the error has nothing of the response: %v", err)
		}
		for _, form := range []string{odd, "canary", url.QueryEscape(odd), base64.StdEncoding.EncodeToString([]byte("terra+form:" + url.QueryEscape(odd)))} {
			if strings.Contains(err.Error(), form) {
				t.Errorf("%s is shown: %v", form, err)
			}
		}
	}
	if asked != 2 {
		t.Errorf("%d requests", asked)
	}
}

// Requests to a token endpoint go through HTTPS_PROXY.
func TestTokenRequestsUseTheProxy(t *testing.T) {
	server, authority := tokenServer(t)
	proxy := proxies.HTTP(t, proxies.Options{Hosts: map[string]string{"tokens.test": "127.0.0.1"}})
	c := ClientCredentials{
		TokenURL: strings.Replace(server.SecureTokenURL(), "127.0.0.1", "tokens.test", 1), ClientID: "terraform", ClientSecret: secret,
		TLS: TLS{CACertificate: string(authority.PEM())}, Lookup: from(map[string]string{"HTTPS_PROXY": "http://" + proxy.Address(), "ALL_PROXY": "socks5://127.0.0.1:1"}),
	}
	if _, err := source(t, c).Token(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got := proxy.Targets(); len(got) != 1 || !strings.HasPrefix(got[0], "tokens.test:") {
		t.Errorf("the proxy was asked for %v", got)
	}
}

const (
	keyID     = "AKIDCANARY"
	secretKey = "canary-secret-access-key"
)

// noAWS clears the environment, so that the default chain of AWS finds only the credentials of a
// test.
func noAWS(t *testing.T) {
	t.Helper()
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "AWS_") {
			t.Setenv(name, "")
		}
	}
	dir := t.TempDir()
	t.Setenv("AWS_CONFIG_FILE", filepath.Join(dir, "config"))
	t.Setenv("AWS_SHARED_CREDENTIALS_FILE", filepath.Join(dir, "credentials"))
	t.Setenv("AWS_EC2_METADATA_DISABLED", "true")
}

func keys(t *testing.T) {
	t.Helper()
	noAWS(t)
	t.Setenv("AWS_ACCESS_KEY_ID", keyID)
	t.Setenv("AWS_SECRET_ACCESS_KEY", secretKey)
}

// signed checks the signature of a token (Signature Version 4) as Amazon MSK does, and returns the
// query parameters. No test here runs against AWS: only the documents of Amazon say that MSK
// accepts such a token.
func signed(t *testing.T, token, region, secret string) url.Values {
	t.Helper()
	text, err := base64.RawURLEncoding.DecodeString(token)
	if err != nil {
		t.Fatal(err)
	}
	u, err := url.Parse(string(text))
	if err != nil || u.Host != "kafka."+region+".amazonaws.com" || u.Path != "/" {
		t.Fatalf("the token is for %s, %v", u, err)
	}
	query := u.Query()
	got := query.Get("X-Amz-Signature")
	canonical := u.Query()
	canonical.Del("X-Amz-Signature")
	canonical.Del("User-Agent") // added after the signing
	date := query.Get("X-Amz-Date")
	scope := fmt.Sprintf("%s/%s/kafka-cluster/aws4_request", date[:8], region)
	hash := func(s string) string { sum := sha256.Sum256([]byte(s)); return hex.EncodeToString(sum[:]) }
	request := strings.Join([]string{"GET", "/", strings.ReplaceAll(canonical.Encode(), "+", "%20"), "host:" + u.Host + "\n", "host", hash("")}, "\n")
	key := []byte("AWS4" + secret)
	for _, part := range []string{date[:8], region, "kafka-cluster", "aws4_request", strings.Join([]string{"AWS4-HMAC-SHA256", date, scope, hash(request)}, "\n")} {
		mac := hmac.New(sha256.New, key)
		mac.Write([]byte(part))
		key = mac.Sum(nil)
	}
	if want := hex.EncodeToString(key); got != want {
		t.Errorf("the signature is %s, want %s", got, want)
	}
	if query.Get("Action") != "kafka-cluster:Connect" || !strings.HasSuffix(query.Get("X-Amz-Credential"), "/"+scope) {
		t.Errorf("the token says %v", query)
	}
	return query
}

func mskToken(t *testing.T, m MSKIAM) (string, error) {
	t.Helper()
	s, err := m.Source(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	token, err := s.Token(t.Context())
	return token.Value, err
}

func TestMSKIAMSignsForTheRegion(t *testing.T) {
	keys(t)
	t.Setenv("AWS_REGION", "eu-north-1")
	for region, m := range map[string]MSKIAM{"eu-north-1": {}, "us-east-1": {Region: "us-east-1"}} {
		token, err := mskToken(t, m)
		if err != nil {
			t.Fatal(err)
		}
		if got := signed(t, token, region, secretKey).Get("X-Amz-Credential"); !strings.HasPrefix(got, keyID+"/") {
			t.Errorf("signed by %s", got)
		}
	}
}

func TestMSKIAMUsesTheProfile(t *testing.T) {
	noAWS(t)
	write := func(variable, text string) {
		if err := os.WriteFile(os.Getenv(variable), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("AWS_SHARED_CREDENTIALS_FILE", "[other]\naws_access_key_id = AKIDOTHER\naws_secret_access_key = canary-other\n")
	write("AWS_CONFIG_FILE", "[profile other]\nregion = sa-east-1\n")
	token, err := mskToken(t, MSKIAM{Profile: "other"})
	if err != nil {
		t.Fatal(err)
	}
	if got := signed(t, token, "sa-east-1", "canary-other").Get("X-Amz-Credential"); !strings.HasPrefix(got, "AKIDOTHER/") {
		t.Errorf("signed by %s", got)
	}
}

// stubSTS starts a stub of the AWS token service that returns the credentials of one role. It
// returns the number of requests.
func stubSTS(t *testing.T, lifetime time.Duration) *atomic.Int32 {
	t.Helper()
	var asked atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked.Add(1)
		if r.FormValue("Action") != "AssumeRole" || r.FormValue("RoleArn") != "arn:aws:iam::123456789012:role/kafka" {
			http.Error(w, "unexpected", http.StatusBadRequest)
			return
		}
		fmt.Fprintf(w, `<AssumeRoleResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><AssumeRoleResult><Credentials>`+
			`<AccessKeyId>AKIDROLE</AccessKeyId><SecretAccessKey>canary-role</SecretAccessKey><SessionToken>canary-session</SessionToken>`+
			`<Expiration>%s</Expiration></Credentials></AssumeRoleResult></AssumeRoleResponse>`, time.Now().Add(lifetime).UTC().Format(time.RFC3339))
	}))
	t.Cleanup(server.Close)
	t.Setenv("AWS_ENDPOINT_URL_STS", server.URL)
	return &asked
}

func TestMSKIAMAssumesTheRoleOnce(t *testing.T) {
	keys(t)
	asked := stubSTS(t, time.Hour)
	s, err := MSKIAM{Region: "us-east-1", RoleARN: "arn:aws:iam::123456789012:role/kafka"}.Source(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for range 3 {
		token, err := s.Token(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		query := signed(t, token.Value, "us-east-1", "canary-role")
		if query.Get("X-Amz-Security-Token") != "canary-session" || !strings.HasPrefix(query.Get("X-Amz-Credential"), "AKIDROLE/") {
			t.Errorf("signed by %v", query)
		}
	}
	if asked.Load() != 1 {
		t.Errorf("the role was assumed %d times", asked.Load())
	}
}

// Amazon MSK ends a session together with the credentials, and rejects a very short one.
func TestMSKIAMRenewsCredentialsBeforeTheyExpire(t *testing.T) {
	const role = "arn:aws:iam::123456789012:role/kafka"
	for name, m := range map[string]MSKIAM{"role_arn": {RoleARN: role}, "role of a profile": {Profile: "kafka"}} {
		keys(t)
		if err := os.WriteFile(os.Getenv("AWS_CONFIG_FILE"), []byte("[profile kafka]\nrole_arn = "+role+"\ncredential_source = Environment\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		asked := stubSTS(t, 4*time.Minute)
		m.Region = "us-east-1"
		s, err := m.Source(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		for range 2 {
			if _, err := s.Token(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		if asked.Load() != 2 {
			t.Errorf("%s: credentials that expire in four minutes were used again", name)
		}
	}
}

// A role that is set only in AWS_ROLE_ARN is not assumed.
func TestMSKIAMDoesNotAssumeARoleOfTheEnvironment(t *testing.T) {
	keys(t)
	asked := stubSTS(t, time.Hour)
	t.Setenv("AWS_ROLE_ARN", "arn:aws:iam::123456789012:role/kafka")
	token, err := mskToken(t, MSKIAM{Region: "us-east-1"})
	if err != nil {
		t.Fatal(err)
	}
	signed(t, token, "us-east-1", secretKey)
	if asked.Load() != 0 {
		t.Error("a role was assumed that is not in the configuration")
	}
}

func TestMSKIAMNamesTheMissingSetting(t *testing.T) {
	noAWS(t)
	for setting, m := range map[string]MSKIAM{"region": {}, "profile": {Region: "us-east-1", Profile: "no-such-profile"}} {
		_, err := m.Source(t.Context())
		var failed *SettingError
		if !errors.As(err, &failed) || failed.Setting != setting {
			t.Errorf("%s: %v", setting, err)
		}
	}
	if _, err := mskToken(t, MSKIAM{Region: "us-east-1"}); err == nil || !strings.HasPrefix(err.Error(), "AWS returned no credentials: ") {
		t.Errorf("no credentials: %v", err)
	}
}
