// SPDX-License-Identifier: MPL-2.0

package configs_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sync/errgroup"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const (
	// peerID is the broker that gets no broker configs and never stops. It is also the controller.
	peerID = 1
	// metadataTopic is the name of a broker's copy of the metadata.
	metadataTopic = "__cluster_metadata"

	// Each batch of the stock gets an entry in the index, because it is larger than index.interval.bytes.
	stockBatches, stockBatchBytes = 1500, 4200

	// coldPatience is the patience with a JVM that has just started.
	coldPatience = 90 * time.Second
	startTimeout = 5 * time.Minute
)

// subject is a broker that gets the values. One goroutine uses it at a time.
type subject struct {
	t       *testing.T
	cluster *testbed.Cluster
	id      int32
	address string
	dataDir string
	// addresses replaces the placeholders in values.
	addresses *strings.Replacer

	client, peer, controller *kgo.Client

	// stock is a compacted topic with a large active segment, which the subject leads.
	stock string
	// serial makes the names of topics unique.
	serial int
	// patience is the time for one step of a probe. It follows the duration of the last good trial, and thus the load
	// of the machine.
	patience time.Duration
}

func newSubject(t *testing.T, cluster *testbed.Cluster, broker testbed.Broker) *subject {
	t.Helper()
	open := func(address string) *kgo.Client {
		client, err := connect(address)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(client.Close)
		return client
	}
	config := func(client *kgo.Client, id int, key string) string {
		configs, err := describe(t.Context(), client, entity{kmsg.ConfigResourceTypeBroker, strconv.Itoa(id)})
		for _, c := range configs {
			if c.Name == key {
				return *c.Value
			}
		}
		t.Fatalf("Broker %d shows no %s: %v", id, key, err)
		return ""
	}

	s := &subject{t: t, cluster: cluster, id: int32(broker.ID), address: broker.Address, patience: coldPatience}
	s.client, s.peer = open(broker.Address), open(cluster.Brokers()[0].Address)
	s.controller = open(configset.ByListener(config(s.peer, peerID, "listeners"))["CONTROLLER"])
	s.dataDir = config(s.client, broker.ID, "log.dirs")

	_, port, _ := net.SplitHostPort(broker.Address)
	s.addresses = strings.NewReplacer(
		"{internal}", configset.ByListener(config(s.client, broker.ID, "listeners"))["INTERNAL"],
		"{port}", port,
		"{busy}", cluster.Brokers()[0].Address,
	)
	return s
}

func (s *subject) entity(ofTopic bool) entity {
	if ofTopic {
		return entity{kmsg.ConfigResourceTypeTopic, s.stock}
	}
	return entity{kmsg.ConfigResourceTypeBroker, fmt.Sprint(s.id)}
}

var stockConfigs = map[string]*string{"cleanup.policy": new("compact")}

// configsOf returns the configs that set a batch, and those that take it back.
func (s *subject) configsOf(batch []value) (set, reset map[string]*string) {
	set, reset = map[string]*string{}, map[string]*string{}
	for _, v := range batch {
		set[v.key], reset[v.key] = new(s.addresses.Replace(v.text)), stockConfigs[v.key]
	}
	return set, reset
}

// validate returns whether Kafka accepts a value.
func (s *subject) validate(ctx context.Context, v value) (stage, error) {
	set, _ := s.configsOf([]value{v})
	request := alteration(s.entity(v.ofTopic), set)
	request.ValidateOnly = true

	err := alter(ctx, s.client, request)
	if isRejection(err) {
		return rejected, nil
	}
	return accepted, err
}

// try returns the first harm that a batch does, or an empty text. It leaves a working broker without the batch.
func (s *subject) try(ctx context.Context, batch []value, withRestart bool) (string, error) {
	if withRestart {
		if err := s.fillStock(ctx); err != nil {
			return "", err
		}
	}
	if err := os.Truncate(s.logFile(), 0); err != nil {
		return "", err
	}

	began := time.Now()
	harm := s.expose(ctx, batch, withRestart)
	if harm == nil {
		s.t.Logf("Broker %d, %d values from %s, %.0f s: no harm", s.id, len(batch), batch[0], time.Since(began).Seconds())
		return "", nil
	}

	s.t.Logf("Broker %d, %d values from %s, %.0f s: %v", s.id, len(batch), batch[0], time.Since(began).Seconds(), harm)
	if err := s.repair(ctx, batch); err != nil {
		return "", fmt.Errorf("repair broker %d after %v: %w", s.id, batch, err)
	}
	return harm.Error(), nil
}

// expose sets a batch, probes the broker and takes the batch back. Its error is the harm.
func (s *subject) expose(ctx context.Context, batch []value, withRestart bool) error {
	target := s.entity(batch[0].ofTopic)
	set, reset := s.configsOf(batch)
	if err := s.set(ctx, target, set); err != nil {
		return err
	}

	if withRestart {
		if err := s.restart(ctx); err != nil {
			return err
		}
	}

	began := time.Now()
	if !batch[0].ofTopic {
		set = nil
	}
	if err := s.probe(ctx, set); err != nil {
		return err
	}

	err := s.alterAsUser(ctx, "taking the value back", target, reset)
	if isRejection(err) { // the plan of that change shows it, so it is no hidden harm
		return s.repair(ctx, batch)
	}
	if err == nil {
		err = s.removeTopics(ctx)
	}
	if err == nil {
		s.adaptPatience(began)
	}
	return err
}

// set restarts a broker that rejects values which were valid. Kafka 4.4 still validates against a listener that an
// earlier trial has removed.
func (s *subject) set(ctx context.Context, target entity, configs map[string]*string) error {
	err := s.alterAsUser(ctx, "setting the value", target, configs)
	if !isRejection(err) {
		return err
	}

	if err := s.restart(ctx); err != nil {
		return err
	}
	return s.alterAsUser(ctx, "setting the value", target, configs)
}

func (s *subject) adaptPatience(began time.Time) {
	s.patience = min(10*time.Second+3*time.Since(began), coldPatience)
}

// alterAsUser changes configs over a new connection to the broker, like Terraform.
func (s *subject) alterAsUser(ctx context.Context, what string, target entity, configs map[string]*string) error {
	client, err := connect(s.address)
	if err != nil {
		return err
	}
	defer client.Close()

	return s.await(ctx, what, func(ctx context.Context) error { return alter(ctx, client, alteration(target, configs)) })
}

// await repeats an attempt until it works. It gives up if Kafka rejects it, logs an error, or exits.
func (s *subject) await(ctx context.Context, what string, attempt func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, s.patience)
	defer cancel()

	var last error
	err := poll.Until(ctx, 30*time.Millisecond, 300*time.Millisecond, func() (bool, error) {
		last = attempt(ctx)
		switch {
		case last == nil || isRejection(last):
			return true, last
		case s.hasExited():
			return false, errors.Join(errors.New("the broker exits"), s.loggedError())
		default:
			return false, s.loggedError()
		}
	})

	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return fmt.Errorf("%s times out: %w", what, last)
	default:
		return fmt.Errorf("%s fails: %w", what, err)
	}
}

func (s *subject) hasExited() bool { return s.cluster.Brokers()[s.id-1].Pid == 0 }

func (s *subject) logFile() string { return filepath.Join(s.cluster.LogDir(int(s.id)), "server.log") }

var (
	// errorLine matches an error with the beginning of its stack trace.
	errorLine = regexp.MustCompile(`(?:\] (?:ERROR|FATAL) |Unexpected exception thrown when cleaning).*(?:\n[^\[].*){0,12}`)
	// javaFrame matches the lines of a stack trace that are not in Kafka.
	javaFrame = regexp.MustCompile(`\sat java\.base/\S+`)
	// ordinaryError matches errors of a healthy broker, whose topics come and go while it fetches them.
	ordinaryError = regexp.MustCompile(`UnknownTopic|NotLeaderOrFollower|InconsistentTopicId`)
)

// loggedError returns the first error in the broker's log since the trial began.
func (s *subject) loggedError() error {
	log, err := os.ReadFile(s.logFile())
	if err != nil {
		return err
	}
	for _, found := range errorLine.FindAll(log, 20) {
		if !ordinaryError.Match(found) {
			words := strings.Fields(javaFrame.ReplaceAllString(strings.TrimPrefix(string(found), "]"), ""))
			return fmt.Errorf("it logs %.700s", strings.Join(words, " "))
		}
	}
	return nil
}

// errNoStart is the harm of a value with which a broker exits at its start.
var errNoStart = errors.New("no start")

// restart stops the broker when it has the present configs in a snapshot, and starts it again.
func (s *subject) restart(ctx context.Context) error {
	s.patience = coldPatience
	if err := s.awaitSnapshot(ctx); err != nil {
		return err
	}

	stopping, cancel := context.WithTimeout(ctx, coldPatience)
	defer cancel()
	if err := s.cluster.Stop(stopping, int(s.id)); err != nil {
		return fmt.Errorf("the broker does not stop: %w", err)
	}
	return s.start(ctx)
}

// awaitSnapshot changes a topic until a snapshot shows that, because only a change makes a broker write one.
func (s *subject) awaitSnapshot(ctx context.Context) error {
	mark, changes := fmt.Sprint(time.Now().UnixMilli()), 0
	request := func() *kmsg.IncrementalAlterConfigsRequest {
		changes++
		return alteration(entity{kmsg.ConfigResourceTypeTopic, s.markTopic()}, map[string]*string{"retention.ms": new(fmt.Sprint(mark, changes))})
	}

	return poll.Until(ctx, 300*time.Millisecond, time.Second, func() (bool, error) {
		if changes > 100 {
			return false, errors.New("the broker writes no snapshot")
		}
		snapshots, _ := filepath.Glob(filepath.Join(s.dirOf(metadataTopic), "*.checkpoint")) // the pattern is valid
		if len(snapshots) > 0 {
			if newest, _ := os.ReadFile(snapshots[len(snapshots)-1]); bytes.Contains(newest, []byte(mark)) {
				return true, nil
			}
		}
		return false, alter(ctx, s.peer, request())
	})
}

func (s *subject) markTopic() string { return fmt.Sprintf("mark-%d", s.id) }

func (s *subject) start(ctx context.Context) error {
	s.patience = coldPatience
	if err := errors.Join(os.Truncate(s.logFile(), 0), s.cluster.Launch(int(s.id))); err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	return poll.Until(ctx, 300*time.Millisecond, 500*time.Millisecond, func() (bool, error) {
		if s.hasExited() {
			return false, errors.Join(errNoStart, s.loggedError())
		}
		log, err := os.ReadFile(s.logFile())
		return bytes.Contains(log, []byte("Kafka Server started")), err
	})
}

// repair takes a batch back at the controller. If the broker does not work then, it restarts without its copy of the
// metadata, which may still have the values.
func (s *subject) repair(ctx context.Context, batch []value) error {
	_, reset := s.configsOf(batch)
	if err := alter(ctx, s.controller, alteration(s.entity(batch[0].ofTopic), reset)); err != nil {
		return err
	}
	if !s.hasExited() && s.check(ctx) == nil {
		return nil
	}

	if !s.hasExited() {
		if err := s.cluster.Kill(ctx, int(s.id)); err != nil {
			return err
		}
	}
	if err := os.RemoveAll(s.dirOf(metadataTopic)); err != nil {
		return err
	}
	if err := s.start(ctx); err != nil {
		return err
	}
	return s.check(ctx)
}

// check returns an error unless the broker works. It ignores the errors that the broker has logged so far.
func (s *subject) check(ctx context.Context) error {
	err := os.Truncate(s.logFile(), 0)
	if err == nil {
		err = s.removeTopics(ctx)
	}
	if err == nil { // a replica that has failed stays so
		err = s.replaceStock(ctx)
	}
	if err == nil {
		err = os.Truncate(s.logFile(), 0)
	}
	if err != nil {
		return err
	}

	began := time.Now()
	if err := s.probe(ctx, nil); err != nil {
		return err
	}
	s.adaptPatience(began)
	return s.removeTopics(ctx)
}

// prepare creates the topics that outlive a trial, and checks that the probe passes without any value.
func (s *subject) prepare(ctx context.Context) error {
	if err := createTopic(ctx, s.peer, s.markTopic(), nil, []int32{peerID}); err != nil {
		return err
	}
	return s.check(ctx)
}

// replaceStock replaces the stock by an empty topic.
func (s *subject) replaceStock(ctx context.Context) error {
	if err := deleteTopics(ctx, s.peer, s.stock); err != nil {
		return err
	}

	s.serial++
	s.stock = fmt.Sprintf("stock-%d-%d", s.id, s.serial)
	if err := createTopic(ctx, s.peer, s.stock, stockConfigs, []int32{s.id, peerID}); err != nil {
		return err
	}
	return s.await(ctx, "a new topic", func(ctx context.Context) error { return produce(ctx, s.client, s.stock, 0, fullBatch, time.Now()) })
}

// fillStock gives the stock a large active segment, unless it has one.
func (s *subject) fillStock(ctx context.Context) error {
	if segments := s.segmentsOf(s.stock); len(segments) == 1 {
		if file, err := os.Stat(segments[0]); err == nil && file.Size() > stockBatches*stockBatchBytes {
			return nil
		}
	}
	if err := s.replaceStock(ctx); err != nil {
		return err
	}

	client, err := connect(s.address, kgo.RequiredAcks(kgo.LeaderAck()), kgo.DisableIdempotentWrite())
	if err != nil {
		return err
	}
	defer client.Close()

	var group errgroup.Group
	group.SetLimit(32)
	for i := range stockBatches {
		group.Go(func() error { return produce(ctx, client, s.stock, 0, records(i, 1, stockBatchBytes), time.Now()) })
	}
	return group.Wait()
}
