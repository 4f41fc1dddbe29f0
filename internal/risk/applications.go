// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// Users has the groups whose members use a topic now.
type Users struct {
	// Streams has the Kafka Streams applications, and Consumers all groups that read the topic.
	Streams, Consumers []string
	// StreamsByName has the applications to which only the name of the topic points.
	StreamsByName []string
	// NotRead says why groups may be missing, with the remedy.
	NotRead Reason
}

// Deletion judges a topic that is deleted or replaced.
func (u Users) Deletion(topic string) []Finding {
	return u.outage(topic, fmt.Sprintf("Kafka Streams application will lose topic %q", topic),
		fmt.Sprintf("Apply deletes the topic, and %s. An application shuts down if an input topic is missing, and can fail "+
			"or lose state without an internal topic. Stop the application first.", u.streamsUse()))
}

// outage returns the harm if an application uses the topic.
func (u Users) outage(topic, summary, detail string) []Finding {
	switch {
	case u.HasStreams():
		return []Finding{Harm(Outage, topic, summary, detail)}
	case u.NotRead.IsSet():
		return []Finding{NotChecked(Outage, topic, fmt.Sprintf("whether a Kafka Streams application uses topic %q", topic), u.NotRead)}
	default:
		return nil
	}
}

// Growth judges a topic that gets more partitions.
func (u Users) Growth(topic string) []Finding {
	return u.outage(topic, fmt.Sprintf("More partitions of topic %q can stop Kafka Streams", topic),
		fmt.Sprintf("Apply adds partitions, and %s. An application with state or a join fails, at the latest at its next start, "+
			"if its inputs and its internal topics differ in their partitions. Stop and reset the application first.", u.streamsUse()))
}

// WithConsumers adds the running groups to the finding about a topic that gets more partitions. It drops a note if a
// Streams application uses the topic, because the note would call the topic unused.
func (u Users) WithConsumers(finding Finding) []Finding {
	if finding.IsNote() && u.HasStreams() {
		return nil
	}

	if len(u.Consumers) > 0 {
		finding.Detail += fmt.Sprintf(" Members of %s read the topic now. With auto.offset.reset=latest, Java's default, they "+
			"skip the records that a new partition gets before they find it.", groupList(u.Consumers))
	}
	return []Finding{finding}
}

// HasStreams reports whether a Streams application uses the topic, or seems to.
func (u Users) HasStreams() bool { return len(u.Streams)+len(u.StreamsByName) > 0 }

func (u Users) streamsUse() string {
	if len(u.Streams) == 0 {
		return "its name suggests an internal topic of the Kafka Streams " + groupList(u.StreamsByName) + ", which has members now"
	}
	return "members of the Kafka Streams " + groupList(u.Streams) + " use it now"
}

// groupList returns `group "a"` or `groups "a", "b"`.
func groupList(names []string) string {
	var quoted []string
	for _, name := range names {
		quoted = append(quoted, strconv.Quote(name))
	}

	if len(names) == 1 {
		return "group " + quoted[0]
	}
	return "groups " + display.Names(quoted)
}

// CleanupPolicy is the config that Kafka Connect checks on its internal topics.
const CleanupPolicy = cleanupPolicy

// Only the settings of a worker name its topics. These match the usual names, such as connect-offsets and
// mm2-status.east.internal.
var (
	storageTopic = regexp.MustCompile(`(?i)(^|[._-])(offsets?|configs?|status(es)?)($|[._-])`)
	connectTopic = regexp.MustCompile(`(?i)(^|[._-])(kafka)?connect($|[._-])|^mm2-`)
)

// MayBeOfConnect reports whether a topic has a name like those in which Kafka Connect stores its state.
func MayBeOfConnect(topic string) bool { return storageTopic.MatchString(topic) }

// EndsPureCompaction reports whether a topic that had only "compact" gets another policy.
func (c ConfigChange) EndsPureCompaction() bool {
	isPure := func(policy string) bool { return slices.Equal(itemsOf(policy), []string{"compact"}) }
	return c.holds(func(c ConfigChange) bool {
		return isPure(c.was(cleanupPolicy)) && c.will(cleanupPolicy) != Unknown && !isPure(c.will(cleanupPolicy))
	})
}

// ConnectOutage judges a topic of which MayBeOfConnect and EndsPureCompaction hold. workers has the groups of Connect
// clusters. A worker checks the policy of its three topics when it starts.
func ConnectOutage(topic string, c ConfigChange, workers []string) []Finding {
	text := c.difference(cleanupPolicy) + ". A worker of Kafka Connect does not start unless the topics with its offsets, " +
		"configs and status have only the policy compact."
	named := slices.DeleteFunc(slices.Clone(workers), func(group string) bool { return !strings.HasPrefix(topic, group) })
	if len(named) == 0 && connectTopic.MatchString(topic) {
		named = workers
	}

	switch {
	case len(named) > 0:
		return []Finding{Harm(Outage, topic, fmt.Sprintf("Kafka Connect will not start with topic %q", topic),
			fmt.Sprintf("%s The topic has the name of such a topic, and Connect runs as %s. Keep cleanup.policy = compact.",
				text, groupList(named)))}
	case len(workers) > 0 || connectTopic.MatchString(topic):
		return []Finding{Note("Kafka Connect may need this topic compacted",
			fmt.Sprintf("For topic %q, %s The name suggests such a topic, but only the settings of the workers show it.", topic, text))}
	default:
		return nil
	}
}
