// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// judgeLoss reads the facts that a loss needs, and returns its findings.
func judgeLoss(ctx context.Context, f *Facts, loss risk.Loss) []risk.Finding {
	findings := judgeRecords(ctx, f, loss)
	for _, part := range loss.ResetsApart() {
		for _, found := range judgeRecords(ctx, f, part) {
			if found.Risk == risk.Overwrite && !slices.ContainsFunc(findings, func(known risk.Finding) bool { return known.ID() == found.ID() }) {
				findings = append(findings, found)
			}
		}
	}
	return findings
}

func judgeRecords(ctx context.Context, f *Facts, loss risk.Loss) []risk.Finding {
	loss.InApply = f.settings.IsApply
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
		if !records.NotRead.IsSet() && loss.DeletesSoon(records) {
			add(ctx, loss, &records)
		}
	}
	return loss.Findings(records)
}

// addKeptSoon comes before addKept. If the records stay for some time, they stay now, and need no second request.
func (f *Facts) addKeptSoon(ctx context.Context, loss risk.Loss, records *risk.Records) {
	ageOf := func(l risk.Loss) (int64, bool) {
		soon, _ := l.MaxAgeSoon()
		return soon, soon > 0
	}

	for i, first := range f.firstNewer(ctx, loss, records, ageOf) {
		p := &records.Partitions[i]
		soon, _ := loss.At(*p).MaxAgeSoon()
		maxAge, _ := loss.At(*p).MaxAge()
		if p.KeptSoon = first; soon <= maxAge {
			p.Kept = first
		}
	}
}

func (f *Facts) addKept(ctx context.Context, loss risk.Loss, records *risk.Records) {
	for i, first := range f.firstNewer(ctx, loss, records, risk.Loss.MaxAge) {
		records.Partitions[i].Kept = first
	}
}

// firstNewer returns the first offsets that are at most so old, by the index of their partition. Each partition has the
// age of its own brokers, or none. An error sets records.NotRead.
func (f *Facts) firstNewer(ctx context.Context, loss risk.Loss, records *risk.Records, ageOf func(risk.Loss) (int64, bool)) map[int]int64 {
	indexes, ids := map[int64][]int{}, map[int64][]int32{}
	for i, p := range records.Partitions {
		if age, ok := ageOf(loss.At(p)); ok {
			indexes[age], ids[age] = append(indexes[age], i), append(ids[age], p.ID)
		}
	}

	first := map[int]int64{}
	for _, age := range slices.Sorted(maps.Keys(ids)) {
		only := ids[age]
		if len(ids) == 1 {
			only = loss.Partitions() // the reading of a whole topic can be prefetched
		}

		kept := f.offsets().NewerThan(ctx, loss.Topic, age, only...)
		for _, i := range indexes[age] {
			first[i] = kept.First[records.Partitions[i].ID]
		}
		if records.NotRead = notRead(kept.Err); kept.Err != nil {
			break
		}
	}
	return first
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
func (f *Facts) sizesFor(ctx context.Context, loss risk.Loss) (sizes map[int32]int64, reason risk.Reason) {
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

	// A plan reads the groups once, and can reach this topic minutes later.
	since := f.groups(ctx).readAt.Add(-risk.CommitDelay)
	recent := f.offsets().Since(ctx, loss.Topic, since, loss.Partitions()...)
	for i, p := range records.Partitions {
		if first, known := recent.First[p.ID]; known {
			records.Partitions[i].Recent = first
		}
	}
}
