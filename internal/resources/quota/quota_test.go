// SPDX-License-Identifier: MPL-2.0

package quota_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func TestMain(m *testing.M) { testbed.Main(m) }

const kafkaQuota = "kafka_quota"

type (
	values = acctest.Values
	quotas = map[string]float64
)

// declare returns a configuration with these quotas for an entity.
func declare(entity values, config values) values { return values{"entity": entity, "config": config} }

// ofType returns a configuration in the form of other providers.
func ofType(entityType string, name any, config values) values {
	return values{"entity_type": entityType, "entity_name": name, "config": config}
}

// components returns an entity as requests have it. Empty names are absent, "<default>" is the default.
func components(entity values) (all []kmsg.AlterClientQuotasRequestEntryEntity) {
	for attribute, kind := range map[string]string{"user": "user", "client_id": "client-id", "ip": "ip"} {
		if name, ok := entity[attribute].(string); ok {
			c := kmsg.AlterClientQuotasRequestEntryEntity{Type: kind}
			if name != "<default>" {
				c.Name = &name
			}
			all = append(all, c)
		}
	}
	return all
}

// expect fails the test unless every broker shows exactly these quotas for the entity.
func expect(t testing.TB, h *acctest.Harness, entity values, want quotas) {
	t.Helper()
	for _, b := range h.Cluster.Brokers() {
		if got := stored(t, h, b.ID, entity); !maps.Equal(got, want) {
			t.Fatalf("Broker %d has the quotas %v for %v, want %v", b.ID, got, entity, want)
		}
	}
}

func stored(t testing.TB, h *acctest.Harness, broker int, entity values) quotas {
	t.Helper()
	request := kmsg.NewPtrDescribeClientQuotasRequest()
	request.Strict = true
	for _, c := range components(entity) {
		component := kmsg.DescribeClientQuotasRequestComponent{EntityType: c.Type, Match: c.Name}
		if c.Name == nil {
			component.MatchType = 1
		}
		request.Components = append(request.Components, component)
	}
	response, err := request.RequestWith(t.Context(), h.Client.Broker(broker))
	if err == nil {
		err = kerr.ErrorForCode(response.ErrorCode)
	}
	if err != nil {
		t.Fatal(err)
	}
	found := quotas{}
	for _, entry := range response.Entries {
		for _, value := range entry.Values {
			found[value.Key] = value.Value
		}
	}
	return found
}

// set sets quotas outside Terraform. It returns when all brokers show them.
func set(t testing.TB, h *acctest.Harness, entity values, change quotas) {
	t.Helper()
	request := kmsg.NewPtrAlterClientQuotasRequest()
	entry := kmsg.AlterClientQuotasRequestEntry{Entity: components(entity)}
	for key, value := range change {
		entry.Ops = append(entry.Ops, kmsg.AlterClientQuotasRequestEntryOp{Key: key, Value: value})
	}
	request.Entries = append(request.Entries, entry)
	response, err := request.RequestWith(t.Context(), h.Client)
	if err == nil {
		err = kerr.ErrorForCode(response.Entries[0].ErrorCode)
	}
	if err != nil {
		t.Fatal(err)
	}
	h.WaitFor("all brokers to show the quotas", func(context.Context) error {
		for _, b := range h.Cluster.Brokers() {
			shown := stored(t, h, b.ID, entity)
			for key, value := range change {
				if shown[key] != value {
					return fmt.Errorf("broker %d shows %v", b.ID, shown)
				}
			}
		}
		return nil
	})
}

// wrote fails the test unless the provider has sent exactly one write, with these changes of one
// entity. nil removes a quota.
func wrote(t testing.TB, h *acctest.Harness, want map[string]any) {
	t.Helper()
	writes := h.Requests.Writes()
	if len(writes) != 1 {
		t.Fatalf("%d writes, want one:\n%s", len(writes), h.Requests)
	}
	got := map[string]any{}
	for _, entry := range writes[0].Body.(*kmsg.AlterClientQuotasRequest).Entries {
		for _, op := range entry.Ops {
			if got[op.Key] = op.Value; op.Remove {
				got[op.Key] = nil
			}
		}
	}
	if !reflect.DeepEqual(got, want) {
		t.Fatalf("The write is %v, want %v", got, want)
	}
}

// Quotas change in place, all in one request, so that clients are never without their quotas.
func TestLifeCycle(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	alice := values{"user": t.Name()}
	r := h.Resource(kafkaQuota)
	config := declare(alice, values{"producer_byte_rate": 4000000, "consumer_byte_rate": 5000000})
	h.Apply(r, config).None(t)
	expect(t, h, alice, quotas{"producer_byte_rate": 4000000, "consumer_byte_rate": 5000000})
	r.ExpectState(t, "id", "user="+t.Name())
	h.Requests.Reset()
	h.Empty(r, config)
	h.ExpectNoWrites()

	changed := declare(alice, values{"producer_byte_rate": 6000000, "request_percentage": 12.5})
	p := h.Plan(r, changed)
	p.Expect(t, acctest.Update, "config", values{"producer_byte_rate": int64(6000000), "request_percentage": 12.5})
	if n := len(h.Requests.Validations()); n != 1 {
		t.Errorf("%d validations, want 1:\n%s", n, h.Requests)
	}
	h.Requests.Reset()
	h.ApplyPlan(p).None(t)
	wrote(t, h, map[string]any{"producer_byte_rate": 6000000.0, "consumer_byte_rate": nil, "request_percentage": 12.5})
	expect(t, h, alice, quotas{"producer_byte_rate": 6000000, "request_percentage": 12.5})
	h.Empty(r, changed)

	h.Destroy(r).None(t)
	expect(t, h, alice, quotas{})
}

// A user, the user with a client id, and the client id are three entities.
func TestEntitiesThatShareAPartAreSeparate(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	entities := []values{
		{"user": t.Name()}, {"user": t.Name(), "client_id": t.Name()}, {"client_id": t.Name()},
		{"user": t.Name(), "client_id": "<default>"}, {"user": "<default>", "client_id": t.Name()}, {"ip": "10.1.2.3"},
	}
	configOf := func(i int) values {
		key := "producer_byte_rate"
		if entities[i]["ip"] != nil {
			key = "connection_creation_rate"
		}
		return declare(entities[i], values{key: 1000000 + i})
	}
	var resources []*acctest.Resource
	plan, apply := h.Walk(), h.Walk()
	for i := range entities {
		resources = append(resources, h.Resource(kafkaQuota))
		p := plan.Plan(resources[i], configOf(i))
		p.Diagnostics.None(t)
		apply.Apply(p, nil).None(t)
	}
	for i, r := range resources {
		h.Empty(r, configOf(i))
		imported := h.Resource(kafkaQuota)
		h.Walk().Import(imported, r.State()["id"].(string)).None(t)
		h.Empty(imported, configOf(i))
		byIdentity := h.Resource(kafkaQuota)
		w := h.Walk()
		w.ImportIdentity(byIdentity, r.Identity(w)).None(t)
		if got := byIdentity.State()["config"]; !reflect.DeepEqual(got, r.State()["config"]) {
			t.Errorf("The import of %v by identity has the quotas %v", entities[i], got)
		}
	}
	for i, r := range resources {
		h.Destroy(r)
		expect(t, h, entities[i], quotas{})
		for _, other := range resources[i+1:] {
			h.Walk().Refresh(other).None(t)
			if !other.Exists() {
				t.Fatalf("The destroy of %v removed the quotas of another entity", entities[i])
			}
		}
	}
}

// A quota that was added outside Terraform is shown and removed. A destroy removes only the quotas in
// state.
func TestQuotasFromOutsideTerraform(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	alice := values{"user": t.Name()}
	config := declare(alice, values{"producer_byte_rate": 4000000})
	set(t, h, alice, quotas{"request_percentage": 50})
	r := h.Resource(kafkaQuota)
	takeover := "overwrite:quota/user=" + t.Name()
	h.Plan(r, config).Diagnostics.Stop(t, takeover).Expect(t, "request_percentage = 50")
	p := h.Accepting(takeover).Plan(r, config)
	h.ApplyPlan(p).NoErrors(t)
	expect(t, h, alice, quotas{"producer_byte_rate": 4000000})

	set(t, h, alice, quotas{"consumer_byte_rate": 7000000})
	h.Requests.Reset()
	p = h.Plan(r, config)
	if got := p.Before["config"]; p.Action != acctest.Update || !reflect.DeepEqual(got, map[string]any{"producer_byte_rate": int64(4000000), "consumer_byte_rate": int64(7000000)}) {
		t.Fatalf("The plan is a %s of %v", p.Action, got)
	}
	h.ApplyPlan(p).None(t)
	wrote(t, h, map[string]any{"consumer_byte_rate": nil})

	p = h.Plan(r, nil)
	set(t, h, alice, quotas{"consumer_byte_rate": 7000000})
	h.ApplyPlan(p).None(t)
	expect(t, h, alice, quotas{"consumer_byte_rate": 7000000})
	p = h.Accepting(takeover).Plan(h.Resource(kafkaQuota), config)
	set(t, h, alice, quotas{"request_percentage": 50})
	h.ApplyPlan(p).NoErrors(t)
	expect(t, h, alice, quotas{"producer_byte_rate": 4000000})
}

func TestEveryDeclaredQuotaExistsAfterAnApply(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	user := func(i int) values { return values{"user": fmt.Sprint(t.Name(), i)} }
	h.Shift(kafkaQuota, func(i int, after bool) values {
		return declare(user(i), values{"producer_byte_rate": map[bool]int{false: 1000, true: 2000}[after] + i})
	}, func(i int, exists bool) {
		want := quotas{}
		if exists {
			want["producer_byte_rate"] = float64(2000 + i)
		}
		expect(t, h, user(i), want)
	})
}

// The quotas of the new entity are set before those of the former one are removed.
func TestClientsKeepAQuotaWhileTheEntityChanges(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	config := values{"producer_byte_rate": 4000000}
	r := h.Create(kafkaQuota, declare(values{"user": t.Name()}, config))
	h.Apply(r, declare(values{"user": t.Name(), "client_id": "web"}, config))
	var removes []bool
	for _, q := range h.Requests.Writes() {
		removes = append(removes, q.Body.(*kmsg.AlterClientQuotasRequest).Entries[0].Ops[0].Remove)
	}
	if !slices.Equal(removes, []bool{false, true}) {
		t.Errorf("Want one request that sets quotas, and then one that removes them:\n%s", h.Requests)
	}
	expect(t, h, values{"user": t.Name()}, quotas{})
	h.Destroy(r)
}

func TestTwoResourcesCannotDeclareOneEntity(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	w, config := h.Walk(), values{"producer_byte_rate": 4000000}
	w.Plan(h.Resource(kafkaQuota), declare(values{"user": t.Name()}, config)).Diagnostics.None(t)
	w.Plan(h.Resource(kafkaQuota), declare(values{"user": t.Name(), "client_id": "web"}, config)).Diagnostics.None(t)
	w.Plan(h.Resource(kafkaQuota), ofType("user", t.Name(), config)).Diagnostics.One(t).Expect(t, "the quotas of user="+t.Name())
}

func TestImportOfAMissingEntityIsAnError(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	h.Walk().Import(h.Resource(kafkaQuota), "user="+t.Name()).One(t).Expect(t, "Cannot import the quotas of user="+t.Name())
	for id, name := range map[string]string{
		"user=a,client_id=web":  `user "a,client_id=web"`,
		"client-id=web,user=a":  `client-id "web,user=a"`,
		"user=a, client-id=web": `user "a, client-id=web"`,
	} {
		h.Walk().Import(h.Resource(kafkaQuota), id).One(t).Expect(t, name, "user=alice,client-id=web")
	}
	for _, id := range []string{"alice", "group=a", "user=", "alice|group"} {
		h.Walk().Import(h.Resource(kafkaQuota), id).One(t).Expect(t, "Invalid import id", "user=alice,client-id=web", "alice|user")
	}
}

// Hundreds of quotas are refreshed with one request. Changes that arrive at the same time share
// requests, and without changes there are none.
func TestManyQuotasShareRequests(t *testing.T) {
	const many = 300
	h := acctest.NewHarness(t, testbed.Shared(t))
	config := func(i, rate int) values {
		return declare(values{"user": fmt.Sprint(t.Name(), i)}, values{"producer_byte_rate": rate})
	}
	resources, plans := make([]*acctest.Resource, many), make([]*acctest.Plan, many)
	each := func(do func(i int)) {
		var all sync.WaitGroup
		for i := range many {
			all.Go(func() { do(i) })
		}
		all.Wait()
	}
	run := func(rate int) {
		w := h.Walk()
		each(func(i int) { plans[i] = w.Plan(resources[i], config(i, rate)) })
		if n := len(h.Requests.Validations()); n > many/2 {
			t.Errorf("%d validations for %d changes", n, many)
		}
		w = h.Walk()
		each(func(i int) { w.Apply(plans[i], nil).None(t) })
		if n := len(h.Requests.Writes()); n == 0 || n > many/2 {
			t.Errorf("%d writes for %d changes", n, many)
		}
		h.Requests.Reset()
	}
	each(func(i int) { resources[i] = h.Resource(kafkaQuota) })
	run(1000000)
	run(2000000)

	w := h.Walk()
	each(func(i int) {
		w.Refresh(resources[i]).None(t)
		if p := w.Plan(resources[i], config(i, 2000000)); p.Action != acctest.NoOp {
			t.Errorf("A plan without changes is a %s", p.Action)
		}
	})
	if n := h.Requests.Count(int16(kmsg.DescribeClientQuotas)); n != 1 {
		t.Errorf("%d DescribeClientQuotas for %d quotas, want 1", n, many)
	}
	h.ExpectNoWrites()
	w = h.Walk()
	each(func(i int) { plans[i] = w.Plan(resources[i], nil) })
	w = h.Walk()
	each(func(i int) { w.Apply(plans[i], nil).None(t) })
}

// A broker may not know a quota yet. It is missing only if no live broker shows it.
func TestQuotaThatOneBrokerDoesNotKnowStaysInState(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	config := declare(values{"user": t.Name()}, values{"producer_byte_rate": 4000000})
	r := h.Create(kafkaQuota, config)
	h.Requests.Next(int16(kmsg.DescribeClientQuotas), testbed.EditAnswer(func(response kmsg.Response) { response.(*kmsg.DescribeClientQuotasResponse).Entries = nil }))
	h.Empty(r, config)
	h.Destroy(r)
}

// A repeated write has no effect, so it is sent again if its response is lost.
func TestLostResponseIsNoError(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	alice := values{"user": t.Name()}
	r := h.Resource(kafkaQuota)
	p := h.Plan(r, declare(alice, values{"producer_byte_rate": 4000000}))
	h.Requests.Next(int16(kmsg.AlterClientQuotas), testbed.LoseAnswer())
	h.ApplyPlan(p).None(t)
	expect(t, h, alice, quotas{"producer_byte_rate": 4000000})
	h.Destroy(r)
}

// Brokers before Kafka 2.6 do not offer the requests.
func TestOldBrokersAreNamed(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	h.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
		return testbed.EditAnswer(func(response kmsg.Response) {
			if r, ok := response.(*kmsg.ApiVersionsResponse); ok {
				r.ApiKeys = slices.DeleteFunc(r.ApiKeys, func(k kmsg.ApiVersionsResponseApiKey) bool {
					return k.ApiKey == int16(kmsg.DescribeClientQuotas) || k.ApiKey == int16(kmsg.AlterClientQuotas)
				})
			}
		})
	})
	h.Plan(h.Resource(kafkaQuota), declare(values{"user": t.Name()}, values{"producer_byte_rate": 4000000})).Diagnostics.One(t).Expect(t, "Kafka 2.6 or later")
}

// throttled counts the produce responses that ask the client to wait.
type throttled struct{ responses atomic.Int32 }

func (h *throttled) OnBrokerThrottle(_ kgo.BrokerMetadata, interval time.Duration, _ bool) {
	if interval > 0 {
		h.responses.Add(1)
	}
}

func TestProducerIsThrottled(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	topic := h.Cluster.UniqueTopic(t, 1, 1)
	r := h.Create(kafkaQuota, declare(values{"client_id": t.Name()}, values{"producer_byte_rate": 1000}))
	seen := &throttled{}
	client := h.Cluster.Client(t, kgo.ClientID(t.Name()), kgo.DefaultProduceTopic(topic),
		kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.WithHooks(seen))
	h.WaitFor("a throttled response", func(ctx context.Context) error {
		if err := client.ProduceSync(ctx, &kgo.Record{Value: make([]byte, 5000)}).FirstErr(); err != nil {
			return err
		}
		if seen.responses.Load() == 0 {
			return errors.New("no response was throttled")
		}
		return nil
	})
	h.Destroy(r)
}

// The state of other providers is read without a change, with and without a refresh. A default has no
// name or an empty one, in state and in the configuration.
func TestStateOfOtherProvidersIsRead(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Own(t, testbed.Options{Brokers: 1}))
	for _, entityType := range []string{"user", "client-id"} {
		for _, name := range []any{"alice", "", nil} {
			config := ofType(entityType, name, values{"producer_byte_rate": 4000000, "request_percentage": 12.5})
			created := h.Resource(kafkaQuota)
			h.Apply(created, config)
			id, stored := "entity-default|"+entityType, []string{`""`, "null"}
			if name == "alice" {
				id, stored = "alice|"+entityType, []string{`"alice"`}
			}
			for _, text := range stored {
				state := fmt.Sprintf(`{"id": %q, "entity_type": %q, "entity_name": %s, "config": {"producer_byte_rate": 4000000, "request_percentage": 12.5}}`, id, entityType, text)
				r := h.Upgrade(kafkaQuota, 0, state)
				if p := h.Walk().Plan(r, config); p.Action != acctest.NoOp {
					t.Errorf("Without a refresh, %s with the name %v is a %s: %v, %v", state, name, p.Action, p.Before, p.After)
				}
				h.Empty(r, config)
			}
			imported := h.Resource(kafkaQuota)
			h.Walk().Import(imported, id).None(t)
			h.Empty(imported, config)
			w := h.Walk()
			if got, want := imported.Identity(w), map[string]any{"entity_type": entityType, "entity_name": strings.TrimPrefix(fmt.Sprint(name), "<nil>"), "user": nil, "client_id": nil}; !reflect.DeepEqual(got, want) {
				t.Errorf("The identity is %v, want %v", got, want)
			}
			named := h.Resource(kafkaQuota)
			w.ImportIdentity(named, values{"entity_type": entityType, "entity_name": name}).None(t)
			h.Empty(named, config)
			h.Destroy(created)
		}
	}
}

func TestAccQuota_examples(t *testing.T) {
	cluster := testbed.Own(t, testbed.Options{Brokers: 1})
	w := cli.New(t)
	w.FailOnRisks()
	w.Write("provider.tf", cli.ProviderBlock(cluster.BootstrapServers()))
	write := func(names ...string) {
		for _, name := range names {
			text, err := os.ReadFile("../../../examples/resources/kafka_quota/" + name)
			if err != nil {
				t.Fatal(err)
			}
			w.Write(name, string(text))
		}
	}
	write("resource-01-user.tf", "resource-02-default.tf")
	w.Run("apply", "-auto-approve").Succeeds()
	w.Run("plan", "-detailed-exitcode").Succeeds()
	w.Run("state", "rm", "kafka_quota.reports_export").Succeeds()
	write("import-by-string-id.tf")
	w.Run("plan", "-detailed-exitcode", "-out=import").Exits(2).Says("1 to import, 0 to add, 0 to change, 0 to destroy")
	w.Run("apply", "import").Succeeds()
	w.Run("destroy", "-auto-approve").Succeeds()
}
