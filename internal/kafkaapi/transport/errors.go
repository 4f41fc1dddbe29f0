// SPDX-License-Identifier: MPL-2.0

package transport

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// Errors for errors.Is.
var (
	// ErrClosed is returned by calls after Close, and by those that Close interrupts.
	ErrClosed = errors.New("the Kafka client is closed")
	// ErrUnsupported: the cluster does not support the request (by ApiVersions, or UNSUPPORTED_VERSION
	// 35).
	ErrUnsupported = errors.New("not supported by this cluster")
	// ErrBrokerUnavailable: see BrokerError.
	ErrBrokerUnavailable = errors.New("broker not available")
	// ErrWrongCluster: the bootstrap servers belong to another cluster than Options.ClusterID.
	ErrWrongCluster = errors.New("wrong cluster")
	// ErrConnect: see ConnectError.
	ErrConnect = errors.New("cannot connect")
	// ErrSettings: a server responds at the bootstrap addresses, but does not accept the settings of the
	// provider: TLS, SASL, credentials or the cluster's id.
	ErrSettings = errors.New("settings do not fit the cluster")
	// ErrAuthentication: the credentials were rejected. The client then does not authenticate again for half
	// a minute, because repeated attempts can lock the account. For an exception, see keepExpiredToken.
	ErrAuthentication = errors.New("authentication failed")
)

// Errors of a connection.
var (
	// errNoResponse: the broker accepted the request and did not respond in time.
	errNoResponse = errors.New("no response in time")
	// errUndecodable: a response came that cannot be decoded. Another try would get the same.
	errUndecodable = errors.New("the response cannot be decoded")
	// errNotKafka: the server does not speak Kafka's protocol.
	errNotKafka = errors.New("the response is not one of Kafka's")
	// errNotRenewed: the session of a connection has ended. A new connection may be able to log in.
	errNotRenewed = errors.New("the session could not be renewed")
)

// clientError means that the client cannot read a response, although the broker is fine. Another try
// would end in the same way.
type clientError struct {
	text string
	// fix is the sentence with the remedy.
	fix string
}

func (e *clientError) Error() string { return e.text }

// tooLarge returns the error for a response of this length, which is above sarama's limit.
func tooLarge(length int32) error {
	const mebibyte = 1 << 20
	roundedUp := (int64(length) + mebibyte - 1) / mebibyte
	return &clientError{
		text: fmt.Sprintf("the response has %d MiB, and the limit is %d MiB", roundedUp, sarama.MaxResponseSize/mebibyte),
		fix:  "The limit is fixed in the provider's Kafka client (sarama). Report this error with the size of your cluster.",
	}
}

// panicked returns the error for a panic in the goroutine that reads responses.
func panicked(cause string) error {
	return &clientError{text: "panic while reading the response: " + cause, fix: "This is a bug in the provider. Report it."}
}

// idleError means that the broker had closed an idle connection, or that its session has ended.
// The broker itself is fine.
type idleError struct{ error }

func (e *idleError) Unwrap() error { return e.error }

// closedErrors are the errors of a connection that the other side closed. Windows has numbers of its own
// for them, WSAECONNABORTED and WSAECONNRESET, which Go does not match with ECONNABORTED and ECONNRESET.
var closedErrors = []error{
	io.EOF, io.ErrUnexpectedEOF, net.ErrClosed, syscall.ECONNRESET, syscall.EPIPE, syscall.ECONNABORTED, syscall.Errno(10053), syscall.Errno(10054),
}

// IsClosed reports whether the other side closed the connection.
func IsClosed(err error) bool {
	return slices.ContainsFunc(closedErrors, func(closed error) bool { return errors.Is(err, closed) })
}

// CodeName returns Kafka's name of an error code.
func CodeName(code int16) string {
	if known := kerr.TypedErrorForCode(code); known != nil && known.Code == code {
		return known.Message
	}
	return fmt.Sprintf("ERROR_CODE_%d", code)
}

// BrokerError means that a broker did not process a request. It matches ErrBrokerUnavailable.
type BrokerError struct {
	// Broker is the id. Address is host:port, empty if the broker is not live.
	Broker  int32
	Address string
	// Request is Kafka's name of the request: "DescribeConfigs".
	Request string
	// Timeout is set if the broker accepted the request and did not respond within this time.
	Timeout time.Duration
	// Live has the ids of the live brokers if Broker is not one of them.
	Live []int32
	Err  error
	// unreachable is the kind of the [Fault] if no connection could be opened. via is the address that
	// returned Address then, empty if Address is known to be right.
	unreachable, via string
	// forwarded is set if the broker passes the request on to the active controller.
	forwarded bool
	// fix is the sentence with the remedy.
	fix string
}

func (e *BrokerError) remedy() string {
	if len(e.Live) > 0 {
		return fmt.Sprintf("Start broker %d, or correct its id.", e.Broker)
	}
	return e.fix
}

func (e *BrokerError) Error() string {
	broker := fmt.Sprintf("broker %d", e.Broker)
	if e.Address != "" {
		broker += " at " + e.Address
	}
	switch {
	case e.forwarded:
		return fmt.Sprintf("%s did not answer %s within %s (it forwards this request to the controllers)", broker, e.Request, e.Timeout)
	case e.Timeout > 0:
		return fmt.Sprintf("%s did not answer %s within %s%s", broker, e.Request, e.Timeout, e.origin())
	case e.Err != nil:
		return fmt.Sprintf("%s: %s: %s", broker, e.Request, e.reason())
	case len(e.Live) == 0:
		return broker + " is not among the live brokers of the cluster"
	}
	ids := make([]string, 0, len(e.Live))
	for _, id := range e.Live {
		ids = append(ids, strconv.Itoa(int(id)))
	}
	return broker + " is not among the live brokers of the cluster, which are " + strings.Join(ids, ", ")
}

func (e *BrokerError) reason() string { return display.OneLine(e.Err.Error()) + e.origin() }

// origin says where an address comes from that the user may never have seen.
func (e *BrokerError) origin() string {
	if e.via == "" {
		return ""
	}
	return fmt.Sprintf(" (the broker advertises this address; the cluster was found through %s)", e.via)
}

// NotLive reports whether no request was sent, because the broker is not live.
func (e *BrokerError) NotLive() bool { return e.Timeout == 0 && e.Err == nil }

// Unwrap returns the error of the connection.
func (e *BrokerError) Unwrap() error { return e.Err }

// Is matches ErrBrokerUnavailable.
func (e *BrokerError) Is(target error) bool { return target == ErrBrokerUnavailable }

// LostError means that the response to a write did not come. The write may have been made.
type LostError struct{ *BrokerError }

func (e *LostError) Unwrap() error { return e.BrokerError }

// ConnectError means that the client cannot use the cluster. It matches ErrConnect, and Err.
type ConnectError struct {
	// Found has a sentence for each address. It shows no secret.
	Found []string
	// Err is why a server that answers cannot be used: ErrAuthentication, ErrWrongCluster or ErrSettings. It is
	// nil if none answers.
	Err error
	// kind and fix are those of the [Fault] that says most.
	kind, fix string
	// isRetried is set if the client soon tries the login again; see keepExpiredToken.
	isRetried bool
}

func (e *ConnectError) Error() string {
	return connectText(cmp.Or(e.kind, "connection failed"), strings.Join(e.Found, "; "))
}

func (e *ConnectError) remedy() string {
	switch {
	case errors.Is(e.Err, ErrAuthentication) && !e.isRetried:
		return strings.TrimSpace(e.fix + " The provider does not retry rejected credentials, because that can lock the account.")
	case errors.Is(e.Err, ErrWrongCluster):
		return strings.TrimSpace("Nothing was read or written. " + e.fix)
	}
	return cmp.Or(e.fix, "Correct "+settingServers+".")
}

// Unwrap returns Err.
func (e *ConnectError) Unwrap() error { return e.Err }

// Is matches ErrConnect, and ErrSettings if a server answers.
func (e *ConnectError) Is(target error) bool {
	return target == ErrConnect || target == ErrSettings && e.Err != nil
}

// connectPrefix begins the text of each ConnectError.
const connectPrefix = "cannot connect to Kafka: "

// connectText is the text of a ConnectError. The test of the guide "Troubleshooting" finds the kinds here.
func connectText(kind, found string) string {
	return connectPrefix + kind + ": " + display.OneLine(found)
}

// SplitConnectText splits the text of a ConnectError into the kind of problem and the detail. These errors are
// the same for all resources.
func SplitConnectText(text string) (kind, found string, ok bool) {
	if len(text) < len(connectPrefix) || !strings.EqualFold(text[:len(connectPrefix)], connectPrefix) {
		return "", "", false
	}
	return strings.Cut(text[len(connectPrefix):], ": ")
}

// Remedy returns the sentence that says how to correct a failed connection, empty for every other
// error.
func Remedy(err error) string {
	var failed interface{ remedy() string }
	if errors.As(err, &failed) {
		return failed.remedy()
	}
	return ""
}

// recentError returns an error again for some time.
type recentError struct {
	err  atomic.Pointer[ConnectError]
	kept countdown
}

func (r *recentError) note(err *ConnectError, keep time.Duration) {
	r.err.Store(err)
	r.kept.set(keep)
}

// recent returns the error while it is kept, nil otherwise.
func (r *recentError) recent() error {
	if r.kept.isRunning() {
		return r.err.Load()
	}
	return nil
}
