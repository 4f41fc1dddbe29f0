# The topic must exist.
resource "kafka_topic_config" "orders" {
  topic = "orders"

  config = {
    "max.message.bytes" = "2097152"    # 2 MiB
    "retention.ms"      = "2592000000" # 30 days
  }
}
