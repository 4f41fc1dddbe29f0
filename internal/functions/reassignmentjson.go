// SPDX-License-Identifier: MPL-2.0

package functions

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"reflect"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/function"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// proposedHeading is the line above the second JSON document that --generate prints.
const proposedHeading = "Proposed partition reassignment configuration"

// reassignmentVersion is the only version of the format.
const reassignmentVersion = 1

// reassignmentJSON is the format of kafka-reassign-partitions.sh. Its log_dirs are ignored, because
// no resource has an attribute for them. They are no error: a saved rollback has paths too, and looks
// like a move between disks. A function cannot warn, so the example has a check.
type reassignmentJSON struct {
	Version    int                 `json:"version"`
	Partitions []partitionReplicas `json:"partitions"`
}

type partitionReplicas struct {
	Topic     string  `json:"topic"`
	Partition int32   `json:"partition"`
	Replicas  []int32 `json:"replicas"`
}

// reassignmentInput is reassignmentJSON as it is read. Pointers tell a missing or null number from 0.
type reassignmentInput struct {
	Version    int `json:"version"`
	Partitions []struct {
		Topic     string   `json:"topic"`
		Partition *int32   `json:"partition"`
		Replicas  []*int32 `json:"replicas"`
	} `json:"partitions"`
}

var reassignmentJSONEncode = pureFunction{
	name: "reassignment_json_encode",
	definition: function.Definition{
		Summary:             "Encodes replica assignments for kafka-reassign-partitions.sh",
		MarkdownDescription: "Returns the assignments as JSON for the option `--reassignment-json-file` of Kafka's tool `kafka-reassign-partitions.sh`.",
		Parameters: []function.Parameter{function.MapParameter{
			Name: "assignments", ElementType: assignmentArgument,
			MarkdownDescription: "Assignments by topic name. Each has the broker IDs of the replicas, keyed by partition number. Partitions that are missing do not change.",
		}},
		Return: function.StringReturn{},
	},
	run: func(arguments []attr.Value) (attr.Value, *function.FuncError) {
		document := reassignmentJSON{Version: reassignmentVersion, Partitions: []partitionReplicas{}}
		topics := elements(arguments[0])
		for _, topic := range slices.Sorted(maps.Keys(topics)) {
			partitions, err := replicasOf(topics[topic])
			if err != nil {
				return nil, badArgument(0, fmt.Errorf("topic %s: %w", topic, err))
			}
			for _, p := range slices.Sorted(maps.Keys(partitions)) {
				document.Partitions = append(document.Partitions, partitionReplicas{topic, p, partitions[p]})
			}
		}
		if err := document.check(); err != nil {
			return nil, badArgument(0, err)
		}
		text, err := json.Marshal(document)
		if err != nil {
			return nil, badArgument(0, err)
		}
		return types.StringValue(string(text)), nil
	},
}

var reassignmentJSONDecode = pureFunction{
	name: "reassignment_json_decode",
	definition: function.Definition{
		Summary: "Decodes replica assignments of kafka-reassign-partitions.sh",
		MarkdownDescription: "Returns the assignments in a JSON document of Kafka's tool `kafka-reassign-partitions.sh`, by topic. You can also pass the complete output " +
			"of the tool: with `--generate`, the function returns the proposed assignments, not the current ones.\n\n" +
			"!> **Warning:** The function ignores `log_dirs`, so no replica moves between the disks of a broker. Before you remove a disk, " +
			"empty it with Kafka's tool. The `check` block of the example warns if the document names a directory. The function " +
			"accepts such a document, because the tool also writes directories into its output for a rollback.\n\n" +
			"~> **Note:** The output of `--execute` contains the assignments from **before** the reassignment, for a rollback. " +
			"Applying them moves the replicas back.\n\n" +
			"The attribute `assignment` needs all partitions of a topic. If the document lists only some, merge it with the current " +
			"assignment. The example does that.",
		Parameters: []function.Parameter{function.StringParameter{
			Name: "json", MarkdownDescription: "JSON document, or output of the tool that contains it.",
		}},
		Return: function.MapReturn{ElementType: assignmentResult},
	},
	run: func(arguments []attr.Value) (attr.Value, *function.FuncError) {
		text, _ := arguments[0].(types.String)
		document, err := decodeReassignment(text.ValueString())
		if err == nil {
			err = document.check()
		}
		if err != nil {
			return nil, badArgument(0, err)
		}
		topics := map[string]map[int32][]int32{}
		for _, p := range document.Partitions {
			if topics[p.Topic] == nil {
				topics[p.Topic] = map[int32][]int32{}
			}
			topics[p.Topic][p.Partition] = p.Replicas
		}
		assignments := make(map[string]attr.Value, len(topics))
		for topic, partitions := range topics {
			assignments[topic] = replicasValue(partitions)
		}
		return types.MapValueMust(assignmentResult, assignments), nil
	},
}

// decodeReassignment returns the JSON document in the output of Kafka's tool, or in a text without
// anything else.
func decodeReassignment(text string) (reassignmentJSON, error) {
	heading := max(0, strings.Index(text, proposedHeading))
	brace := strings.Index(text[heading:], "{")
	if brace < 0 {
		return reassignmentJSON{}, errors.New("it contains no JSON object; pass the JSON of kafka-reassign-partitions.sh")
	}
	start := heading + brace

	input := reassignmentInput{Version: reassignmentVersion} // Kafka's tool has the same default
	decoder := json.NewDecoder(strings.NewReader(text[start:]))
	if err := decoder.Decode(&input); err != nil {
		return reassignmentJSON{}, fmt.Errorf("it is not the JSON of kafka-reassign-partitions.sh: %s", explainJSON(err, text, start))
	}
	if strings.Contains(text[start+int(decoder.InputOffset()):], "{") {
		return reassignmentJSON{}, errors.New("it contains more than one JSON object; pass only one of them")
	}
	return input.document()
}

// document returns the input as a document, or an error if a part of it is missing.
func (r reassignmentInput) document() (reassignmentJSON, error) {
	document := reassignmentJSON{Version: r.Version, Partitions: []partitionReplicas{}}
	if r.Partitions == nil {
		return document, errors.New(`the JSON has no "partitions"; pass the JSON that kafka-reassign-partitions.sh --generate prints`)
	}
	if r.Version != reassignmentVersion {
		return document, fmt.Errorf("the JSON has version %d, and only version %d is supported", r.Version, reassignmentVersion)
	}

	for _, p := range r.Partitions {
		if p.Partition == nil {
			return document, fmt.Errorf(`topic %s: "partition" is missing`, p.Topic)
		}
		partition := partitionReplicas{Topic: p.Topic, Partition: *p.Partition}
		for _, broker := range p.Replicas {
			if broker == nil {
				return document, fmt.Errorf("topic %s: partition %d has null instead of a broker ID", p.Topic, *p.Partition)
			}
			partition.Replicas = append(partition.Replicas, *broker)
		}
		document.Partitions = append(document.Partitions, partition)
	}
	return document, nil
}

// jsonKinds names the types of reassignmentInput as users know them.
var jsonKinds = map[reflect.Kind]string{
	reflect.Int:    "a whole number",
	reflect.Int32:  "a whole number",
	reflect.String: "a string",
	reflect.Slice:  "a list",
	reflect.Struct: "an object",
}

// explainJSON returns a decoding error with its position in the text. The document begins at start.
func explainJSON(err error, text string, start int) string {
	position := func(offset int64) string {
		lines := strings.Split(text[:min(len(text), start+int(offset))], "\n")
		return fmt.Sprintf("line %d, column %d", len(lines), utf8.RuneCountInString(lines[len(lines)-1]))
	}

	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		return fmt.Sprintf("%s: %s", position(syntax.Offset), syntax)
	}
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return fmt.Sprintf("%s: %q needs %s, found %s", position(wrong.Offset), wrong.Field, jsonKinds[wrong.Type.Kind()], wrong.Value)
	}
	if errors.Is(err, io.ErrUnexpectedEOF) {
		return "the text ends too early"
	}
	return err.Error()
}

// check returns the first mistake for which Kafka's tool would reject the document.
func (r reassignmentJSON) check() error {
	type id struct {
		topic     string
		partition int32
	}
	seen := map[id]bool{}
	for _, p := range r.Partitions {
		if p.Topic == "" {
			return errors.New(`an element of "partitions" has no "topic"`)
		}
		if p.Partition < 0 {
			return fmt.Errorf(`topic %s: "partition" is negative`, p.Topic)
		}
		if seen[id{p.Topic, p.Partition}] {
			return fmt.Errorf("topic %s: partition %d is listed twice", p.Topic, p.Partition)
		}
		seen[id{p.Topic, p.Partition}] = true
		for _, problem := range placement.CheckReplicas(int(p.Partition), p.Replicas) {
			return fmt.Errorf("topic %s: %s", p.Topic, problem)
		}
	}
	return nil
}
