// SPDX-License-Identifier: MPL-2.0

package export_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/kafka-layout/terraform-provider-kafka/internal/export"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

type (
	values  = acctest.Values
	configs = map[string]string
)

// workspace returns a workspace whose provider is configured by environment variables.
func workspace(t testing.TB, servers []string) *cli.Workspace {
	t.Helper()
	w := cli.New(t)
	w.Setenv("KAFKA_BOOTSTRAP_SERVERS", strings.Join(servers, ","))
	return w
}

// run exports to the workspace and returns the exit code and the output.
func run(t testing.TB, w *cli.Workspace, servers []string, args ...string) (code int, output string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), cli.Provider(t), append([]string{"export", "-dir", w.Path(".")}, args...)...)
	cmd.Env = append(os.Environ(), "KAFKA_BOOTSTRAP_SERVERS="+strings.Join(servers, ","))
	text, err := cmd.CombinedOutput()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		t.Fatal(err)
	}
	t.Logf("export %s: exit code %d\n%s", strings.Join(args, " "), cmd.ProcessState.ExitCode(), text)
	return cmd.ProcessState.ExitCode(), string(text)
}

// expectImports fails the test unless a plan imports so many resources and changes nothing.
func expectImports(w *cli.Workspace, resources int) {
	w.Run("fmt", "-check", "-diff").Succeeds()
	w.Run("plan").Succeeds().Says(fmt.Sprintf("Plan: %d to import, 0 to add, 0 to change, 0 to destroy.", resources))
}

func create(t testing.TB, c *testbed.Cluster, topics int) {
	t.Helper()
	names := make([]string, 0, topics)
	for i := range topics {
		names = append(names, fmt.Sprintf([]string{"orders.v%d", "payments-%d", "Web_Clicks%d", "%d.audit", "TEAM.A-b_%d"}[i%5], i))
	}
	retention := "604800001"
	if _, err := c.Admin(t).CreateTopics(t.Context(), 1, 1, map[string]*string{"retention.ms": &retention}, names...); err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		c.WaitTopic(t, name, 1)
	}
}

// A cluster of 300 topics, 50 ACLs, 10 quotas and 5 users is listed with few requests. After an export, a plan
// imports it and changes nothing.
func TestAccExport_wholeCluster(t *testing.T) {
	testbed.Slow(t, "it exports 365 objects")
	const topics, acls, quotas, users = 300, 50, 10, 5
	h := acctest.NewHarness(t, own.Cluster(t))
	create(t, h.Cluster, topics)
	admin := h.Cluster.Admin(t)
	for i := range acls / 5 {
		b := kadm.NewACLs().Allow(fmt.Sprintf("User:CN=app-%d,O=Shop", i)).AllowHosts().ResourcePatternType(kadm.ACLPatternPrefixed).
			Topics("orders.", "TEAM.").Groups("a b", "${x}").Clusters().Operations(kadm.OpAlter)
		if _, err := admin.CreateACLs(t.Context(), b); err != nil {
			t.Fatal(err)
		}
	}
	for i := range quotas {
		r := h.Resource("kafka_quota")
		h.Apply(r, values{"entity": []values{{"user": fmt.Sprint("user-", i)}, {"client_id": "<default>"}, {"user": "jürgen", "client_id": fmt.Sprint("web.", i)}}[min(i, 2)],
			"config": values{"producer_byte_rate": 1000000 + i, "request_percentage": 1000.1}})
	}
	for i := range users {
		h.Apply(h.Resource("kafka_user_scram_credential"), values{"username": fmt.Sprint("User.", i), "scram_mechanism": "SCRAM-SHA-512", "scram_iterations": 4096 + i, "password": "x"})
	}
	h.Requests.Reset()
	walk, listed := h.Walk(), 0
	for _, typeName := range []string{"kafka_topic", "kafka_acl", "kafka_quota", "kafka_user_scram_credential"} {
		found, diags := walk.List(typeName, nil, true, 0)
		diags.None(t)
		listed += len(found)
	}
	if requests := len(h.Requests.Requests()); listed != topics+acls+quotas+users || requests > 20 {
		t.Errorf("%d objects were listed with %d requests:\n%s", listed, requests, h.Requests)
	}
	w := workspace(t, h.Cluster.BootstrapServers())
	if code, _ := run(t, w, h.Cluster.BootstrapServers(), "topics", "acls", "quotas", "users"); code != export.Complete {
		t.Fatal("The export is not complete")
	}
	expectImports(w, listed)
}

// Only objects with a matching name are exported. Existing files are not overwritten, and the directory's own
// provider configuration is used.
func TestAccExport_selectedByName(t *testing.T) {
	cluster := own.Cluster(t)
	prefix := testbed.UniqueName(t)
	cluster.CreateTopic(t, prefix+".orders", 1, 3, configs{"cleanup.policy": "compact"})
	cluster.CreateTopic(t, "__"+prefix, 1, 3, nil)
	servers := cluster.BootstrapServers()
	w := workspace(t, servers)
	w.Write("main.tf", cli.ProviderBlock(servers))
	w.Run("fmt").Succeeds()
	if code, output := run(t, w, servers, "-name-regex", prefix); code != export.Complete || !strings.Contains(output, "main.tf configures the providers") {
		t.Fatal("The export is not complete, or does not name main.tf")
	}
	expectImports(w, 1)

	if code, output := run(t, w, servers, "-name-regex", prefix, "topics"); code != export.Failed || !strings.Contains(output, "topics.tf, topics_import.tf already") {
		t.Error("Existing files are not an error")
	}
	if code, _ := run(t, w, servers, "topics", "-force", "-include-internal", "-name-regex", prefix); code != export.Complete {
		t.Error("Existing files are not overwritten with -force")
	}
	expectImports(w, 2)

	empty := workspace(t, servers)
	empty.Write("provider.tf", "terraform {\n  backend \"local\" {}\n}\n")
	if code, output := run(t, empty, servers, "topics", "-name-regex", prefix); code != export.Failed || !strings.Contains(output, "provider.tf already") {
		t.Error("An existing provider.tf without a provider is not an error")
	}
}

// Kafka does not return passwords of brokers. They are not exported, and no plan removes them.
func TestAccExport_secretsOfBrokers(t *testing.T) {
	const secret = "listener.name.external.ssl.keystore.password"
	h := acctest.NewHarness(t, own.Cluster(t))
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{secret: "canary-s3cret", "log.cleaner.threads": "2"})
	h.ChangeConfigs(acctest.ClusterDefault, acctest.Change{"log.cleaner.threads": "1"})
	defer h.ResetBrokerConfigs()
	servers := h.Cluster.BootstrapServers()
	for name, ownProvider := range map[string]bool{"new provider block": false, "existing provider block": true} {
		w := workspace(t, servers)
		if ownProvider {
			w.Write("main.tf", cli.ProviderBlock(servers))
		}
		if code, output := run(t, w, servers, "broker_configs"); code != export.Complete || !strings.Contains(output, "does not return the value of "+secret) {
			t.Fatalf("%s: the export is not complete, or does not name the secret", name)
		}
		if !ownProvider {
			expectImports(w, 2)
		}
		w.Run("apply", "-auto-approve").Succeeds().Says("2 imported, 0 added", "0 destroyed")
		w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges)
		h.ExpectConfigs(acctest.Broker(1), configs{secret: acctest.Hidden, "log.cleaner.threads": "2"})
	}
}

// A kind that the principal may not read is skipped, and the exit code says so.
func TestAccExport_missingPermission(t *testing.T) {
	cluster := own.Cluster(t)
	topic := cluster.UniqueTopic(t, 1, 1)
	cluster.Grant(t, user, fmt.Sprintf("DESCRIBE on Topic %q", topic), fmt.Sprintf("DESCRIBE_CONFIGS on Topic %q", topic), "DESCRIBE on Cluster")
	servers, err := cluster.ListenerServers(listener)
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("KAFKA_SASL_MECHANISM", testbed.Plain)
	t.Setenv("KAFKA_SASL_USERNAME", user)
	t.Setenv("KAFKA_SASL_PASSWORD", password)
	w := workspace(t, servers)
	code, output := run(t, w, servers)
	if code != export.Incomplete || !strings.Contains(output, "topics: 1 (without internal topics)\n") || !strings.Contains(output, "quotas: skipped.") || !strings.Contains(output, "Not exported: quotas, broker_configs") {
		t.Error("The export does not say which kinds are missing and why")
	}
	if code, _ := run(t, w, servers, "quotas"); code != export.Failed {
		t.Error("An export of nothing does not fail")
	}
	t.Setenv("KAFKA_SASL_PASSWORD", "wrong")
	if code, output := run(t, w, servers, "quotas"); code != export.Failed || strings.Count(output, "Error:") != 1 {
		t.Error("A wrong password is not one error")
	}
}

// The attribute that a secret needs hides KAFKA_UNMANAGED_KEYS, and the import still leaves the configs of that variable.
func TestAccExport_variableBesideASecret(t *testing.T) {
	const secret, variable = "listener.name.external.ssl.keystore.password", "retention.*,log.cleaner.backoff.ms"
	h := acctest.NewHarness(t, own.Cluster(t))
	topic, ofTopic := testbed.UniqueName(t), configs{"retention.ms": "-1", "max.message.bytes": "2000000"}
	h.Cluster.CreateTopic(t, topic, 1, 3, ofTopic)
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{secret: "canary-s3cret", "log.cleaner.threads": "2", "log.cleaner.backoff.ms": "20000"})
	defer h.ResetBrokerConfigs()

	t.Setenv("KAFKA_UNMANAGED_KEYS", variable)
	w := workspace(t, h.Requests.BootstrapServers())
	w.Setenv("KAFKA_UNMANAGED_KEYS", variable)
	code, output := run(t, w, h.Cluster.BootstrapServers(), "topics", "broker_configs", "-name-regex", "^1$|"+topic)
	if code != export.Complete || strings.Contains(output, "KAFKA_UNMANAGED_KEYS") {
		t.Fatal("The export is not complete, or its files need the variable")
	}

	h.Requests.Reset()
	expectImports(w, 2)
	w.Run("apply", "-auto-approve").Succeeds().Says("2 imported, 0 added, 0 changed")
	w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges)
	h.ExpectNoWrites()
	h.ExpectConfigs(acctest.Topic(topic), ofTopic)
	h.ExpectConfigs(acctest.Broker(1), configs{secret: acctest.Hidden, "log.cleaner.threads": "2", "log.cleaner.backoff.ms": "20000"})
}
