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
	hoursRisk  = "Risk: unread_data_loss:broker/0"
)

func compressed() values { return ofBroker(0, configs{"compression.type": "lz4"}) }

func compressedWithRetention() values {
	return ofBroker(0, configs{"compression.type": "lz4", "log.retention.ms": "2592000000"})
}

func TestVersionsThatDropARetentionInHours(t *testing.T) {
	const note = "3.7.2 and 3.8.1"
	zooKeeper, kRaft := []kmsg.Key{kmsg.DescribeQuorum}, []kmsg.Key{kmsg.LeaderAndISR}

	for name, tt := range map[string]struct {
		version *kversion.Versions
		lacks   []kmsg.Key
		says    string
	}{
		"2.5":              {kversion.V2_5_0(), zooKeeper, ""},
		"2.6":              {kversion.V2_6_0(), zooKeeper, hoursRisk},
		"3.0, KRaft":       {kversion.V3_0_0(), kRaft, hoursRisk},
		"3.6":              {kversion.V3_6_0(), zooKeeper, hoursRisk},
		"3.6, KRaft":       {kversion.V3_6_0(), kRaft, hoursRisk},
		"3.7":              {kversion.V3_7_0(), zooKeeper, note},
		"3.8, KRaft":       {kversion.V3_8_0(), kRaft, note},
		"3.9":              {kversion.V3_9_0(), zooKeeper, ""},
		"4.0":              {kversion.V4_0_0(), kRaft, ""},
		"not Apache Kafka": {kversion.V3_6_0(), []kmsg.Key{kmsg.DescribeQuorum, kmsg.LeaderAndISR, kmsg.ElectLeaders}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			b := startFakeBroker(t, tt.version, tt.lacks...)
			r := b.Resource(typeName)
			create := b.Plan(r, compressed())
			applied, refreshed := b.ApplyPlan(create), b.Walk().Refresh(r)

			switch tt.says {
			case hoursRisk:
				expectLostHours(t, applied, lostOfBroker0)
				expectLostHours(t, refreshed, lostOfBroker0)
			case note:
				applied.OneWarning(t).Expect(t, lostHours, "broker 0: 30 days", note)
				refreshed.None(t)
			default:
				applied.None(t)
				refreshed.None(t)
			}

			b.reads.Store(0)
			for _, said := range []acctest.Diagnostics{create.Diagnostics, b.Walk().Plan(r, nil).Diagnostics} {
				if tt.says != "" {
					said = said.BesidesWarning(t, hoursFault, "compression.type", "broker 0: 30 days", tt.says)
				}
				said.None(t)
			}
			if reads := b.reads.Load(); tt.says == "" && reads > 0 {
				t.Errorf("The plan of the destroy has read the broker %d times", reads)
			}
		})
	}
}

func TestKeysThatDropARetentionInHours(t *testing.T) {
	b := startFakeBroker(t, kversion.V3_6_0())
	b.Provider["fail_on_risks"] = []string{"unread_data_loss"}
	plan := func(config values) acctest.Diagnostics {
		return b.Plan(b.Resource(typeName), ofBroker(0, config)).Diagnostics
	}

	plan(values{"unclean.leader.election.enable": "true"}).BesidesWarning(t, "Only the active controller").
		One(t).Expect(t, hoursRisk, "unclean.leader.election.enable")
	plan(values{"compression.gzip.level": "5"}).One(t).Expect(t, hoursRisk, "compression.gzip.level")
	plan(values{"compression.type": acctest.Unknown}).One(t).Expect(t, hoursRisk, "compression.type")
	plan(values{"compression.type": nil, "log.cleaner.threads": "2"}).None(t)
}

func TestDeclaredRetentionProtectsUntilItsDestroy(t *testing.T) {
	b := startFakeBroker(t, kversion.V3_6_0())
	b.Provider["fail_on_risks"] = []string{"data_loss"}
	r := b.Resource(typeName)

	b.Apply(r, compressedWithRetention()).None(t)
	b.Plan(r, nil).Diagnostics.One(t).Expect(t, hoursRisk, "compression.type, log.retention.ms")

	b.Apply(r, compressedWithRetention().With("on_destroy", "keep")).None(t)
	b.Destroy(r).None(t)

	imported := b.Resource(typeName)
	b.Walk().Import(imported, "0").None(t)
	b.Plan(imported, compressedWithRetention()).Diagnostics.None(t)
}

func TestApplyJudgesARetentionInHoursThatItsPlanMissed(t *testing.T) {
	b := startFakeBroker(t, kversion.V3_6_0())
	retention := b.Resource(typeName)
	b.Apply(retention, ofBroker(0, configs{"log.retention.ms": "2592000000"})).None(t)

	saved := b.Plan(b.Resource(typeName), compressed().With("unmanaged_keys", []string{"*"}))
	saved.Diagnostics.None(t)
	b.Destroy(retention).NoErrors(t)

	b.Provider["fail_on_risks"] = []string{"data_loss"}
	b.ApplyPlan(saved).One(t).Expect(t, hoursRisk, "Nothing was written")
}

// An apply shows no notes, so a broker that hangs must not delay it for one.
func TestApplyReadsNothingForANoteAboutHours(t *testing.T) {
	readsOfApply := func(version *kversion.Versions) int32 {
		b := startFakeBroker(t, version)
		b.Provider["fail_on_risks"] = []string{"data_loss"}
		saved := b.Plan(b.Resource(typeName), compressed())

		b.reads.Store(0)
		b.ApplyPlan(saved).NoErrors(t)
		return b.reads.Load()
	}

	if older, newer := readsOfApply(kversion.V3_7_0()), readsOfApply(kversion.V3_9_0()); older != newer {
		t.Errorf("The apply reads the broker %d times on Kafka 3.7, and %d times on 3.9", older, newer)
	}
}

func TestDestroyIsJudgedIfItMakesTheFirstConnection(t *testing.T) {
	b := startFakeBroker(t, kversion.V3_6_0())
	r := b.Resource(typeName)
	b.Apply(r, compressed()).NoErrors(t)

	// A provider stops waiting for a slow cluster when it is configured.
	expired, cancel := context.WithCancel(t.Context())
	cancel()
	b.Context = expired
	walk := b.Walk()

	b.Context = t.Context()
	walk.Plan(r, nil).Diagnostics.OneWarning(t).Expect(t, hoursRisk)
}

func TestGuideHasTheSectionThatTheMessageAboutHoursNames(t *testing.T) {
	const section = "A retention in hours"
	b := startFakeBroker(t, kversion.V3_6_0())
	b.Plan(b.Resource(typeName), compressed()).Diagnostics.OneWarning(t).Expect(t, section, "Kafka versions")

	guide, err := os.ReadFile("../../../templates/guides/kafka-versions.md")
	if err != nil || !strings.Contains(string(guide), "# "+section+"\n") {
		t.Errorf("The guide lacks the section %q: %v", section, err)
	}
}
