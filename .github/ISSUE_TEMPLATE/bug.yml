# SPDX-License-Identifier: MPL-2.0
name: Bug report
description: The provider fails, or does something else than its documentation says.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: Remove passwords, tokens and keys from everything that you paste. You can replace names and addresses, but use the same replacement everywhere.
  - type: textarea
    id: versions
    attributes:
      label: Versions
      description: Output of `terraform version` or `tofu version`, and the Kafka version or the name of the managed service.
      placeholder: |
        Terraform v1.14.0 on linux_amd64
        + provider registry.terraform.io/kafka-layout/kafka v0.1.0
        Apache Kafka 4.0, KRaft
    validations:
      required: true
  - type: textarea
    id: platform
    attributes:
      label: Requests and features of the platform
      description: |
        If your cluster is not Apache Kafka, the output of these two commands, even if it is an error:
        `kafka-broker-api-versions.sh --bootstrap-server HOST:PORT --command-config FILE`
        `kafka-features.sh --bootstrap-server HOST:PORT --command-config FILE describe`
        `FILE` has the client properties for TLS and your login. If you need neither, leave out `--command-config`. In Confluent Platform, the names of the tools have no `.sh`.
      render: text
  - type: textarea
    id: configuration
    attributes:
      label: Configuration
      description: The provider block without secrets, and the smallest set of resources that shows the problem.
      render: terraform
    validations:
      required: true
  - type: textarea
    id: output
    attributes:
      label: Command and output
      description: The complete plan and all errors and warnings, not only the last lines.
      render: text
    validations:
      required: true
  - type: textarea
    id: expected
    attributes:
      label: Expected result
    validations:
      required: true
  - type: textarea
    id: log
    attributes:
      label: Log
      description: |
        It often answers our first question. The provider logs no secrets, but the log has the names of your topics and brokers.
        Run the command again and attach `kafka.log`: `TF_LOG_PROVIDER=DEBUG TF_LOG_PATH=kafka.log terraform plan`
  - type: textarea
    id: cluster
    attributes:
      label: State of the cluster
      description: |
        For a topic, the output of `kafka-topics.sh --describe --topic NAME` and `kafka-configs.sh --describe --topic NAME`.
        Mention other tools that change it, such as an operator, a mirroring tool or Cruise Control.
      render: text
