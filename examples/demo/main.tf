# `make demo` starts three brokers, creates the topics demo.orders and demo.payments, and applies
# this configuration. The broker addresses come from KAFKA_BOOTSTRAP_SERVERS.

resource "kafka_topic_config" "payments" {
  topic = "${var.topic_prefix}payments"

  config = {
    "max.message.bytes" = "2097152" # 2 MiB
    "retention.ms"      = var.retention_ms
  }
}

resource "kafka_broker_config" "one" {
  broker_id = 1

  config = {
    "log.cleaner.threads" = "2"
  }

  # The token of a broker plugin. It is in neither the plan nor the state.
  sensitive_config_wo = {
    "com.example.metrics.token" = var.metrics_token
  }
  sensitive_config_wo_version = 1
}

resource "kafka_topic_assignment" "orders" {
  topic              = "${var.topic_prefix}orders"
  replication_factor = 2
}

provider "kafka" {
  reassignment = {
    throttle_bytes_per_second = 5000000
    max_moves_per_broker      = 6
  }
}

variable "topic_prefix" {
  description = "Prefix of the topic names."
  type        = string
  default     = "demo."
}

variable "retention_ms" {
  description = "How long Kafka keeps records of payments, in milliseconds."
  type        = string
  default     = "2592000000" # 30 days
}

variable "metrics_token" {
  description = "Secret of the metrics plugin of broker 1."
  type        = string
  sensitive   = true
  ephemeral   = true
}

terraform {
  required_version = ">= 1.11"

  required_providers {
    kafka = {
      source = "kafka-layout/kafka"
    }
  }
}
