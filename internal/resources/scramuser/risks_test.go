// SPDX-License-Identifier: MPL-2.0

package scramuser_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

const aliceIsLockedOut = "Risk: lockout:credential/alice"

// protectingAlice returns a fake broker, and a provider for it that has alice in protected_principals.
func protectingAlice(t *testing.T) (*kfake.Cluster, *acctest.Terraform) {
	t.Helper()
	cluster := kfake.MustCluster(kfake.NumBrokers(1))
	t.Cleanup(cluster.Close)
	return cluster, acctest.New(t, values{"bootstrap_servers": cluster.ListenAddrs(), "protected_principals": []string{"User:alice"}})
}

// listAllUsers makes the fake list credentials as Kafka does.
func listAllUsers(cluster *kfake.Cluster) {
	cluster.ControlKey(int16(kmsg.DescribeUserSCRAMCredentials), func(request kmsg.Request) (kmsg.Response, error, bool) {
		if describe, ok := request.(*kmsg.DescribeUserSCRAMCredentialsRequest); ok && len(describe.Users) == 0 {
			describe.Users = nil // Kafka takes an empty list for all users, and the fake only a null one
		}
		return nil, nil, false
	})
}

func TestOnlyADeniedListOfCredentialsIsBlamedOnAnACL(t *testing.T) {
	for failure, isDenied := range map[*kerr.Error]bool{kerr.ClusterAuthorizationFailed: true, kerr.UnknownServerError: false} {
		cluster, tf := protectingAlice(t)
		cluster.ControlKey(int16(kmsg.DescribeUserSCRAMCredentials), func(request kmsg.Request) (kmsg.Response, error, bool) {
			cluster.KeepControl()
			return &kmsg.DescribeUserSCRAMCredentialsResponse{Version: request.GetVersion(), ErrorCode: failure.Code}, nil, true
		})
		tf.Provider["fail_on_risks"] = []string{"lockout"}
		tf.Provider["plan_validation"] = "off" // it would report the failed request as well

		said := tf.Plan(tf.Resource(scramUser), credential("alice", nil)).Diagnostics.One(t)
		if said.Expect(t, aliceIsLockedOut, "did not check", failure.Message); said.Contains("DESCRIBE on Cluster") != isDenied {
			t.Errorf("After %s, the plan says: %s", failure.Message, said)
		}
	}
}

func TestWriteByAnotherToolCountsUntilThePasswordIsWritten(t *testing.T) {
	cluster, tf := protectingAlice(t)
	listAllUsers(cluster)
	with := func(iterations int, password string) values {
		return values{"username": "alice", "scram_mechanism": sha512, "scram_iterations": iterations, "password": password}
	}
	r := tf.Resource(scramUser)
	tf.Apply(r, with(4096, "canary-declared"))
	accepting := tf.Accepting("lockout:credential/alice")
	accepting.Apply(tf.Resource(scramUser), with(8192, "canary-rotated"))

	// This update takes over the iterations, and writes nothing.
	tf.Apply(r, with(8192, "canary-declared").With("timeouts", values{"update": "1m"}))

	tf.Plan(r, with(4096, "canary-declared")).Diagnostics.One(t).Expect(t, aliceIsLockedOut)
	accepting.Apply(r, with(4096, "canary-declared"))
	for _, said := range tf.Plan(r, with(5000, "canary-declared")).Diagnostics {
		if said.Contains(aliceIsLockedOut) {
			t.Errorf("Kafka has the declared password again, but the plan says: %s", said)
		}
	}
}
