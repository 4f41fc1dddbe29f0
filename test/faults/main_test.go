// SPDX-License-Identifier: MPL-2.0

package faults

import (
	"os"
	"strconv"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// own is the cluster of this package, because its tests change broker configs and set throttles.
var own = testbed.PackageCluster{Options: testbed.Options{Authorizer: true}}

func TestMain(m *testing.M) { own.Main(m) }

// number returns a number from the environment.
func number(t testing.TB, variable string, otherwise int) int {
	t.Helper()
	text, set := os.LookupEnv(variable)
	if !set || text == "" {
		return otherwise
	}
	n, err := strconv.Atoi(text)
	if err != nil {
		t.Fatalf("%s: %v", variable, err)
	}
	return n
}
