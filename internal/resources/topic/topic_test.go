// SPDX-License-Identifier: MPL-2.0

package topic_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const (
	kafkaTopic = "kafka_topic"
	minInSync  = "min.insync.replicas"
)

type values = acctest.Values

// with returns a configuration with changes.
func with(config, changes values) values {
	all := maps.Clone(config)
	maps.Copy(all, changes)
	return all
}

// bench is a harness and the name of a topic of the test's own.
type bench struct {
	*acctest.Harness
	topic string
	admin *kadm.Client
}

func newBench(t testing.TB) bench {
	t.Helper()
	h := acctest.NewHarness(t, testbed.Shared(t))
	return bench{h, testbed.UniqueName(t), kadm.NewClient(h.Client)}
}

// partitions returns the replicas of each partition, nil if there is no such topic. It fails the test
// if brokers describe different numbers of partitions. One may show the end of a move later than the apply has seen it.
func (b bench) partitions(t testing.TB) [][]int32 {
	t.Helper()
	all, err := b.describe(t.Context())
	if errors.Is(err, errOtherReplicas) {
		b.WaitFor("all brokers to show the same replicas", func(ctx context.Context) error {
			all, err = b.describe(ctx)
			return err
		})
	}
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func (b bench) awaitPartitions(t testing.TB, n int) {
	t.Helper()
	b.WaitFor(fmt.Sprint(n, " partitions"), func(ctx context.Context) error {
		if all, err := b.describe(ctx); err != nil || len(all) != n {
			return fmt.Errorf("%v: %w", all, err)
		}
		return nil
	})
}

var errOtherReplicas = errors.New("the replicas differ")

func (b bench) describe(ctx context.Context) ([][]int32, error) {
	var all [][]int32
	for i, broker := range b.Cluster.Brokers() {
		request := kmsg.NewPtrMetadataRequest()
		name := kmsg.NewMetadataRequestTopic()
		name.Topic = &b.topic
		request.Topics = append(request.Topics, name)
		response, err := request.RequestWith(ctx, b.Client.Broker(broker.ID))
		if err != nil {
			return nil, err
		}
		here := make([][]int32, len(response.Topics[0].Partitions))
		for _, p := range response.Topics[0].Partitions {
			here[p.Partition] = p.Replicas
		}
		switch {
		case i == 0:
		case len(here) != len(all):
			return nil, fmt.Errorf("broker %d describes %v, others %v", broker.ID, here, all)
		case fmt.Sprint(here) != fmt.Sprint(all):
			return nil, fmt.Errorf("%w: broker %d describes %v, others %v", errOtherReplicas, broker.ID, here, all)
		}
		all = here
	}
	return all, nil
}

func (b bench) expectSize(t testing.TB, partitions, replicas int) {
	t.Helper()
	all := b.partitions(t)
	if len(all) != partitions || slices.ContainsFunc(all, func(of []int32) bool { return len(of) != replicas }) {
		t.Fatalf("The topic has the replicas %v, want %d partitions with %d each", all, partitions, replicas)
	}
}

func TestLifeCycle(t *testing.T) {
	b := newBench(t)
	config := values{"name": b.topic, "partitions": 3, "replication_factor": 1, "config": map[string]string{"retention.ms": "3600000"}, "deletion_protection": false}
	r := b.Resource(kafkaTopic)
	b.Apply(r, config)
	b.expectSize(t, 3, 1)
	b.ExpectConfigs(acctest.Topic(b.topic), map[string]string{"retention.ms": "3600000"})
	r.ExpectState(t, "id", b.topic)
	if id, _ := r.State()["topic_id"].(string); id == "" {
		t.Error("The state has no topic_id")
	}
	b.Requests.Reset()
	b.Empty(r, config)
	b.ExpectNoWrites()

	changed := with(config, values{"partitions": 5, "replication_factor": 2, "config": map[string]string{"retention.ms": "7200000", "cleanup.policy": "delete"}})
	if p := b.Plan(r, changed); p.Action != acctest.Update {
		t.Fatalf("A change is planned as %s, want an update:\n%s", p.Action, p.Diagnostics)
	}
	b.Apply(r, changed)
	b.expectSize(t, 5, 2)
	b.ExpectConfigs(acctest.Topic(b.topic), map[string]string{"retention.ms": "7200000", "cleanup.policy": "delete"})
	b.Empty(r, changed)

	t.Log("Drift is shown and repaired.")
	b.ChangeConfigs(acctest.Topic(b.topic), acctest.Change{"retention.ms": "1"})
	b.Apply(r, changed)
	b.ExpectConfigs(acctest.Topic(b.topic), map[string]string{"retention.ms": "7200000", "cleanup.policy": "delete"})

	imported := b.Resource(kafkaTopic)
	b.Walk().Import(imported, b.topic).NoErrors(t)
	imported.ExpectState(t, "deletion_protection", true)
	b.Empty(imported, with(changed, values{"deletion_protection": true}))
	oneMore := values{}
	for i := range 5 {
		oneMore[fmt.Sprint(i)] = []any{1, 2, 3}
	}
	b.Plan(imported, values{"name": b.topic, "replication_factor": -1, "assignment": oneMore}).Expect(t, acctest.Update, "replication_factor", -1)

	b.Destroy(r)
	if left := b.partitions(t); len(left) > 0 {
		t.Fatalf("The topic exists: %v", left)
	}
	if p := b.Plan(imported, changed); p.Action != acctest.Create {
		t.Fatalf("A deleted topic is planned as %s, want a create", p.Action)
	}
}

func TestRenamedResourceIsToldToUseAMovedBlock(t *testing.T) {
	b := newBench(t)
	config := values{"name": b.topic, "deletion_protection": false}
	former := b.Create(kafkaTopic, config)
	w := b.Walk()
	w.Refresh(former).None(t)
	w.Plan(former, nil).Diagnostics.OneWarning(t).Expect(t, "it has none now")
	d := w.Plan(b.Resource(kafkaTopic), config).Diagnostics.One(t)
	if d.Expect(t, "moved block"); d.Contains("import {") {
		t.Errorf("The error suggests an import: %s", d)
	}
}

// Each plan that would delete the topic fails, also if the configuration allows it.
func TestProtectedTopicIsNotDeleted(t *testing.T) {
	b := newBench(t)
	config := values{"name": b.topic, "partitions": 3}
	open := with(config, values{"deletion_protection": false})
	r := b.Create(kafkaTopic, config)
	for name, plan := range map[string]func(w *acctest.Walk) *acctest.Plan{
		"destroy":          func(w *acctest.Walk) *acctest.Plan { return w.Plan(r, nil) },
		"-replace":         func(w *acctest.Walk) *acctest.Plan { return w.Replace(r, config) },
		"other name":       func(w *acctest.Walk) *acctest.Plan { return w.Plan(r, with(open, values{"name": b.topic + "-new"})) },
		"fewer partitions": func(w *acctest.Walk) *acctest.Plan { return w.Plan(r, with(open, values{"partitions": 2})) },
	} {
		for _, refresh := range []bool{true, false} {
			t.Run(fmt.Sprintf("%s, refresh %v", name, refresh), func(t *testing.T) {
				w := b.For(t).Walk()
				if refresh {
					w.Refresh(r).None(t)
				}
				plan(w).Diagnostics.One(t).Expect(t, "protected from deletion", b.topic, "deletion_protection = false")
			})
		}
	}
	b.expectSize(t, 3, 1)
	b.Apply(r, open)
	b.Destroy(r)
}

func TestLoweredPartitionCountReplacesAnUnprotectedTopic(t *testing.T) {
	b := newBench(t)
	config := values{"name": b.topic, "partitions": 3, "deletion_protection": false}
	r := b.Create(kafkaTopic, config)
	fewer := with(config, values{"partitions": 2})
	p := b.Plan(r, fewer)
	if p.Diagnostics.OneWarning(t).Expect(t, "All records", b.topic, "from 3 to 2"); p.Action != acctest.Replace {
		t.Fatalf("The plan is a %s", p.Action)
	}
	b.ApplyPlan(p).NoErrors(t)
	b.expectSize(t, 2, 1)
	b.Empty(r, fewer)
}

// A topic that grew outside Terraform is never replaced, also if nothing protects it.
func TestTopicThatGrewIsNotReplaced(t *testing.T) {
	b := newBench(t)
	config := values{"name": b.topic, "partitions": 2, "deletion_protection": false}
	r := b.Create(kafkaTopic, config)
	if _, err := b.admin.UpdatePartitions(t.Context(), 4, b.topic); err != nil {
		t.Fatal(err)
	}
	b.awaitPartitions(t, 4)
	for range 2 { // the second refresh has the new number in state
		d := b.Plan(r, config).Diagnostics.One(t)
		if d.Expect(t, "partitions = 4"); d.Path != "partitions" {
			t.Errorf("The error is on %q", d.Path)
		}
	}
	t.Log("With ignore_changes = [partitions], the plan has the number in state, and the apply the declared one.")
	p := b.Plan(r, with(config, values{"partitions": 4, "config": map[string]string{"flush.ms": "1000"}}))
	p.ApplyConfig = with(config, values{"config": map[string]string{"flush.ms": "1000"}})
	b.ApplyPlan(p).NoErrors(t)
	b.Plan(r, config).Diagnostics.One(t).Expect(t, "partitions = 4")
	b.Apply(r, with(config, values{"partitions": 5}))
	if p := b.Plan(r, config); p.Action != acctest.Replace {
		t.Errorf("After an apply of 5 partitions, 2 are a %q, want a replacement", p.Action)
	}
}

func TestRecreatedTopicIsNotDeleted(t *testing.T) {
	b := newBench(t)
	r := b.Create(kafkaTopic, values{"name": b.topic, "deletion_protection": false})
	p := b.Plan(r, nil)
	p.Diagnostics.OneWarning(t).Expect(t, "it has none now")
	if _, err := b.admin.DeleteTopics(t.Context(), b.topic); err != nil {
		t.Fatal(err)
	}
	b.awaitPartitions(t, 0)
	b.Cluster.CreateTopic(t, b.topic, 7, 1, nil)
	b.ApplyPlan(p).One(t).Expect(t, b.topic, "re-created", "another cluster", "Nothing was deleted")
	b.expectSize(t, 7, 1)
	b.Walk().Refresh(r).OneWarning(t).Expect(t, b.topic, "re-created", "another cluster", "cluster_id")
}

// The plan was made for another topic, which has the same replicas.
func TestConfigsOfARecreatedTopicStay(t *testing.T) {
	b := newBench(t)
	config := values{"name": b.topic, "partitions": 1, "replication_factor": 1, "config": map[string]string{"retention.ms": "3600000"}, "deletion_protection": false}
	r := b.Create(kafkaTopic, config)
	p := b.Plan(r, with(config, values{"config": map[string]string{"cleanup.policy": "compact"}}))
	p.Diagnostics.NoErrors(t)
	if _, err := b.admin.DeleteTopics(t.Context(), b.topic); err != nil {
		t.Fatal(err)
	}
	b.awaitPartitions(t, 0)
	b.Cluster.CreateTopic(t, b.topic, 1, 1, nil)
	b.ApplyPlan(p).One(t).Expect(t, b.topic, "re-created", "No config was written")
	b.ExpectConfigs(acctest.Topic(b.topic), map[string]string{})
}

// The copies to new replicas may take hours. Until then, Kafka would delete records by the former retention. It would
// reject producers if min.insync.replicas were above the present number of replicas.
func TestConfigsAreWrittenBeforeReplicasMove(t *testing.T) {
	const month = "2592000000"
	for name, c := range map[string]struct{ before, during, after map[string]string }{
		"longer retention":      {nil, map[string]string{"retention.ms": month}, map[string]string{"retention.ms": month}},
		"higher minimum, too":   {nil, map[string]string{"retention.ms": month}, map[string]string{"retention.ms": month, minInSync: "2"}},
		"inherited minimum":     {map[string]string{minInSync: "1"}, map[string]string{minInSync: "1", "retention.ms": month}, map[string]string{"retention.ms": month}},
		"lower minimum":         {map[string]string{minInSync: "2"}, map[string]string{minInSync: "1"}, map[string]string{minInSync: "1"}},
		"minimum of one, added": {nil, map[string]string{minInSync: "1"}, map[string]string{minInSync: "1"}},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBench(t)
			config := values{"name": b.topic, "partitions": 1, "replication_factor": 1, "config": c.before}
			r := b.Create(kafkaTopic, config)
			next := with(config, values{"replication_factor": 2, "config": c.after})
			p := b.Plan(r, next)
			b.before(kmsg.AlterPartitionAssignments, func() { b.ExpectConfigs(acctest.Topic(b.topic), c.during) })
			b.ApplyPlan(p).NoErrors(t)
			b.expectSize(t, 1, 2)
			b.ExpectConfigs(acctest.Topic(b.topic), c.after)
			b.Empty(r, next)
		})
	}
}

// If no replicas are copied, all configs are written by one request.
func TestHigherMinimumIsWrittenWithOtherConfigs(t *testing.T) {
	b := newBench(t)
	config := values{"name": b.topic, "partitions": 1, "replication_factor": 2, "config": map[string]string{}}
	r := b.Create(kafkaTopic, config)
	b.Requests.Reset()
	b.Apply(r, with(config, values{"config": map[string]string{minInSync: "2", "retention.ms": "3600000"}}))
	if n := len(b.Requests.Writes()); n != 1 {
		t.Errorf("%d writes:\n%s", n, b.Requests)
	}
}

// To add partitions needs no right to change configs.
func TestNewPartitionsWriteNoConfigs(t *testing.T) {
	b := newBench(t)
	config := values{"name": b.topic, "partitions": 1, "config": map[string]string{"retention.ms": "3600000"}}
	r := b.Create(kafkaTopic, config)
	b.Requests.Reset()
	b.Apply(r, with(config, values{"partitions": 2}))
	for _, q := range append(b.Requests.Writes(), b.Requests.Validations()...) {
		if q.Key != int16(kmsg.CreatePartitions) {
			t.Errorf("The apply sent %v", q)
		}
	}
}

// A higher min.insync.replicas is written last, so something was written.
func TestRejectedConfigsAfterNewPartitions(t *testing.T) {
	b := newBench(t)
	b.Provider["plan_validation"] = "off"
	config := values{"name": b.topic, "partitions": 1, "replication_factor": 2, "config": map[string]string{}}
	r := b.Create(kafkaTopic, config)
	p := b.Plan(r, with(config, values{"partitions": 2, "config": map[string]string{minInSync: "3000000000", "retention.ms": "3600000"}, "skip_checks": []any{"min_insync_replicas"}}))
	b.ApplyPlan(p).One(t).Expect(t, minInSync, "All other changes of the topic were applied")
	b.expectSize(t, 2, 2)
	b.ExpectConfigs(acctest.Topic(b.topic), map[string]string{"retention.ms": "3600000"})
	r.ExpectState(t, "partitions", 2)
}

// before calls do before the first write of this kind reaches a broker.
func (b bench) before(key kmsg.Key, do func()) {
	var once sync.Once
	b.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
		if q.Key == int16(key) && q.IsWrite() {
			once.Do(do)
		}
		return testbed.Forward()
	})
}

// A smaller replication factor is applied after the configs, so something was written.
func TestOutdatedReplicasAfterChangedConfigs(t *testing.T) {
	b := newBench(t)
	config := values{"name": b.topic, "partitions": 1, "replication_factor": 2, "config": map[string]string{}}
	r := b.Create(kafkaTopic, config)
	p := b.Plan(r, with(config, values{"replication_factor": 1, "config": map[string]string{"retention.ms": "3600000"}}))
	p.Diagnostics.NoErrors(t)
	b.before(kmsg.IncrementalAlterConfigs, func() { b.addPartitions(t, 2) })
	d := b.ApplyPlan(p).One(t)
	if d.Expect(t, b.topic, "The configs were changed, and the replicas were not", "Plan again"); d.Contains("Nothing was written") {
		t.Error(d)
	}
	b.ExpectConfigs(acctest.Topic(b.topic), map[string]string{"retention.ms": "3600000"})
}

// addPartitions adds partitions outside Terraform.
func (b bench) addPartitions(t testing.TB, total int) {
	if _, err := b.admin.UpdatePartitions(t.Context(), total, b.topic); err != nil {
		t.Error(err)
	}
	b.awaitPartitions(t, total)
}

// Two applies add partitions to one topic at the same time. Kafka rejects the second one.
func TestPartitionsOfAnotherApplyAreAnErrorWithARemedy(t *testing.T) {
	b := newBench(t)
	r := b.Create(kafkaTopic, values{"name": b.topic, "partitions": 1})
	p := b.Plan(r, values{"name": b.topic, "partitions": 2})
	b.before(kmsg.CreatePartitions, func() { b.addPartitions(t, 2) })
	b.ApplyPlan(p).One(t).Expect(t, b.topic, "INVALID_PARTITIONS", "may have changed the topic at the same time", "Plan again")
}

func TestInvalidReplicationFactorIsOneError(t *testing.T) {
	b := newBench(t)
	for _, factor := range []int{0, -2, 32768} {
		b.Walk().Validate(kafkaTopic, values{"name": b.topic, "replication_factor": factor}).One(t).Expect(t, "replication_factor", fmt.Sprint(factor))
	}
}

func TestPlacementRestrictsTheBrokersOfANewTopic(t *testing.T) {
	b := newBench(t)
	config := values{"name": b.topic, "partitions": 3, "placement": values{"brokers": []any{2}}}
	r := b.Resource(kafkaTopic)
	b.Apply(r, config)
	if got := fmt.Sprint(b.partitions(t)); got != "[[2] [2] [2]]" {
		t.Fatalf("The replicas are %s", got)
	}
	b.Empty(r, config)
}

func TestProducersThatCouldNotWriteAreAWarning(t *testing.T) {
	b := newBench(t)
	p := b.Plan(b.Resource(kafkaTopic), values{"name": b.topic, "replication_factor": 1, "config": map[string]string{"min.insync.replicas": "2"}})
	p.Diagnostics.OneWarning(t).Expect(t, "min.insync.replicas = 2", "1 replica")
}

// kafka_topic can be used with the other two resources if each manages something else.
func TestOneOwnerForReplicasAndForConfigs(t *testing.T) {
	b := newBench(t)
	config := values{"name": b.topic, "partitions": 2, "config": oneDay}
	r := b.Create(kafkaTopic, config)
	for typeName, other := range map[string]values{
		"kafka_topic_config":     {"topic": b.topic, "config": oneDay},
		"kafka_topic_assignment": {"topic": b.topic, "partitions": 2},
		"kafka_topic":            {"name": b.topic},
	} {
		t.Run(typeName, func(t *testing.T) {
			w := b.For(t).Walk()
			w.Refresh(r).None(t)
			w.Plan(r, config).Diagnostics.None(t)
			errs := w.Plan(b.Resource(typeName), other).Diagnostics.Errors()
			errs.Expect(t, "Two resources", typeName, b.topic)
			if typeName == kafkaTopic {
				return
			}
			w = b.For(t).Walk()
			w.Refresh(r).None(t)
			w.Plan(r, values{"name": b.topic}).Diagnostics.NoErrors(t)
			w.Plan(b.Resource(typeName), other).Diagnostics.NoErrors(t)
		})
	}
}

// A kafka_topic takes over the configs of a kafka_topic_config. Terraform applies the destroy of the
// former resource, and perhaps nothing else. Terraform plans the two in any order.
func TestConfigsThatMoveIntoTheTopicAreNotReset(t *testing.T) {
	b := newBench(t)
	set := map[string]string{"retention.ms": "-1"}
	r := b.Create(kafkaTopic, values{"name": b.topic, "partitions": 1})
	former := b.Create("kafka_topic_config", values{"topic": b.topic, "config": set})
	next := values{"name": b.topic, "partitions": 1, "config": set}

	plan := b.Walk()
	plan.Refresh(r).NoErrors(t)
	plan.Refresh(former).NoErrors(t)
	plan.Plan(former, nil).Diagnostics.NoErrors(t)
	plan.Plan(r, next).Diagnostics.One(t).Expect(t, "would reset the configs", b.topic, "removed block")

	plan = b.Walk()
	plan.Plan(r, next).Diagnostics.None(t)
	plan.Plan(former, nil).Diagnostics.One(t).Expect(t, "would reset the configs", b.topic, "removed block")
}

// A topic that two resources have in state is an error, because one of them could delete it.
func TestTopicIsInStateOnce(t *testing.T) {
	b := newBench(t)
	r := b.Create(kafkaTopic, values{"name": b.topic})
	w := b.Walk()
	w.Refresh(r).None(t)
	w.Import(b.Resource(kafkaTopic), b.topic).One(t).Expect(t, "State has", b.topic, "twice", "terraform state rm")
}

// The state of other providers gives an empty plan, also without a refresh.
func TestStateOfOtherProvidersIsRead(t *testing.T) {
	b := newBench(t)
	b.Cluster.CreateTopic(t, b.topic, 2, 1, map[string]string{"retention.ms": "3600000"})
	b.Cluster.CreateTopic(t, b.topic+".plain", 2, 1, nil)
	plain := values{"name": b.topic, "partitions": 2, "replication_factor": 1, "config": map[string]string{"retention.ms": "3600000"}}
	for name, c := range map[string]struct {
		state  string
		config values
	}{
		"declared configs":            {`"partitions": 2, "replication_factor": 1, "config": {"retention.ms": "3600000"}`, plain},
		"default replication factor":  {`"partitions": 2, "replication_factor": -1, "config": {"retention.ms": "3600000"}`, with(plain, values{"replication_factor": -1})},
		"real number in state":        {`"partitions": 2, "replication_factor": 1, "config": {"retention.ms": "3600000"}`, with(plain, values{"replication_factor": -1})},
		"no configs, created":         {`"partitions": 2, "replication_factor": 1, "config": null`, values{"name": b.topic, "partitions": 2, "replication_factor": 1}},
		"no configs, refreshed":       {`"partitions": 2, "replication_factor": 1, "config": {}`, values{"name": b.topic, "partitions": 2, "replication_factor": 1}},
		"empty configs, created":      {`"partitions": 2, "replication_factor": 1, "config": null`, with(plain, values{"name": b.topic + ".plain", "config": map[string]string{}})},
		"adoption is not declared":    {`"partitions": 2, "replication_factor": 1, "config": {"retention.ms": "3600000"}, "adopt_existing": true`, plain},
		"existing topics are adopted": {`"partitions": 2, "replication_factor": 1, "config": {"retention.ms": "3600000"}, "adopt_existing": true`, with(plain, values{"adopt_existing": true})},
	} {
		t.Run(name, func(t *testing.T) {
			b := b.For(t)
			r := b.Upgrade(kafkaTopic, 0, fmt.Sprintf(`{"id": %q, "name": %q, %s}`, c.config["name"], c.config["name"], c.state))
			w := b.Walk()
			if p := w.Plan(r, c.config); p.Action != acctest.NoOp {
				t.Fatalf("Without a refresh the plan is a %s:\nbefore %v\nafter  %v\n%s", p.Action, p.Before, p.After, p.Diagnostics)
			}
			b.Walk().Plan(r, nil).Diagnostics.One(t).Expect(t, "protected from deletion")
			more := b.Upgrade(kafkaTopic, 0, fmt.Sprintf(`{"id": %q, "name": %q, %s}`, c.config["name"], c.config["name"], c.state))
			if p := b.Walk().Plan(more, with(c.config, values{"partitions": 3})); p.Action != acctest.Update {
				t.Fatalf("More partitions without a refresh are a %s:\n%s", p.Action, p.Diagnostics)
			}
			if p := b.Plan(r, c.config); p.Action != acctest.NoOp || len(p.Diagnostics.Errors()) > 0 {
				t.Fatalf("After a refresh the plan is a %s:\nbefore %v\nafter  %v\n%s", p.Action, p.Before, p.After, p.Diagnostics)
			}
		})
	}
}

// A broker that does not delete topics says so at once.
func TestClusterThatDoesNotDeleteTopicsIsNamed(t *testing.T) {
	cluster := testbed.Own(t, testbed.Options{Brokers: 1, ServerProperties: map[string]string{"delete.topic.enable": "false"}})
	h := acctest.NewHarness(t, cluster)
	r := h.Create(kafkaTopic, values{"name": "orders", "deletion_protection": false})
	h.ApplyPlan(h.Plan(r, nil)).One(t).Expect(t, "orders", "delete.topic.enable=true on its brokers and controllers")
}

// After an upgrade from Kafka 3, Kafka 4.0 rejects each change of a topic that has configs which were removed
// (KAFKA-19851).
func TestConfigsOfKafka3DoNotStopAChange(t *testing.T) {
	cluster := testbed.Own(t, testbed.Options{Version: "3.9.2", Brokers: 1})
	cluster.CreateTopic(t, "orders", 1, 1, map[string]string{"message.format.version": "2.8", "message.timestamp.difference.max.ms": "1000", "flush.ms": "1000"})
	if err := cluster.Upgrade(t.Context(), "4.0.0"); err != nil {
		t.Fatal(err)
	}
	h := acctest.NewHarness(t, cluster)
	r := h.Resource(kafkaTopic)
	h.Walk().Import(r, "orders").NoErrors(t)
	config := values{"name": "orders", "config": map[string]string{"flush.ms": "2000"}}
	h.Apply(r, config)
	h.ExpectConfigs(acctest.Topic("orders"), map[string]string{"flush.ms": "2000"})
	h.Empty(r, config)
}

// The former topic does not count when the brokers validate the one that replaces it.
func TestReplacementIsNotRejectedForTheFormerTopic(t *testing.T) {
	long := strings.Repeat("x", 249)
	for name, names := range map[string][2]string{
		"names that collide": {testbed.UniqueName(t) + ".a", testbed.UniqueName(t) + "_a"},
		"longest name":       {(testbed.UniqueName(t) + long)[:249], ""},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBench(t)
			config := values{"name": names[0], "deletion_protection": false}
			r := b.Create(kafkaTopic, config)
			var p *acctest.Plan
			if names[1] == "" {
				p = b.Walk().Replace(r, config)
				p.Diagnostics.None(t)
			} else {
				p = b.Plan(r, with(config, values{"name": names[1]}))
				p.Diagnostics.OneWarning(t).Expect(t, "All records of topic", "cannot rename")
			}
			b.ApplyPlan(p).None(t)
			b.Destroy(r)
		})
	}
}

// Terraform plans a tainted resource as a new one.
func TestTaintedTopicIsToldFromATopicOfAnotherTool(t *testing.T) {
	b := newBench(t)
	config := values{"name": b.topic}
	r := b.Create(kafkaTopic, config)
	w := b.Walk()
	w.Refresh(r).None(t)
	d := w.Plan(b.Resource(kafkaTopic), config).Diagnostics.One(t)
	if d.Expect(t, "already exists", "terraform untaint", "moved block"); d.Contains("import {") {
		t.Errorf("The error suggests an import: %s", d)
	}
}

// Replicas are added before min.insync.replicas is raised, unless apply does not wait for them.
func TestMinInSyncIsComparedWithThePlannedReplicas(t *testing.T) {
	for _, waits := range []bool{true, false} {
		t.Run(fmt.Sprint("waits ", waits), func(t *testing.T) {
			b := newBench(t)
			config := values{"name": b.topic, "partitions": 1, "replication_factor": 1, "wait_for_completion": waits}
			r := b.Create(kafkaTopic, config)
			more := with(config, values{"replication_factor": 3, "config": map[string]string{"min.insync.replicas": "2"}})
			said := b.Plan(r, more).Diagnostics
			if waits {
				said.NoErrors(t)
			} else {
				said.Stop(t, "outage:"+b.topic).Expect(t, "will fail during the copy")
			}
			if warned := strings.Contains(said.String(), "is above its replica count"); warned == waits {
				t.Errorf("Warning about min.insync.replicas: %v\n%s", warned, said)
			}
		})
	}
}

// During a copy, min.insync.replicas is the present one, or a lower one that apply writes first.
func TestCopyThatStopsProducersIsARisk(t *testing.T) {
	two := map[string]string{minInSync: "2"}
	for name, c := range map[string]struct {
		before, after map[string]string
		stops         bool
	}{"unchanged": {two, two, true}, "lowered": {two, map[string]string{minInSync: "1"}, false}, "raised": {nil, two, false}} {
		t.Run(name, func(t *testing.T) {
			b := newBench(t)
			config := values{"name": b.topic, "partitions": 1, "replication_factor": 1, "config": c.before}
			said := b.Plan(b.Create(kafkaTopic, config), with(config, values{"replication_factor": 2, "config": c.after})).Diagnostics
			if c.stops {
				said.Stop(t, "outage:"+b.topic).Expect(t, "Producers to topic")
			} else if len(said.Errors()) > 0 || strings.Contains(said.String(), "Producers to topic") {
				t.Errorf("Producers go on, but the plan says:\n%s", said)
			}
		})
	}
}

// With ignore_changes = [config], the plan has the configs in state, and the apply the declared ones.
func TestIgnoredMinInSyncDoesNotCount(t *testing.T) {
	b := newBench(t)
	config := values{"name": b.topic, "partitions": 1, "replication_factor": 2, "config": map[string]string{minInSync: "2"}}
	r := b.Create(kafkaTopic, config)
	b.ChangeConfigs(acctest.Topic(b.topic), acctest.Change{minInSync: "1"})
	p := b.Plan(r, with(config, values{"replication_factor": 1, "config": map[string]string{minInSync: "1"}}))
	p.ApplyConfig = with(config, values{"replication_factor": 1})
	b.ApplyPlan(p).NoErrors(t)
	b.expectSize(t, 1, 1)
}

// The response to a delete is lost, and another tool creates the topic again before the next try.
func TestRepeatedDeleteSparesARecreatedTopic(t *testing.T) {
	b := newBench(t)
	p := b.Plan(b.Create(kafkaTopic, values{"name": b.topic, "deletion_protection": false}), nil)
	var once sync.Once
	b.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
		verdict := testbed.Forward()
		if q.Key == int16(kmsg.DeleteTopics) {
			once.Do(func() {
				if _, err := b.admin.DeleteTopics(t.Context(), b.topic); err != nil {
					t.Error(err)
				}
				b.awaitPartitions(t, 0)
				b.Cluster.CreateTopic(t, b.topic, 7, 1, nil)
				verdict = testbed.CloseConnection()
			})
		}
		return verdict
	})
	b.ApplyPlan(p).OneWarning(t).Expect(t, b.topic, "exists again")
	b.expectSize(t, 7, 1)
}
