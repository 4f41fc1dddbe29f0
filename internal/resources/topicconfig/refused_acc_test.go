// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// A config that a broker rejects fails the plan, at the attribute and with the broker's message.
// Nothing is applied.
func TestAccTopicConfig_rejectedPlan(t *testing.T) {
	t.Parallel()
	w := cli.New(t)
	cluster := testbed.Shared(t)
	good, bad := cluster.UniqueTopic(t, 1, 1), cluster.UniqueTopic(t, 1, 1)
	recorder := testbed.Record(t, cluster)
	w.Write("main.tf", cli.ProviderBlock(recorder.BootstrapServers())+
		resourceBlock("good", good, map[string]string{"retention.ms": "3600000"})+
		resourceBlock("bad", bad, map[string]string{"retention.ms": "sixty"}))

	r := w.Run("apply", "-auto-approve", "-json").Exits(cli.Failed)
	problems := r.Diagnostics("error")
	if len(problems) != 1 {
		t.Fatalf("%d errors, expected 1:\n%s", len(problems), r.Stdout)
	}
	problem := problems[0]
	if problem.Address != "kafka_topic_config.bad" || strings.TrimSpace(problem.Snippet.Code) != `"retention.ms" = "sixty"` {
		t.Errorf("The error is at %s, %q", problem.Address, problem.Snippet.Code)
	}
	if want := fmt.Sprintf("Kafka rejected the planned create of the configs of topic %q", bad); problem.Summary != want {
		t.Errorf("Summary %q, expected %q", problem.Summary, want)
	}
	if broker := "Invalid value sixty for configuration retention.ms: Not a number of type LONG"; !strings.Contains(problem.Detail, broker) {
		t.Errorf("The broker's message %q is not in %q", broker, problem.Detail)
	}
	if started := r.Of("apply_start"); len(started) != 0 {
		t.Errorf("The apply started: %v", started)
	}
	// The two topics are validated in one request or in two, depending on when the CLI plans them.
	if writes := recorder.Writes(); len(writes) != 0 {
		t.Errorf("Writes reached the brokers:\n%s", recorder)
	}
}

// Terraform panics on a path with a string key if the configuration writes its keys as numbers.
// Only a test with Terraform itself can show this.
func TestAccTopicConfig_numberAsKey(t *testing.T) {
	t.Parallel()
	w := cli.New(t)
	cluster := testbed.Shared(t)
	topic := cluster.UniqueTopic(t, 1, 1)
	for config, says := range map[string]string{
		`config = { 1 = "x", "retention.ms" = "1000" }`:                                         "Unknown topic config name: 1",
		`config = { 1 = "1000", "retention.ms" = "1000" }` + "\n  sensitive_config = { 1 = 2 }": `Config "1" is declared twice`,
	} {
		w.Write("main.tf", fmt.Sprintf("%s\nresource \"kafka_topic_config\" \"test\" {\n  topic  = %q\n  %s\n}\n", cli.ProviderBlock(cluster.BootstrapServers()), topic, config))
		w.Run("plan", "-no-color").Exits(cli.Failed).Says(says, "with kafka_topic_config.test").SaysNot("panic")
	}
}

// A value that is too long for Kafka's protocol is rejected without a request to a broker.
func TestAccTopicConfig_tooLongValue(t *testing.T) {
	t.Parallel()
	w := cli.New(t)
	cluster := testbed.Shared(t)
	topic := cluster.UniqueTopic(t, 1, 1)
	recorder := testbed.Record(t, cluster)
	w.Write("main.tf", cli.ProviderBlock(recorder.BootstrapServers())+resourceBlock("long", topic,
		map[string]string{"follower.replication.throttled.replicas": strings.Repeat("0:1,", 10_000)}))

	w.Run("plan").Exits(cli.Failed).Says("Error: Config value is too long", "The value has 40000 bytes; Kafka's protocol carries at most 32767")
	if requests := recorder.Requests(); len(requests) != 0 {
		t.Errorf("Requests reached the brokers:\n%s", recorder)
	}
}
