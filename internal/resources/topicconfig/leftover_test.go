// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/fakebroker"
)

const oneHour, hasLeftOver = "3600000", `New topic "orders" may have configs of a deleted topic`

// surprise is a cluster that gives the new topic orders configs that nobody has declared.
type surprise struct {
	has configs
	// source is that of these configs in the response to the create. With 0, the response has no configs.
	source kmsg.ConfigSource
	// isSensitive hides them in that response, and isLost drops it.
	isSensitive, isLost bool
	// isOtherPlatform says that the cluster is not Apache Kafka with KRaft.
	isOtherPlatform bool
}

func (s surprise) start(t *testing.T) *acctest.Terraform {
	t.Helper()
	fake := kfake.MustCluster(kfake.NumBrokers(3))
	t.Cleanup(fake.Close)
	client, err := kgo.NewClient(kgo.SeedBrokers(fake.ListenAddrs()...), kgo.MaxVersions(kversion.V2_3_0()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)

	fake.ControlKey(int16(kmsg.CreateTopics), func(request kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		create := request.(*kmsg.CreateTopicsRequest)
		if create.ValidateOnly || create.Version < 5 { // the client of this test sends an older version
			return nil, nil, false
		}

		set := map[string]*string{}
		for key, value := range s.has {
			set[key] = &value
		}
		var isNew bool
		fake.SleepControl(func() {
			_, err := kadm.NewClient(client).CreateTopic(t.Context(), 1, 3, set, orders)
			isNew = err == nil
		})
		switch {
		case !isNew:
			return nil, nil, false
		case s.isLost:
			return nil, kerr.NetworkException, true
		default:
			return s.response(create.Version), nil, true
		}
	})
	if s.isOtherPlatform {
		fakebroker.Offer(fake, kversion.V4_0_0())
	}

	tf := terraform(t, fake.ListenAddrs()...)
	tf.Provider["plan_validation"] = "off"
	return tf
}

func (s surprise) response(version int16) kmsg.Response {
	created := kmsg.CreateTopicsResponseTopic{Topic: orders, NumPartitions: 1, ReplicationFactor: 3}
	for key := range s.has {
		if s.source != 0 {
			created.Configs = append(created.Configs, kmsg.CreateTopicsResponseTopicConfig{Name: key, Source: int8(s.source), IsSensitive: s.isSensitive})
		}
	}
	return &kmsg.CreateTopicsResponse{Version: version, Topics: []kmsg.CreateTopicsResponseTopic{created}}
}

func TestNewTopicWarnsOfTheConfigsOfADeletedOne(t *testing.T) {
	for key, s := range map[string]surprise{
		"retention.ms":    {has: retention(oneHour), source: kmsg.ConfigSourceDefaultConfig},
		"retention.bytes": {has: configs{"retention.bytes": "5000000"}, source: kmsg.ConfigSourceStaticBrokerConfig},
		"cleanup.policy":  {has: configs{"cleanup.policy": "compact"}, source: kmsg.ConfigSourceDynamicDefaultBrokerConfig},
	} {
		for name, block := range map[string]values{"with config": ofWholeTopic(configs{}), "without config": {"name": orders}} {
			t.Run(key+"/"+name, func(t *testing.T) {
				tf := s.start(t)
				r := tf.Resource(wholeTopic)
				tf.Apply(r, block).OneWarning(t).Expect(t, hasLeftOver, key+` = "`+s.has[key]+`"`, "declare the values that you want", "The topic was created")

				if block["config"] == nil {
					tf.Empty(r, block)
				} else {
					tf.Plan(r, block).Expect(t, acctest.Update, "config", configs{})
				}
				r.ExpectState(t, "config", s.has)
			})
		}
	}
}

func TestConfigOfANewTopicThatIsNoLeftOverStaysUnmanaged(t *testing.T) {
	const inherited = kmsg.ConfigSourceDefaultConfig
	hour := retention(oneHour)

	for name, s := range map[string]surprise{
		"a gateway adds it":           {has: hour, source: kmsg.ConfigSourceDynamicTopicConfig},
		"its source is unknown":       {has: hour, source: -1},
		"the response has no configs": {has: hour},
		"the response hides it":       {has: hour, source: inherited, isSensitive: true},
		"another platform":            {has: hour, source: inherited, isOtherPlatform: true},
		"it deletes no records":       {has: configs{"segment.ms": oneHour}, source: inherited},
	} {
		t.Run(name, func(t *testing.T) {
			tf := s.start(t)
			r := tf.Resource(wholeTopic)
			tf.Apply(r, ofWholeTopic(configs{})).None(t)
			tf.Empty(r, ofWholeTopic(configs{}))
		})
	}
}

// Without the response, a topic with other configs may be that of another tool.
func TestLostResponseShowsNoLeftOver(t *testing.T) {
	tf := surprise{has: retention(oneHour), isLost: true}.start(t)
	plan := tf.Plan(tf.Resource(wholeTopic), ofWholeTopic(configs{}))
	tf.ApplyPlan(plan).One(t).Expect(t, "already exists")
}

func TestLeftOverThatIsUnmanagedOrDeclaredGetsNoWarning(t *testing.T) {
	patterns := []string{"retention.*"}
	for name, tt := range map[string]struct {
		block      values
		ofProvider []string
	}{
		"by the resource": {block: ofWholeTopic(configs{}).With("unmanaged_keys", patterns)},
		"without config":  {block: values{"name": orders, "unmanaged_keys": patterns}},
		"by the provider": {block: ofWholeTopic(configs{}), ofProvider: patterns},
		"declared":        {block: ofWholeTopic(retention(oneHour))},
	} {
		t.Run(name, func(t *testing.T) {
			tf := surprise{has: retention(oneHour), source: kmsg.ConfigSourceDefaultConfig}.start(t)
			if tt.ofProvider != nil {
				tf.Provider["unmanaged_keys"] = tt.ofProvider
			}

			r := tf.Resource(wholeTopic)
			tf.Apply(r, tt.block).None(t)
			tf.Empty(r, tt.block)
		})
	}
}

// The reset would fail the apply, because the controller does not have the config.
func TestConfigResourceOfTheSameApplyDoesNotResetALeftOver(t *testing.T) {
	tf := surprise{has: retention(oneHour), source: kmsg.ConfigSourceDefaultConfig}.start(t)
	topic, r, block := tf.Resource(wholeTopic), tf.Resource(typeName), declare(orders, configs{})
	planning, applying := tf.Walk(), tf.ApplyWalk()
	first, second := planning.Plan(topic, values{"name": orders}), planning.Plan(r, block)

	applying.Apply(first, nil).OneWarning(t).Expect(t, hasLeftOver, "declare the values that you want", "unmanaged_keys of the resource that has config")
	applying.Apply(second, nil).None(t)

	tf.Walk().Refresh(topic).None(t)
	topic.ExpectState(t, "config", retention(oneHour))
	tf.Plan(r, block).Expect(t, acctest.Update, "config", configs{})
}

func TestErrorAboutAResetWithoutEffectFirstSaysToDeclareTheValue(t *testing.T) {
	const declareIt = "Declare the value that you want"

	for name, tt := range map[string]struct {
		to   configs
		says string
	}{
		"a reset":       {configs{}, "although it was reset. " + declareIt},
		"another value": {retention(thirtyDays), "was written. If your platform ignores a config"},
	} {
		t.Run(name, func(t *testing.T) {
			c, r := configWrite{resource: typeName, from: declare(orders, retention(twoDays))}.start(t)
			c.refusal.Store(&kerr.Error{}) // a success that changes nothing

			block := declare(orders, tt.to).With("timeouts", values{"update": "2s"})
			c.tf.ApplyPlan(c.tf.Plan(r, block)).One(t).Expect(t, tt.says)
		})
	}
}
