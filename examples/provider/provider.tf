terraform {
  required_version = ">= 1.5"

  required_providers {
    kafka = {
      source = "kafka-layout/kafka"
    }
  }
}

provider "kafka" {
  bootstrap_servers = ["kafka-1.example.com:9092", "kafka-2.example.com:9092"]

  reassignment = {
    throttle_bytes_per_second = 52428800 # copy replicas at up to 50 MiB/s per broker
  }
}

# All configs of an existing topic.
resource "kafka_topic_config" "orders" {
  topic = "orders"

  config = {
    "max.message.bytes" = "2097152" # 2 MiB
  }
}

# The defaults of all brokers. They change without a restart.
resource "kafka_broker_config" "default" {
  cluster_default = true

  config = {
    "log.retention.ms" = "1209600000" # 14 days
  }
}

# The replicas of an existing topic. The provider chooses the brokers.
resource "kafka_topic_assignment" "payments" {
  topic              = "payments"
  replication_factor = 3
}
