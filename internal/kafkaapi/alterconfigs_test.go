// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
	"pgregory.net/rapid"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/platformprofile"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// storedSet returns the configs that are set on a topic, read with another client at one broker.
func storedSet(ctx context.Context, b *kgo.Broker, topic string) (map[string]string, error) {
	request := kmsg.NewPtrDescribeConfigsRequest()
	resource := kmsg.NewDescribeConfigsRequestResource()
	resource.ResourceType, resource.ResourceName = kmsg.ConfigResourceTypeTopic, topic
	request.Resources = append(request.Resources, resource)
	response, err := b.Request(ctx, request)
	if err != nil {
		return nil, err
	}
	set := map[string]string{}
	for _, r := range response.(*kmsg.DescribeConfigsResponse).Resources {
		if r.ErrorCode != 0 {
			return nil, fmt.Errorf("code %d", r.ErrorCode)
		}
		for _, entry := range r.Configs {
			if entry.Source == kmsg.ConfigSourceDynamicTopicConfig && entry.Value != nil {
				set[entry.Name] = *entry.Value
			}
		}
	}
	return set, nil
}

// waitStored waits until every broker returns these configs.
func waitStored(t *testing.T, cluster *testbed.Cluster, topic string, want map[string]string) {
	t.Helper()
	cluster.EachBroker(t, "the set of "+topic, func(ctx context.Context, b *kgo.Broker) error {
		set, err := storedSet(ctx, b, topic)
		if err == nil && !maps.Equal(set, want) {
			err = fmt.Errorf("own set is %v, want %v", set, want)
		}
		return err
	})
}

// ownSet returns the configs that are set on the entity.
func ownSet(t *testing.T, found EntityConfigs) map[string]string {
	t.Helper()
	if found.Err != nil {
		t.Fatalf("DescribeConfigs of %s: %v", found.Entity, found.Err)
	}
	set := map[string]string{}
	for _, c := range found.Configs {
		if found.Entity.Own(c) {
			set[c.Name] = c.Value
		}
	}
	return set
}

// alterOne alters one entity and returns its error.
func alterOne(ctx context.Context, c *Client, a Alteration, validateOnly bool) error {
	return c.AlterConfigs(ctx, []Alteration{a}, validateOnly)[0].Err
}

func TestAlterConfigsSetsAndDeletesInOneRequest(t *testing.T) {
	ctx := testContext(t)
	client, cluster := sharedClient(t)
	topic := testbed.UniqueName(t)
	cluster.CreateTopic(t, topic, 1, 1, map[string]string{"retention.ms": "1000", "segment.ms": "2000", "flush.ms": "3000"})

	err := alterOne(ctx, client, Alteration{
		Entity: Topic(topic), Set: map[string]string{"retention.ms": "5000", "cleanup.policy": "compact"}, Delete: []string{"segment.ms"},
	}, false)

	if err != nil {
		t.Fatal(err)
	}
	waitStored(t, cluster, topic, map[string]string{"retention.ms": "5000", "cleanup.policy": "compact", "flush.ms": "3000"})
}

func TestAlterConfigsValidateOnlyWritesNothing(t *testing.T) {
	ctx := testContext(t)
	client, cluster := sharedClient(t)
	topic := testbed.UniqueName(t)
	before := map[string]string{"retention.ms": "1000"}
	cluster.CreateTopic(t, topic, 1, 1, before)

	err := alterOne(ctx, client, Alteration{
		Entity: Topic(topic), Set: map[string]string{"flush.ms": "7"}, Delete: []string{"retention.ms"},
	}, true)

	if err != nil {
		t.Fatal(err)
	}
	// When every broker shows this later write, it would also show an earlier one.
	if err := alterOne(ctx, client, Alteration{Entity: Topic(topic), Set: map[string]string{"segment.ms": "9"}}, false); err != nil {
		t.Fatal(err)
	}
	waitStored(t, cluster, topic, map[string]string{"retention.ms": "1000", "segment.ms": "9"})
}

func TestRejectedConfigsAreNamedInTheError(t *testing.T) {
	ctx := testContext(t)
	client, cluster := sharedClient(t)
	topic := cluster.UniqueTopic(t, 1, 1)
	tests := []struct {
		name     string
		set      map[string]string
		sentinel error
		code     int16
		key      string
		message  string
	}{
		{"not a number", map[string]string{"retention.ms": "sixty", "local.retention.ms": "-2"}, ErrInvalidConfig, 40,
			"retention.ms", "Invalid value sixty for configuration retention.ms: Not a number of type LONG"},
		{"unknown key", map[string]string{"flush.ms": "1", "retention.mss": "1"}, ErrInvalidConfig, 40,
			"retention.mss", "Unknown topic config name: retention.mss"},
		{"two keys in conflict", map[string]string{"min.compaction.lag.ms": "100", "max.compaction.lag.ms": "50"}, ErrInvalidConfig, 40,
			"min.compaction.lag.ms", "conflict topic config setting min.compaction.lag.ms (100) > max.compaction.lag.ms (50)"},
		{"too long for the wire", map[string]string{"follower.replication.throttled.replicas": strings.Repeat("1:1,", 10_000) + "1:1"},
			ErrInvalidConfig, 40, "follower.replication.throttled.replicas",
			"follower.replication.throttled.replicas is 40003 bytes long, brokers accept 32767"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			for _, validateOnly := range []bool{true, false} {
				err := alterOne(ctx, client, Alteration{Entity: Topic(topic), Set: tt.set}, validateOnly)
				var refused *Error
				if !errors.As(err, &refused) || !errors.Is(err, tt.sentinel) {
					t.Fatalf("validateOnly %t: got %v", validateOnly, err)
				}
				if refused.Code != tt.code || refused.Key != tt.key || refused.Message != tt.message || refused.Operation != "AlterConfigs" {
					t.Errorf("validateOnly %t: got %+v", validateOnly, refused)
				}
			}
		})
	}
}

func TestOneInvalidTopicFailsAlone(t *testing.T) {
	ctx := testContext(t)
	client, cluster := sharedClient(t)
	var alterations []Alteration
	for i := range 6 {
		topic := fmt.Sprintf("%s-%d", testbed.UniqueName(t), i)
		cluster.CreateTopic(t, topic, 1, 1, nil)
		value := "1000"
		if i == 3 {
			value = "never"
		}
		alterations = append(alterations, Alteration{Entity: Topic(topic), Set: map[string]string{"retention.ms": value}})
	}
	alterations[1].Entity = Topic(testbed.UniqueName(t))

	results := client.AlterConfigs(ctx, alterations, false)

	entities := make([]Entity, 0, len(results))
	for i, r := range results {
		want := map[int]error{1: ErrUnknownTopic, 3: ErrInvalidConfig}[i]
		if !errors.Is(r.Err, want) || r.Entity != alterations[i].Entity {
			t.Errorf("result %d is %v for %s, want %v", i, r.Err, r.Entity, want)
		}
		entities = append(entities, r.Entity)
	}
	for _, i := range []int{0, 2, 4, 5} {
		waitStored(t, cluster, alterations[i].Entity.Name, map[string]string{"retention.ms": "1000"})
	}
	waitStored(t, cluster, alterations[3].Entity.Name, map[string]string{})
	// One call for all of them returns a result for each, in order, even if one is there twice.
	entities = append(entities, entities[0])
	for i, found := range client.DescribeConfigs(ctx, entities, DescribeConfigsOptions{}) {
		if found.Entity != entities[i] || (i == 1) != errors.Is(found.Err, ErrUnknownTopic) {
			t.Errorf("listed %s with %v at place %d", found.Entity, found.Err, i)
		}
	}
}

func TestBrokerConfigsGoToTheirBroker(t *testing.T) {
	ctx := testContext(t)
	client, _ := sharedClient(t)
	entities := []Entity{BrokerEntity(3), ClusterDefault(), BrokerEntity(1), BrokerEntity(2)}

	for _, found := range client.DescribeConfigs(ctx, entities, DescribeConfigsOptions{}) {
		set := ownSet(t, found)
		if found.Entity == ClusterDefault() {
			if len(set) != len(found.Configs) {
				t.Errorf("the cluster default lists %d configs, %d of them its own", len(found.Configs), len(set))
			}
			continue
		}
		i := slices.IndexFunc(found.Configs, func(c Config) bool { return c.Name == "node.id" })
		if i < 0 || "broker "+found.Configs[i].Value != found.Entity.String() {
			t.Errorf("the answer for %s comes from elsewhere", found.Entity)
		}
	}
	results := client.AlterConfigs(ctx, []Alteration{
		{Entity: BrokerEntity(2), Set: map[string]string{"log.dirs": "/x"}},
		{Entity: BrokerEntity(1), Set: map[string]string{"log.cleaner.backoff.ms": "15000"}},
	}, true)
	var refused *Error
	if !errors.As(results[0].Err, &refused) || refused.Key != "log.dirs" || !errors.Is(refused, ErrInvalidConfig) {
		t.Errorf("log.dirs on broker 2 gives %v", results[0].Err)
	}
	if results[1].Err != nil {
		t.Errorf("a valid trial on broker 1 gives %v", results[1].Err)
	}
}

func TestManyEntitiesAndRecords(t *testing.T) {
	// KRaft accepts at most 10 000 records in a request. 700 topics of 15 keys are 10 500.
	ctx := testContext(t)
	client, cluster := sharedClient(t)
	topics := testbed.ByMode(700, testbed.ManyTopics())
	prefix := testbed.UniqueName(t)
	var names []string
	var alterations []Alteration
	set := fifteenConfigs()
	for i := range topics {
		names = append(names, fmt.Sprintf("%s-%d", prefix, i))
		alterations = append(alterations, Alteration{Entity: Topic(names[i]), Set: set})
	}
	admin := cluster.Admin(t)
	createMany(ctx, t, admin, names)
	for i, d := range waitTopics(ctx, t, client, names) {
		if d.Name != names[i] || len(d.Partitions) != 1 {
			t.Fatalf("topic %d is described as %+v", i, d)
		}
	}

	for _, r := range client.AlterConfigs(ctx, alterations, false) {
		if r.Err != nil {
			t.Fatalf("%s: %v", r.Entity, r.Err)
		}
	}

	waitStored(t, cluster, names[topics-1], set)
	if _, err := admin.DeleteTopics(ctx, names...); err != nil {
		t.Error(err)
	}
}

// fifteenConfigs returns configs of a topic that all accept the value 4096.
func fifteenConfigs() map[string]string {
	set := map[string]string{}
	for _, key := range []string{
		"retention.ms", "segment.ms", "flush.ms", "flush.messages", "max.message.bytes", "file.delete.delay.ms",
		"delete.retention.ms", "min.compaction.lag.ms", "index.interval.bytes", "segment.jitter.ms", "retention.bytes", "max.compaction.lag.ms",
		"segment.index.bytes", "message.timestamp.before.max.ms", "message.timestamp.after.max.ms",
	} {
		set[key] = "4096"
	}
	return set
}

func TestPolicyViolation(t *testing.T) {
	ctx := testContext(t)
	client, cluster := sharedClient(t)
	topic := cluster.UniqueTopic(t, 1, 1)

	err := alterOne(ctx, client, Alteration{Entity: Topic(topic), Set: map[string]string{"retention.ms": "9000000000000"}}, true)

	var refused *Error
	if !errors.As(err, &refused) || !errors.Is(err, ErrPolicyViolation) || refused.Message == "" || refused.Key != "retention.ms" {
		t.Errorf("got %v", err)
	}
}

// With KRaft, writes to many topics go to several brokers. With ZooKeeper they go to one, because
// it replaces all configs of a topic with those that it has read. Only a slow response changes that broker.
func TestWritesAreSpreadOnKRaftAlone(t *testing.T) {
	cluster, spread := testbed.Shared(t), testbed.Has(testbed.Quorum)
	topics := cluster.UniqueTopics(t, 60)
	recorder := testbed.Record(t, cluster)
	c := newTestClient(t, Options{BootstrapServers: recorder.BootstrapServers()})
	var slow atomic.Int32
	side(10, topics, func(topic string) {
		for _, value := range []string{"1000", "2000"} {
			start := time.Now()
			if err := alterOne(t.Context(), c, Alteration{Entity: Topic(topic), Set: map[string]string{"flush.ms": value}}, false); err != nil {
				t.Error(err)
			}
			if time.Since(start) >= time.Second {
				slow.Add(1)
			}
		}
	})
	over := map[int]int{}
	for _, write := range recorder.Writes() {
		over[write.Broker]++
	}
	if c.spreadsWrites() != spread {
		t.Errorf("The client spreads writes: %t", c.spreadsWrites())
	}
	if len(over) == 0 || slow.Load() == 0 && (len(over) > 1) != spread {
		t.Errorf("Writes by broker: %v", over)
	}
}

func TestCompleteSetKeepsAllStoredConfigs(t *testing.T) {
	orders := Topic("orders")
	held := EntityConfigs{Entity: orders, Configs: []Config{
		{Name: "retention.ms", Value: "1", Stored: "1", Source: SourceDynamicTopic},
		{Name: "segment.ms", Value: "2", Stored: "2", Source: SourceDynamicTopic},
		{Name: "leader.replication.throttled.replicas", Value: "*", Stored: "*", Source: SourceDynamicTopic},
		{Name: "flush.ms", Value: "3", Source: SourceStaticBroker},
		{Name: "max.message.bytes", Value: "4", Source: SourceDynamicDefaultBroker},
		{Name: "b.hidden", Sensitive: true, Source: SourceDynamicTopic},
		{Name: "a.hidden", Sensitive: true, Source: SourceDynamicTopic},
	}}
	tests := map[string]struct {
		alteration Alteration
		want       map[string]string
		hidden     []string
	}{
		"hidden values would be lost": {Alteration{Set: map[string]string{"flush.ms": "9"}}, nil, []string{"a.hidden", "b.hidden"}},
		"one of them is known":        {Alteration{Keep: map[string]string{"a.hidden": "A"}}, nil, []string{"b.hidden"}},
		"both are known": {Alteration{Set: map[string]string{"flush.ms": "9"}, Keep: map[string]string{"a.hidden": "A", "b.hidden": ""}},
			map[string]string{"retention.ms": "1", "segment.ms": "2", "leader.replication.throttled.replicas": "*", "flush.ms": "9",
				"a.hidden": "A", "b.hidden": ""}, nil},
		"set and deleted": {Alteration{Set: map[string]string{"a.hidden": "new", "retention.ms": "7"}, Delete: []string{"b.hidden", "segment.ms", "x"}},
			map[string]string{"retention.ms": "7", "leader.replication.throttled.replicas": "*", "a.hidden": "new"}, nil},
		"values from brokers have priority over known ones": {Alteration{Delete: []string{"a.hidden", "b.hidden"}, Keep: map[string]string{"retention.ms": "old", "gone": "x"}},
			map[string]string{"retention.ms": "1", "segment.ms": "2", "leader.replication.throttled.replicas": "*"}, nil},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			tt.alteration.Entity = orders
			got, err := allConfigs(held, tt.alteration)
			var hidden *HiddenValuesError
			if errors.As(err, &hidden) != (tt.hidden != nil) || hidden != nil && !slices.Equal(hidden.Keys, tt.hidden) {
				t.Fatalf("got error %v, want keys %v", err, tt.hidden)
			}
			if !maps.Equal(got, tt.want) {
				t.Errorf("got %v, want %v", got, tt.want)
			}
		})
	}
}

func TestAlterationIsRecognisedInTheStoredConfigs(t *testing.T) {
	held := EntityConfigs{Configs: []Config{
		{Name: "a", Value: "1", Stored: "01", Source: SourceDynamicTopic},
		{Name: "secret", Sensitive: true, Source: SourceDynamicTopic},
		{Name: "inherited", Value: "3", Source: SourceDefault},
	}}
	tests := []struct {
		set  map[string]string
		del  []string
		want bool
	}{
		{map[string]string{"a": "1"}, []string{"b", "inherited"}, true},
		{map[string]string{"a": "01"}, nil, true},
		{map[string]string{"a": "2"}, nil, false},
		{map[string]string{"inherited": "3"}, nil, false},
		{map[string]string{"secret": ""}, nil, false},
		{nil, []string{"a"}, false},
	}
	for _, tt := range tests {
		if got := isAltered(held, Alteration{Entity: Topic("t"), Set: tt.set, Delete: tt.del}); got != tt.want {
			t.Errorf("set %v, delete %v: %t", tt.set, tt.del, got)
		}
	}
}

func TestCheckAlteration(t *testing.T) {
	seen := map[Entity]bool{}
	long := strings.Repeat("x", maxString+1)
	tests := []struct {
		alteration Alteration
		want       string
	}{
		{Alteration{Entity: Topic("a"), Set: map[string]string{"k": long[1:]}, Delete: []string{"l"}}, ""},
		{Alteration{Entity: Topic("a")}, "named twice"},
		{Alteration{Entity: Topic("b"), Set: map[string]string{"k": ""}, Delete: []string{"k"}}, "k is set and deleted at once"},
		{Alteration{Entity: Topic("c"), Set: map[string]string{"k": long}}, "k is 32768 bytes long, brokers accept 32767"},
		{Alteration{Entity: Topic("d"), Delete: []string{long}}, "… is 32768 bytes long"},
		{Alteration{Entity: Topic(long)}, "the name of the entity is 32768 bytes long"},
	}
	for _, tt := range tests {
		err := checkAlteration(tt.alteration, seen)
		if (err == nil) != (tt.want == "") || err != nil && (!strings.Contains(err.Error(), tt.want) || len(err.Error()) > 300) {
			t.Errorf("got %.200v, want %q", err, tt.want)
		}
	}
}

func TestAnyResponseOfAlterConfigs(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		resources := rapid.SliceOfN(rapid.Custom(func(t *rapid.T) *sarama.AlterConfigsResourceResponse {
			return &sarama.AlterConfigsResourceResponse{
				ErrorCode: anyCode.Draw(t, "code"), ErrorMsg: anyText.Draw(t, "message"),
				Type: anyType.Draw(t, "type"), Name: anyName.Draw(t, "name"),
			}
		}), 0, 6).Draw(t, "resources")
		var todo []alteration
		for _, e := range rapid.SliceOfNDistinct(anyEntity, 0, 4, rapid.ID[Entity]).Draw(t, "asked") {
			todo = append(todo, alteration{Alteration{Entity: e, Set: map[string]string{"k": "v"}}, false})
		}
		w := NewClient(Options{}).alterationWriter()
		all := newPart(todo, w.client.transport.NewBackoff())
		changes := all.changes
		if again := w.setOutcomes(all, w.errors(todo, &sarama.IncrementalAlterConfigsResponse{Resources: resources})); len(again) > len(todo) {
			t.Fatalf("%d of %d are to be sent again", len(again), len(todo))
		}
		for i, a := range todo {
			named := slices.ContainsFunc(resources, func(r *sarama.AlterConfigsResourceResponse) bool {
				return Entity{EntityType(r.Type), r.Name} == a.Entity
			})
			if !named && !errors.Is(changes[i].err, errMissing) {
				t.Fatalf("%s was left out, and its error is %v", a.Entity, changes[i].err)
			}
		}
	})
}

func TestOldBrokersGetTheCompleteSet(t *testing.T) {
	ctx := testContext(t)
	client, fake := fakeClient(t, kfake.MaxVersions(kversion.V2_2_0()), kfake.SeedTopics(1, "orders"))
	var sent []*kmsg.AlterConfigsRequest
	fake.ControlKey(int16(kmsg.AlterConfigs), func(request kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		sent = append(sent, request.(*kmsg.AlterConfigsRequest))
		return nil, nil, false
	})
	topic := Topic("orders")
	first := map[string]string{"retention.ms": "1", "flush.ms": "2", "segment.ms": "3"}
	if err := alterOne(ctx, client, Alteration{Entity: topic, Set: first}, false); err != nil {
		t.Fatal(err)
	}

	err := alterOne(ctx, client, Alteration{Entity: topic, Set: map[string]string{"flush.ms": "20"}, Delete: []string{"segment.ms"}}, false)

	if err != nil {
		t.Fatal(err)
	}
	got := ownSet(t, client.DescribeConfigs(ctx, []Entity{topic}, DescribeConfigsOptions{})[0])
	if want := map[string]string{"retention.ms": "1", "flush.ms": "20"}; !maps.Equal(got, want) {
		t.Errorf("own set is %v, want %v", got, want)
	}
	if len(sent) != 2 || len(sent[1].Resources) != 1 || len(sent[1].Resources[0].Configs) != 2 {
		t.Errorf("sent %+v", sent)
	}
}

func TestOldBrokersAndHiddenValues(t *testing.T) {
	ctx := testContext(t)
	client, fake := fakeClient(t, kfake.MaxVersions(kversion.V2_2_0()), kfake.SeedTopics(1, "orders"))
	describe := func(request kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		response := request.ResponseKind().(*kmsg.DescribeConfigsResponse)
		for _, r := range request.(*kmsg.DescribeConfigsRequest).Resources {
			resource := kmsg.NewDescribeConfigsResponseResource()
			resource.ResourceType, resource.ResourceName = r.ResourceType, r.ResourceName
			for _, name := range []string{"z.secret", "a.secret"} {
				c := kmsg.NewDescribeConfigsResponseResourceConfig()
				c.Name, c.IsSensitive, c.Source = name, true, kmsg.ConfigSourceDynamicTopicConfig
				resource.Configs = append(resource.Configs, c)
			}
			response.Resources = append(response.Resources, resource)
		}
		return response, nil, true
	}
	fake.ControlKey(int16(kmsg.DescribeConfigs), describe)
	var sent []*kmsg.AlterConfigsRequest
	fake.ControlKey(int16(kmsg.AlterConfigs), func(request kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		sent = append(sent, request.(*kmsg.AlterConfigsRequest))
		return nil, nil, false
	})
	a := Alteration{Entity: Topic("orders"), Set: map[string]string{"flush.ms": "1"}}

	err := alterOne(ctx, client, a, false)

	var hidden *HiddenValuesError
	if !errors.As(err, &hidden) || !slices.Equal(hidden.Keys, []string{"a.secret", "z.secret"}) || len(sent) != 0 {
		t.Fatalf("got %v after %d writes", err, len(sent))
	}
	a.Keep = map[string]string{"a.secret": "A", "z.secret": "Z"}
	if err := alterOne(ctx, client, a, false); err != nil {
		t.Fatal(err)
	}
	if len(sent) != 1 || len(sent[0].Resources[0].Configs) != 3 {
		t.Errorf("sent %+v", sent)
	}
}

// Redpanda would store the configs.
func TestOnlyApacheKafkaValidatesBrokerConfigs(t *testing.T) {
	for _, platform := range []platformprofile.Profile{platformprofile.Redpanda, platformprofile.WarpStream} {
		recorder := testbed.Record(t, testbed.Shared(t))
		recorder.Imitate(platform)
		client := plainClient(t, Options{BootstrapServers: recorder.BootstrapServers()})

		err := alterOne(testContext(t), client, Alteration{Entity: ClusterDefault(), Set: map[string]string{"message.max.bytes": "2000000"}}, true)
		if !errors.Is(err, ErrNotValidated) || len(recorder.Validations()) > 0 {
			t.Errorf("%s: got %v after:\n%s", platform.Name, err, recorder)
		}
	}
}
