# reassignment.json is the output of kafka-reassign-partitions.sh --generate.
locals {
  reassignment = file("reassignment.json")
  assignments  = provider::kafka::reassignment_json_decode(local.reassignment)
}

data "kafka_topic" "current" {
  for_each = local.assignments

  name = each.key
}

# Partitions that the file does not list keep their replicas.
resource "kafka_topic_assignment" "all" {
  for_each = local.assignments

  topic      = each.key
  assignment = merge(data.kafka_topic.current[each.key].assignment, each.value)
}

# The check warns if the file names a log directory, because the provider cannot move a replica there.
locals {
  # Like the function, skip the current assignment in the output of --generate.
  proposal = reverse(split("Proposed partition reassignment configuration", local.reassignment))[0]

  with_log_dirs = [
    for p in jsondecode(regex("(?s)\\{.*\\}", local.proposal)).partitions : "${p.topic}-${p.partition}"
    if try(anytrue([for dir in p.log_dirs : dir != "any"]), false)
  ]
}

check "log_dirs" {
  assert {
    condition     = length(local.with_log_dirs) == 0
    error_message = <<-EOT
      The log_dirs of these partitions have no effect: ${join(", ", local.with_log_dirs)}.
      Terraform moves replicas between brokers, but not between the disks of a broker.
      If the directories matter, save this JSON as FILE, and run this after the apply:
      kafka-reassign-partitions.sh --bootstrap-server HOST:PORT --execute --reassignment-json-file FILE
    EOT
  }
}
