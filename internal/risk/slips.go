// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// Declared has the retention and the cleanup policy that a resource declares.
type Declared struct {
	Configured
	// OfBroker says that the names are those of broker configs.
	OfBroker bool
	// Values are the declared ones, and Present those that the object is known to have.
	Values, Present Values
}

func (d Declared) name(key string) string { return ConfigChange{OfBroker: d.OfBroker}.name(key) }

// Slips returns the findings about a new retention that Kafka accepts, and that is seldom meant. They leave out the
// values, because Terraform may hide them.
//
// Their risk is UnreadDataLoss, so that an entry for records that were read accepts no slip.
func (d Declared) Slips() []Finding {
	findings := slices.Concat(d.wrongUnit(), d.wrongSizeUnit(), d.zeroRetention())
	if d.onlyCompacts() {
		for i, f := range findings {
			findings[i] = f.WithoutRisk()
		}
	}
	return findings
}

// onlyCompacts reports whether the declared policy makes Kafka ignore the retention.
func (d Declared) onlyCompacts() bool {
	policy := d.Values[d.name(cleanupPolicy)]
	return configset.ListContains(policy, "compact") && !configset.ListContains(policy, "delete")
}

// wrongUnit finds a number that looks like days, hours or seconds. Whole minutes are meant, unless they are also whole
// years in seconds. So are most whole seconds, unless they are also whole days in seconds.
func (d Declared) wrongUnit() []Finding {
	const secondsOfDay, secondsOfYear, mostDays = 86400, 365 * 86400, 3660

	key := d.name(retentionMs)
	was, _ := configset.Integer(d.Present[key])
	ms, _ := configset.Integer(d.Values[key])
	isShort, isDays := ms < time.Hour.Milliseconds(), ms%secondsOfDay == 0 && ms <= mostDays*secondsOfDay
	isMinutes := ms%time.Minute.Milliseconds() == 0 && ms%secondsOfYear != 0
	if ms == was || ms <= 0 || isMinutes || !isShort && !isDays {
		return nil
	}

	detail := "The planned %s of %s is less than an hour, because its unit is milliseconds. Kafka can delete records soon after they are written. " +
		"If you meant days, hours or seconds, convert the value to milliseconds."
	if !isShort {
		detail = "The planned %s of %s looks like a number of seconds, but its unit is milliseconds. Kafka would keep records for less than 4 days. " +
			"If you meant seconds, multiply the value by 1000."
	}

	finding := d.unitSlip(fmt.Sprintf(detail, key, d.Title))
	if ms%time.Second.Milliseconds() == 0 && !isDays {
		finding = Note("Retention may have the wrong unit", finding.Detail)
	}
	return []Finding{finding}
}

// wrongSizeUnit finds a number that looks like megabytes or gigabytes. Operators also set 1 to purge a topic.
func (d Declared) wrongSizeUnit() []Finding {
	key := d.name(retentionBytes)
	was, _ := configset.Integer(d.Present[key])
	size, _ := configset.Integer(d.Values[key])
	if size == was || size <= 0 || size >= 1000 {
		return nil
	}

	detail := fmt.Sprintf("The planned %s of %s is less than a kilobyte, because its unit is bytes. Kafka can delete records soon after they are written. "+
		"If you meant megabytes or gigabytes, convert the value to bytes.", key, d.Title)
	if !d.onlyCompacts() {
		detail += " If you meant a purge, accept the risk for one apply, and raise the limit again afterwards."
	}
	return []Finding{d.unitSlip(detail)}
}

func (d Declared) unitSlip(detail string) Finding {
	return Harm(UnreadDataLoss, d.Object, fmt.Sprintf("Retention may have the wrong unit for %s", d.Title), detail)
}

// zeroRetention finds 0, which means no limit in other tools.
func (d Declared) zeroRetention() []Finding {
	isZero := func(text string) bool { n, ok := configset.Integer(text); return ok && n == 0 }

	var keys []string
	for _, key := range []string{d.name(retentionBytes), d.name(retentionMs)} {
		if isZero(d.Values[key]) && !isZero(d.Present[key]) {
			keys = append(keys, key)
		}
	}
	if len(keys) == 0 {
		return nil
	}

	return []Finding{Harm(UnreadDataLoss, d.Object, fmt.Sprintf("Retention keeps no records for %s", d.Title), fmt.Sprintf(
		"With the planned %s of %s, the cleanup policy delete removes records soon after they are written. If you meant no limit, write -1.",
		strings.Join(keys, " and "), d.Title))}
}

// NoLongerDeclared returns the finding about configs that a topic without config has declared before and still has.
// Values are those of the topic. It is a risk if one of the keys is a purge, because the plan that reverts one is empty.
func (d Declared) NoLongerDeclared(keys []string) Finding {
	purgesUpTo := map[string]int64{retentionMs: time.Hour.Milliseconds(), retentionBytes: 1 << 20}

	var purges []string
	for _, key := range keys {
		if highest, isLimit := purgesUpTo[key]; isLimit && limitOf(d.Values[key]) <= highest && !d.onlyCompacts() {
			purges = append(purges, key)
		}
	}

	summary := fmt.Sprintf("Configs of %s are no longer declared, and stay in effect", d.Title)
	cause := fmt.Sprintf("The resource has no config attribute, so Terraform does not reset the configs that it declared before: %s.", display.AllNames(keys))
	const (
		toStay  = "If they are to stay, or if another resource manages them, name them in unmanaged_keys for only this instance."
		toReset = "set config = {} for only this instance, and read the plan before you apply."
	)
	if len(purges) == 0 {
		return Note(summary, cause+"\n\n"+toStay+" To reset all configs of the topic instead, "+toReset)
	}
	return Harm(UnreadDataLoss, d.Object, summary, fmt.Sprintf("%s With its %s, Kafka goes on to delete records soon after they are written.\n\n"+
		"To end that and reset all configs of the topic, %s %s", cause, strings.Join(purges, " and "), toReset, toStay))
}
