// SPDX-License-Identifier: MPL-2.0

package export_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const (
	// listener is the listener for a user without permissions.
	listener       = "GRADED"
	user, password = "reader", "reader-secret"
)

// own is the cluster of this package, because an export reads the whole cluster.
var own = testbed.PackageCluster{
	Options: testbed.Options{Authorizer: true, Listeners: []testbed.Listener{{
		Name: listener, Protocol: "SASL_PLAINTEXT", SASL: &testbed.SASL{Mechanisms: []string{testbed.Plain}, Users: map[string]string{user: password}},
	}}},
}

func TestMain(m *testing.M) { own.Main(m) }
