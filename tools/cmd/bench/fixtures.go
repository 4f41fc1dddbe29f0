// SPDX-License-Identifier: MPL-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/errgroup"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// connect returns a client that keeps metadata only for a moment.
func connect(servers []string) (*kgo.Client, error) {
	return kgo.NewClient(kgo.SeedBrokers(servers...), kgo.MetadataMinAge(100*time.Millisecond))
}

// topics creates topics until there are the given number.
func topics(ctx context.Context, cluster *testbed.Cluster, from, to int) error {
	client, err := connect(cluster.BootstrapServers())
	if err != nil {
		return err
	}
	defer client.Close()
	const chunk = 500
	for first := from; first < to; first += chunk {
		var names []string
		for i := first; i < min(first+chunk, to); i++ {
			names = append(names, name(i))
		}
		answers, err := kadm.NewClient(client).CreateTopics(ctx, 1, 1, nil, names...)
		if err == nil {
			err = answers.Error()
		}
		if err != nil {
			return fmt.Errorf("make topics: %w", err)
		}
	}
	return settle(ctx, client, to)
}

// deleteTopics deletes the topics that the subject [wholeTopics] has created, if its commands did not.
// Terraform takes a minute for 1000 topics.
func deleteTopics(ctx context.Context, admin *kadm.Client) error {
	for {
		listed, err := admin.ListTopics(ctx)
		if err != nil {
			return err
		}
		left := slices.DeleteFunc(listed.Names(), func(name string) bool { return !strings.HasPrefix(name, newTopic) })
		if len(left) == 0 {
			return nil
		}
		// Some brokers may still list topics that are gone.
		if _, err := admin.DeleteTopics(ctx, left[:min(len(left), 500)]...); err != nil {
			return err
		}
	}
}

// otherACLs creates ACLs of other users.
func otherACLs(ctx context.Context, cluster *testbed.Cluster, count int) error {
	client, err := connect(cluster.BootstrapServers())
	if err != nil {
		return err
	}
	defer client.Close()
	const chunk = 1000
	var names []string
	for i := range chunk {
		names = append(names, name(i))
	}
	for i := range count / chunk {
		all := kadm.NewACLs().Allow(fmt.Sprintf("User:other-%d", i)).AllowHosts("*").Topics(names...).Operations(kadm.OpRead)
		created, err := kadm.NewClient(client).CreateACLs(ctx, all)
		if err == nil && len(created) > 0 {
			err = created[0].Err
		}
		if err != nil {
			return fmt.Errorf("make ACLs: %w", err)
		}
	}
	return nil
}

// settle waits until all brokers know all topics.
func settle(ctx context.Context, client *kgo.Client, count int) error {
	admin := kadm.NewClient(client)
	for {
		listed, err := admin.ListTopics(ctx)
		if err == nil && len(listed.Names()) >= count {
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(100 * time.Millisecond):
		}
	}
}

func name(i int) string { return fmt.Sprintf("bench-%05d", i) }

// deleteACLs deletes the ACLs of [accessRules].
func deleteACLs(ctx context.Context, admin *kadm.Client) error {
	all := kadm.NewACLs().Topics("orders").ResourcePatternType(kadm.ACLPatternLiteral).Allow().AllowHosts().Operations(kadm.OpAny)
	results, err := admin.DeleteACLs(ctx, all)
	for _, result := range results {
		err = errors.Join(err, result.Err)
	}
	return err
}

// oldRecords writes three records to each topic: three days old, two days old, and new.
func oldRecords(ctx context.Context, cluster *testbed.Cluster, topics int) error {
	client, err := connect(cluster.BootstrapServers())
	if err != nil {
		return err
	}
	defer client.Close()

	var records []*kgo.Record
	for i := range topics {
		for _, days := range []int{3, 2, 0} {
			records = append(records, &kgo.Record{Topic: name(i), Value: []byte("x"), Timestamp: time.Now().AddDate(0, 0, -days)})
		}
	}
	return client.ProduceSync(ctx, records...).FirstErr()
}

const groupPrefix = "reader-"

// groups creates consumer groups. Each has read the first record of one topic.
func groups(ctx context.Context, cluster *testbed.Cluster, topics, count int) error {
	const clients = 16 // a broker handles one commit of a connection at a time
	commits, ctx := errgroup.WithContext(ctx)

	for first := range min(clients, count) {
		commits.Go(func() error {
			client, err := connect(cluster.BootstrapServers())
			if err != nil {
				return err
			}
			defer client.Close()

			for i := first; i < count; i += clients {
				var offsets kadm.Offsets
				offsets.AddOffset(name(i%topics), 0, 1, -1)
				if err := kadm.NewClient(client).CommitAllOffsets(ctx, fmt.Sprint(groupPrefix, i), offsets); err != nil {
					return fmt.Errorf("commit offsets: %w", err)
				}
			}
			return nil
		})
	}
	return commits.Wait()
}
