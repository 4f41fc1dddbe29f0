// SPDX-License-Identifier: MPL-2.0

package main

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// run measures the tables. It writes each one at once, so that an interrupt loses little.
func run(ctx context.Context, o options) (err error) {
	b := bench{beside: o.beside}
	defer b.close()
	if b.dir, err = os.MkdirTemp("", "kafka-bench-"); err != nil {
		return err
	}

	for _, t := range o.tables {
		parts, err := b.partsOf(ctx, t)
		if err != nil {
			return err
		}

		for _, name := range slices.Sorted(maps.Keys(parts)) {
			fmt.Print(parts[name])
			if !o.write {
				continue
			}
			if err := writePart(".", name, parts[name]); err != nil {
				return err
			}
		}
	}
	return nil
}

// partsOf measures a table, and returns the texts for the pages by the names of their markers.
func (b *bench) partsOf(ctx context.Context, t table) (map[string]string, error) {
	if measure := plannerTables[t.name]; measure != nil {
		text, err := measure()
		return map[string]string{t.name: text}, err
	}

	figures, err := b.figuresOf(ctx, t.series)
	if err != nil {
		return nil, err
	}

	if b.beside != "" {
		return map[string]string{t.name: withOtherBuild(figures) + conditions()}, nil
	}

	parts := map[string]string{t.name: t.format(figures) + conditions()}
	if t.name == guideTableName {
		parts[headlineName] = headline(figures)
	}
	return parts, nil
}

// figuresOf measures all combinations of each series.
func (b *bench) figuresOf(ctx context.Context, all []series) (figures []figure, _ error) {
	courses, err := coursesOf(all, b.dir)
	if err != nil {
		return nil, err
	}
	if b.ours == "" {
		if b.ours, b.floor, err = build(ctx, b.dir); err != nil {
			return nil, err
		}
	}

	for _, c := range courses {
		fmt.Fprintf(os.Stderr, "%s: %s\n", time.Now().Format(time.TimeOnly), c.title())
		measured, err := b.measure(ctx, c)
		if err != nil {
			return nil, err
		}

		for _, f := range measured {
			fmt.Fprintf(os.Stderr, "  %-22s %6.2f s, CPU %.2f s, of which the provider %.2f s\n",
				f.command, f.ours.Seconds, f.ours.CPUSeconds, f.ours.Provider.CPUSeconds)
		}
		figures = append(figures, measured...)
	}
	return figures, nil
}

// coursesOf returns all combinations of each series.
func coursesOf(all []series, dir string) (courses []course, _ error) {
	for _, s := range all {
		subjects, err := subjectsOf(s.subjects)
		if err != nil {
			return nil, err
		}
		for _, size := range s.sizes {
			for _, subject := range subjects {
				if !subject.fixed || size == s.sizes[0] {
					courses = append(courses, course{series: s, subject: subject, size: size, dir: dir}.variants()...)
				}
			}
		}
	}
	return courses, nil
}

// variants returns the course with each latency and parallelism of its series.
func (c course) variants() (all []course) {
	for _, c.latency = range c.series.latencies {
		for _, c.parallelism = range c.series.parallelism {
			all = append(all, c)
		}
	}
	return all
}

// bench has the state that all measurements share.
type bench struct {
	// cluster is nil until a course needs real brokers.
	cluster          *testbed.Cluster
	ours, floor, dir string
	// beside is the build that replaces the floor, or empty.
	beside string
	// made is the number of existing topics, acls that of the ACLs which no provider manages.
	made, acls int
}

func (b *bench) close() {
	if b.cluster != nil {
		_ = b.cluster.Close()
	}
	_ = os.RemoveAll(b.dir)
}

// baseline returns the provider that a subject is compared with, or "".
func (b *bench) baseline(s subject) string {
	if b.beside == "" && s.hasFloor() {
		return b.floor
	}
	return b.beside
}

// measure measures a course on the cluster that it needs.
func (b *bench) measure(ctx context.Context, c course) ([]figure, error) {
	if c.subject.fakeBrokers > 0 || c.subject.simulated || c.subject.activeGroups > 0 {
		fake, err := c.startFake(ctx)
		if err != nil {
			return nil, err
		}
		defer fake.Close()

		c.servers = fake.ListenAddrs()[:3]
		return c.measure(ctx, b.ours, b.baseline(c.subject))
	}

	if err := b.prepare(ctx, c); err != nil {
		return nil, err
	}
	loginServers, err := b.cluster.ListenerServers(loginListener.Name)
	if err != nil {
		return nil, err
	}
	c.servers, c.loginServers = b.cluster.BootstrapServers(), loginServers
	return c.measure(ctx, b.ours, b.baseline(c.subject))
}

// prepare starts the real brokers, fills them, and sets their latency.
func (b *bench) prepare(ctx context.Context, c course) (err error) {
	if b.cluster == nil {
		options := testbed.Options{Proxied: true, Authorizer: true, Listeners: []testbed.Listener{loginListener}}
		if b.cluster, err = testbed.Start(ctx, options); err != nil {
			return err
		}
	}
	faults, err := b.cluster.Faults()
	if err != nil {
		return err
	}

	if err := faults.Latency(0); err != nil { //nolint:contextcheck // sets an option of the proxy
		return err
	}
	if err := b.fill(ctx, c); err != nil {
		return err
	}
	return faults.Latency(c.latency) //nolint:contextcheck // sets an option of the proxy
}

// fill creates the objects that a course needs and does not manage.
func (b *bench) fill(ctx context.Context, c course) error {
	if c.subject.needsTopics && b.made < c.size {
		if err := topics(ctx, b.cluster, b.made, c.size); err != nil {
			return err
		}
		b.made = c.size
	}
	if b.acls < c.subject.otherACLs {
		if err := otherACLs(ctx, b.cluster, c.subject.otherACLs); err != nil {
			return err
		}
		b.acls = c.subject.otherACLs
	}
	if c.subject.logsIn {
		if err := grantUsers(ctx, b.cluster); err != nil {
			return err
		}
	}
	if c.subject.groups == 0 {
		return nil
	}

	if err := oldRecords(ctx, b.cluster, c.size); err != nil {
		return err
	}
	return groups(ctx, b.cluster, c.size, c.size*c.subject.groups)
}
