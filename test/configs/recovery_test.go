// SPDX-License-Identifier: MPL-2.0

package configs_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"testing"
)

// Messages say that a broker does not start with these values. The sweep does not show that for all, because it ends
// with the first harm.
func TestRecoveryOfABrokerThatDoesNotStart(t *testing.T) {
	t.Parallel()
	_, subjects := startSubjects(t, 1)

	for _, v := range []value{
		{true, "segment.index.bytes", "10485"},
		{false, "log.index.size.max.bytes", "10485"},
		{false, "log.cleaner.dedupe.buffer.size", "2147483648"},
		{false, "log.flush.interval.ms", "-1"},
		{false, "max.connections.per.ip.overrides", "missing.invalid:100"},
		{false, "listeners", "INTERNAL://{internal},EXTERNAL://missing.invalid:{port}"},
	} {
		if !v.ofTopic && startsBeforeItsConfigs(t) {
			continue
		}
		if err := subjects[0].breakAndRecover(t.Context(), v); err != nil {
			t.Fatalf("%s: %v", v, err)
		}
	}
}

func (s *subject) breakAndRecover(ctx context.Context, v value) error {
	if err := s.fillStock(ctx); err != nil {
		return err
	}
	set, reset := s.configsOf([]value{v})
	if err := s.alterAsUser(ctx, "setting the value", s.entity(v.ofTopic), set); err != nil {
		return err
	}
	if err := s.restart(ctx); !errors.Is(err, errNoStart) {
		return errors.Join(errors.New("the broker does not exit at its start"), err)
	}

	// These are the steps of the guide to troubleshooting.
	var err error
	if v.ofTopic {
		err = errors.Join(alter(ctx, s.peer, alteration(s.entity(true), reset)), s.start(ctx))
	} else if err = errors.Join(os.RemoveAll(s.dirOf(metadataTopic)), s.start(ctx)); err == nil {
		err = s.alterAsUser(ctx, "taking the value back", s.entity(false), reset)
	}
	if err != nil {
		return err
	}

	if err := s.restart(ctx); err != nil {
		return fmt.Errorf("the next restart: %w", err)
	}
	return s.probe(ctx, nil)
}
