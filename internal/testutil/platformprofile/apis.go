// SPDX-License-Identifier: MPL-2.0

package platformprofile

import (
	"slices"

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

// lacksAPIs removes APIs from ApiVersions, and closes the connection of a client that uses one anyway.
func lacksAPIs(lacking func(kmsg.Key) bool) imitation {
	return func(e *testbed.Exchange) {
		if lacking(kmsg.Key(e.Request.Key())) {
			e.Verdict = testbed.CloseConnection()
		}

		testbed.OnResponse(e, func(response *kmsg.ApiVersionsResponse) {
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
	return func(e *testbed.Exchange) {
		if e.Request.Key() == key.Int16() && e.Request.GetVersion() > newest {
			e.Verdict = testbed.CloseConnection()
		}

		testbed.OnResponse(e, func(response *kmsg.ApiVersionsResponse) {
			for i, api := range response.ApiKeys {
				if api.ApiKey == key.Int16() {
					response.ApiKeys[i].MaxVersion = min(api.MaxVersion, newest)
				}
			}
		})
	}
}
