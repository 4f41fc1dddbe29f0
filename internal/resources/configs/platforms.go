// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// newTopicChange returns the declared configs that a topic lacks right after its creation. On Apache Kafka there
// are none. It resets nothing, because the plan could not show the configs that the platform has added.
func (o *operation) newTopicChange(current []kafkaapi.Config) configset.Change {
	desired := o.Config.desired()
	added, warnings := o.noteAdded(o.Request, current, desired.Keys())
	o.diags.Append(warnings...)
	o.remembered.Added = added
	o.remembered.ShownAsDefault = shownAsDefault(o.Entity, current, desired.Values())

	own, _ := ownConfigs(o.Entity, current, o.remembered.ShownAsDefault...)
	change, _ := configset.ForCreate(own, desired, o.unmanaged)
	change.Delete = nil

	// A second write would be dropped like the first one.
	dropped := without(change.Keys(), kafkaapi.ConfigNames(current))
	for _, key := range dropped {
		delete(change.Set, key)
	}
	o.diags.Append(warnDropped(o.Entity, dropped)...)
	return change
}

// noteAdded returns the keys that the platform has set on a new topic, and warns of those that a deleted topic has left.
// It records both for the other resources of the apply.
func (p *Part) noteAdded(r Request, current []kafkaapi.Config, declared []string) ([]string, diag.Diagnostics) {
	own, _ := ownConfigs(r.Entity, current)
	undeclared := without(slices.Sorted(maps.Keys(own)), declared)
	leftOver := slices.DeleteFunc(slices.Clone(undeclared), func(key string) bool { return !p.isLeftOver(r, key) })
	added := without(undeclared, leftOver)

	p.Run.MarkAdded(runstate.ConfigsKey(r.Entity), added, leftOver)
	return added, warnLeftOver(r.Entity, leftOver, own)
}

// isLeftOver reports whether an undeclared config of a new topic is a retention or a cleanup policy of a deleted one.
// Since Kafka 3.8, a KRaft broker that restarts before its next snapshot can keep those under the topic's name. The
// controller does not have them, whereas it has a config that a gateway adds to the request.
func (p *Part) isLeftOver(r Request, key string) bool {
	return p.Run.Kafka.Abilities().HasKRaft && slices.Contains(r.Inherited, key) && slices.Contains(risk.RetentionKeys(), key) && !p.patterns(r.Plan).Match(key)
}

func warnLeftOver(topic kafkaapi.Entity, keys []string, own map[string]configset.Entry) diag.Diagnostics {
	if len(keys) == 0 {
		return nil
	}

	var lines []string
	for _, key := range keys {
		lines = append(lines, entryLine(own[key]))
	}
	return diag.Diagnostics{diag.NewWarningDiagnostic(fmt.Sprintf("New %s may have configs of a deleted topic", topic),
		"Kafka created the topic without these configs, but a broker has them:\n\n"+strings.Join(lines, "\n")+"\n\n"+
			"After a restart, a broker can keep the configs of a deleted topic under its name. They can delete records, and a reset does not remove them. "+
			"Before clients write to the topic, declare the values that you want for only this instance, and apply. "+
			"If the platform sets a config itself, add it to unmanaged_keys of the resource that has config instead.")}
}

// addedTo returns the keys that the platform has set on a topic that another resource of this apply has created.
func (p *Part) addedTo(topic kafkaapi.Entity) []string {
	return p.Run.Managed(runstate.ConfigsKey(topic)).AddedKeys
}

// shownAsDefault returns the keys that a broker describes with the written value, but as inherited. Some
// platforms do that if the value equals their default.
func shownAsDefault(entity kafkaapi.Entity, described []kafkaapi.Config, written map[string]string) []string {
	var keys []string
	for _, c := range described {
		value, ok := written[c.Name]
		if ok && !entity.Own(c) && !c.Sensitive && configset.Equal(configset.Type(c.Type), value, c.Value) {
			keys = append(keys, c.Name)
		}
	}
	slices.Sort(keys)
	return keys
}

// checkDropped warns if an update of a topic adds configs that brokers accept but do not describe.
func (o *operation) checkDropped(ctx context.Context, change configset.Change) {
	added := without(slices.Sorted(maps.Keys(change.Set)), o.prior.Keys())
	if len(added) == 0 || o.Entity.Type != kafkaapi.EntityTopic {
		return
	}

	current := o.describe(ctx)
	if current.Err == nil {
		o.diags.Append(warnDropped(o.Entity, without(added, kafkaapi.ConfigNames(current.Configs)))...)
	}
}

// WarnDropped warns about declared configs that are missing in a new topic as brokers have validated it.
func WarnDropped(topic string, declared, validated map[string]string) diag.Diagnostics {
	if len(validated) == 0 {
		return nil // the principal may not describe configs
	}
	dropped := without(slices.Sorted(maps.Keys(declared)), slices.Collect(maps.Keys(validated)))
	return warnDropped(kafkaapi.Topic(topic), dropped)
}

// warnDropped returns a warning and not an error, because brokers describe some configs only after they are set.
func warnDropped(topic kafkaapi.Entity, keys []string) diag.Diagnostics {
	if len(keys) == 0 {
		return nil
	}
	return diag.Diagnostics{diag.NewWarningDiagnostic(fmt.Sprintf("The cluster may ignore configs of %s", topic),
		fmt.Sprintf("The brokers accept these configs, but do not list them for the topic: %s. Each plan adds an ignored config again, "+
			"and its apply fails. Remove the configs that your platform does not support.", display.AllNames(keys)))}
}
