// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/terraform-plugin-log/tflog"
	"golang.org/x/sync/errgroup"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
)

const (
	// Brokers show a write within milliseconds, some half a second late.
	firstPause = 4 * time.Millisecond
	lastPause  = 250 * time.Millisecond
	// patience is how often a broker may report that a topic does not exist although a write was
	// accepted. It may not know a new topic yet. After some seconds the topic must have been deleted.
	patience = 40
	// sourceTime is how long a broker may show a written value as inherited because it is late. After that,
	// the provider assumes that the platform reports this value as its default.
	sourceTime = 10 * time.Second
	// showTime is how long a broker may show other values than those of an accepted write.
	showTime = 30 * time.Second
)

// notShownError means that a broker responds, but without a write that the cluster has accepted.
type notShownError struct {
	broker int32
	wrong  []string
	// hasReset: the broker still shows a config that the write has reset.
	hasReset bool
}

func (e *notShownError) Error() string {
	return fmt.Sprintf("the write was accepted, but broker %d does not show it: %s", e.broker, strings.Join(e.wrong, "; "))
}

func isNotShown(err error) bool { return errors.As(err, new(*notShownError)) }

// awaitAllBrokers polls all live brokers until they report the change, so that the next plan is empty whichever
// broker answers. On Kafka 3.9 and 4.0 some are half a second late. It warns if a broker stops answering.
// asDefault are the keys whose written value a broker shows as inherited.
func (o *operation) awaitAllBrokers(ctx context.Context, change configset.Change) (asDefault []string, err error) {
	var brokers []int32
	if id, ok := o.Entity.BrokerID(); ok {
		brokers = []int32{id}
	} else {
		cluster, err := o.Run.Kafka.Cluster(ctx)
		if err != nil {
			return nil, err
		}
		brokers = cluster.BrokerIDs()
	}

	var mu sync.Mutex
	group, polling := errgroup.WithContext(ctx)
	for _, broker := range brokers {
		group.Go(func() error {
			keys, err := o.awaitShown(polling, broker, change)

			mu.Lock()
			defer mu.Unlock()
			asDefault = append(without(asDefault, keys), keys...)
			if errors.Is(err, kafkaapi.ErrBrokerUnavailable) {
				o.diags.AddWarning(fmt.Sprintf("Broker %d did not confirm the configs of %s", broker, o.Entity), explain(err, nil))
				return nil
			}
			return err
		})
	}
	err = group.Wait()
	return asDefault, err
}

// awaitShown waits until a broker shows the change. asDefault are the keys whose written value it shows as inherited.
func (o *operation) awaitShown(ctx context.Context, broker int32, change configset.Change) (asDefault []string, err error) {
	var wrong []string
	var hasReset bool
	missing, start := 0, time.Now()
	opts := kafkaapi.DescribeConfigsOptions{At: &broker, Keys: change.Keys()}
	waiting := fmt.Errorf("waiting for broker %d to show %s: %w", broker, o.Entity, context.DeadlineExceeded)

	err = poll.UntilAfterPause(ctx, firstPause, lastPause, func() (bool, error) {
		waited := time.Since(start)
		found := o.Run.Kafka.DescribeConfigs(ctx, []kafkaapi.Entity{o.Entity}, opts)[0]
		switch {
		case found.Err == nil:
			if waited >= sourceTime {
				asDefault = shownAsDefault(o.Entity, found.Configs, change.Set)
			}
			own, _ := ownConfigs(o.Entity, found.Configs, asDefault...)
			addEmptyLists(own, change.Set)
			wrong = configset.Verify(change, own, hiddenKeys(o.Config, o.State))
			hasReset = slices.ContainsFunc(change.Delete, func(key string) bool { _, isSet := own[key]; return isSet })
			return len(wrong) == 0 || waited >= showTime, nil
		case isMissing(found.Err) && missing < patience:
			missing++
		case ctx.Err() == nil:
			return false, found.Err
		case errors.Is(found.Err, context.DeadlineExceeded):
			waiting = found.Err // it says which request took so long
		}
		tflog.Debug(ctx, "waiting for a broker to show a write", map[string]any{"entity": o.Entity.String(), "broker": broker, "keys": len(wrong)})
		return false, nil
	})

	switch {
	case err != nil && !errors.Is(err, context.DeadlineExceeded):
		return nil, err
	case len(wrong) > 0:
		return nil, &notShownError{broker, wrong, hasReset}
	case err != nil:
		return nil, waiting
	default:
		return asDefault, nil
	}
}

// read returns the entity's configs from a new request.
func (o *operation) read(ctx context.Context, opts kafkaapi.DescribeConfigsOptions) kafkaapi.EntityConfigs {
	return o.Run.Kafka.ConfirmMissing(ctx, o.Run.Kafka.DescribeConfigs(ctx, []kafkaapi.Entity{o.Entity}, opts)[0], opts)
}

// awaitVisible returns the entity's configs. It waits for a topic that was made a moment ago and is not yet
// known to the brokers.
func (o *operation) awaitVisible(ctx context.Context, opts kafkaapi.DescribeConfigsOptions) (kafkaapi.EntityConfigs, error) {
	current := o.read(ctx, opts)
	if !isMissing(current.Err) {
		return current, current.Err
	}
	// The controller, which validates, knows for certain. To reset a key that is not set changes
	// nothing, and this is not even done.
	probe := []kafkaapi.Alteration{{Entity: o.Entity, Delete: kafkaapi.ThrottledReplicasKeys()}}
	if o.Run.Kafka.AlterConfigs(ctx, probe, true)[0].Err != nil {
		return current, current.Err
	}
	err := poll.Until(ctx, firstPause, lastPause, func() (bool, error) {
		current = o.read(ctx, opts)
		if isMissing(current.Err) {
			return false, nil
		}
		return current.Err == nil, current.Err
	})
	if errors.Is(err, context.DeadlineExceeded) {
		err = fmt.Errorf("waiting for a broker to show %s, which the controller knows: %w", o.Entity, context.DeadlineExceeded)
	}
	return current, err
}
