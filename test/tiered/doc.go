// SPDX-License-Identifier: MPL-2.0

// Package tiered tests the provider on brokers with tiered storage. Its tests share one cluster, and run
// one after the other.
package tiered
