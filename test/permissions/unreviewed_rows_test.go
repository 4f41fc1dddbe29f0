// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// row is a resource with risk checks. In its HCL, NAME and BROKER stand for the object, and LATER for an empty text
// that is unknown in the plan. A row lacks the bodies of the changes that its resource cannot miss.
type row struct {
	typeName, risk string
	object         string
	// create and update do harm only after expose. start is the body before an update or a destroy.
	create, start, update string
	// unknownValue is a harmful body with an unknown value, and unknownHarmless that of its twin.
	unknownValue, unknownHarmless string
	// createsTopic: a destroy deletes the topic, which every plan sees.
	createsTopic bool
	// seesUnknownName: the plan stops the harmful create even if it does not know the name.
	seesUnknownName bool

	// expose changes the object outside Terraform, in a way that depends on cell.isHarmful.
	expose func(c cell)
	// isWritten reports whether Kafka has the change.
	isWritten func(c cell) bool
}

// cell is the object of one row in one column.
type cell struct {
	row
	*acctest.Harness
	t         *testing.T
	isHarmful bool
	// name is that of its topic and its user. The topic is on broker.
	name   string
	broker int
}

// The retentions around the default of 7 days. Records are 20 days old.
const fiveDays, sixDays, eightDays = "432000000", "518400000", "691200000"

var rows = []row{
	{
		typeName: topicConfig, risk: "data_loss", object: `topic = "NAME"`,
		create:          `config = { "compression.type" = "zstd" }`,
		start:           `config = { "retention.ms" = "` + fiveDays + `" }`,
		update:          `config = { "retention.ms" = "` + eightDays + `" }`,
		unknownValue:    `config = { "retention.ms" = "LATER` + eightDays + `" }`,
		unknownHarmless: `config = { "flush.ms" = "LATER5000" }`,
		expose:          cell.setRetention, isWritten: cell.hasOtherRetention,
	},
	{
		typeName: "kafka_topic", risk: "data_loss", createsTopic: true,
		object: `
  name       = "NAME"
  assignment = { "0" = [BROKER] }`,
		start:           `config = { "retention.ms" = "` + fiveDays + `" }`,
		update:          `config = { "retention.ms" = "` + eightDays + `" }`,
		unknownValue:    `config = { "retention.ms" = "LATER` + eightDays + `" }`,
		unknownHarmless: `config = { "flush.ms" = "LATER5000" }`,
		expose:          cell.setRetention, isWritten: cell.hasOtherRetention,
	},
	{
		typeName: brokerConfig, risk: "data_loss", object: `broker_id = "BROKER"`,
		create:          `config = { "log.preallocate" = "false" }`,
		start:           `config = { "log.retention.ms" = "` + fiveDays + `" }`,
		update:          `config = { "log.retention.ms" = "` + eightDays + `" }`,
		unknownValue:    `config = { "log.retention.ms" = "LATER` + eightDays + `" }`,
		unknownHarmless: `config = { "log.preallocate" = "LATERfalse" }`,
		expose:          cell.setRetention, isWritten: cell.hasOtherRetention,
	},
	{
		typeName: "kafka_quota", risk: "outage", object: `entity = { user = "NAME", client_id = "app" }`,
		create:          `config = { consumer_byte_rate = 10000000 }`,
		start:           `config = { producer_byte_rate = 50 }`,
		update:          `config = { producer_byte_rate = 200 }`,
		unknownValue:    `config = { producer_byte_rate = "LATER200" }`,
		unknownHarmless: `config = { controller_mutation_rate = "LATER200" }`,
		expose:          cell.setQuota, isWritten: cell.hasOtherQuota,
	},
	{
		typeName: topicAssignment, risk: "key_order", object: `topic = "NAME"`,
		create:       `partitions = 2`,
		unknownValue: `partitions = "LATER2"`, unknownHarmless: `partitions = "LATER2"`,
		expose: cell.produceIfHarmful, isWritten: cell.hasGrown,
	},
	{
		typeName: "kafka_acl", risk: "outage", seesUnknownName: true,
		object: `
  resource_type       = "Topic"
  resource_name       = "NAME"
  acl_principal       = "User:USER"
  acl_permission_type = "Deny"`,
		create:       `acl_operation = "Write"`,
		unknownValue: `acl_operation = "LATERWrite"`, unknownHarmless: `acl_operation = "LATERWrite"`,
		expose: cell.startApplication, isWritten: cell.isDenied,
	},
	{
		typeName: "kafka_user_scram_credential", risk: "lockout",
		object: `
  username         = "NAME"
  scram_mechanism  = "SCRAM-SHA-512"
  scram_iterations = 5000`,
		create:       `password = "declared"`,
		unknownValue: `password = "LATERdeclared"`, unknownHarmless: `password = "LATERdeclared"`,
		expose: cell.createUserIfHarmful, isWritten: cell.hasDeclaredCredential,
	},
}

func (c cell) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatalf("%s: %v", c.address(), err)
	}
}

func (c cell) retention() (entity acctest.Entity, key, byHand string) {
	entity, key, byHand = acctest.Topic(c.name), "retention.ms", sixDays
	if c.typeName == brokerConfig {
		entity, key = acctest.Broker(c.broker), "log.retention.ms"
	}
	if c.isHarmful {
		byHand = "-1"
	}
	return entity, key, byHand
}

func (c cell) setRetention() {
	entity, key, byHand := c.retention()
	c.ChangeConfigs(entity, acctest.Change{key: byHand})
	c.Cluster.ProduceAged(c.t, c.name, 0, 20, 20*24*time.Hour)
}

func (c cell) hasOtherRetention() bool {
	entity, key, byHand := c.retention()
	return c.Configs(entity)[key] != byHand
}

func (c cell) rateByHand() float64 {
	if c.isHarmful {
		return 10_000_000
	}
	return 60
}

// setQuota gives the user a very low rate, which its client inherits without a rate of its own.
func (c cell) setQuota() {
	user, client := kadm.ClientQuotaEntityComponent{Type: "user", Name: &c.name}, kadm.ClientQuotaEntityComponent{Type: "client-id", Name: new("app")}
	_, err := kadm.NewClient(c.Client).AlterClientQuotas(c.t.Context(), []kadm.AlterClientQuotaEntry{
		{Entity: kadm.ClientQuotaEntity{user}, Ops: []kadm.AlterClientQuotaOp{{Key: "producer_byte_rate", Value: 100}}},
		{Entity: kadm.ClientQuotaEntity{user, client}, Ops: []kadm.AlterClientQuotaOp{{Key: "producer_byte_rate", Value: c.rateByHand()}}},
	})
	c.must(err)
	c.awaitAllBrokers("the quota", c.showsRateByHand)
}

func (c cell) showsRateByHand(at kmsg.Requestor) bool {
	request := kmsg.NewPtrDescribeClientQuotasRequest()
	request.Components = []kmsg.DescribeClientQuotasRequestComponent{{EntityType: "user", Match: &c.name}, {EntityType: "client-id", Match: new("app")}}
	response, err := request.RequestWith(c.t.Context(), at)
	c.must(err)

	return len(response.Entries) == 1 && slices.ContainsFunc(response.Entries[0].Values, func(v kmsg.DescribeClientQuotasResponseEntryValue) bool {
		return v.Key == "producer_byte_rate" && v.Value == c.rateByHand()
	})
}

func (c cell) hasOtherQuota() bool { return !c.showsRateByHand(c.Client) }

func (c cell) awaitAllBrokers(what string, shows func(kmsg.Requestor) bool) {
	c.Cluster.EachBroker(c.t, what, func(_ context.Context, broker *kgo.Broker) error {
		if !shows(broker) {
			return errors.New("it is missing")
		}
		return nil
	})
}

func (c cell) produceIfHarmful() {
	if c.isHarmful {
		c.Cluster.ProduceAged(c.t, c.name, 0, 20, 0)
	}
}

func (c cell) hasGrown() bool {
	request := kmsg.NewPtrMetadataRequest()
	request.Topics = []kmsg.MetadataRequestTopic{{Topic: &c.name}}
	response, err := request.RequestWith(c.t.Context(), c.Client.Broker(c.broker))
	c.must(err)
	return len(response.Topics[0].Partitions) > 1
}

func (c cell) startApplication() {
	c.Cluster.Grant(c.t, c.name, onTopic("WRITE", c.name))
	c.produceIfHarmful()
}

func (c cell) isDenied() bool {
	filter := kadm.NewACLs().Topics(c.name).ResourcePatternType(kadm.ACLPatternLiteral).Deny().DenyHosts().Operations()
	found, err := kadm.NewClient(c.Client).DescribeACLs(c.t.Context(), filter)
	c.must(err)
	return len(found[0].Described) > 0
}

func (c cell) createUserIfHarmful() {
	if !c.isHarmful {
		return
	}
	credential := kadm.UpsertSCRAM{User: c.name, Mechanism: kadm.ScramSha512, Iterations: 4096, Password: "by hand"}
	_, err := kadm.NewClient(c.Client).AlterUserSCRAMs(c.t.Context(), nil, []kadm.UpsertSCRAM{credential})
	c.must(err)
	c.awaitAllBrokers("the credential", func(at kmsg.Requestor) bool { return c.iterations(at) == 4096 })
}

func (c cell) iterations(at kmsg.Requestor) int32 {
	request := kmsg.NewPtrDescribeUserSCRAMCredentialsRequest()
	request.Users = []kmsg.DescribeUserSCRAMCredentialsRequestUser{{Name: c.name}}
	response, err := request.RequestWith(c.t.Context(), at)
	c.must(err)

	if len(response.Results) == 0 || len(response.Results[0].CredentialInfos) == 0 {
		return 0
	}
	return response.Results[0].CredentialInfos[0].Iterations
}

func (c cell) hasDeclaredCredential() bool { return c.iterations(c.Client) == 5000 }

func (c cell) label() string { return "harmful_" + strconv.FormatBool(c.isHarmful) }

func (c cell) address() string { return fmt.Sprintf("%s.%s", c.typeName, c.label()) }
