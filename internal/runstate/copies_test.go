// SPDX-License-Identifier: MPL-2.0

package runstate

import (
	"fmt"
	"slices"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
)

// Broker 2 has 500 of 1000 bytes left, and three replicas of 200 bytes that topic "exchange" can take away.
func TestCopiesOfOnePlanAddUpInEveryOrder(t *testing.T) {
	stored := map[string]map[int32]int64{"exchange": {0: 200, 1: 200, 2: 200}}
	dirs := reassign.LogDirsOf([]kafkaapi.BrokerLogDirs{
		{Broker: 2, Dirs: []kafkaapi.LogDir{{TotalBytes: 1000, UsableBytes: 500, Sizes: stored}}},
	})
	move := func(partition, from, to int32, size int64) reassign.Transfer {
		return reassign.Transfer{Topic: "exchange", Partition: partition, From: []int32{from}, To: []int32{to}, Size: size}
	}
	onto := func(size int64) []reassign.Transfer { return []reassign.Transfer{move(9, 1, 2, size)} }
	exchange := []reassign.Transfer{
		move(0, 2, 1, 200), move(1, 2, 1, 200), move(2, 2, 1, 200), move(3, 1, 2, 200), move(4, 1, 2, 200), move(5, 1, 2, 200),
	}

	for name, c := range map[string]struct {
		resources        [][]reassign.Transfer
		errors, warnings int
	}{
		"below the limit":    {[][]reassign.Transfer{onto(200), onto(200)}, 0, 0},
		"above the limit":    {[][]reassign.Transfer{onto(200), onto(250)}, 0, 1},
		"too much":           {[][]reassign.Transfer{onto(300), onto(201)}, 1, 0},
		"beside an exchange": {[][]reassign.Transfer{exchange, onto(1)}, 0, 0},
	} {
		for range 2 {
			slices.Reverse(c.resources)

			run := &Run{}
			var said diag.Diagnostics
			for i, transfers := range c.resources {
				said.Append(run.CheckDisks(Copies{Name: fmt.Sprint(i), Preview: reassign.NewPreview(transfers, nil, dirs, nil)})...)
			}
			if said.ErrorsCount() != c.errors || said.WarningsCount() != c.warnings {
				t.Errorf("%s: %v", name, said)
			}
		}
	}
}
