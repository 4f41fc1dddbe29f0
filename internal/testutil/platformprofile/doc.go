// SPDX-License-Identifier: MPL-2.0

// Package platformprofile describes how managed services and other brokers differ from Apache Kafka.
// [testbed.Recorder.Imitate] shows the differences of a profile in front of real brokers.
//
//	profiles.go   the profiles, with a source for each difference
//	requests.go   the requests and versions that platforms have offered, with their sources
//	apis.go       missing and older requests, and logins
//	confluent.go  the feature, the placement constraints and the tiered storage of Confluent Server
//	topics.go     replicas, partitions and brokers
//	configs.go    topic configs that a platform adds, drops or locks
//	acls.go       ACLs and principals
package platformprofile
