// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"context"
	"os"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

const (
	hoursFault = "KAFKA-17584"
	hoursRisk  = "unread_data_loss:broker/0"
)

func compressed() values { return ofBroker(0, configs{"compression.type": "lz4"}) }

func compressedWithRetention() values {
	return ofBroker(0, configs{"compression.type": "lz4", "log.retention.ms": "2592000000"})
}

func TestVersionsThatDropARetentionInHours(t *testing.T) {
	const fixed = "If all brokers run 3.7.2 or 3.8.1, you can accept the risk."
	zooKeeper, kRaft := []kmsg.Key{kmsg.DescribeQuorum}, []kmsg.Key{kmsg.LeaderAndISR}

	for name, tt := range map[string]struct {
		version           *kversion.Versions
		lacks             []kmsg.Key
		stops, mayBeFixed bool
	}{
		"2.5":              {version: kversion.V2_5_0(), lacks: zooKeeper},
		"2.6":              {version: kversion.V2_6_0(), lacks: zooKeeper, stops: true},
		"3.0, KRaft":       {version: kversion.V3_0_0(), lacks: kRaft, stops: true},
		"3.6":              {version: kversion.V3_6_0(), lacks: zooKeeper, stops: true},
		"3.6, KRaft":       {version: kversion.V3_6_0(), lacks: kRaft, stops: true},
		"3.7":              {version: kversion.V3_7_0(), lacks: zooKeeper, stops: true, mayBeFixed: true},
		"3.8, KRaft":       {version: kversion.V3_8_0(), lacks: kRaft, stops: true, mayBeFixed: true},
		"3.9":              {version: kversion.V3_9_0(), lacks: zooKeeper},
		"4.0":              {version: kversion.V4_0_0(), lacks: kRaft},
		"not Apache Kafka": {version: kversion.V3_6_0(), lacks: []kmsg.Key{kmsg.DescribeQuorum, kmsg.LeaderAndISR, kmsg.ElectLeaders}},
	} {
		t.Run(name, func(t *testing.T) {
			b := startFakeBroker(t, tt.version, tt.lacks...)
			r, accepting := b.Resource(typeName), b.Accepting(hoursRisk)
			create := b.Plan(r, compressed())
			applied, refreshed := accepting.ApplyPlan(accepting.Plan(r, compressed())), b.Walk().Refresh(r)

			switch {
			case tt.mayBeFixed:
				withoutAcceptedHours(applied).OneWarning(t).Expect(t, lostHours, "broker 0: 30 days", "3.7.2 and 3.8.1")
				refreshed.None(t)
			case tt.stops:
				expectLostHours(t, applied, lostOfBroker0)
				expectLostHours(t, refreshed, lostOfBroker0)
			default:
				applied.None(t)
				refreshed.None(t)
			}

			b.reads.Store(0)
			for _, said := range []acctest.Diagnostics{create.Diagnostics, b.Walk().Plan(r, nil).Diagnostics} {
				if !tt.stops {
					said.None(t)
					continue
				}

				said.Warnings().None(t)
				stop := said.Stop(t, hoursRisk)
				stop.Expect(t, hoursFault, "compression.type", "broker 0: 30 days")
				if stop.Contains(fixed) != tt.mayBeFixed {
					t.Errorf("The error names the fixed versions: %t\n%s", !tt.mayBeFixed, stop)
				}
			}
			if reads := b.reads.Load(); !tt.stops && reads > 0 {
				t.Errorf("The plan of the destroy has read the broker %d times", reads)
			}
		})
	}
}

func TestDefaultForTopicsStopsUnlessEachBrokerKeepsItsRetention(t *testing.T) {
	month, change := configs{"log.retention.ms": oneMonth}, configs{"compression.type": "lz4"}
	declared := configs{"compression.type": "lz4", "log.retention.ms": oneMonth}

	for name, tt := range map[string]struct {
		files       []configs
		own, config configs
		stops       bool
	}{
		"hours on one of two brokers": {files: []configs{month, hours("720")}, config: change, stops: true},
		"ms on only one broker":       {files: []configs{hours("720"), hours("720")}, own: month, config: change, stops: true},
		"ms in each file":             {files: []configs{month, month}, config: change},
		"ms on the broker with hours": {files: []configs{hours("720"), month}, own: month, config: change},
		"ms in the same change":       {files: []configs{hours("720"), hours("720")}, config: declared},
		"7 days and less":             {files: []configs{hours("168"), hours("24")}, config: change},
	} {
		t.Run(name, func(t *testing.T) {
			b := startFakeBrokers(t, tt.files, kversion.V3_8_0(), kmsg.LeaderAndISR)
			b.Apply(b.Resource(typeName), ofBroker(0, tt.own))

			r, config := b.Resource(typeName), ofDefault(tt.config)
			if tt.stops {
				b.Plan(r, config).Diagnostics.Stop(t, "unread_data_loss:broker/default").Expect(t, "broker 1: 30 days")
				b.acceptingHours()
			}
			b.Apply(r, config)
			b.expectStored(t, acctest.ClusterDefault, tt.config)
		})
	}
}

func TestKeysThatDropARetentionInHours(t *testing.T) {
	b := startFakeBroker(t, kversion.V3_6_0())
	plan := func(config values) acctest.Diagnostics {
		return b.Plan(b.Resource(typeName), ofBroker(0, config)).Diagnostics
	}

	plan(values{"unclean.leader.election.enable": "true"}).BesidesWarning(t, "Only the active controller").
		Stop(t, hoursRisk).Expect(t, "unclean.leader.election.enable")
	plan(values{"compression.gzip.level": "5"}).Stop(t, hoursRisk).Expect(t, "compression.gzip.level")
	plan(values{"compression.type": acctest.Unknown}).Stop(t, hoursRisk).Expect(t, "compression.type")
	plan(values{"compression.type": nil, "log.cleaner.threads": "2"}).None(t)
}

func TestDeclaredRetentionProtectsUntilItsDestroy(t *testing.T) {
	b := startFakeBroker(t, kversion.V3_6_0())
	r := b.Resource(typeName)

	b.Apply(r, compressedWithRetention()).None(t)
	b.Plan(r, nil).Diagnostics.Stop(t, hoursRisk).Expect(t, "compression.type, log.retention.ms")

	b.Apply(r, compressedWithRetention().With("on_destroy", "keep")).None(t)
	b.Destroy(r).None(t)

	imported := b.Resource(typeName)
	b.Walk().Import(imported, "0").None(t)
	b.Plan(imported, compressedWithRetention()).Diagnostics.None(t)
}

func TestApplyJudgesARetentionInHoursThatItsPlanMissed(t *testing.T) {
	for _, version := range []*kversion.Versions{kversion.V3_6_0(), kversion.V3_7_0()} {
		b := startFakeBroker(t, version)
		retention := b.Resource(typeName)
		b.Apply(retention, ofBroker(0, configs{"log.retention.ms": "2592000000"})).None(t)

		saved := b.Plan(b.Resource(typeName), compressed().With("unmanaged_keys", []string{"*"}))
		saved.Diagnostics.None(t)
		b.Accepting(hoursRisk).Destroy(retention)

		b.ApplyPlan(saved).Stop(t, hoursRisk).Expect(t, "Nothing was written")
		b.expectStored(t, acctest.Broker(0), configs{})
	}
}

func TestDestroyIsJudgedIfItMakesTheFirstConnection(t *testing.T) {
	b := startFakeBroker(t, kversion.V3_6_0())
	r := b.Resource(typeName)
	b.Accepting(hoursRisk).Apply(r, compressed())

	// A provider stops waiting for a slow cluster when it is configured.
	expired, cancel := context.WithCancel(t.Context())
	cancel()
	b.Context = expired
	walk := b.Walk()

	b.Context = t.Context()
	walk.Plan(r, nil).Diagnostics.Stop(t, hoursRisk)
}

func TestGuideHasTheSectionThatTheMessageAboutHoursNames(t *testing.T) {
	const section = "A retention in hours"
	b := startFakeBroker(t, kversion.V3_6_0())
	b.Plan(b.Resource(typeName), compressed()).Diagnostics.Stop(t, hoursRisk).Expect(t, section, "Kafka versions")

	guide, err := os.ReadFile("../../../templates/guides/kafka-versions.md")
	if err != nil || !strings.Contains(string(guide), "# "+section+"\n") {
		t.Errorf("The guide lacks the section %q: %v", section, err)
	}
}
