// SPDX-License-Identifier: MPL-2.0

// Command bench measures the provider and a provider that does nothing (the floor), on real brokers
// with and without network latency. Both are measured on the same machine at the same time, so that
// their ratio is meaningful.
//
//	bench -preset full|quick [-only topics,planner] [-runs n] [-write]
//	bench -preset builds -beside path/to/terraform-provider-kafka
//	bench [-subjects "topic configs;broker configs"] [-sizes 100,1000] [-latencies 0ms,20ms] [-parallelism 10,50] [-runs 3]
//	      [-commands "plan, unchanged"]
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

type options struct {
	tables []table
	// write means that the tables replace those in the pages.
	write bool
	// beside is the absolute path of another build of the provider to compare with, or empty.
	beside string
}

// series is a set of measurements in all combinations. Without commands, all commands are measured.
type series struct {
	subjects, commands []string
	sizes, parallelism []int
	latencies          []time.Duration
	runs               int
}

func main() {
	if err := measureAll(); err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		os.Exit(1)
	}
}

func measureAll() error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	o, err := parse(os.Args[1:])
	if err != nil {
		return err
	}

	return run(ctx, o)
}

func parse(args []string) (o options, err error) {
	set := flag.NewFlagSet("bench", flag.ContinueOnError)
	preset := set.String("preset", "", "preset to measure: full, quick or builds. It ignores all other flags except -beside, -only, -runs and -write")
	only := set.String("only", "", "tables of the preset to measure, separated by commas")
	subjects := set.String("subjects", topicsByCount, "kinds of resources, separated by semicolons: "+strings.Join(subjectNames(), "; "))
	commands := set.String("commands", "", "commands to measure, separated by semicolons, such as \"plan, unchanged\"")
	sizes := set.String("sizes", "100,1000", "numbers of topics")
	parallelism := set.String("parallelism", "10,50", "values of Terraform's -parallelism")
	latencies := set.String("latencies", "0ms,20ms", "network latency to add to each response")
	runs := set.Int("runs", 0, "number of measurements of each command, of which the median is used (default 3, or the number in the preset)")
	set.BoolVar(&o.write, "write", false, "write the tables into "+strings.Join(pages, ", "))
	set.Func("beside", "another build of terraform-provider-kafka to compare with, in place of the floor", func(path string) (err error) {
		if o.beside, err = filepath.Abs(path); err == nil {
			_, err = exec.LookPath(o.beside)
		}
		return err
	})
	if err = set.Parse(args); err != nil {
		return o, err
	}

	if o.write && (*preset != "full" || o.beside != "") {
		return o, errors.New("-write needs -preset full, without -beside")
	}
	if *preset != "" {
		o.tables, err = presetTables(*preset, *only)
		for _, t := range o.tables {
			for i, s := range t.series {
				t.series[i].runs = cmp.Or(*runs, s.runs)
			}
		}
		return o, err
	}
	if *only != "" {
		return o, errors.New("-only needs -preset")
	}

	s := series{subjects: strings.Split(*subjects, ";"), runs: cmp.Or(*runs, 3)}
	if *commands != "" {
		s.commands = strings.Split(*commands, ";")
	}
	if s.sizes, err = numbers(*sizes); err != nil {
		return o, err
	}
	if s.parallelism, err = numbers(*parallelism); err != nil {
		return o, err
	}
	for text := range strings.SplitSeq(*latencies, ",") {
		d, err := time.ParseDuration(text)
		if err != nil {
			return o, err
		}
		s.latencies = append(s.latencies, d)
	}
	o.tables = []table{{series: []series{s}, format: withFloor}}
	return o, s.check()
}

// check returns an error for values that cannot be measured.
func (s series) check() error {
	if _, err := subjectsOf(s.subjects); err != nil {
		return err
	}
	if s.runs < 1 {
		return fmt.Errorf("-runs %d: at least one", s.runs)
	}
	for _, name := range s.commands {
		if !slices.ContainsFunc(course{}.allSteps(), func(known step) bool { return known.name == name }) {
			return fmt.Errorf("there is no command %q", name)
		}
	}
	return nil
}

func numbers(text string) ([]int, error) {
	var all []int
	for part := range strings.SplitSeq(text, ",") {
		n, err := strconv.Atoi(part)
		if err != nil || n < 1 {
			return nil, fmt.Errorf("%q is not a positive number", part)
		}
		all = append(all, n)
	}
	return all, nil
}
