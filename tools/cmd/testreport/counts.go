// SPDX-License-Identifier: MPL-2.0

package main

import (
	"strings"
)

// acceptancePrefix begins the names of acceptance tests. All others are unit tests.
const acceptancePrefix = "TestAcc"

// count is how many tests of one kind ended how.
type count struct {
	passed, failed, skipped int
}

// ran is the number of tests that did something: a skipped one did not.
func (c count) ran() int { return c.passed + c.failed }

func (c count) plus(o count) count {
	return count{c.passed + o.passed, c.failed + o.failed, c.skipped + o.skipped}
}

func (c *count) add(outcome string) {
	switch outcome {
	case actionPass:
		c.passed++
	case actionSkip:
		c.skipped++
	default:
		c.failed++
	}
}

// counts is a count per kind of test.
type counts struct {
	unit, acceptance count
}

func (c *counts) kind(testName string) *count {
	if strings.HasPrefix(testName, acceptancePrefix) {
		return &c.acceptance
	}
	return &c.unit
}
