// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Platform is a managed service or another broker. Package platformprofile has the known ones.
type Platform interface {
	// Imitate changes the request of an exchange, or its response.
	Imitate(*Exchange)
}

// Imitate makes the brokers behave like another platform. Call it before clients connect, because
// they ask for the supported APIs only once. The record and [Recorder.Intercept] see requests as
// the client sent them, and [EditAnswer] sees responses as the platform would send them.
func (r *Recorder) Imitate(platform Platform) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.platform = platform
}

// Exchange is a request between the proxy and the broker.
type Exchange struct {
	Broker  int
	Request kmsg.Request
	Verdict Verdict
	// IsNotOffered says that the platform lacks the request or its version. That closes the connection and fails
	// the test, even if the client recovers.
	IsNotOffered bool
	edits        []func(kmsg.Response)
}

// OnResponse edits the response of an exchange if it has the type R.
func OnResponse[R kmsg.Response](e *Exchange, edit func(R)) {
	e.edits = append(e.edits, func(response kmsg.Response) {
		if typed, ok := response.(R); ok {
			edit(typed)
		}
	})
}

// imitate returns the frame to forward and its verdict after the changes of the platform.
func (r *Recorder) imitate(broker int, frame []byte, verdict Verdict) ([]byte, Verdict) {
	r.mu.Lock()
	platform := r.platform
	r.mu.Unlock()
	if platform == nil || !verdict.forwards() {
		return frame, verdict
	}

	// Decode a copy, so that the record keeps the original.
	request, correlation, err := decodeRequest(frame)
	if err != nil {
		r.problem(err)
		return frame, CloseConnection()
	}
	e := &Exchange{Broker: broker, Request: request.Body, Verdict: verdict}
	platform.Imitate(e)
	if e.IsNotOffered {
		r.problem(fmt.Errorf("the platform does not offer version %d of %s", request.Version, kmsg.NameForKey(request.Key)))
		return frame, CloseConnection()
	}

	if verdict.edit != nil {
		e.edits = append(e.edits, verdict.edit)
	}
	e.Verdict.edit = func(response kmsg.Response) {
		for _, edit := range e.edits {
			edit(response)
		}
	}

	formatter := kmsg.NewRequestFormatter(kmsg.FormatterClientID(request.ClientID))
	withSize := formatter.AppendRequest(nil, e.Request, int32(correlation))
	return withSize[4:], e.Verdict
}
