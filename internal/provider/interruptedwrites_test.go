// SPDX-License-Identifier: MPL-2.0

package provider_test

import (
	"context"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// writesOfObjects has, for each resource, the request of its writes, a configuration, and the attribute that names the object.
var writesOfObjects = map[string]struct {
	request   kmsg.Key
	config    acctest.Values
	attribute string
}{
	"kafka_user_scram_credential": {
		kmsg.AlterUserSCRAMCredentials, acctest.Values{"scram_mechanism": "SCRAM-SHA-512", "password": "canary-password"}, "username",
	},
	"kafka_acl": {kmsg.CreateACLs, acctest.Values{
		"acl_principal": "User:alice", "acl_operation": "Describe", "acl_permission_type": "Allow", "resource_type": "Topic",
	}, "resource_name"},
	"kafka_quota": {
		kmsg.AlterClientQuotas, acctest.Values{"entity_type": "user", "config": acctest.Values{"producer_byte_rate": 1 << 30}}, "entity_name",
	},
}

// interruptedAt returns the Terraform with an interrupt at the next write of a kind. If hangs is true, the broker never responds to it.
func interruptedAt(t *testing.T, tf *acctest.Terraform, cluster *kfake.Cluster, request kmsg.Key, hangs bool) *acctest.Terraform {
	t.Helper()
	ctx, interrupt := context.WithCancel(t.Context())
	t.Cleanup(interrupt)
	cluster.ControlKey(int16(request), func(sent kmsg.Request) (kmsg.Response, error, bool) {
		if quotas, ok := sent.(*kmsg.AlterClientQuotasRequest); ok && quotas.ValidateOnly {
			return nil, nil, false
		}
		interrupt()
		cluster.DropControl()
		return nil, nil, hangs
	})

	tf = tf.For(t)
	tf.Context = ctx
	return tf
}

func TestInterruptLetsAWriteEnd(t *testing.T) {
	for typeName, write := range writesOfObjects {
		t.Run(typeName, func(t *testing.T) {
			cluster := kfake.MustCluster(kfake.NumBrokers(1))
			t.Cleanup(cluster.Close)
			tf := acctest.New(t, acctest.Values{"bootstrap_servers": cluster.ListenAddrs()})

			r := tf.Resource(typeName)
			for _, name := range []string{"created", "updated"} {
				p := tf.Walk().Plan(r, write.config.With(write.attribute, name))
				interrupted := interruptedAt(t, tf, cluster, write.request, false)
				interrupted.ApplyPlan(p).NoErrors(t)
				r.ExpectState(t, write.attribute, name)
				if interrupted.Context.Err() == nil {
					t.Error("The apply has sent no write")
				}
			}
		})
	}
}

func TestInterruptEndsAWriteToAHungBroker(t *testing.T) {
	t.Parallel()
	cluster := kfake.MustCluster(kfake.NumBrokers(1))
	t.Cleanup(cluster.Close)
	tf := acctest.New(t, acctest.Values{"bootstrap_servers": cluster.ListenAddrs(), "request_timeout": "1h"})

	write, r := writesOfObjects["kafka_user_scram_credential"], tf.Resource("kafka_user_scram_credential")
	p := tf.Plan(r, write.config.With(write.attribute, "alice"))
	interruptedAt(t, tf, cluster, write.request, true).ApplyPlan(p).One(t).Expect(t, "Cannot write", "interrupted")
	if r.Exists() {
		t.Error("The state has a credential that Kafka has not confirmed")
	}
}
