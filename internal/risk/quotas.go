// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"math"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// QuotaChange has the quotas in effect for an entity before and after a change. A value that the plan does not know
// is NaN.
type QuotaChange struct {
	// Entity is its name, such as user=alice.
	Entity    string
	Was, Will map[string]float64
	// Inherited has the quotas of Will that the entity does not declare. Kafka does not check these again.
	Inherited map[string]bool
	// LimitsSelf says that the entity's MutationRate applies to Terraform.
	LimitsSelf bool
	// OfAllAddresses says that the entity is the default for IP addresses.
	OfAllAddresses bool
	// OfUnknownEntity says that the plan does not know the entity.
	OfUnknownEntity bool
	Dialect         ConfigDialect
}

// MutationRate is the quota of partitions per second that a client may create or delete (KIP-599).
const MutationRate = "controller_mutation_rate"

const (
	// ProducerRate is the quota of bytes per second that a client may write to each broker.
	ProducerRate = "producer_byte_rate"
	consumerRate = "consumer_byte_rate"
	requestTime  = "request_percentage"
	addressRate  = "connection_creation_rate"

	// Below minByteRate, a broker pauses a client for longer than its default request.timeout.ms of 30 seconds
	// after one batch of the default size.
	minByteRate = 512
	// Below minMutationRate, three partitions use up the default timeout of a resource.
	minMutationRate = 0.01
	// Kafka rejects a fraction of a connection, except up to roundsToZero.
	roundsToZero = 1e-6
)

// QuotaKeys returns the quotas that have rules.
func QuotaKeys() []string {
	return []string{ProducerRate, consumerRate, MutationRate, requestTime, addressRate}
}

// notUnlimited is the remedy for a quota of 0 or less, which only newer controllers reject.
const notUnlimited = "For no limit, remove the quota."

// Findings judges the quotas that get lower.
func (c QuotaChange) Findings() []Finding {
	var findings []Finding
	for _, key := range QuotaKeys() {
		was, had := c.Was[key]
		will, has := c.Will[key]
		isRejected := will <= 0 && !c.Dialect.StoresZeroQuotas && !c.Inherited[key]
		if !has || isRejected || had && will == was || was > 0 && will > was {
			continue
		}

		switch key {
		case MutationRate:
			findings = append(findings, c.fewMutations(will)...)
		case addressRate:
			findings = append(findings, c.noConnections(will)...)
		case requestTime:
			findings = append(findings, c.noRequestTime(will)...)
		default:
			findings = append(findings, c.fewBytes(key, will)...)
		}
	}
	return findings
}

func (c QuotaChange) fewBytes(key string, will float64) []Finding {
	switch {
	case math.IsNaN(will):
		return c.unknown(Outage, key)
	case will <= 0:
		return c.harm(Outage, fmt.Sprintf("Quota of %q may stop its clients", c.Entity), fmt.Sprintf(
			"%s will be %v bytes per second. Kafka does not define the effect of such a rate. %s", key, will, notUnlimited))
	case will < minByteRate:
		return c.harm(Outage, fmt.Sprintf("Quota of %q will stop its clients", c.Entity), fmt.Sprintf(
			"%s will be %v bytes per second. After one batch of %s, brokers pause a client for about %s, and its requests time out. "+
				"Set a higher rate: 10 MB/s is 10000000.", key, will, display.Bytes(defaultBatch), display.Duration(int64(defaultBatch/will)*1000)))
	default:
		return nil
	}
}

func (c QuotaChange) fewMutations(will float64) []Finding {
	const summary = "Terraform will be stopped by its own quota"
	change := fmt.Sprintf("%s of %q will be %v partitions per second.", MutationRate, c.Entity, will)

	switch {
	case !c.LimitsSelf || will >= minMutationRate:
		return nil
	case math.IsNaN(will):
		return c.unknown(Lockout, MutationRate)
	case will <= 0:
		return c.harm(Lockout, summary, change+" That leaves Terraform no quota to create or delete partitions. "+notUnlimited)
	default:
		return c.harm(Lockout, summary, fmt.Sprintf("%s Terraform then waits %.0f seconds for each partition that it "+
			"creates or deletes, and its applies time out. Set a higher rate.", change, 1/will))
	}
}

// noConnections: a rate of 1 still admits a connection each second. A rate of 0 for one address may block it on purpose.
func (c QuotaChange) noConnections(will float64) []Finding {
	switch blocks := will <= roundsToZero; {
	case blocks && c.OfAllAddresses:
		return c.harm(Lockout, "Quota will lock out Terraform and other clients", fmt.Sprintf(
			"%s of %q will be %v. Brokers then close each new connection from an address without a quota of its own, "+
				"even the one that would undo this. %s", addressRate, c.Entity, will, notUnlimited))
	case blocks && c.OfUnknownEntity:
		return []Finding{Note("Quota will block an address", fmt.Sprintf(
			"%s will be %v for an address that is not known until the apply. If that is <default>, "+
				"brokers lock out Terraform and other clients. %s", addressRate, will, notUnlimited))}
	case blocks && c.Inherited[addressRate]:
		return []Finding{Note("Default quota will block an address", fmt.Sprintf(
			"Without its own %s, %q gets the default of %v, and brokers close its new connections. "+
				"Keep the quota if Terraform or an application uses that address.", addressRate, c.Entity, will))}
	case c.OfAllAddresses && math.IsNaN(will) && c.Dialect.StoresZeroQuotas:
		return c.unknown(Lockout, addressRate)
	default:
		return nil
	}
}

// noRequestTime has only a note, because brokers limit this pause to one second.
func (c QuotaChange) noRequestTime(will float64) []Finding {
	if will > 0 || math.IsNaN(will) {
		return nil
	}
	return []Finding{Note("Quota leaves its clients no time for requests", fmt.Sprintf(
		"%s of %q will be %v. Brokers can then pause its clients for one second after each request. %s",
		requestTime, c.Entity, will, notUnlimited))}
}

func (c QuotaChange) harm(name Name, summary, detail string) []Finding {
	return []Finding{Harm(name, "quota/"+c.Entity, summary, detail)}
}

func (c QuotaChange) unknown(name Name, key string) []Finding {
	question := fmt.Sprintf("whether %s of %q stops clients", key, c.Entity)
	return []Finding{NotChecked(name, "quota/"+c.Entity, question, Reason{Text: "its value is not known until the apply."}).Quietly()}
}
