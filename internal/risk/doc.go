// SPDX-License-Identifier: MPL-2.0

// Package risk decides what a planned change does to the running cluster. Its rules are pure functions from
// facts to findings. Package riskcheck reads the facts and calls them.
//
//	finding.go       the names of risks, and the three kinds of findings
//	policy.go        fail_on_risks and accept_risks
//	configchange.go  effective configs before and after a change
//	layers.go        the levels from which a topic inherits, and the edits of one plan that add up
//	written.go       the earlier writes of an apply, with and without which a write must do a harm
//	moves.go         a move as an edit that gives a partition the values of another broker; moveharms.go: its findings
//	tieredmoves.go   a move that can delete the oldest records of a tiered topic
//	wayout.go        the remedy for a harmful move
//	configrules.go   the table of rules about configs
//	retention.go     the rules about configs that delete records, and tiering.go those about tiered storage
//	cleanup.go       changes of the way in which Kafka deletes, and the topics that hold state
//	resets.go        overwrite: a reset that shortens a retention before any record is old enough
//	outside.go       the values from outside Terraform, whose overwrite counts like a reset, and how to keep them
//	overwrite.go     overwrite: configs, secrets and quotas that the user has not given up
//	slips.go         a declared retention that is 0 or has the wrong unit, and a purge that stays
//	returning.go     removed configs that the restart of a broker can bring back
//	records.go       facts about records, and counts from them; unread.go: which of them groups have not read
//	dataloss.go      data_loss and unread_data_loss of a topic, and defaults.go at each of its brokers
//	localsizes.go    a size limit where the reported sizes leave out tiered storage
//	writes.go        facts about the latest records of a topic
//	replacement.go   what other resources have declared for a topic that is replaced
//	keyorder.go      key_order, and the outage if the keys are those of an internal topic
//	outage.go        findings about configs that stop clients or brokers
//	limits.go        rules: values that are too low
//	recordlimits.go  rules: limits on size and timestamps that the records exceed
//	applications.go  rules: the topics of Kafka Streams and Kafka Connect
//	insync.go        rules: min.insync.replicas and the replicas in sync
//	together.go      min.insync.replicas together with other changes of the plan
//	leaderless.go    rules: min.insync.replicas while a partition has no leader
//	startup.go       rules: values with which a broker does not start
//	index.go         rules: an index that is smaller than those of the active segments
//	cleaner.go       rules: values that stop compaction
//	addresses.go     rules: hosts and ports that a broker needs at its start
//	oldkafka.go      rules: defects of old versions, and retentionhours.go the one that drops a retention in hours
//	listeners.go     rules: listeners, and how clients log in
//	quotas.go        rules: quotas, and quotatraffic.go those that the stored traffic exceeds
//	acls.go          rules: ACLs that lock out Terraform or everyone; authorizer.go reads ACLs as Kafka does
//	exposure.go      the last ACL of a topic or of the cluster, and a Deny that matches nothing
//	dialect.go       how versions of Kafka differ in ACLs, and which hosts an ACL matches
//	aclchanges.go    all changes of ACLs in a plan; access.go: which clients they take access from
//	uses.go          rules: ACLs and credentials of running applications
//	logins.go        a user that loses its last credential, judged like the removal of its Allows
//	opentopics.go    users without an Allow that lose their last credential while every user may use a topic
//	self.go          Terraform as a client, and its own credential
package risk
