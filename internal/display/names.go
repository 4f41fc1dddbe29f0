// SPDX-License-Identifier: MPL-2.0

package display

import (
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"
)

// shownNames is how many names a message lists.
const shownNames = 10

// Name returns a name from the cluster, such as that of a config, a rack or a directory, for one line of a message
// or a comment. An ordinary name stays as it is. One that a reader could not copy from the line is quoted.
func Name(name string) string {
	isPrintable := utf8.ValidString(name) && !strings.ContainsFunc(name, func(r rune) bool { return !strconv.IsPrint(r) })
	if isPrintable && name != "" && name[0] != '"' && strings.TrimSpace(name) == name {
		return name
	}
	return strconv.Quote(name)
}

// AllNames returns each [Name] of a list, separated by commas.
func AllNames(names []string) string {
	shown := make([]string, 0, len(names))
	for _, name := range names {
		shown = append(shown, Name(name))
	}
	return strings.Join(shown, ", ")
}

// Names returns names as text, and shortens a long list: "orders, payments and 3 more".
func Names(names []string) string {
	if len(names) <= shownNames {
		return OneLine(strings.Join(names, ", "))
	}
	return fmt.Sprintf("%s and %d more", Names(names[:shownNames]), len(names)-shownNames)
}

// TopicList names the first topics and counts the others: `topic "a"`, `the topics "a", "b"`.
func TopicList(topics []string) string {
	const named = 5

	var quoted []string
	for _, name := range topics[:min(len(topics), named)] {
		quoted = append(quoted, fmt.Sprintf("%q", name))
	}

	switch text := strings.Join(quoted, ", "); {
	case len(topics) == 1:
		return "topic " + text
	case len(topics) <= named:
		return "the topics " + text
	default:
		return fmt.Sprintf("the topics %s and %d more", text, len(topics)-named)
	}
}

// IDs returns a list of brokers or partitions as text: "[1, 2, 3]".
func IDs[T int | int32](list []T) string {
	return strings.ReplaceAll(fmt.Sprint(list), " ", ", ")
}

// SomeIDs is IDs for the first ones of a list, and counts the others.
func SomeIDs[T int | int32](list []T) string {
	const shown = 20
	if more := len(list) - shown; more > 0 {
		return fmt.Sprintf("%s and %d more", IDs(list[:shown]), more)
	}
	return IDs(list)
}
