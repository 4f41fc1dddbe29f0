// SPDX-License-Identifier: MPL-2.0

// Package configset compares the configs that a configuration declares with those that are set on a
// Kafka entity (a topic, a broker, a group), and computes the change to write.
//
// The package is pure. It knows neither Terraform nor a Kafka client, and its results depend on the
// arguments alone.
//
//   - change.go: [ForCreate], [ForUpdate] and [ForDestroy] return the [Change] to write; [Verify]
//     checks whether a broker shows it.
//   - check.go: [Definitions] find the names and values that brokers certainly reject.
//   - choices.go: [WrongChoice] finds a value that is none of the choices of a broker config.
//   - drift.go: [Refresh] computes the new [State] of a resource from the configs that brokers
//     describe. It decides which configs show as drift.
//   - equal.go: [Equal] compares two values by their [Type], because brokers print values in their
//     own spelling.
//   - keys.go: which keys a resource leaves alone, and which keys brokers know.
//   - listeners.go: lists of listeners, and keys with the prefix of one.
//   - scrub.go: [Scrub] removes secrets from the messages of brokers.
//   - unreviewed.go: [Unreviewed] finds the keys whose present value a plan may not have shown.
//
// Declared configs come in three maps: plain; sensitive, whose values are known but must not be
// shown; and write-only, whose values are known only while Terraform evaluates the configuration
// and are never stored.
package configset
