// SPDX-License-Identifier: MPL-2.0

package faults

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// factRequest is a request that reads facts for the checks of risks. Each check decides what an unread fact means,
// so these tests end at the client: an error code must never look like a fact.
type factRequest struct {
	level int
	// groupType is the type of the group that the request is about, if any.
	groupType string
	read      func(ctx context.Context, kafka *kafkaapi.Client, topic string) error
	// repeated, unread and absent have the codes that Kafka 4.4 returns. After the first, the client asks again.
	// The second leave the fact unread. The third mean that the object no longer exists.
	repeated, unread, absent string
}

const (
	coordinatorMoves = "COORDINATOR_LOAD_IN_PROGRESS COORDINATOR_NOT_AVAILABLE NOT_COORDINATOR"
	groupIsUnread    = coordinatorMoves + " GROUP_AUTHORIZATION_FAILED GROUP_ID_NOT_FOUND INVALID_GROUP_ID"
	topicIsDenied    = " TOPIC_AUTHORIZATION_FAILED"
)

var factRequests = map[kmsg.Key]factRequest{
	kmsg.ListOffsets: {
		level: 2, read: readOffsets,
		repeated: "NOT_LEADER_FOR_PARTITION LEADER_NOT_AVAILABLE OFFSET_NOT_AVAILABLE UNKNOWN_TOPIC_OR_PARTITION REQUEST_TIMED_OUT",
		unread:   "KAFKA_STORAGE_ERROR UNSUPPORTED_FOR_MESSAGE_FORMAT INVALID_REQUEST" + topicIsDenied,
	},
	kmsg.DescribeProducers: {
		level: 2, read: readProducers,
		unread: "NOT_LEADER_FOR_PARTITION UNKNOWN_TOPIC_OR_PARTITION KAFKA_STORAGE_ERROR" + topicIsDenied,
	},
	kmsg.ListGroups: {
		groupType: "classic", read: readGroup,
		repeated: "COORDINATOR_LOAD_IN_PROGRESS COORDINATOR_NOT_AVAILABLE",
	},
	kmsg.OffsetFetch: {
		level: 1, groupType: "classic", read: readGroup,
		repeated: coordinatorMoves, unread: "GROUP_AUTHORIZATION_FAILED", absent: "GROUP_ID_NOT_FOUND",
	},
	kmsg.DescribeShareGroupOffsets: {
		level: 1, groupType: "share", read: readGroup,
		repeated: coordinatorMoves, unread: "GROUP_AUTHORIZATION_FAILED", absent: "GROUP_ID_NOT_FOUND",
	},
	kmsg.DescribeGroups:        {level: 1, groupType: "classic", read: readGroup, unread: groupIsUnread},
	kmsg.ConsumerGroupDescribe: {level: 1, groupType: "consumer", read: readGroup, unread: groupIsUnread + topicIsDenied},
	kmsg.ShareGroupDescribe:    {level: 1, groupType: "share", read: readGroup, unread: groupIsUnread + topicIsDenied},
	kmsg.StreamsGroupDescribe:  {level: 1, groupType: "streams", read: readGroup, unread: groupIsUnread + topicIsDenied},
	kmsg.ListTransactions: {
		read:     readTransactionalIDs,
		repeated: "COORDINATOR_LOAD_IN_PROGRESS COORDINATOR_NOT_AVAILABLE",
	},
	kmsg.DescribeTransactions: {
		level: 1, read: readTransaction,
		unread: coordinatorMoves + " TRANSACTIONAL_ID_AUTHORIZATION_FAILED", absent: "TRANSACTIONAL_ID_NOT_FOUND",
	},
}

func readOffsets(ctx context.Context, kafka *kafkaapi.Client, topic string) error {
	return kafka.NewLeaders(0).NewOffsetReader().All(ctx, topic).Err
}

func readProducers(ctx context.Context, kafka *kafkaapi.Client, topic string) error {
	_, err := kafka.EndsWithMarker(ctx, topic, kafka.DescribeTopics(ctx, []string{topic})[0].Partitions)
	return err
}

var errMembersUnread = errors.New("the members are unknown")

func readGroup(ctx context.Context, kafka *kafkaapi.Client, _ string) error {
	groups, err := kafka.ConsumerGroups(ctx)
	for _, group := range groups {
		if err == nil && group.ReadsUnknown {
			return errMembersUnread
		}
	}
	return err
}

func readTransactionalIDs(ctx context.Context, kafka *kafkaapi.Client, _ string) error {
	_, err := kafka.TransactionalIDs(ctx)
	return err
}

func readTransaction(ctx context.Context, kafka *kafkaapi.Client, topic string) error {
	_, err := kafka.LastTransactions(ctx, 1, []string{topic})
	return err
}

// hideErrors lets each broker list one running group, which does not exist, and removes the errors about it.
func (f factRequest) hideErrors(response kmsg.Response) {
	switch r := response.(type) {
	case *kmsg.ListGroupsResponse:
		r.Groups = []kmsg.ListGroupsResponseGroup{{Group: "error-codes", GroupState: "Stable", GroupType: f.groupType}}
	case *kmsg.DescribeGroupsResponse:
		r.Groups[0].State = "Stable"
	}
	testbed.SetCode(response, 0, 0, "")
	testbed.SetCode(response, 1, 0, "")
}

// readWithCode reads the fact while the first response to the request has the code. It returns how often the client
// sent the request.
func (f factRequest) readWithCode(t *testing.T, key kmsg.Key, topic string, code int16) (sent int, err error) {
	recorder := testbed.Record(t, testbed.Shared(t))
	kafka := kafkaapi.NewClient(kafkaapi.Options{BootstrapServers: recorder.BootstrapServers()})
	defer func() { _ = kafka.Close() }()

	var isInjected atomic.Bool
	defer recorder.Intercept(func(q testbed.Request) testbed.Verdict {
		if _, isFact := factRequests[kmsg.Key(q.Key)]; !isFact {
			return testbed.Forward()
		}
		return testbed.EditAnswer(func(response kmsg.Response) {
			f.hideErrors(response)
			if q.Key == int16(key) && !isInjected.Swap(true) {
				testbed.SetCode(response, f.level, code, injected)
			}
		})
	})()

	err = f.read(t.Context(), kafka, topic)
	return recorder.Count(int16(key)), err
}

// TestErrorCodesOfFacts injects each code of factRequests into the responses of real brokers.
func TestErrorCodesOfFacts(t *testing.T) {
	t.Parallel()
	topic, codes := testbed.Shared(t).UniqueTopic(t, 1, 1), codesByName()

	for key, f := range factRequests {
		t.Run(key.Name(), func(t *testing.T) {
			testbed.NeedsRequest(t, key)
			usual, err := f.readWithCode(t, key, topic, 0)
			if usual == 0 || err != nil {
				t.Fatalf("Without a code, the client sends %d requests and returns %v", usual, err)
			}

			for name := range strings.FieldsSeq(f.repeated) {
				if sent, err := f.readWithCode(t, key, topic, codes[name].Code); sent <= usual || err != nil {
					t.Errorf("After %s, the client has sent %d requests and returns %v", name, sent, err)
				}
			}
			for name := range strings.FieldsSeq(f.unread + " " + everywhere) {
				_, err := f.readWithCode(t, key, topic, codes[name].Code)
				if !errors.Is(err, errMembersUnread) && !strings.Contains(fmt.Sprint(err), name) {
					t.Errorf("After %s, the client returns %v", name, err)
				}
			}
			for name := range strings.FieldsSeq(f.absent) {
				if _, err := f.readWithCode(t, key, topic, codes[name].Code); err != nil {
					t.Errorf("After %s, the client returns %v", name, err)
				}
			}
		})
	}
}

func codesByName() map[string]*kerr.Error {
	codes := map[string]*kerr.Error{}
	for code := int16(-1); code < 1000; code++ {
		if err, known := errors.AsType[*kerr.Error](kerr.ErrorForCode(code)); known {
			codes[err.Message] = err
		}
	}
	return codes
}
