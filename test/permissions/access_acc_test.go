// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"context"
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
)

// clientOf returns a client that logs in as a user of the modules. Its password is the user's name
// and "-secret".
func clientOf(t *testing.T, user string, options ...kgo.Opt) *kgo.Client {
	t.Helper()
	servers, err := own.Cluster(t).ListenerServers(scramListener)
	if err != nil {
		t.Fatal(err)
	}
	login := kgo.SASL(scram.Auth{User: user, Pass: user + "-secret"}.AsSha512Mechanism())
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(servers...), login)...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return client
}

func produce(ctx context.Context, client *kgo.Client, topic string) error {
	return client.ProduceSync(ctx, &kgo.Record{Topic: topic, Value: []byte("1")}).FirstErr()
}

// consume reads a record in a consumer group and commits it.
func consume(ctx context.Context, t *testing.T, user, topic, group string) error {
	t.Helper()
	client := clientOf(t, user, kgo.ConsumerGroup(group), kgo.ConsumeTopics(topic), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.DisableAutoCommit())
	if err := client.PollFetches(ctx).Err(); err != nil {
		return err
	}
	return client.CommitUncommittedOffsets(ctx)
}

// examples returns a workspace with all examples.
func examples(t testing.TB) *cli.Workspace {
	t.Helper()
	w := cli.New(t)
	w.FailOnRisks()
	if err := os.CopyFS(w.Path("."), os.DirFS("../../examples")); err != nil {
		t.Fatal(err)
	}
	return w
}

// With the modules of the guide "Grant access", each application can do its work and nothing else.
func TestAccAccessModules(t *testing.T) {
	w := examples(t)
	w.Write("access/provider.tf", cli.ProviderBlock(own.Cluster(t).BootstrapServers()))
	w.Setenv("TF_VAR_passwords", `{ shop = "shop-secret", billing = "billing-secret", connect = "connect-secret" }`)
	w.Run("-chdir=access", "get").Succeeds()
	w.Run("-chdir=access", "apply", "-auto-approve").Succeeds()
	w.Run("-chdir=access", "plan", "-detailed-exitcode").Exits(cli.NoChanges)

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	shop, connect := clientOf(t, "shop"), clientOf(t, "connect")
	_, err := kadm.NewClient(connect).CreateTopic(ctx, 1, 3, nil, "connect-configs")
	for name, err := range map[string]error{
		"producer writes":                       produce(ctx, shop, "orders"),
		"consumer reads":                        consume(ctx, t, "billing", "orders", "billing"),
		"worker creates its internal topics":    err,
		"worker writes its internal topics":     produce(ctx, connect, "connect-configs"),
		"worker reads its internal topics":      consume(ctx, t, "connect", "connect-configs", "connect-cluster"),
		"sink connector reads in its own group": consume(ctx, t, "connect", "orders", "connect-archive"),
	} {
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	for name, c := range map[string]struct{ got, want error }{
		"producer reads":                {consume(ctx, t, "shop", "orders", "billing"), kerr.GroupAuthorizationFailed},
		"consumer writes":               {produce(ctx, clientOf(t, "billing", kgo.DisableIdempotentWrite()), "orders"), kerr.TopicAuthorizationFailed},
		"consumer uses another's group": {consume(ctx, t, "billing", "orders", "connect-cluster"), kerr.GroupAuthorizationFailed},
		"sink connector writes":         {produce(ctx, connect, "orders"), kerr.TopicAuthorizationFailed},
	} {
		if !errors.Is(c.got, c.want) {
			t.Errorf("%s: got %v, want %v", name, c.got, c.want)
		}
	}
}

// With the configuration of the guide "Organize a repository", the file of a team decides who writes
// and reads its topics, and the modules check its values.
func TestAccPlatformExample(t *testing.T) {
	w := examples(t)
	w.Setenv("KAFKA_BOOTSTRAP_SERVERS", strings.Join(own.Cluster(t).BootstrapServers(), ","))
	w.Setenv("TF_VAR_passwords", `{ web-app = "web-app-secret", billing-app = "billing-app-secret" }`)
	w.Run("-chdir=platform", "get").Succeeds()
	w.Run("-chdir=platform", "apply", "-auto-approve").Succeeds()

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if err := produce(ctx, clientOf(t, "web-app"), "web.clicks"); err != nil {
		t.Errorf("a writer of the topic cannot write: %v", err)
	}
	if err := consume(ctx, t, "billing-app", "web.clicks", "billing-app"); err != nil {
		t.Errorf("a reader of the topic cannot read: %v", err)
	}
	if err := produce(ctx, clientOf(t, "web-app"), "billing.invoices"); !errors.Is(err, kerr.TopicAuthorizationFailed) {
		t.Errorf("a user that is not a writer: got %v", err)
	}

	w.Write("platform/teams/shop.yaml", "topics: { orders: { partitions: 100 } }\nusers: []\n")
	w.Run("-chdir=platform", "plan").Exits(cli.Failed).Says("A topic can have 1 to 48 partitions")
	w.Write("platform/teams/shop.yaml", "topics: { orders: { readers: [web-ap] } }\nusers: []\n")
	w.Run("-chdir=platform", "plan").Exits(cli.Failed).Says("in its users: web-ap.")
	w.Remove("platform/teams/shop.yaml")
	w.Write("platform/teams/shop.yml", "topics: { orders: { retention-days: 365, partitions: null } }\nuser: []\n")
	w.Run("-chdir=platform", "plan").Exits(cli.Failed).
		Says("teams/shop.yml: user", "teams/shop.yml: topics.orders.retention-days", "teams/shop.yml: topics.orders.partitions")

	t.Log("A team needs no topics, and a new version rotates a password.")
	w.Write("platform/teams/shop.yml", "users: []\n")
	w.Setenv("TF_VAR_passwords", `{ web-app = "rotated-secret", billing-app = "billing-app-secret" }`)
	w.Setenv("TF_VAR_password_versions", `{ web-app = "2" }`)
	w.Run("-chdir=platform", "apply", "-auto-approve").Succeeds().Says("0 added, 1 changed, 0 destroyed")
}
