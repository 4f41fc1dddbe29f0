// SPDX-License-Identifier: MPL-2.0

package transport

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// Settings that correct several kinds of failed connections, by their attributes of the provider.
const (
	settingServers    = "bootstrap_servers"
	settingClusterID  = "cluster_id"
	settingTimeout    = "request_timeout"
	settingCA         = "tls.ca_certificate"
	settingClientCert = "tls.client_certificate"
	settingMechanism  = "sasl.mechanism"
)

// checkBrokers is the remedy for an address at which nothing accepts a connection.
const checkBrokers = "Check that the brokers are running and can be reached from here. If the address is wrong, correct {}."

// Fault is why a connection could not be used, with the one setting that corrects it. Dialers and
// token sources may return one.
type Fault struct {
	// Kind is the problem in a few words that people search for: "certificate not trusted".
	Kind string
	// Found is the detail, without the address. It shows no secret.
	Found string
	// Setting is the attribute or the environment variable that corrects it, empty if none does.
	Setting string
	// Fix is the sentence with the remedy. {} stands for the setting. Default: "Correct {}."
	Fix string
	// Err is the error of the connection to the broker. It is nil if a dialer did not reach the broker.
	Err error

	// isOfOneListener says that no setting of the provider is wrong, so other brokers may accept the connection.
	isOfOneListener bool
}

func (f *Fault) Error() string { return display.OneLine(f.Found) }

// Unwrap returns the error that the fault explains.
func (f *Fault) Unwrap() error { return f.Err }

func fault(kind string, err error, format string, args ...any) *Fault {
	return &Fault{Kind: kind, Found: fmt.Sprintf(format, args...), Setting: settingServers, Err: err}
}

// isOfServer reports whether a server answered and does not accept a setting of the provider.
func (f *Fault) isOfServer() bool {
	return f.Setting != settingServers && f.Err != nil && !f.isOfOneListener
}

// fix sets the setting and the remedy; see [Fault].
func (f *Fault) fix(setting, fix string) *Fault {
	f.Setting, f.Fix = setting, fix
	return f
}

// remedy returns the sentence that says how to correct a fault, with the setting as the user knows
// it.
func (c *Client) remedy(f *Fault) string {
	if f.Setting == "" {
		return f.Fix
	}
	return strings.ReplaceAll(cmp.Or(f.Fix, "Correct {}."), "{}", c.opts.SettingName(f.Setting))
}

// explainFirstRequest explains why a new connection could not be used. With TLS 1.3, the handshake
// ends for the client before the broker checks its certificate.
func (c *Client) explainFirstRequest(ctx context.Context, address string, h *handshakeInfo, err error) error {
	if ctx.Err() != nil {
		return err
	}
	if rejected := explainClientCertificate(h, err); rejected != nil {
		return rejected
	}
	if c.opts.TLS != nil || !errors.Is(err, errNotKafka) && !IsClosed(err) {
		return err
	}
	if cert := c.probeTLS(ctx, address); cert != nil {
		return fault("TLS required", err, "the listener requires TLS (%s), but TLS is off", certificateNames(cert)).fix("tls = {}", "Set {}.")
	}
	return err
}

// explainDescribeCluster explains an error of the first request after a connection was opened.
func (c *Client) explainDescribeCluster(ctx context.Context, address string, err error) error {
	if IsClosed(err) && c.opts.SASL == nil && ctx.Err() == nil {
		if supported := c.probeSASL(ctx, address); len(supported) > 0 {
			return fault("authentication required", err, "the listener requires SASL authentication (%s), but SASL is off", strings.Join(supported, ", ")).
				fix(settingMechanism, "Set {} to one of these mechanisms, with its credentials.")
		}
		return errors.New("the broker answered ApiVersions and then closed the connection")
	}
	if errors.Is(err, ErrUnsupported) {
		return errors.New("the broker supports neither DescribeCluster nor Metadata in a version that the provider knows")
	}
	return err
}

// brokerError returns the error of a request that a broker failed to process. Other brokers are
// preferred for some time.
func (c *Client) brokerError(b Broker, request string, connected bool, err error) *BrokerError {
	if _, idle := errors.AsType[*idleError](err); !idle {
		c.pool(b.Address).avoided.set(avoidTime)
		c.MarkOutdated()
	}
	// The idle connections are most likely broken too.
	c.discardIdle(b.Address)
	found := c.faultOf(request, err)
	failed := &BrokerError{Broker: b.ID, Address: b.Address, Request: request, Err: found, fix: fmt.Sprintf("Start broker %d again if it is down.", b.ID)}
	if errors.Is(err, errNoResponse) {
		failed.Timeout = c.opts.RequestTimeout
		failed.fix = fmt.Sprintf("Check broker %d. If it is only slow, raise %s.", b.ID, c.opts.SettingName(settingTimeout))
	}
	if own, ok := errors.AsType[*clientError](err); ok {
		failed.fix = own.fix
		return failed
	}
	if !connected {
		failed.unreachable, failed.via = found.Kind, c.foundThrough(b)
		if found.Setting != settingServers {
			failed.fix = c.remedy(found)
		} else if failed.via != "" {
			failed.fix = fmt.Sprintf("Correct advertised.listeners of broker %d, or make this address reachable from here.", b.ID)
		}
	}
	return failed
}

// foundThrough returns the bootstrap address that led to the broker's advertised address, empty if that
// address is known to be right.
func (c *Client) foundThrough(b Broker) string {
	if c.pool(b.Address).reached.Load() || slices.Contains(c.opts.BootstrapServers, b.Address) {
		return ""
	}
	if known, _ := c.known.Last(); slices.Contains(c.opts.BootstrapServers, known.via) {
		return known.via
	}
	return strings.Join(c.opts.BootstrapServers, ", ")
}

// faultOf explains a transport error.
func (c *Client) faultOf(request string, err error) *Fault {
	var dns *net.DNSError
	var op *net.OpError
	var found *Fault
	var own *clientError
	switch {
	case errors.As(err, &found):
		return found
	case errors.As(err, &own):
		return fault("connection failed", err, "%s", own).fix(settingServers, own.fix)
	case errors.Is(err, errNoResponse):
		return fault("timed out", err, "no answer to %s within %s", request, c.opts.RequestTimeout)
	case errors.As(err, &dns) && dns.IsNotFound:
		return fault("no such host", err, "no such host %q", dns.Name)
	case errors.As(err, &dns):
		return fault("lookup failed", err, "lookup of host %q failed: %s", dns.Name, dns.Err)
	case errors.Is(err, errNotKafka):
		return fault("not a Kafka broker", err, "the server at this address is not a Kafka broker")
	case errors.As(err, &op) && op.Op == "dial":
		// People search for the message of the operating system, such as "connection refused", and not for the
		// system call in front of it.
		reason := op.Err
		if call, ok := errors.AsType[*os.SyscallError](reason); ok {
			reason = call.Err
		}
		return fault(reason.Error(), err, "%s", reason).fix(settingServers, checkBrokers)
	case IsClosed(err):
		return fault("connection closed", err, "the connection was closed before %s was answered", request)
	default:
		return fault("connection failed", err, "%s", err.Error())
	}
}

// maxProbe is the timeout for finding out why a connection failed.
const maxProbe = 5 * time.Second

// probePlain reports whether a Kafka broker answers without TLS.
func (c *Client) probePlain(ctx context.Context, address string) bool {
	ctx, cancel := context.WithTimeout(ctx, maxProbe)
	defer cancel()
	stream, err := c.opts.Dialer.DialContext(ctx, "tcp", address)
	if err != nil {
		return false
	}
	cn := c.newConn(address, stream)
	defer cn.close()
	return cn.start(ctx, nil) == nil
}

// probeSASL returns the mechanisms that the listener supports, none if it does not use SASL.
func (c *Client) probeSASL(ctx context.Context, address string) []string {
	ctx, cancel := context.WithTimeout(ctx, maxProbe)
	defer cancel()
	stream, _, err := c.dial(ctx, address)
	if err != nil {
		return nil
	}
	cn := c.newConn(address, stream)
	defer cn.close()
	if cn.start(ctx, nil) != nil {
		return nil
	}
	// The broker rejects a handshake without a mechanism with a list of those that it supports.
	// Sarama sends a handshake only in a login, and drops that list.
	response, err := cn.roundTrip(ctx, Frame[*kmsg.SASLHandshakeResponse](kmsg.NewPtrSASLHandshakeRequest()), 0)
	if err != nil {
		return nil
	}
	slices.Sort(response.SupportedMechanisms) // brokers return them in random order
	return response.SupportedMechanisms
}
