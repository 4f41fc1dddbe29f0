// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// own is the cluster of this package's tests. Broker configs concern the whole cluster, so other
// packages do not use it, and the tests run one after the other.
var own testbed.PackageCluster

func TestMain(m *testing.M) { own.Main(m) }
