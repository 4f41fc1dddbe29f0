// SPDX-License-Identifier: MPL-2.0

// Package fakebroker changes the responses of a kfake cluster. It does not import the provider, so
// the tests of every package can use it.
package fakebroker

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
)

// Edit changes a response to ApiVersions. It gets a new one for each request.
type Edit func(*kmsg.ApiVersionsResponse)

// Offer makes the cluster offer the requests of a Kafka release and no features, and then applies
// the edits. The cluster still responds to requests that it does not offer.
func Offer(cluster *kfake.Cluster, release *kversion.Versions, edits ...Edit) {
	cluster.ControlKey(int16(kmsg.ApiVersions), func(request kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()

		response := &kmsg.ApiVersionsResponse{Version: request.GetVersion()}
		release.EachMaxKeyVersion(func(key, newest int16) {
			response.ApiKeys = append(response.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: key, MaxVersion: newest})
		})
		for _, edit := range edits {
			edit(response)
		}
		return response, nil, true
	})
}

// Without returns an Edit that removes requests.
func Without(keys ...kmsg.Key) Edit {
	return func(response *kmsg.ApiVersionsResponse) {
		response.ApiKeys = slices.DeleteFunc(response.ApiKeys, func(offered kmsg.ApiVersionsResponseApiKey) bool {
			return slices.Contains(keys, kmsg.Key(offered.ApiKey))
		})
	}
}
