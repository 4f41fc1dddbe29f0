// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
)

// As the guide "Run Terraform in CI/CD" describes it, a user that can only read saves a plan, and
// another one applies it. The configuration has no credentials, and a password is not in the plan.
func TestAccSavedPlanOfAnotherUser(t *testing.T) {
	h := newHarness(t)
	topic := h.Cluster.UniqueTopic(t, 1, 1)
	servers, err := h.Cluster.ListenerServers(listener)
	if err != nil {
		t.Fatal(err)
	}
	w := cli.New(t)
	w.FailOnRisks()
	w.Setenv("KAFKA_BOOTSTRAP_SERVERS", strings.Join(servers, ","))
	w.Setenv("KAFKA_SASL_MECHANISM", "PLAIN")
	as := func(heading string) {
		user, password := newUser(t)
		h.Cluster.Grant(t, user, set(t, heading, "kafka_topic", topic)...)
		w.Setenv("KAFKA_SASL_USERNAME", user)
		w.Setenv("KAFKA_SASL_PASSWORD", password)
	}
	w.Write("main.tf", `
terraform {
  required_providers {
    kafka = { source = "kafka-layout/kafka" }
  }
}

variable "password" {
  type      = string
  ephemeral = true
}

import {
  to = kafka_topic.topic
  id = "`+topic+`"
}

resource "kafka_topic" "topic" {
  name   = "`+topic+`"
  config = { "retention.ms" = "604800000" }
}

resource "kafka_user_scram_credential" "user" {
  username            = "`+topic+`"
  scram_mechanism     = "SCRAM-SHA-512"
  password_wo         = var.password
  password_wo_version = 1
}
`)
	w.Setenv("TF_VAR_password", "secret")
	as(planOnly)
	w.Run("plan", "-out=kafka.tfplan").Succeeds().Says("Kafka did not validate this plan")
	as(apply)
	w.Run("apply", "kafka.tfplan").Succeeds().Says("1 imported, 1 added, 1 changed")
}
