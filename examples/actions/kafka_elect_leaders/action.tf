# Old records are lost if an elected replica has or had a shorter retention than its leader.
# terraform apply -invoke=action.kafka_elect_leaders.all
action "kafka_elect_leaders" "all" {
  config {}
}

# After an update of the brokers, the first replica of each partition leads it again.
resource "terraform_data" "brokers" {
  input = "4.4.0"

  lifecycle {
    action_trigger {
      events  = [after_update]
      actions = [action.kafka_elect_leaders.all]
    }
  }
}
