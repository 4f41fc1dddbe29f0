// SPDX-License-Identifier: MPL-2.0

package topic_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// Terraform rejects a removed block for one instance of a for_each, so the advice begins with the command.
func TestProtectionSaysHowToKeepAndHowToDelete(t *testing.T) {
	cluster := kfake.MustCluster(kfake.NumBrokers(1))
	t.Cleanup(cluster.Close)
	tf := acctest.New(t, values{"bootstrap_servers": cluster.ListenAddrs(), "plan_validation": "off"})
	r := tf.Resource(kafkaTopic)
	tf.Apply(r, values{"name": "orders", "partitions": 1, "replication_factor": 1}).NoErrors(t)

	tf.Walk().Plan(r, nil).Diagnostics.Errors().One(t).Expect(t, "protected from deletion",
		"To keep the topic and forget the resource, run terraform state rm ADDRESS. "+
			"For a whole resource block, you can instead use a removed block with destroy = false. To delete the topic, first apply",
		`KAFKA_DELETABLE_TOPICS. A pattern such as "dev-*"`)
}

func TestTopicWithRecordsNeedsBothLocksOpened(t *testing.T) {
	const protected, id = "is protected from deletion", "unread_data_loss:orders"
	tf, orders := withOrders(t, values{})

	both := tf.Plan(orders, nil).Diagnostics.Errors()
	if both.Expect(t, protected, "Risk: "+id); len(both) != 2 {
		t.Errorf("Not one error for each lock:\n%s", both)
	}
	tf.Accepting(id).Plan(orders, nil).Diagnostics.One(t).Expect(t, protected)

	tf.Apply(orders, values{"name": "orders", "deletion_protection": false})
	tf.Plan(orders, nil).Diagnostics.Stop(t, id)
	tf.Accepting(id).Destroy(orders)
}
