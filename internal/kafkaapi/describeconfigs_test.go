// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
	"pgregory.net/rapid"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func TestListConfigsReturnsSources(t *testing.T) {
	ctx := testContext(t)
	client, cluster := sharedClient(t)
	topic := testbed.UniqueName(t)
	// 604800000 is the default of retention.ms. It is set on the topic anyway.
	want := map[string]string{"retention.ms": "604800000", "cleanup.policy": "compact"}
	cluster.CreateTopic(t, topic, 1, 1, want)
	waitStored(t, cluster, topic, want)

	found := client.DescribeConfigs(ctx, []Entity{Topic(topic)}, DescribeConfigsOptions{Synonyms: true, Documentation: true})[0]

	if got := ownSet(t, found); !maps.Equal(got, want) {
		t.Errorf("own set is %v, want %v", got, want)
	}
	i := slices.IndexFunc(found.Configs, func(c Config) bool { return c.Name == "retention.ms" })
	if i < 0 {
		t.Fatal("retention.ms is not listed")
	}
	c := found.Configs[i]
	if c.Type != TypeLong || c.Sensitive || c.Documentation == "" || len(c.Synonyms) == 0 || c.Synonyms[0].Source != SourceDynamicTopic {
		t.Errorf("retention.ms is described as %+v", c)
	}
	inherited := slices.IndexFunc(found.Configs, func(c Config) bool { return c.Name == "segment.ms" })
	if inherited < 0 || Topic(topic).Own(found.Configs[inherited]) {
		t.Errorf("segment.ms is not listed as inherited")
	}
}

func TestConfigsOfAnAbsentTopic(t *testing.T) {
	ctx := testContext(t)
	client, _ := sharedClient(t)
	topic := testbed.UniqueName(t)

	if err := client.DescribeConfigs(ctx, []Entity{Topic(topic)}, DescribeConfigsOptions{})[0].Err; !errors.Is(err, ErrUnknownTopic) {
		t.Errorf("DescribeConfigs returns %v", err)
	}
	err := alterOne(ctx, client, Alteration{Entity: Topic(topic), Set: map[string]string{"flush.ms": "1"}}, false)
	if !errors.Is(err, ErrUnknownTopic) || !strings.Contains(err.Error(), "UNKNOWN_TOPIC_OR_PARTITION: The topic '"+topic+"' does not exist.") {
		t.Errorf("AlterConfigs gives %v", err)
	}
}

func TestListConfigsOfAnAbsentBroker(t *testing.T) {
	client, _ := sharedClient(t)

	found := client.DescribeConfigs(testContext(t), []Entity{BrokerEntity(77), ClusterDefault()}, DescribeConfigsOptions{})

	var unavailable *BrokerError
	if !errors.As(found[0].Err, &unavailable) || unavailable.Broker != 77 || unavailable.Request != "DescribeConfigs" ||
		!errors.Is(found[0].Err, ErrBrokerUnavailable) {
		t.Errorf("got %v", found[0].Err)
	}
	if found[1].Err != nil {
		t.Errorf("its neighbour fails: %v", found[1].Err)
	}
}

func TestListConfigsAtEachBroker(t *testing.T) {
	ctx := testContext(t)
	client, cluster := sharedClient(t)
	topic := cluster.UniqueTopic(t, 1, 1)
	for _, b := range cluster.Brokers() {
		id := int32(b.ID)
		if found := client.DescribeConfigs(ctx, []Entity{Topic(topic)}, DescribeConfigsOptions{At: &id})[0]; found.Err != nil {
			t.Errorf("at broker %d: %v", id, found.Err)
		}
	}
	absent := int32(9)
	if err := client.DescribeConfigs(ctx, []Entity{Topic(topic)}, DescribeConfigsOptions{At: &absent})[0].Err; !errors.Is(err, ErrBrokerUnavailable) {
		t.Errorf("at a broker that does not exist: %v", err)
	}
}

func names(found EntityConfigs) []string {
	var all []string
	for _, c := range found.Configs {
		all = append(all, c.Name)
	}
	slices.Sort(all)
	return all
}

func TestListConfigsByKeys(t *testing.T) {
	ctx := testContext(t)
	client, cluster := sharedClient(t)
	topic := cluster.UniqueTopic(t, 1, 1)
	broker := int32(1)
	for name, test := range map[string]struct {
		entity Entity
		opts   DescribeConfigsOptions
		want   []string
	}{
		"keys of a topic":               {Topic(topic), DescribeConfigsOptions{Keys: []string{"retention.ms", "segment.ms"}}, []string{"retention.ms", "segment.ms"}},
		"a key twice":                   {Topic(topic), DescribeConfigsOptions{Keys: []string{"retention.ms", "retention.ms"}}, []string{"retention.ms"}},
		"a key that topics do not have": {Topic(topic), DescribeConfigsOptions{Keys: []string{"no.such.key"}}, nil},
		"at a broker, with synonyms":    {Topic(topic), DescribeConfigsOptions{Keys: []string{"cleanup.policy"}, At: &broker, Synonyms: true}, []string{"cleanup.policy"}},
		"keys of a broker":              {BrokerEntity(broker), DescribeConfigsOptions{Keys: []string{"log.retention.ms"}}, []string{"log.retention.ms"}},
	} {
		found := client.DescribeConfigs(ctx, []Entity{test.entity}, test.opts)[0]
		if found.Err != nil || !slices.Equal(names(found), test.want) {
			t.Errorf("%s: got %v, %v; want %v", name, names(found), found.Err, test.want)
		}
	}
}

// One request can describe each entity only once.
func TestKeysOfOneEntityAreJoined(t *testing.T) {
	ctx := testContext(t)
	client, cluster := sharedClient(t)
	topic, other := Topic(cluster.UniqueTopic(t, 1, 1)), Topic(cluster.UniqueTopic(t, 1, 1))
	request := func(e Entity, keys ...string) configsRequest {
		return newConfigsRequest(e, DescribeConfigsOptions{Keys: keys})
	}

	found := client.describeConfigs(ctx, []configsRequest{request(topic, "retention.ms"), request(other, "segment.ms"), request(topic, "cleanup.policy")})
	both := []string{"cleanup.policy", "retention.ms"}
	if got := names(found[0]); !slices.Equal(got, both) {
		t.Errorf("the first response is %v, want %v", got, both)
	}
	if got := names(found[1]); !slices.Equal(got, []string{"segment.ms"}) {
		t.Errorf("the response for another topic is %v", got)
	}
	if got := names(found[2]); !slices.Equal(got, both) {
		t.Errorf("the last response is %v, want %v", got, both)
	}

	for _, requests := range [][]configsRequest{{request(topic, "retention.ms"), request(topic)}, {request(topic), request(topic, "retention.ms")}} {
		if got := names(client.describeConfigs(ctx, requests)[0]); len(got) < 30 {
			t.Errorf("with a request for all configs only %v came", got)
		}
	}
}

func TestManyReadsCostOneDescribeCluster(t *testing.T) {
	ctx := testContext(t)
	client, cluster, recorder := recordedClient(t, 0)
	topic := cluster.UniqueTopic(t, 1, 1)

	var wg sync.WaitGroup
	for range 10 {
		wg.Go(func() {
			for range 30 {
				if err := client.DescribeConfigs(ctx, []Entity{Topic(topic)}, DescribeConfigsOptions{})[0].Err; err != nil {
					t.Error(err)
				}
			}
		})
	}
	wg.Wait()

	// Concurrent reads share requests.
	if n := recorder.Count(keyDescribeConfigs); n == 0 || n > 300 {
		t.Errorf("%d DescribeConfigs, want 1 to 300", n)
	}
	if n := recorder.Count(keyDescribeCluster); n != 1 || recorder.Count(keyMetadata) != 0 {
		t.Errorf("%d DescribeCluster and %d Metadata, want 1 and 0", n, recorder.Count(keyMetadata))
	}
}

func TestTwoHundredAndFiftyTopicsAreOneRequest(t *testing.T) {
	ctx := testContext(t)
	client, cluster, recorder := recordedClient(t, 0)
	topic := cluster.UniqueTopic(t, 1, 1)
	entities := []Entity{Topic(topic)}
	for i := range 250 {
		entities = append(entities, Topic(fmt.Sprintf("absent-%d", i)))
	}

	for i, found := range client.DescribeConfigs(ctx, entities, DescribeConfigsOptions{}) {
		if found.Entity != entities[i] || (i > 0) != errors.Is(found.Err, ErrUnknownTopic) {
			t.Errorf("%s: %v", found.Entity, found.Err)
		}
	}

	if n := recorder.Count(keyDescribeConfigs); n != 2 {
		t.Errorf("%d DescribeConfigs, want 2", n)
	}
}

// Batches are sent after the first caller has returned and may have changed its arguments.
func TestCallersMayReuseTheirOptions(t *testing.T) {
	ctx := testContext(t)
	client, cluster, recorder := recordedClient(t, 0)
	topic := cluster.UniqueTopic(t, 1, 1)
	list := func(at *int32) {
		t.Helper()
		if err := client.DescribeConfigs(ctx, []Entity{Topic(topic)}, DescribeConfigsOptions{At: at})[0].Err; err != nil {
			t.Fatal(err)
		}
	}
	reused, other := int32(1), int32(1)
	list(&reused)
	reused = 2
	recorder.Reset()
	list(&other)
	if got := recorder.RequestsOf(keyDescribeConfigs); len(got) != 1 || got[0].Broker != 1 {
		t.Errorf("broker 1 was not asked:\n%s", recorder)
	}

	keys := []string{"flush.ms"}
	prefetch := client.configsPrefetch(DescribeConfigsOptions{Keys: keys})
	keys[0] = "segment.ms"
	for _, c := range prefetch.Fetch(ctx, []string{topic})[topic].Configs {
		if c.Name != "flush.ms" {
			t.Errorf("got %s, want flush.ms", c.Name)
		}
	}
	if got := recorder.RequestsOf(keyDescribeConfigs); !slices.Equal(got[len(got)-1].Body.(*kmsg.DescribeConfigsRequest).Resources[0].ConfigNames, []string{"flush.ms"}) {
		t.Errorf("asked for other keys:\n%s", recorder)
	}
}

func TestBrokersThatDoNotSayThatATopicIsAbsent(t *testing.T) {
	// Kafka 1.1 and older describe an absent topic with the defaults.
	client, fake := fakeClient(t, kfake.MaxVersions(kversion.V1_1_0()), kfake.SeedTopics(1, "orders"))
	fake.ControlKey(int16(kmsg.DescribeConfigs), func(request kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		response := request.ResponseKind().(*kmsg.DescribeConfigsResponse)
		for _, r := range request.(*kmsg.DescribeConfigsRequest).Resources {
			resource := kmsg.NewDescribeConfigsResponseResource()
			resource.ResourceType, resource.ResourceName = r.ResourceType, r.ResourceName
			response.Resources = append(response.Resources, resource)
		}
		return response, nil, true
	})

	found := client.DescribeConfigs(testContext(t), []Entity{Topic("orders"), Topic("absent")}, DescribeConfigsOptions{})

	if found[0].Err != nil || !errors.Is(found[1].Err, ErrUnknownTopic) {
		t.Errorf("got %v and %v", found[0].Err, found[1].Err)
	}
}

// batchesOf returns the batches in which requests are sent if all of them wait.
func batchesOf[T any](all []T, kind func(T) any, fit func([]T) int) (batches [][]T) {
	var kinds []any
	byKind := map[any][]T{}
	for _, r := range all {
		if byKind[kind(r)] == nil {
			kinds = append(kinds, kind(r))
		}
		byKind[kind(r)] = append(byKind[kind(r)], r)
	}
	for _, k := range kinds {
		for left := byKind[k]; len(left) > 0; {
			n := fit(left)
			batches, left = append(batches, left[:n]), left[n:]
		}
	}
	return batches
}

func TestBatchesStayWithinKafkasLimits(t *testing.T) {
	batches := func(all []alteration) [][]alteration { return batchesOf(all, alteration.kind, fitAlterations) }
	many := func(n, keys int) (all []alteration) {
		for i := range n {
			set := map[string]string{}
			for k := range keys {
				set[fmt.Sprintf("key-%d", k)] = "v"
			}
			all = append(all, alteration{Alteration{Entity: Topic(fmt.Sprint(i)), Set: set}, false})
		}
		return all
	}
	if got := len(batches(many(250, 1))); got != 3 {
		t.Errorf("250 topics are %d batches, want 3", got)
	}
	seen := 0
	for _, b := range batches(many(1000, 150)) {
		records := 0
		for _, a := range b {
			if a.Entity != Topic(fmt.Sprint(seen)) {
				t.Fatalf("entity %d is %s", seen, a.Entity)
			}
			seen++
			records += len(a.Set)
		}
		if records > maxRecords {
			t.Errorf("a batch of %d records", records)
		}
	}
	if seen != 1000 {
		t.Errorf("%d topics in batches", seen)
	}
	if got := len(batches(many(2, maxRecords+1))); got != 2 {
		t.Errorf("two huge topics are %d batches", got)
	}
	large := []alteration{}
	for i := range 3 {
		large = append(large, alteration{Alteration{Entity: Topic(fmt.Sprint(i)), Set: map[string]string{"k": strings.Repeat("v", maxBytes/2)}}, false})
	}
	if got := len(batches(large)); got != 3 {
		t.Errorf("three topics of half the bytes each are %d batches", got)
	}
	few := []configsRequest{}
	for i := range 2500 {
		few = append(few, newConfigsRequest(Topic(fmt.Sprint(i)), DescribeConfigsOptions{Keys: ThrottledReplicasKeys()}))
	}
	if got := len(batchesOf(few, configsRequest.kind, fitConfigs)); got != 3 {
		t.Errorf("2500 topics by two keys are %d batches, want 3", got)
	}
	at := int32(7)
	for name, tt := range map[string]struct {
		at   *int32
		want int
	}{
		"topics, two brokers, groups, and brokers that any broker describes": {nil, 5},
		"at one broker: each type has its own batch":                         {&at, 3},
	} {
		mixed := []configsRequest{}
		for _, e := range []Entity{Topic("a"), BrokerEntity(1), {EntityGroup, "g"}, ClusterDefault(), BrokerEntity(2), Topic("b"), {EntityBroker, "x"}} {
			mixed = append(mixed, newConfigsRequest(e, DescribeConfigsOptions{At: tt.at}))
		}
		if got := len(batchesOf(mixed, configsRequest.kind, fitConfigs)); got != tt.want {
			t.Errorf("%s: %d batches, want %d", name, got, tt.want)
		}
	}
}

func TestStoredValueMayBeAReference(t *testing.T) {
	reference := Synonym{Name: "log.retention.ms", Value: "${file:/f:k}", Source: SourceDynamicBroker}
	inherited := Synonym{Name: "log.retention.ms", Value: "2", Source: SourceDynamicDefaultBroker}
	for name, tt := range map[string]struct {
		config Config
		want   string
	}{
		"a reference":  {Config{Value: "1", Source: SourceDynamicBroker, Synonyms: []Synonym{reference, inherited}}, "${file:/f:k}"},
		"no layers":    {Config{Value: "1", Source: SourceDynamicBroker}, "1"},
		"not its own":  {Config{Value: "1", Source: SourceDynamicDefaultBroker, Synonyms: []Synonym{reference}}, "1"},
		"other layers": {Config{Value: "1", Source: SourceDynamicBroker, Synonyms: []Synonym{inherited}}, "1"},
		"a secret":     {Config{Sensitive: true, Source: SourceDynamicBroker, Synonyms: []Synonym{{Source: SourceDynamicBroker, Value: "x"}}}, ""},
	} {
		if got := stored(tt.config, BrokerEntity(1)); got != tt.want {
			t.Errorf("%s: %q, want %q", name, got, tt.want)
		}
	}
}

func TestAnyResponseOfDescribeConfigs(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		response := &sarama.DescribeConfigsResponse{
			Version: rapid.Int16Range(0, 5).Draw(t, "version"),
			Resources: rapid.SliceOfN(rapid.Custom(func(t *rapid.T) *sarama.ResourceResponse {
				return &sarama.ResourceResponse{
					ErrorCode: anyCode.Draw(t, "code"), ErrorMsg: anyText.Draw(t, "message"), Type: anyType.Draw(t, "type"),
					Name: anyName.Draw(t, "name"), Configs: rapid.SliceOfN(anyConfig, 0, 4).Draw(t, "configs"),
				}
			}), 0, 6).Draw(t, "resources"),
		}
		asked := rapid.SliceOfNDistinct(anyEntity, 0, 5, rapid.ID[Entity]).Draw(t, "asked")
		var requests []configsRequest
		for _, e := range asked {
			requests = append(requests, newConfigsRequest(e, DescribeConfigsOptions{}))
		}
		found := configsOf(response, requests)
		if len(found) != len(asked) {
			t.Fatalf("%d results for %d entities", len(found), len(asked))
		}
		for i, f := range found {
			if f.Entity != asked[i] || f.Err != nil && f.Configs != nil {
				t.Fatalf("result %d is %+v", i, f)
			}
			if f.Err != nil && f.Err.Error() == "" {
				t.Fatal("an error without a text")
			}
			for _, c := range f.Configs {
				if c.Sensitive && c.Value != "" {
					t.Fatalf("a hidden value is shown: %+v", c)
				}
			}
		}
	})
}

func TestIsDefaultOfTheOldestBrokers(t *testing.T) {
	// DescribeConfigs v0 has no sources, only a flag for defaults.
	for e, want := range map[Entity]Source{Topic("t"): SourceDynamicTopic, BrokerEntity(1): SourceStaticBroker} {
		for isDefault, want := range map[bool]Source{true: SourceDefault, false: want} {
			if got := configOf(&sarama.ConfigEntry{Name: "a", Default: isDefault}, e, 0); got.Source != want {
				t.Errorf("%s, default %t: %+v", e, isDefault, got)
			}
		}
	}
}

// Kafka 2.7.0 describes no config if a request names two (KAFKA-12235). The first request of a client is affected too.
func TestOnlyKafka27IsAskedForAllKeys(t *testing.T) {
	keys := []string{"retention.ms", "segment.bytes"}
	for name, tt := range map[string]struct {
		version *kversion.Versions
		want    []string
	}{
		"2.6": {kversion.V2_6_0(), keys},
		"2.7": {kversion.V2_7_0(), nil},
		"2.8": {kversion.V2_8_0(), keys},
		"4.1": {kversion.V4_1_0(), keys},
	} {
		t.Run(name, func(t *testing.T) {
			c, fake := fakeClient(t, kfake.NumBrokers(1), kfake.MaxVersions(tt.version), kfake.SeedTopics(1, "orders"))
			asked := make(chan []string, 1)
			fake.ControlKey(int16(kmsg.DescribeConfigs), func(request kmsg.Request) (kmsg.Response, error, bool) {
				fake.DropControl()
				asked <- request.(*kmsg.DescribeConfigsRequest).Resources[0].ConfigNames
				return nil, nil, false
			})

			if err := c.DescribeConfigs(t.Context(), []Entity{Topic("orders")}, DescribeConfigsOptions{Keys: keys})[0].Err; err != nil {
				t.Fatal(err)
			}
			if got := <-asked; !reflect.DeepEqual(got, tt.want) { // only a null list stands for all keys
				t.Errorf("The request names %#v, want %#v", got, tt.want)
			}
		})
	}
}
