resource "kafka_topic" "orders" {
  name               = "orders"
  partitions         = 3
  replication_factor = 3

  config = {
    # The result is 604800000.
    "retention.ms" = provider::kafka::milliseconds("7d")
  }
}
