// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// cases are the scenarios of one check.
type cases struct {
	// harm has changes that the check is there for, beside has similar ones without that harm, and unread has those
	// with a fact that is missing.
	harm, beside, unread scenarios
}

type scenarios map[string]scenario

// scenario is a cluster, a plan, and the findings of one check for the plan's last change.
type scenario struct {
	given given
	// earlier are the changes of the resources that Terraform has planned before.
	earlier []Change
	change  Change
	want    want
	// unsent are requests that the check must do without.
	unsent []request
}

// casesByCheck returns the cases by the name of their check.
func casesByCheck() map[string]cases {
	all := map[string]cases{}
	for _, some := range []map[string]cases{
		aclCases(), credentialCases(), loginCases(), topicCases(), brokerCases(), partitionCases(), quotaCases(), deletionCases(), replacementCases(),
		movedCases(), leaderlessCases(),
	} {
		maps.Copy(all, some)
	}
	return all
}

func TestChecks(t *testing.T) {
	all := casesByCheck()
	for _, c := range checks {
		found := all[c.name]
		delete(all, c.name)

		for kind, some := range map[string]scenarios{"harm": found.harm, "beside": found.beside, "unread": found.unread} {
			if len(some) == 0 {
				t.Errorf("The check of %q has no case in %q", c.name, kind)
			}
			for name, s := range some {
				t.Run(c.name+"/"+kind+"/"+name, func(t *testing.T) { s.run(t, c) })
			}
		}
	}

	for name := range all {
		t.Errorf("There are cases for %q, which is not in the list of checks", name)
	}
}

func (s scenario) run(t *testing.T, c check) {
	cluster := s.given.cluster()
	facts := cluster.facts()
	for _, change := range s.earlier {
		Check(t.Context(), facts, cluster.planned(change))
	}

	cluster.planned(s.change).record(facts)
	findings := c.run(t.Context(), facts, s.change)
	s.want.check(t, findings)
	for _, f := range findings {
		// An apply goes on without a permission, so each wording of that reason must be marked.
		if f.IsNotChecked() && !f.IsDenied && (strings.Contains(f.Detail, "permission for") || strings.Contains(f.Detail, "It needs")) {
			t.Errorf("The finding is not marked as denied: %s", f.Detail)
		}
	}

	for _, r := range s.unsent {
		if cluster.count(r) > 0 {
			t.Errorf("The check has read the %s", r)
		}
	}
}

func (c *fakeCluster) facts() *Facts {
	return &Facts{kafka: c, settings: c.settings, changes: new(plannedChanges)}
}

// planned adds the facts to a change that its resource reads itself.
func (c *fakeCluster) planned(change Change) Change {
	options := kafkaapi.DescribeConfigsOptions{Synonyms: true}

	switch change := change.(type) {
	case *BrokerConfigs:
		for _, id := range c.live() {
			if entity := kafkaapi.BrokerEntity(id); change.Err == nil && (change.Entity == entity || change.Entity == kafkaapi.ClusterDefault()) {
				described := kafkaapi.EntityConfigs{Entity: entity, Configs: c.configsAt(id, entity, options)}
				change.Brokers = append(change.Brokers, Broker{EntityConfigs: described})
			}
		}
	case *Replicas:
		change.Minimum, _ = kafkaapi.FindConfig(c.configsAt(c.live()[0], kafkaapi.Topic(change.Topic), options), risk.MinInSync)
	}
	return change
}

// want has all findings, in their order.
type want []expected

// expected is a finding with parts of its text.
type expected struct {
	kind       string
	has, lacks []string
}

func harm(id string, texts ...string) expected { return expected{kind: "harm " + id, has: texts} }
func note(texts ...string) expected            { return expected{kind: "note", has: texts} }

func unchecked(id string, texts ...string) expected {
	return expected{kind: "unchecked " + id, has: texts}
}

// passesWithout is the note of a check that lets a plan pass without a request.
func passesWithout(r request) expected {
	return note("Plan passes without one of its checks", reasonFor(r))
}

// reasonFor is a part of the message about a request that denied makes fail.
func reasonFor[S ~string](subject S) string { return "permission for " + string(subject) }

func (e expected) quiet() expected {
	e.kind = "quiet " + e.kind
	return e
}

func (e expected) without(texts ...string) expected {
	e.lacks = texts
	return e
}

func kindOf(f risk.Finding) string {
	switch {
	case f.IsNote():
		return "note"
	case f.IsNotChecked() && f.Quiet:
		return "quiet unchecked " + f.ID()
	case f.IsNotChecked():
		return "unchecked " + f.ID()
	default:
		return "harm " + f.ID()
	}
}

func (e expected) matches(f risk.Finding) bool {
	has := func(text string) bool { return strings.Contains(f.Summary+"\n"+f.Detail, text) }
	lacks := func(text string) bool { return !has(text) }
	return kindOf(f) == e.kind && !slices.ContainsFunc(e.has, lacks) && !slices.ContainsFunc(e.lacks, has)
}

func (w want) check(t *testing.T, findings []risk.Finding) {
	t.Helper()
	if slices.EqualFunc(w, findings, expected.matches) {
		return
	}

	var got strings.Builder
	for _, f := range findings {
		fmt.Fprintf(&got, "\n%s: %s: %s", kindOf(f), f.Summary, f.Detail)
	}
	t.Errorf("want %q, got %d findings:%s", w, len(findings), &got)
}

// merged joins the cases of a check with several subjects.
func merged(parts ...cases) cases {
	all := cases{scenarios{}, scenarios{}, scenarios{}}
	for _, part := range parts {
		maps.Copy(all.harm, part.harm)
		maps.Copy(all.beside, part.beside)
		maps.Copy(all.unread, part.unread)
	}
	return all
}
