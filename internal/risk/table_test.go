// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// guideRows returns the cells of the guide's table of configs, by config.
func guideRows(t *testing.T) map[string][]string {
	t.Helper()
	guide, err := os.ReadFile("../../templates/guides/outages-and-lockouts.md")
	if err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(string(guide), "| config | outage | note |\n")
	table, _, _ = strings.Cut(table, "\n\n")

	rows := map[string][]string{}
	for line := range strings.Lines(table) {
		cells := strings.Split(line, "|")
		for _, key := range regexp.MustCompile("`([^`]+)`").FindAllStringSubmatch(cells[1], -1) {
			rows[key[1]] = cells[2:4]
		}
	}
	return rows
}

func TestGuideHasEachRuleAboutOutages(t *testing.T) {
	// This config only turns other rules off.
	want := slices.DeleteFunc(Keys(Outage), func(key string) bool { return key == timestampType })
	if got := slices.Sorted(maps.Keys(guideRows(t))); !slices.Equal(got, want) {
		t.Errorf("The guide has\n%v\nand the table of rules has\n%v", got, want)
	}
}

func TestGuideHasTheFloors(t *testing.T) {
	below := regexp.MustCompile(`^ below (\d+) ?(KiB|MiB|second|minute)?`)
	units := map[string]int{"": 1, "KiB": 1024, "MiB": 1 << 20, "second": 1000, "minute": 60_000}
	verdict := func(key string, value int) string {
		change, _ := setting(Values{cleanupPolicy: "compact"}, fmt.Sprintf("%s=%d", key, value))
		return verdicts(TopicOutage("t", change))
	}

	for key, cells := range guideRows(t) {
		for i, want := range []string{"outage:t", "note"} {
			found := below.FindStringSubmatch(cells[i])
			if found == nil {
				if strings.TrimSpace(cells[i]) == "" && verdict(key, 1) == want {
					t.Errorf("%s = 1 is reported as %s, and the guide has no floor", key, want)
				}
				continue
			}

			n, _ := strconv.Atoi(found[1])
			if n *= units[found[2]]; verdict(key, n-1) != want || verdict(key, n) == want {
				t.Errorf("The guide says that %s is %s%s, but %d is %q and %d is %q", key, want, found[0], n-1, verdict(key, n-1), n, verdict(key, n))
			}
		}
	}
}

// A plan reads the configs of a topic only if MayStopTopic says so. A rule that depends on a second config stays silent
// unless worstCase has a value for it.
func TestWorstCaseCoversEachOutageOfATopic(t *testing.T) {
	samples := []string{"0", "100000", "1073741824", "compact", "CreateTime", "true"}
	brokerOnly := []string{brokerMinLag, brokerMaxLag, cleanerThreads}

	var configs []string
	for _, key := range slices.Concat(Keys(Names()...), slices.Collect(maps.Keys(brokerKeys))) {
		for _, value := range samples {
			if !slices.Contains(brokerOnly, key) {
				configs = append(configs, key+"="+value)
			}
		}
	}
	slices.Sort(configs)
	configs = slices.Compact(configs)

	for _, changed := range configs {
		if _, set := setting(Values{}, changed); MayStopTopic(set, nil) {
			continue
		}
		for _, present := range configs {
			_, was := setting(Values{}, present)
			if change, _ := setting(was, changed); slices.ContainsFunc(change.Effects(Outage), Effect.isHarm) {
				t.Fatalf("%s is an outage with %s, but the plan would not read that. Add it to worstCase.", changed, present)
			}
		}
	}
}
