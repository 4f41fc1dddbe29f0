variable "empty" {
  type    = set(number)
  default = []
}

resource "kafka_cluster_balance" "this" {
  brokers_to_empty = var.empty
  cordoned         = [4]
  demoted          = [4]
  keep             = ["audit.*"]
  max_bytes        = 1e9
  tolerance        = 0.2
  capacity         = { 1 = 1e12, 2 = 1e12, 3 = 1e12, 4 = 1e12 }
  on_interruption  = "continue"

  write_rate_trigger = "1"

  timeouts {
    update = "2h"
  }
}
