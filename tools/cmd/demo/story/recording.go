// SPDX-License-Identifier: MPL-2.0

package story

import (
	"fmt"
	"html"
	"regexp"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/tools/cmd/demo/terminalsvg"
)

// RecordingFile is the animation in README.md.
const RecordingFile = exampleDir + "/recording.svg"

// stillStep is the step that programs without animations show.
const stillStep = "Plan: changes outside Terraform show as drift"

// Recording returns the story as an animated SVG. transcript is the output of the demo.
func Recording(transcript string) string {
	var screens []terminalsvg.Screen
	for _, s := range (&demo{}).story() {
		_, text, _ := strings.Cut(transcript, ". "+s.title+"\n\n")
		text, _, _ = strings.Cut(text, "\n== ")
		text = strings.ReplaceAll("\n"+text, "\n    ", "\n") // see indent
		screens = append(screens, terminalsvg.Screen{Title: s.title, Text: strings.TrimSpace(text), Still: s.title == stillStep})
	}
	return terminalsvg.Draw("make demo: Terraform sets configs, moves replicas, detects drift, balances three Kafka "+
		"brokers, and rejects an invalid value and data loss", screens)
}

var (
	svgText = regexp.MustCompile(`<text[^>]*>(.*?)</text>`)
	svgTag  = regexp.MustCompile(`<[^>]*>`)
	// expiry is the date of an entry for accept_risks, which depends on the day of the run.
	expiry = regexp.MustCompile(`@\d{4}-\d\d-\d\d`)
	// fill is the last column in the table of a balance, which depends on the disk of the machine.
	fill = regexp.MustCompile(`(iB)\s+\d+ -> \d+\b`)
)

// CompareRecording returns an error if an animation shows other text than this output of the demo.
func CompareRecording(svg, transcript string) error {
	got, want := recordedWords(svg), recordedWords(Recording(transcript))
	same := 0
	for same < min(len(got), len(want)) && got[same] == want[same] {
		same++
	}

	if same < max(len(got), len(want)) {
		return fmt.Errorf("it shows %q, and the demo prints %q", excerpt(got, same), excerpt(want, same))
	}
	return nil
}

// recordedWords returns the words of an animation, without dates and without the fill of disks.
func recordedWords(svg string) []string {
	text := joinLines(strings.Join(recordedText(svg), "\n"))
	return strings.Fields(fill.ReplaceAllString(expiry.ReplaceAllString(text, "@DATE"), "$1 FILL"))
}

// recordedText returns the lines of text in an animation.
func recordedText(svg string) []string {
	var lines []string
	for _, found := range svgText.FindAllStringSubmatch(svg, -1) {
		lines = append(lines, html.UnescapeString(svgTag.ReplaceAllString(found[1], "")))
	}
	return lines
}

// excerpt returns the words around a position.
func excerpt(words []string, at int) string {
	return strings.Join(words[max(at-10, 0):min(at+10, len(words))], " ")
}
