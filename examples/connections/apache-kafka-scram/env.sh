export KAFKA_BOOTSTRAP_SERVERS=kafka-1.example.com:9093,kafka-2.example.com:9093
export KAFKA_TLS_ENABLED=true
export KAFKA_TLS_CA_CERTIFICATE="$PWD/ca.pem"
export KAFKA_SASL_MECHANISM=SCRAM-SHA-512
export KAFKA_SASL_USERNAME=terraform
export KAFKA_SASL_PASSWORD="$(cat /etc/kafka/password)"
