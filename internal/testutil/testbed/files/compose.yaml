# SPDX-License-Identifier: MPL-2.0
#
# Three Kafka nodes in three racks, each of them broker and controller.
#
#   docker compose -f compose.yaml up --detach
#   export KAFKA_BOOTSTRAP_SERVERS=127.0.0.1:19092,127.0.0.1:29092,127.0.0.1:39092
#
# The test bed takes the settings of its brokers from this file, on the JVM and in containers. Hosts, ports and directories are
# therefore interpolations: Compose takes the defaults, the test bed fills in what is free.
# Clients use EXTERNAL; brokers talk to each other through INTERNAL, which a proxy in front of EXTERNAL never sees.

name: kafka-testbed

x-environment: &environment
  CLUSTER_ID: ${CLUSTER_ID:-a2Fma2EtbGF5b3V0LXRiMQ}
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INTERNAL:PLAINTEXT,EXTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT
  KAFKA_CONTROLLER_QUORUM_VOTERS: "1@${NODE_1_HOST:-kafka-1}:${NODE_1_CONTROLLER_PORT:-9093},\
    2@${NODE_2_HOST:-kafka-2}:${NODE_2_CONTROLLER_PORT:-9093},\
    3@${NODE_3_HOST:-kafka-3}:${NODE_3_CONTROLLER_PORT:-9093}"
  # Connections without authentication may do everything.
  KAFKA_AUTHORIZER_CLASS_NAME: org.apache.kafka.metadata.authorizer.StandardAuthorizer
  KAFKA_SUPER_USERS: User:ANONYMOUS
  # Small, as many nodes share one machine.
  KAFKA_HEAP_OPTS: -Xms256m -Xmx256m
  # A start needs a quarter less CPU time without early garbage collections and the verification of Kafka's classes.
  # Huge pages save page faults. Only Java on Linux knows that option.
  KAFKA_JVM_PERFORMANCE_OPTS: >-
    -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:MetaspaceSize=128m -XX:-UsePerfData
    -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote
    -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages
  KAFKA_NUM_NETWORK_THREADS: 2
  KAFKA_NUM_IO_THREADS: 4
  KAFKA_LOG_CLEANER_DEDUPE_BUFFER_SIZE: 4194304
  KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS: 3
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 3
  KAFKA_TRANSACTION_STATE_LOG_NUM_PARTITIONS: 3
  KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 3
  KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 2
  KAFKA_SHARE_COORDINATOR_STATE_TOPIC_NUM_PARTITIONS: 3
  # Fast: nothing waits for a member, a leader or a deletion longer than a test likes to.
  KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0
  KAFKA_LOG_SEGMENT_DELETE_DELAY_MS: 1000
  KAFKA_CONTROLLER_QUORUM_ELECTION_TIMEOUT_MS: 500
  # Not fast: where many servers share two cores, a second or three without the processor is not yet a failure. Shorter ones fenced all
  # brokers of a cluster at once.
  KAFKA_CONTROLLER_QUORUM_FETCH_TIMEOUT_MS: 4000
  KAFKA_BROKER_SESSION_TIMEOUT_MS: 9000

services:
  kafka-1:
    image: ${KAFKA_IMAGE:-apache/kafka:${KAFKA_VERSION:-4.4.0}}
    ports:
      - "127.0.0.1:${NODE_1_PORT:-19092}:${NODE_1_PORT:-19092}"
    environment:
      <<: *environment
      KAFKA_NODE_ID: 1
      KAFKA_BROKER_RACK: rack-a
      KAFKA_LISTENERS: "INTERNAL://${BIND_HOST:-}:${NODE_1_INTERNAL_PORT:-9092},\
        EXTERNAL://${BIND_HOST:-}:${NODE_1_PORT:-19092},\
        CONTROLLER://${BIND_HOST:-}:${NODE_1_CONTROLLER_PORT:-9093}"
      KAFKA_ADVERTISED_LISTENERS: "INTERNAL://${NODE_1_HOST:-kafka-1}:${NODE_1_INTERNAL_PORT:-9092},\
        EXTERNAL://127.0.0.1:${NODE_1_ADVERTISED_PORT:-${NODE_1_PORT:-19092}}"
      KAFKA_LOG_DIRS: ${NODE_1_LOG_DIRS:-/var/lib/kafka/data}
  kafka-2:
    image: ${KAFKA_IMAGE:-apache/kafka:${KAFKA_VERSION:-4.4.0}}
    ports:
      - "127.0.0.1:${NODE_2_PORT:-29092}:${NODE_2_PORT:-29092}"
    environment:
      <<: *environment
      KAFKA_NODE_ID: 2
      KAFKA_BROKER_RACK: rack-b
      KAFKA_LISTENERS: "INTERNAL://${BIND_HOST:-}:${NODE_2_INTERNAL_PORT:-9092},\
        EXTERNAL://${BIND_HOST:-}:${NODE_2_PORT:-29092},\
        CONTROLLER://${BIND_HOST:-}:${NODE_2_CONTROLLER_PORT:-9093}"
      KAFKA_ADVERTISED_LISTENERS: "INTERNAL://${NODE_2_HOST:-kafka-2}:${NODE_2_INTERNAL_PORT:-9092},\
        EXTERNAL://127.0.0.1:${NODE_2_ADVERTISED_PORT:-${NODE_2_PORT:-29092}}"
      KAFKA_LOG_DIRS: ${NODE_2_LOG_DIRS:-/var/lib/kafka/data}
  kafka-3:
    image: ${KAFKA_IMAGE:-apache/kafka:${KAFKA_VERSION:-4.4.0}}
    ports:
      - "127.0.0.1:${NODE_3_PORT:-39092}:${NODE_3_PORT:-39092}"
    environment:
      <<: *environment
      KAFKA_NODE_ID: 3
      KAFKA_BROKER_RACK: rack-c
      KAFKA_LISTENERS: "INTERNAL://${BIND_HOST:-}:${NODE_3_INTERNAL_PORT:-9092},\
        EXTERNAL://${BIND_HOST:-}:${NODE_3_PORT:-39092},\
        CONTROLLER://${BIND_HOST:-}:${NODE_3_CONTROLLER_PORT:-9093}"
      KAFKA_ADVERTISED_LISTENERS: "INTERNAL://${NODE_3_HOST:-kafka-3}:${NODE_3_INTERNAL_PORT:-9092},\
        EXTERNAL://127.0.0.1:${NODE_3_ADVERTISED_PORT:-${NODE_3_PORT:-39092}}"
      KAFKA_LOG_DIRS: ${NODE_3_LOG_DIRS:-/var/lib/kafka/data}
