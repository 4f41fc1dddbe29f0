// SPDX-License-Identifier: MPL-2.0

package provider_test

import (
	"cmp"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// formerResources is a configuration that was written for another provider.
const formerResources = `
resource "kafka_topic" "plain" {
  name               = "plain"
  partitions         = 2
  replication_factor = 1
}
resource "kafka_topic" "orders" {
  name               = "orders"
  partitions         = 2
  replication_factor = -1
  config             = { "cleanup.policy" = "compact" }
}
resource "kafka_topic" "empty" {
  name               = "empty"
  partitions         = 1
  replication_factor = 1
  config             = {}
}
resource "kafka_acl" "reader" {
  acl_principal       = "User:alice"
  acl_host            = "*"
  acl_operation       = "Read"
  acl_permission_type = "Allow"
  resource_type       = "Topic"
  resource_name       = "orders"
}
resource "kafka_quota" "alice" {
  entity_type = "user"
  entity_name = "alice"
  config      = { "consumer_byte_rate" = "4000000", "producer_byte_rate" = 2500000 }
}
resource "kafka_quota" "default" {
  entity_type = "client-id"
  config      = { "request_percentage" = 99.5 }
}
resource "kafka_user_scram_credential" "alice" {
  username         = "alice"
  scram_mechanism  = "SCRAM-SHA-256"
  scram_iterations = 8192
  password         = "hunter2-hunter2"
}
`

// formerState is an instance in a state that another provider wrote.
type formerState struct {
	typeName, name string
	version        int
	attributes     string
}

const (
	plainTopic   = `"id": "plain", "name": "plain", "partitions": 2, "replication_factor": 1`
	ordersTopic  = `"id": "orders", "name": "orders", "partitions": 2, "config": {"cleanup.policy": "compact"}`
	emptyTopic   = `"id": "empty", "name": "empty", "partitions": 1, "replication_factor": 1`
	readerACL    = `"acl_principal": "User:alice", "acl_host": "*", "acl_operation": "Read", "acl_permission_type": "Allow", "resource_type": "Topic", "resource_name": "orders"`
	aliceQuota   = `"id": "alice|user", "entity_type": "user", "entity_name": "alice", "config": {"consumer_byte_rate": 4000000, "producer_byte_rate": 2500000}`
	defaultQuota = `"id": "entity-default|client-id", "entity_type": "client-id", "config": {"request_percentage": 99.5}`
	aliceLogin   = `"username": "alice", "scram_mechanism": "SCRAM-SHA-256", "scram_iterations": 8192, "password": "hunter2-hunter2"`
)

// formerStates are the states right after the creation, and after a refresh by the former provider.
var formerStates = map[string][]formerState{
	"mongey/kafka": {
		{"kafka_topic", "plain", 0, plainTopic + `, "config": null`},
		{"kafka_topic", "orders", 0, ordersTopic + `, "replication_factor": 1`},
		{"kafka_topic", "empty", 0, emptyTopic + `, "config": null`},
		{"kafka_acl", "reader", 0, readerACL + `, "id": "User:alice|*|Read|Allow|Topic|orders"`},
		{"kafka_quota", "alice", 0, aliceQuota},
		{"kafka_quota", "default", 0, defaultQuota + `, "entity_name": null`},
		{"kafka_user_scram_credential", "alice", 0, aliceLogin + `, "id": "alice|SCRAM-SHA-256|hunter2-hunter2"`},
	},
	"armitageee/kafka": {
		{"kafka_topic", "plain", 0, plainTopic + `, "config": {}, "adopt_existing": null`},
		{"kafka_topic", "orders", 0, ordersTopic + `, "replication_factor": -1, "adopt_existing": true`},
		{"kafka_topic", "empty", 0, emptyTopic + `, "config": {}`},
		{"kafka_acl", "reader", 1, readerACL + `, "resource_pattern_type_filter": "Literal", "id": "User:alice|*|Read|Allow|Topic|orders|Literal"`},
		{"kafka_quota", "alice", 0, aliceQuota},
		{"kafka_quota", "default", 0, defaultQuota + `, "entity_name": ""`},
		{"kafka_user_scram_credential", "alice", 0, aliceLogin + `, "password_wo": null, "password_wo_version": null, "id": "alice|SCRAM-SHA-256"`},
	},
}

// The commands of the guide lead to an empty plan, with and without a refresh.
func TestAccMoveFromAnotherProvider(t *testing.T) {
	guide, err := os.ReadFile("../../templates/guides/move-from-another-provider.md")
	if err != nil {
		t.Fatal(err)
	}
	cluster := testbed.Own(t, testbed.Options{Brokers: 1, Authorizer: true})
	createFormerObjects(t, cluster)
	for former, state := range formerStates {
		t.Run(former, func(t *testing.T) {
			w := cli.New(t)
			w.Write("main.tf", cli.ProviderBlock(cluster.BootstrapServers())+formerResources)
			w.Write("terraform.tfstate", stateFile(former, state))
			command := "terraform state replace-provider " + former + " kafka-layout/kafka"
			if !strings.Contains(string(guide), command+"\n") {
				t.Fatalf("The guide does not have the command %q", command)
			}
			args := append([]string{"state", "replace-provider", "-auto-approve"}, strings.Fields(command)[3:]...)
			w.Run(args...).Succeeds()
			w.Run("plan", "-detailed-exitcode", "-refresh=false").Succeeds()
			w.Run("plan", "-detailed-exitcode").Succeeds()
			w.Run("apply", "-auto-approve", "-refresh-only").Succeeds()
			if credential, ok := w.Instance("kafka_user_scram_credential.alice"); !ok || credential.Attributes["id"] != "alice|SCRAM-SHA-256" {
				t.Errorf("The id of the credential is %v", credential.Attributes["id"])
			}
		})
	}
}

// stateFile returns a state as the former provider wrote it.
func stateFile(former string, instances []formerState) string {
	var all []string
	host := cmp.Or(os.Getenv("TF_ACC_PROVIDER_HOST"), "registry.terraform.io")
	for _, i := range instances {
		sensitive := ""
		if strings.Contains(i.attributes, "password") { // without a refresh, a change of this list is an update
			sensitive = `[{"type": "get_attr", "value": "password"}], [{"type": "get_attr", "value": "password_wo"}]`
		}
		all = append(all, fmt.Sprintf(`{"mode": "managed", "type": %q, "name": %q, "provider": "provider[\"%s/%s\"]",
			"instances": [{"schema_version": %d, "attributes": {%s}, "sensitive_attributes": [%s], "private": "bnVsbA=="}]}`,
			i.typeName, i.name, host, former, i.version, i.attributes, sensitive))
	}
	return fmt.Sprintf(`{"version": 4, "terraform_version": "1.5.0", "serial": 1, "lineage": "8f1b3f0e-0000-0000-0000-000000000000", "outputs": {}, "resources": [%s]}`,
		strings.Join(all, ",\n"))
}

func createFormerObjects(t *testing.T, cluster *testbed.Cluster) {
	t.Helper()
	cluster.CreateTopic(t, "plain", 2, 1, nil)
	cluster.CreateTopic(t, "orders", 2, 1, map[string]string{"cleanup.policy": "compact"})
	cluster.CreateTopic(t, "empty", 1, 1, nil)
	admin := cluster.Admin(t)
	acls := kadm.NewACLs().Allow("User:alice").AllowHosts("*").Topics("orders").Operations(kadm.OpRead).ResourcePatternType(kadm.ACLPatternLiteral)
	if _, err := admin.CreateACLs(t.Context(), acls); err != nil {
		t.Fatal(err)
	}
	alice := "alice"
	quotas := []kadm.AlterClientQuotaEntry{
		{
			Entity: kadm.ClientQuotaEntity{{Type: "user", Name: &alice}},
			Ops:    []kadm.AlterClientQuotaOp{{Key: "consumer_byte_rate", Value: 4000000}, {Key: "producer_byte_rate", Value: 2500000}},
		},
		{Entity: kadm.ClientQuotaEntity{{Type: "client-id"}}, Ops: []kadm.AlterClientQuotaOp{{Key: "request_percentage", Value: 99.5}}},
	}
	if _, err := admin.AlterClientQuotas(t.Context(), quotas); err != nil {
		t.Fatal(err)
	}
	login := kadm.UpsertSCRAM{User: alice, Mechanism: kadm.ScramSha256, Iterations: 8192, Password: "hunter2-hunter2"}
	if answers, err := admin.AlterUserSCRAMs(t.Context(), nil, []kadm.UpsertSCRAM{login}); err != nil || answers.Error() != nil {
		t.Fatal(err, answers.Error())
	}
}
