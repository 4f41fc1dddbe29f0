// SPDX-License-Identifier: MPL-2.0

package main

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
)

// Names of subjects.
const (
	topicsByCount = "topic configs"
	topicsByKey   = "topic configs, for_each"
	brokers       = "broker configs"
	layouts       = "assignments"
	moreReplicas  = "added replicas"
	lowerMinimum  = "lower minimum"
	wholeTopics   = "topics"
	acls          = "ACLs"
	moreACLs      = "ACLs next to 80,000"
	quotas        = "quotas"
	credentials   = "SCRAM credentials"
	consumed      = "topic configs, one group each"
	muchConsumed  = "topic configs, ten groups each"
	twentySets    = "topic configs, 20 sets"
	smallCluster  = "topics on 6 brokers"
	largeCluster  = "topics on 60 brokers"
)

// subjectNames are the names of all subjects.
func subjectNames() (names []string) {
	for _, s := range knownSubjects() {
		names = append(names, s.name)
	}
	return names
}

// subject is a kind of resource and its configuration.
type subject struct {
	name string
	// resources is the configuration. Commands change var.edition.
	resources string
	// settings are further attributes of the provider block.
	settings string
	// own are the configs in the first edition of each topic, for subjects whose state is generated.
	own map[string]string
	// otherACLs is how many ACLs the cluster has that are not managed.
	otherACLs int
	// fixed means that there is one resource for each broker, regardless of the size.
	fixed bool
	// needsTopics means that each resource refers to a topic that exists.
	needsTopics bool
	// groups is how many consumer groups each topic has. They have not read its old records.
	groups int
	// activeGroups is how many groups with members each application of applications.go has.
	activeGroups int
	// fakeBrokers is the size of a simulated cluster that replaces the real one. It has otherTopics for each resource.
	fakeBrokers, otherTopics int
	// logsIn means that the provider connects as one of the users of users.go.
	logsIn bool
	// balances means that the configuration balances the cluster, simulated that this is one of package largecluster.
	balances, simulated bool
	// reset undoes the changes of an earlier run to the first topics, so that the next run does the same work.
	reset func(ctx context.Context, admin *kadm.Client, size int) error
	// cleanUp deletes the objects that the provider has left, so that the next run does the same work.
	cleanUp func(context.Context, *kadm.Client) error
}

// hasFloor reports whether the subject is compared with the floor. The others are compared with each other.
func (s subject) hasFloor() bool {
	return s.groups == 0 && s.activeGroups == 0 && s.fakeBrokers == 0 && !s.logsIn && !s.balances
}

// topicConfigs have the same resources, written with count or with for_each.
const topicConfigs = `
resource "kafka_topic_config" "t" {
  %s
  topic  = %s
  config = { "cleanup.policy" = "delete", "retention.ms" = tostring(604800000 + var.edition), "min.insync.replicas" = "1", "segment.bytes" = "1073741824" }
}
`

// topicConfigsOwn are the configs of the first edition on the brokers.
var topicConfigsOwn = map[string]string{
	"cleanup.policy": "delete", "retention.ms": "604800000", "min.insync.replicas": "1", "segment.bytes": "1073741824",
}

const minimums = `
resource "kafka_topic_config" "t" {
  count  = var.size
  topic  = format("bench-%05d", count.index)
  config = { "min.insync.replicas" = 2 - var.edition }
}
`

// One resource for each of the three brokers, and one for the cluster default.
const brokerConfigs = `
resource "kafka_broker_config" "b" {
  count     = 3
  broker_id = count.index + 1
  config    = { "log.cleaner.threads" = tostring(1 + var.edition % 2), "log.cleaner.io.max.bytes.per.second" = "1.0E9" }
}
resource "kafka_broker_config" "default" {
  cluster_default = true
  config          = { "log.retention.ms" = tostring(604800000 + var.edition) }
}
`

// Each edition moves one replica of each topic to a different broker.
const assignments = `
resource "kafka_topic_assignment" "t" {
  count      = var.size
  topic      = format("bench-%05d", count.index)
  assignment = { "0" = [(count.index + var.edition) % 3 + 1] }
}
`

const addedReplicas = `
resource "kafka_topic_assignment" "t" {
  count              = var.size
  topic              = format("bench-%05d", count.index)
  replication_factor = 2 + var.edition
}
`

// acceptUnread lets the step [planLower] pass.
const acceptUnread = `accept_risks = ["unread_data_loss:bench-*"]`

// newTopic begins the names of the topics that [newTopics] creates.
const newTopic = "new-"

const newTopics = `
resource "kafka_topic" "t" {
  count               = var.size
  name                = format("` + newTopic + `%05d", count.index)
  partitions          = 1
  replication_factor  = 1
  config              = { "cleanup.policy" = "delete", "retention.ms" = tostring(604800000 + var.edition) }
  deletion_protection = false
}
`

const accessRules = `
resource "kafka_acl" "a" {
  count               = var.size
  acl_principal       = format("User:bench-%05d", count.index)
  acl_operation       = var.edition % 2 == 0 ? "Read" : "Write"
  acl_permission_type = "Allow"
  resource_type       = "Topic"
  resource_name       = "orders"
}
`

const userQuotas = `
resource "kafka_quota" "q" {
  count  = var.size
  entity = { user = format("bench-%05d", count.index) }
  config = { producer_byte_rate = 1000000 + var.edition }
}
`

const scramCredentials = `
resource "kafka_user_scram_credential" "u" {
  count               = var.size
  username            = format("bench-%05d", count.index)
  scram_mechanism     = "SCRAM-SHA-512"
  password_wo         = "not-a-secret"
  password_wo_version = var.edition
}
`

func knownSubjects() []subject {
	byCount := fmt.Sprintf(topicConfigs, "count  = var.size", `format("bench-%05d", count.index)`)
	byKey := fmt.Sprintf(topicConfigs, `for_each = toset([for i in range(var.size) : format("bench-%05d", i)])`, "each.key")

	return append([]subject{
		{name: topicsByCount, resources: byCount, needsTopics: true, own: topicConfigsOwn},
		{name: topicsByKey, resources: byKey, needsTopics: true},
		{name: brokers, resources: brokerConfigs, fixed: true},
		{name: layouts, resources: assignments, needsTopics: true, reset: resetReplicas},
		{name: moreReplicas, resources: addedReplicas, needsTopics: true, reset: resetReplicas},
		{name: lowerMinimum, resources: minimums, needsTopics: true, reset: resetConfigs},
		{name: wholeTopics, resources: newTopics, cleanUp: deleteTopics},
		{name: acls, resources: accessRules, cleanUp: deleteACLs},
		{name: quotas, resources: userQuotas},
		{name: credentials, resources: scramCredentials, reset: resetCredentials},
		{name: moreACLs, resources: accessRules, cleanUp: deleteACLs, otherACLs: 80_000},
		{name: consumed, resources: byCount, settings: acceptUnread, needsTopics: true, own: topicConfigsOwn, groups: 1},
		{name: muchConsumed, resources: byCount, settings: acceptUnread, needsTopics: true, own: topicConfigsOwn, groups: 10},
		{name: twentySets, resources: inTwentySets(byCount), needsTopics: true, own: topicConfigsOwn, logsIn: true},
		{name: smallCluster, resources: newTopics, cleanUp: deleteTopics, fakeBrokers: 6, otherTopics: 9},
		{name: largeCluster, resources: newTopics, cleanUp: deleteTopics, fakeBrokers: 60, otherTopics: 99},
	}, append(balanceSubjects(), applicationSubjects()...)...)
}

// subjectsOf returns the subjects with these names.
func subjectsOf(names []string) ([]subject, error) {
	known := knownSubjects()
	var wanted []subject
	for _, name := range names {
		i := slices.IndexFunc(known, func(s subject) bool { return s.name == strings.TrimSpace(name) })
		if i < 0 {
			return nil, fmt.Errorf("nothing is known of %q", name)
		}
		wanted = append(wanted, known[i])
	}
	return wanted, nil
}
