// SPDX-License-Identifier: MPL-2.0

package topic_test

import (
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

func TestTopicThatAppearsAfterThePlanMayBeThatOfAClient(t *testing.T) {
	cluster := loadedCluster(t, nil)
	tf := acctest.New(t, values{"bootstrap_servers": cluster.ListenAddrs(), "plan_validation": "off"})
	plan := tf.Plan(tf.Resource(kafkaTopic), values{"name": "orders", "partitions": 3, "replication_factor": 1})

	if err := cluster.CreateTopic("orders", 1, nil); err != nil {
		t.Fatal(err)
	}

	tf.ApplyPlan(plan).One(t).Expect(t, "already exists", "If this apply replaces the topic with create_before_destroy",
		"a client may have created the topic", "first stop its producers and consumers")
}

func TestOnlyAChangedNameNeedsARemovalFromTheState(t *testing.T) {
	brokers := loadedCluster(t, []string{"orders", "payments"}).ListenAddrs()
	tf := acctest.New(t, values{"bootstrap_servers": brokers, "plan_validation": "off", "deletable_topics": []string{"orders"}})
	tf = tf.Accepting("unread_data_loss:orders")
	orders, taken := tf.Resource(kafkaTopic), values{"name": "payments"}
	tf.Walk().Import(orders, "orders").NoErrors(t)

	tf.Plan(orders, taken).Diagnostics.Errors().One(t).Expect(t, `Topic "payments" already exists`, `id = "payments"`,
		`The state has topic "orders" for this resource`, "terraform state rm ADDRESS for only this instance")

	plain := tf.Plan(tf.Resource(kafkaTopic), taken).Diagnostics.One(t)
	if plain.Expect(t, "import {"); strings.Contains(plain.Detail, "The state has") || strings.Contains(plain.Detail, "client") {
		t.Errorf("A new resource gets %s", plain)
	}
}
