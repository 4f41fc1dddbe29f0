// SPDX-License-Identifier: MPL-2.0

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Subjects and steps for the ACLs of running applications. The size is the number of ACLs.
const (
	runningACLs = "ACLs, one group for five"
	crowdedACLs = "ACLs, ten groups for five"

	planMoreACLs  = "plan, 2% added"
	planFewerACLs = "plan, 2% removed"
)

// applicationRights are the ACLs of each application. Its user, its topic and the prefix of its groups have one name.
var applicationRights = []struct {
	operation    kmsg.ACLOperation
	resourceType kmsg.ACLResourceType
	words        [3]string
}{
	{kmsg.ACLOperationRead, kmsg.ACLResourceTypeTopic, [3]string{"Read", "Topic", "Literal"}},
	{kmsg.ACLOperationRead, kmsg.ACLResourceTypeGroup, [3]string{"Read", "Group", "Prefixed"}},
	{kmsg.ACLOperationWrite, kmsg.ACLResourceTypeTopic, [3]string{"Write", "Topic", "Literal"}},
	{kmsg.ACLOperationDescribeConfigs, kmsg.ACLResourceTypeTopic, [3]string{"DescribeConfigs", "Topic", "Literal"}},
	{kmsg.ACLOperationWrite, kmsg.ACLResourceTypeTransactionalId, [3]string{"Write", "TransactionalID", "Literal"}},
}

// applicationRules declares applicationRights. var.edition is the number of ACLs to add.
const applicationRules = `
resource "kafka_acl" "a" {
  count                        = var.size + var.edition
  acl_principal                = format("User:bench-%05d", floor(count.index / 5))
  acl_operation                = ["Read", "Read", "Write", "DescribeConfigs", "Write"][count.index % 5]
  acl_permission_type          = "Allow"
  resource_type                = ["Topic", "Group", "Topic", "Topic", "TransactionalID"][count.index % 5]
  resource_name                = format("bench-%05d", floor(count.index / 5))
  resource_pattern_type_filter = count.index % 5 == 1 ? "Prefixed" : "Literal"
}
`

// acceptOutage lets the step [planFewerACLs] pass.
const acceptOutage = `accept_risks = ["outage:*"]`

func applicationSubjects() []subject {
	return []subject{
		{name: runningACLs, resources: applicationRules, settings: acceptOutage, activeGroups: 1},
		{name: crowdedACLs, resources: applicationRules, settings: acceptOutage, activeGroups: 10},
	}
}

// changedACLs is the number of ACLs that a plan adds or removes: those of at least one application.
func (c course) changedACLs() int { return max(c.size/50, len(applicationRights)) }

// applications simulates the ACLs and the groups of running applications. Real brokers would need a client for each group.
type applications struct{ acls, groupsEach int }

const applicationBrokers = 3

func (a applications) count() int {
	return (a.acls + len(applicationRights) - 1) / len(applicationRights)
}

// startApplications starts simulated brokers, whose topics have a recent record.
func (c course) startApplications(ctx context.Context, options ...kfake.Opt) (*kfake.Cluster, error) {
	a := applications{acls: c.size, groupsEach: c.subject.activeGroups}

	var topics []string
	var records []*kgo.Record
	for i := range a.count() {
		topics, records = append(topics, name(i)), append(records, &kgo.Record{Topic: name(i), Value: []byte("x")})
	}

	fake, err := kfake.NewCluster(append(options, kfake.NumBrokers(applicationBrokers), kfake.SeedTopics(1, topics...))...)
	if err != nil {
		return nil, err
	}
	if err := produceAll(ctx, fake.ListenAddrs(), records); err != nil {
		fake.Close()
		return nil, err
	}

	fake.Control(func(request kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		response := a.respond(fake.CurrentNode(), request)
		return response, nil, response != nil
	})
	return fake, nil
}

func produceAll(ctx context.Context, servers []string, records []*kgo.Record) error {
	client, err := connect(servers)
	if err != nil {
		return err
	}
	defer client.Close()
	return client.ProduceSync(ctx, records...).FirstErr()
}

// respond returns nil for the requests that the fake answers itself.
func (a applications) respond(broker int32, request kmsg.Request) kmsg.Response {
	switch response := request.ResponseKind().(type) {
	case *kmsg.DescribeACLsResponse:
		response.Resources = a.describeACLs()
		return response

	case *kmsg.ListGroupsResponse:
		for i := int(broker); i < a.count()*a.groupsEach; i += applicationBrokers {
			response.Groups = append(response.Groups, kmsg.ListGroupsResponseGroup{
				Group:        fmt.Sprintf("%s.%d", name(i/a.groupsEach), i%a.groupsEach),
				ProtocolType: "consumer", GroupState: "Stable", GroupType: "classic",
			})
		}
		return response

	case *kmsg.DescribeGroupsResponse:
		asked, _ := request.(*kmsg.DescribeGroupsRequest)
		for _, group := range asked.Groups {
			response.Groups = append(response.Groups, runningGroup(group))
		}
		return response

	case *kmsg.OffsetFetchResponse:
		asked, _ := request.(*kmsg.OffsetFetchRequest)
		for _, g := range asked.Groups {
			topic := kmsg.OffsetFetchResponseGroupTopic{Topic: topicOfGroup(g.Group)}
			topic.Partitions = []kmsg.OffsetFetchResponseGroupTopicPartition{{Offset: 1}}
			response.Groups = append(response.Groups,
				kmsg.OffsetFetchResponseGroup{Group: g.Group, Topics: []kmsg.OffsetFetchResponseGroupTopic{topic}})
		}
		return response
	}
	return nil
}

func (a applications) describeACLs() (resources []kmsg.DescribeACLsResponseResource) {
	for i := range a.acls {
		application, right := name(i/len(applicationRights)), applicationRights[i%len(applicationRights)]
		pattern := kmsg.ACLResourcePatternTypeLiteral
		if right.resourceType == kmsg.ACLResourceTypeGroup {
			pattern = kmsg.ACLResourcePatternTypePrefixed
		}

		resources = append(resources, kmsg.DescribeACLsResponseResource{
			ResourceType: right.resourceType, ResourceName: application, ResourcePatternType: pattern,
			ACLs: []kmsg.DescribeACLsResponseResourceACL{{
				Principal: "User:" + application, Host: "*", Operation: right.operation, PermissionType: kmsg.ACLPermissionTypeAllow,
			}},
		})
	}
	return resources
}

func topicOfGroup(group string) string {
	topic, _, _ := strings.Cut(group, ".")
	return topic
}

// runningGroup returns a group with three members that subscribe to the topic of their application.
func runningGroup(group string) kmsg.DescribeGroupsResponseGroup {
	subscription := kmsg.ConsumerMemberMetadata{Topics: []string{topicOfGroup(group)}}

	described := kmsg.DescribeGroupsResponseGroup{Group: group, State: "Stable", ProtocolType: "consumer", Protocol: "range"}
	for i := range 3 {
		described.Members = append(described.Members, kmsg.DescribeGroupsResponseGroupMember{
			MemberID: fmt.Sprint("member-", i), ClientHost: fmt.Sprint("/10.0.0.", i+1), ProtocolMetadata: subscription.AppendTo(nil),
		})
	}
	return described
}

// seedACLs writes the state that an apply of applicationRules would leave.
func (c course) seedACLs(workspace string) error {
	type instance struct {
		Index      int               `json:"index_key"`
		Version    int               `json:"schema_version"`
		Attributes map[string]string `json:"attributes"`
	}

	instances := make([]instance, c.size)
	for i := range instances {
		application, words := name(i/len(applicationRights)), applicationRights[i%len(applicationRights)].words
		instances[i] = instance{Index: i, Version: 1, Attributes: map[string]string{
			"id":                           fmt.Sprintf("User:%s|*|%s|Allow|%s|%[1]s|%[4]s", application, words[0], words[1], words[2]),
			"acl_principal":                "User:" + application,
			"acl_host":                     "*",
			"acl_operation":                words[0],
			"acl_permission_type":          "Allow",
			"resource_type":                words[1],
			"resource_name":                application,
			"resource_pattern_type_filter": words[2],
		}}
	}
	list, err := json.Marshal(instances)
	if err != nil {
		return err
	}

	state := fmt.Sprintf(`{"version": 4, "serial": 1, "lineage": "bench", "resources": [{
		"mode": "managed", "type": "kafka_acl", "name": "a",
		"provider": "provider[\"registry.terraform.io/kafka-layout/kafka\"]", "instances": %s}]}`, list)
	return os.WriteFile(filepath.Join(workspace, "terraform.tfstate"), []byte(state), 0o600)
}
