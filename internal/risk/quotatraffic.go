// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

const (
	// A quota that is lowered by more than steepCut gets a note, if nothing shows the traffic of its clients.
	steepCut = 10
	// quotaWindow is the time over which brokers average the rate of a client by default.
	quotaWindow = 11 * time.Second
)

// Writers has the topics that ACLs let the users of a quota write. Kafka does not say which principal a producer has,
// and a quota counts the bytes of requests and not those on the disk. So their traffic proves no harm.
type Writers struct {
	// Topics has the topics by the name of a user, and Writes has them by their own names, with sizes.
	Topics map[string][]string
	Writes map[string]Writes
	// Recompressed has the topics with recent records for which Recompresses holds.
	Recompressed []string
	// NotRead says why topics may be missing, with the remedy.
	NotRead Reason
}

// Lowers reports whether a quota gets a lower value that Findings has nothing to say about.
func (c QuotaChange) Lowers(key string) bool {
	was, will := c.Was[key], c.Will[key]
	return will >= minByteRate && (was == 0 || will < was)
}

// TrafficFindings compares lower byte rates with the traffic of the last hour.
func (c QuotaChange) TrafficFindings(writers Writers) []Finding {
	var findings []Finding
	if c.Lowers(ProducerRate) {
		findings = c.belowTraffic(writers)
	}
	if c.Lowers(consumerRate) {
		findings = append(findings, c.muchLower(consumerRate)...)
	}
	return findings
}

func (c QuotaChange) belowTraffic(writers Writers) []Finding {
	const remedy = "Compare the rate with the metrics of the brokers before you apply."
	change := fmt.Sprintf("For %q, %s.", c.Entity, c.difference(ProducerRate))

	switch busiest, missing := writers.busiest(), writers.missing(); {
	case busiest.rate > c.Will[ProducerRate]:
		return []Finding{Note("Quota is below the recent traffic", fmt.Sprintf(
			"%s %s If these are the user's records, its producers fall behind and time out. %s", change, busiest, remedy))}
	case len(writers.Recompressed) > 0:
		return []Finding{Note("Quota may be below the recent traffic", fmt.Sprintf(
			"%s Brokers compress the records of %s again, so the stored sizes do not show how much producers send. "+
				"If they send more, they fall behind and time out. %s", change, display.TopicList(writers.Recompressed), remedy))}
	case missing.IsSet():
		question := fmt.Sprintf("whether %s of %q is below its traffic", ProducerRate, c.Entity)
		return []Finding{NotChecked(Outage, "quota/"+c.Entity, question, missing)}
	case busiest.rate == 0:
		return c.muchLower(ProducerRate)
	default:
		return nil
	}
}

func (c QuotaChange) muchLower(key string) []Finding {
	if c.Was[key] <= steepCut*c.Will[key] {
		return nil
	}
	return []Finding{Note("Much lower quota may stop its clients", fmt.Sprintf(
		"For %q, %s. The provider does not know the traffic of these clients. If they need more, producers time out "+
			"and consumers fall behind. Compare the rate with the metrics of the brokers before you apply.", c.Entity, c.difference(key)))}
}

func (c QuotaChange) difference(key string) string {
	was := "unlimited"
	if c.Was[key] > 0 {
		was = perSecond(c.Was[key])
	}
	return fmt.Sprintf("%s: %s -> %s", key, was, perSecond(c.Will[key]))
}

func perSecond(bytes float64) string { return display.Bytes(int64(min(bytes, 1<<62))) + "/s" }

// missing returns the first reason why a part of the traffic is unknown.
func (w Writers) missing() Reason {
	reason := w.NotRead
	for _, topic := range slices.Sorted(maps.Keys(w.Writes)) {
		reason = cmp.Or(reason, w.Writes[topic].NotRead, w.Writes[topic].SizesNotRead)
		if !reason.IsSet() && slices.ContainsFunc(w.Writes[topic].observe(), observed.hidesRecordSize) {
			reason.Text = fmt.Sprintf("all records of topic %q are in tiered storage, whose sizes brokers do not show. "+
				"Compare the rate with the metrics of the brokers.", topic)
		}
	}
	return reason
}

// userLoad is the most that one user writes to one broker, which is what a quota limits.
type userLoad struct {
	user   string
	broker int32
	topics []string
	rate   float64
}

func (l userLoad) String() string {
	return fmt.Sprintf("In the last hour, broker %d got about %s for %s, which user %q may write.",
		l.broker, perSecond(l.rate), display.TopicList(l.topics), l.user)
}

func (w Writers) busiest() userLoad {
	var busiest userLoad
	for _, user := range slices.Sorted(maps.Keys(w.Topics)) {
		byBroker := map[int32]userLoad{}
		for _, topic := range w.Topics[user] {
			for _, p := range w.Writes[topic].observe() {
				rate := p.rate()
				if rate == 0 {
					continue
				}

				sum := byBroker[p.Leader]
				sum = userLoad{user, p.Leader, slices.Compact(append(sum.topics, topic)), sum.rate + rate}
				byBroker[p.Leader] = sum
				if sum.rate > busiest.rate {
					busiest = sum
				}
			}
		}
	}
	return busiest
}

// rate returns the bytes per second between the first and the last record of the last hour, if all records are
// equally large.
func (p observed) rate() float64 {
	// FirstRecent is missing if none of the recent records is replicated yet.
	if p.End <= p.Start || p.FirstRecent.Time.IsZero() || !p.writes().Recent() {
		return 0
	}

	last := p.Newest.Time
	if last.IsZero() {
		last = p.readAt
	}
	bytes := max(p.log().BytesFrom(p.FirstRecent.Offset, p.recordSize), 0) // Writers.missing reports an unknown size
	return bytes / min(max(last.Sub(p.FirstRecent.Time), quotaWindow), RecentWindow).Seconds()
}
