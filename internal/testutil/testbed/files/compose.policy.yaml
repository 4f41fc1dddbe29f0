# SPDX-License-Identifier: MPL-2.0
#
# Beside compose.yaml: a policy that refuses some configs (policy). Build its jar first, with Maven:
#
#   mvn --file policy/pom.xml package
#   docker compose -f compose.yaml -f compose.policy.yaml up --detach

x-policy: &policy
  environment:
    CLASSPATH: ${POLICY_CLASSPATH:-/opt/testbed/testbed-policy.jar}
    KAFKA_ALTER_CONFIG_POLICY_CLASS_NAME: io.github.kafkalayout.testbed.RetentionPolicy
  volumes:
    - ${POLICY_JAR:-./policy/target/testbed-policy.jar}:/opt/testbed/testbed-policy.jar:ro

services:
  kafka-1: *policy
  kafka-2: *policy
  kafka-3: *policy
