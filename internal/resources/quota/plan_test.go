// SPDX-License-Identifier: MPL-2.0

package quota_test

import (
	"math/big"
	"testing"

	"github.com/hashicorp/terraform-plugin-go/tftypes"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// The same entity can be declared in two forms. A change of the form writes nothing.
func TestChangeOfTheFormSendsNothing(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	r, config := h.Resource(kafkaQuota), values{"producer_byte_rate": 4000000}
	forms := []values{declare(values{"user": t.Name()}, config), ofType("user", t.Name(), config)}
	h.Apply(r, forms[0])
	for _, i := range []int{1, 0} {
		p := h.Plan(r, forms[i])
		if p.Diagnostics.None(t); p.Action != acctest.Update {
			t.Fatalf("The change of the form is a %s", p.Action)
		}
		h.Requests.Reset()
		h.ApplyPlan(p).None(t)
		h.ExpectNoWrites()
		h.Empty(r, forms[i])
	}
	h.Destroy(r)
	expect(t, h, values{"user": t.Name()}, quotas{})
}

// Two notations of one number are equal. Imported numbers equal those of the configuration.
func TestNotationOfANumberIsNoChange(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	third := tftypes.NewValue(tftypes.Number, new(big.Float).SetPrec(512).Quo(big.NewFloat(100).SetPrec(512), big.NewFloat(3)))
	for name, number := range map[string]any{"fraction": 0.1, "integer": 650, "endless fraction": third} {
		t.Run(name, func(t *testing.T) {
			h := h.For(t)
			config := declare(values{"user": t.Name()}, values{"request_percentage": number, "producer_byte_rate": nil})
			r, imported := h.Create(kafkaQuota, config), h.Resource(kafkaQuota)
			h.Empty(r, config)
			h.Walk().Import(imported, "user="+t.Name()).None(t)
			h.Empty(imported, config)
			h.Destroy(r)
		})
	}
}

func TestInvalidConfigurationsAreRejectedByValidate(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	config, alice := values{"producer_byte_rate": 4000000}, values{"user": "alice"}
	for name, c := range map[string]struct {
		config values
		path   string
		words  string
	}{
		"no entity":             {values{"config": config}, "entity_type", "[entity,entity_type]"},
		"both forms":            {declare(alice, config).With("entity_type", "user"), "entity_type", "[entity,entity_type]"},
		"name without a type":   {declare(alice, config).With("entity_name", "alice"), "entity_name", "entity_type"},
		"other type":            {ofType("group", "a", config), "entity_type", "client-id"},
		"empty name":            {declare(values{"user": "alice", "client_id": ""}, config), "entity.client_id", `"<default>"`},
		"empty entity":          {declare(values{}, config), "entity.user", "client_id"},
		"address and user":      {declare(values{"user": "alice", "ip": "10.0.0.1"}, config), "entity.ip", "entity.user"},
		"no quotas":             {declare(alice, values{}), "config", "at least one"},
		"only null":             {declare(alice, values{"producer_byte_rate": nil}), "config", "at least one"},
		"integer that is wrong": {declare(alice, values{"producer_byte_rate": 1<<53 + 1}), "config", "producer_byte_rate = 9007199254740993 to 9007199254740992"},
		"no time":               {declare(alice, config).With("timeouts", values{"create": "0s"}), "timeouts.create", "positive"},
	} {
		t.Run(name, func(t *testing.T) {
			got := h.Start().Validate(kafkaQuota, c.config).One(t)
			if got.Expect(t, c.words); got.Path != c.path {
				t.Errorf("The error is at %q, want %q", got.Path, c.path)
			}
		})
	}
	h.Start().Validate(kafkaQuota, declare(alice, values{"producer_byte_rate": 1 << 60, "request_percentage": 0.1, "consumer_byte_rate": acctest.Unknown})).None(t)
	h.Start().Validate(kafkaQuota, declare(values{"user": acctest.Unknown}, config)).None(t)
	h.Start().Validate(kafkaQuota, values{"entity": acctest.Unknown, "config": acctest.Unknown}).None(t)
}

// With the prefix of an ACL, the quotas would have no effect on alice.
func TestPrefixOfACLsIsAWarning(t *testing.T) {
	w := acctest.New(t, values{}).Start()
	config := values{"producer_byte_rate": 4000000}
	for _, c := range []values{declare(values{"user": "User:alice"}, config), ofType("user", "User:alice", config)} {
		w.Validate(kafkaQuota, c).OneWarning(t).Expect(t, `"User:"`, "Remove the prefix")
	}
}

// Brokers check the planned quotas. Their words are the error, at the quota that they name.
func TestPlanShowsWhatBrokersReject(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	alice := values{"user": t.Name()}
	fraction := testbed.ByMode("fractional", "must be a LONG")

	for name, c := range map[string]struct {
		config      values
		path, words string
	}{
		"zero":         {declare(alice, values{"producer_byte_rate": 0}), `config["producer_byte_rate"]`, "must be greater than 0"},
		"fraction":     {declare(alice, values{"producer_byte_rate": 1000.5}), `config["producer_byte_rate"]`, fraction},
		"unknown name": {declare(alice, values{"producer_rate": 1000}), `config["producer_rate"]`, "producer_rate"},
		"for a user":   {declare(values{"ip": "10.0.0.1"}, values{"producer_byte_rate": 1000}), `config["producer_byte_rate"]`, "producer_byte_rate"},
		"no address":   {declare(values{"ip": "no.such.host.invalid"}, values{"connection_creation_rate": 10}), "entity", "no.such.host.invalid"},
		"old form":     {ofType("ip", "no.such.host.invalid", values{"connection_creation_rate": 10}), "entity_name", "no.such.host.invalid"},
	} {
		t.Run(name, func(t *testing.T) {
			if name == "zero" {
				testbed.Needs(t, testbed.Quorum)
			}
			h := h.For(t)
			got := h.Plan(h.Resource(kafkaQuota), c.config).Diagnostics.One(t)
			if got.Expect(t, c.words, "nothing was written"); got.Path != c.path {
				t.Errorf("The error is at %q, want %q: %s", got.Path, c.path, got)
			}
			h.Provider["plan_validation"] = "warn"
			h.Plan(h.Resource(kafkaQuota), c.config).Diagnostics.OneWarning(t).Expect(t, c.words)
			h.Provider["plan_validation"] = "off"
			p := h.Plan(h.Resource(kafkaQuota), c.config)
			p.Diagnostics.None(t)
			h.ApplyPlan(p).One(t).Expect(t, c.words)
		})
	}
}

// An entity and quotas of other resources may be unknown until the apply.
func TestUnknownValuesArePlanned(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	final := declare(values{"user": t.Name()}, values{"producer_byte_rate": 4000000, "consumer_byte_rate": 5000000})
	for name, config := range map[string]values{
		"entity": final.With("entity", acctest.Unknown), "name": final.With("entity", values{"user": acctest.Unknown}), "config": final.With("config", acctest.Unknown),
		"quota": final.With("config", values{"producer_byte_rate": 4000000, "consumer_byte_rate": acctest.Unknown}),
	} {
		t.Run(name, func(t *testing.T) {
			h := h.For(t)
			r := h.Resource(kafkaQuota)
			p := h.Plan(r, config)
			p.Diagnostics.None(t)
			h.Walk().Apply(p, final).None(t)
			h.Empty(r, final)
			if p := h.Plan(r, config); p.Action != acctest.Update {
				t.Errorf("The next plan is a %s", p.Action)
			}
			h.Destroy(r)
		})
	}
}
