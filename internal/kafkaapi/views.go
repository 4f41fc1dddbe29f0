// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/IBM/sarama"
	"golang.org/x/sync/errgroup"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

// View is the metadata of one broker. It may be older than that of the controller, and lacks the
// topics that the principal may not describe.
type View struct {
	LiveBrokers []int32
	// Topics are in order of their names.
	Topics []TopicDescription
}

// maxViews limits the memory for views, each of which has all partitions of the cluster.
const maxViews = 4

// CheckViews calls check concurrently with the view of each live broker, and returns the first error.
// A broker that does not respond is an error.
func (c *Client) CheckViews(ctx context.Context, check func(View) error) error {
	cluster, err := c.transport.Cluster(ctx, transport.MinClusterAge)
	if err != nil {
		return err
	}

	checking, ctx := errgroup.WithContext(ctx)
	checking.SetLimit(maxViews)
	for _, b := range cluster.Brokers {
		checking.Go(func() error {
			view, err := c.viewOf(ctx, b.ID)
			if err != nil {
				return err
			}
			return check(view)
		})
	}
	return checking.Wait()
}

func (c *Client) viewOf(ctx context.Context, broker int32) (View, error) {
	response, err := c.transport.Send(ctx, transport.Request[*sarama.MetadataResponse]{
		Message: transport.MetadataMessage(nil), To: transport.ToBroker(broker),
	})
	if err != nil {
		return View{}, err
	}
	if len(response.Brokers) == 0 {
		return View{}, fmt.Errorf("broker %d returned neither brokers nor topics", broker)
	}

	view := View{LiveBrokers: convert(response.Brokers, (*sarama.Broker).ID)}
	for _, t := range response.Topics {
		if err := outcome(opMetadata, Topic(t.Name), true, t.Err, nil); err != nil && !errors.Is(err, ErrUnknownTopic) {
			return View{}, fmt.Errorf("broker %d cannot describe topic %q: %w", broker, t.Name, err)
		}
		view.Topics = append(view.Topics, topicOf(*t))
	}
	slices.SortFunc(view.Topics, func(a, b TopicDescription) int { return strings.Compare(a.Name, b.Name) })
	return view, nil
}

// The provider asks for two topics that do not exist. Brokers check the permission first, so the error shows whether
// the principal may describe the name.
const (
	// probeTopic shows whether the principal may describe any name. It begins with no usual prefix of an ACL, not even
	// the "_" of internal topics, because a wrong yes would let a broker with hidden replicas look empty.
	probeTopic = "--terraform-provider-kafka.probe"

	// UnprotectedTopic stands for the topics without an ACL of their own in the checks of ACLs. Those have the list of
	// ACLs, so they know if one applies to it. The guides name it, because it appears in the audit logs of plans.
	UnprotectedTopic = "_terraform.provider.kafka.probe"
)

// CheckDescribesAllTopics returns ErrNotAuthorized unless the principal has DESCRIBE on Topic "*". It
// finds an ACL that denies a single topic only if that topic is among the suspects.
func (c *Client) CheckDescribesAllTopics(ctx context.Context, suspects []string) error {
	topics, err := c.requestTopics(ctx, transport.Target{}, append([]string{probeTopic}, suspects...))
	if err != nil {
		return err
	}

	for _, t := range topics {
		if t.Name == probeTopic && errors.Is(t.Err, ErrNotAuthorized) {
			return outcome(opMetadata, Topic("*"), true, sarama.ErrTopicAuthorizationFailed, nil)
		}
		if errors.Is(t.Err, ErrNotAuthorized) {
			return t.Err
		}
	}
	return nil
}
