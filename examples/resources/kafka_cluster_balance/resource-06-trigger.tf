resource "kafka_cluster_balance" "this" {
  write_rate_trigger = "1"
}
