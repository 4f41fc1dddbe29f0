// SPDX-License-Identifier: MPL-2.0

package functions

import (
	"encoding/json"
	"reflect"
	"testing"
)

// A text is invalid, or its assignments are the same after another encoding.
func FuzzReassignmentJSON(f *testing.F) {
	for _, text := range []string{
		`{"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[1,2],"log_dirs":["any","any"]}]}`,
		"Current partition replica assignment\n{\"version\":1,\"partitions\":[]}\n\nProposed partition reassignment configuration\n{\"version\":1,\"partitions\":[{\"topic\":\"a\",\"partition\":1,\"replicas\":[3]}]}",
		`{"version":1,"partitions":[{"topic":"a","replicas":[1]}]}`, `{"version":2,"partitions":[]}`, `{"version":1}`, `{`, ``,
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		document, err := decodeReassignment(text)
		if err == nil {
			err = document.check()
		}
		if err != nil {
			if err.Error() == "" {
				t.Error("The error has no text")
			}
			return
		}
		encoded, err := json.Marshal(document)
		if err != nil {
			t.Fatal(err)
		}
		again, err := decodeReassignment(string(encoded))
		if err != nil || !reflect.DeepEqual(again, document) {
			t.Errorf("%s is %+v, and then %+v (%v)", encoded, document, again, err)
		}
	})
}

// A text is invalid, or a number that is not negative.
func FuzzUnits(f *testing.F) {
	for _, text := range []string{"7d", "1h30m", "1.5GiB", "8192PiB", "-1", ""} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, q := range []quantity{durations, byteSizes} {
			if n, err := q.parse(text); err == nil && n < 0 {
				t.Errorf("The %s %q is %d", q.name, text, n)
			}
		}
	})
}
