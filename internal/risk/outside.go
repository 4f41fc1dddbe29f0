// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
)

// setOn returns the present value of a config on the level of an edit, and false if that level inherits it.
func (c Inheritance) setOn(e Edit, key string) (string, bool) {
	for _, id := range c.brokerIDs() {
		layers := c.Brokers[id]
		layers[TopicLevel] = c.Own
		if value, isSet := layers[e.Level][key]; isSet && e.Reaches(id) && value != Unknown {
			return value, true
		}
	}
	return "", false
}

// replacesOutside reports whether an edit writes over a value from outside Terraform. An inherited value is nobody's,
// and one that keeps no more than the resource's own is no rescue.
func (c Inheritance) replacesOutside(e Edit, key string) bool {
	last, isTracked := e.Last[key]
	if !isTracked || !e.sets(key) {
		return false
	}
	present, isSet := c.setOn(e, key)
	return isSet && (last == nil || KeepsMore(key, present, configset.Trim(*last)))
}

// keptValue is a present value that keeps records, and that the user may not mean to give up.
type keptValue struct {
	of Configured
	// line declares the value. It only names the config if the value must not be shown.
	line string
	// isReset is false if the value is from outside Terraform, and the plan writes another one.
	isReset bool
}

// valuesGivenUp returns the kept values that edits give up for an effect. The stop of a tainted resource has a remedy of its own.
func (c Inheritance) valuesGivenUp(effect Effect, edits []Edit) (values []keptValue) {
	if c.Planned.IsTainted {
		return nil
	}

	for _, config := range effect.configs {
		for _, e := range edits {
			isReset := slices.Contains(e.Reset, config.key)
			if !isReset && !c.replacesOutside(e, config.key) {
				continue
			}

			present, isSet := c.setOn(e, config.key)
			name := ConfigChange{OfBroker: e.Level != TopicLevel}.name(config.key)
			line := fmt.Sprintf("%q = %q", name, present)
			if slices.ContainsFunc(c.allEdits(), func(e Edit) bool { return slices.Contains(e.Hidden, config.key) }) {
				line = "the present value of " + name
			}
			if isSet && KeepsMore(config.key, present, config.will) {
				values = append(values, keptValue{c.objectOf(e), line, isReset})
			}
		}
	}
	return values
}

// keptValues returns those of all causes, each once.
func (l Loss) keptValues() (values []keptValue) {
	for _, c := range l.causes {
		for _, value := range c.kept {
			if !slices.Contains(values, value) {
				values = append(values, value)
			}
		}
	}
	return values
}

// howToKeep returns a paragraph that says where the present values come from, and how to keep them. It is empty if the
// user has chosen the loss. ifReset has further remedies for a reset.
func (l Loss) howToKeep(ifReset string) string {
	values := l.keptValues()
	if len(values) == 0 {
		return ""
	}

	var sentences []string
	for _, v := range values {
		if v.isReset {
			sentences = append(sentences, fmt.Sprintf("The change resets %s of %s.", v.line, v.of.Title))
		} else {
			sentences = append(sentences, fmt.Sprintf(
				"Terraform has no record of writing %s to %s, so it was probably set outside Terraform.", v.line, v.of.Title))
		}
	}

	// This is a condition and no promise, because the present value may be left from a purge, such as "delete" on a compacted topic.
	sentences = append(sentences, "If the present value must stay, declare it for only this instance of its resource.")
	if slices.ContainsFunc(values, func(v keptValue) bool { return v.isReset }) {
		sentences = append(sentences, ifReset+`If you destroy a config resource, first apply on_destroy = "keep" to it. `+
			"If you only renamed it, add a moved block.")
	}
	return "\n\n" + strings.Join(sentences, " ")
}
