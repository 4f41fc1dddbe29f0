// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const (
	// listener is the listener for the users without permissions.
	listener = "GRADED"
	// scramListener is the listener for users that a test creates.
	scramListener = "SCRAM"

	// planUser and applyUser get the ACLs of the guide in TestAccPipeline.
	planUser  = "terraform-plan"
	applyUser = "terraform-apply"
)

// own is the cluster of this package: three brokers with an authorizer. Each test has its own user.
var own = testbed.PackageCluster{
	Options: testbed.Options{Authorizer: true, ServerProperties: shorterLag(), Listeners: []testbed.Listener{{
		Name: listener, Protocol: "SASL_PLAINTEXT", SASL: &testbed.SASL{Mechanisms: []string{testbed.Plain}, Users: users()},
	}, {
		Name: scramListener, Protocol: "SASL_PLAINTEXT", SASL: &testbed.SASL{Mechanisms: []string{testbed.ScramSHA512}},
	}}},
}

// shorterLag lets older brokers show each of the many ACLs of these tests in less than the usual half second.
func shorterLag() map[string]string {
	if testbed.Has(testbed.PromptMetadata) {
		return nil
	}
	return map[string]string{"metadata.max.idle.interval.ms": "100"}
}

// taken is the number of users in use.
var taken atomic.Int32

// users returns the names and passwords of the users without permissions.
func users() map[string]string {
	all := map[string]string{planUser: "password-of-plan", applyUser: "password-of-apply"}
	for i := 1; i <= 120; i++ {
		all[fmt.Sprintf("user-%d", i)] = fmt.Sprintf("password-of-%d", i)
	}
	return all
}

// newUser returns a user that no other test uses.
func newUser(t testing.TB) (name, password string) {
	t.Helper()
	n := taken.Add(1)
	name = fmt.Sprintf("user-%d", n)
	password, ok := users()[name]
	if !ok {
		t.Fatalf("There are no more than %d users", n-1)
	}
	return name, password
}

func TestMain(m *testing.M) { own.Main(m) }
