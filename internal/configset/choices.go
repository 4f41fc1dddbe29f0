// SPDX-License-Identifier: MPL-2.0

package configset

import (
	"fmt"
	"slices"
	"strings"
)

// choices has the values that Kafka accepts for some broker configs.
var choices = map[string][]string{
	"compression.type":           {"gzip", "lz4", "producer", "snappy", "uncompressed", "zstd"},
	"log.cleanup.policy":         {"compact", "delete"},
	"log.message.timestamp.type": {"CreateTime", "LogAppendTime"},
}

// WrongChoice returns why Kafka rejects the value of a broker config, or an empty text. It does not quote the value.
// mayBeOld says that brokers may run Kafka 3.2 or older, which ignores the case of compression.type.
func WrongChoice(key, value string, mayBeOld bool) string {
	valid, hasChoices := choices[key]
	if !hasChoices || strings.Contains(value, "${") { // only the broker knows the value of a config provider
		return ""
	}

	items := []string{Trim(value)}
	switch {
	case key == "log.cleanup.policy": // it may be empty
		items = slices.DeleteFunc(listItems(Trim(value)), func(item string) bool { return item == "" })
	case key == "compression.type" && mayBeOld:
		items[0] = strings.ToLower(items[0])
	}

	if !slices.ContainsFunc(items, func(item string) bool { return !slices.Contains(valid, item) }) {
		return ""
	}
	return fmt.Sprintf("%s takes only these values: %s", key, strings.Join(valid, ", "))
}
