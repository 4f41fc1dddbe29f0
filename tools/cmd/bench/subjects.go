// SPDX-License-Identifier: MPL-2.0

package main

import (
	"fmt"
	"slices"
	"strings"
)

// Names of subjects.
const (
	topicsByCount = "topic configs"
	topicsByKey   = "topic configs, for_each"
	brokers       = "broker configs"
	layouts       = "assignments"
	wholeTopics   = "topics"
	acls          = "ACLs"
	moreACLs      = "ACLs next to 80,000"
	quotas        = "quotas"
	credentials   = "SCRAM credentials"
)

// subjectNames are the names of all subjects.
func subjectNames() []string {
	return []string{topicsByCount, topicsByKey, brokers, layouts, wholeTopics, acls, quotas, credentials, moreACLs}
}

// subject is a kind of resource and its configuration.
type subject struct {
	name string
	// resources is the configuration. Commands change var.edition.
	resources string
	// own are the configs in the first edition of each topic, for subjects whose state is generated.
	own map[string]string
	// otherACLs is how many ACLs the cluster has that are not managed.
	otherACLs int
	// fixed means that there is one resource for each broker, regardless of the size.
	fixed bool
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

// subjectsOf returns the subjects with these names.
func subjectsOf(names []string) ([]subject, error) {
	known := []subject{
		{name: topicsByCount, own: topicConfigsOwn, resources: fmt.Sprintf(topicConfigs, "count  = var.size", `format("bench-%05d", count.index)`)},
		{name: topicsByKey, resources: fmt.Sprintf(topicConfigs, `for_each = toset([for i in range(var.size) : format("bench-%05d", i)])`, "each.key")},
		{name: brokers, resources: brokerConfigs, fixed: true},
		{name: layouts, resources: assignments},
		{name: wholeTopics, resources: newTopics},
		{name: acls, resources: accessRules},
		{name: quotas, resources: userQuotas},
		{name: credentials, resources: scramCredentials},
		{name: moreACLs, resources: accessRules, otherACLs: 80_000},
	}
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
