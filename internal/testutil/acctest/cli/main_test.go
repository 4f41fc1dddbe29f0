// SPDX-License-Identifier: MPL-2.0

package cli

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// TestMain stops the cluster that the tests of this package share.
func TestMain(m *testing.M) { testbed.Main(m) }
