// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/batching"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

var opDeleteTopics = api{name: "DeleteTopics", key: 20, acl: "DELETE", forwarded: true}

// RecreatedError means that another topic has the name now.
type RecreatedError struct {
	// Was is the id of the topic to delete, Is that of the present one.
	Was, Is string
	// Deleted: the topic was deleted, and created again since. Otherwise DeleteTopic deleted nothing.
	Deleted bool
}

func (e *RecreatedError) Error() string {
	return "the topic was deleted and re-created: its id was " + e.Was + " and is " + e.Is
}

// DeleteTopic deletes a topic with its records and returns when no live broker lists it any more. A
// topic that does not exist is a success. With an id, it deletes only the topic that has it. The error
// is *RecreatedError if there is another topic of this name.
func (c *Client) DeleteTopic(ctx context.Context, name, id string) error {
	return cmp.Or(c.deletions.Do(ctx, deletion{name, id}))
}

// deletion is a topic in a batch of DeleteTopics. id is empty for any.
type deletion struct{ name, id string }

func (c *Client) deleteTopics(ctx context.Context, all []deletion) []error {
	names := convert(all, func(d deletion) string { return d.name })
	errs := map[string]error{}
	var todo []deletion
	for i, now := range c.DescribeTopics(ctx, names) {
		switch was := all[i].id; {
		case errors.Is(now.Err, ErrUnknownTopic):
		case now.Err != nil:
			errs[now.Name] = now.Err
		case was != "" && now.ID != was:
			errs[now.Name] = &RecreatedError{Was: was, Is: now.ID}
		default:
			todo = append(todo, deletion{now.Name, now.ID})
		}
	}
	ids := map[string]string{}
	for i, err := range c.deletionWriter().run(ctx, todo) {
		errs[todo[i].name] = err
		if err == nil {
			c.forgetPrefetched(Topic(todo[i].name))
			ids[todo[i].name] = todo[i].id
		}
	}
	var again sync.Map // the ids of topics that a client has created again, by name
	c.awaitTopics(ctx, slices.Collect(maps.Keys(ids)), func(d TopicDescription) bool {
		isNew := d.ID != "" && d.ID != ids[d.Name]
		if isNew {
			again.Store(d.Name, d.ID)
		}
		return isNew || errors.Is(d.Err, ErrUnknownTopic)
	})
	return convert(names, func(name string) error {
		if id, ok := again.Load(name); ok {
			return &RecreatedError{Was: ids[name], Is: fmt.Sprint(id), Deleted: true}
		}
		return errs[name]
	})
}

// deletionWriter deletes topics by their ids, so that a repeated request cannot delete a topic that was
// created since. Brokers before Kafka 2.8 have no ids and use the names. It sends frames, because sarama
// deletes only by name.
func (c *Client) deletionWriter() writer[deletion, *kmsg.DeleteTopicsResponse] {
	return writer[deletion, *kmsg.DeleteTopicsResponse]{
		client: c,
		request: func(todo []deletion) transport.Request[*kmsg.DeleteTopicsResponse] {
			r := kmsg.NewPtrDeleteTopicsRequest()
			for _, d := range todo {
				topic := kmsg.DeleteTopicsRequestTopic{TopicID: rawTopicID(d.id)}
				if d.id == "" {
					topic.Topic = &d.name
				}
				r.TopicNames, r.Topics = append(r.TopicNames, d.name), append(r.Topics, topic)
			}
			return transport.Request[*kmsg.DeleteTopicsResponse]{
				Message: newFrame[*kmsg.DeleteTopicsResponse](opDeleteTopics, r), To: transport.ToController, Entities: len(todo), Write: true,
			}
		},
		errorOf: func(d deletion, _ int, response *kmsg.DeleteTopicsResponse) error {
			r, ok := find(response.Topics, func(r kmsg.DeleteTopicsResponseTopic) bool {
				return transport.TextOf(r.Topic) == d.name || d.id != "" && topicID(r.TopicID) == d.id
			})
			err := outcome(opDeleteTopics, Topic(d.name), ok, r.ErrorCode, r.ErrorMessage)
			if errors.Is(err, ErrUnknownTopic) {
				return nil
			}
			return err
		},
	}
}

func (c *Client) newDeletionBatcher() *batching.Batcher[deletion, error] {
	b := c.newBatcher(opDeleteTopics, c.deleteTopics)
	b.Fit = atMost[deletion](maxEntities)
	return b
}
