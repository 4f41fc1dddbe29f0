provider "kafka" {
  bootstrap_servers = ["kafka-demo.a.aivencloud.com:12345"]

  tls = {
    ca_certificate = "ca.pem" # project CA, from the overview page of the service
  }

  sasl = {
    mechanism = "SCRAM-SHA-256"
    username  = "avnadmin"
    password  = var.kafka_password
  }
}

variable "kafka_password" {
  type      = string
  sensitive = true
}
