variable "topics" {
  description = "Configs of each topic, keyed by topic name."
  type        = map(map(string))

  default = {
    "billing.invoices"  = { "retention.ms" = "31536000000" } # 365 days
    "billing.reminders" = { "max.message.bytes" = "2097152", "retention.ms" = "2592000000" }
    "web.clicks"        = { "retention.ms" = "2592000000" }
  }
}

resource "kafka_topic_config" "topic" {
  for_each = var.topics

  topic  = each.key
  config = each.value
}
