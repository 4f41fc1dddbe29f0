// SPDX-License-Identifier: MPL-2.0

package platforms_test

import (
	"context"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/platformprofile"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

type (
	values  = acctest.Values
	configs = map[string]string
)

func TestMain(m *testing.M) { testbed.Main(m) }

// harness has a provider that connects to an imitated platform, and the name for a topic.
type harness struct {
	*acctest.Harness
	topic string
}

func newHarness(t *testing.T, platform platformprofile.Profile) harness {
	t.Helper()
	t.Parallel()

	h := harness{acctest.NewHarness(t, testbed.Shared(t)), testbed.UniqueName(t)}
	h.Requests.Imitate(platform)

	admin := h.Cluster.Admin(t)
	t.Cleanup(func() { _, _ = admin.DeleteTopic(context.WithoutCancel(t.Context()), h.topic) })
	return h
}

// declare returns the configuration of a kafka_topic.
func (h harness) declare(config configs) values {
	return values{"name": h.topic, "partitions": 1, "config": config, "deletion_protection": false}
}
