// SPDX-License-Identifier: MPL-2.0

package runstate

import (
	"sync/atomic"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/lazy"
	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
)

// Plan has the data that must not outlive one plan: facts that its resources read once, and the changes that they
// tell each other. The zero value is empty. Run.Plan returns it, and each plan of terraform test gets a new one.
type Plan struct {
	// Topics has the names that kafka_topic resources give up and declare.
	Topics PlannedTopics
	// Balance is the result of the refresh of kafka_cluster_balance, nil without a refresh.
	Balance atomic.Pointer[RefreshedBalance]

	// Quotas has all quotas of the cluster.
	Quotas lazy.Cell[map[kafkaapi.QuotaEntity]kafkaapi.Quotas]
	// BrokerValidation says whether brokers validate changes of their configs.
	BrokerValidation lazy.Cell[BrokerValidation]

	copies      reassign.Planned
	brokerEdits brokerEdits
	facts       lazy.Cell[*riskcheck.Facts]
	applyFacts  lazy.Cell[*riskcheck.ApplyFacts]
}

// RefreshedBalance is the cluster as a refresh has read it.
type RefreshedBalance struct {
	overview.Snapshot
	// Shortfall is the warning for a plan without changes, if the goal is not reached and no apply can change that.
	Shortfall diag.Diagnostics
}

// BrokerValidation is the result of a probe with validate_only.
type BrokerValidation struct {
	Honoured bool
	// Denied is the error if the principal may not send the probe.
	Denied error
}
