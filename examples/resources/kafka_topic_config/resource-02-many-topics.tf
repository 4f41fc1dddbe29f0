variable "topics" {
  description = "Configs of each topic, keyed by topic name."
  type        = map(map(string))

  default = {
    "billing.invoices"  = { "retention.ms" = "31536000000" } # 365 days
    "billing.reminders" = { "max.message.bytes" = "2097152", "retention.ms" = "2592000000" }
    "web.clicks"        = { "retention.ms" = "2592000000" }
  }
}

data "kafka_topics" "all" {}

locals {
  missing_topics = setsubtract(keys(var.topics), data.kafka_topics.all.names)
}

resource "kafka_topic_config" "topic" {
  for_each = { for name, config in var.topics : name => config if !contains(local.missing_topics, name) }

  topic  = each.key
  config = each.value

  # Keep the configs that the application has set.
  unmanaged_keys = ["*"]

  # Without this, deleting a topic's line resets the configs of that line.
  on_destroy = "keep"
}

check "topics_exist" {
  assert {
    condition     = length(local.missing_topics) == 0
    error_message = "These topics do not exist, or Terraform may not describe them: ${join(", ", local.missing_topics)}"
  }
}
