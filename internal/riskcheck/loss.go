// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// judgeLoss reads the facts that a loss needs, and returns its findings.
func judgeLoss(ctx context.Context, f *Facts, loss risk.Loss) []risk.Finding {
	if loss.NeedsState() {
		loss.State = stateIn(ctx, f, loss.Topic)
	}

	var records risk.Records
	if loss.NeedsRecords() {
		records = f.Records(ctx, loss.Topic, loss.Partitions()...)
	}

	// Each step is needed only if the facts so far leave records in danger.
	for _, add := range []func(context.Context, risk.Loss, *risk.Records){
		f.addKeptSoon, f.addKept, f.addSizes, f.addGroups, f.addMarkers, f.addRecent,
	} {
		if records.NotRead == "" && loss.DeletesSoon(records) {
			add(ctx, loss, &records)
		}
	}
	return loss.Findings(records)
}

// addKeptSoon comes before addKept. If the records stay for some time, they stay now, and need no second request.
func (f *Facts) addKeptSoon(ctx context.Context, loss risk.Loss, records *risk.Records) {
	soon, _ := loss.MaxAgeSoon()
	if soon <= 0 {
		return
	}

	kept := f.offsets().NewerThan(ctx, loss.Topic, soon, loss.Partitions()...)
	records.NotRead = notRead(kept.Err)
	maxAge, _ := loss.MaxAge()
	for i, p := range records.Partitions {
		records.Partitions[i].KeptSoon = kept.First[p.ID]
		if soon <= maxAge {
			records.Partitions[i].Kept = kept.First[p.ID]
		}
	}
}

func (f *Facts) addKept(ctx context.Context, loss risk.Loss, records *risk.Records) {
	maxAge, ok := loss.MaxAge()
	if !ok {
		return
	}

	kept := f.offsets().NewerThan(ctx, loss.Topic, maxAge, loss.Partitions()...)
	records.NotRead = notRead(kept.Err)
	for i, p := range records.Partitions {
		records.Partitions[i].Kept = kept.First[p.ID]
	}
}

func (f *Facts) addSizes(ctx context.Context, loss risk.Loss, records *risk.Records) {
	sizes, reason := f.sizesFor(ctx, loss)
	for i, p := range records.Partitions {
		if size, known := sizes[p.ID]; known {
			records.Partitions[i].Bytes = size
		} else if loss.NeedsSizes() {
			records.NotRead = reason
		}
	}

	// This is no step of its own, because local sizes alone would make a tiered topic look safe.
	f.addLocal(ctx, loss, records)
}

// sizesFor returns the bytes of the partitions, and why some are missing. For a move, only their leaders are asked, so
// that another broker which hangs costs no time.
func (f *Facts) sizesFor(ctx context.Context, loss risk.Loss) (sizes map[int32]int64, reason string) {
	only := loss.Partitions()
	if len(only) == 0 {
		all, err := f.PartitionSizes(ctx)
		return all[loss.Topic], notRead(err)
	}

	logs, sizes := f.Logs(ctx, []string{loss.Topic}, only...)[loss.Topic], map[int32]int64{}
	for _, log := range logs.Partitions {
		sizes[log.Partition] = log.Bytes
	}
	return sizes, logs.NotRead
}

// addLocal adds the part of the records that is only in tiered storage. After an error, all records may be there.
func (f *Facts) addLocal(ctx context.Context, loss risk.Loss, records *risk.Records) {
	if !loss.MayBeTiered() {
		return
	}

	local := f.offsets().Local(ctx, loss.Topic, loss.Partitions()...)
	if errors.Is(local.Err, kafkaapi.ErrUnsupported) && !loss.IsTiered() {
		return // this Kafka is older than tiered storage
	}

	for i, p := range records.Partitions {
		if first, known := local.First[p.ID]; known {
			records.Partitions[i].Local = first
		}
	}

	// A follower can have many more local bytes than the leader, whose offsets these are.
	var logs risk.Logs
	if records.HasRemote() {
		logs = f.Logs(ctx, []string{loss.Topic}, loss.Partitions()...)[loss.Topic]
	}
	if loss.NeedsSizes() {
		records.NotRead = cmp.Or(records.NotRead, logs.NotRead)
	}
	*records = records.WithTieredSizes(logs.Partitions)
}

func (f *Facts) addGroups(ctx context.Context, loss risk.Loss, records *risk.Records) {
	groups, reason := f.GroupsOf(ctx, loss.Topic)
	records.GroupsNotRead = reason

	for _, g := range groups {
		_, reads := g.Reads[loss.Topic]
		records.Groups = append(records.Groups, risk.Group{
			Name:            g.Name,
			Members:         g.Members,
			Committed:       g.Committed[loss.Topic],
			ReadsOthers:     g.Members > 0 && len(g.Reads) > 0 && !reads && !g.ReadsUnknown,
			PicksPartitions: onlyStoresOffsets(g),
		})
	}
}

func (f *Facts) addMarkers(ctx context.Context, loss risk.Loss, records *risk.Records) {
	ids := loss.MayEndWithMarker(*records)
	if len(ids) == 0 {
		return
	}

	found := f.markers.Of(selectionOf(loss.Topic, ids)).Value(func() markers {
		topic := f.kafka.DescribeTopics(ctx, []string{loss.Topic})[0]
		asked := slices.DeleteFunc(slices.Clone(topic.Partitions), func(p kafkaapi.PartitionDescription) bool {
			return !slices.Contains(ids, p.Partition)
		})
		ends, err := f.kafka.EndsWithMarker(ctx, loss.Topic, asked)
		return markers{ends, cmp.Or(err, topic.Err)}
	})

	records.MarkersNotRead = found.err != nil
	for i, p := range records.Partitions {
		records.Partitions[i].EndsWithMarker = found.ends[p.ID]
	}
}

// markers says which partitions end with the marker of a transaction.
type markers struct {
	ends map[int32]bool
	err  error
}

// addRecent ignores an error, after which no group counts as keeping up.
func (f *Facts) addRecent(ctx context.Context, loss risk.Loss, records *risk.Records) {
	if !loss.NeedsRecent(*records) {
		return
	}

	recent := f.offsets().NewerThan(ctx, loss.Topic, risk.CommitDelay.Milliseconds(), loss.Partitions()...)
	for i, p := range records.Partitions {
		if first, known := recent.First[p.ID]; known {
			records.Partitions[i].Recent = first
		}
	}
}
