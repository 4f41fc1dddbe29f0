// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

func TestChecksThatPassWithoutTheirFactsHaveANote(t *testing.T) {
	unchecked := func(context.Context, *Facts, Change) []risk.Finding {
		return []risk.Finding{risk.NotChecked(risk.Outage, "orders", "this", risk.Reason{Text: "no permission."})}
	}

	for ifUnread, isNote := range map[unread]bool{fails: false, notes: true} {
		found := check{judge: unchecked, ifUnread: ifUnread}.run(t.Context(), nil, nil)
		if len(found) != 1 || found[0].IsNote() != isNote || !strings.Contains(found[0].Detail, "no permission.") {
			t.Errorf("%v, want a note: %t", found, isNote)
		}
	}
}

// A cluster whose address is unknown is usually new, so only changes that can delete records have a finding.
func TestChangesWhileTheClusterIsUnknown(t *testing.T) {
	const reason = "bootstrap_servers is not known."
	facts := NewFacts(nil, Settings{Offline: reason})
	loss := unchecked("unread_data_loss:orders", reason)

	want{loss}.check(t, Check(t.Context(), facts, TopicDeletion{Topic: "orders"}))
	want{loss.quiet()}.check(t, Check(t.Context(), facts, setTopic("orders", "retention.ms=1")))
	want{}.check(t, Check(t.Context(), facts, setTopic("orders", "max.message.bytes=1")))
	want{}.check(t, Check(t.Context(), facts, Growth{Topic: "orders"}))
	want{}.check(t, Check(t.Context(), NewFacts(nil, Settings{}), TopicDeletion{Topic: "orders"}))
}

func TestFindingsOfAChangeHaveTheOrderOfTheList(t *testing.T) {
	cluster := given{topic("orders", "", records(1, day)), groups(streams("shop", "orders").at("orders", 1))}.cluster()

	findings := Check(t.Context(), cluster.facts(), TopicDeletion{Topic: "orders"})
	want{harm("data_loss:orders"), harm("outage:orders")}.check(t, findings)
}

// An apply goes on without a permission, and stops after any other error.
func TestOnlyTheErrorDecidesWhetherAFactIsDenied(t *testing.T) {
	denial := deniedFor(readOffsets)
	for err, isDenied := range map[error]bool{fmt.Errorf("offsets: %w", denial): true, errors.New(denial.Error()): false} {
		cluster := given{topic("orders", "", records(1, day)), failing(readOffsets, err)}.cluster()

		found := Check(t.Context(), cluster.facts(), setTopic("orders", "retention.ms=1"))
		if len(found) != 1 || !found[0].IsNotChecked() || found[0].IsDenied != isDenied {
			t.Errorf("%v: %+v, want denied: %t", err, found, isDenied)
		}
	}
}
