variable "replicas" {
  type    = list(number)
  default = [1]
}

resource "kafka_topic_assignment" "events" {
  topic               = "events"
  assignment          = { 0 = var.replicas }
  wait_for_completion = false
}

resource "kafka_topic_config" "events" {
  topic            = "events"
  config           = { "retention.ms" = "864000000", "min.cleanable.dirty.ratio" = "1" }
  sensitive_config = { "segment.ms" = "86400000" }
}

resource "kafka_broker_config" "one" {
  broker_id = 1
  config    = { "max.connections" = "5000" }
}

resource "kafka_broker_config" "default" {
  cluster_default = true
  config          = { "max.connections" = "6000" }
}

resource "kafka_topic" "orders" {
  name                = "orders"
  assignment          = { 0 = var.replicas }
  config              = { "cleanup.policy" = "compact" }
  wait_for_completion = false
}

resource "kafka_acl" "alice" {
  acl_principal       = "User:alice"
  acl_operation       = "Read"
  acl_permission_type = "Allow"
  resource_type       = "Topic"
  resource_name       = "orders"
}

resource "kafka_quota" "alice" {
  entity = { user = "alice" }
  config = { "consumer_byte_rate" = 4000000, "producer_byte_rate" = 2500000 }
}

resource "kafka_user_scram_credential" "alice" {
  username            = "alice"
  scram_mechanism     = "SCRAM-SHA-256"
  scram_iterations    = 8192
  password_wo         = "canary-password"
  password_wo_version = "1"
}

resource "kafka_group_config" "billing" {
  group  = "billing"
  config = { "consumer.session.timeout.ms" = "50000" }
}

resource "kafka_client_metrics_config" "producers" {
  name   = "producers"
  config = { "metrics" = "org.apache.kafka.producer." }
}
