// SPDX-License-Identifier: MPL-2.0

// Package batching lets many callers share few requests. Terraform asks a provider for ten
// resources at a time, each by itself. Sent one by one, their requests would mostly wait for the
// network. The package does not import anything about Kafka.
//
//   - [Batcher] sends the requests of concurrent callers together.
//   - [Prefetch] fetches responses before they are asked for, in a large plan.
//   - [Cached] keeps one value that all callers need.
package batching
