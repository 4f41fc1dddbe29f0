// SPDX-License-Identifier: MPL-2.0

// Package acctest tests the provider in process, without the Terraform CLI. It calls the protocol
// server like Terraform core does, and fails the test if core would report an error of the
// provider.
//
// A [Terraform] has one configuration of the provider. A [Walk] is one process of the provider:
// core starts one for validate, one for plan and one for apply. A [Resource] is one resource in the
// state. Values are plain Go values, see [Values].
//
// A [Harness] adds a cluster of real brokers and a recorder of the requests. Most tests of resources
// start with one.
//
// The package makes the checks of core: a planned value equals the configured or prior one unless
// it is computed, the second plan during apply agrees with the first, the applied state equals the
// plan, and write-only values are in neither the plan nor the state.
package acctest
