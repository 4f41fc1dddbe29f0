// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
)

// addEmptyLists adds the lists of throttled replicas that are expected to be empty and are not set. Both mean the same,
// and every tool deletes the lists after its reassignment.
func addEmptyLists(own map[string]configset.Entry, expected map[string]string) {
	for _, key := range kafkaapi.ThrottledReplicasKeys() {
		_, isSet := own[key]
		if text, isExpected := expected[key]; isExpected && text == "" && !isSet {
			own[key] = configset.Entry{Name: key}
		}
	}
}

// hideThrottle takes the entries of reassignments out of the declared lists in own, so that they are no drift. It sends
// a request only if a list has more entries than in state.
func (p *Part) hideThrottle(ctx context.Context, r Request, own map[string]configset.Entry) (diags diag.Diagnostics) {
	prior, shorter := r.State.state().Values(), map[string]configset.Entry{}
	addEmptyLists(own, prior)
	for _, key := range kafkaapi.ThrottledReplicasKeys() {
		if declared, isDeclared := prior[key]; isDeclared {
			entry := own[key]
			if entry.Value = throttle.WithoutAdded(entry.Value, declared); entry != own[key] {
				shorter[key] = entry
			}
		}
	}

	if len(shorter) > 0 && !r.RemovesThrottle {
		moving, err := p.reassignments(ctx, r.Entity)
		if err != nil {
			diags.AddWarning(fmt.Sprintf("Apply may end the replication throttle of %s", r.Entity),
				"Its throttled.replicas configs have more entries than you declare, and the provider cannot find out whether a "+
					"reassignment needs them. "+explain(err, nil))
		}
		if len(moving) == 0 {
			return diags
		}
	}
	maps.Copy(own, shorter)
	return diags
}

// keepThrottle returns the change with the entries that reassignments in progress have in the lists that it writes. If the
// principal may not list reassignments, a refresh has hidden no entries, and the change stays as the plan showed it.
func (o *operation) keepThrottle(ctx context.Context, change configset.Change) (configset.Change, error) {
	keys := slices.DeleteFunc(change.Keys(), func(key string) bool { return !slices.Contains(kafkaapi.ThrottledReplicasKeys(), key) })
	if len(keys) == 0 || o.Entity.Type != kafkaapi.EntityTopic {
		return change, nil
	}

	moving, err := o.reassignments(ctx, o.Entity)
	if errors.Is(err, kafkaapi.ErrNotAuthorized) {
		return change, nil
	}
	if len(moving) == 0 {
		return change, err
	}
	isMoving := func(partition int32) bool { _, is := moving[partition]; return is }

	found := o.Run.Kafka.DescribeConfigs(ctx, []kafkaapi.Entity{o.Entity}, kafkaapi.DescribeConfigsOptions{Keys: keys})[0]
	own, _ := ownConfigs(o.Entity, found.Configs)
	kept := configset.Change{Set: change.AppliedTo(nil), Delete: change.Delete}
	for _, key := range keys {
		if text := throttle.KeepRunning(own[key].Value, o.prior.Values()[key], change.Set[key], isMoving); text != "" {
			kept.Set[key], kept.Delete = text, without(kept.Delete, []string{key})
		}
	}
	return kept, found.Err
}

// reassignments returns those of a topic. A cluster that does not support them has none.
func (p *Part) reassignments(ctx context.Context, topic kafkaapi.Entity) (map[int32]kafkaapi.Reassignment, error) {
	all, err := p.Run.Kafka.AllReassignments(ctx)
	if errors.Is(err, kafkaapi.ErrUnsupported) {
		return nil, nil
	}
	return all[topic.Name], err
}
