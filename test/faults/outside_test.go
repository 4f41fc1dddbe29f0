// SPDX-License-Identifier: MPL-2.0

package faults

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// witness is the number of the objects that belong to other tools. No configuration declares them.
const witness = 3

// others creates the objects of other tools, next to those that configurations declare, and returns
// their facts. No apply may change them.
func (w *world) others(t testing.TB, h *acctest.Harness) facts {
	t.Helper()
	for i := range existingTopics {
		h.Cluster.CreateTopic(t, w.existing(i), 2, 2, map[string]string{otherKey: "3600000"})
	}
	h.Cluster.CreateTopic(t, w.name(witness), 1, 1, map[string]string{"retention.ms": "60000"})
	h.ChangeConfigs(acctest.Group(w.name(witness)), acctest.Change{"consumer.session.timeout.ms": "47000"})
	h.ChangeConfigs(acctest.ClientMetrics(w.name(witness)), acctest.Change{"metrics": "*"})
	client, user, other := kadm.NewClient(h.Client), w.name(0), w.name(witness)
	_, err := client.AlterClientQuotas(t.Context(), []kadm.AlterClientQuotaEntry{{
		Entity: kadm.ClientQuotaEntity{{Type: "user", Name: &user}, {Type: "client-id", Name: &other}}, Ops: []kadm.AlterClientQuotaOp{{Key: "producer_byte_rate", Value: 5000}},
	}})
	credentials, scramErr := client.AlterUserSCRAMs(t.Context(), nil, []kadm.UpsertSCRAM{{User: other, Mechanism: kadm.ScramSha256, Iterations: 5000, Password: "other"}})
	if err = errors.Join(err, scramErr, credentials.Error()); err != nil {
		t.Fatal(err)
	}
	w.grantOther(t, h)
	var seen facts
	h.WaitFor("the objects of other tools", func(ctx context.Context) error {
		seen, err = w.observe(ctx, h.Client)
		objects := []string{
			fmt.Sprintf("quotas of client-id=%s,user=%s", other, user),
			"SCRAM-SHA-256 of " + other,
			aclFact("User:"+user, "Describe", "Literal"),
		}
		for _, object := range objects {
			if _, exists := seen[object]; !exists {
				err = errors.Join(err, fmt.Errorf("%s: none", object))
			}
		}
		return err
	})
	return seen
}

// grantOther creates an ACL that differs in the operation alone from those that configurations declare.
func (w *world) grantOther(t testing.TB, h *acctest.Harness) {
	t.Helper()
	request := kmsg.NewPtrCreateACLsRequest()
	request.Creations = []kmsg.CreateACLsRequestCreation{{
		ResourceType: kmsg.ACLResourceTypeTopic, ResourceName: w.prefix, ResourcePatternType: kmsg.ACLResourcePatternTypeLiteral,
		Principal: "User:" + w.name(0), Host: "*", Operation: kmsg.ACLOperationDescribe, PermissionType: kmsg.ACLPermissionTypeAllow,
	}}
	if _, err := request.RequestWith(t.Context(), h.Client); err != nil {
		t.Fatal(err)
	}
}

// disturb changes some declared objects outside Terraform. It returns when all brokers show the changes.
func (w *world) disturb(t testing.TB, h *acctest.Harness, config []declaration) {
	t.Helper()
	for _, i := range w.random.Perm(len(config))[:min(len(config), w.random.IntN(4))] {
		w.change(t, h, config[i])
	}
	// Brokers take over changes in their order, so one that shows the last change has all of them.
	w.changes++
	h.ChangeConfigs(acctest.Group(w.prefix+"-last-change"), acctest.Change{"consumer.session.timeout.ms": strconv.Itoa(46000 + w.changes)})
}

func (w *world) change(t testing.TB, h *acctest.Harness, d declaration) {
	t.Helper()
	client := kadm.NewClient(h.Client)
	name := func(attribute string) string { text, _ := d.config[attribute].(string); return text }
	var err error
	switch d.typeName() {
	case "kafka_quota":
		entry := kadm.AlterClientQuotaEntry{Ops: []kadm.AlterClientQuotaOp{{Key: w.one("producer_byte_rate", "controller_mutation_rate"), Value: 7}}}
		entity, _ := d.config["entity"].(values)
		for _, attribute := range slices.Sorted(maps.Keys(entity)) {
			part, _ := entity[attribute].(string)
			entry.Entity = append(entry.Entity, kadm.ClientQuotaEntityComponent{Type: map[string]string{"user": "user", "client_id": "client-id"}[attribute], Name: &part})
		}
		_, err = client.AlterClientQuotas(t.Context(), []kadm.AlterClientQuotaEntry{entry})
	case "kafka_user_scram_credential":
		mechanism := map[string]kadm.ScramMechanism{"SCRAM-SHA-256": kadm.ScramSha256, "SCRAM-SHA-512": kadm.ScramSha512}[name("scram_mechanism")]
		_, err = client.AlterUserSCRAMs(t.Context(), []kadm.DeleteSCRAM{{User: name("username"), Mechanism: mechanism}}, nil)
	case "kafka_group_config":
		h.ChangeConfigs(acctest.Group(name("group")), acctest.Change{"consumer.heartbeat.interval.ms": w.oneOrNil("8000")})
	case "kafka_client_metrics_config":
		h.ChangeConfigs(acctest.ClientMetrics(name("name")), acctest.Change{"interval.ms": w.oneOrNil("70000")})
	case "kafka_topic_config":
		if d.needs != "" {
			return // its topic is declared too, and may have been deleted just now
		}
		h.ChangeConfigs(acctest.Topic(name("topic")), acctest.Change{w.one("retention.ms", "flush.ms"): w.oneOrNil("123456789")})
	case "kafka_topic":
		if w.chance(70) {
			h.ChangeConfigs(acctest.Topic(name("name")), acctest.Change{"retention.ms": w.oneOrNil("123456789")})
			return
		}
		h.Cluster.DeleteTopic(t, name("name"))
	case "kafka_acl":
		_, err = client.DeleteACLs(t.Context(), kadm.NewACLs().Topics(w.prefix).Allow(name("acl_principal")).AllowHosts("*").
			Operations(kadm.OpRead, kadm.OpWrite).ResourcePatternType(kadm.ACLPatternLiteral))
	}
	if err != nil {
		t.Fatalf("Change %s outside Terraform: %v", d.address, err)
	}
}

func (w *world) oneOrNil(value string) any {
	if w.chance(50) {
		return nil
	}
	return value
}
