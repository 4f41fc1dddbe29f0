// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// failures returns the change once for each way in which the writes in progress can fail. A plan has none.
func failures(change Change) (all []Change) {
	switch c := change.(type) {
	case *TopicConfigs:
		for _, configs := range c.failures() {
			all = append(all, &TopicConfigs{Configs: configs, Replicas: c.Replicas, Present: c.Present})
		}
	case *BrokerConfigs:
		for _, configs := range c.failures() {
			all = append(all, &BrokerConfigs{Configs: configs, Brokers: c.Brokers, Err: c.Err, Ignored: c.Ignored})
		}
	case *Moves:
		for _, configs := range (Configs{Written: c.written}).failures() {
			all = append(all, &Moves{ByTopic: c.ByTopic, written: configs.Written})
		}
	}
	return all
}

// failures returns at most seven copies. A replica takes its values from one topic, one broker and the cluster default,
// so it meets each outcome although all writes of one level fail together.
func (c Configs) failures() []Configs {
	if c.Written == nil {
		return nil
	}

	all := []Configs{c}
	for level := range risk.StaticLevel {
		for _, other := range all {
			if failed, isChanged := other.Written.failing(level); isChanged {
				other.Written = failed
				all = append(all, other)
			}
		}
	}
	return all[1:]
}

// failing returns a copy in which the writes in progress of a level fail, and whether there is such a write.
func (w *Written) failing(level risk.Level) (failed *Written, isChanged bool) {
	fail := func(writes []risk.Written) []risk.Written {
		writes = slices.Clone(writes)
		for i, write := range writes {
			if !write.HasEnded && write.Level == level {
				writes[i].Fails, isChanged = true, true
			}
		}
		return writes
	}

	failed = &Written{ofBrokers: fail(w.ofBrokers), ofTopics: make(map[string][]risk.Written, len(w.ofTopics)), moves: w.moves}
	for topic, writes := range w.ofTopics {
		failed.ofTopics[topic] = fail(writes)
	}
	return failed, isChanged
}

// withRisksOfFailure adds the findings that need a failed write, unless an earlier one leads to the same verdict.
func withRisksOfFailure(findings, ofFailure []risk.Finding) []risk.Finding {
	known := len(findings)
	for _, f := range ofFailure {
		isSame := func(other risk.Finding) bool {
			return other.ID() == f.ID() && other.IsDenied == f.IsDenied && other.IsNotChecked() == f.IsNotChecked()
		}
		if !f.IsNote() && !slices.ContainsFunc(findings[:known], isSame) {
			f.Detail += "\n\nThis applies if Kafka rejects a write of configs that another resource has begun and not completed."
			findings = append(findings, f)
		}
	}
	return findings
}
