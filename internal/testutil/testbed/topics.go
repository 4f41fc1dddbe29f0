// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// visibleTimeout is the maximum time until all brokers report a change of metadata. On a busy machine, it may
// queue behind the hundreds of topics of another test.
const visibleTimeout = 2 * time.Minute

// ControllerTimeoutMillis is the timeout in a request that creates or deletes topics. It is below visibleTimeout,
// because with ZooKeeper a broker can miss that its work is done, and then reports the success only at this timeout.
const ControllerTimeoutMillis = int32(visibleTimeout * 3 / 4 / time.Millisecond)

var notInTopicName = regexp.MustCompile(`[^a-zA-Z0-9._-]+`)

// UniqueName returns a new topic name that contains the name of the test.
func UniqueName(t testing.TB) string {
	name := notInTopicName.ReplaceAllString(t.Name(), "-")
	return fmt.Sprintf("%s-%08x", name[:min(len(name), 200)], rand.Uint32())
}

// UniqueTopic creates a topic and returns its name when every broker reports a leader for each
// partition. The topic is deleted after the test.
func (c *Cluster) UniqueTopic(t testing.TB, partitions int32, replicationFactor int16) string {
	t.Helper()
	name := UniqueName(t)
	c.CreateTopic(t, name, partitions, replicationFactor, nil)
	return name
}

// ManyTopics returns a number of topics that one request does not hold: with KRaft a read, and with ZooKeeper only
// a write. Its controller handles one event after the other, and 300 topics kept other tests waiting for a minute.
func ManyTopics() int { return ByMode(300, 110) }

// UniqueTopics creates many topics with one partition and one replica in one request, see
// [Cluster.UniqueTopic].
func (c *Cluster) UniqueTopics(t testing.TB, many int) []string {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), visibleTimeout)
	defer cancel()
	name, names := UniqueName(t), make([]string, many)
	for i := range names {
		names[i] = fmt.Sprintf("%s-%d", name, i)
	}
	admin := c.Admin(t)
	if created, err := admin.CreateTopics(ctx, 1, 1, nil, names...); err != nil || created.Error() != nil {
		t.Fatalf("Create %d topics: %v", many, errors.Join(err, created.Error()))
	}
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), visibleTimeout)
		defer cancel()
		if _, err := admin.DeleteTopics(ctx, names...); err != nil {
			t.Errorf("Delete topics %s-…: %v", name, err)
		}
	})
	c.waitTopics(t, names, 1)
	return names
}

// CreateTopic creates a topic with a chosen name and configs, see [Cluster.UniqueTopic].
func (c *Cluster) CreateTopic(t testing.TB, name string, partitions int32, replicationFactor int16, configs map[string]string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), visibleTimeout)
	defer cancel()
	admin := c.Admin(t)
	values := make(map[string]*string, len(configs))
	for key, value := range configs {
		values[key] = &value
	}

	err := whileNameIsTaken(ctx, func() error {
		_, err := admin.CreateTopic(ctx, partitions, replicationFactor, values, name)
		return err
	})
	if err != nil {
		t.Fatalf("Create topic %q: %v", name, err)
	}

	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), visibleTimeout)
		defer cancel()
		if _, err := admin.DeleteTopic(ctx, name); err != nil && !errors.Is(err, kerr.UnknownTopicOrPartition) {
			t.Errorf("Delete topic %q: %v", name, err)
		}
	})
	c.WaitTopic(t, name, partitions)
}

// whileNameIsTaken repeats a creation. With ZooKeeper, the name of a deleted topic stays taken until its replicas are gone.
func whileNameIsTaken(ctx context.Context, create func() error) (err error) {
	_ = poll(ctx, func() error {
		if err = create(); errors.Is(err, kerr.TopicAlreadyExists) {
			return err
		}
		return nil
	})
	return err
}

// DeleteTopic deletes a topic and waits until no running broker shows it, so that the next plan does
// not read from a broker that has not heard of it.
func (c *Cluster) DeleteTopic(t testing.TB, name string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), visibleTimeout)
	defer cancel()
	if _, err := c.Admin(t).DeleteTopic(ctx, name); err != nil {
		t.Fatalf("Delete topic %q: %v", name, err)
	}
	c.EachBroker(t, fmt.Sprintf("that topic %q is gone", name), func(ctx context.Context, broker *kgo.Broker) error {
		request := kmsg.NewPtrMetadataRequest()
		request.Topics = []kmsg.MetadataRequestTopic{{Topic: new(name)}}
		metadata, err := metadataOf(ctx, broker, request)
		if err != nil {
			return err
		}
		if err := kerr.ErrorForCode(metadata.Topics[0].ErrorCode); !errors.Is(err, kerr.UnknownTopicOrPartition) {
			return fmt.Errorf("it still shows it (%w)", err)
		}
		return nil
	})
}

// WaitTopic waits until every running broker reports this number of partitions, each with a leader.
func (c *Cluster) WaitTopic(t testing.TB, name string, partitions int32) {
	t.Helper()
	c.waitTopics(t, []string{name}, partitions)
}

// waitTopics is [Cluster.WaitTopic] for several topics, with one request to each broker.
func (c *Cluster) waitTopics(t testing.TB, names []string, partitions int32) {
	t.Helper()
	what := fmt.Sprintf("topic %q with %d partitions", names[0], partitions)
	if len(names) > 1 {
		what += fmt.Sprintf(", and %d more topics", len(names)-1)
	}

	c.EachBroker(t, what, func(ctx context.Context, broker *kgo.Broker) error {
		request := kmsg.NewPtrMetadataRequest()
		for _, name := range names {
			request.Topics = append(request.Topics, kmsg.MetadataRequestTopic{Topic: new(name)})
		}
		metadata, err := metadataOf(ctx, broker, request)
		if err != nil {
			return err
		}
		if len(metadata.Topics) != len(names) {
			return fmt.Errorf("it tells of %d topics", len(metadata.Topics))
		}
		for _, topic := range metadata.Topics {
			if err := completeTopic(topic, partitions); err != nil {
				return err
			}
		}
		return nil
	})
}

// completeTopic returns an error if partitions or leaders are missing in a Metadata response.
func completeTopic(topic kmsg.MetadataResponseTopic, partitions int32) error {
	if err := kerr.ErrorForCode(topic.ErrorCode); err != nil {
		return err
	}
	if len(topic.Partitions) != int(partitions) {
		return fmt.Errorf("it has %d partitions", len(topic.Partitions))
	}
	for _, p := range topic.Partitions {
		if p.Leader < 0 {
			return fmt.Errorf("partition %d has no leader", p.Partition)
		}
	}
	return nil
}

// EachBroker calls check for every running broker until it returns nil. The parameter for the
// failure message describes the condition.
func (c *Cluster) EachBroker(t testing.TB, what string, check func(context.Context, *kgo.Broker) error) {
	t.Helper()
	c.eachBrokerWithin(t, visibleTimeout, what, check)
}

func (c *Cluster) eachBrokerWithin(t testing.TB, timeout time.Duration, what string, check func(context.Context, *kgo.Broker) error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	for _, b := range c.RunningBrokers() {
		if err := askUntil(ctx, b, check); err != nil {
			t.Fatalf("Broker %d at %s does not show %s: %v; its log is in %s", b.ID, b.Address, what, err, c.LogDir(b.ID))
		}
	}
}

func askUntil(ctx context.Context, b Broker, check func(context.Context, *kgo.Broker) error) error {
	client, err := kgo.NewClient(kgo.SeedBrokers(b.Address))
	if err != nil {
		return err
	}
	defer client.Close()
	return poll(ctx, func() error { return check(ctx, client.SeedBrokers()[0]) })
}

// poll calls the function until it returns nil or the context ends, and returns the last error.
func poll(ctx context.Context, try func() error) error {
	for {
		err := try()
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%w (%w)", ctx.Err(), err)
		case <-time.After(pollInterval):
		}
	}
}
