# A user that writes and reads topics.

terraform {
  required_version = ">= 1.11" # for password_wo

  required_providers {
    kafka = {
      source = "kafka-layout/kafka"
    }
  }
}

variable "user" {
  description = "Name of the user."
  type        = string
}

variable "password" {
  description = "Password of the user. Pass an ephemeral value to keep it out of saved plans."
  type        = string
  ephemeral   = true
}

variable "password_version" {
  description = "Version of the password. Terraform writes a new password when it changes."
  type        = string
  default     = "1"
}

variable "write_topics" {
  description = "Topics that the user writes."
  type        = set(string)
  default     = []
}

variable "read_topics" {
  description = "Topics that the user reads."
  type        = set(string)
  default     = []
}

variable "group" {
  description = "Consumer group (`group.id`) that the user reads in."
  type        = string
  default     = null
}

variable "bytes_per_second" {
  description = "Maximum bytes per second that each broker receives from the user, and sends to it. Default: no quota."
  type        = number
  default     = null
}

resource "kafka_user_scram_credential" "user" {
  username            = var.user
  scram_mechanism     = "SCRAM-SHA-512"
  password_wo         = var.password
  password_wo_version = var.password_version
}

resource "kafka_acl" "write" {
  for_each = var.write_topics

  acl_principal       = "User:${var.user}"
  acl_operation       = "Write"
  acl_permission_type = "Allow"
  resource_type       = "Topic"
  resource_name       = each.key
}

resource "kafka_acl" "read" {
  for_each = var.read_topics

  acl_principal       = "User:${var.user}"
  acl_operation       = "Read"
  acl_permission_type = "Allow"
  resource_type       = "Topic"
  resource_name       = each.key
}

resource "kafka_acl" "group" {
  count = var.group == null ? 0 : 1

  acl_principal       = "User:${var.user}"
  acl_operation       = "Read"
  acl_permission_type = "Allow"
  resource_type       = "Group"
  resource_name       = var.group
}

resource "kafka_quota" "user" {
  count = var.bytes_per_second == null ? 0 : 1

  entity = { user = var.user }
  config = {
    producer_byte_rate = var.bytes_per_second
    consumer_byte_rate = var.bytes_per_second
  }
}
