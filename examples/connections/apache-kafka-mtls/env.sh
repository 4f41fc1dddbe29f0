export KAFKA_BOOTSTRAP_SERVERS=kafka-1.example.com:9094
export KAFKA_TLS_ENABLED=true
export KAFKA_TLS_CA_CERTIFICATE=/etc/kafka/ca.pem
export KAFKA_TLS_CLIENT_CERTIFICATE=/etc/kafka/terraform.pem
export KAFKA_TLS_CLIENT_KEY=/etc/kafka/terraform.key
export KAFKA_TLS_CLIENT_KEY_PASSPHRASE="$(cat /etc/kafka/passphrase)"
