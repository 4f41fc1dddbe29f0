// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// pipeline runs the jobs of the workflow in the guide "Run Terraform in CI/CD".
type pipeline struct {
	*cli.Workspace
	t *testing.T
	// prefix begins the names of all objects, and replaces NAME in configurations.
	prefix   string
	workflow string
}

// applyACLs gives the two users exactly the ACLs of the guide "Required permissions", and returns their workspace.
func applyACLs(t *testing.T, cluster *testbed.Cluster) *cli.Workspace {
	_, acls, _ := strings.Cut(readGuide(t), "```terraform\n")
	acls, _, _ = strings.Cut(acls, "```")
	admin := cli.New(t)
	admin.FailOnRisks()
	admin.Write("main.tf", cli.ProviderBlock(cluster.BootstrapServers())+acls)
	admin.Run("apply", "-auto-approve").Succeeds()
	return admin
}

func newPipeline(t *testing.T, cluster *testbed.Cluster) pipeline {
	workflow, err := os.ReadFile("../../examples/ci/github-actions.yml")
	if err != nil {
		t.Fatal(err)
	}
	servers, err := cluster.ListenerServers(listener)
	if err != nil {
		t.Fatal(err)
	}

	p := pipeline{Workspace: cli.New(t), t: t, prefix: testbed.UniqueName(t), workflow: string(workflow)}
	p.Setenv("KAFKA_BOOTSTRAP_SERVERS", strings.Join(servers, ","))
	p.Setenv("KAFKA_SASL_MECHANISM", testbed.Plain)
	p.Write("versions.tf", "terraform {\n  required_providers {\n    kafka = { source = \"kafka-layout/kafka\" }\n  }\n}\n")
	return p
}

func (p pipeline) declare(resources string) {
	p.Write("main.tf", strings.ReplaceAll(testbed.SupportedBlocks(resources), "NAME", p.prefix))
}

// enter sets the user and the risks of a job of the workflow, and returns the arguments of its Terraform command.
func (p pipeline) enter(name string) []string {
	_, job, _ := strings.Cut(p.workflow, "\n  "+name+":\n")
	job, _, _ = strings.Cut(job, "\n\n")
	forAllJobs, _, _ := strings.Cut(p.workflow, "\njobs:")
	setting := func(key string) string {
		if found := regexp.MustCompile(key + ` (.+)`).FindStringSubmatch(job + "\n" + forAllJobs); found != nil {
			return found[1]
		}
		return ""
	}

	user := setting("KAFKA_SASL_USERNAME:")
	p.Setenv("KAFKA_SASL_USERNAME", user)
	p.Setenv("KAFKA_SASL_PASSWORD", users()[user])
	p.Setenv("KAFKA_FAIL_ON_RISKS", setting("KAFKA_FAIL_ON_RISKS:"))
	p.Setenv("KAFKA_PROTECTED_PRINCIPALS", setting("KAFKA_PROTECTED_PRINCIPALS:"))
	return strings.Fields(setting("terraform " + name))
}

// job runs the Terraform command of a job, with output for people unless more has -json.
func (p pipeline) job(name string, more ...string) *cli.Result {
	p.t.Helper()
	args := slices.DeleteFunc(p.enter(name), func(arg string) bool { return arg == "-json" })
	return p.Run(slices.Concat([]string{name}, more, args)...)
}

const firstCommit = `
resource "kafka_topic" "orders" {
  name                = "NAME-orders"
  assignment          = { "0" = [1] }
  config              = { "retention.ms" = "604800000" }
  deletion_protection = false
}

resource "kafka_topic" "empty" {
  name                = "NAME-empty"
  partitions          = 1
  deletion_protection = false
}

resource "kafka_broker_config" "one" {
  broker_id      = 1
  config         = { "log.cleaner.backoff.ms" = "16000" }
  unmanaged_keys = ["*"]
}

resource "kafka_group_config" "billing" {
  group  = "NAME"
  config = { "consumer.session.timeout.ms" = "50000" }
}

resource "kafka_client_metrics_config" "all" {
  name   = "NAME"
  config = { metrics = "*" }
}

resource "kafka_quota" "billing" {
  entity = { user = "NAME" }
  config = { producer_byte_rate = 1000000 }
}

resource "kafka_user_scram_credential" "billing" {
  username        = "NAME"
  scram_mechanism = "SCRAM-SHA-512"
  password        = "secret"
}

resource "kafka_acl" "billing" {
  acl_principal       = "User:NAME"
  acl_operation       = "Read"
  acl_permission_type = "Allow"
  resource_type       = "Topic"
  resource_name       = "NAME-other"
}

data "kafka_brokers" "all" {}
`

// mistakes are changes that the apply would reject. The names of the resources are the keys of mistakeMessages.
const mistakes = `
resource "kafka_topic_config" "existing" {
  for_each = {
    name  = { "retention.msec" = "999999999" }
    type  = { "retention.ms" = "7d" }
    word  = { "compression.type" = "zip" }
    range = { "min.cleanable.dirty.ratio" = "50" }
  }

  topic  = "NAME-${each.key}"
  config = each.value
}

resource "kafka_topic" "name" {
  name   = "NAME-new"
  config = { "cleanup.polcy" = "compact" }
}

resource "kafka_topic" "replicas" {
  name               = "NAME-wide"
  replication_factor = 5
}

resource "kafka_broker_config" "static" {
  broker_id = 1
  config    = { "auto.create.topics.enable" = "true" }
}

resource "kafka_broker_config" "name" {
  cluster_default = true
  config          = { "log.retention.msec" = "5" }
}
`

var mistakeMessages = map[string]string{
	`kafka_topic_config.existing["name"]`:  `Did you mean "retention.ms"?`,
	`kafka_topic_config.existing["type"]`:  "Invalid value 7d",
	`kafka_topic_config.existing["word"]`:  "Invalid value zip",
	`kafka_topic_config.existing["range"]`: "no more than 1",
	"kafka_topic.name":                     `Did you mean "cleanup.policy"?`,
	"kafka_topic.replicas":                 testbed.ByMode("only 3 broker", "available brokers: 3"),
	"kafka_broker_config.static":           "cannot be updated dynamically",
	"kafka_broker_config.name":             `Did you mean "log.retention.ms"?`,
}

func TestAccPipeline(t *testing.T) {
	cluster := own.Cluster(t)
	admin, p := applyACLs(t, cluster), newPipeline(t, cluster)
	// ACLs on all topics would change the lockout checks of other tests.
	defer func() {
		admin.AcceptRisks("*:*")
		admin.Run("destroy", "-auto-approve").Succeeds()
	}()
	for _, name := range []string{"name", "type", "word", "range"} {
		cluster.CreateTopic(t, p.prefix+"-"+name, 1, 1, nil)
	}

	t.Log("Each mistake fails the plan of the pull request.")
	p.declare(mistakes)
	found := map[string]string{}
	for _, d := range p.job("plan", "-json").Exits(1).Diagnostics("error") {
		found[d.Address] += d.Detail
	}
	for address, want := range mistakeMessages {
		if !strings.Contains(found[address], want) {
			t.Errorf("The errors of %s lack %q: %s", address, want, found[address])
		}
	}

	t.Log("The pipeline creates each kind of object.")
	p.declare(firstCommit)
	p.job("plan").Succeeds().SaysNot("First seen at topic", "missing permission", "did not check")
	added := strings.Count(testbed.SupportedBlocks(firstCommit), "\nresource ")
	p.job("apply").Succeeds().Says(fmt.Sprintf("%d added", added)).SaysNot("permission")

	t.Log("The plan user sees records, their size and their readers.")
	orders := p.prefix + "-orders"
	cluster.ProduceAged(t, orders, 0, 20, 72*time.Hour)
	cluster.Commit(t, p.prefix+markup, orders, 5)
	p.declare(strings.Replace(firstCommit, "604800000", "86400000", 1))
	p.job("plan").Exits(1).Says("up to 20 records (about", "has not read 15", "Risk: unread_data_loss:").SaysNot("did not check")

	t.Log("The apply user stops a takeover whose topic the plan did not know.")
	cluster.ProduceAged(t, p.prefix+"-word", 0, 1, 0)
	p.declare(firstCommit + `
resource "terraform_data" "name" { input = "NAME-word" }
resource "kafka_topic_assignment" "taken" {
  topic      = terraform_data.name.output
  partitions = 2
}`)
	p.job("plan").Succeeds()
	p.job("apply").Exits(1).Says("Risk: key_order:").SaysNot("did not check")
	p.Run("state", "rm", "terraform_data.name").Succeeds()

	t.Log("It moves a replica with a throttle, changes a config and replaces a topic.")
	second := strings.NewReplacer("[1]", "[2]", "604800000", "1209600000", "NAME-empty", "NAME-renamed").Replace(firstCommit)
	p.declare(second + "provider \"kafka\" {\n  reassignment = { throttle_bytes_per_second = 50000000 }\n}\n")
	p.job("plan").Succeeds().Says("lacks ALTER on Cluster").SaysNot("ALTER_CONFIGS", "CREATE", "missing permission", "did not check")
	p.job("apply").Succeeds().Says("1 added, 1 changed, 1 destroyed").SaysNot("permission")
	p.job("plan", "-detailed-exitcode").Exits(cli.NoChanges).SaysNot("Warning: Kafka")

	t.Log("The summaries show a risk, its acceptance, the cost of a move, and the unmanaged objects.")
	needsJQ(t)
	p.checkSummaries(strings.NewReplacer("[2]", "[1]", "1209600000", "86400000").Replace(second))
	p.checkScheduledJob()
}
