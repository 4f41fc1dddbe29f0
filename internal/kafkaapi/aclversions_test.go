// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
)

func TestACLNamesOfLaterVersions(t *testing.T) {
	for _, c := range []struct {
		kafka *kversion.Versions
		acl   ACL
		says  string
	}{
		{kversion.V3_2_0(), ACL{ResourceType: "User"}, "User needs Kafka 3.3"},
		{kversion.V3_3_0(), ACL{ResourceType: "User", Operation: "CreateTokens"}, "no error"},
		{kversion.V4_0_0(), ACL{Operation: "TwoPhaseCommit"}, "TwoPhaseCommit needs Kafka 4.1"},
		{kversion.V4_1_0(), ACL{Operation: "TwoPhaseCommit"}, "no error"},
	} {
		fake := newFake(t)
		fake.ControlKey(kmsg.ApiVersions.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
			fake.KeepControl()
			response := request.ResponseKind().(*kmsg.ApiVersionsResponse)
			c.kafka.EachMaxKeyVersion(func(key, newest int16) {
				response.ApiKeys = append(response.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: key, MaxVersion: newest})
			})
			return response, nil, true
		})

		client := plainClient(t, Options{BootstrapServers: fake.ListenAddrs()})
		if got := errText(client.CheckACLNames(testContext(t), c.acl)); !strings.Contains(got, c.says) {
			t.Errorf("%v: %s, want %s", c.acl, got, c.says)
		}
	}
}
