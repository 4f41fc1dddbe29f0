data "kafka_topics" "all" {}

locals {
  topics   = data.kafka_topics.all.topics
  balanced = provider::kafka::rebalance_cluster(local.topics, { 1 = "rack-a", 2 = "rack-b", 3 = "rack-c" })
}

output "leaders" {
  value = {
    for id, load in provider::kafka::broker_load(local.topics, local.balanced) :
    id => "${load.before.leaders} -> ${load.after.leaders}"
  }
}
