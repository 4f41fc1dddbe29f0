# Three topics. `make demo` starts brokers and applies this configuration.
# The broker addresses come from KAFKA_BOOTSTRAP_SERVERS.

terraform {
  required_version = ">= 1.5"

  required_providers {
    kafka = {
      source = "kafka-layout/kafka"
    }
  }
}

provider "kafka" {
  fail_on_risks = ["data_loss", "outage", "lockout", "key_order"]
}

variable "topic_prefix" {
  description = "Prefix of the topic names."
  type        = string
  default     = "demo."
}

variable "payments_retention_ms" {
  description = "How long Kafka keeps records of payments, in milliseconds."
  type        = string
  default     = "2592000000" # 30 days
}

resource "kafka_topic" "orders" {
  name               = "${var.topic_prefix}orders"
  partitions         = 3
  replication_factor = 3

  config = {
    "max.message.bytes" = "2097152" # 2 MiB
  }
}

resource "kafka_topic" "payments" {
  name               = "${var.topic_prefix}payments"
  partitions         = 3
  replication_factor = 3

  config = {
    "max.message.bytes" = "2097152"
    "retention.ms"      = var.payments_retention_ms
  }
}

resource "kafka_topic" "audit" {
  name               = "${var.topic_prefix}audit"
  partitions         = 3
  replication_factor = 3

  config = {
    "compression.type" = "zstd"
    "retention.ms"     = "31536000000" # 365 days
  }
}
