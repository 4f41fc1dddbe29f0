// SPDX-License-Identifier: MPL-2.0

// Package example has operators with a test, and the same ones without an assertion.
package example

const limit = 2 + 1

func tested(n *int, isOff bool) int {
	if n != nil && !isOff {
		return *n - 1 + limit
	}
	return 0
}

func untested(n int, isOff bool, name string) (bool, string) {
	return n+1 < limit || !isOff, name + "s"
}
