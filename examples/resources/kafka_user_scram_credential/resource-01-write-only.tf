variable "billing_password" {
  type      = string
  ephemeral = true
}

# The variable is ephemeral, so the password is in neither a saved plan nor the state.
resource "kafka_user_scram_credential" "billing" {
  username            = "billing"
  scram_mechanism     = "SCRAM-SHA-512"
  password_wo         = var.billing_password
  password_wo_version = "1"
}
