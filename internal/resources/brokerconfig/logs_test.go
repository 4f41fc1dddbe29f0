// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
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
		b.actAsKRaft()

		plan(b).One(t).Expect(t, "Kafka would reject", "only these values: gzip")
		b.expectStored(t, acctest.Broker(0), configs{}) // this broker would store a validation
	})

	t.Run("old brokers take it", func(t *testing.T) {
		plan(startFakeBrokers(t, []configs{{"log.retention.ms": "-1"}}, kversion.V3_2_0(), kmsg.DescribeQuorum)).NoErrors(t)
	})
}

// actAsKRaft makes the provider trust the brokers with validate_only.
func (b *fakeBroker) actAsKRaft() {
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
}

const loggedSecrets = `See "Passwords in broker logs" in the guide "Rules for broker configs".`

// reject makes the brokers reject each change of a config with this code. They store no validation.
func (b *fakeBroker) reject(key string, code *kerr.Error) {
	b.rejectIf(key, code, func(string) bool { return true })
}

func (b *fakeBroker) rejectIf(key string, code *kerr.Error, rejects func(entity string) bool) {
	b.cluster.ControlKey(int16(kmsg.IncrementalAlterConfigs), func(request kmsg.Request) (kmsg.Response, error, bool) {
		b.cluster.KeepControl()
		alter, _ := request.(*kmsg.IncrementalAlterConfigsRequest)
		result := kmsg.IncrementalAlterConfigsResponseResource{ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: alter.Resources[0].ResourceName}
		for _, config := range alter.Resources[0].Configs {
			if config.Name == key && rejects(result.ResourceName) {
				result.ErrorCode, result.ErrorMessage = code.Code, new("Invalid value for configuration "+key)
			}
		}

		response := &kmsg.IncrementalAlterConfigsResponse{Version: alter.Version, Resources: []kmsg.IncrementalAlterConfigsResponseResource{result}}
		return response, nil, result.ErrorCode != 0 || alter.ValidateOnly
	})
}

func TestRejectionSaysThatSecretsMayBeInTheLog(t *testing.T) {
	const level = "compression.gzip.level"

	for name, c := range map[string]struct {
		code                 *kerr.Error
		isDeclared, isStored bool
		namesLog             bool
	}{
		"a declared secret":        {code: kerr.InvalidRequest, isDeclared: true, namesLog: true},
		"a secret of another tool": {code: kerr.InvalidConfig, isStored: true, namesLog: true},
		"no secret":                {code: kerr.InvalidRequest},
		"a policy":                 {code: kerr.PolicyViolation, isDeclared: true},
	} {
		onEachFakeEntity(t, name, func(t *testing.T, b *fakeBroker, entity acctest.Entity) {
			t.Parallel() // each plan waits for its probe
			b.actAsKRaft()
			valid := declare(entity, nil).With("unmanaged_keys", []string{pluginSecret})
			if c.isDeclared {
				valid = valid.With("sensitive_config", configs{pluginSecret: topSecret})
			}
			if c.isStored {
				b.dynamic[entity.Name][pluginSecret] = topSecret
			}
			existing, invalid := b.Resource(typeName), valid.With("config", configs{level: "99"})
			b.Apply(existing, valid)
			b.reject(level, c.code)

			expect := func(said acctest.Diagnostic) {
				t.Helper()
				said.Expect(t, c.code.Message)
				if c.namesLog {
					said.Expect(t, "may have written the secrets of "+entity.String(), loggedSecrets)
				} else if strings.Contains(said.Detail, "secrets") {
					t.Errorf("The message speaks of secrets: %s", said)
				}
			}
			for _, r := range []*acctest.Resource{existing, b.Resource(typeName)} {
				b.Provider["plan_validation"] = "off"
				expect(b.ApplyPlan(b.Plan(r, invalid)).Errors().One(t))
			}

			b.Provider["plan_validation"] = "warn"
			plan := b.Plan(existing, invalid)
			expect(plan.Diagnostics.OneWarning(t))
			expect(b.ApplyPlan(plan).Errors().One(t))

			b.Provider["plan_validation"] = "error"
			expect(b.Plan(existing, invalid).Diagnostics.One(t))
		})
	}
}

func TestOnlyAChangeThatWasSentCanPutSecretsIntoTheLog(t *testing.T) {
	const policy = "log.cleanup.policy"
	b := startFakeBroker(t, kversion.V3_9_0())
	b.actAsKRaft()
	b.reject(policy, kerr.InvalidRequest)
	config := declare(acctest.Broker(0), configs{policy: "deleted"}).With("sensitive_config", configs{pluginSecret: topSecret})

	b.Provider["plan_validation"] = "error"
	said := b.Plan(b.Resource(typeName), config).Diagnostics.Errors().One(t)
	if said.Expect(t, "Kafka would reject"); strings.Contains(said.Detail, loggedSecrets) {
		t.Errorf("The plan says: %s", said)
	}

	t.Log("Without the validation, nothing holds the change back.")
	b.Provider["plan_validation"] = "off"
	b.ApplyPlan(b.Plan(b.Resource(typeName), config)).Errors().One(t).Expect(t, loggedSecrets)
}

// The broker rejects the change, and the plan goes on because it also changes that broker.
func TestWarningOfARejectionSaysThatSecretsMayBeInTheLog(t *testing.T) {
	const level = "compression.gzip.level"
	b := startFakeBrokers(t, []configs{hours("720"), hours("720")}, kversion.V3_9_0())
	b.Provider["plan_validation"] = "error"
	b.actAsKRaft()
	b.rejectIf(level, kerr.InvalidRequest, func(entity string) bool { return entity == "" && b.cluster.CurrentNode() == 1 })

	walk := b.Walk()
	walk.Plan(b.Resource(typeName), declare(acctest.Broker(1), configs{level: "5"})).Diagnostics.NoErrors(t)
	config := declare(acctest.ClusterDefault, configs{level: "6"}).With("sensitive_config", configs{pluginSecret: topSecret})
	walk.Plan(b.Resource(typeName), config).Diagnostics.Warning(t, "Broker 1 does not accept").Expect(t, loggedSecrets)
}
