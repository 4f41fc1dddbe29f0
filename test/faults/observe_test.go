// SPDX-License-Identifier: MPL-2.0

package faults

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// observe returns the objects of this world that the cluster has.
func (w *world) observe(ctx context.Context, client *kgo.Client) (facts, error) {
	seen := facts{}
	names, err := w.observeTopics(ctx, client, seen)
	steps := []func() error{
		func() error { return w.observeConfigs(ctx, client, names, seen) },
		func() error { return w.observeQuotas(ctx, client, seen) },
		func() error { return w.observeCredentials(ctx, client, seen) },
		func() error { return w.observeACLs(ctx, client, seen) },
	}
	for _, step := range steps {
		err = errors.Join(err, step())
	}
	return seen, err
}

func (w *world) observeTopics(ctx context.Context, client *kgo.Client, seen facts) ([]string, error) {
	topics, err := kadm.NewClient(client).ListTopics(ctx)
	if err != nil {
		return nil, err
	}
	var names []string
	for _, topic := range topics.Sorted() {
		if !strings.HasPrefix(topic.Topic, w.prefix) {
			continue
		}
		names = append(names, topic.Topic)
		var replicas []string
		factors := map[int]bool{}
		for _, p := range topic.Partitions.Sorted() {
			replicas = append(replicas, fmt.Sprintf("%d:%v", p.Partition, p.Replicas))
			factors[len(p.Replicas)] = true
		}
		seen[partitionsOf(topic.Topic)] = strconv.Itoa(len(topic.Partitions))
		seen[factorOf(topic.Topic)] = strings.Trim(fmt.Sprint(slices.Sorted(maps.Keys(factors))), "[]")
		seen[replicasOf(topic.Topic)] = strings.Join(replicas, " ")
	}
	return names, nil
}

// observeConfigs reads the configs of topics, groups and client metrics subscriptions with one request.
func (w *world) observeConfigs(ctx context.Context, client *kgo.Client, topics []string, seen facts) error {
	var entities []acctest.Entity
	for _, name := range topics {
		entities = append(entities, acctest.Topic(name))
	}
	for i := range witness + 1 {
		entities = append(entities, acctest.Group(w.name(i)), acctest.ClientMetrics(w.name(i)))
	}
	if w.brokers != nil {
		entities = append(entities, acctest.ClusterDefault, acctest.Broker(1), acctest.Broker(2), acctest.Broker(3))
	}
	request := kmsg.NewPtrDescribeConfigsRequest()
	for _, e := range entities {
		request.Resources = append(request.Resources, kmsg.DescribeConfigsRequestResource{ResourceType: e.Type, ResourceName: e.Name})
	}
	response, err := request.RequestWith(ctx, client)
	if err != nil {
		return err
	}
	for _, resource := range response.Resources {
		e := acctest.Entity{Type: resource.ResourceType, Name: resource.ResourceName}
		if err := kerr.ErrorForCode(resource.ErrorCode); err != nil {
			return fmt.Errorf("%s: %w", e, err)
		}
		set := map[string]string{}
		for _, c := range resource.Configs {
			if c.Source == e.Source() && !slices.Contains(ofKafka, c.Name) {
				set[c.Name] = *c.Value
			}
			// A fact of its own, because a topic whose configs no resource manages may have any others.
			if strings.HasSuffix(c.Name, ".throttled.replicas") && set[c.Name] != "" {
				seen[c.Name+" of "+e.String()] = set[c.Name]
			}
		}
		if len(set) > 0 || e.Type == kmsg.ConfigResourceTypeTopic {
			seen[configsOf(e)] = text(set)
		}
	}
	return nil
}

// ofKafka are configs of brokers that Kafka itself sets, or that the reassignments of other runs need.
var ofKafka = []string{"min.insync.replicas", leaderRate, followerRate}

const (
	leaderRate   = "leader.replication.throttled.rate"
	followerRate = "follower.replication.throttled.rate"
)

func (w *world) observeQuotas(ctx context.Context, client *kgo.Client, seen facts) error {
	quotas, err := kadm.NewClient(client).DescribeClientQuotas(ctx, false, nil)
	for _, quota := range quotas {
		var parts []string
		for _, c := range quota.Entity {
			parts = append(parts, c.String())
		}
		slices.Sort(parts)
		name := strings.Join(parts, ",")
		if !strings.Contains(name, w.prefix) {
			continue
		}
		set := map[string]string{}
		for _, value := range quota.Values {
			set[value.Key] = strconv.FormatFloat(value.Value, 'f', -1, 64)
		}
		seen["quotas of "+name] = text(set)
	}
	return err
}

func (w *world) observeCredentials(ctx context.Context, client *kgo.Client, seen facts) error {
	users, err := kadm.NewClient(client).DescribeUserSCRAMs(ctx)
	for _, user := range users {
		for _, info := range user.CredInfos {
			if strings.HasPrefix(user.User, w.prefix) {
				seen[fmt.Sprintf("%s of %s", info.Mechanism, user.User)] = strconv.Itoa(int(info.Iterations))
			}
		}
	}
	return err
}

func (w *world) observeACLs(ctx context.Context, client *kgo.Client, seen facts) error {
	request := kmsg.NewPtrDescribeACLsRequest()
	request.ResourceType, request.ResourcePatternType, request.Operation, request.PermissionType = 1, 1, 1, 1
	response, err := request.RequestWith(ctx, client)
	if err == nil {
		err = kerr.ErrorForCode(response.ErrorCode)
	}
	if err != nil {
		return err
	}
	for _, resource := range response.Resources {
		for _, acl := range resource.ACLs {
			if strings.Contains(acl.Principal, w.prefix) {
				seen[aclFact(acl.Principal, acl.Operation.String(), resource.ResourcePatternType.String())] = acl.PermissionType.String()
			}
		}
	}
	return nil
}

// compare returns an error that lists all differences.
func compare(got, want facts) error {
	var all []error
	for _, object := range slices.Sorted(maps.Keys(want)) {
		if value, exists := got[object]; !exists || want[object] != anything && value != want[object] {
			all = append(all, fmt.Errorf("%s: %q (exists: %t), want %q", object, value, exists, want[object]))
		}
	}
	for _, object := range slices.Sorted(maps.Keys(got)) {
		if _, wanted := want[object]; !wanted {
			all = append(all, fmt.Errorf("%s: %q, want none", object, got[object]))
		}
	}
	return errors.Join(all...)
}
