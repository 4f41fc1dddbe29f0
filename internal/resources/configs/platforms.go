// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// newTopicChange returns the declared configs that a topic lacks right after its creation. On Apache Kafka there
// are none. It resets nothing, because the plan could not show the configs that the platform has added.
func (o *operation) newTopicChange(current []kafkaapi.Config) configset.Change {
	desired := o.Config.desired()
	o.remembered.Added = o.noteAdded(o.Entity, current, desired.Keys())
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

// noteAdded returns the keys that the platform has set on a new topic, and records them for addedTo.
func (p *Part) noteAdded(topic kafkaapi.Entity, current []kafkaapi.Config, declared []string) []string {
	own, _ := ownConfigs(topic, current)
	added := without(slices.Sorted(maps.Keys(own)), declared)
	p.Run.MarkAdded(runstate.ConfigsKey(topic), added)
	return added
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
