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

# A default of all brokers. It changes without a restart.
resource "kafka_broker_config" "default" {
  cluster_default = true

  config = {
    "log.cleaner.backoff.ms" = "30000" # an idle log cleaner looks for work every 30 seconds
  }

  # Keep all other configs of the cluster default, such as its retention.
  unmanaged_keys = ["*"]
}

# The replicas of an existing topic. The provider chooses the brokers.
resource "kafka_topic_assignment" "payments" {
  topic              = "payments"
  replication_factor = 3 # needs three brokers
}
