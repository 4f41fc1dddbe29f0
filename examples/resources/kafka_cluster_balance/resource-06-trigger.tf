resource "kafka_cluster_balance" "this" {
  write_rate_trigger = formatdate("YYYY-MM", plantimestamp())
}
