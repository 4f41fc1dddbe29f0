// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

const (
	lostHours     = "may have cut the retention to 7 days"
	onlyOneBroker = "\n\nOther brokers were not checked, and can have the same fault."
)

// lost has the parts in which the warnings about a lost retention differ.
type lost struct{ entity, keys, brokers string }

var lostOfBroker0 = lost{"broker 0", "compression.type", "broker 0: 30 days"}

// acceptingHours accepts that broker 0 and the cluster default cut the retention.
func (b *fakeBroker) acceptingHours() *fakeBroker {
	b.Provider["accept_risks"] = []string{hoursRisk, "unread_data_loss:broker/default"}
	return b
}

func withoutAcceptedHours(said acctest.Diagnostics) acctest.Diagnostics {
	return slices.DeleteFunc(slices.Clone(said), func(d acctest.Diagnostic) bool {
		return d.Contains("can cut the retention") && d.Contains("Accepted by accept_risks:")
	})
}

// expectLostHours compares the whole text, which therefore has no declared value and no line with a risk.
// Without brokers, it expects no message. It leaves out the accepted risk of the change itself.
func expectLostHours(t *testing.T, said acctest.Diagnostics, want lost) {
	t.Helper()
	said = withoutAcceptedHours(said)
	if want.brokers == "" {
		said.None(t)
		return
	}

	summary := "Configs of " + want.entity + " " + lostHours
	detail := "A default for topics was changed in " + want.entity + ": " + want.keys + ". After such a change, a broker without " +
		"log.retention.ms can ignore log.retention.hours and log.retention.minutes, and delete records after 7 days (KAFKA-17584). " +
		"It still reports its static retention:\n\n  " + want.brokers + "\n\n" +
		`Do not just remove the config or restart. Follow "A retention in hours" in the guide "Kafka versions".`
	if got := said.OneWarning(t); got.Summary != summary || got.Detail != detail {
		t.Errorf("The warning is:\n%s\nwant:\n%s\n%s", got, summary, detail)
	}
}

func TestBrokersThatHaveLostTheirRetention(t *testing.T) {
	month := configs{"log.retention.ms": "2592000000"}

	for name, tt := range map[string]struct {
		file, ofDefault, own configs
		named                string
	}{
		"192 hours":                 {file: hours("192"), named: "broker 0: 8 days"},
		"no limit":                  {file: hours("-1"), named: "broker 0: unlimited"},
		"168 hours":                 {file: hours("168")},
		"24 hours":                  {file: hours("24")},
		"more minutes":              {file: configs{"log.retention.hours": "24", "log.retention.minutes": "86400"}, named: "broker 0: 60 days"},
		"fewer minutes":             {file: configs{"log.retention.hours": "720", "log.retention.minutes": "60"}},
		"not reported":              {},
		"ms in the file":            {file: configs{"log.retention.hours": "720", "log.retention.ms": "2592000000"}},
		"ms in the cluster default": {file: hours("720"), ofDefault: month},
		"ms on the broker":          {file: hours("720"), own: month},
	} {
		t.Run(name, func(t *testing.T) {
			b := startFakeBrokers(t, []configs{tt.file}, kversion.V3_6_0()).acceptingHours()
			b.Apply(b.Resource(typeName), ofDefault(tt.ofDefault))
			b.Apply(b.Resource(typeName), ofBroker(0, tt.own))
			r, want := b.Resource(typeName), lost{"broker 0", "compression.type", tt.named}

			expectLostHours(t, b.ApplyPlan(b.Plan(r, compressed().With("unmanaged_keys", []string{"*"}))), want)
			expectLostHours(t, b.Walk().Refresh(r), want)
			expectLostHours(t, b.ApplyPlan(b.Plan(r, nil)), want)
		})
	}
}

func TestOnlyDefaultsForTopicsLoseARetention(t *testing.T) {
	b := startFakeBroker(t, kversion.V3_6_0()).acceptingHours()
	r := b.Resource(typeName)
	others := ofBroker(0, configs{"log.cleaner.threads": "2", "leader.replication.throttled.rate": "10000000"}).
		With("unmanaged_keys", []string{"*"})
	b.Apply(r, others).None(t)
	b.Walk().Refresh(r).None(t)

	// A refresh also names the config of another tool, and a write only its own.
	b.Apply(b.Resource(typeName), compressed().With("unmanaged_keys", []string{"*"}))
	expectLostHours(t, b.Walk().Refresh(r), lostOfBroker0)
	b.Destroy(r).None(t)
}

func TestApplyNamesALostRetentionThatAnUnknownMapHid(t *testing.T) {
	b := startFakeBroker(t, kversion.V3_6_0()).acceptingHours()
	r, empty := b.Resource(typeName), ofBroker(0, configs{})
	b.Apply(r, empty).None(t)

	saved := b.Plan(r, empty.With("sensitive_config", acctest.Unknown))
	secret := empty.With("sensitive_config", configs{"compression.type": acctest.SecretPrefix + "lz4"})
	expectLostHours(t, b.ApplyWalk().Apply(saved, secret), lostOfBroker0)
}

func TestLostRetentionStopsNeitherTheImportNorTheRemedy(t *testing.T) {
	b := startFakeBroker(t, kversion.V3_6_0()).acceptingHours()
	b.Apply(b.Resource(typeName), compressed())
	delete(b.Provider, "accept_risks")

	r := b.Resource(typeName)
	expectLostHours(t, b.Walk().Import(r, "0"), lostOfBroker0)
	b.Empty(r, compressed())

	_, exported := b.Walk().List(typeName, values{}, true, 10)
	expectLostHours(t, exported, lostOfBroker0)
	_, read := b.Walk().Read(typeName, values{"broker_id": 0})
	read.None(t)

	b.Apply(r, compressedWithRetention()).None(t)
	b.Walk().Refresh(r).None(t)
}

func TestRefreshBlamesTheEntityThatTheBrokerTakesADefaultFrom(t *testing.T) {
	b := startFakeBroker(t, kversion.V3_6_0()).acceptingHours()
	all, one := b.Resource(typeName), b.Resource(typeName)

	b.Apply(all, ofDefault(configs{"compression.type": "gzip", "compression.gzip.level": "5"}))
	b.Apply(one, ofBroker(0, configs{}))
	want := lost{"the cluster default", "compression.gzip.level, compression.type", "broker 0: 30 days" + onlyOneBroker}
	expectLostHours(t, b.Walk().Refresh(all), want)
	b.Walk().Refresh(one).None(t)

	b.Apply(one, compressed())
	want.keys = "compression.gzip.level"
	expectLostHours(t, b.Walk().Refresh(all), want)
	expectLostHours(t, b.Walk().Refresh(one), lostOfBroker0)
}

func TestWriteOfTheClusterDefaultNamesEachBrokerThatResponds(t *testing.T) {
	b := startFakeBrokers(t, []configs{hours("720"), hours("168"), hours("-1")}, kversion.V3_6_0()).acceptingHours()
	r := b.Resource(typeName)

	want := lost{"the cluster default", "compression.type", "broker 0: 30 days\n  broker 2: unlimited"}
	expectLostHours(t, b.ApplyPlan(b.Plan(r, ofDefault(configs{"compression.type": "lz4"}))), want)

	// Broker 0 shows the write, and hangs afterwards.
	destroy := b.Plan(r, nil)
	b.interceptBroker0(func(int16) (kmsg.Response, bool) { return nil, len(b.dynamic[""]) == 0 })
	want.brokers = "broker 2: unlimited"
	expectLostHours(t, b.ApplyPlan(destroy), want)
}

func TestLostRetentionIsNamedAfterTheWaitForAValueHasTimedOut(t *testing.T) {
	b := startFakeBroker(t, kversion.V3_6_0()).acceptingHours()
	saved := b.Plan(b.Resource(typeName), ofDefault(configs{"compression.type": "lz4"}))

	b.stuck.Store(&configs{"compression.type": "producer"})
	readsAfterWrite := 0
	b.interceptBroker0(func(int16) (kmsg.Response, bool) {
		if len(b.dynamic[""]) > 0 {
			readsAfterWrite++
		}
		return nil, readsAfterWrite > 1
	})

	said := b.ApplyPlan(saved).BesidesWarning(t, "not in effect yet")
	expectLostHours(t, said, lost{"the cluster default", "compression.type", "broker 0: 30 days"})
}

func TestResetRetentionThatABrokerStillUsesIsNotShown(t *testing.T) {
	b := startFakeBroker(t, kversion.V3_6_0()).acceptingHours()
	r, retention := b.Resource(typeName), configs{"log.retention.ms": "3715200000"}
	b.Apply(r, compressed().With("sensitive_config", retention))

	b.stuck.Store(&retention)
	b.ApplyPlan(b.Plan(r, compressed())).OneWarning(t).Expect(t, "Secrets of broker 0 will be reset")
	b.Walk().Refresh(r).None(t)

	b.stuck.Store(&configs{})
	expectLostHours(t, b.Walk().Refresh(r), lostOfBroker0)
}

func TestStoredRetentionThatABrokerDoesNotUseHasItsOwnWarning(t *testing.T) {
	b := startFakeBroker(t, kversion.V3_6_0()).acceptingHours()
	r := b.Resource(typeName)
	b.Apply(r, compressedWithRetention())

	b.stuck.Store(&configs{"log.retention.ms": ""})
	b.Walk().Refresh(r).OneWarning(t).Expect(t, "does not use its stored configs", "log.retention.ms")
}

func TestPlanReportsTheErrorOfOneOfSeveralBrokers(t *testing.T) {
	b := startFakeBrokers(t, []configs{hours("720"), hours("168")}, kversion.V3_6_0())
	b.interceptBroker0(func(version int16) (kmsg.Response, bool) {
		failed := kmsg.DescribeConfigsResponseResource{ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: "0", ErrorCode: kerr.InvalidRequest.Code}
		return &kmsg.DescribeConfigsResponse{Version: version, Resources: []kmsg.DescribeConfigsResponseResource{failed}}, true
	})

	b.Plan(b.Resource(typeName), ofDefault(configs{"compression.type": "lz4"})).Diagnostics.
		OneWarning(t).Expect(t, "Cannot check the planned configs", "INVALID_REQUEST")
}

func TestWarningAboutALostRetentionSendsNoRequest(t *testing.T) {
	reads := func(version *kversion.Versions, warnings int) int32 {
		b := startFakeBroker(t, version).acceptingHours()
		r := b.Resource(typeName)
		b.Apply(r, ofDefault(configs{})) // the apply of a create reads the brokers for its check
		saved := b.Plan(r, ofDefault(configs{"compression.type": "lz4"}))

		b.reads.Store(0)
		if said := append(b.ApplyPlan(saved), b.Walk().Refresh(r)...); strings.Count(said.String(), lostHours) != warnings {
			t.Errorf("Not %d warnings:\n%s", warnings, said)
		}
		return b.reads.Load()
	}

	if with, without := reads(kversion.V3_6_0(), 2), reads(kversion.V3_9_0(), 0); with != without {
		t.Errorf("The broker is read %d times with the warnings, and %d times without", with, without)
	}
}
