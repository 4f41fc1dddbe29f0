# SPDX-License-Identifier: MPL-2.0
version: "2"

run:
  timeout: 10m

formatters:
  enable:
    - gofmt

linters:
  default: none
  enable:
    - contextcheck
    - copyloopvar
    - depguard
    - durationcheck
    - errcheck
    - errorlint
    - forbidigo
    - forcetypeassert
    - gocritic
    - godot
    - govet
    - ineffassign
    - makezero
    - misspell
    - nilerr
    - predeclared
    - revive
    - staticcheck
    - unconvert
    - unparam
    - unused
    - usetesting

  exclusions:
    rules:
      # A panic in a test is a failed test; helpers of tests take testing.TB, whose context they use; and a helper's
      # parameter says what a test is about, also where all tests so far give it the same value.
      - path: _test\.go$
        linters: [forbidigo, forcetypeassert, contextcheck, unparam]

  settings:
    errcheck:
      exclude-functions:
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
    revive:
      rules:
        - name: exported
        - name: package-comments
        - name: context-as-argument
        - name: error-naming
        - name: receiver-naming
    staticcheck:
      # All but ST1000 (revive's package-comments says the same once).
      checks: ["all", "-ST1000"]

    # Fixed sleeps make large applies slow.
    forbidigo:
      analyze-types: true
      forbid:
        - pattern: ^time\.Sleep$
          msg: wait for what is to come (internal/poll), not for a time

    # The layers, one direction: main -> provider -> resources -> reassign -> kafkaapi. configset and placement import none of them.
    # $test files may use more: brokers, proxies and a second client are what tests are made of.
    depguard:
      rules:
        # Nothing of the provider's binary may depend on what only tests, the demo and benchmarks need.
        binary:
          files: ["!$test", "!**/internal/testutil/**", "!**/tools/cmd/**"]
          list-mode: lax
          allow: [github.com/twmb/franz-go/pkg/kmsg, github.com/twmb/franz-go/pkg/kerr, github.com/twmb/franz-go/pkg/sasl]
          deny:
            - pkg: github.com/kafka-layout/terraform-provider-kafka/internal/testutil
              desc: test support is no part of the provider
            - pkg: github.com/kafka-layout/terraform-provider-kafka/tools
              desc: development commands are no part of the provider
            - pkg: github.com/Shopify/toxiproxy
              desc: network faults belong to the test bed
            - pkg: github.com/compose-spec/compose-go
              desc: compose files belong to the test bed
            - pkg: github.com/twmb/franz-go
              desc: the second Kafka client is for tests; the provider speaks through internal/kafkaapi
            - pkg: github.com/hashicorp/terraform-plugin-testing
              desc: test library
            - pkg: pgregory.net/rapid
              desc: test library
            - pkg: github.com/go-jose/go-jose
              desc: tokens are made by the test bed's authorization server
            - pkg: go.uber.org/goleak
              desc: test library

        # Kafka's protocol stays in two packages.
        kmsg:
          files: ["!$test", "!**/internal/kafkaapi/**", "!**/internal/testutil/**", "!**/tools/cmd/**"]
          deny:
            - pkg: github.com/twmb/franz-go/pkg/kmsg
              desc: Kafka's messages stay inside internal/kafkaapi; others use its domain types
            - pkg: github.com/twmb/franz-go/pkg/kerr
              desc: Kafka's error codes stay inside internal/kafkaapi; others use its errors
            - pkg: github.com/IBM/sarama
              desc: the Kafka client stays inside internal/kafkaapi; others use its domain types
        frames:
          files:
            - "**/internal/kafkaapi/*.go"
            - "!$test"
            - "!**/internal/kafkaapi/api.go"
            - "!**/internal/kafkaapi/configresources.go"
            - "!**/internal/kafkaapi/controllers.go"
            - "!**/internal/kafkaapi/deletetopics.go"
            - "!**/internal/kafkaapi/logdirs.go"
            - "!**/internal/kafkaapi/lookups.go"
            - "!**/internal/kafkaapi/reassignments.go"
            - "!**/internal/kafkaapi/sharegroups.go"
            - "!**/internal/kafkaapi/streamsgroups.go"
            - "!**/internal/kafkaapi/unregister.go"
          deny:
            - pkg: github.com/twmb/franz-go/pkg/kmsg
              desc: requests are built from sarama's types; sarama_test.go lists those that it cannot express, with their files

        # Terraform's types stop at the provider, the resources, the functions and the actions.
        terraform:
          files:
            - "!**/main.go"
            - "!**/internal/provider/**"
            - "!**/internal/export/**"
            - "!**/internal/resources/**"
            - "!**/internal/reassign/simulation/**"
            - "!**/internal/runstate/**"
            - "!**/internal/diagnostics/**"
            - "!**/internal/functions/**"
            - "!**/internal/actions/**"
            - "!**/internal/testutil/**"
            - "!**/tools/cmd/**"
          deny:
            - pkg: github.com/hashicorp/terraform-plugin-framework
              desc: framework types stop at internal/resources and internal/provider
            - pkg: github.com/hashicorp/terraform-plugin-go
              desc: protocol types stop at internal/resources and internal/provider
            - pkg: github.com/hashicorp/terraform-plugin-testing
              desc: Terraform is tested from internal/resources and internal/provider

        # configset and placement only decide. They know neither Terraform nor a Kafka client.
        configset:
          files: ["**/internal/configset/**"]
          list-mode: lax
          allow:
            - github.com/kafka-layout/terraform-provider-kafka/internal/configset
            - github.com/kafka-layout/terraform-provider-kafka/internal/display
          deny:
            - pkg: github.com/kafka-layout/terraform-provider-kafka
              desc: configset imports nothing of ours but display
            - pkg: github.com/hashicorp
              desc: configset knows no Terraform
            - pkg: github.com/twmb/franz-go
              desc: configset knows no Kafka client
            - pkg: net
              desc: configset does no input or output
        placement:
          files: ["**/internal/placement/**"]
          list-mode: lax
          allow:
            - github.com/kafka-layout/terraform-provider-kafka/internal/placement
            - github.com/kafka-layout/terraform-provider-kafka/internal/display
          deny:
            - pkg: github.com/kafka-layout/terraform-provider-kafka
              desc: placement imports nothing of ours but display
            - pkg: github.com/hashicorp
              desc: placement knows no Terraform
            - pkg: github.com/twmb/franz-go
              desc: placement knows no Kafka client
            - pkg: net
              desc: placement does no input or output
        risk:
          files: ["**/internal/risk/**"]
          list-mode: lax
          allow:
            - github.com/kafka-layout/terraform-provider-kafka/internal/risk
            - github.com/kafka-layout/terraform-provider-kafka/internal/display
            - github.com/kafka-layout/terraform-provider-kafka/internal/configset
            - github.com/kafka-layout/terraform-provider-kafka/internal/history
          deny:
            - pkg: github.com/kafka-layout/terraform-provider-kafka
              desc: risk only decides, and gets its facts from riskcheck
            - pkg: github.com/hashicorp
              desc: risk knows no Terraform
            - pkg: net$
              desc: risk does no input or output
        riskcheck:
          files: ["**/internal/riskcheck/**", "!$test"]
          deny:
            - pkg: github.com/kafka-layout/terraform-provider-kafka/internal/runstate
              desc: the facts are a part of the run's state, and do not know it
            - pkg: github.com/kafka-layout/terraform-provider-kafka/internal/resources
              desc: nothing points back to the resources
        display:
          files: ["**/internal/display/**"]
          deny:
            - pkg: github.com/kafka-layout/terraform-provider-kafka
              desc: display imports nothing of ours
        poll:
          files: ["**/internal/poll/**", "**/internal/lazy/**", "!$test"]
          deny:
            - pkg: github.com/kafka-layout/terraform-provider-kafka
              desc: poll and lazy import nothing of ours

        # Others send requests through kafkaapi and never meet connection code.
        transport:
          files: ["$all", "!**/internal/kafkaapi/**"]
          deny:
            - pkg: github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport
              desc: only kafkaapi imports transport; it has aliases for the types that others need
        # Requests that share a batch can be anything.
        batching:
          files: ["**/internal/kafkaapi/batching/**"]
          deny:
            - pkg: github.com/kafka-layout/terraform-provider-kafka
              desc: batching imports nothing of ours
            - pkg: github.com/twmb/franz-go
              desc: batching knows no Kafka client
            - pkg: github.com/IBM/sarama
              desc: batching knows no Kafka client

        # The bottom layer knows nobody above it.
        kafkaapi:
          files: ["**/internal/kafkaapi/**", "!$test"]
          list-mode: lax
          allow:
            - github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi
            - github.com/kafka-layout/terraform-provider-kafka/internal/poll
            - github.com/kafka-layout/terraform-provider-kafka/internal/display
            - github.com/kafka-layout/terraform-provider-kafka/internal/inputfile
            - github.com/kafka-layout/terraform-provider-kafka/internal/configset
            - github.com/kafka-layout/terraform-provider-kafka/internal/history
          deny:
            - pkg: github.com/kafka-layout/terraform-provider-kafka
              desc: only helpers and pure packages are below kafkaapi
        kafkaapi-tests:
          files: ["**/internal/kafkaapi/**"]
          deny:
            - pkg: github.com/kafka-layout/terraform-provider-kafka/internal/provider
              desc: kafkaapi is the bottom layer
            - pkg: github.com/kafka-layout/terraform-provider-kafka/internal/resources
              desc: kafkaapi is the bottom layer

        # Certificates, tokens and proxies for connections use kafkaapi's domain types.
        credentials:
          files: ["**/internal/provider/credentials/**", "!$test"]
          list-mode: lax
          allow:
            - github.com/kafka-layout/terraform-provider-kafka/internal/provider/credentials
            - github.com/kafka-layout/terraform-provider-kafka/internal/inputfile
            - github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi
          deny:
            - pkg: github.com/kafka-layout/terraform-provider-kafka
              desc: credentials uses only kafkaapi's domain types
            - pkg: github.com/hashicorp/terraform-plugin-framework
              desc: credentials knows no Terraform
            - pkg: github.com/hashicorp/terraform-plugin-go
              desc: credentials knows no Terraform

        # The executor of reassignments does not know Terraform.
        reassign:
          files: ["**/internal/reassign/**", "!**/internal/reassign/simulation/**"] # which also tests the balance
          deny:
            - pkg: github.com/kafka-layout/terraform-provider-kafka/internal/provider
              desc: nothing points back to the provider
            - pkg: github.com/kafka-layout/terraform-provider-kafka/internal/resources
              desc: nothing points back to the resources
            - pkg: github.com/kafka-layout/terraform-provider-kafka/internal/runstate
              desc: the executor is a part of the run's state, and does not know it

        # The state of a plan or apply, and the texts of diagnostics, serve resources and actions.
        runstate:
          files: ["**/internal/runstate/**", "**/internal/diagnostics/**"]
          deny:
            - pkg: github.com/kafka-layout/terraform-provider-kafka/internal/resources
              desc: nothing points back to the resources
            - pkg: github.com/kafka-layout/terraform-provider-kafka/internal/actions
              desc: nothing points back to the actions

        # main serves the provider, or runs a command, and knows nothing below them.
        main:
          files: ["${base-path}/main.go"]
          list-mode: lax
          allow:
            - github.com/kafka-layout/terraform-provider-kafka/internal/provider
            - github.com/kafka-layout/terraform-provider-kafka/internal/export
            - github.com/kafka-layout/terraform-provider-kafka/internal/status
          deny:
            - pkg: github.com/kafka-layout/terraform-provider-kafka
              desc: main knows the provider and the commands alone

        # The export uses the provider as Terraform does.
        export:
          files: ["**/internal/export/**", "!$test"]
          list-mode: lax
          allow:
            - github.com/kafka-layout/terraform-provider-kafka/internal/provider$
            - github.com/kafka-layout/terraform-provider-kafka/internal/configset
            - github.com/kafka-layout/terraform-provider-kafka/internal/display
            - github.com/kafka-layout/terraform-provider-kafka/internal/inputfile
          deny:
            - pkg: github.com/kafka-layout/terraform-provider-kafka
              desc: the export reaches Kafka only through the provider's server

        # The overview of a cluster serves resources, actions and the status command.
        overview:
          files: ["**/internal/overview/**"]
          deny:
            - pkg: github.com/kafka-layout/terraform-provider-kafka/internal/resources
              desc: nothing points back to the resources

        # Only main, the commands and tools build the provider.
        provider:
          files:
            - "!**/main.go"
            - "!**/internal/provider/**"
            - "!**/internal/export/**"
            - "!**/internal/status/**"
            - "!**/internal/testutil/acctest/**"
            - "!**/tools/cmd/**"
            - "!$test"
          deny:
            - pkg: github.com/kafka-layout/terraform-provider-kafka/internal/provider
              desc: nothing points back to the provider

        # The test bed must not lean on what it tests: its clients are kadm and kmsg.
        testbed:
          files: ["**/internal/testutil/testbed/**", "**/tools/cmd/testbed/**"]
          deny:
            - pkg: github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi
              desc: a test must not check the provider's client with itself
            - pkg: github.com/kafka-layout/terraform-provider-kafka/internal/provider
              desc: the test bed knows brokers, not the provider
            - pkg: github.com/kafka-layout/terraform-provider-kafka/internal/resources
              desc: the test bed knows brokers, not the provider

        # Once and for all.
        banned:
          files: ["$all"]
          deny:
            - pkg: github.com/hashicorp/terraform-plugin-sdk
              desc: this is a framework provider
            - pkg: github.com/pkg/errors
              desc: use errors and fmt with %w
            - pkg: math/rand$
              desc: use math/rand/v2

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
