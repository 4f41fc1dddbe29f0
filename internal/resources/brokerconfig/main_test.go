// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// own is the cluster of this package's tests. Broker configs concern the whole cluster, so other
// packages do not use it, and the tests run one after the other. Its brokers delete expired records at once.
var own = testbed.PackageCluster{Options: testbed.Options{ServerProperties: map[string]string{
	"log.initial.task.delay.ms":       "0",
	"log.retention.check.interval.ms": "500",
}}}

func TestMain(m *testing.M) { own.Main(m) }
