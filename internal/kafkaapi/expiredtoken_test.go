// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"encoding/base64"
	"errors"
	"io"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

var expiredToken = "e30." + base64.RawURLEncoding.EncodeToString([]byte(`{"sub": "terraform", "exp": 1}`)) + ".canary"

// fakeWithTokens starts a broker that passes each token to authenticate, and closes the connection if that
// returns an error.
func fakeWithTokens(t *testing.T, authenticate func() error) *kfake.Cluster {
	t.Helper()
	fake := newFake(t, kfake.NumBrokers(1))
	fake.ControlKey(kmsg.SASLHandshake.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		return r.ResponseKind(), nil, true
	})
	fake.ControlKey(kmsg.SASLAuthenticate.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		return r.ResponseKind(), authenticate(), true
	})
	return fake
}

// A closed connection is no rejection, so the login is repeated.
func TestClosedConnectionNamesTheExpiryOfTheToken(t *testing.T) {
	for name, at := range map[string]kmsg.Key{"in the login": kmsg.SASLAuthenticate, "after the login": kmsg.ApiVersions, "later": kmsg.DescribeCluster} {
		t.Run(name, func(t *testing.T) {
			var logins atomic.Int32
			var inSession atomic.Bool
			fake := fakeWithTokens(t, func() error {
				logins.Add(1)
				if at == kmsg.SASLAuthenticate {
					return io.EOF
				}
				inSession.Store(true)
				return nil
			})
			fake.ControlKey(at.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
				fake.KeepControl()
				return nil, io.EOF, inSession.Swap(false)
			})
			sasl := bearer(expiredToken)
			sasl.TokenFix = "Sign in again."

			_, err := newTestClient(t, Options{BootstrapServers: fake.ListenAddrs(), SASL: sasl}).Cluster(testContext(t))
			const want = "; the token expired at 1970-01-01T00:00:01Z, while the clock of this machine says 2"
			if got := errText(err); !strings.Contains(got, want) || strings.Contains(got, "canary") || Remedy(err) != sasl.TokenFix {
				t.Errorf("got %s, with the remedy %q", got, Remedy(err))
			}
			if errors.Is(err, ErrSettings) || logins.Load() < 2 {
				t.Errorf("%d logins, and then %v", logins.Load(), err)
			}
		})
	}
}

// oneToken is a source whose issuer fails after the first token.
type oneToken struct{ isIssued atomic.Bool }

func (s *oneToken) Token(context.Context) (Token, error) {
	if s.isIssued.Swap(true) {
		return Token{}, io.EOF
	}
	return Token{Value: expiredToken}, nil
}

// With the defaults of Kafka 3.2, a session outlasts its token.
func TestPrincipalIsKnownAfterItsTokenHasExpired(t *testing.T) {
	for name, source := range map[string]TokenSource{"fixed": Token{Value: expiredToken}, "not renewed": &oneToken{}} {
		t.Run(name, func(t *testing.T) {
			fake := fakeWithTokens(t, func() error { return nil })
			sasl := &SASL{Mechanism: MechanismOAuthBearer, Tokens: source}
			client := newTestClient(t, Options{BootstrapServers: fake.ListenAddrs(), SASL: sasl, RequestTimeout: 5 * time.Second})
			if _, err := client.Cluster(testContext(t)); err != nil {
				t.Fatal(err)
			}

			if names := client.Identity(testContext(t)).Names; !slices.Contains(names, "terraform") {
				t.Errorf("the names are %q", names)
			}
		})
	}
}
