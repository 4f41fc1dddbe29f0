// SPDX-License-Identifier: MPL-2.0

// Package testbed starts real Kafka brokers for tests, the demo and benchmarks.
//
// The brokers run on the local JVM, with JAR files from Maven, or in containers ([StartDocker]).
// files/compose.yaml has their settings. Most tests use the cluster that all tests share ([Shared]). Tests
// that stop brokers or change cluster settings start their own one ([Own]). [Record] starts a proxy
// that understands the Kafka protocol: it counts requests, and can drop or replace responses.
//
// [Options] set the Kafka version (down to 2.2 with ZooKeeper), and add brokers, a separate
// controller, listeners with TLS (package certs creates their keystores) or SASL (package oauth
// issues tokens, [StartKDC] Kerberos tickets), an authorizer, tiered storage, properties and network
// proxies.
//
// [ProductionOptions] give a cluster with two log directories on each broker. [Cluster.FailLogDir] and
// [Cluster.HoldOutOfSync] make replicas of a running broker unhealthy, until [Cluster.Repair].
// [Cluster.StartProducer] shows whether an acknowledged record is lost meanwhile.
// [Cluster.BusyTopic] gives a topic that is old, busy and replicated.
//
// The package needs Linux or macOS, Java 25 or later, and Maven. The provider must not import it.
package testbed
