// SPDX-License-Identifier: MPL-2.0

package transport

import (
	"testing"

	"github.com/IBM/sarama"
)

func TestHasOfferedDoesNotDependOnTheOrderOfConnections(t *testing.T) {
	const key, absent = 1, 2

	for _, order := range [][]int16{{16, 17}, {17, 16}} {
		c := New(Options{})
		for _, version := range order {
			c.noteVersions(map[int16]sarama.ApiVersionsResponseKey{key: {MaxVersion: version}})
		}

		if !c.HasOffered(key, 17) || c.HasOffered(key, 18) || c.HasOffered(absent, 0) {
			t.Errorf("After %v, the newest versions are %v", order, c.newest)
		}
	}
}
