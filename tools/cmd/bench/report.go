// SPDX-License-Identifier: MPL-2.0

package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// report is the content of the JSON file.
type report struct {
	Date      string   `json:"date"`
	Machine   string   `json:"machine"`
	Terraform string   `json:"terraform"`
	Kafka     string   `json:"kafka"`
	Figures   []figure `json:"figures"`
}

func readReport(file string) (r report, err error) {
	raw, err := os.ReadFile(file)
	if err == nil {
		err = json.Unmarshal(raw, &r)
	}
	return r, err
}

// newReport returns the report of this run, with the figures to keep.
func (o options) newReport() (report, error) {
	r := report{Date: time.Now().Format(time.DateOnly), Machine: machine(), Terraform: version(), Kafka: testbed.DefaultVersion}
	if !o.keep || o.json == "" {
		return r, nil
	}

	earlier, err := readReport(o.json)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return r, fmt.Errorf("read %s: %w", o.json, err)
	}
	if len(earlier.Figures) > 0 && (earlier.Machine != r.Machine || earlier.Terraform != r.Terraform || earlier.Kafka != r.Kafka) {
		return r, fmt.Errorf("%s is from another machine, CLI or Kafka version: run without -only", o.json)
	}
	r.Figures = earlier.Figures
	return r, nil
}

// set adds a figure, or replaces an earlier one of the same work.
func (r *report) set(f figure) {
	i := slices.IndexFunc(r.Figures, func(old figure) bool { return old.work() == f.work() && old.Command == f.Command })
	if i < 0 {
		r.Figures = append(r.Figures, f)
	} else {
		r.Figures[i] = f
	}
}

// save writes the requested files.
func (o options) save(r report) error {
	if o.json != "" {
		raw, err := json.MarshalIndent(r, "", "  ")
		if err != nil {
			return err
		}
		if err := os.WriteFile(o.json, append(raw, '\n'), 0o600); err != nil {
			return err
		}
	}
	if o.markdown == "" {
		return nil
	}

	page, err := os.ReadFile(o.markdown)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return os.WriteFile(o.markdown, []byte(r.fill(string(page))), 0o600)
}

var processorName = regexp.MustCompile(`model name\s*: (.+)`)

func machine() string {
	text := fmt.Sprintf("%d cores, %s/%s", runtime.NumCPU(), runtime.GOOS, runtime.GOARCH)
	info, _ := os.ReadFile("/proc/cpuinfo") // only Linux has it
	if found := processorName.FindSubmatch(info); found != nil {
		text = string(found[1]) + ", " + text
	}
	return text
}

// version returns the first line of terraform version.
func version() string {
	path := os.Getenv("TF_ACC_TERRAFORM_PATH")
	if path == "" {
		path = "terraform"
	}
	text, err := exec.Command(path, "version").Output()
	if err != nil {
		return "unknown CLI"
	}
	first, _, _ := strings.Cut(string(text), "\n")
	return first
}
