export KAFKA_BOOTSTRAP_SERVERS=kafka-1.example.com:9095
export KAFKA_TLS_ENABLED=true
export KAFKA_SASL_MECHANISM=OAUTHBEARER
export KAFKA_SASL_OAUTHBEARER_TOKEN_URL=https://login.example.com/realms/kafka/protocol/openid-connect/token
export KAFKA_SASL_OAUTHBEARER_CLIENT_ID=terraform
export KAFKA_SASL_OAUTHBEARER_CLIENT_SECRET="$(cat /etc/kafka/client-secret)"
export KAFKA_SASL_OAUTHBEARER_SCOPES=kafka
