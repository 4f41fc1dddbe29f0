// SPDX-License-Identifier: MPL-2.0

package topic_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// attributeForm is one way to write an attribute of the provider block.
type attributeForm struct {
	attributes    values
	hidesVariable bool
}

// formsOf returns the forms of a set. None of them has an entry that counts for the topic orders.
func formsOf(attribute, otherEntry string) map[string]attributeForm {
	return map[string]attributeForm{
		"absent":        {values{}, false},
		"null":          {values{attribute: nil}, false},
		"empty":         {values{attribute: []string{}}, true},
		"unknown":       {values{attribute: acctest.Unknown}, true},
		"another entry": {values{attribute: []string{otherEntry}}, true},
	}
}

// withOrders returns a provider with these attributes, and the protected resource of a topic with unread records.
func withOrders(t *testing.T, attributes values) (*acctest.Terraform, *acctest.Resource) {
	t.Helper()
	tf := acctest.New(t, attributes.With("bootstrap_servers", loadedCluster(t, []string{"orders"}).ListenAddrs()))
	tf.Provider["plan_validation"] = "off"
	orders := tf.Resource(kafkaTopic)
	tf.Walk().Import(orders, "orders").NoErrors(t)
	return tf, orders
}

// expectOffer fails the test unless the only error has the text, and names the variable nowhere else.
func expectOffer(t *testing.T, said acctest.Diagnostics, variable, text string) {
	t.Helper()
	detail := regexp.MustCompile(`@\d{4}-\d\d-\d\d`).ReplaceAllString(said.Errors().One(t).Detail, "@DATE")
	if !strings.Contains(detail, text) || strings.Count(said.String(), variable) != 1 {
		t.Errorf("Want %q, and %s only there:\n%s", text, variable, said)
	}
}

func TestRiskOffersTheVariableOnlyIfItCanWork(t *testing.T) {
	const add = `To make the change anyway, add "unread_data_loss:orders@DATE" to accept_risks`
	offers := map[bool]string{
		false: add + " or KAFKA_ACCEPT_RISKS.",
		true:  add + ". The provider block sets that attribute, so KAFKA_ACCEPT_RISKS is ignored.",
	}
	shorter := values{"topic": "orders", "config": values{"retention.ms": "1000"}}

	for name, form := range formsOf("accept_risks", "*:orders@2020-01-31") {
		t.Run(name, func(t *testing.T) {
			tf, _ := withOrders(t, form.attributes.With("deletable_topics", []string{}))
			accepted := tf.Accepting("unread_data_loss:orders").Plan(tf.Resource("kafka_topic_config"), shorter)

			plan := tf.Plan(tf.Resource("kafka_topic_config"), shorter)
			expectOffer(t, plan.Diagnostics, "KAFKA_ACCEPT_RISKS", offers[form.hidesVariable]+" The apply also needs the entry.")
			expectOffer(t, tf.ApplyPlan(accepted), "KAFKA_ACCEPT_RISKS", offers[form.hidesVariable])

			t.Setenv("KAFKA_ACCEPT_RISKS", "unread_data_loss:orders")
			if said := tf.Plan(tf.Resource("kafka_topic_config"), shorter).Diagnostics; len(said.Errors()) > 0 != form.hidesVariable {
				t.Errorf("The message is wrong about the variable:\n%s", said)
			}
		})
	}
}

func TestProtectionOffersTheVariableOnlyIfItCanWork(t *testing.T) {
	const add = "add the name to deletable_topics in the provider block"
	offers := map[bool]string{
		false: add + " or to KAFKA_DELETABLE_TOPICS.",
		true:  add + ". The block sets deletable_topics, so KAFKA_DELETABLE_TOPICS is ignored.",
	}

	for name, form := range formsOf("deletable_topics", "test-*") {
		t.Run(name, func(t *testing.T) {
			tf, orders := withOrders(t, form.attributes.With("accept_risks", []string{"unread_data_loss:orders"}))
			expectOffer(t, tf.Plan(orders, nil).Diagnostics, "KAFKA_DELETABLE_TOPICS", offers[form.hidesVariable])

			allowed := tf.For(t)
			allowed.Provider["deletable_topics"] = []string{"orders"}
			expectOffer(t, tf.ApplyPlan(allowed.Plan(orders, nil)), "KAFKA_DELETABLE_TOPICS", offers[form.hidesVariable])

			t.Setenv("KAFKA_DELETABLE_TOPICS", "orders")
			if said := tf.Plan(orders, nil).Diagnostics; len(said.Errors()) > 0 != form.hidesVariable {
				t.Errorf("The message is wrong about the variable:\n%s", said)
			}
		})
	}
}

// To unset an ignored variable would not keep the topic.
func TestAllowedDeletionNamesTheVariableOnlyIfItCounts(t *testing.T) {
	t.Setenv("KAFKA_DELETABLE_TOPICS", "orders")
	tf, orders := withOrders(t, values{})
	tf.Plan(orders, nil).Diagnostics.One(t).Expect(t, "but deletable_topics (KAFKA_DELETABLE_TOPICS) allows its deletion.")

	tf.Provider["deletable_topics"] = []string{"orders"}
	tf.Plan(orders, nil).Diagnostics.One(t).Expect(t, "but deletable_topics allows its deletion.")
}
