// SPDX-License-Identifier: MPL-2.0

package export

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// printList prints a line for each object that was found, and returns the exit code of -list.
func (e *export) printList(ctx context.Context, stdout io.Writer) (int, error) {
	if len(e.found) == 0 {
		return Failed, errors.New("no kind could be listed")
	}

	var lines strings.Builder
	mayLackTopics := false
	for _, f := range e.found {
		for _, r := range f.resources {
			lines.WriteString(line(f.kind, r.text("id")))
		}
		if f.kind.typeName == "kafka_topic" {
			mayLackTopics = e.mayLackTopics(ctx, f)
		}
	}
	if ctx.Err() != nil {
		return Failed, ctx.Err()
	}
	if _, err := io.WriteString(stdout, lines.String()); err != nil {
		return Failed, err
	}

	switch {
	case len(e.skipped) > 0:
		fmt.Fprintf(e.out, "\nNot listed: %s. The reasons are above.\n", strings.Join(e.skipped, ", "))
		return Incomplete, nil
	case lines.Len() > 0:
		return Listed, nil
	case mayLackTopics:
		return Incomplete, nil
	}
	return Complete, nil
}

// mayLackTopics warns if the principal may not describe all topics, which Kafka then hides without an error. It
// returns false if -name-regex selects topics that the principal sees, because such a team looks only at its own.
func (e *export) mayLackTopics(ctx context.Context, topics found) bool {
	err := e.from.server.CheckListsAllTopics(ctx)
	if err == nil {
		return false
	}

	e.warn(fmt.Sprintf("The list may lack topics, because Kafka hides those that the principal may not describe. %v", err))
	return e.name.String() == "" || topics.inCluster == 0
}

// line returns the line of an object. An id that would not read back from a line is quoted.
func line(k kind, id string) string {
	return k.name + " " + display.Name(id) + "\n"
}
