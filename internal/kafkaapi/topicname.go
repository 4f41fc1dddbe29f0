// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import "regexp"

var topicNameText = regexp.MustCompile(`^[a-zA-Z0-9._-]{1,249}$`)

// FitsTopicName reports whether a text has only the characters of a topic's name, and a possible length. Kafka also
// rejects the names "." and "..", which pass here because a name may begin with them.
func FitsTopicName(text string) bool { return topicNameText.MatchString(text) }

// IsTopicName reports whether Kafka accepts the name of a topic (org.apache.kafka.common.internals.Topic).
func IsTopicName(name string) bool { return FitsTopicName(name) && name != "." && name != ".." }
