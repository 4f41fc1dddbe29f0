// SPDX-License-Identifier: MPL-2.0

// Package kafkaapi sends Kafka's admin requests and returns domain types. No message of Kafka's protocol
// leaves it.
//
// [Client] has one method for each admin operation. Most take many entities in one call and return
// an error for each of them. Concurrent calls share requests. The methods that begin with Prefetched or
// Cached are for a refresh, and may return an earlier response.
//
//	configs          entity.go has the objects with configs; describeconfigs.go, alterconfigs.go, configresources.go
//	topics           topics.go, topicname.go, createtopics.go, awaybrokers.go, deletetopics.go, latedeletion.go,
//	                 reassignments.go, topicstate.go; defaultcounts.go: the counts that a new topic leaves to the cluster
//	replicas         health.go: which are healthy, and which a reassignment waits for; logdirs.go: their disks
//	read-only plans  standin.go: validates topics under another name
//	records          offsets.go; writes.go: the latest timestamps; producers.go: transaction markers;
//	                 selection.go: only some partitions; firstoffsets.go: where the logs of followers begin;
//	                 tieredoffsets.go: how much of them they know to be in tiered storage
//	stored history   logs.go: the offsets and sizes of logs; logranges.go: the offsets alone, for live rates
//	ListOffsets      lookups.go sends it to the leaders; tiered.go: without overloading tiered storage;
//	                 leaders.go: without waiting for a hung broker again
//	groups           groups.go, sharegroups.go, streamsgroups.go; members.go: what the members of groups read
//	transactions     transactions.go: the transactional IDs in use
//	access           acls.go, aclprincipals.go, scram.go, quotas.go; confirm.go checks their writes, and users.go orders them
//	older brokers    aclversions.go: the ACLs that they cannot store; scramnames.go: the users that they list encoded
//	the cluster      brokers.go, cordons.go; abilities.go: which changes it validates and accepts
//	controllers      controllers.go: which nodes they are, and errors about them
//	an old broker    unregister.go; views.go: whether all brokers agree, and whether they hide topics
//	a large refresh  prefetch.go: reads before they are asked for; listing.go: all objects of a kind at once
//	many moves       recentlogdirs.go, movehistory.go: reads for one topic that serve others
//	all brokers      allbrokers.go asks them in parallel; agreed.go: until none lags
//	writes           retry.go: repeats a write until it has an outcome, and waits until brokers show it
//	the protocol     api.go: how each of these files describes its requests
//	errors           brokererrors.go
//	connections      the package transport; client.go has aliases for its types
//	the client       identity.go: the user and the password with which it logs in
//
// An AlterConfigs takes this way to a broker:
//
//	Client.AlterConfigs   alterconfigs.go       checks the alterations
//	Batcher.DoAll, work   batching/batcher.go   sends them with those of other calls
//	writer.run            retry.go              repeats the request until each has an outcome
//	Client.Send           transport/retry.go    finds a broker that responds, and sends the request
//
// The request itself is built next to the method: here in Client.alterRequest.
package kafkaapi
