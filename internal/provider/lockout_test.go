// SPDX-License-Identifier: MPL-2.0

package provider_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed/listeners"
)

// With each kind of login, the provider names the principal whose ACLs the brokers apply to it.
func (h *secured) knowsItsPrincipal(t *testing.T) {
	clearEnvironment(t)
	type login struct {
		user  string
		block values
	}
	tls := values{"ca_certificate": string(h.Authority.PEM())}
	logins := map[string]login{
		listeners.MutualTLS: {"CN=terraform", values{"tls": tls.With("client_certificate", string(h.Client.CertificatePEM())).
			With("client_key", h.encryptedKey(t)).With("client_key_passphrase", passphrase)}},
		listeners.SecureSASL: {listeners.ClientID, values{"tls": tls, "sasl": values{"mechanism": "OAUTHBEARER", "oauthbearer": h.grant()}}},
	}
	if h.KDC != nil {
		cache, err := h.KDC.Ticket(t.Context(), listeners.User)
		if err != nil {
			t.Fatal(err)
		}
		t.Setenv("KRB5CCNAME", "FILE:"+cache)
		gssapi := values{"mechanism": "GSSAPI", "gssapi": values{"krb5_config_path": h.KDC.Config()}}
		logins[listeners.Kerberos] = login{listeners.User, values{"sasl": gssapi}}
	}

	for listener, l := range logins {
		topic := h.UniqueTopic(t, 1, 1)
		h.Grant(t, "*", fmt.Sprintf("ALL on Topic %q", topic))
		tf := h.terraform(t, l.block.With("bootstrap_servers", h.Servers(t, listener)))
		denial := accessOf(l.user)["kafka_acl"].With("resource_name", topic).With("acl_operation", "All").With("acl_permission_type", "Deny")

		tf.Plan(tf.Resource("kafka_acl"), denial).Diagnostics.Stop(t, "lockout:user/"+l.user)
		tf.Accepting("lockout:user/"+l.user).Apply(tf.Resource("kafka_acl"), denial)
		tf.Plan(tf.Resource("kafka_topic_config"), values{"topic": topic}).Diagnostics.One(t).Expect(t, "TOPIC_AUTHORIZATION_FAILED")
	}
}

// The brokers have allow.everyone.if.no.acl.found=true.
func (h *secured) stopsTheFirstACL(t *testing.T) {
	clearEnvironment(t)
	tf := h.terraform(t, values{
		"bootstrap_servers": h.Servers(t, listeners.SASL),
		"sasl":              values{"mechanism": "SCRAM-SHA-256", "username": listeners.User, "password": listeners.Password},
	})
	topic, acl := h.UniqueTopic(t, 1, 1), accessOf("monitor")["kafka_acl"].With("acl_operation", "Describe")

	tf.Plan(tf.Resource("kafka_acl"), acl.With("resource_type", "Cluster").With("resource_name", "kafka-cluster")).
		Diagnostics.Stop(t, "lockout:first-acl/cluster/kafka-cluster").Expect(t, "first ACL")
	tf.Plan(tf.Resource("kafka_acl"), acl.With("resource_type", "Group")).Diagnostics.None(t)
	tf.Plan(tf.Resource("kafka_acl"), acl).Diagnostics.OneWarning(t).Expect(t, `Topic "orders"`, "ACLs of its own")

	t.Log("A topic that the same apply has created has no users.")
	tf.Provider["fail_on_risks"] = []string{"lockout"}
	created := topic + "-new"
	onPrefix := acl.With("resource_name", created).With("resource_pattern_type_filter", "Prefixed")
	plans := []*acctest.Plan{tf.Plan(tf.Resource("kafka_topic"), values{"name": created}), tf.Plan(tf.Resource("kafka_acl"), onPrefix)}
	w := tf.ApplyWalk()
	for _, p := range plans {
		w.Apply(p, nil).NoErrors(t)
	}
	delete(tf.Provider, "fail_on_risks")

	acl["resource_name"] = topic
	tf.Plan(tf.Resource("kafka_acl"), acl).Diagnostics.OneWarning(t).Expect(t, "no sign of such users")
	h.ProduceAged(t, topic, 0, 1, 0)
	tf.Plan(tf.Resource("kafka_acl"), acl).Diagnostics.Stop(t, "lockout:first-acl/topic/"+topic)
	first := tf.Resource("kafka_acl")
	tf.Accepting("lockout:first-acl/topic/"+topic).Apply(first, acl)
	tf.Plan(tf.Resource("kafka_topic_config"), values{"topic": topic}).Diagnostics.One(t).Expect(t, "TOPIC_AUTHORIZATION_FAILED")
	tf.Plan(tf.Resource("kafka_acl"), acl.With("acl_operation", "Read")).Diagnostics.None(t)

	t.Log("Kafka now hides the topic from Terraform, and opens it again without its last ACL.")
	tf.Plan(first, nil).Diagnostics.Stop(t, "exposure:"+topic).Expect(t, "Kafka denies Terraform this name")
	tf.Accepting("exposure:" + topic).Destroy(first)
	tf.Plan(tf.Resource("kafka_topic_config"), values{"topic": topic}).Diagnostics.NoErrors(t)
}

// The user is no super user, so it can change ACLs only while the cluster has none, or while it has Alter.
func (h *secured) appliesTheACLsOfAPipeline(t *testing.T) {
	w := cli.New(t)
	clearEnvironment(t)
	page, err := os.ReadFile("../../templates/guides/permissions.md")
	if err != nil {
		t.Fatal(err)
	}
	_, example, _ := strings.Cut(string(page), "```terraform\n")
	example, _, _ = strings.Cut(example, "```")

	w.Write("main.tf", cli.ProviderBlock(h.Servers(t, listeners.SASL))+strings.ReplaceAll(example, "terraform-apply", listeners.User))
	w.Setenv("KAFKA_SASL_MECHANISM", testbed.Plain)
	w.Setenv("KAFKA_SASL_USERNAME", listeners.User)
	w.Setenv("KAFKA_SASL_PASSWORD", listeners.Password)

	// -target fixes orders that Terraform may also choose itself.
	w.Run("plan").Exits(cli.Failed).Says("First ACL on the cluster")
	w.AcceptRisks("lockout:first-acl/*")
	w.Run("apply", "-auto-approve", "-target=kafka_acl.plan_cluster").Succeeds()
	w.Run("apply", "-auto-approve").Succeeds()
	w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges)

	w.AcceptRisks("lockout:user/" + listeners.User)
	w.Run("plan", "-destroy").Exits(cli.Failed).Says("Risk: exposure:cluster/kafka-cluster")
	w.AcceptRisks("lockout:user/"+listeners.User, "exposure:*")
	w.Run("destroy", "-auto-approve", "-target=kafka_acl.apply_alter").Succeeds()
	if left := w.State(); len(left) > 0 {
		t.Errorf("These ACLs do not depend on Alter: %v", left)
	}
}
