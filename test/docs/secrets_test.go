// SPDX-License-Identifier: MPL-2.0

package docs_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const ownCredential = `
variable "password" {
  type      = string
  ephemeral = true
}

variable "password_version" {
  type = string
}

resource "kafka_user_scram_credential" "terraform" {
  username            = "terraform"
  scram_mechanism     = "SCRAM-SHA-512"
  password_wo         = var.password
  password_wo_version = var.password_version
}
`

// The guide "Manage secrets" has the steps to change the password with which Terraform logs in.
func TestAccGuide_rotateOwnPassword(t *testing.T) {
	const oldPassword, newPassword = acctest.SecretPrefix + "old", acctest.SecretPrefix + "new"

	w := cli.New(t)
	servers, err := testbed.Own(t, testbed.Options{Listeners: []testbed.Listener{{
		Name: "SASL", Protocol: "SASL_PLAINTEXT",
		SASL: &testbed.SASL{Mechanisms: []string{testbed.ScramSHA512}, Users: map[string]string{"terraform": oldPassword}},
	}}}).ListenerServers("SASL")
	if err != nil {
		t.Fatal(err)
	}

	w.Write("main.tf", cli.ProviderBlock(servers)+ownCredential)
	w.Setenv("KAFKA_SASL_MECHANISM", testbed.ScramSHA512)
	w.Setenv("KAFKA_SASL_USERNAME", "terraform")
	w.Setenv("KAFKA_SASL_PASSWORD", oldPassword)
	w.Setenv("TF_VAR_password", oldPassword)
	w.Setenv("TF_VAR_password_version", "1")
	w.Run("apply", "-auto-approve").Succeeds()

	w.Setenv("TF_VAR_password", newPassword)
	w.Setenv("TF_VAR_password_version", "2")
	w.Run("plan").Exits(1).Says("Risk: lockout:credential/terraform")

	w.AcceptRisks("lockout:credential/terraform")
	w.Run("apply", "-auto-approve").Succeeds()

	w.AcceptRisks()
	w.Setenv("KAFKA_SASL_PASSWORD", newPassword)
	w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges)
}
