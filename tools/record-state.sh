#!/usr/bin/env bash
# SPDX-License-Identifier: MPL-2.0
#
# Records the state files that a released provider writes for RELEASE/main.tf. Never edit these files.
# Use Terraform 1.12 or later, which stores identities.
#
#   testbed run -- tools/record-state.sh resources|balance RELEASE DIRECTORY_OF_ITS_BINARY
set -euo pipefail

# For internal/provider/testdata/released: settled.json after the first apply, and pending.json after an
# apply that has started throttled reassignments.
record_resources() {
  configure 1000000
  tool kafka-topics.sh --create --topic events --replica-assignment 1
  terraform apply -auto-approve
  cp terraform.tfstate "$release/settled.json"

  terraform apply -auto-approve -var 'replicas=[2, 1]'
  cp terraform.tfstate "$release/pending.json"
}

# For internal/resources/clusterbalance/testdata: settled.json after the first apply and a refresh, and
# interrupted.json after Ctrl-C in an apply that empties broker 3 with a throttle.
record_balance() {
  configure 70000
  tool kafka-topics.sh --create --topic events --replica-assignment 1,2,3
  java -cp "${KAFKA_CLASSPATH:-$(testbed jars)}" org.apache.kafka.tools.ProducerPerformance \
    --bootstrap-server "$TESTBED_BOOTSTRAP_SERVERS" --topic events --num-records 600 --record-size 100000 --throughput -1 \
    --command-property partitioner.class=org.apache.kafka.clients.producer.RoundRobinPartitioner enable.idempotence=false

  terraform apply -auto-approve
  terraform apply -auto-approve -refresh-only
  cp terraform.tfstate "$release/settled.json"

  terraform apply -auto-approve -var 'empty=[3]' &
  until tool kafka-reassign-partitions.sh --list | grep events; do kill -0 $!; done
  kill -INT $!
  wait $! || cp terraform.tfstate "$release/interrupted.json"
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
  export TF_CLI_CONFIG_FILE=$work/cli.tfrc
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
