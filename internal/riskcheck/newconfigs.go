// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"maps"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// NewTopic has the configs of a topic that does not exist yet.
type NewTopic struct {
	alone
	Name string
	// Declared may have the value risk.Unknown. IsUnknown says that the plan does not know all names either.
	Declared  risk.Values
	IsUnknown bool
	// Hidden are the keys whose values must not be shown.
	Hidden []string

	// Effective has all configs of the topic if brokers have validated it. Replicas is 0 if it is unknown.
	Effective map[string]string
	Replicas  int
}

func newTopicOutage(ctx context.Context, f *Facts, t NewTopic) []risk.Finding {
	change := risk.ConfigChange{Will: risk.Values{}, Hidden: t.Hidden}
	maps.Copy(change.Will, t.Effective)
	maps.Copy(change.Will, reported(t.Declared, t.Effective))

	if t.Replicas > 0 && change.RaisesMinInSync() {
		first := risk.ReplicaCount{Topic: t.Name, Replicas: int64(t.Replicas), InSync: int64(t.Replicas)}
		if brokers, err := f.LiveBrokers(ctx); err == nil { // KRaft also assigns replicas to brokers that are down
			first.InSync = min(first.InSync, int64(len(brokers)))
		}
		change.Replication = risk.Replication{Partitions: []risk.ReplicaCount{first}, Capped: f.kafka.CapsMinInSync()}
	}

	findings := risk.TopicOutage(t.Name, change)
	if t.IsUnknown {
		unknown := outageNotRead(t.Name, kafkaapi.Topic(t.Name).String(), risk.Reason{Text: "they are not known until the apply."})
		findings = append(findings, unknown.Quietly())
	}
	return findings
}

// UnknownName is the object of a risk if the plan does not know the name of the topic or the broker.
const UnknownName = "(unknown)"

// UnnamedConfigs has the configs of a topic or a broker whose name is not known until the apply.
type UnnamedConfigs struct {
	NewTopic
	OfBroker bool
	// Keys has all configs that the resource may set.
	Keys []string
}

// unnamedRisks has no warnings, because such a topic is usually new.
func unnamedRisks(_ context.Context, _ *Facts, c UnnamedConfigs) []risk.Finding {
	const title = "this resource"
	reason := risk.Reason{Text: "its topic or broker is not known until the apply. Use a name that is known at plan."}

	var findings []risk.Finding
	if risk.Concerns(risk.DataLoss, c.Keys) {
		findings = append(findings, risk.LossNotChecked(UnknownName, title, reason).Quietly())
	}

	mayStop := c.OfBroker || c.IsUnknown || risk.MayStopTopic(c.Declared, nil)
	if mayStop && risk.Concerns(risk.Outage, c.Keys) {
		findings = append(findings, risk.ConfigsNotRead(risk.Outage, UnknownName, title, reason).Quietly())
	}
	if c.OfBroker && risk.Concerns(risk.Lockout, c.Keys) {
		findings = append(findings, risk.ConfigsNotRead(risk.Lockout, UnknownName, title, reason).Quietly())
	}
	return findings
}
