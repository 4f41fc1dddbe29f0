// SPDX-License-Identifier: MPL-2.0

package topic_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const threeDays = 72 * time.Hour

var oneDay = values{"retention.ms": "86400000"}

// inUse is a topic with one partition, 30 records of three days ago and 10 new ones.
type inUse struct {
	*acctest.Harness
	name     string
	config   values
	resource *acctest.Resource
}

func newInUse(t *testing.T) inUse {
	t.Helper()
	h, name := acctest.NewHarness(t, testbed.Shared(t)), testbed.UniqueName(t)
	config := values{"name": name, "partitions": 1, "replication_factor": 1, "deletion_protection": false, "config": values{}}
	resource := h.Create("kafka_topic", config)
	admin := h.Cluster.Admin(t)
	t.Cleanup(func() { _, _ = admin.DeleteTopic(context.Background(), name) })

	h.Cluster.ProduceAged(t, name, 0, 30, threeDays)
	h.Cluster.ProduceAged(t, name, 0, 10, 0)
	return inUse{h, name, config, resource}
}

func (u inUse) plan(attribute string, value any) *acctest.Plan {
	return u.Plan(u.resource, u.config.With(attribute, value))
}

func TestRisksOfChanges(t *testing.T) {
	u := newInUse(t)
	u.Cluster.Commit(t, u.name+"-billing", u.name, 35)

	for name, c := range map[string]struct {
		attribute  string
		value      any
		risk, says string
	}{
		"shorter retention":   {"config", oneDay, "data_loss", "7 days -> 1 day. Kafka deletes up to 30 records (about "},
		"smaller retention":   {"config", values{"retention.bytes": "10"}, "unread_data_loss", "may be deleted"},
		"compaction":          {"config", values{"cleanup.policy": "compact"}, "unread_data_loss", "has not read 5 of them"},
		"lagging compaction":  {"config", values{"cleanup.policy": "compact", "min.compaction.lag.ms": "86400000"}, "data_loss", "up to 30"},
		"delayed compaction":  {"config", values{"cleanup.policy": "compact", "min.compaction.lag.ms": "2592000000"}, "data_loss", "at once"},
		"unknown value":       {"config", values{"retention.ms": acctest.Unknown}, "unread_data_loss", "not checked"},
		"unknown map":         {"config", acctest.Unknown, "unread_data_loss", "not checked"},
		"new name":            {"name", u.name + "-2", "unread_data_loss", "Kafka deletes up to 40 records"},
		"more partitions":     {"partitions", 2, "key_order", "up to 40 records"},
		"unknown partitions":  {"partitions", acctest.Unknown, "key_order", "not checked"},
		"no record so old":    {"config", values{"retention.ms": "345600000"}, "", ""},
		"no partition so big": {"config", values{"retention.bytes": "1073741824"}, "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			said := u.For(t).Plan(u.resource, u.config.With(c.attribute, c.value)).Diagnostics
			if c.risk == "" {
				said.None(t)
				return
			}
			said.One(t).Expect(t, c.says, "\nRisk: "+c.risk+":"+u.name)
		})
	}

	unread := "Risk: unread_data_loss:" + u.name
	u.Plan(u.resource, nil).Diagnostics.One(t).Expect(t, unread, u.name+"-billing")
	u.Walk().Replace(u.resource, u.config).Diagnostics.One(t).Expect(t, unread)

	tainted := u.Walk()
	tainted.Refresh(u.resource).None(t)
	tainted.Plan(u.Resource("kafka_topic"), u.config).Diagnostics.One(t).Expect(t, unread, "tainted")

	for typeName, config := range map[string]values{
		"kafka_topic_config":     {"topic": u.name, "config": oneDay},
		"kafka_topic_assignment": {"topic": u.name, "partitions": 2},
	} {
		u.Plan(u.Resource(typeName), config).Diagnostics.One(t).Expect(t, "Risk: ", u.name)
	}
	unnamed := values{"topic": acctest.Unknown, "config": oneDay}
	u.Plan(u.Resource("kafka_topic_config"), unnamed).Diagnostics.One(t).Expect(t, "not checked")
}

func TestRisksRaiseNoFalseAlarm(t *testing.T) {
	u := newInUse(t)
	u.Provider["fail_on_risks"] = strings.Split(cli.AllRisks, ",")

	u.Empty(u.resource, u.config)
	u.plan("config", values{"retention.ms": "2592000000"}).Diagnostics.None(t)
	u.Plan(u.Resource("kafka_topic"), values{"name": u.name + "-new", "config": oneDay}).Diagnostics.None(t)

	for _, key := range []kmsg.Key{kmsg.ListOffsets, kmsg.ListGroups, kmsg.DescribeLogDirs} {
		if u.Requests.Count(key.Int16()) > 0 {
			t.Errorf("A plan without a risk sent %s", key.Name())
		}
	}
}

func TestRisksStopPlansAndNoApply(t *testing.T) {
	u := newInUse(t)
	u.Provider["fail_on_risks"], u.Provider["accept_risks"] = acctest.Unknown, acctest.Unknown
	u.plan("config", oneDay).Diagnostics.One(t).Expect(t, "accept_risks")

	u.Provider["fail_on_risks"], u.Provider["accept_risks"] = nil, []string{"data_loss:" + u.name}
	saved := u.plan("config", oneDay)
	saved.Diagnostics.OneWarning(t).Expect(t, "Risk: data_loss:"+u.name)

	// After the approval, the risk becomes one that is not accepted.
	u.Cluster.Commit(t, u.name+"-late", u.name, 1)
	deferring := u.ApplyWalk()
	deferring.Refresh(u.resource).None(t)
	deferring.Plan(u.resource, u.config.With("config", oneDay)).Diagnostics.One(t).Expect(t, "Risk: unread_data_loss")
	u.ApplyPlan(saved).None(t)
}

// A refresh needs the connection, so these are plans with -refresh=false.
func TestRisksWhileTheConnectionIsUnknown(t *testing.T) {
	u := newInUse(t)
	u.Provider["bootstrap_servers"] = acctest.Unknown

	for name, config := range map[string]values{
		"destroy":           nil,
		"new name":          u.config.With("name", u.name+"-2"),
		"shorter retention": u.config.With("config", oneDay),
		"unknown map":       u.config.With("config", acctest.Unknown),
	} {
		t.Run(name, func(t *testing.T) {
			said := u.For(t).Walk().Plan(u.resource, config).Diagnostics
			said.One(t).Expect(t, "not checked", "bootstrap_servers", "Risk: unread_data_loss:"+u.name)
		})
	}
	u.Walk().Plan(u.resource, u.config.With("config", values{"flush.ms": "1000"})).Diagnostics.None(t)

	accepting := u.Accepting("unread_data_loss:" + u.name)
	accepting.Walk().Plan(u.resource, nil).Diagnostics.OneWarning(t).Expect(t, "This plan destroys the resource", u.name)
}

func TestRiskOfKeyOrderComesTrue(t *testing.T) {
	u := newInUse(t)
	partitionOfKey := func() int32 {
		record, err := u.Cluster.Client(t).ProduceSync(t.Context(), &kgo.Record{Topic: u.name, Key: []byte("customer-1")}).First()
		if err != nil {
			t.Fatal(err)
		}
		return record.Partition
	}
	compacted := u.config.With("config", values{"cleanup.policy": "compact"})
	u.Accepting("data_loss:"+u.name).Apply(u.resource, compacted)

	before := partitionOfKey()
	u.Accepting("key_order:"+u.name).Apply(u.resource, compacted.With("partitions", 7)).OneWarning(t).Expect(t, "Risk: key_order:"+u.name, "compacted")
	u.Cluster.WaitTopic(t, u.name, 7)
	if after := partitionOfKey(); after == before {
		t.Errorf("The key stayed in partition %d", after)
	}
}

// startShareGroup creates a share group that has acknowledged the records before an offset.
func (u inUse) startShareGroup(group string, offset int64) {
	request := kmsg.NewPtrAlterShareGroupOffsetsRequest()
	request.GroupID = group
	request.Topics = []kmsg.AlterShareGroupOffsetsRequestTopic{{
		Topic:      u.name,
		Partitions: []kmsg.AlterShareGroupOffsetsRequestTopicPartition{{StartOffset: offset}},
	}}

	u.WaitFor("the share coordinator", func(ctx context.Context) error {
		response, err := request.RequestWith(ctx, u.Client)
		if err != nil {
			return err
		}
		if response.ErrorCode != 0 {
			return kerr.ErrorForCode(response.ErrorCode)
		}
		return kerr.ErrorForCode(response.Topics[0].Partitions[0].ErrorCode)
	})
}

func TestRisksNameGroupsOfEachProtocol(t *testing.T) {
	testbed.Needs(t, testbed.ShareGroups)
	u := newInUse(t)
	classic, modern, share := u.name+"-classic", u.name+"-modern", u.name+"-share"
	u.Cluster.Commit(t, classic, u.name, 10)
	u.Cluster.Commit(t, modern, u.name, 20)
	u.Cluster.CleanUpShareGroup(t, share)
	u.startShareGroup(share, 5)

	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	topics := kgo.ConsumeTopics(u.name)
	for _, consumer := range []*kgo.Client{
		u.Cluster.Client(t, topics, kgo.ConsumerGroup(classic), kgo.DisableAutoCommit()),
		u.Cluster.Client(t, topics, kgo.ConsumerGroup(modern), kgo.DisableAutoCommit(), kgo.ServerSideBalancer()),
	} {
		if err := consumer.PollRecords(ctx, 1).Err(); err != nil {
			t.Fatal(err)
		}
	}

	u.plan("config", oneDay).Diagnostics.Stop(t, "unread_data_loss:"+u.name).Expect(t,
		fmt.Sprintf("Group %q (0 members) has not read 25 of them.", share),
		fmt.Sprintf("If group %q is abandoned", share),
		fmt.Sprintf("Group %q (1 member) has not read 20 of them.", classic),
		fmt.Sprintf("Group %q (1 member) has not read 10 of them.", modern))
	if u.Requests.Count(kmsg.ConsumerGroupDescribe.Int16()) == 0 {
		t.Error("No group has the consumer protocol")
	}
}

// Kafka 2.2 reads one group per request, and reports neither the states of groups nor permissions.
func TestRisksWithOldRequestVersions(t *testing.T) {
	u := newInUse(t)
	u.Cluster.Commit(t, u.name, u.name, 10)

	newest := map[kmsg.Key]int16{kmsg.ListOffsets: 5, kmsg.OffsetFetch: 5, kmsg.ListGroups: 2, kmsg.DescribeGroups: 2}
	defer u.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
		if _, ok := q.Body.(*kmsg.ApiVersionsRequest); !ok {
			return testbed.Forward()
		}
		return testbed.EditAnswer(func(r kmsg.Response) {
			offered := r.(*kmsg.ApiVersionsResponse)
			offered.ApiKeys = slices.DeleteFunc(offered.ApiKeys, func(k kmsg.ApiVersionsResponseApiKey) bool {
				return k.ApiKey == kmsg.DescribeCluster.Int16()
			})
			for i, key := range offered.ApiKeys {
				if version, ok := newest[kmsg.Key(key.ApiKey)]; ok {
					offered.ApiKeys[i].MaxVersion = version
				}
			}
		})
	})()

	u.plan("config", oneDay).Diagnostics.Stop(t, "unread_data_loss:"+u.name).Expect(t, "up to 30 records", "(0 members) has not read 20", "may be in use")
	if version := u.Requests.RequestsOf(kmsg.OffsetFetch.Int16())[0].Body.GetVersion(); version != 5 {
		t.Errorf("OffsetFetch has version %d", version)
	}
}

func TestRiskOfDeletingAnInternalTopic(t *testing.T) {
	const name = "__consumer_offsets"
	u := newInUse(t)
	u.Cluster.Commit(t, u.name, u.name, 1)
	u.Provider["deletable_topics"] = []string{name}

	internal := u.Resource("kafka_topic")
	u.Walk().Import(internal, name).NoErrors(t)
	u.Plan(internal, nil).Diagnostics.Errors().Expect(t, "internal topic", "Risk: outage:"+name, "Risk: data_loss:"+name)
}

// A temporary code is repeated, and no other code makes a risk look safe.
func TestRisksWithErrorCodes(t *testing.T) {
	u := newInUse(t)
	u.Cluster.Commit(t, u.name, u.name, 1)

	for _, c := range []struct {
		request kmsg.Key
		level   int
		code    *kerr.Error
		says    string
	}{
		{kmsg.ListOffsets, 2, kerr.NotLeaderForPartition, "has not read 29"},
		{kmsg.ListOffsets, 2, kerr.UnknownTopicOrPartition, "has not read 29"},
		{kmsg.ListOffsets, 2, kerr.KafkaStorageError, "not checked"},
		{kmsg.ListOffsets, 2, kerr.TopicAuthorizationFailed, "DESCRIBE on Topic"},
		{kmsg.ListGroups, 0, kerr.CoordinatorLoadInProgress, "has not read 29"},
		{kmsg.ListGroups, 0, kerr.UnknownServerError, "not checked"},
		{kmsg.OffsetFetch, 1, kerr.NotCoordinator, "has not read 29"},
		{kmsg.OffsetFetch, 1, kerr.GroupAuthorizationFailed, "DESCRIBE on Group"},
		{kmsg.DescribeLogDirs, 0, kerr.UnknownServerError, "has not read 29"},
	} {
		u.Requests.Next(c.request.Int16(), testbed.EditAnswer(func(r kmsg.Response) { testbed.SetCode(r, c.level, c.code.Code, "") }))
		said := u.plan("config", oneDay).Diagnostics.Errors()
		said.Expect(t, c.says, "Risk: unread_data_loss:"+u.name)
		if strings.HasPrefix(c.says, "has not read") {
			said.One(t)
		}
	}
}

func TestAccRisksShowTheOneTopicThatMatters(t *testing.T) {
	w, cluster := cli.New(t), testbed.Shared(t)
	topics := cluster.UniqueTopics(t, 50)
	used, group := topics[17], topics[17]+"-billing"
	cluster.ProduceAged(t, used, 0, 1500, threeDays)
	cluster.Commit(t, group, used, 300)
	w.Write("main.tf", cli.ProviderBlock(cluster.BootstrapServers())+fmt.Sprintf(`
resource "kafka_topic_config" "all" {
  for_each = toset(split(",", %q))
  topic    = each.key
  config   = { "retention.ms" = "86400000" }
}
`, strings.Join(topics, ",")))

	failed := w.Run("plan", "-json").Exits(cli.Failed).Diagnostics("error")
	if len(failed) != 1 || !strings.HasSuffix(failed[0].Detail, "\nRisk: unread_data_loss:"+used) {
		t.Errorf("The plan fails with %v", failed)
	}

	w.AcceptRisks("unread_data_loss:" + used)
	plan := w.Run("plan", "-no-color", "-out=plan").Succeeds().Says(group, "up to 1,500 records", "has not read 1,200 of them")
	if _, end, _ := strings.Cut(plan.Stdout, "Plan:"); strings.Count(end, "\n") > 40 || !strings.Contains(end, used) {
		t.Errorf("More than 40 lines follow the plan, or they lack the topic:\n%s", end)
	}
	w.Run("apply", "plan").Succeeds().Says("50 added")
}
