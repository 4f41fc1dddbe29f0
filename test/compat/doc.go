// SPDX-License-Identifier: MPL-2.0

// Package compat runs the acceptance tests of topic configs, broker configs and replica moves on Kafka 4.4
// with separate controllers, on 4.0 and 3.9 in KRaft mode, and on 3.6, 2.4 and 2.2 with ZooKeeper. On these and on
// Kafka 3.0 in KRaft mode, it checks that plans change nothing. On 3.7 in KRaft mode and 3.9 with ZooKeeper, it
// has only the cases that make test lacks. On 3.6 and 3.7, further clusters show the loss of a retention in
// hours (KAFKA-17584). On 3.4 with ZooKeeper, it checks only the names of SCRAM users (KAFKA-15243).
//
// The tables list the APIs that each version lacks. A test fails if a broker supports a listed API,
// or lacks another one. A case that needs a missing API checks the documented behavior without it.
//
// COMPAT=1 (make test-compat) runs all cases and prints a table. By default, only the most
// important cases run, on the oldest version. A version, such as COMPAT=3.0.2, selects its platforms.
package compat
