variable "keystore_password" {
  description = "Password of the keystore of the EXTERNAL listener."
  type        = string
  ephemeral   = true
}

resource "kafka_broker_config" "tls" {
  broker_id = 1

  config = {
    "listener.name.external.ssl.keystore.location" = "/etc/kafka/secrets/external.p12"
    "listener.name.external.ssl.keystore.type"     = "PKCS12"
  }

  # The variable is ephemeral, so the password is in neither a saved plan nor the state.
  # To write a new one, increase the version.
  sensitive_config_wo = {
    "listener.name.external.ssl.keystore.password" = var.keystore_password
  }
  sensitive_config_wo_version = 1

  # Change this text after you replace the keystore file. The broker then reads the file again.
  reload_trigger = "certificate of 2026-11"
}
