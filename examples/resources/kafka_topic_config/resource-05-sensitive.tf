# The output of a plan shows "(sensitive value)" instead of the retention.
resource "kafka_topic_config" "audit" {
  topic = "audit"

  config = {
    "max.message.bytes" = "2097152" # 2 MiB
  }

  sensitive_config = {
    "retention.ms" = "31536000000" # 365 days
  }
}
