// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// WarnSlips warns if config changes the retention or the cleanup policy to a value that Kafka accepts, and that is
// seldom meant. present has the values that the entity is known to have.
func (p *Part) WarnSlips(r Request, present map[string]string) diag.Diagnostics {
	return slices.Concat(p.warnRetentionUnit(r, present), p.warnZeroRetention(r, present), p.warnEmptyPolicy(r, present))
}

// warnRetentionUnit warns of a number that looks like days, hours or seconds. The warning leaves out the value, because
// Terraform may hide it.
func (p *Part) warnRetentionUnit(r Request, present map[string]string) diag.Diagnostics {
	key := keyAt(r.Entity, "retention.ms")
	was, _ := configset.Integer(present[key])
	ms, _ := configset.Integer(r.Config.desired().Config[key])
	if ms == was || ms <= 0 || ms >= time.Hour.Milliseconds() || ms%time.Minute.Milliseconds() == 0 {
		return nil
	}

	return p.Run.WarnInPlan("Retention may have the wrong unit", fmt.Sprintf("The planned %s of %s is less than an hour, because its unit is "+
		"milliseconds. Kafka can delete records soon after they are written. If you meant days, hours or seconds, convert the value to milliseconds.",
		key, plannedObject(r.Entity)))
}

// warnZeroRetention warns of 0, which means no limit in other tools. One warning names both configs, because Terraform
// shows only the first of those with the same summary.
func (p *Part) warnZeroRetention(r Request, present map[string]string) diag.Diagnostics {
	isZero := func(text string) bool { n, ok := configset.Integer(text); return ok && n == 0 }
	planned := r.Config.desired().Config

	keys := []string{keyAt(r.Entity, "retention.bytes"), keyAt(r.Entity, "retention.ms")}
	keys = slices.DeleteFunc(keys, func(key string) bool { return !isZero(planned[key]) || isZero(present[key]) })
	if len(keys) == 0 {
		return nil
	}

	return p.Run.WarnInPlan("Retention keeps no records", fmt.Sprintf("With the planned %s of %s, the cleanup policy delete removes "+
		"records soon after they are written. If you meant no limit, write -1.", strings.Join(keys, " and "), plannedObject(r.Entity)))
}

// warnEmptyPolicy warns of an empty cleanup policy, which modules produce from an empty default or an empty cell of a table.
func (p *Part) warnEmptyPolicy(r Request, present map[string]string) diag.Diagnostics {
	key := keyAt(r.Entity, "cleanup.policy")
	was, wasSet := present[key]
	planned, _ := r.Config.Config.Elements()[key].(types.String)
	if planned.IsNull() || planned.IsUnknown() || strings.TrimSpace(planned.ValueString()) != "" || wasSet && strings.TrimSpace(was) == "" {
		return nil
	}

	return p.Run.WarnInPlan("Cleanup policy is empty", fmt.Sprintf("The planned %s of %s is an empty text, which does not mean the default. "+
		"Without tiered storage, a topic with this policy ignores its retention and is not compacted, so disks can fill. "+
		"If you did not mean that, name a policy, and read the next plan before you apply it: a policy can delete stored records.",
		key, plannedObject(r.Entity)))
}

// keyAt returns the name that a topic config has at an entity. An unknown broker has no type.
func keyAt(entity kafkaapi.Entity, topicKey string) string {
	if entity.Type == kafkaapi.EntityTopic {
		return topicKey
	}
	return configset.Counterpart(topicKey)
}

// plannedObject returns the entity for a message, also if its name is unknown.
func plannedObject(entity kafkaapi.Entity) string {
	if entity.Name == "" && entity != kafkaapi.ClusterDefault() {
		return "this resource"
	}
	return entity.String()
}
