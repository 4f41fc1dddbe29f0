// SPDX-License-Identifier: MPL-2.0

package risk

import "fmt"

// Part is what a resource manages of a topic that another resource creates.
type Part struct {
	// Resource is the type, such as kafka_topic_config, and Manages is "configs" or "replicas".
	Resource, Manages string
}

// LostParts returns a note for each part of a topic that is replaced. Terraform has planned those resources against the
// former topic. It does not show a provider whether one has replace_triggered_by.
func LostParts(topic string, parts ...Part) []Finding {
	var notes []Finding
	for _, part := range parts {
		notes = append(notes, Note("Replaced topic may lack its declared "+part.Manages, fmt.Sprintf(
			"Topic %q is replaced, and the new one does not get the %s that a %s declares for it. Run a second apply before "+
				"clients use the topic. No second apply is needed if the %[3]s has the kafka_topic in replace_triggered_by.",
			topic, part.Manages, part.Resource)))
	}
	return notes
}
