export KAFKA_BOOTSTRAP_SERVERS=b-1.demo.abcde1.c2.kafka.eu-north-1.amazonaws.com:9098
export KAFKA_TLS_ENABLED=true
export KAFKA_SASL_MECHANISM=AWS_MSK_IAM
export KAFKA_SASL_AWS_MSK_IAM_REGION=eu-north-1
