// SPDX-License-Identifier: MPL-2.0

package story

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// The animation in README.md has the steps of the demo.
func TestRecordingHasAllSteps(t *testing.T) {
	shown, err := os.ReadFile(filepath.Join(root, RecordingFile))
	if err != nil {
		t.Fatal(err)
	}
	lines := recordedText(string(shown))
	for _, s := range (&demo{}).story() {
		at := slices.Index(lines, s.title)
		if at < 0 {
			t.Fatalf("%s has no step %q after the ones before it, run make demo-recording", RecordingFile, s.title)
		}
		lines = lines[at+1:]
	}
}

func TestRecording(t *testing.T) {
	var transcript strings.Builder
	transcript.WriteString("\n== 1. Build the provider\n\nThe provider is built.\n")
	for _, s := range (&demo{}).story() {
		transcript.WriteString("\n== 3. " + s.title + "\n\n$ terraform plan\n      ~ \x1b[1mname\x1b[0m = <1>\n")
	}
	transcript.WriteString("\n== Summary\n\nok\n")
	svg := Recording(transcript.String())
	var want []string
	for _, s := range (&demo{}).story() {
		want = append(want, s.title, "$ terraform plan", "  ~ name = <1>")
	}
	if got := recordedText(svg); !slices.Equal(got, want) {
		t.Errorf("got the text %q, want %q", got, want)
	}
	if strings.Count(svg, `"s still `) != 2 {
		t.Error("not one screen is drawn without animations")
	}
}

// The date that an error proposes for accept_risks depends on the day of the recording.
func TestCompareRecording(t *testing.T) {
	transcript := func(entry string) string {
		return "\n== 4. " + stillStep + "\n\nAdd \"" + entry + "\" to accept_risks.\n"
	}
	svg := Recording(transcript("data_loss:a@2027-01-02"))

	if err := CompareRecording(svg, transcript("data_loss:a@2031-11-30")); err != nil {
		t.Error(err)
	}
	if err := CompareRecording(svg, transcript("data_loss:b@2027-01-02")); err == nil {
		t.Error("the recording of another text was accepted")
	}
}

func TestRecordingLeavesOutTheFillOfDisks(t *testing.T) {
	transcript := func(row string) string { return "\n== 4. " + stillStep + "\n\n" + row + "\n" }
	svg := Recording(transcript("1  9 -> 7  6.0 MiB -> 4.0 MiB  0 -> 0"))

	if err := CompareRecording(svg, transcript("1  9 -> 7  6.0 MiB -> 4.0 MiB  68 -> 68")); err != nil {
		t.Error(err)
	}
	if err := CompareRecording(svg, transcript("1  9 -> 8  6.0 MiB -> 4.0 MiB  0 -> 0")); err == nil {
		t.Error("the recording of other replicas was accepted")
	}
}
