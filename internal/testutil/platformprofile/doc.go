// SPDX-License-Identifier: MPL-2.0

// Package platformprofile describes how managed services and other brokers differ from Apache Kafka.
// [testbed.Recorder.Imitate] shows the differences of a profile in front of real brokers.
//
//	profiles.go   the profiles, with a source for each difference
//	apis.go       missing and older requests
//	topics.go     replicas, partitions and brokers
//	configs.go    topic configs that a platform adds, drops or locks
//	acls.go       ACLs and principals
package platformprofile
