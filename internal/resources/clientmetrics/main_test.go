// SPDX-License-Identifier: MPL-2.0

package clientmetrics_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// TestMain runs the tests and stops the cluster that they share.
func TestMain(m *testing.M) { testbed.Main(m) }

func newHarness(t *testing.T) *acctest.Harness {
	t.Helper()
	testbed.Needs(t, testbed.ClientMetrics)
	return acctest.NewHarness(t, testbed.Shared(t))
}
