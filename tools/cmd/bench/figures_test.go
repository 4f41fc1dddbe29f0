// SPDX-License-Identifier: MPL-2.0

package main

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"
)

// The guide shows measured numbers with the date and the Terraform version of the measurement.
func TestGuideShowsMeasuredNumbers(t *testing.T) {
	raw, err := os.ReadFile("figures.json")
	if err != nil {
		t.Fatal(err)
	}
	var measured struct {
		Date      string   `json:"date"`
		Terraform string   `json:"terraform"`
		Figures   []figure `json:"figures"`
	}
	if err := json.Unmarshal(raw, &measured); err != nil {
		t.Fatal(err)
	}
	guide, err := os.ReadFile("../../../templates/guides/manage-many-topics.md")
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(guide), measured.Date) || !strings.Contains(string(guide), measured.Terraform) {
		t.Errorf("The guide does not say that it was measured on %s with %s", measured.Date, measured.Terraform)
	}
	rows := map[string]bool{}
	for _, f := range measured.Figures {
		if f.Subject == topicsByCount && f.Latency == 20*time.Millisecond && f.Parallelism == 10 {
			rows[guideRow(f)] = true
		}
	}
	shown := 0
	for line := range strings.Lines(string(guide)) {
		line = strings.TrimSpace(line)
		if !strings.HasPrefix(line, "| ") || strings.HasPrefix(line, "| topics") {
			continue
		}
		if shown++; !rows[line] {
			t.Errorf("Not measured: %s", line)
		}
	}
	if shown < 4 {
		t.Errorf("The guide shows %d rows of numbers", shown)
	}
}

func guideRow(f figure) string {
	return fmt.Sprintf("| %d | %s | %.1f s | %.1f s |", f.Topics, f.Command, f.Quiet.Seconds, f.Ours.Seconds)
}
