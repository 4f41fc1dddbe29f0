// SPDX-License-Identifier: MPL-2.0

// Package tiered tests the provider on brokers with tiered storage. Its tests run one after the other, and
// most of them share one cluster.
package tiered
