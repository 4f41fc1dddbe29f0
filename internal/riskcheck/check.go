// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/hashicorp/terraform-plugin-log/tflog"

	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// Change is the planned change of one resource, as far as it can do harm.
type Change interface {
	// record tells the later resources of the plan about the change, and notes the earlier ones that add up with it.
	record(f *Facts)
}

// alone is embedded in a Change that adds up with no other.
type alone struct{}

func (alone) record(*Facts) {}

// judgedOffline is a Change that must not pass while the cluster's address is unknown. All others do, because the
// cluster is usually new.
type judgedOffline interface {
	offline(reason risk.Reason) []risk.Finding
}

// check finds one kind of harm in one kind of Change.
type check struct {
	// name completes "The provider checks".
	name string
	// judge reads the facts and calls the rules. It reports a fact that it cannot read with risk.NotChecked.
	judge    judge
	ifUnread unread
}

type judge func(ctx context.Context, f *Facts, change Change) []risk.Finding

// on returns a judge that ignores all other kinds of changes than C.
func on[C Change](judgeKind func(context.Context, *Facts, C) []risk.Finding) judge {
	return func(ctx context.Context, f *Facts, change Change) []risk.Finding {
		if kind, applies := change.(C); applies {
			return judgeKind(ctx, f, kind)
		}
		return nil
	}
}

// unread says what a fact means that cannot be read.
type unread int

const (
	// fails means that risk.Policy decides whether the plan fails.
	fails unread = iota
	// notes means that the plan passes with a note.
	notes
)

// Check runs all checks on a change, and returns their findings. In an apply, these are the findings of each outcome of
// the writes in progress.
func Check(ctx context.Context, f *Facts, change Change) []risk.Finding {
	if f.kafka == nil {
		if judged, ok := change.(judgedOffline); ok && f.settings.Offline != "" {
			return judged.offline(risk.Reason{Text: f.settings.Offline})
		}
		return nil
	}

	findings := runChecks(ctx, f, change)
	for _, failure := range failures(change) {
		findings = withRisksOfFailure(findings, runChecks(ctx, f, failure))
	}
	return findings
}

func runChecks(ctx context.Context, f *Facts, change Change) []risk.Finding {
	change.record(f)

	var findings []risk.Finding
	for _, c := range checks {
		findings = append(findings, c.run(ctx, f, change)...)
	}
	return findings
}

func (c check) run(ctx context.Context, f *Facts, change Change) []risk.Finding {
	findings := c.judge(ctx, f, change)
	for i, finding := range findings {
		if finding.IsNotChecked() && c.ifUnread == notes {
			findings[i] = finding.AsNote()
		}
	}

	if len(findings) > 0 {
		tflog.Debug(ctx, "A risk check has findings", map[string]any{"check": c.name, "findings": len(findings)})
	}
	return findings
}

// judgeEach judges all topics at the same time, so that they share their requests. The findings are in order of the names.
func judgeEach[T risk.Values | risk.Moved | []risk.Move](topics map[string]T, judge func(name string, topic T) []risk.Finding) []risk.Finding {
	findings := make([][]risk.Finding, len(topics))

	var judging sync.WaitGroup
	for i, name := range slices.Sorted(maps.Keys(topics)) {
		judging.Go(func() { findings[i] = judge(name, topics[name]) })
	}
	judging.Wait()
	return slices.Concat(findings...)
}
