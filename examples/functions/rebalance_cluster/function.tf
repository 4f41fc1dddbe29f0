data "kafka_topics" "all" {}

# Also list the brokers that are down. Otherwise, their replicas move.
resource "kafka_topic_assignment" "all" {
  for_each = provider::kafka::rebalance_cluster(
    data.kafka_topics.all.topics,
    { 1 = "rack-a", 2 = "rack-b", 3 = "rack-c" },
    { keep = ["audit.*"], max_bytes = 500e9 }, # optional
  )

  topic      = each.key
  assignment = each.value
}
