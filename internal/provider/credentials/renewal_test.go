// SPDX-License-Identifier: MPL-2.0

package credentials

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/credentials/ec2rolecreds"
	"github.com/aws/aws-sdk-go-v2/credentials/logincreds"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/oauth2"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// jwt returns an unsigned token that expires after this time.
func jwt(lifetime time.Duration) string {
	return "e30." + base64.RawURLEncoding.EncodeToString(fmt.Appendf(nil, `{"exp":%d}`, time.Now().Add(lifetime).Unix())) + ".canary"
}

type responder func(*http.Request) (*http.Response, error)

func responds(status int, body string) responder {
	return func(*http.Request) (*http.Response, error) {
		return &http.Response{StatusCode: status, Status: fmt.Sprint(status), Body: io.NopCloser(strings.NewReader(body))}, nil
	}
}

func grants(token string, seconds int) responder {
	return responds(http.StatusOK, fmt.Sprintf(`{"access_token": %q, "expires_in": %d}`, token, seconds))
}

func hangs(r *http.Request) (*http.Response, error) {
	<-r.Context().Done()
	return nil, context.Cause(r.Context())
}

// memoryEndpoint is a token endpoint for the simulated time of testing/synctest.
type memoryEndpoint struct {
	respond  responder
	requests atomic.Int32
}

func (e *memoryEndpoint) RoundTrip(r *http.Request) (*http.Response, error) {
	e.requests.Add(1)
	return e.respond(r)
}

func (e *memoryEndpoint) source(t *testing.T, assertion *TokenFile) kafkaapi.TokenSource {
	t.Helper()
	c := source(t, ClientCredentials{TokenURL: "https://tokens.test", ClientID: "terraform", ClientSecret: secret, Assertion: assertion}).(*clientCredentials)
	c.client.Transport, c.config.AuthStyle = e, oauth2.AuthStyleInParams
	return c
}

// logIn asks for a token within the default request timeout.
func logIn(t *testing.T, s kafkaapi.TokenSource) (string, error) {
	ctx, cancel := context.WithTimeout(t.Context(), kafkaapi.DefaultRequestTimeout)
	defer cancel()
	token, err := s.Token(ctx)
	return token.Value, err
}

func expectToken(t *testing.T, s kafkaapi.TokenSource, want string) {
	t.Helper()
	if got, err := logIn(t, s); err != nil || got != want {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}

func expectNoToken(t *testing.T, s kafkaapi.TokenSource, final bool, texts ...string) {
	t.Helper()
	got, err := logIn(t, s)
	if err == nil || got != "" || errors.Is(err, kafkaapi.ErrAuthentication) != final || strings.Contains(err.Error(), "canary") {
		t.Fatalf("got a token of %d bytes and %v, want an error with final = %t", len(got), err, final)
	}
	for _, text := range texts {
		if !strings.Contains(err.Error(), text) {
			t.Errorf("%q is not in: %v", text, err)
		}
	}
}

func writeFile(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func tokenFile(t *testing.T, token string) *TokenFile {
	t.Helper()
	path := filepath.Join(t.TempDir(), "token")
	writeFile(t, path, token)
	file, err := OpenTokenFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return file
}

func TestRenewalOutageUsesTheTokenUntilItExpires(t *testing.T) {
	for reason, outage := range map[string]responder{
		"503":                     responds(http.StatusServiceUnavailable, ""),
		"429":                     responds(http.StatusTooManyRequests, ""),
		"408":                     responds(http.StatusRequestTimeout, ""),
		"temporarily_unavailable": responds(http.StatusBadRequest, `{"error": "temporarily_unavailable"}`),
		"refused":                 func(*http.Request) (*http.Response, error) { return nil, syscall.ECONNREFUSED },
		"deadline exceeded":       hangs,
	} {
		t.Run(reason, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				endpoint := &memoryEndpoint{respond: grants("first", 100)}
				s := endpoint.source(t, nil)
				expectToken(t, s, "first")

				endpoint.respond = outage
				time.Sleep(81 * time.Second)
				for range 20 {
					expectToken(t, s, "first")
				}
				if got := endpoint.requests.Load(); got != 2 {
					t.Errorf("%d requests, want one for the token and one in the outage", got)
				}

				time.Sleep(19 * time.Second)
				expectNoToken(t, s, false, "the token expired at 2000-01-01T00:01:40Z", reason)

				endpoint.respond = grants("second", 100)
				expectToken(t, s, "second")
			})
		})
	}
}

func TestRenewalThatHangsLeavesTimeForEachLogin(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		endpoint := &memoryEndpoint{respond: grants("first", 3600)}
		s := endpoint.source(t, nil)
		expectToken(t, s, "first")

		endpoint.respond = hangs
		time.Sleep(50 * time.Minute)
		var logins sync.WaitGroup
		for _, timeout := range []time.Duration{time.Second, 3 * time.Second, time.Hour} {
			logins.Go(func() {
				ctx, cancel := context.WithTimeout(t.Context(), timeout)
				defer cancel()
				if token, err := s.Token(ctx); err != nil || token.Value != "first" || ctx.Err() != nil {
					t.Errorf("timeout %s: got %v, %v, %v", timeout, token, err, ctx.Err())
				}
			})
		}
		logins.Wait()
		time.Sleep(time.Hour) // until the requests have ended
	})
}

func TestSlowRenewalEndsBeforeTheTokenExpires(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		endpoint := &memoryEndpoint{respond: grants("first", 100)}
		s := endpoint.source(t, nil)
		expectToken(t, s, "first")

		endpoint.respond = func(r *http.Request) (*http.Response, error) {
			select {
			case <-time.After(7 * time.Second):
				return grants("second", 100)(r)
			case <-r.Context().Done():
				return nil, r.Context().Err()
			}
		}
		time.Sleep(81 * time.Second)
		expectToken(t, s, "first")
		time.Sleep(3 * time.Second)
		expectToken(t, s, "second")
	})
}

// Without expires_in, only the claim has the end, and the clock of this machine may differ from the issuer's.
func TestTokenWithOnlyAClaimIsRenewedWithAWrongClock(t *testing.T) {
	for _, claim := range []time.Duration{-time.Hour, time.Hour} {
		synctest.Test(t, func(t *testing.T) {
			token := jwt(claim)
			endpoint := &memoryEndpoint{respond: grants(token, 0)}
			s := endpoint.source(t, nil)
			expectToken(t, s, token)

			endpoint.respond = grants("second", 0)
			time.Sleep(defaultTokenLifetime)
			expectToken(t, s, "second")
		})
	}
}

// Logins share one request, and a token that expires in a moment does not cut that request short.
func TestRenewalWaitsForASlowEndpoint(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		endpoint := &memoryEndpoint{respond: grants("first", 100)}
		s := endpoint.source(t, nil)
		expectToken(t, s, "first")

		var granted atomic.Int32
		endpoint.respond = func(r *http.Request) (*http.Response, error) {
			select {
			case <-time.After(10 * time.Second):
				granted.Add(1)
				return grants("second", 100)(r)
			case <-r.Context().Done():
				return nil, r.Context().Err()
			}
		}
		time.Sleep(100*time.Second - 100*time.Millisecond)
		var logins sync.WaitGroup
		for range 10 {
			logins.Go(func() { expectToken(t, s, "second") })
		}
		logins.Wait()
		if got := granted.Load(); got != 1 {
			t.Errorf("the logins got %d tokens, want one for all", got)
		}
	})
}

func TestRenewalRejectionIsFinal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		endpoint := &memoryEndpoint{respond: grants("first", 100)}
		s := endpoint.source(t, nil)
		expectToken(t, s, "first")

		rejects := responds(http.StatusUnauthorized, `{"error": "invalid_client"}`)
		endpoint.respond = rejects
		time.Sleep(81 * time.Second)
		expectNoToken(t, s, true, "invalid_client")

		endpoint.respond = responds(http.StatusServiceUnavailable, "")
		expectNoToken(t, s, false, "503")

		endpoint.respond = rejects
		time.Sleep(19 * time.Second)
		expectNoToken(t, s, true, "expired", "invalid_client")
	})
}

func TestRenewalTakesTheEarlierOfBothLifetimes(t *testing.T) {
	for name, c := range map[string]struct {
		claim     time.Duration
		expiresIn int
	}{
		"only the claim":         {100 * time.Second, 0},
		"earlier claim":          {100 * time.Second, 3600},
		"later claim":            {time.Hour, 100},
		"clock of machine ahead": {-time.Hour, 100},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				token := jwt(c.claim)
				endpoint := &memoryEndpoint{respond: grants(token, c.expiresIn)}
				s := endpoint.source(t, nil)
				expectToken(t, s, token)

				endpoint.respond = responds(http.StatusServiceUnavailable, "")
				time.Sleep(99 * time.Second)
				expectToken(t, s, token)
				time.Sleep(time.Second)
				expectNoToken(t, s, false, "expired", "503")
			})
		})
	}
}

func TestRenewalDoesNotKeepATokenOfUnknownLifetime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		endpoint := &memoryEndpoint{respond: grants("first", 0)}
		s := endpoint.source(t, nil)
		expectToken(t, s, "first")

		endpoint.respond = responds(http.StatusServiceUnavailable, "")
		expectToken(t, s, "first")
		time.Sleep(defaultTokenLifetime)
		expectNoToken(t, s, false, "503")
	})
}

func TestExpiredTokenOfTheEndpointIsNotSent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		token := jwt(time.Minute)
		repeating := (&memoryEndpoint{respond: grants(token, 0)}).source(t, nil)
		expectToken(t, repeating, token)

		time.Sleep(time.Minute)
		expectNoToken(t, repeating, false, "expired at 2000-01-01T00:01:00Z")
	})
}

// An issuer may allow for clocks that differ (RFC 7523, section 3).
func TestIssuerJudgesAnExpiredAssertion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const expiry = "the client assertion expired at 1999-12-31T23:59:00Z (the clock of this machine says 2000-01-01T00:00:00Z)"
		assertion := tokenFile(t, jwt(-time.Minute))
		endpoint := &memoryEndpoint{respond: responds(http.StatusUnauthorized, `{"error": "invalid_client"}`)}
		s := endpoint.source(t, assertion)
		expectNoToken(t, s, true, "invalid_client", expiry)

		endpoint.respond = func(*http.Request) (*http.Response, error) { return nil, io.EOF }
		expectNoToken(t, s, false, "EOF", expiry)

		endpoint.respond = grants("first", 100)
		expectToken(t, s, "first")
	})
}

// The assertion of a CI job can end long before the token that it was exchanged for.
func TestTokenOutlastsItsAssertion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		endpoint := &memoryEndpoint{respond: grants("first", 3600)}
		s := endpoint.source(t, tokenFile(t, jwt(5*time.Minute)))
		expectToken(t, s, "first")

		endpoint.respond = responds(http.StatusUnauthorized, `{"error": "invalid_client"}`)
		time.Sleep(59 * time.Minute)
		expectToken(t, s, "first")
		time.Sleep(time.Minute)
		expectNoToken(t, s, true, "invalid_client", "the client assertion expired at 2000-01-01T00:05:00Z")
	})
}

// slowly responds after a second.
func slowly(respond responder) responder {
	return func(r *http.Request) (*http.Response, error) {
		select {
		case <-time.After(time.Second):
			return respond(r)
		case <-r.Context().Done():
			return nil, r.Context().Err()
		}
	}
}

// together runs a login eight times at once.
func together(login func()) {
	var logins sync.WaitGroup
	for range 8 {
		logins.Go(login)
	}
	logins.Wait()
}

func TestLoginsShareOneRequestForAToken(t *testing.T) {
	for want, respond := range map[string]responder{
		"short-lived":    grants("short-lived", -1),
		"503":            responds(http.StatusServiceUnavailable, ""),
		"invalid_client": responds(http.StatusUnauthorized, `{"error": "invalid_client"}`),
	} {
		synctest.Test(t, func(t *testing.T) {
			endpoint := &memoryEndpoint{respond: slowly(respond)}
			s := endpoint.source(t, nil)
			for round := range int32(2) {
				together(func() {
					if token, err := logIn(t, s); !strings.Contains(fmt.Sprint(token, err), want) {
						t.Errorf("got %q, %v, want %s", token, err, want)
					}
				})
				each := int32(1)
				if want == "503" {
					each = 2
				}
				if got := endpoint.requests.Load(); got != each*(round+1) {
					t.Errorf("%s: %d requests in %d rounds of logins", want, got, round+1)
				}
			}
		})
	}
}

// A credential_process can return cached credentials that are already due for renewal.
func TestLoginsShareOneRequestForAWSCredentials(t *testing.T) {
	for _, failure := range []error{nil, syscall.ECONNREFUSED} {
		synctest.Test(t, func(t *testing.T) {
			var requests atomic.Int32
			provider := renewedAWS(aws.CredentialsProviderFunc(func(context.Context) (aws.Credentials, error) {
				requests.Add(1)
				time.Sleep(time.Second)
				return aws.Credentials{AccessKeyID: keyID, CanExpire: true, Expires: time.Now().Add(awsRenewalWindow - time.Minute)}, failure
			}))
			for round := range int32(2) {
				together(func() {
					if got, err := provider.Retrieve(t.Context()); !errors.Is(err, failure) || err == nil && got.AccessKeyID != keyID {
						t.Errorf("got the key %q and %v, want the error %v", got.AccessKeyID, err, failure)
					}
				})
				each := int32(1)
				if failure != nil {
					each = 2
				}
				if got := requests.Load(); got != each*(round+1) {
					t.Errorf("with the error %v: %d requests in %d rounds of logins", failure, got, round+1)
				}
			}
		})
	}
}

// The logins at several bootstrap servers wait for the first request, and one of them is enough.
func TestLoginsThatWaitOutlastOneTemporaryFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		endpoint := new(memoryEndpoint)
		endpoint.respond = slowly(func(r *http.Request) (*http.Response, error) {
			if endpoint.requests.Load() == 1 {
				return responds(http.StatusServiceUnavailable, "")(r)
			}
			return grants("second", 100)(r)
		})
		s := endpoint.source(t, nil)

		var failures atomic.Int32
		together(func() {
			if _, err := logIn(t, s); err != nil {
				failures.Add(1)
			}
		})
		if failures.Load() != 1 || endpoint.requests.Load() != 2 {
			t.Errorf("%d logins have failed after %d requests", failures.Load(), endpoint.requests.Load())
		}
	})
}

// The transport has words of its own for a closed connection and for a timeout.
func TestClientNamesTheExpiryOfAnAssertionWithoutAResponse(t *testing.T) {
	closes := func(*http.Request) (*http.Response, error) { return nil, io.EOF }
	for name, respond := range map[string]responder{"closed": closes, "slow": slowly(closes)} {
		broker, err := kfake.NewCluster(kfake.NumBrokers(1))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(broker.Close)
		broker.ControlKey(kmsg.SASLHandshake.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			broker.KeepControl()
			return r.ResponseKind(), nil, true
		})

		tokens := (&memoryEndpoint{respond: respond}).source(t, tokenFile(t, jwt(-time.Minute)))
		client := kafkaapi.NewClient(kafkaapi.Options{
			BootstrapServers: broker.ListenAddrs(), RequestTimeout: 500 * time.Millisecond,
			SASL: &kafkaapi.SASL{Mechanism: kafkaapi.MechanismOAuthBearer, Tokens: tokens},
		})
		t.Cleanup(func() { _ = client.Close() })

		if _, err := client.Cluster(t.Context()); !strings.Contains(fmt.Sprint(err), "the client assertion expired at") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestCancelledLoginDoesNotFailTheOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := (&memoryEndpoint{respond: slowly(grants("first", 100))}).source(t, nil)
		ctx, cancel := context.WithCancel(t.Context())
		var logins sync.WaitGroup
		logins.Go(func() {
			if _, err := s.Token(ctx); !errors.Is(err, context.Canceled) {
				t.Errorf("the cancelled login got %v", err)
			}
		})
		synctest.Wait()
		logins.Go(func() { together(func() { expectToken(t, s, "first") }) })
		synctest.Wait()

		cancel()
		logins.Wait()
	})
}

// awsIssuer issues credentials in three roles: STS, the endpoint of a container, and a credential_process.
type awsIssuer struct {
	url, file string
	state     atomic.Pointer[issuerState]
}

// issuerState has the access key to issue, or the code of an error if status is not 200.
type issuerState struct {
	status  int
	text    string
	expires string
}

func (s issuerState) json() string {
	if s.status != http.StatusOK {
		return fmt.Sprintf(`{"code": %q}`, s.text)
	}
	return fmt.Sprintf(`{"Version": 1, "AccessKeyId": %q, "SecretAccessKey": "canary", "Token": "s", "Expiration": %q}`, s.text, s.expires)
}

func startIssuer(t *testing.T) *awsIssuer {
	t.Helper()
	issuer := &awsIssuer{file: filepath.Join(t.TempDir(), "credentials.json")}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s := issuer.state.Load()
		w.Header().Set("Connection", "close") // an idle connection would stop the simulated time
		w.Header().Set("Content-Type", "application/json")
		action := r.FormValue("Action")
		w.WriteHeader(s.status)
		switch {
		case action == "":
			fmt.Fprint(w, s.json())
		case s.status != http.StatusOK:
			fmt.Fprintf(w, `<ErrorResponse><Error><Code>%s</Code></Error></ErrorResponse>`, s.text)
		default:
			fmt.Fprintf(w, `<%[1]sResponse><%[1]sResult><Credentials><AccessKeyId>%s</AccessKeyId><SecretAccessKey>canary</SecretAccessKey>`+
				`<SessionToken>s</SessionToken><Expiration>%s</Expiration></Credentials></%[1]sResult></%[1]sResponse>`, action, s.text, s.expires)
		}
	}))
	t.Cleanup(server.Close)
	issuer.url = server.URL
	t.Setenv("AWS_ENDPOINT_URL_STS", server.URL)
	return issuer
}

func (i *awsIssuer) set(t *testing.T, status int, text string, lifetime time.Duration) {
	t.Helper()
	s := issuerState{status, text, time.Now().Add(lifetime).UTC().Format(time.RFC3339)}
	i.state.Store(&s)
	writeFile(t, i.file, s.json())
}

func expectSigner(t *testing.T, s kafkaapi.TokenSource, key string) {
	t.Helper()
	token, err := logIn(t, s)
	if err != nil {
		t.Fatal(err)
	}
	if got := signed(t, token, "us-east-1", "canary").Get("X-Amz-Credential"); !strings.HasPrefix(got, key+"/") {
		t.Errorf("signed by %s, want %s", got, key)
	}
}

func TestRenewalOfAWSCredentials(t *testing.T) {
	const role = "arn:aws:iam::123456789012:role/kafka"
	for _, name := range []string{"role_arn", "role of a profile", "web identity", "container", "container of the chain", "role of a container", "process"} {
		t.Run(name, func(t *testing.T) {
			noAWS(t)
			issuer := startIssuer(t)
			m, reason := MSKIAM{Region: "us-east-1"}, "ExpiredToken"
			switch name {
			case "role_arn":
				m.AccessKey, m.SecretKey, m.RoleARN = keyID, secretKey, role
			case "role of a profile":
				writeFile(t, os.Getenv("AWS_CONFIG_FILE"), "[default]\nrole_arn = "+role+"\nsource_profile = job\n[profile job]\naws_access_key_id = job\naws_secret_access_key = canary\n")
			case "web identity":
				t.Setenv("AWS_ROLE_ARN", role)
				t.Setenv("AWS_WEB_IDENTITY_TOKEN_FILE", tokenFile(t, "pod").path)
			case "container":
				m.ContainerURI, m.ContainerToken = issuer.url, tokenFile(t, "pod")
			case "container of the chain":
				t.Setenv("AWS_CONTAINER_CREDENTIALS_FULL_URI", issuer.url)
			case "role of a container":
				m.ContainerURI, m.ContainerToken, m.RoleARN = issuer.url, tokenFile(t, "pod"), role
			case "process":
				writeFile(t, os.Getenv("AWS_CONFIG_FILE"), "[default]\ncredential_process = cat "+issuer.file+"\n")
				reason = "process"
			}

			synctest.Test(t, func(t *testing.T) {
				s, err := m.Source(t.Context())
				if err != nil {
					t.Fatal(err)
				}
				issuer.set(t, http.StatusOK, "stale", -time.Minute)
				expectNoToken(t, s, false, "the AWS credentials expired")
				issuer.set(t, http.StatusOK, "first", time.Hour)
				expectSigner(t, s, "first")

				time.Sleep(56 * time.Minute)
				issuer.set(t, http.StatusServiceUnavailable, "ServiceUnavailable", 0)
				expectSigner(t, s, "first")
				time.Sleep(2 * time.Minute)
				// The credentials of the job have ended, but those of the role are still valid.
				issuer.set(t, http.StatusForbidden, "ExpiredToken", 0)
				expectSigner(t, s, "first")

				time.Sleep(2 * time.Minute)
				expectNoToken(t, s, false, "the AWS credentials expired at 2000-01-01T01:00:00Z", reason)
				issuer.set(t, http.StatusOK, "second", time.Hour)
				expectSigner(t, s, "second")

				if name != "process" { // its errors have no code
					time.Sleep(56 * time.Minute)
					issuer.set(t, http.StatusForbidden, "AccessDenied", 0)
					expectNoToken(t, s, true, "AccessDenied")
				}
			})
		})
	}
}

// The SDK shortens the lifetime of an instance's credentials to one hour. Only a shorter one is their real end.
func TestRenewalOfAnInstanceRole(t *testing.T) {
	for lifetime, isKept := range map[time.Duration]bool{time.Hour: true, 30 * time.Minute: false} {
		synctest.Test(t, func(t *testing.T) {
			var outage error
			provider := renewedAWS(aws.CredentialsProviderFunc(func(context.Context) (aws.Credentials, error) {
				return aws.Credentials{Source: ec2rolecreds.ProviderName, CanExpire: true, Expires: time.Now().Add(lifetime)}, outage
			}))
			if _, err := provider.Retrieve(t.Context()); err != nil {
				t.Fatal(err)
			}

			outage = syscall.ECONNREFUSED
			time.Sleep(lifetime)
			if _, err := provider.Retrieve(t.Context()); (err == nil) != isKept {
				t.Errorf("after %s: %v", lifetime, err)
			}
		})
	}
}

// "aws login" renews credentials before their end only if the SDK's cache holds them.
func TestRenewalLeavesOnlyAWSLoginInTheCache(t *testing.T) {
	for origin, want := range map[string]int{logincreds.ProviderName: 1, "other": 2} {
		requests := 0
		cache := aws.NewCredentialsCache(aws.CredentialsProviderFunc(func(context.Context) (aws.Credentials, error) {
			requests++
			return aws.Credentials{AccessKeyID: keyID, SecretAccessKey: secretKey, Source: origin}, nil
		}))
		for range 2 {
			if _, err := awsLease(t.Context(), cache); err != nil {
				t.Fatal(err)
			}
		}
		if requests != want {
			t.Errorf("%s: %d requests, want %d", origin, requests, want)
		}
	}
}

// A test cannot make the machine sleep.
func TestRenewalIgnoresTheMonotonicClock(t *testing.T) {
	if now := wallClock(); strings.Contains(now.String(), "m=") {
		t.Errorf("%s has a monotonic reading", now)
	}
}
