// SPDX-License-Identifier: MPL-2.0

package transport

import (
	"encoding/base64"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestDescribeToken(t *testing.T) {
	jwt := func(payload string) string {
		return "eyJhbGciOiJub25lIn0." + base64.RawURLEncoding.EncodeToString([]byte(payload)) + ".c2ln"
	}
	for token, want := range map[string]string{
		"opaque": "", "a.b.c": "", jwt("no JSON"): "", jwt(`{"exp":"soon"}`): "",
		jwt(`{}`):                            `it is of issuer "" for audience nobody`,
		jwt(`{"iss":"i","aud":["a","b"]}`):   `it is of issuer "i" for audience ["a","b"]`,
		jwt(`{"iss":"i","aud":"a","exp":1}`): `it is of issuer "i" for audience "a", and expired at 1970-01-01T00:00:01Z, while the clock of this machine says TIME`,
	} {
		got := describeToken(token)
		if i := strings.LastIndex(got, "says "); i >= 0 {
			got = got[:i] + "says TIME"
		}
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestOnlyAnExpiredTokenOfAFileIsTriedAgainSoon(t *testing.T) {
	jwt := func(claims string) string {
		return "e30." + base64.RawURLEncoding.EncodeToString([]byte(claims)) + ".canary"
	}
	file := &SASL{Tokens: Token{}, HasTokenFile: true}

	for name, c := range map[string]struct {
		login  *login
		isSoon bool
	}{
		"expired":          {&login{SASL: file, token: jwt(`{"exp": 1}`)}, true},
		"valid":            {&login{SASL: file, token: jwt(`{"exp": 99999999999}`)}, false},
		"without an end":   {&login{SASL: file, token: jwt(`{}`)}, false},
		"opaque":           {&login{SASL: file, token: "canary"}, false},
		"expired, no file": {&login{SASL: &SASL{Tokens: Token{}}, token: jwt(`{"exp": 1}`)}, false},
		"password":         {&login{SASL: &SASL{Password: "canary"}}, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			client := New(Options{SASL: c.login.SASL})
			err := client.finalRejection(&conn{login: c.login}, c.login.rejected("no"))

			left := client.rejected.kept.left()
			if !errors.Is(client.rejected.recent(), err) || c.isSoon && left > 2*time.Second || !c.isSoon && left != 30*time.Second {
				t.Errorf("%s: %v is kept for %s", name, err, left)
			}
			if remedy := Remedy(err); strings.Contains(remedy, "does not retry") == c.isSoon {
				t.Errorf("%s is kept for %s, and its remedy is %q", name, left, remedy)
			}
		})
	}
}
