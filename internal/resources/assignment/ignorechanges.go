// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"fmt"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// warnOfIgnored warns if ignore_changes on assignment keeps another attribute from taking effect.
//
// Terraform gives the plan the assignment of the state as if it were declared. It validates the configuration before
// that, and Validate rejects an assignment that contradicts these attributes, so there is no other cause.
func (p *operation) warnOfIgnored(planned placement.Assignment) {
	if p.declared.assignment == nil {
		return
	}

	if names := p.Private.layout(planned).unmet(p.Topic, p.declared); len(names) > 0 {
		p.diags.AddWarning(fmt.Sprintf("ignore_changes prevents a change of topic %q", p.Topic), fmt.Sprintf(
			"The topic does not have the declared %s, and apply leaves it as it is, because ignore_changes contains assignment. "+
				"To make the change, remove assignment from ignore_changes.", strings.Join(names, " and ")))
	}
}

// unmet returns the declared counts and the placement that the replicas do not satisfy, by the names of their attributes.
func (l layout) unmet(topic string, d declaration) (names []string) {
	if d.partitions > 0 && d.partitions != len(l.replicas) {
		names = append(names, attrPartitions)
	}
	if d.replicationFactor > 0 && d.replicationFactor != int(replicationFactor(l.replicas).ValueInt32()) {
		names = append(names, attrReplicationFactor)
	}

	if len(l.brokers) > 0 && (d.brokers != nil || d.racks != placement.RacksPrefer) {
		placed, err := l.compute(topic, declaration{brokers: d.brokers, racks: d.racks})
		if err != nil || !placed.Equal(l.replicas) {
			names = append(names, attrPlacement)
		}
	}
	return names
}
