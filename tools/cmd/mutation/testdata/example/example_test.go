// SPDX-License-Identifier: MPL-2.0

package example

import "testing"

func TestExample(t *testing.T) {
	if tested(new(5), false) != 7 || tested(new(5), true) != 0 || tested(nil, false) != 0 {
		t.Error("wrong result")
	}
	untested(5, false, "")
}
