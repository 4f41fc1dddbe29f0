// SPDX-License-Identifier: MPL-2.0

package export

import (
	"errors"
	"strings"
	"testing"
)

func TestWarningOfTheDefaultMinimum(t *testing.T) {
	for name, c := range map[string]struct {
		value string
		err   error
		want  string
	}{
		"exported":    {},
		"Kafka's own": {value: "1"},
		"left out":    {value: "2", want: "min.insync.replicas = 2"},
		"not read":    {err: errors.New("no broker responds"), want: "cannot read: no broker responds"},
	} {
		var out strings.Builder
		(&export{out: &out}).warnOfMinimum(c.value, c.err)
		if got := out.String(); !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s: %q", name, got)
		}
	}
}
