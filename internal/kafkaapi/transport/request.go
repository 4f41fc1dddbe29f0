// SPDX-License-Identifier: MPL-2.0

package transport

import (
	"context"
	"strings"
	"time"

	"github.com/IBM/sarama"
	"github.com/hashicorp/terraform-plugin-log/tflog"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Message is a request of Kafka's protocol, and the way to its response.
type Message[Response any] struct {
	// Key is the number of the request in the protocol.
	Key int16
	// MaxVersion is the newest version that Send can encode.
	MaxVersion int16
	// Forwarded is set if a KRaft broker passes the request on to the active controller.
	Forwarded bool
	// Send is called for each try.
	Send func(Call) (Response, error)
	// Throttle returns the pause that the broker asks for (KIP-219).
	Throttle func(Response) time.Duration
}

// Call is one try to send a message.
type Call struct {
	// Broker is connected and logged in.
	Broker *sarama.Broker
	// Version is the newest one that both sides know.
	Version int16
	// Timeout is for requests that tell the broker how long it may take. It is shorter than the
	// provider's, so that the broker's error arrives.
	Timeout time.Duration
	conn    *conn
}

// Offers reports whether the broker of the call supports a request.
func (c Call) Offers(key int16) bool {
	_, ok := c.conn.versions[key]
	return ok
}

// Milliseconds converts a time in a message.
func Milliseconds(n int32) time.Duration { return time.Duration(n) * time.Millisecond }

// Request is a message and how to send it.
type Request[Response any] struct {
	Message Message[Response]
	// MinVersion is the oldest version that can express the request.
	MinVersion int16
	// To says which brokers can process it.
	To Target
	// Entities is how many it is about, for the log.
	Entities int
	// Write is set if it changes something. If its response is lost, Send returns a *LostError and does
	// not repeat it.
	Write bool
	// Spread sends it to the broker with the fewest requests in progress.
	Spread bool
	// Local is set if the broker processes it itself, although it forwards other requests with this key.
	Local bool
	// Misdirected, if set, recognizes the response of a broker that cannot process the request. If another broker was
	// silent before, Send returns that failure instead, because it is the reason.
	Misdirected func(Response) bool
}

// Target says which brokers can process a request. The zero value stands for any broker.
type Target struct {
	controller, onlyOne bool
	id                  int32
}

// ToController is for requests that only the controller can process. With KRaft, any broker forwards
// them.
var ToController = Target{controller: true}

// ToBroker is for requests that only this broker can process.
func ToBroker(id int32) Target { return Target{onlyOne: true, id: id} }

// BrokerID returns the id of the only broker that can process the request, if there is only one.
func (t Target) BrokerID() (id int32, ok bool) { return t.id, t.onlyOne }

// kafkaNames replaces the parts of names that kmsg writes in its own way.
var kafkaNames = strings.NewReplacer("ACL", "Acl", "SCRAM", "Scram", "PartitionAssignments", "PartitionReassignments")

// nameOf returns Kafka's name of a request, such as "DescribeAcls".
func nameOf(key int16) string { return kafkaNames.Replace(kmsg.NameForKey(key)) }

// TextOf returns a text in a message, which is empty if the message has none.
func TextOf(text *string) string {
	if text == nil {
		return ""
	}
	return *text
}

// logRequest logs a request over a connection, nil if none could be opened. It never logs values of
// configs.
func logRequest(ctx context.Context, b Broker, cn *conn, request string, entities int, start time.Time, err error) {
	fields := map[string]any{
		"broker": b.ID, "address": b.Address, "request": request, "entities": entities,
		"duration_ms": time.Since(start).Milliseconds(), "sent_bytes": 0, "received_bytes": 0,
	}
	if cn != nil {
		fields["sent_bytes"], fields["received_bytes"] = cn.socket.sent, cn.socket.received
	}
	if err != nil {
		fields["error"] = err.Error()
	}
	tflog.Debug(ctx, "Kafka request", fields)
}
