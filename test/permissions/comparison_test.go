// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// The plans of a plan user are compared with the verdicts of brokers, which a client of the test asks for.

func TestVerdictsOfKafka44(t *testing.T) {
	testbed.Slow(t, "it plans 1,500 changes for two users")
	compareVerdicts(t, own.Cluster(t))
}

// The shared cluster has a policy, but no users.
func TestVerdictsWithAPolicy(t *testing.T) {
	testbed.Slow(t, "it repeats the comparison")
	cluster := testbed.Shared(t)
	reader, validator := acctest.NewHarness(t, cluster), acctest.NewHarness(t, cluster)
	reader.ImitatePlanUser(false)
	validator.ImitatePlanUser(true)

	if counts := compareTopics(t, reader, validator); counts.byPolicy == 0 {
		t.Error("The policy rejected nothing")
	}
}

func TestVerdictsOfKafka39(t *testing.T) {
	options := own.Options
	options.Version, options.Brokers, options.Policy = "3.9.2", 1, true
	compareVerdicts(t, testbed.Own(t, options))
}

func compareVerdicts(t *testing.T, cluster *testbed.Cluster) {
	reader, validator := harnessOn(t, cluster), harnessOn(t, cluster)
	reader.grantReading()
	validator.grantReading()
	validator.grant(mayValidate)

	compareTopics(t, reader.Harness, validator.Harness)
	compareBroker(t, reader.Harness)
}

// verdict is the answer of brokers to a change.
type verdict struct {
	code    int16
	message string
}

var wrongNameOrType = regexp.MustCompile(`Unknown topic config name|Not a number of type|either true or false|Cannot update these configs dynamically`)

func (v verdict) isValid() bool    { return v.code == 0 }
func (v verdict) isByPolicy() bool { return v.code == kerr.PolicyViolation.Code }

// isDescribed reports whether the descriptions of brokers show the mistake. They do not show which internal configs a
// version has.
func (v verdict) isDescribed() bool {
	return wrongNameOrType.MatchString(v.message) && !strings.Contains(v.message, "name: internal.")
}

func newVerdict(code int16, message *string) verdict {
	if message == nil {
		return verdict{code: code}
	}
	return verdict{code, *message}
}

// tally counts the verdicts of brokers.
type tally struct{ valid, described, byPolicy, other int }

func (c *tally) add(v verdict) {
	switch {
	case v.isValid():
		c.valid++
	case v.isDescribed():
		c.described++
	case v.isByPolicy():
		c.byPolicy++
	default:
		c.other++
	}
}

func (c *tally) String() string {
	return fmt.Sprintf("%d changes: %d valid, %d with a wrong name or type or not dynamic, %d against the policy, %d otherwise invalid",
		c.valid+c.described+c.byPolicy+c.other, c.valid, c.described, c.byPolicy, c.other)
}

// compareTopics plans each change for a topic that exists and for a new one. reader may only read, and validator may
// also create the stand-in.
func compareTopics(t *testing.T, reader, validator *acctest.Harness) (counts tally) {
	const perPlan = 25
	existing := reader.Cluster.UniqueTopics(t, perPlan)
	described := describe(t, reader, acctest.Topic(existing[0]))
	absent := make([]string, perPlan)
	for i := range absent {
		absent[i] = existing[i] + "-new"
	}

	// Some valid samples are harmful, such as a retention of 0.
	all := strings.TrimSuffix(existing[0], "0") + "*"
	for _, h := range []*acctest.Harness{reader, validator} {
		h.Provider["accept_risks"] = []string{"outage:" + all, "data_loss:" + all, "unread_data_loss:" + all}
	}

	changes := topicChanges(rand.New(rand.NewPCG(36, 1)), described)
	for sets := range slices.Chunk(changes, perPlan) {
		ofExisting := alterVerdicts(t, reader, kmsg.ConfigResourceTypeTopic, existing, sets)
		ofAbsent := createVerdicts(t, reader, absent, sets)
		for _, v := range ofExisting {
			counts.add(v)
		}

		change := func(i int) values { return ofTopic(existing[i], sets[i]) }
		create := func(i int) values { return values{"name": absent[i], "config": sets[i]} }
		expectDescribed(t, sets, ofExisting, planAll(reader, topicConfig, len(sets), change))
		expectDescribed(t, sets, ofAbsent, planAll(reader, "kafka_topic", len(sets), create))
		expectEqual(t, sets, ofExisting, planAll(validator, topicConfig, len(sets), change))
		expectEqual(t, sets, ofAbsent, planAll(validator, "kafka_topic", len(sets), create))
	}

	t.Logf("%d topic configs, %s", len(described), &counts)
	if len(changes) < 500 || min(counts.valid, counts.described, counts.other) < 50 {
		t.Error("The comparison has too few changes of some kind")
	}
	validator.ExpectNoStandIn()
	return counts
}

// expectEqual fails the test unless plans have the verdicts of brokers. Only a policy may leave a warning instead.
func expectEqual(t *testing.T, sets []configs, verdicts []verdict, said []acctest.Diagnostics) {
	t.Helper()
	whole := slices.Concat(said...).String()
	for i, v := range verdicts {
		rejected, warned := len(said[i].Errors()) > 0, strings.Contains(said[i].String(), "did not validate")
		isEqual := rejected != v.isValid() && !warned
		if v.isByPolicy() {
			isEqual = !rejected && strings.Contains(whole, "did not validate")
		}
		if !isEqual {
			t.Errorf("With the stand-in, for %q brokers say %v, and the plan:\n%s", sets[i], v, said[i])
		}
	}
}

// expectDescribed fails the test if plans reject a valid change, or accept a wrong name or type.
func expectDescribed(t *testing.T, sets []configs, verdicts []verdict, said []acctest.Diagnostics) {
	t.Helper()
	for i, v := range verdicts {
		if rejected := len(said[i].Errors()) > 0; rejected && v.isValid() || !rejected && v.isDescribed() {
			t.Errorf("With read rights, for %q brokers say %v, and the plan:\n%s", sets[i], v, said[i])
		}
	}
}

// planAll returns the diagnostics of new resources in one plan.
func planAll(h *acctest.Harness, typeName string, count int, config func(i int) values) []acctest.Diagnostics {
	w, said := h.Walk(), make([]acctest.Diagnostics, count)
	each(make([]string, count), func(i int) { said[i] = w.Plan(h.Resource(typeName), config(i)).Diagnostics })
	return said
}

var (
	wholeNumbers = []string{
		"0", "1", "-1", "-2", "-3", "+7", "007", " 2000000\t", "2147483647", "2147483648", "9223372036854775807",
		"9223372036854775808", "1e6", "1.0", "1_000", "0x10", "7d", "1 000", "", "١٠٠", "10L", "true",
	}
	words = []string{
		"", " ", "*", "delete", "compact", "compact, delete", "delete,delete", "Delete", "zstd", "ZSTD", "zip", " producer ",
		"CreateTime", "LogAppendTime", "createtime", "0:1,1:2", "0:x", "3.0", "1",
	}
	// samples are valid and invalid values, by the type of a config.
	samples = map[kmsg.ConfigType][]string{
		kmsg.ConfigTypeBoolean: {"true", "false", "TRUE", " False ", "yes", "1", "", "falſe", "null"},
		kmsg.ConfigTypeInt:     wholeNumbers,
		kmsg.ConfigTypeLong:    wholeNumbers,
		kmsg.ConfigTypeDouble:  {"0", "1", ".5", "1.", "50", "-0.1", "5e-1", "0.5f", "0x1p-1", "NaN", "Infinity", "inf", "0,5", "50%", ""},
		kmsg.ConfigTypeString:  words,
		kmsg.ConfigTypeList:    words,
	}
)

// topicChanges returns, for each config, its samples, its default, a random number, a mistyped name, and a pair with
// another config.
func topicChanges(random *rand.Rand, described []kmsg.DescribeConfigsResponseResourceConfig) []configs {
	number := func() string { return strconv.FormatInt(random.Int64N(1<<random.IntN(44)), 10) }
	changes := []configs{
		{"internal.segment.bytes": "1000"},
		{"message.format.version": "3.0"},
		{"log.retention.ms": "1000"},
		{"min.compaction.lag.ms": "100", "max.compaction.lag.ms": "50"},
	}

	for _, c := range described {
		for _, value := range append(slices.Clone(samples[c.ConfigType]), valueOf(c), number()) {
			changes = append(changes, configs{c.Name: value})
		}

		cut, other := random.IntN(len(c.Name)), described[random.IntN(len(described))]
		changes = append(changes, configs{c.Name[:cut] + c.Name[cut+1:]: valueOf(c)}, configs{c.Name: number(), other.Name: valueOf(other)})
	}
	return changes
}

// compareBroker plans all configs that broker 1 describes, with their present values and with a word. The plan reports
// each wrong config on its own path.
func compareBroker(t *testing.T, reader *acctest.Harness) {
	present := configs{"leader.replication.throttled.rate": "1000", "listener.name.graded.max.connections": "1000"}
	for _, c := range describe(t, reader, acctest.Broker(1)) {
		if !c.IsSensitive {
			present[c.Name] = valueOf(c)
		}
	}
	mistyped := configs{}
	for key := range present {
		mistyped[key] = "many"
	}

	var counts tally
	reader.Provider["accept_risks"] = []string{"outage:broker/1", "lockout:broker/1"} // a word replaces the listeners
	for _, set := range []configs{present, mistyped} {
		config := values{"broker_id": 1, "config": set, "unmanaged_keys": []string{"*"}}
		said := reader.Plan(reader.Resource(brokerConfig), config).Diagnostics.Errors()

		for _, key := range slices.Sorted(maps.Keys(set)) {
			v := alterVerdicts(t, reader, kmsg.ConfigResourceTypeBroker, []string{"1"}, []configs{{key: set[key]}})[0]
			counts.add(v)

			ofKey := slices.DeleteFunc(slices.Clone(said), func(d acctest.Diagnostic) bool { return d.Path != fmt.Sprintf("config[%q]", key) })
			expectDescribed(t, []configs{{key: set[key]}}, []verdict{v}, []acctest.Diagnostics{ofKey})
		}
	}
	t.Logf("%d broker configs, %s", len(present), &counts)
}

func valueOf(c kmsg.DescribeConfigsResponseResourceConfig) string {
	if c.Value == nil {
		return ""
	}
	return *c.Value
}

// describe returns the configs of an entity, sorted by name.
func describe(t *testing.T, h *acctest.Harness, e acctest.Entity) []kmsg.DescribeConfigsResponseResourceConfig {
	t.Helper()
	request := kmsg.NewPtrDescribeConfigsRequest()
	request.Resources = []kmsg.DescribeConfigsRequestResource{{ResourceType: e.Type, ResourceName: e.Name}}
	response, err := request.RequestWith(t.Context(), h.Client.Broker(1))
	if err != nil {
		t.Fatal(err)
	}

	all := response.Resources[0].Configs
	slices.SortFunc(all, func(a, b kmsg.DescribeConfigsResponseResourceConfig) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// alterVerdicts validates one set for each name, in one request.
func alterVerdicts(t *testing.T, h *acctest.Harness, kind kmsg.ConfigResourceType, names []string, sets []configs) []verdict {
	t.Helper()
	request := kmsg.NewPtrIncrementalAlterConfigsRequest()
	request.ValidateOnly = true
	for i, set := range sets {
		resource := kmsg.IncrementalAlterConfigsRequestResource{ResourceType: kind, ResourceName: names[i]}
		for key, value := range set {
			resource.Configs = append(resource.Configs, kmsg.IncrementalAlterConfigsRequestResourceConfig{Name: key, Value: &value})
		}
		request.Resources = append(request.Resources, resource)
	}

	response, err := request.RequestWith(t.Context(), h.Client.Broker(1))
	if err != nil || len(response.Resources) != len(sets) {
		t.Fatalf("Validate %q: %v", sets, err)
	}
	verdicts := make([]verdict, len(sets))
	for _, r := range response.Resources {
		verdicts[slices.Index(names, r.ResourceName)] = newVerdict(r.ErrorCode, r.ErrorMessage)
	}
	return verdicts
}

// createVerdicts validates one new topic for each set, in one request.
func createVerdicts(t *testing.T, h *acctest.Harness, names []string, sets []configs) []verdict {
	t.Helper()
	request := kmsg.NewPtrCreateTopicsRequest()
	request.ValidateOnly = true
	for i, set := range sets {
		topic := kmsg.CreateTopicsRequestTopic{Topic: names[i], NumPartitions: -1, ReplicationFactor: -1}
		for key, value := range set {
			topic.Configs = append(topic.Configs, kmsg.CreateTopicsRequestTopicConfig{Name: key, Value: &value})
		}
		request.Topics = append(request.Topics, topic)
	}

	response, err := request.RequestWith(t.Context(), h.Client.Broker(1))
	if err != nil || len(response.Topics) != len(sets) {
		t.Fatalf("Validate %q: %v", sets, err)
	}
	verdicts := make([]verdict, len(sets))
	for _, r := range response.Topics {
		verdicts[slices.Index(names, r.Topic)] = newVerdict(r.ErrorCode, r.ErrorMessage)
	}
	return verdicts
}
