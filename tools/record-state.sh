#!/usr/bin/env bash
# SPDX-License-Identifier: MPL-2.0
#
# Records the state files that a released provider writes for RELEASE/main.tf. Never edit these files.
# Use Terraform 1.12 or later, which stores identities. testbed must be in PATH.
#
#   testbed run -- tools/record-state.sh resources|balance RELEASE DIRECTORY_OF_ITS_BINARY
set -euo pipefail

# For internal/provider/testdata/released: settled.json after the first apply, and pending.json after an
# apply that has started throttled reassignments.
record_resources() {
  (mkdir notes && cd notes && record_notes)
  (mkdir imported && cd imported && record_imported)
  (mkdir rescued && cd rescued && record_rescued)

  configure 1000000
  tool kafka-topics.sh --create --topic events --replica-assignment 1
  terraform apply -auto-approve
  cp terraform.tfstate "$release/settled.json"

  terraform apply -auto-approve -var 'replicas=[2, 1]'
  cp terraform.tfstate "$release/pending.json"
}

# notes.json is the state after a failed replacement of a topic, and after another tool has written a password.
# replacement.json is the private state in the saved plan of that replacement. No state file gets all of it.
record_notes() {
  configure 1000000
  cat > main.tf << 'END'
resource "kafka_topic_config" "replaced" {
  topic  = "replaced"
  config = { "retention.ms" = "-1" }
}
resource "kafka_topic" "replaced" {
  name                = "replaced"
  deletion_protection = false
  depends_on          = [kafka_topic_config.replaced]
}
import {
  to = kafka_topic.replaced
  id = "replaced"
}
resource "kafka_user_scram_credential" "bob" {
  username         = "bob"
  scram_mechanism  = "SCRAM-SHA-256"
  scram_iterations = 4096
  password         = "canary-password"
}
END
  tool kafka-topics.sh --create --topic replaced --replica-assignment 1
  terraform apply -auto-approve
  terraform plan -replace=kafka_topic.replaced -out=plan
  unzip -p plan tfplan | LC_ALL=C grep -aoE '\{[^{}]*"former":[^{}]*\}' > "$release/replacement.json"

  # The replacement fails, because the topic has another ID than in the plan.
  tool kafka-topics.sh --delete --topic replaced
  tool kafka-topics.sh --create --topic replaced --replica-assignment 1 --config retention.ms=-1
  if terraform apply plan; then exit 1; fi

  tool kafka-configs.sh --alter --user bob --add-config 'SCRAM-SHA-256=[iterations=8192,password=canary-other]'
  terraform apply -auto-approve -refresh-only
  cp terraform.tfstate "$release/notes.json"
}

# imported.json is the state after the import of a credential without its password.
record_imported() {
  configure 1000000
  cat > main.tf << 'END'
resource "kafka_user_scram_credential" "carol" {
  username        = "carol"
  scram_mechanism = "SCRAM-SHA-256"
}
import {
  to = kafka_user_scram_credential.carol
  id = "carol|SCRAM-SHA-256"
}
END
  tool kafka-configs.sh --alter --user carol --add-config 'SCRAM-SHA-256=[iterations=4096,password=canary-other]'
  terraform apply -auto-approve
  cp terraform.tfstate "$release/imported.json"
}

# rescued.json is the state after a refresh that has found a longer retention. tainted.json is the private state in the
# saved plan that replaces this resource after a taint.
record_rescued() {
  configure 1000000
  cat > main.tf << 'END'
resource "kafka_topic_config" "rescued" {
  topic          = "rescued"
  config         = { "retention.ms" = "172800000" }
  unmanaged_keys = ["retention.ms"]
}
END
  tool kafka-topics.sh --create --topic rescued --replica-assignment 1
  terraform apply -auto-approve
  tool kafka-configs.sh --alter --topic rescued --add-config retention.ms=2592000000
  terraform apply -auto-approve -refresh-only
  cp terraform.tfstate "$release/rescued.json"

  terraform taint kafka_topic_config.rescued
  sed -i.bak '/^  config /d' main.tf
  terraform plan -out=plan
  unzip -p plan tfplan | LC_ALL=C grep -aoE '\{[^{}]*"successor":[^{}]*\}' > "$release/tainted.json"
}

# For internal/resources/clusterbalance/testdata: settled.json after the first apply and a refresh, and
# interrupted.json after Ctrl-C in an apply that empties broker 3 with a throttle.
record_balance() {
  (mkdir limited && cd limited && record_limited)
  (mkdir demoted && cd demoted && record_demoted)

  configure 70000
  tool kafka-topics.sh --create --topic events --replica-assignment 1,2,3
  produce events 600

  terraform apply -auto-approve
  terraform apply -auto-approve -refresh-only
  cp terraform.tfstate "$release/settled.json"

  terraform apply -auto-approve -var 'empty=[3]' &
  until tool kafka-reassign-partitions.sh --list | grep events; do kill -0 $!; done
  kill -INT $!
  wait $! || cp terraform.tfstate "$release/interrupted.json"
}

# limited.json is the state right after an apply that max_bytes has ended, with one of four copies left.
record_limited() {
  configure 1000000
  echo 'resource "kafka_cluster_balance" "this" { max_bytes = 350000 }' > main.tf
  tool kafka-topics.sh --create --topic skewed --replica-assignment 1,1,1,1,1,1
  produce skewed 6

  terraform apply -auto-approve
  cp terraform.tfstate "$release/limited.json"
  tool kafka-topics.sh --delete --topic skewed
}

# demoted.json is the state in the middle of a maintenance of broker 1.
record_demoted() {
  configure 1000000
  echo 'resource "kafka_cluster_balance" "this" { demoted = [1] }' > main.tf
  tool kafka-topics.sh --create --topic maintained --replica-assignment 1:2:3,1:3:2,2:3:1,3:1:2

  terraform apply -auto-approve
  cp terraform.tfstate "$release/demoted.json"
  tool kafka-topics.sh --delete --topic maintained
}

# Spreads $2 records of 100 kB evenly over the topic $1.
produce() {
  java -cp "${KAFKA_CLASSPATH:-$(testbed jars)}" org.apache.kafka.tools.ProducerPerformance \
    --bootstrap-server "$TESTBED_BOOTSTRAP_SERVERS" --topic "$1" --num-records "$2" --record-size 100000 --throughput -1 \
    --command-property partitioner.class=org.apache.kafka.clients.producer.RoundRobinPartitioner enable.idempotence=false
}

# Writes the configuration, with a throttle of $1 bytes per second.
configure() {
  cp "$release/main.tf" .
  cat > provider.tf << END
terraform {
  required_providers {
    kafka = { source = "kafka-layout/kafka" }
  }
}
provider "kafka" {
  bootstrap_servers = split(",", "$TESTBED_BOOTSTRAP_SERVERS")
  reassignment      = { throttle_bytes_per_second = $1 }
}
END
  echo "provider_installation { dev_overrides { \"kafka-layout/kafka\" = \"$binary\" } }" > cli.tfrc
  export TF_CLI_CONFIG_FILE=$PWD/cli.tfrc
}

tool() { testbed tool "$1" --bootstrap-server "$TESTBED_BOOTSTRAP_SERVERS" "${@:2}"; }

if [[ $# != 3 || ! $1 =~ ^(resources|balance)$ ]]; then
  echo "Usage: testbed run -- $0 resources|balance RELEASE DIRECTORY_OF_ITS_BINARY" >&2
  exit 2
fi
release=$(realpath "$2") binary=$(realpath "$3") work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
cd "$work"
"record_$1"
