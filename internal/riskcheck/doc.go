// SPDX-License-Identifier: MPL-2.0

// Package riskcheck is the one place that checks risks. A resource describes its Change, and passes it to
// runstate.Run.CheckRisks. Each check of the list reads Facts, and calls the pure rules of package risk.
package riskcheck
