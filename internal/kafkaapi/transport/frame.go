// SPDX-License-Identifier: MPL-2.0

package transport

import (
	"encoding/binary"
	"io"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Frame returns the message for a request that sarama cannot express. It goes over sarama's connection,
// from which sarama reads only while it waits for a response of its own.
func Frame[Response kmsg.Response](request kmsg.Request) Message[Response] {
	return Message[Response]{
		Key:        request.Key(),
		MaxVersion: request.MaxVersion(),
		Send: func(call Call) (Response, error) {
			request.SetVersion(call.Version)
			if timed, ok := request.(kmsg.SetTimeoutRequest); ok {
				timed.SetTimeout(int32(call.Timeout.Milliseconds()))
			}

			response, _ := request.ResponseKind().(Response)
			body, err := call.conn.exchange(request)
			if err != nil {
				return response, err
			}
			return response, decodeFrame(body, response)
		},
		Throttle: func(response Response) time.Duration {
			throttled, ok := kmsg.Response(response).(kmsg.ThrottleResponse)
			if !ok {
				return 0
			}
			milliseconds, _ := throttled.Throttle()
			return Milliseconds(milliseconds)
		},
	}
}

// frameID is the correlation id of frames. Sarama counts its own from 0.
const frameID = 1 << 30

// exchange sends a frame and returns the response without its length and correlation id.
func (cn *conn) exchange(request kmsg.Request) ([]byte, error) {
	if cn.login != nil {
		// Sarama renews a session (KIP-368) only before a request of its own.
		if _, err := cn.askVersions(oldestOffered(cn.versions)); err != nil {
			return nil, err
		}
	}

	formatter := kmsg.NewRequestFormatter(kmsg.FormatterClientID(cn.client.opts.ClientID))
	if _, err := cn.socket.Write(formatter.AppendRequest(nil, request, frameID)); err != nil {
		return nil, err
	}

	var header [8]byte // the socket checks it
	if _, err := io.ReadFull(&cn.socket, header[:]); err != nil {
		return nil, err
	}
	body := make([]byte, binary.BigEndian.Uint32(header[:])-4)
	_, err := io.ReadFull(&cn.socket, body)
	return body, err
}

func decodeFrame(body []byte, response kmsg.Response) error {
	if response.IsFlexible() {
		// The header ends with the number of tagged fields, which is 0 in all versions of Kafka so far.
		if body[0] != 0 {
			return errUndecodable
		}
		body = body[1:]
	}
	if response.ReadFrom(body) != nil {
		return errUndecodable
	}
	return nil
}
