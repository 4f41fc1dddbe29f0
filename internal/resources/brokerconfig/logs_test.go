// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// A broker that rejects a change writes all dynamic configs of the entity to its log, also hidden values.
func TestBrokerGetsNoInvalidChangeBesideASecret(t *testing.T) {
	const ownCheck, ofBrokers = "Kafka would reject the planned configs of ", "Kafka rejected the planned"
	secret := configs{pluginSecret: topSecret}

	for _, entity := range []acctest.Entity{acctest.Broker(1), acctest.ClusterDefault} {
		t.Run(entity.String(), func(t *testing.T) {
			h := newHarness(t)
			expectOwnChecks := func(r *acctest.Resource, base values) {
				t.Helper()
				for key, c := range map[string]struct{ value, says string }{
					"log.dirs":                {"/elsewhere", "cannot be updated dynamically"},
					"log.retention.bytes":     {"abc", "must be a whole number"},
					"num.io.threads":          {"9", "from 4 to any of 2 to 8"},
					"num.replica.fetchers":    {"0", "from 1 to any of 1 to 2"},
					"log.cleanup.policy":      {"delete,compacted", "only these values: compact, delete"},
					"compression.type":        {"zip", "only these values: gzip"},
					"ssl.truststore.location": {"/trust.p12", "listener.name.<listener>.ssl.truststore.location"},
				} {
					h.Plan(r, base.With("config", configs{key: c.value})).Diagnostics.One(t).Expect(t, ownCheck+entity.String(), key, c.says)
				}
				h.Plan(r, base.With("config", configs{"num.io.thread": "4"})).Diagnostics.One(t).Expect(t, `"num.io.threads"`)
				h.ExpectNoWrites()
			}

			t.Log("The entity gets a secret.")
			r, config := h.Resource(typeName), declare(entity, nil).With("sensitive_config", secret)
			expectOwnChecks(r, config)

			t.Log("It has the secret of another tool.")
			h.SetUp(r, config)
			expectOwnChecks(h.Resource(typeName), declare(entity, nil).With("unmanaged_keys", []string{pluginSecret}))

			t.Log("A stop for a risk hides no problem.")
			undeclared := h.Plan(h.Resource(typeName), declare(entity, configs{"num.io.threads": "9"}))
			undeclared.Diagnostics.Errors().Expect(t, "Risk: overwrite:"+objectOf(entity), ownCheck)
			h.ExpectNoWrites()

			t.Log("The change loses the secret.")
			for _, lost := range []values{{pluginSecret: nil}, {pluginSecret: ""}} {
				h.Plan(r, config.With("sensitive_config", lost)).Diagnostics.Stop(t, "overwrite:"+objectOf(entity))
			}
			h.ExpectNoWrites()

			t.Log("The error has no numbers if the count is sensitive.")
			count := config.With("sensitive_config", configs{pluginSecret: topSecret, "num.io.threads": "9"})
			h.Plan(r, count).Diagnostics.One(t).Expect(t, ownCheck, "doubled at most at a time. Correct")

			t.Log("A warning sends no request either.")
			warning := h.For(t)
			warning.Provider["plan_validation"] = "warn"
			warning.Plan(r, config.With("config", configs{"num.io.threads": "9"})).Diagnostics.OneWarning(t).Expect(t, ownCheck)
			h.ExpectNoWrites()

			t.Log("Brokers validate all other changes.")
			h.Plan(r, config.With("config", configs{"log.index.interval.bytes": "-5"})).Diagnostics.One(t).Expect(t, ofBrokers)
			h.Requests.Reset()
			h.Plan(r, config.With("config", configs{"num.io.threads": "8"})).Diagnostics.None(t)
			if _, others := h.validations(); len(others) == 0 {
				t.Errorf("No broker has validated the change:\n%s", h.Requests)
			}
		})
	}
}

func TestResetOfAThreadCountBesideASecretIsCheckedWithoutARequest(t *testing.T) {
	h := newHarness(t)
	config := values{"broker_id": 1, "sensitive_config": configs{pluginSecret: topSecret}}
	threads := func(count string) values { return config.With("config", configs{"num.io.threads": count}) }
	r := h.Create(typeName, threads("8"))
	h.SetUp(r, threads("16"))
	defer h.SetUp(r, threads("8")) // the next test could not reset 16

	for _, reset := range []values{config, nil} {
		h.Plan(r, reset).Diagnostics.One(t).Expect(t, "Kafka would reject", "from 16 to any of 8 to 32")
	}
	h.ExpectNoWrites()
}

func TestCompressionInUpperCaseBesideASecret(t *testing.T) {
	config := declare(acctest.Broker(0), configs{"compression.type": "GZIP"}).With("sensitive_config", configs{pluginSecret: topSecret})
	plan := func(b *fakeBroker) acctest.Diagnostics {
		b.Provider["plan_validation"] = "error"
		return b.Plan(b.Resource(typeName), config).Diagnostics
	}

	t.Run("KRaft rejects it", func(t *testing.T) {
		b := startFakeBroker(t, kversion.Stable())
		b.cluster.ControlKey(int16(kmsg.ApiVersions), func(request kmsg.Request) (kmsg.Response, error, bool) {
			b.cluster.KeepControl()
			response := &kmsg.ApiVersionsResponse{
				Version:           request.GetVersion(),
				FinalizedFeatures: []kmsg.ApiVersionsResponseFinalizedFeature{{Name: "metadata.version", MaxVersionLevel: 7}},
			}
			kversion.Stable().EachMaxKeyVersion(func(key, newest int16) {
				response.ApiKeys = append(response.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: key, MaxVersion: newest})
			})
			return response, nil, true
		})

		plan(b).One(t).Expect(t, "Kafka would reject", "only these values: gzip")
		b.expectStored(t, acctest.Broker(0), configs{}) // this broker would store a validation
	})

	t.Run("old brokers take it", func(t *testing.T) {
		plan(startFakeBrokers(t, []configs{{"log.retention.ms": "-1"}}, kversion.V3_2_0(), kmsg.DescribeQuorum)).NoErrors(t)
	})
}
