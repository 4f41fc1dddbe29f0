// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"context"
	"math/rand/v2"
	"net"
	"runtime"
	"strconv"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/scram"
	"golang.org/x/sync/errgroup"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// The clients and the resources that the brokers are asked about.
var (
	oddUsers     = []string{"app", "App", "app*", "CN=app,O=shop", "User:app"}
	oddAddresses = []string{"127.0.0.1", "127.0.0.10", "127.0.1.0"}
	oddTopics    = []string{"a", "ab", "abc", "a.b", "a_c", "A", "-"}
	// No name begins with a character below "*". By its source, the StandardAuthorizer can loop forever on two of those.
	oddNames = []string{"a", "ab", "a*", "a b", "a|b", "*", "**", "*a", "é", "éa", "😀", "😁"}

	operationsByType = map[string][]string{
		"Topic":           {"Describe", "Read", "Write", "Create", "Delete", "Alter", "DescribeConfigs", "AlterConfigs"},
		"Group":           {"Describe", "Read", "Delete"},
		"Cluster":         {"Describe", "Alter", "Create", "DescribeConfigs", "AlterConfigs", "IdempotentWrite"},
		"TransactionalID": {"Describe"},
	}
)

func oddACL(random *rand.Rand) kafkaapi.ACL {
	pick := func(values ...string) string { return values[random.IntN(len(values))] }

	acl := kafkaapi.ACL{
		Principal: pick("User:*", "User:"+pick(oddUsers...), "User:"+pick(oddUsers...),
			pick("user:app", "user:*", "Group:*", "*:*", "User:app ", "User:CN=app, O=shop", "User:a*")),
		Host: pick("*", "*", pick(oddAddresses...),
			pick("127.0.0.0/24", "127.0.0.9/29", "127.0.1.0/32", "127.0.0.0/31", "0.0.0.0/0", "127.000.0.0/08", "::/0"),
			pick("localhost", "127.0.0.01", "127.0.0.*", "0.0.0.0", "::ffff:127.0.0.1", "127.0.0.1 ")),
		Permission:   pick("Allow", "Allow", "Allow", "Deny"),
		ResourceType: pick("Topic", "Topic", "Group", "Group", "TransactionalID", "Cluster"),
		Pattern:      pick("Literal", "Prefixed"),
	}
	acl.Operation = pick("All", pick("Read", "Write"), pick(operationsByType[acl.ResourceType]...))

	switch acl.ResourceType {
	case "Topic":
		acl.ResourceName = pick("*", pick(oddTopics...), pick(oddTopics...), pick(oddNames...))
	case "Cluster":
		acl.ResourceName = "kafka-cluster"
	default:
		acl.ResourceName = pick("*", pick(oddNames...), pick(oddNames...))
	}
	return acl
}

// The rules about applications rest on a model of Kafka's authorizer. Brokers say which operations a client may do on
// a resource that it may describe, so a few requests answer a hundred questions.
func TestRulesReadACLsAsBrokersDo(t *testing.T) {
	if runtime.GOOS != "linux" || testbed.UsesDocker() {
		t.Skip("did not run: the brokers must see clients at several loopback addresses")
	}

	for _, c := range []struct {
		version     string
		unprotected risk.Unprotected
	}{{"3.9.2", risk.Closed}, {testbed.DefaultVersion, risk.Closed}, {testbed.DefaultVersion, risk.Open}} {
		isOpen := strconv.FormatBool(c.unprotected == risk.Open)
		t.Run(c.version+" open="+isOpen, func(t *testing.T) {
			compareAuthorizers(t, c.unprotected, testbed.Own(t, testbed.Options{
				Version: c.version, Brokers: 1, Authorizer: true,
				ServerProperties: map[string]string{"allow.everyone.if.no.acl.found": isOpen},
				Listeners: []testbed.Listener{{
					Name: scramListener, Protocol: "SASL_PLAINTEXT", SASL: &testbed.SASL{Mechanisms: []string{testbed.ScramSHA512}},
				}},
			}))
		})
	}
}

func compareAuthorizers(t *testing.T, unprotected risk.Unprotected, cluster *testbed.Cluster) {
	kafka := kafkaapi.NewClient(kafkaapi.Options{BootstrapServers: cluster.BootstrapServers()})
	t.Cleanup(func() { _ = kafka.Close() })
	askers := newAskers(t, cluster)
	answers := map[bool]int{}

	for seed := range uint64(40) {
		random := rand.New(rand.NewPCG(seed, 0))
		acls := map[kafkaapi.ACL]bool{}
		for range 10 + random.IntN(30) {
			acls[oddACL(random)] = true
		}
		writeAll(t, acls, kafka.CreateACL)

		facts, reason, _ := riskcheck.NewFacts(kafka, riskcheck.Settings{}).ACLs(t.Context())
		if reason.IsSet() {
			t.Fatal(reason.Text)
		}
		facts.Unprotected = unprotected

		for _, a := range askers {
			for request, want := range a.answers(t) {
				describes := request
				describes.Operation = "Describe"
				if got := facts.Permits(describes) && facts.Permits(request); got != want {
					t.Fatalf("Seed %d: brokers say %t to %q, with the ACLs %v", seed, want, request, acls)
				}
				answers[want]++
			}
		}
		writeAll(t, acls, kafka.DeleteACL)
	}

	t.Logf("Both allow %d requests and deny %d", answers[true], answers[false])
	if min(answers[true], answers[false]) < 2000 {
		t.Error("One of the answers is too rare")
	}
}

func writeAll(t *testing.T, acls map[kafkaapi.ACL]bool, write func(context.Context, kafkaapi.ACL) error) {
	t.Helper()
	var writes errgroup.Group
	for acl := range acls {
		writes.Go(func() error { return write(t.Context(), acl) })
	}
	if err := writes.Wait(); err != nil {
		t.Fatal(err)
	}
}

// asker is a user at an address.
type asker struct {
	user, address string
	broker        *kgo.Broker
}

// newAskers creates the topics, the groups and the users.
func newAskers(t *testing.T, cluster *testbed.Cluster) []asker {
	t.Helper()
	h := acctest.NewHarness(t, cluster)
	for _, topic := range oddTopics {
		cluster.CreateTopic(t, topic, 1, 1, nil)
	}
	for _, group := range oddNames { // brokers describe a group only if it has a coordinator
		cluster.Commit(t, group, oddTopics[0], 0)
	}

	servers, err := cluster.ListenerServers(scramListener)
	if err != nil {
		t.Fatal(err)
	}

	var askers []asker
	for _, user := range oddUsers {
		h.Create("kafka_user_scram_credential", credentialOf(user).With("password", "canary-odd"))

		for _, address := range oddAddresses {
			dialer := &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(address)}}
			client, err := kgo.NewClient(kgo.SeedBrokers(servers...), kgo.Dialer(dialer.DialContext),
				kgo.SASL(scram.Auth{User: user, Pass: "canary-odd"}.AsSha512Mechanism()))
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(client.Close)
			askers = append(askers, asker{user, address, client.SeedBrokers()[0]})
		}
	}
	return askers
}

// answers returns for each operation on each resource whether the broker allows both that operation and Describe.
func (a asker) answers(t *testing.T) map[risk.Request]bool {
	t.Helper()
	all := map[risk.Request]bool{}
	add := func(resourceType, name string, code int16, denied *kerr.Error, operations int32) {
		if code != 0 && code != denied.Code {
			t.Fatalf("%s %q: %v", resourceType, name, kerr.ErrorForCode(code))
		}
		for _, operation := range operationsByType[resourceType] {
			bit, _ := kmsg.ParseACLOperation(operation)
			request := risk.Request{
				Principal: "User:" + a.user, Host: a.address, Operation: operation, ResourceType: resourceType, ResourceName: name,
			}
			all[request] = code == 0 && operations&(1<<bit) != 0
		}
	}

	metadata := &kmsg.MetadataRequest{IncludeTopicAuthorizedOperations: true}
	for _, topic := range oddTopics {
		metadata.Topics = append(metadata.Topics, kmsg.MetadataRequestTopic{Topic: &topic})
	}
	for _, topic := range send(t, a, metadata.RequestWith).Topics {
		add("Topic", *topic.Topic, topic.ErrorCode, kerr.TopicAuthorizationFailed, topic.AuthorizedOperations)
	}

	groups := &kmsg.DescribeGroupsRequest{Groups: oddNames, IncludeAuthorizedOperations: true}
	for _, group := range send(t, a, groups.RequestWith).Groups {
		add("Group", group.Group, group.ErrorCode, kerr.GroupAuthorizationFailed, group.AuthorizedOperations)
	}

	// These IDs have no coordinator, so each other error means that the client may describe them.
	for _, id := range send(t, a, (&kmsg.DescribeTransactionsRequest{TransactionalIDs: oddNames}).RequestWith).TransactionStates {
		if id.ErrorCode != kerr.TransactionalIDAuthorizationFailed.Code {
			id.ErrorCode = 0
		}
		add("TransactionalID", id.TransactionalID, id.ErrorCode, kerr.TransactionalIDAuthorizationFailed, 1<<kmsg.ACLOperationDescribe)
	}

	cluster := send(t, a, (&kmsg.DescribeClusterRequest{IncludeClusterAuthorizedOperations: true, EndpointType: 1}).RequestWith)
	add("Cluster", "kafka-cluster", cluster.ErrorCode, kerr.ClusterAuthorizationFailed, cluster.ClusterAuthorizedOperations)
	return all
}

func send[Response kmsg.Response](t *testing.T, a asker, request func(context.Context, kmsg.Requestor) (Response, error)) Response {
	t.Helper()
	response, err := request(t.Context(), a.broker)
	if err != nil {
		t.Fatalf("%s at %s: %v", a.user, a.address, err)
	}
	return response
}
