// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// defaultRetention is Kafka's 7 days, in milliseconds.
const defaultRetention = 7 * 24 * 3_600_000

const (
	hoursAreFixed = "Kafka 3.7.2 and 3.8.1 are fixed, but the provider cannot tell them from earlier releases of 3.7 and 3.8. "
	hoursRemedy   = `Follow "A retention in hours" in the guide "Kafka versions".`
)

// HoursChange is a change of TopicDefaults on Kafka 2.6 to 3.8. A broker then takes its retention only from
// log.retention.ms, and has defaultRetention without that config (KAFKA-17584).
type HoursChange struct {
	Object, Title string
	Keys          []string
	// Brokers are those without a static log.retention.ms.
	Brokers []int32
	// IsCertain is false if the brokers may be 3.7.2 or 3.8.1, which have the same requests as 3.7.0 and 3.8.0.
	IsCertain bool
}

// DroppedHours returns the findings about the brokers that have no log.retention.ms after the planned edit. If that
// takes the resets of two resources, the risk is that of the broker, whichever of them is planned last.
func (c Inheritance) DroppedHours(change HoursChange) []Finding {
	var alone []int32
	var together []Finding
	for _, id := range change.Brokers {
		lacks := func(edits []Edit) bool { return !c.hasDynamicRetention(id, edits) }
		judge := func(edits []Edit) []Effect {
			if lacks(edits) {
				return []Effect{{Risk: UnreadDataLoss}}
			}
			return nil
		}

		for edits := range c.added(id, judge, Effect.isSame) {
			if len(edits) == 1 {
				alone = append(alone, id)
			} else if needsEach(edits, lacks) { // otherwise it is the risk of an earlier write
				both := change
				both.Object, both.Title = fmt.Sprint(ofBrokers, id), placesOf(edits)
				together = append(together, c.hoursFindings(both, id)...)
			}
		}
	}
	return append(c.hoursFindings(change, alone...), together...)
}

// LostHours returns a note about the brokers that may delete records early, because the change has been made.
// lacksOthers says that it also concerns brokers that were not read.
func (c Inheritance) LostHours(change HoursChange, lacksOthers bool) []Finding {
	isProtected := func(id int32) bool { return c.hasDynamicRetention(id, nil) }
	longer, _ := c.staticRetentions(slices.DeleteFunc(slices.Clone(change.Brokers), isProtected))
	if len(longer) == 0 {
		return nil
	}

	detail := fmt.Sprintf("A default for topics was changed in %s: %s. After such a change, a broker without log.retention.ms "+
		"can ignore log.retention.hours and log.retention.minutes, and delete records after 7 days (KAFKA-17584). "+
		"It still reports its static retention:\n\n%s\n\n", change.Title, display.AllNames(change.Keys), strings.Join(longer, "\n"))
	if lacksOthers {
		detail += "Other brokers were not checked, and can have the same fault.\n\n"
	}
	if !change.IsCertain {
		detail += hoursAreFixed
	}

	summary := fmt.Sprintf("Configs of %s may have cut the retention to 7 days", change.Title)
	return []Finding{Note(summary, detail+"Do not just remove the config or restart. "+hoursRemedy)}
}

func (c Inheritance) hasDynamicRetention(broker int32, edits []Edit) bool {
	layers := c.Brokers[broker]
	for _, e := range edits {
		if e.Reaches(broker) {
			layers = layers.After(e)
		}
	}

	layers[StaticLevel] = nil
	return layers.Has(retentionMs)
}

// staticRetentions returns a line for each broker whose static retention is longer than 7 days, or shorter.
func (c Inheritance) staticRetentions(brokers []int32) (longer, shorter []string) {
	for _, id := range brokers {
		reported := c.Brokers[id][StaticLevel][retentionMs]
		if reported == "" {
			continue
		}

		static := limitOf(reported)
		line := fmt.Sprintf("  %s: %s", brokerName(id), readable(retentionMs, strconv.FormatInt(static, 10)))
		if static > defaultRetention {
			longer = append(longer, line)
		} else if static < defaultRetention {
			shorter = append(shorter, line)
		}
	}
	return longer, shorter
}

// hoursFindings returns a finding for the brokers whose static retention is longer than 7 days, and one for shorter.
func (c Inheritance) hoursFindings(change HoursChange, brokers ...int32) (findings []Finding) {
	longer, shorter := c.staticRetentions(brokers)

	if len(longer) > 0 {
		loss := change.detail(longer, "deletes older ones")
		if !change.IsCertain {
			loss += " If all brokers run 3.7.2 or 3.8.1, you can accept the risk."
		}
		findings = append(findings, Harm(UnreadDataLoss, change.Object, fmt.Sprintf("Configs of %s can cut the retention", change.Title), loss))
	}

	if len(shorter) > 0 {
		findings = append(findings, Note("Kafka may extend the retention to 7 days", change.detail(shorter, "its disks can fill")))
	}
	return findings
}

func (h HoursChange) detail(brokers []string, harm string) string {
	detail := fmt.Sprintf("The change of %s concerns a default for topics: %s. After such a change, a broker without "+
		"log.retention.ms ignores log.retention.hours and log.retention.minutes (KAFKA-17584). It keeps records for 7 days, "+
		"and %s. It still reports its static retention:\n\n%s\n\n", h.Title, display.AllNames(h.Keys), harm, strings.Join(brokers, "\n"))

	if !h.IsCertain {
		detail += hoursAreFixed
	}
	return detail + hoursRemedy
}
