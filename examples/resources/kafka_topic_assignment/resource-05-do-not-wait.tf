# max_moves_per_broker does not apply, so many partitions can be copied at once. Set
# throttle_bytes_per_second in the provider block, or the copies may slow down clients.
resource "kafka_topic_assignment" "archive" {
  topic               = "archive"
  replication_factor  = 3
  wait_for_completion = false
}
