// SPDX-License-Identifier: MPL-2.0

package brokerconfig

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/configs"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// threadCounts are resized by at most a factor of two at a time (KIP-226; DynamicThreadPool, LogCleaner,
// DynamicRemoteLogConfig).
var threadCounts = []string{
	"num.io.threads", keyNetworkThreads, "num.replica.fetchers", "num.recovery.threads.per.data.dir", "background.threads",
	"log.cleaner.threads", "remote.log.reader.threads", "remote.log.manager.copier.thread.pool.size",
	"remote.log.manager.expiration.thread.pool.size", "remote.log.manager.follower.thread.pool.size",
}

// isThreadCount reports whether a key is a number of threads. Only network threads exist for a single listener.
func isThreadCount(key string) bool {
	return slices.Contains(threadCounts, key) || strings.HasSuffix(key, "."+keyNetworkThreads)
}

// step is a change of a thread count.
type step struct{ from, to int64 }

// stepOf returns the step between two values. If one is no positive number, the step is empty.
func stepOf(from, to string) step {
	x, _ := configset.Integer(from)
	y, _ := configset.Integer(to)
	if x <= 0 || y <= 0 {
		return step{}
	}
	return step{x, y}
}

func (s step) isTooLarge() bool { return s != step{} && (s.to < max(1, s.from/2) || s.to > 2*s.from) }

// allowed returns the counts that Kafka accepts in place of to: "4 to 16".
func (s step) allowed() string { return fmt.Sprintf("%d to %d", max(1, s.from/2), 2*s.from) }

// tooLargeSteps returns the thread counts that a broker cannot reach in one step. It leaves a count of the cluster default
// to a broker whose own count the plan changes too.
func (r rules) tooLargeSteps(planned configs.Planned, brokers []plannedBroker) (problems []configset.Problem) {
	for _, key := range slices.DeleteFunc(planned.Change.Keys(), func(key string) bool { return !isThreadCount(key) }) {
		isEdited := func(e runstate.BrokerEdit) bool { return e.AnyKey || slices.Contains(e.Keys, key) }
		for _, broker := range brokers {
			isUndecided := planned.Entity != broker.Entity && slices.ContainsFunc(r.Run.BrokerEdits(broker.Entity), isEdited)
			if s := broker.threadStep(key); s.isTooLarge() && !isUndecided {
				reason := fmt.Sprintf("%s can be halved or doubled at most at a time", key)
				if !slices.Contains(planned.Hidden, key) {
					reason += fmt.Sprintf(": on %s from %d to any of %s", broker.Entity, s.from, s.allowed())
				}
				problems = append(problems, configset.Problem{Key: key, Reason: reason, Certain: true})
				break
			}
		}
	}
	return problems
}

// threadStep returns the step from the threads that the broker runs to the planned count. It is empty if the change
// does not reach the broker.
func (b plannedBroker) threadStep(key string) step {
	was, will := b.inherited(b.was, key), b.inherited(b.will, key)
	if was == will {
		return step{}
	}

	running, _ := kafkaapi.FindConfig(b.Configs, key) // it differs from a stored count that the broker has rejected
	from, _ := configset.Integer(cmp.Or(running.Value, was))
	to, isNumber := configset.Integer(will)
	if from <= 0 || !isNumber {
		return step{}
	}
	return step{from, to}
}

// Hint names the thread counts that the broker would accept instead of a rejected one, or the config in milliseconds
// for each time in another unit.
func (r rules) Hint(ctx context.Context, entity kafkaapi.Entity, key, message string) string {
	if _, millis := configset.TimeUnit(key); millis == 0 && !isThreadCount(key) && !staticList.MatchString(message) {
		return ""
	}
	brokers, _ := r.describe(ctx, entity) // without them, only the message can give a hint
	return brokers.hint(entity, key, message)
}

// staticList matches the names in the message about several configs that are not dynamic. Kafka 3 writes Set(a, b).
var staticList = regexp.MustCompile(`Cannot update these configs dynamically: \w*[\[(](.+, .+?)[\])]`)

// timeHints names the config in milliseconds for each of the keys that has one.
func (d described) timeHints(keys []string) string {
	known := slices.Collect(maps.Keys(d.types()))

	var hints strings.Builder
	for _, key := range keys {
		hint := diagnostics.UseMilliseconds(key, known)
		if hint != "" && len(keys) > 1 {
			hint = "For " + key + ": " + hint
		}
		hints.WriteString(hint)
	}
	return hints.String()
}

// currentCount matches the count that a broker uses in its message about too large a step.
var currentCount = regexp.MustCompile(`(?:half|double) the current value \(?(\d+)`)

// hint is Hint for the message of one of these brokers. They can differ, so the count in the message has priority.
func (d described) hint(entity kafkaapi.Entity, key, message string) string {
	if found := staticList.FindStringSubmatch(message); found != nil {
		return d.timeHints(strings.Split(found[1], ", "))
	}

	var counts []string
	if found := currentCount.FindStringSubmatch(message); found != nil {
		counts = append(counts, found[1])
	} else if !isThreadCount(key) {
		return d.timeHints([]string{key})
	}

	for _, broker := range d {
		// A broker with a count of its own does not mind the cluster default.
		if c, ok := kafkaapi.FindConfig(broker.Configs, key); ok && (entity == broker.Entity || !broker.Entity.Own(c)) {
			counts = append(counts, c.Value)
		}
	}
	for _, count := range counts {
		if current, isNumber := configset.Integer(count); isNumber {
			return fmt.Sprintf("A thread count can be halved or doubled at most at a time: from %d to any of %s. ",
				current, step{from: current}.allowed())
		}
	}
	return ""
}

// rejectedCounts returns the thread counts that a broker stores and cannot reach in one step.
func rejectedCounts(broker kafkaapi.EntityConfigs) []kafkaapi.Config {
	return slices.DeleteFunc(slices.Clone(broker.Configs), func(c kafkaapi.Config) bool {
		return !isThreadCount(c.Name) || !isDynamic(c.Source) || !isStale(c) || !stepOf(c.Value, c.Synonyms[0].Value).isTooLarge()
	})
}

// withOtherCounts completes the advice to set a thread count in server.properties. A listener starts with the general
// count of that file, so a new one can put the listener's own dynamic count out of reach.
const withOtherCounts = "and all other dynamic thread counts in server.properties"

// wayOut says how a broker with these rejected thread counts gets to use its dynamic configs again.
func wayOut(rejected []kafkaapi.Config) string {
	var sentences []string
	for _, c := range rejected {
		place := ""
		if c.Source == kafkaapi.SourceDynamicDefaultBroker {
			place = " in the cluster default"
		}
		sentences = append(sentences, fmt.Sprintf("Set %s%s to a number from %s, and apply.",
			c.Name, place, stepOf(c.Value, c.Synonyms[0].Value).allowed()))
	}
	return strings.Join(sentences, " ") + " To keep the stored number instead, set it " + withOtherCounts + ", and restart the broker."
}

// blockedByStored reports a change that leaves a rejected thread count as it is. A broker validates all of its dynamic
// configs together, so it rejects that change too.
func blockedByStored(planned configs.Planned, brokers []plannedBroker) diag.Diagnostics {
	if planned.Validation == runstate.ValidationOff {
		return nil
	}

	details := map[kafkaapi.Entity]string{}
	for _, broker := range brokers {
		remaining := slices.DeleteFunc(rejectedCounts(broker.EntityConfigs), func(c kafkaapi.Config) bool {
			isOverridden := planned.Entity == kafkaapi.ClusterDefault() && broker.Entity.Own(c)
			isCorrected := !stepOf(c.Value, broker.will[c.Name]).isTooLarge()
			return slices.Contains(planned.Change.Keys(), c.Name) && !isOverridden && isCorrected
		})
		if len(remaining) > 0 {
			details[broker.Entity] = "The broker stores a thread count that is less than half or more than double the one " +
				"that it uses. Until that is corrected, it applies no dynamic config. " + wayOut(remaining)
		}
	}

	// The apply sends a change of the cluster default to a broker that accepts it, so it fails only if all reject it.
	fails := len(details) == len(brokers) && planned.Validation == runstate.ValidationError
	var diags diag.Diagnostics
	for _, broker := range brokers {
		summary := fmt.Sprintf("Broker %s rejects the planned configs of %s", broker.Entity.Name, planned.Entity)
		if detail, isBlocked := details[broker.Entity]; isBlocked && fails {
			diags.AddError(summary, detail)
		} else if isBlocked {
			diags.AddWarning(summary, detail)
		}
	}
	return diags
}
