// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

// scramIterations is the minimum of Kafka, because each connection of a test hashes a password.
const scramIterations = 4096

// addScramUsers creates the SCRAM users and waits until every broker accepts the last one.
func (c *Cluster) addScramUsers(ctx context.Context) error {
	users, mechanisms := c.options.scramUsers()
	if len(users) == 0 {
		return nil
	}
	if err := c.upsertScramUsers(ctx, users, mechanisms); err != nil {
		return err
	}
	return c.waitScram(ctx, slices.Max(slices.Collect(maps.Keys(users))), mechanisms[len(mechanisms)-1])
}

// addKeptScramUser creates the credentials of [Options.KeepsScram], unless the cluster does not need or support them.
func (c *Cluster) addKeptScramUser(ctx context.Context) error {
	major, minor, _ := parseVersion(c.options.Version)
	if !c.options.KeepsScram || c.options.Mode == ZooKeeper || major == 3 && minor < 5 {
		return nil
	}
	return c.upsertScramUsers(ctx, map[string]string{"testbed-kept": rand.Text()}, []string{ScramSHA256, ScramSHA512})
}

// upsertScramUsers gives each user a credential of each mechanism. users has the passwords by name.
func (c *Cluster) upsertScramUsers(ctx context.Context, users map[string]string, mechanisms []string) error {
	client, err := c.NewClient()
	if err != nil {
		return err
	}
	defer client.Close()
	names := slices.Sorted(maps.Keys(users))
	for _, mechanism := range mechanisms { // one request each, because Kafka rejects requests with duplicate users
		var upserts []kadm.UpsertSCRAM
		for _, name := range names {
			upserts = append(upserts, kadm.UpsertSCRAM{User: name, Password: users[name], Iterations: scramIterations, Mechanism: scramMechanism(mechanism)})
		}
		altered, err := kadm.NewClient(client).AlterUserSCRAMs(ctx, nil, upserts)
		if err == nil {
			err = altered.Error()
		}
		if err != nil {
			return fmt.Errorf("make the users of %s: %w", mechanism, err)
		}
	}
	return nil
}

func scramMechanism(name string) kadm.ScramMechanism {
	if name == ScramSHA512 {
		return kadm.ScramSha512
	}
	return kadm.ScramSha256
}

// waitScram waits until a user can log in to every broker, because brokers learn about new users at
// different times.
func (c *Cluster) waitScram(ctx context.Context, user, mechanism string) error {
	i := slices.IndexFunc(c.options.Listeners, func(l Listener) bool {
		return l.SASL != nil && l.SASL.Users[user] != "" && slices.Contains(l.SASL.Mechanisms, mechanism)
	})
	if i < 0 {
		return nil
	}
	listener := c.options.Listeners[i]
	auth := scram.Auth{User: user, Pass: listener.SASL.Users[user]}
	login := auth.AsSha256Mechanism()
	if mechanism == ScramSHA512 {
		login = auth.AsSha512Mechanism()
	}
	options := []kgo.Opt{kgo.SASL(login), kgo.RequestRetries(0)}
	if listener.Protocol == "SASL_SSL" {
		// Skip the verification, because only the user is checked here.
		options = append(options, kgo.DialTLSConfig(&tls.Config{InsecureSkipVerify: true}))
	}
	for _, n := range c.nodes {
		if !n.isBroker {
			continue
		}
		at := kgo.SeedBrokers(fmt.Sprintf("%s:%d", loopback, n.listeners[i]))
		if err := waitPing(ctx, append(slices.Clone(options), at)); err != nil {
			return fmt.Errorf("broker %d does not let user %s in: %w", n.id, user, err)
		}
	}
	return nil
}

func waitPing(ctx context.Context, options []kgo.Opt) error {
	return poll(ctx, func() error {
		client, err := kgo.NewClient(options...)
		if err != nil {
			return err
		}
		defer client.Close()
		return client.Ping(ctx)
	})
}
