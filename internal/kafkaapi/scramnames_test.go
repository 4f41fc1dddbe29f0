// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"errors"
	"maps"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"unicode/utf8"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

// scramBroker describes credentials as Kafka with ZooKeeper does.
type scramBroker struct {
	// users have a credential of SCRAM-SHA-512 with these iterations.
	users map[string]int32
	// encodes: the list of all users has the defect KAFKA-15243.
	encodes bool
	// errors has the error of a user. For nil, the response lacks the user.
	errors   map[string]*kerr.Error
	requests atomic.Int32
}

// sanitized returns a name as Kafka stores it in ZooKeeper.
func sanitized(user string) string {
	return strings.NewReplacer("+", "%20", "~", "%7E").Replace(url.QueryEscape(user))
}

func sha512Of(user string) ScramCredential {
	return ScramCredential{User: user, Mechanism: MechanismScramSHA512}
}

func (b *scramBroker) client(t *testing.T) *Client {
	t.Helper()
	c, fake := fakeClient(t, kfake.NumBrokers(1))
	fake.ControlKey(int16(kmsg.DescribeUserSCRAMCredentials), func(request kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		b.requests.Add(1)
		return b.describe(request.(*kmsg.DescribeUserSCRAMCredentialsRequest)), nil, true
	})
	return c
}

func (b *scramBroker) describe(request *kmsg.DescribeUserSCRAMCredentialsRequest) kmsg.Response {
	users := convert(request.Users, func(u kmsg.DescribeUserSCRAMCredentialsRequestUser) string { return u.Name })
	isList := len(users) == 0
	if isList {
		users = slices.Sorted(maps.Keys(b.users))
	}

	response := &kmsg.DescribeUserSCRAMCredentialsResponse{Version: request.Version}
	for i, user := range users {
		result := kmsg.DescribeUserSCRAMCredentialsResponseResult{User: user}
		if isList && b.encodes {
			result.User = sanitized(user)
		}
		failure, fails := b.errors[user]
		switch {
		case fails && failure == nil && !isList, !utf8.ValidString(user):
			continue
		case failure != nil:
			result.ErrorCode = failure.Code
		case slices.Contains(slices.Concat(users[:i], users[i+1:]), user):
			result.ErrorCode = kerr.DuplicateResource.Code
		case user == "." || user == "..": // no path in ZooKeeper
			result.ErrorCode = kerr.UnknownServerError.Code
		case b.users[user] == 0:
			result.ErrorCode = kerr.ResourceNotFound.Code
		default:
			result.CredentialInfos = []kmsg.DescribeUserSCRAMCredentialsResponseResultCredentialInfo{{Mechanism: 2, Iterations: b.users[user]}}
		}
		response.Results = append(response.Results, result)
	}
	return response
}

func TestCredentialsHaveTheirRealNames(t *testing.T) {
	for name, tt := range map[string]struct {
		users []string
		// requests is their number on a broker without the defect.
		requests int32
	}{
		"plain names":                   {[]string{"alice", "a.b_c-d"}, 1},
		"names that Kafka encodes":      {[]string{"alice", "a@b", "*", "a b", "a+b", "a~b", "a/b", "jürgen", "CN=a,O=b", "<default>"}, 1},
		"no valid encoding":             {[]string{"100%", "50%off", "%4"}, 1},
		"the encoding of no valid name": {[]string{"a%FFb", "%2E", "%2e%2e"}, 1},
		"only the encoded name":         {[]string{"a%40b"}, 2},
		"both names":                    {[]string{"a@b", "a%40b"}, 2},
		"a chain of names":              {[]string{"a@b", "a%40b", "a%2540b", "a%252540b"}, 2},
		"two encodings of one name":     {[]string{"a%2Fb", "a%2fb"}, 2},
		"a plus is no space":            {[]string{"a+b%40c", "a b@c"}, 2},
	} {
		for kind, encodes := range map[string]bool{"defect": true, "no defect": false} {
			t.Run(name+"/"+kind, func(t *testing.T) {
				broker, want := &scramBroker{users: map[string]int32{}, encodes: encodes}, map[ScramCredential]int32{}
				for i, user := range tt.users {
					broker.users[user], want[sha512Of(user)] = int32(4096+i), int32(4096+i)
				}
				c := broker.client(t)

				if got, err := c.AllScramCredentials(t.Context()); err != nil || !maps.Equal(got, want) {
					t.Errorf("Got %v, %v, want %v", got, err, want)
				}
				for credential, iterations := range want {
					if got := scramIterations(t, c, credential); got != iterations {
						t.Errorf("Got %d iterations for %s, want %d", got, credential, iterations)
					}
				}
				if n := broker.requests.Load(); n > 2 || !encodes && n != tt.requests {
					t.Errorf("%d requests", n)
				}
			})
		}
	}
}

func TestAnEncodedNameIsNoUser(t *testing.T) {
	c := (&scramBroker{users: map[string]int32{"a@b": 4096}, encodes: true}).client(t)
	if got := scramIterations(t, c, sha512Of("a%40b")); got != 0 {
		t.Errorf("A user that does not exist has %d iterations", got)
	}
}

func TestAnErrorForOneUserIsNoAbsence(t *testing.T) {
	for name, tt := range map[string]struct {
		user    string
		failure *kerr.Error
		want    string
	}{
		"in the list":    {"bob", kerr.UnknownServerError, "UNKNOWN_SERVER_ERROR"},
		"by name":        {"a@b", kerr.UnknownServerError, "UNKNOWN_SERVER_ERROR"},
		"with no result": {"a@b", nil, "not in the response"},
	} {
		t.Run(name, func(t *testing.T) {
			users := map[string]int32{"alice": 4096, "bob": 4096, "a@b": 4096, "c@d": 4096}
			c := (&scramBroker{users: users, encodes: true, errors: map[string]*kerr.Error{tt.user: tt.failure}}).client(t)

			_, ofUser := c.ScramIterations(t.Context(), sha512Of(tt.user))
			_, ofAll := c.AllScramCredentials(t.Context())
			for _, err := range []error{ofUser, ofAll} {
				if text := errText(err); !strings.Contains(text, tt.want) || !strings.Contains(text, `user "`+tt.user+`"`) {
					t.Errorf("Got %v, want %s with the user", err, tt.want)
				}
			}
			for _, other := range []string{"alice", "c@d"} {
				if got := scramIterations(t, c, sha512Of(other)); got != 4096 {
					t.Errorf("The user %q has %d iterations", other, got)
				}
			}
		})
	}
}

func TestConfirmationOfACredentialWithoutAResult(t *testing.T) {
	c := (&scramBroker{errors: map[string]*kerr.Error{"failing": kerr.UnknownServerError, "ignored": nil}}).client(t)

	failing := scramWrite{ScramCredential: sha512Of("failing"), iterations: 4096}
	if _, err := c.readWrittenScram(t.Context(), transport.Target{}, []scramWrite{failing}); !errors.As(err, new(*Error)) {
		t.Errorf("Got %v, want the error of the user", err)
	}

	// A failed read would let the write pass.
	ignored := scramWrite{ScramCredential: sha512Of("ignored"), iterations: 4096}
	if isShown, err := c.readWrittenScram(t.Context(), transport.Target{}, []scramWrite{ignored}); err != nil || isShown(ignored) {
		t.Errorf("A credential that the response lacks counts as written: %v", err)
	}
}
