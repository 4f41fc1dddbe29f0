// SPDX-License-Identifier: MPL-2.0

package simulation

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// quota is one of the two rates of a broker. key is leaderRate or followerRate.
type quota struct {
	broker int32
	key    string
}

// isListed reports whether a list of throttled replicas has a replica.
func (c *cluster) isListed(p *partition, list string, id int32) bool {
	text := c.configsOf(kafkaapi.Topic(p.topic), c.now)[list]
	return text == "*" || text != "" && slices.Contains(strings.Split(text, ","), p.entry(id))
}

// rateOf returns the bytes per second of a quota, or 0 if it has no limit.
func (c *cluster) rateOf(q quota) int64 {
	rate, _ := strconv.ParseInt(c.configsOf(kafkaapi.BrokerEntity(q.broker), c.now)[q.key], 10, 64)
	return rate
}

// quotasOf returns the quotas that count the fetches of a follower. That of the leader counts all followers.
func (c *cluster) quotasOf(p *partition, follower int32) (quotas []quota) {
	if c.isListed(p, leaderList, p.leader) {
		quotas = append(quotas, quota{p.leader, leaderRate})
	}
	if c.isListed(p, followerList, follower) {
		quotas = append(quotas, quota{follower, followerRate})
	}
	return quotas
}

// writtenNow returns the bytes that producers write to a partition in this second.
func (c *cluster) writtenNow(p *partition) int64 {
	if c.now.Before(p.burstEnd) {
		return p.written + p.burst
	}
	return p.written
}

// shareRates decides how many bytes each replica that is not in sync may copy in this second. Followers in sync are
// never held back, and use up the quotas first (KIP-73). The others get equal parts of the rest.
func (c *cluster) shareRates() {
	used, copies := map[quota]int64{}, map[quota][]*replica{}
	for _, p := range c.partitions {
		written := c.writtenNow(p)
		if written == 0 && len(p.inSync) == len(p.replicas) || p.leader < 0 || !c.isOnline(p, p.leader) {
			continue
		}

		for _, id := range p.replicas {
			r := p.logs[id]
			if id == p.leader || !c.isOnline(p, id) || c.now.Before(r.stuck) {
				continue
			}

			r.share = c.speed
			for _, q := range c.quotasOf(p, id) {
				if slices.Contains(p.inSync, id) {
					used[q] += written
				} else {
					copies[q] = append(copies[q], r)
				}
			}
		}
	}

	for q, replicas := range copies {
		if rate := c.rateOf(q); rate > 0 {
			for _, r := range replicas {
				r.share = min(r.share, max(rate-used[q], 0)/int64(len(replicas)))
			}
		}
	}
}

const liftedRate = 100 * mib

// liftRates raises the rates that another tool has set for a move. They stay on the brokers, and would otherwise make
// every later copy take hours.
func (c *cluster) liftRates(m *move) {
	for _, b := range c.brokers {
		for _, key := range []string{leaderRate, followerRate} {
			if m.rate > 0 && c.rateOf(quota{b.id, key}) == m.rate {
				c.alter(kafkaapi.Alteration{Entity: kafkaapi.BrokerEntity(b.id), Set: map[string]string{key: fmt.Sprint(liftedRate)}})
			}
		}
	}
}

// checkRatesAreListed fails if no list names a broker that has a rate. An apply that is killed now would leave that
// rate for good, because the next one finds rates through the lists.
func (c *cluster) checkRatesAreListed() {
	if c.hasFaults || !c.isUndisturbed() {
		return
	}

	all := ""
	for topic := range c.topics {
		lists := c.configsOf(kafkaapi.Topic(topic), time.Now())
		all += lists[leaderList] + "," + lists[followerList] + ","
	}
	for _, b := range c.brokers {
		if len(c.configsOf(kafkaapi.BrokerEntity(b.id), time.Now())) > 0 && !strings.Contains(all, fmt.Sprintf(":%d,", b.id)) {
			c.violate("a list leads to each rate", fmt.Sprintf("broker %d is not in %q", b.id, all))
		}
	}
}

// listedTime is how long a partition may stay throttled after brokers show the end of its move.
const listedTime = 5 * time.Second

// checkEndedMoves fails if a running apply keeps the partition of an ended move throttled.
func (c *cluster) checkEndedMoves() {
	if c.apply == nil || c.apply.ended || c.hasFaults || c.meddled {
		return
	}
	if c.now.Sub(c.apply.cancelled) <= 3*c.lag {
		return // the apply first waits until brokers show the cancellation, and then the former order
	}

	for _, p := range c.partitions {
		if p.move != nil || p.endedIn != c.apply || p.isReleaseChecked || c.now.Sub(p.ended) <= listedTime+c.lag {
			continue
		}

		p.isReleaseChecked = true
		isListed := func(id int32) bool { return c.isListed(p, followerList, id) || c.isListed(p, leaderList, id) }
		if slices.ContainsFunc(p.replicas, isListed) {
			c.violate("an ended move is not throttled", fmt.Sprintf("%s after %s", p, c.now.Sub(p.ended)))
		}
	}
}
