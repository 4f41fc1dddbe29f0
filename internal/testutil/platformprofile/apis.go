// SPDX-License-Identifier: MPL-2.0

package platformprofile

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// lacks removes APIs.
func lacks(keys ...kmsg.Key) imitation {
	return lacksAPIs(func(key kmsg.Key) bool { return slices.Contains(keys, key) })
}

// lacksAPIsAfter removes all APIs that are newer than last. Such a platform is no Apache Kafka, so it also lacks
// LeaderAndIsr, by which a client knows brokers with ZooKeeper.
func lacksAPIsAfter(last kmsg.Key) imitation {
	return lacksAPIs(func(key kmsg.Key) bool { return key > last || key == kmsg.LeaderAndISR })
}

// lacksAPIs removes APIs from ApiVersions.
func lacksAPIs(lacking func(kmsg.Key) bool) imitation {
	return func(e *testbed.Exchange) {
		if lacking(kmsg.Key(e.Request.Key())) {
			e.IsNotOffered = true
		}

		testbed.OnResponse(e, func(response *kmsg.ApiVersionsResponse) {
			response.ApiKeys = slices.DeleteFunc(response.ApiKeys, func(api kmsg.ApiVersionsResponseApiKey) bool {
				return lacking(kmsg.Key(api.ApiKey))
			})
			// Features such as metadata.version exist only with KRaft.
			if lacking(kmsg.DescribeQuorum) {
				removeFeatures(response)
			}
		})
	}
}

// offersOnly offers no feature, and only the requests of a list. "3:0-5" stands for key 3 in versions 0 to 5.
func offersOnly(list string) imitation {
	offered := map[int16]kmsg.ApiVersionsResponseApiKey{}
	for entry := range strings.FieldsSeq(list) {
		var api kmsg.ApiVersionsResponseApiKey
		if _, err := fmt.Sscanf(entry, "%d:%d-%d", &api.ApiKey, &api.MinVersion, &api.MaxVersion); err != nil {
			panic(fmt.Sprintf("entry %q of a profile: %v", entry, err))
		}
		offered[api.ApiKey] = api
	}

	return func(e *testbed.Exchange) {
		api, ok := offered[e.Request.Key()]
		if version := e.Request.GetVersion(); !ok || version < api.MinVersion || version > api.MaxVersion {
			e.IsNotOffered = true
		}

		testbed.OnResponse(e, func(response *kmsg.ApiVersionsResponse) {
			var common []kmsg.ApiVersionsResponseApiKey
			for _, ofBroker := range response.ApiKeys {
				both, ok := offered[ofBroker.ApiKey]
				both.MinVersion, both.MaxVersion = max(both.MinVersion, ofBroker.MinVersion), min(both.MaxVersion, ofBroker.MaxVersion)
				if ok && both.MinVersion <= both.MaxVersion {
					common = append(common, both)
				}
			}
			response.ApiKeys = common
			removeFeatures(response)
		})
	}
}

func removeFeatures(response *kmsg.ApiVersionsResponse) {
	response.SupportedFeatures, response.FinalizedFeatures, response.FinalizedFeaturesEpoch = nil, nil, -1
}

// acceptsLogins accepts every SASL login that takes one message, such as PLAIN. The broker behind it needs none.
func acceptsLogins(e *testbed.Exchange) {
	switch request := e.Request.(type) {
	case *kmsg.SASLHandshakeRequest:
		e.Verdict = testbed.Answer(&kmsg.SASLHandshakeResponse{SupportedMechanisms: []string{request.Mechanism}})
	case *kmsg.SASLAuthenticateRequest:
		e.Verdict = testbed.Answer(&kmsg.SASLAuthenticateResponse{})
	}
}
