// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// ordersWith returns the configuration of the topic orders for each resource that can have its configs.
func ordersWith(config configs) map[string]values {
	return map[string]values{typeName: declare(orders, config), wholeTopic: ofWholeTopic(config)}
}

// applyIgnoring applies a file for which ignore_changes gives the plan other configs.
func (c *fakeCluster) applyIgnoring(r *acctest.Resource, file values, ofPlan configs) {
	c.t.Helper()
	plan := c.tf.Plan(r, file.With("config", ofPlan))
	plan.Diagnostics.None(c.t)
	plan.ApplyConfig = file
	c.tf.ApplyPlan(plan).None(c.t)
}

func TestIgnoreChangesDoesNotDeclareAnUnmanagedConfig(t *testing.T) {
	own, managed := configs{"retention.ms": "-1", "compression.type": "lz4"}, configs{"compression.type": "lz4"}

	for resource, file := range ordersWith(configs{"compression.type": "zstd"}) {
		for ignored, ofPlan := range map[string]configs{"one key": managed, "config": own} {
			t.Run(resource+"/"+ignored, func(t *testing.T) {
				c, file := startFake(t, own), file.With("unmanaged_keys", []string{"retention.*"})
				r := c.tf.Resource(resource)
				c.tf.Walk().Import(r, orders).None(t)

				c.applyIgnoring(r, file, ofPlan)
				c.tf.Empty(r, file.With("config", managed))
				c.expectWrites(0)
			})
		}
	}
}

func TestIgnoreChangesKeepsADeclaredConfigDeclared(t *testing.T) {
	own := configs{"compression.type": "lz4"}

	for resource, file := range ordersWith(configs{"compression.type": "zstd"}) {
		t.Run(resource, func(t *testing.T) {
			c := startFake(t, own)
			r := c.tf.Resource(resource)
			c.tf.Walk().Import(r, orders).None(t)

			t.Log("The file declares it at first, and then only the state does.")
			c.applyIgnoring(r, file.With("unmanaged_keys", []string{"*"}), own)
			removed := file.With("config", configs{}).With("unmanaged_keys", []string{"compression.*"})
			c.applyIgnoring(r, removed, own)
			c.expectWrites(0)

			c.tf.Apply(r, removed)
			c.expectWrites(1)
			c.tf.Empty(r, removed)
		})
	}
}
