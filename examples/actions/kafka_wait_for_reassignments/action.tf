# terraform apply -invoke=action.kafka_wait_for_reassignments.all
action "kafka_wait_for_reassignments" "all" {
  config {}
}

# Invoke this one between the restarts of two brokers.
action "kafka_wait_for_reassignments" "in_sync" {
  config {
    until   = "in_sync"
    timeout = "30m"
  }
}
