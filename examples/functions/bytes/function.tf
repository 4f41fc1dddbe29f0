resource "kafka_topic" "orders" {
  name               = "orders"
  partitions         = 3
  replication_factor = 3

  config = {
    # The result is 2097152.
    "max.message.bytes" = provider::kafka::bytes("2MiB")
  }
}
