// SPDX-License-Identifier: MPL-2.0

package compat

import (
	"context"
	"slices"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const (
	topicType  = "kafka_topic_config"
	brokerType = "kafka_broker_config"
)

type (
	configs = map[string]string
	values  = acctest.Values
)

// harness is an acctest.Harness for one platform.
type harness struct {
	*testing.T
	*acctest.Harness
	platform platform
}

// newHarness returns a harness for a cluster without dynamic broker configs.
func newHarness(t *testing.T, cluster *testbed.Cluster, p platform) *harness {
	t.Helper()
	h := &harness{T: t, Harness: acctest.NewHarness(t, cluster), platform: p}
	h.CompleteSets = !h.offers(incremental)
	if p.options.Version == "2.2.2" { // each default for topics is a risk there, see brokerForgets
		h.accept("data_loss:broker/*")
	}
	h.ResetBrokerConfigs()
	return h
}

// Context returns the context of the test. Without this method, the name is ambiguous.
func (h *harness) Context() context.Context { return h.T.Context() }

func (h *harness) offers(a *api) bool { return !slices.Contains(h.platform.lacks, a) }

// accept adds an entry to accept_risks.
func (h *harness) accept(entry string) {
	entries, _ := h.Provider["accept_risks"].([]string)
	h.Provider["accept_risks"] = append(entries, entry)
}

// topic creates a topic with configs and returns its name.
func (h *harness) topic(own configs) string {
	h.Helper()
	name := testbed.UniqueName(h)
	h.Cluster.CreateTopic(h, name, 1, 2, own)
	return name
}

// expectWrite fails the test unless exactly one write was sent. It must contain the change or, if
// the platform has no IncrementalAlterConfigs, all configs of the entity.
func (h *harness) expectWrite(e acctest.Entity, change acctest.Change, all configs) {
	h.Helper()
	if h.CompleteSets {
		h.ExpectCompleteWrite(e, all)
	} else {
		h.ExpectWrite(e, change)
	}
}

// updates fails the test unless the plan is an update without errors.
func (h *harness) updates(r *acctest.Resource, config values) *acctest.Plan {
	h.Helper()
	p := h.Plan(r, config)
	p.Diagnostics.NoErrors(h)
	if p.Action != acctest.Update {
		h.Fatalf("The plan is a %s:\nbefore %v\nafter  %v", p.Action, p.Before, p.After)
	}
	return p
}
