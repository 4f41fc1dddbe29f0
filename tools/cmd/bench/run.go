// SPDX-License-Identifier: MPL-2.0

package main

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// run measures all combinations and writes the report.
func run(ctx context.Context, o options) error {
	dir, err := os.MkdirTemp("", "kafka-bench-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	ours, floor, err := build(ctx, dir)
	if err != nil {
		return err
	}
	cluster, err := testbed.Start(ctx, testbed.Options{Proxied: true, Authorizer: true})
	if err != nil {
		return err
	}
	defer func() { _ = cluster.Close() }()
	faults, err := cluster.Faults()
	if err != nil {
		return err
	}
	b := bench{cluster: cluster, faults: faults, ours: ours, floor: floor, dir: dir}
	for _, s := range o.series {
		for _, size := range s.sizes {
			if err := b.measure(ctx, s, size, o.save); err != nil {
				return err
			}
		}
	}
	return table(os.Stdout, b.figures)
}

// bench has the state that all measurements share.
type bench struct {
	cluster          *testbed.Cluster
	faults           *testbed.Faults
	ours, floor, dir string
	// made is the number of existing topics, acls that of the ACLs which no provider manages.
	made, acls int
	figures    []figure
}

// measure measures the combinations of a series for one number of topics. It saves the report after
// each one, because a full benchmark takes half an hour.
func (b *bench) measure(ctx context.Context, s series, size int, save func([]figure) error) error {
	if err := topics(ctx, b.cluster, b.made, size); err != nil {
		return err
	}
	b.made = max(b.made, size)
	subjects, err := subjectsOf(s.subjects)
	if err != nil {
		return err
	}
	for _, subject := range subjects {
		if subject.fixed && size != s.sizes[0] {
			continue
		}
		if b.acls < subject.otherACLs {
			if err := otherACLs(ctx, b.cluster, subject.otherACLs); err != nil {
				return err
			}
			b.acls = subject.otherACLs
		}
		for _, latency := range s.latencies {
			for _, parallelism := range s.parallelism {
				c := course{
					subject: subject, size: size, parallelism: parallelism, latency: latency, commands: s.commands,
					servers: b.cluster.BootstrapServers(), dir: b.dir,
				}
				found, err := c.measure(ctx, b.faults, b.ours, b.floor, s.runs)
				if err != nil {
					return err
				}
				b.figures = append(b.figures, found...)
				if err := save(b.figures); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// topics creates topics until there are the given number.
func topics(ctx context.Context, cluster *testbed.Cluster, from, to int) error {
	client, err := kgo.NewClient(kgo.SeedBrokers(cluster.BootstrapServers()...))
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
func deleteTopics(ctx context.Context, servers []string) error {
	client, err := kgo.NewClient(kgo.SeedBrokers(servers...))
	if err != nil {
		return err
	}
	defer client.Close()
	admin := kadm.NewClient(client)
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
	client, err := kgo.NewClient(kgo.SeedBrokers(cluster.BootstrapServers()...))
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
