// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

func TestUpdateListsItsResetsOnlyAfterAnImport(t *testing.T) {
	own, fewer := configs{"flush.ms": "1000", "compression.type": "lz4"}, configs{"compression.type": "zstd"}

	for resource, config := range map[string]values{typeName: declare(orders, fewer), wholeTopic: ofWholeTopic(fewer)} {
		t.Run(resource, func(t *testing.T) {
			tf := startFake(t, own).tf
			r := tf.Resource(resource)
			tf.Walk().Import(r, orders).None(t)
			tf.Empty(r, config.With("config", own))

			for _, resets := range []values{config, config.With("config", values{"compression.type": acctest.Unknown})} {
				got := tf.Plan(r, resets).Diagnostics.OneWarning(t)
				got.Expect(t, `Undeclared configs of topic "orders" will be reset`, "flush.ms")
				if got.Contains("1000") || got.Contains("compression.type") || got.Contains("read back") {
					t.Errorf("The warning is %s", got)
				}
			}

			tf.Plan(r, config.With("unmanaged_keys", []string{"flush.*"})).Diagnostics.OneWarning(t).
				Expect(t, "flush.ms", "keep their values", "replaces the resource")
			tf.Plan(r, config.With("unmanaged_keys", acctest.Unknown)).Diagnostics.None(t)

			tf.Apply(r, config.With("config", configs{"flush.ms": "2000", "compression.type": "lz4"})).None(t)
			tf.Plan(r, config).Diagnostics.None(t)
		})
	}
}
