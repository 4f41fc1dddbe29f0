// SPDX-License-Identifier: MPL-2.0

package export_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/export"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// expectList runs export -list, compares its exit code and its lines, and returns its standard error.
func expectList(t *testing.T, args []string, code int, lines ...string) string {
	t.Helper()
	var stdout, stderr strings.Builder
	dir := t.TempDir()
	got := export.Run(t.Context(), "test", append([]string{"-list", "-dir", dir}, args...), &stdout, &stderr)

	var want strings.Builder
	for _, line := range lines {
		want.WriteString(line + "\n")
	}
	if got != code || stdout.String() != want.String() || strings.Contains(stderr.String(), acctest.SecretPrefix) {
		t.Errorf("%v: exit code %d, want %d\n%s\nwant\n%s\n%s", args, got, code, &stdout, &want, &stderr)
	}
	if files, err := os.ReadDir(dir); err != nil || len(files) > 0 {
		t.Errorf("There are files: %v, %v", files, err)
	}
	return stderr.String()
}

const firstTeam = `
resource "kafka_topic" "all" {
  for_each            = toset(["a", "b"])
  name                = "NAME.${each.key}"
  partitions          = 1
  deletion_protection = false
}

resource "kafka_quota" "pair" {
  count  = 1
  entity = { user = "NAME-é", client_id = "<default>" }
  config = { producer_byte_rate = 1000000 }
}

resource "kafka_user_scram_credential" "user" {
  username        = "NAME"
  scram_mechanism = "SCRAM-SHA-512"
  password        = "canary-password"
}

data "kafka_topic" "read" { name = "NAME.by-hand" }
`

const secondTeam = `
resource "kafka_topic_config" "configs" {
  topic  = "NAME.configs"
  config = { "retention.ms" = "604800001" }
}

resource "kafka_topic_assignment" "replicas" {
  topic              = "NAME.replicas"
  replication_factor = 1
}

resource "kafka_client_metrics_config" "all" {
  name   = "NAME"
  config = { metrics = "*" }
}

resource "kafka_group_config" "group" {
  group  = "NAME"
  config = { "consumer.session.timeout.ms" = "50000" }
}
`

// applyAsModule applies resources in a module, and returns the workspace.
func applyAsModule(t *testing.T, servers []string, resources string) *cli.Workspace {
	t.Helper()
	w := cli.New(t)
	if err := os.Mkdir(w.Path("team"), 0o700); err != nil {
		t.Fatal(err)
	}
	w.Write("main.tf", cli.ProviderBlock(servers)+`module "team" { source = "./team" }`)
	w.Write("team/main.tf", "terraform {\n  required_providers {\n    kafka = { source = \"kafka-layout/kafka\" }\n  }\n}\n"+resources)
	w.Run("get").Succeeds()
	w.Run("apply", "-auto-approve").Succeeds()
	return w
}

// With a state file, the output of terraform show and a state of Mongey/kafka, the list has exactly the objects that
// were created by hand.
func TestAccExport_listUnmanaged(t *testing.T) {
	h := acctest.NewHarness(t, own.Cluster(t))
	name, servers := testbed.UniqueName(t), h.Cluster.BootstrapServers()
	named := strings.NewReplacer("NAME", name).Replace
	t.Setenv("KAFKA_BOOTSTRAP_SERVERS", strings.Join(servers, ","))
	for _, topic := range []string{"configs", "replicas", "old", "by-hand", "store-changelog"} {
		h.Cluster.CreateTopic(t, name+"."+topic, 1, 1, nil)
	}
	acl := func(operation string) values {
		return values{
			"acl_principal": named("User:NAME-jürgen"), "acl_operation": operation, "acl_permission_type": "Allow",
			"resource_type": "Topic", "resource_name": named("NAME.old"),
		}
	}
	quota := func(entity values) values {
		return values{"entity": entity, "config": values{"producer_byte_rate": 1000000}}
	}
	credential := func(mechanism string) values {
		return values{"username": named("NAME-old"), "scram_mechanism": mechanism, "password": "x"}
	}
	for _, r := range []*acctest.Resource{
		h.Create("kafka_acl", acl("Read")),
		h.Create("kafka_acl", acl("Write")),
		h.Create("kafka_quota", quota(values{"user": named("NAME-old")})),
		h.Create("kafka_quota", quota(values{"client_id": named("NAME-old\ntopics forged")})),
		h.Create("kafka_user_scram_credential", credential("SCRAM-SHA-256")),
		h.Create("kafka_user_scram_credential", credential("SCRAM-SHA-512")),
	} {
		defer h.Destroy(r)
	}

	first, second := applyAsModule(t, servers, named(firstTeam)), applyAsModule(t, servers, named(testbed.SupportedBlocks(secondTeam)))
	defer first.Run("destroy", "-auto-approve")
	defer second.Run("destroy", "-auto-approve")
	first.Write("shown.json", first.Run("show", "-json").Succeeds().Stdout)
	mongey, err := os.ReadFile("testdata/mongey.json")
	if err != nil {
		t.Fatal(err)
	}
	first.Write("mongey.json", named(string(mongey)))
	args := []string{
		"-name-regex", name, "-exclude-regex", "-changelog$", "-exclude-regex", "",
		"-managed", first.Path("shown.json"), "-managed", second.Path("terraform.tfstate"), "-managed", first.Path("mongey.json"),
	}
	with := func(more ...string) []string { return slices.Concat(args, more) }

	expectList(t, args, export.Listed,
		named("topics NAME.by-hand"),
		named("acls User:NAME-jürgen|*|Write|Allow|Topic|NAME.old|Literal"),
		named(`quotas "client-id=NAME-old\ntopics forged"`),
		named("users NAME-old|SCRAM-SHA-512"))
	expectList(t, with("-exclude-regex", "by-hand|old"), export.Complete)

	t.Log("Without -list, the same objects get files.")
	w := workspace(t, servers)
	if code, _ := run(t, w, servers, args...); code != export.Complete {
		t.Error("The export is not complete")
	}
	expectImports(w, 4)
	if _, output := run(t, w, servers, with("-force")...); !strings.Contains(output, "The new topics.tf lacks the objects of -managed") {
		t.Error("-force replaces a file without a warning")
	}

	t.Log("A name that only Terraform's normalization makes equal to a managed one is not managed.")
	defer h.Destroy(h.Create("kafka_quota", quota(values{"user": named("NAME-e\u0301"), "client_id": "<default>"})))
	expectList(t, with("quotas", "-exclude-regex", "old"), export.Incomplete)
}

// The exit code is not 0 if a permission hides objects.
func TestAccExport_listWithFewPermissions(t *testing.T) {
	cluster := own.Cluster(t)
	closed, open, hidden := cluster.UniqueTopic(t, 1, 1), cluster.UniqueTopic(t, 1, 1), cluster.UniqueTopic(t, 1, 1)
	cluster.Grant(t, user, "DESCRIBE on Cluster", fmt.Sprintf("DESCRIBE on Topic %q", closed),
		fmt.Sprintf("DESCRIBE on Topic %q", open), fmt.Sprintf("DESCRIBE_CONFIGS on Topic %q", open))
	servers, err := cluster.ListenerServers(listener)
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("KAFKA_BOOTSTRAP_SERVERS", strings.Join(servers, ","))
	t.Setenv("KAFKA_SASL_MECHANISM", testbed.Plain)
	t.Setenv("KAFKA_SASL_USERNAME", user)
	t.Setenv("KAFKA_SASL_PASSWORD", password)
	both := closed + "|" + open

	expectList(t, []string{"quotas"}, export.Failed)
	expectList(t, []string{"quotas", "acls", "-name-regex", hidden}, export.Incomplete)
	expectList(t, []string{"topics", "-name-regex", both}, export.Incomplete, "topics "+open)
	expectList(t, []string{"topics", "-name-regex", both, "-exclude-regex", closed}, export.Listed, "topics "+open)
	expectList(t, []string{"topics", "-name-regex", both, "-exclude-regex", both}, export.Complete)
	expectList(t, []string{"topics", "-exclude-regex", "."}, export.Incomplete)
	warning := expectList(t, []string{"topics", "-name-regex", hidden}, export.Incomplete)
	if !strings.Contains(warning, `DESCRIBE on Topic "*"`) {
		t.Errorf("The warning does not name the permission: %s", warning)
	}
}
