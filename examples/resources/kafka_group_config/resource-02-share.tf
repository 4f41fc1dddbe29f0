# If the share group "invoices" is new, it starts with the oldest records.
resource "kafka_group_config" "invoices" {
  group = "invoices"
  config = {
    "share.auto.offset.reset" = "earliest"
  }
}
