// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"errors"
	"fmt"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// Records returns the first and last offsets of a topic, or of only some partitions. One that does not exist has no records.
func (f *Facts) Records(ctx context.Context, topic string, only ...int32) risk.Records {
	found := f.offsets().All(ctx, topic, only...)
	if errors.Is(found.Err, kafkaapi.ErrUnknownTopic) && len(found.Partitions) == 0 {
		return risk.Records{}
	}

	records := risk.Records{Internal: found.Internal, NotRead: notRead(found.Err)}
	for _, p := range found.Partitions {
		records.Partitions = append(records.Partitions, risk.Partition{
			ID:       p.Partition,
			Replicas: p.Replicas,
			Offline:  p.Leader < 0,
			Start:    found.First[p.Partition],
			End:      found.End[p.Partition],
			Kept:     -1,
			KeptSoon: -1,
			Recent:   -1,
			Local:    -1,
			Bytes:    -1,
		})
	}
	return records
}

// notRead returns why a fact is missing and what to do, empty without an error.
func notRead(err error) risk.Reason {
	switch broker, isSilent := kafkaapi.SilentBroker(err); {
	case err == nil:
		return risk.Reason{}
	case isSilent:
		return ReasonOf(err, diagnostics.Reason(err, nil)+" "+silenceRemedy(broker))
	case errors.Is(err, kafkaapi.ErrNoLeader):
		return ReasonOf(err, diagnostics.Explain(err, "Start the brokers that are down, and plan again."))
	case errors.Is(err, kafkaapi.ErrUnsupported):
		return ReasonOf(err, diagnostics.Explain(err, "Check it with the tools of your platform."))
	default:
		return ReasonOf(err, diagnostics.Explain(err, ""))
	}
}

// ReasonOf returns the reason for a fact that is missing after an error. text explains the error.
func ReasonOf(err error, text string) risk.Reason {
	return risk.Reason{Text: text, IsDenied: errors.Is(err, kafkaapi.ErrNotAuthorized)}
}

func (f *Facts) offsets() offsetReader {
	return f.offsetReader.Value(func() offsetReader {
		if f.apply != nil {
			return &keptOffsets{reader: f.kafka.NewOffsetReader()}
		}
		return f.kafka.NewOffsetReader()
	})
}

// partitionSizes has the results of PartitionSizes.
type partitionSizes struct {
	sizes map[string]map[int32]int64
	err   error
}

// PartitionSizes returns the bytes of the largest replica by topic and partition. With an error, it returns those
// of the brokers that answered.
func (f *Facts) PartitionSizes(ctx context.Context) (map[string]map[int32]int64, error) {
	found := f.sizes.Value(func() partitionSizes {
		cluster, err := f.kafka.Cluster(ctx)
		brokers := f.kafka.DescribeAllReplicas(ctx, cluster.BrokerIDs())
		for _, broker := range brokers {
			if broker.Err != nil {
				err = fmt.Errorf("sizes of partitions: %w", broker.Err)
			}
		}

		var sizes map[string]map[int32]int64
		for at, size := range kafkaapi.SizesOf(brokers) {
			sizes = kafkaapi.SetPartition(sizes, at.Topic, at.Partition, max(size, sizes[at.Topic][at.Partition]))
		}
		return partitionSizes{sizes, err}
	})
	return found.sizes, found.err
}
