// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"context"
	"errors"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
)

// CleanUpShareGroup deletes a share group after the test. Call it after its topic is created and before its clients
// are, so that the group ends between the two. If a topic of a share group has just been deleted, Kafka 4.4 may never
// answer DescribeShareGroupOffsets, which the plans of other tests send for all groups.
func (c *Cluster) CleanUpShareGroup(t testing.TB, group string) {
	t.Helper()
	admin := c.Admin(t)
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), visibleTimeout)
		defer cancel()

		err := poll(ctx, func() error {
			if _, err := admin.DeleteGroup(ctx, group); !errors.Is(err, kerr.GroupIDNotFound) {
				return err
			}
			return nil
		})
		if err != nil {
			t.Errorf("Delete share group %q: %v", group, err)
		}
	})
}
