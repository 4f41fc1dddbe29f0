// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"strings"
	"testing"
)

func TestNewPartitionNeedsALiveBroker(t *testing.T) {
	brokers := []Broker{{ID: 1}, {ID: 2, Fenced: true}}
	for _, c := range []struct {
		replicas []int32
		complete bool
		says     string
	}{
		{[]int32{11}, false, "Partition 1 has the replicas [11]"},
		{[]int32{2}, true, "Partition 1 has the replicas [2]"},
		{[]int32{11, 1}, false, "no error"},
		{[]int32{11}, true, "no error"},
	} {
		if got := errText(leaderless([][]int32{{1}, c.replicas}, brokers, c.complete)); !strings.Contains(got, c.says) {
			t.Errorf("%+v: %s", c, got)
		}
	}
}
