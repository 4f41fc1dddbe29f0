# terraform apply -invoke=action.kafka_unregister_broker.old
action "kafka_unregister_broker" "old" {
  config {
    broker_id = 4
  }
}
