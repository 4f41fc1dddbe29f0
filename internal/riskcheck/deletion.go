// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"fmt"

	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// TopicDeletion is a topic that the plan deletes or replaces.
type TopicDeletion struct {
	alone
	Topic string
	// Reason says in full sentences why the plan deletes it.
	Reason string
	// IsProtected says that only deletable_topics allows the deletion.
	IsProtected bool
	// IgnoresVariable says that the provider block has deletable_topics, which hides KAFKA_DELETABLE_TOPICS.
	IgnoresVariable bool
	// IsBlocked says that deletion_protection fails the plan. Only risks are of interest beside that error.
	IsBlocked bool
}

func (d TopicDeletion) loss() risk.Loss {
	setting := "deletable_topics (KAFKA_DELETABLE_TOPICS)"
	if d.IgnoresVariable {
		setting = "deletable_topics"
	}
	if d.IsProtected {
		d.Reason += " The topic is protected, but " + setting + " allows its deletion."
	}
	return risk.LossByDeletion(d.Topic, d.Reason)
}

func (d TopicDeletion) offline(reason risk.Reason) []risk.Finding {
	return d.loss().Findings(risk.Records{NotRead: reason})
}

func deletedRecords(ctx context.Context, f *Facts, d TopicDeletion) []risk.Finding {
	findings := judgeLoss(ctx, f, d.loss())
	switch {
	case !findings[0].IsNote():
	case d.IsBlocked:
		return nil
	case usersOf(ctx, f, d.Topic).HasStreams():
		return nil // the note would call the topic unused
	case d.IsProtected: // Terraform folds notes, and the plan has to name each protected topic
		findings[0].Summary = fmt.Sprintf("All records of topic %q will be deleted", d.Topic)
	}
	return findings
}

func deletedFromStreams(ctx context.Context, f *Facts, d TopicDeletion) []risk.Finding {
	users := usersOf(ctx, f, d.Topic)
	if d.IsBlocked {
		users.NotRead = risk.Reason{}
	}
	return users.Deletion(d.Topic)
}
