// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
)

func TestVersionsThatOverestimateTieredLogs(t *testing.T) {
	zooKeeper, kRaft := []kmsg.Key{kmsg.DescribeQuorum}, []kmsg.Key{kmsg.LeaderAndISR}

	for name, tt := range map[string]struct {
		version *kversion.Versions
		lacks   []kmsg.Key
		want    bool
	}{
		"3.8":              {kversion.V3_8_0(), zooKeeper, false},
		"3.8, KRaft":       {kversion.V3_8_0(), kRaft, false},
		"3.9":              {kversion.V3_9_0(), zooKeeper, true},
		"3.9, KRaft":       {kversion.V3_9_0(), kRaft, true},
		"4.1":              {kversion.V4_1_0(), kRaft, true},
		"not Apache Kafka": {kversion.V4_1_0(), slices.Concat(zooKeeper, kRaft), false},
	} {
		t.Run(name, func(t *testing.T) {
			tt.version.SetMaxKeyVersion(int16(kmsg.DescribeQuorum), 0) // kversion has it only for some versions
			var offered []kmsg.ApiVersionsResponseApiKey
			tt.version.EachMaxKeyVersion(func(key, newest int16) {
				if !slices.Contains(tt.lacks, kmsg.Key(key)) {
					offered = append(offered, kmsg.ApiVersionsResponseApiKey{ApiKey: key, MaxVersion: newest})
				}
			})

			c, fake := fakeClient(t, kfake.NumBrokers(1))
			fake.ControlKey(int16(kmsg.ApiVersions), func(request kmsg.Request) (kmsg.Response, error, bool) {
				fake.KeepControl()
				return &kmsg.ApiVersionsResponse{Version: request.GetVersion(), ApiKeys: offered}, nil, true
			})

			if _, err := c.Cluster(t.Context()); err != nil {
				t.Fatal(err)
			}
			if got := c.OverestimatesTieredLogs(); got != tt.want {
				t.Errorf("Got %t", got)
			}
		})
	}
}
