// SPDX-License-Identifier: MPL-2.0

package transport

import (
	"context"
	"errors"
	"net"
	"os"
	"syscall"
	"testing"
)

// failingDialer opens no connection.
type failingDialer struct{ err error }

func (d failingDialer) DialContext(context.Context, string, string) (net.Conn, error) {
	return nil, d.err
}

func dialError(errno syscall.Errno) error {
	return &net.OpError{Op: "dial", Err: os.NewSyscallError("connect", errno)}
}

func TestClusterThatIsDownMayHaveTheRightAddress(t *testing.T) {
	const check = "Check that the brokers are running and can be reached from here. If the address is wrong, correct bootstrap_servers."

	for name, c := range map[string]struct {
		err  error
		want string
	}{
		"refused":      {dialError(syscall.ECONNREFUSED), check},
		"no route":     {dialError(syscall.EHOSTUNREACH), check},
		"timed out":    {errNoResponse, check},
		"unknown host": {&net.OpError{Op: "dial", Err: &net.DNSError{IsNotFound: true}}, "Correct bootstrap_servers."},
	} {
		client := New(Options{Dialer: failingDialer{c.err}})
		_, _, err := client.dial(t.Context(), "kafka.invalid:9092")

		if got := client.remedy(client.faultOf("ApiVersions", err)); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestTokenEndpointThatIsDownIsNoBroker(t *testing.T) {
	client := New(Options{SASL: &SASL{Tokens: Token{}}})

	found, ok := errors.AsType[*Fault](client.explainToken(dialError(syscall.ECONNREFUSED)))
	if !ok || client.remedy(found) != "Correct sasl.oauthbearer.token_url." {
		t.Errorf("got %#v", found)
	}
}
