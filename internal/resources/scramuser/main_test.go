// SPDX-License-Identifier: MPL-2.0

package scramuser_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func TestMain(m *testing.M) { testbed.Main(m) }
