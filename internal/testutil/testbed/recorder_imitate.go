// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Imitate makes the brokers behave like another platform. Call it before clients connect, because
// they ask for the supported APIs only once. The record and [Recorder.Intercept] see requests as
// the client sent them, and [EditAnswer] sees responses as the platform would send them.
func (r *Recorder) Imitate(platform Platform) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.platform = platform
}

// imitation changes the request of an exchange, or its response.
type imitation func(*exchange)

// exchange is a request between the proxy and the broker.
type exchange struct {
	broker  int
	request kmsg.Request
	verdict Verdict
	edits   []func(kmsg.Response)
}

// onResponse edits the response of an exchange if it has the type R.
func onResponse[R kmsg.Response](e *exchange, edit func(R)) {
	e.edits = append(e.edits, func(response kmsg.Response) {
		if typed, ok := response.(R); ok {
			edit(typed)
		}
	})
}

// imitate returns the frame to forward and its verdict, after all behaviors of the platform.
func (r *Recorder) imitate(broker int, frame []byte, verdict Verdict) ([]byte, Verdict) {
	r.mu.Lock()
	behaviors := r.platform.behaviors
	r.mu.Unlock()
	if len(behaviors) == 0 || !verdict.forwards() {
		return frame, verdict
	}

	// Decode a copy, so that the record keeps the original.
	request, correlation, err := decodeRequest(frame)
	if err != nil {
		r.problem(err)
		return frame, CloseConnection()
	}
	e := &exchange{broker: broker, request: request.Body, verdict: verdict}
	for _, b := range behaviors {
		b.imitate(e)
	}

	if verdict.edit != nil {
		e.edits = append(e.edits, verdict.edit)
	}
	e.verdict.edit = func(response kmsg.Response) {
		for _, edit := range e.edits {
			edit(response)
		}
	}

	formatter := kmsg.NewRequestFormatter(kmsg.FormatterClientID(request.ClientID))
	withSize := formatter.AppendRequest(nil, e.request, int32(correlation))
	return withSize[4:], e.verdict
}

// lacks removes APIs.
func lacks(keys ...kmsg.Key) imitation {
	return lacksAPIs(func(key kmsg.Key) bool { return slices.Contains(keys, key) })
}

// lacksAPIsAfter removes all APIs that are newer than last.
func lacksAPIsAfter(last kmsg.Key) imitation {
	return lacksAPIs(func(key kmsg.Key) bool { return key > last })
}

// lacksAPIs removes APIs from ApiVersions, and closes the connection of a client that uses one anyway.
func lacksAPIs(lacking func(kmsg.Key) bool) imitation {
	return func(e *exchange) {
		if lacking(kmsg.Key(e.request.Key())) {
			e.verdict = CloseConnection()
		}

		onResponse(e, func(response *kmsg.ApiVersionsResponse) {
			response.ApiKeys = slices.DeleteFunc(response.ApiKeys, func(api kmsg.ApiVersionsResponseApiKey) bool {
				return lacking(kmsg.Key(api.ApiKey))
			})
			// Features such as metadata.version exist only with KRaft.
			if lacking(kmsg.DescribeQuorum) {
				response.SupportedFeatures, response.FinalizedFeatures, response.FinalizedFeaturesEpoch = nil, nil, -1
			}
		})
	}
}

// limitsVersion lowers the newest version of an API.
func limitsVersion(key kmsg.Key, newest int16) imitation {
	return func(e *exchange) {
		if e.request.Key() == key.Int16() && e.request.GetVersion() > newest {
			e.verdict = CloseConnection()
		}

		onResponse(e, func(response *kmsg.ApiVersionsResponse) {
			for i, api := range response.ApiKeys {
				if api.ApiKey == key.Int16() {
					response.ApiKeys[i].MaxVersion = min(api.MaxVersion, newest)
				}
			}
		})
	}
}
