// SPDX-License-Identifier: MPL-2.0

package configs_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

var (
	// fullBatch has nearly the 16 KiB of a busy producer.
	fullBatch = records(0, 15, 1000)
	manyKeys  = batchesOfManyKeys()
)

// batchesOfManyKeys begins with the same keys twice, so compaction removes the first batch.
func batchesOfManyKeys() []kmsg.RecordBatch {
	batches := []kmsg.RecordBatch{compressed(records(0, 500, 8)), compressed(records(0, 500, 8))}
	for first := 500; first < 46_000; first += 2500 {
		batches = append(batches, compressed(records(first, 2500, 8)))
	}
	return batches
}

// probe checks that a broker does its work.
type probe struct {
	*subject
	// topicConfigs are those that are on trial.
	topicConfigs map[string]*string
	// fresh has connections that are subject to the configs on trial.
	fresh *kgo.Client
	// start is the first timestamp of its records. They took a moment to arrive, like those of a real producer.
	start time.Time
}

// probe returns the first thing that does not work.
func (s *subject) probe(ctx context.Context, topicConfigs map[string]*string) error {
	fresh, err := connect(s.address)
	if err != nil {
		return err
	}
	defer fresh.Close()

	p := probe{subject: s, topicConfigs: topicConfigs, fresh: fresh, start: time.Now().Add(-time.Second)}
	for _, step := range []func(context.Context) error{p.newTopics, p.oldTopic, p.producing, p.consuming, p.compaction} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return s.loggedError()
}

// newTopics also proves that the broker has applied the configs, because it applies metadata in order.
func (p probe) newTopics(ctx context.Context) error {
	p.serial++
	err := createTopic(ctx, p.peer, p.plainTopic(), p.topicConfigs, []int32{p.id, peerID}, []int32{peerID, p.id})
	if err != nil {
		return fmt.Errorf("a new topic: %w", err)
	}

	configs := map[string]*string{}
	maps.Copy(configs, p.topicConfigs)
	configs["cleanup.policy"], configs["segment.ms"] = new("compact"), new("100")
	if err := createTopic(ctx, p.peer, p.compactedTopic(), configs, []int32{p.id}); err != nil {
		return fmt.Errorf("a new topic: %w", err)
	}

	return p.await(ctx, "a new topic", func(context.Context) error {
		_, err := os.Stat(p.dirOf(p.compactedTopic()))
		return err
	})
}

func (p probe) oldTopic(ctx context.Context) error {
	return p.await(ctx, "producing to an old topic", func(ctx context.Context) error {
		if err := produce(ctx, p.fresh, p.stock, 0, fullBatch, p.start); err != nil {
			return errors.Join(err, electPreferred(ctx, p.peer, p.stock))
		}
		return nil
	})
}

// producing needs replication in both directions, because the leaders wait for their followers.
func (p probe) producing(ctx context.Context) error {
	const batches = 4
	for i := range batches {
		err := p.await(ctx, "producing", func(ctx context.Context) error {
			return produce(ctx, p.fresh, p.plainTopic(), 0, fullBatch, p.start.Add(time.Duration(i)*200*time.Millisecond))
		})
		if err != nil {
			return err
		}
	}
	if len(p.segmentsOf(p.plainTopic())) >= batches {
		return errors.New("each batch begins a new segment")
	}

	return p.await(ctx, "replication", func(ctx context.Context) error {
		return produce(ctx, p.peer, p.plainTopic(), 1, fullBatch, p.start)
	})
}

func (p probe) consuming(ctx context.Context) error {
	return p.await(ctx, "consuming", func(ctx context.Context) error {
		batch, err := firstBatch(ctx, p.fresh, p.plainTopic())
		if err == nil && batch.NumRecords != fullBatch.NumRecords {
			return fmt.Errorf("%d records in the first batch", batch.NumRecords)
		}
		return err
	})
}

// compaction needs a segment roll, which the later timestamp of the last batch causes.
func (p probe) compaction(ctx context.Context) error {
	send := func(batch kmsg.RecordBatch, at time.Time) error {
		return p.await(ctx, "producing compressed batches", func(ctx context.Context) error {
			return produce(ctx, p.fresh, p.compactedTopic(), 0, batch, at)
		})
	}
	for _, batch := range manyKeys {
		if err := send(batch, p.start); err != nil {
			return err
		}
	}
	if err := send(records(-1, 1, 8), p.start.Add(500*time.Millisecond)); err != nil {
		return err
	}

	return p.await(ctx, "compaction by the cleaner", func(ctx context.Context) error {
		batch, err := firstBatch(ctx, p.fresh, p.compactedTopic())
		if err == nil && batch.FirstOffset == 0 && batch.NumRecords == manyKeys[0].NumRecords {
			return errors.New("old values remain")
		}
		return err
	})
}

func (s *subject) plainTopic() string     { return fmt.Sprintf("probe-%d-%d-plain", s.id, s.serial) }
func (s *subject) compactedTopic() string { return fmt.Sprintf("probe-%d-%d-keys", s.id, s.serial) }

// dirOf returns the broker's directory of partition 0.
func (s *subject) dirOf(topic string) string { return filepath.Join(s.dataDir, topic+"-0") }

// segmentsOf returns the files of partition 0, oldest first.
func (s *subject) segmentsOf(topic string) []string {
	files, _ := filepath.Glob(filepath.Join(s.dirOf(topic), "*.log")) // the pattern is valid
	return files
}

// removeTopics deletes the topics of the last probe. It also proves that the broker still applies metadata.
func (s *subject) removeTopics(ctx context.Context) error {
	if err := deleteTopics(ctx, s.peer, s.plainTopic(), s.compactedTopic()); err != nil {
		return err
	}
	return s.await(ctx, "deleting a topic", func(context.Context) error {
		if len(s.segmentsOf(s.plainTopic()))+len(s.segmentsOf(s.compactedTopic())) > 0 {
			return errors.New("the broker keeps its files")
		}
		return nil
	})
}
